//! Validates `[inherited]`, the names that a cluster had before this tool adopted it.

use crate::{
    stack::{ClientTls, Inherited, file::InheritedSection, finding::Finder, places::join, syntax},
    value::options::holds,
};

use super::{optional, text};

pub(super) fn inherited(f: &mut Finder, stack: &str, section: InheritedSection) -> Inherited {
    let InheritedSection { peer_service, client_service, claim, data_dir, wal_dir, labels, root_password } =
        section;
    for (key, name) in [
        ("inherited.peer_service", &peer_service),
        ("inherited.client_service", &client_service),
        ("inherited.claim", &claim),
    ] {
        optional(f, key, name, "a valid name", |it| syntax::dns_label(it, 63));
    }
    optional(f, "inherited.data_dir", &data_dir, "a folder on the volume", below_the_volume);
    if let Some(folder) = &wal_dir {
        let is_apart = |it: &str| {
            let has_data = holds(it, data_dir.as_deref().unwrap_or("data"));
            syntax::require(!has_data, "must not contain the data: etcd empties it when a member joins")?;
            below_the_volume(it)
        };
        text(f, "inherited.wal_dir", folder, "a folder on the volume", is_apart);
    }
    let what = "a reference to a key in a Secret";
    optional(f, "inherited.root_password", &root_password, what, place_in_secret);
    let labels = labels.unwrap_or_default();
    for (name, value) in &labels {
        let key = join("inherited.labels", name);
        text(f, &key, name, "a label", syntax::label_key);
        text(f, &key, value, "a valid label value", syntax::label_value);
    }
    if labels.is_empty() && f.given("inherited.labels") {
        f.error("stack::bad_text", "inherited.labels", "`inherited.labels` is empty")
            .label("the labels that all members' pods have, and no others");
    }
    let is_taken = peer_service.as_deref() == Some(client_service.as_deref().unwrap_or(stack));
    if is_taken && f.right(&["inherited.peer_service", "inherited.client_service", "stack.name"]) {
        let key = "inherited.peer_service";
        f.error("stack::duplicate", key, "the Service for clients has the same name")
            .label("already used")
            .help(format!("set `inherited.client_service`, for example to \"{stack}-client\""));
    }
    let usual = Inherited::default();
    let claim = claim.unwrap_or(usual.claim);
    Inherited { peer_service, client_service, claim, data_dir, wal_dir, labels, root_password }
}

/// Reports CronJobs that would need the root password. They can only authenticate with the admin certificate.
pub(super) fn jobs_without_password(f: &mut Finder, inherited: &Inherited, clients: ClientTls) {
    let needs_password = inherited.root_password.is_some() && clients != ClientTls::Mutual;
    for key in ["backup.schedule", "maintenance.defragment"] {
        if needs_password && f.given(key) {
            f.misplaced(key, format!("the CronJob for `{key}` would not be able to log in"))
                .label("does not use `inherited.root_password`")
                .help("under `[tls.client]`, set `mode = \"mutual\"`; with `accept_plain = true`, clients without TLS keep working");
        }
    }
}

/// Accepts `SECRET/KEY`, such as `cache-etcd/etcd-root-password`.
fn place_in_secret(place: &str) -> Result<(), String> {
    match place.split_once('/') {
        Some((secret, key)) if !key.is_empty() && !key.contains('/') => syntax::dns_subdomain(secret),
        _ => Err("write it as `SECRET/KEY`".to_owned()),
    }
}

/// Accepts a path inside the volume, such as `default.etcd`, `a/b`, or `.` for its root.
fn below_the_volume(folder: &str) -> Result<(), String> {
    let is_fine = |part: &str| {
        !part.is_empty()
            && part != ".."
            && part.chars().all(|c| c.is_ascii_alphanumeric() || ['.', '_', '-'].contains(&c))
    };
    let stays_inside = folder.split('/').all(is_fine);
    syntax::require(stays_inside, "must be relative to the volume, such as \"default.etcd\"")
}
