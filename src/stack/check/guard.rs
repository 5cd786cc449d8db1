//! Validates `[guard]`.

use std::collections::BTreeSet;

use super::{check_annotations, check_optional_syntax, pod::parse_seconds};
use crate::{
    stack::{Guard, GuardMode, Stack, StorageKind, file::GuardSection, finding::Finder, syntax},
    value::{canonical::sha256, repair::Repair},
};

/// Returns the size of a new cluster, which is the smallest of `guard.sizes`. Returns `None` if no sizes are listed.
pub(super) fn initial_cluster_size(f: &mut Finder, section: Option<&GuardSection>) -> Option<u8> {
    let key = "guard.sizes";
    let sizes = section?.sizes.as_ref()?;
    if sizes.is_empty() && f.has_no_errors_at(&[key]) {
        f.error("stack::out_of_range", key, format!("`{key}` is empty"))
            .label("names no size")
            .help("list the allowed member counts, such as [3, 5], or remove this setting");
    }
    if f.is_key_set("cluster.members") {
        f.report_disallowed_key(key, format!("`{key}` cannot be combined with `cluster.members`"))
            .label("lets `kubectl scale` choose the size")
            .help(
                "remove `cluster.members`: a running cluster keeps its current size as long as \
                 `guard.sizes` includes that size",
            );
    }
    sizes.iter().min().copied()
}

/// Validates the guard and adds it to the stack. This function hashes the stack, so call it after all other sections
/// have been added.
pub(super) fn validate_and_add_guard(
    f: &mut Finder,
    stack: &mut Stack,
    section: GuardSection,
    bucket_secret: Option<String>,
) {
    let GuardSection {
        image,
        repairs,
        mode,
        sizes,
        max_replacements,
        wait,
        skip_snapshot,
        service_account_annotations,
    } = section;
    let service_account_annotations = service_account_annotations.unwrap_or_default();
    check_annotations(f, "guard.service_account_annotations", &service_account_annotations);
    check_optional_syntax(f, "guard.image", &image, "a valid image name", syntax::validate_image_reference);
    let listed = repairs.unwrap_or_default();
    let sizes = BTreeSet::from_iter(sizes.unwrap_or_default());
    let implied_by_sizes = if sizes.is_empty() { Vec::new() } else { vec![Repair::Sizes, Repair::Replicas] };
    let largest = sizes.last().copied().unwrap_or(stack.members);
    let mut guard = Guard {
        image: image.unwrap_or_default(),
        mode: mode.unwrap_or(GuardMode::Repair),
        repairs: listed.iter().copied().chain(implied_by_sizes).collect(),
        max_replacements: max_replacements.unwrap_or(2 * u32::from(largest)),
        wait: parse_seconds(f, "guard.wait", wait.as_deref(), 300),
        skip_snapshot: skip_snapshot.unwrap_or(false),
        bucket_secret,
        service_account_annotations,
        sizes,
        stack_sha256: String::new(),
    };
    stack.guard = Some(guard.clone());
    if f.has_no_errors_at(&["guard.repairs", "guard.sizes", "storage.kind", "cluster.members"]) {
        for (index, repair) in listed.iter().enumerate() {
            check_repair_applies(f, stack, &format!("guard.repairs[{index}]"), *repair);
        }
        check_snapshot_access(f, stack, &guard, &listed);
        check_settings_match_repairs(f, stack, &guard);
    }
    guard.stack_sha256 = sha256(&serde_json::json!(stack));
    stack.guard = Some(guard);
}

fn has_data_in_pods(stack: &Stack) -> bool {
    stack.storage.kind != StorageKind::Volume
}

/// Reports a repair that can never apply to this stack. This is an error because the user would rely on the
/// repair.
fn check_repair_applies(f: &mut Finder, stack: &Stack, key: &str, repair: Repair) {
    let existing = &stack.tls.existing;
    let needs_three = repair.replaces() || repair.defragments() || repair == Repair::LostPod;
    let (why, help) = match repair {
        Repair::LostPod if !has_data_in_pods(stack) => {
            ("members have volumes, so deleting a pod does not lose any data", "use \"lost-volume\" instead")
        }
        _ if repair.replaces() && has_data_in_pods(stack) => {
            ("members have no volumes", "use \"lost-pod\" instead")
        }
        _ if needs_three && stack.members < 3 => {
            ("this repair needs three or more members", "raise `cluster.members`, or remove it")
        }
        Repair::Certificates if existing.client.is_some() && existing.peer.is_some() => (
            "another program issues all certificates",
            "remove this repair from the list. The guard still reports when certificates are due for \
             renewal",
        ),
        _ => return,
    };
    f.report_conflicting_value(key, format!("the guard cannot perform the repair `{repair}` on this stack"))
        .label(why)
        .help(help);
}

/// Checks that the guard can save a snapshot before the repairs that need one.
fn check_snapshot_access(f: &mut Finder, stack: &Stack, guard: &Guard, listed: &[Repair]) {
    let Some(repair) = stack.repairs_needing_snapshot().next() else { return };
    if !f.has_no_errors_at(&["backup", "guard.skip_snapshot", "guard.mode"]) {
        return;
    }
    let index = listed.iter().position(|candidate| *candidate == repair);
    let key = index.map_or("guard.sizes".to_owned(), |index| format!("guard.repairs[{index}]"));
    let Some(backup) = &stack.backup else {
        f.report_conflicting_value(&key, format!("`{repair}` needs `backup.bucket`"))
            .label("the guard saves a snapshot before it deletes data")
            .help("name a bucket under `[backup]`, or set `skip_snapshot = true` under `[guard]`");
        return;
    };
    if stack.backup_pvc_name().is_some() || !guard.service_account_annotations.is_empty() {
        return;
    }
    // If `backup.service_account` is set, a Secret does not prove that the guard has credentials. The Secret might hold
    // only a CA or an encryption key.
    let (what, instead) = match (backup.pods().and_then(|pods| pods.service_account), &guard.bucket_secret) {
        (Some(_), _) => ("the guard does not run as `backup.service_account`", ""),
        (None, None) => ("the guard has no credentials for the bucket", "set `backup.secret`, or "),
        (None, Some(_)) => return,
    };
    f.warning("stack::bucket_access", &key, what.to_owned())
        .label(
            "the guard must upload a snapshot before \
         it can delete data",
        )
        .help(format!(
            "{instead}give the ServiceAccount `{}-guard` access to the bucket by linking it to a cloud \
             identity with `guard.service_account_annotations`. EKS Pod Identity needs no annotation: create \
             an association for that ServiceAccount, and ignore this warning",
            stack.name
        ));
}

fn check_settings_match_repairs(f: &mut Finder, stack: &Stack, guard: &Guard) {
    let any = |predicate: fn(Repair, bool) -> bool| {
        guard.repairs.iter().any(|repair| predicate(*repair, has_data_in_pods(stack)))
    };
    let keys = [
        ("guard.max_replacements", any(Repair::deletes_pvcs), "no repair deletes PVCs"),
        ("guard.skip_snapshot", any(Repair::needs_snapshot), "no repair saves a snapshot"),
    ];
    for (key, is_used, why) in keys {
        if !is_used && f.is_key_set(key) {
            f.report_disallowed_key(key, format!("`{key}` has no effect")).label(why).help("remove it");
        }
    }
    if has_data_in_pods(stack) && stack.members >= 3 && !guard.repairs.contains(&Repair::LostPod) {
        f.warning(
            "stack::unguarded",
            "storage.kind",
            "the guard is not configured to replace members whose pods are deleted",
        )
        .label("every eviction needs an `apply`")
        .help("add \"lost-pod\" to `guard.repairs`");
    }
}
