//! Validates `[inherited]`, the names that a cluster had before this tool adopted it.

use crate::{
    stack::{ClientTls, Inherited, file::InheritedSection, finding::Finder, places::join_key_path, syntax},
    value::options::directory_contains,
};

use super::{check_optional_syntax, check_syntax};

pub(super) fn validate_inherited_section(
    f: &mut Finder,
    stack: &str,
    section: InheritedSection,
) -> Inherited {
    let InheritedSection { peer_service, client_service, claim, data_dir, wal_dir, labels, root_password } =
        section;
    for (key, name) in [
        ("inherited.peer_service", &peer_service),
        ("inherited.client_service", &client_service),
        ("inherited.claim", &claim),
    ] {
        check_optional_syntax(f, key, name, "a valid name", |value| syntax::validate_dns_label(value, 63));
    }
    check_optional_syntax(
        f,
        "inherited.data_dir",
        &data_dir,
        "a folder on the volume",
        require_path_in_volume,
    );
    if let Some(dir) = &wal_dir {
        let require_separate_from_data = |value: &str| {
            let has_data = directory_contains(value, data_dir.as_deref().unwrap_or("data"));
            syntax::require(
                !has_data,
                "must not contain the data directory: etcd empties the WAL directory \
                 when a member joins",
            )?;
            require_path_in_volume(value)
        };
        check_syntax(f, "inherited.wal_dir", dir, "a folder on the volume", require_separate_from_data);
    }
    let what = "a reference to a key in a Secret";
    check_optional_syntax(f, "inherited.root_password", &root_password, what, require_secret_key_ref);
    let labels = labels.unwrap_or_default();
    for (name, value) in &labels {
        let key = join_key_path("inherited.labels", name);
        check_syntax(f, &key, name, "a label", syntax::validate_label_key);
        check_syntax(f, &key, value, "a valid label value", syntax::validate_label_value);
    }
    if labels.is_empty() && f.is_key_set("inherited.labels") {
        f.error("stack::bad_text", "inherited.labels", "`inherited.labels` is empty")
            .label("must select all members' pods and no other pods");
    }
    let is_taken = peer_service.as_deref() == Some(client_service.as_deref().unwrap_or(stack));
    if is_taken && f.has_no_errors_at(&["inherited.peer_service", "inherited.client_service", "stack.name"]) {
        let key = "inherited.peer_service";
        f.error("stack::duplicate", key, "the Service for clients has the same name")
            .label("already used")
            .help(format!("set `inherited.client_service`, for example to \"{stack}-client\""));
    }
    let defaults = Inherited::default();
    let claim = claim.unwrap_or(defaults.claim);
    Inherited { peer_service, client_service, claim, data_dir, wal_dir, labels, root_password }
}

/// Reports CronJobs that would need the root password. A CronJob can only authenticate with the admin certificate.
pub(super) fn check_jobs_can_log_in(f: &mut Finder, inherited: &Inherited, clients: ClientTls) {
    let needs_password = inherited.root_password.is_some() && clients != ClientTls::Mutual;
    for key in ["backup.schedule", "maintenance.defragment"] {
        if needs_password && f.is_key_set(key) {
            f.report_disallowed_key(key, format!("the CronJob for `{key}` would not be able to log in"))
                .label("does not use `inherited.root_password`")
                .help("under `[tls.client]`, set `mode = \"mutual\"`; with `accept_plain = true`, clients without TLS keep working");
        }
    }
}

/// Accepts `SECRET/KEY`, such as `cache-etcd/etcd-root-password`.
fn require_secret_key_ref(reference: &str) -> Result<(), String> {
    match reference.split_once('/') {
        Some((secret, key)) if !key.is_empty() && !key.contains('/') => {
            syntax::validate_dns_subdomain(secret)
        }
        _ => Err("write it as `SECRET/KEY`".to_owned()),
    }
}

/// Accepts a path inside the volume, such as `default.etcd`, `a/b`, or `.` for its root.
fn require_path_in_volume(dir: &str) -> Result<(), String> {
    let is_valid_segment = |part: &str| {
        !part.is_empty()
            && part != ".."
            && part.chars().all(|c| c.is_ascii_alphanumeric() || ['.', '_', '-'].contains(&c))
    };
    let stays_inside = dir.split('/').all(is_valid_segment);
    syntax::require(stays_inside, "must be relative to the volume, such as \"default.etcd\"")
}
