//! Checks the total size of the annotations on each object.

use crate::stack::{Stack, finding::Finder, places::join_key_path};

use super::Texts;

/// Kubernetes allows 256 KiB of annotation keys and values per object. We reserve 1 KiB for this tool's annotations.
const MAX_BYTES: usize = 255 << 10;

pub(super) fn check_annotation_sizes(f: &mut Finder, stack: &Stack) {
    let empty = Texts::new();
    check_total_size(f, "stack.annotations", &stack.annotations, &empty);
    check_total_size(f, "pod.annotations", &stack.pod.annotations, &empty);
    check_total_size(f, "storage.annotations", &stack.storage.metadata.annotations, &empty);
    if f.has_no_errors_at(&["stack.annotations"]) {
        check_total_size(f, "service.annotations", &stack.service.annotations, &stack.annotations);
        let guard_annotations =
            stack.guard.as_ref().map_or(&empty, |guard| &guard.service_account_annotations);
        check_total_size(f, "guard.service_account_annotations", guard_annotations, &stack.annotations);
    }
}

/// Checks the combined size of a table's `own` annotations and the `stack_wide` annotations. If a key is in both, only
/// the value in `own` counts.
fn check_total_size(f: &mut Finder, table: &str, own: &Texts, stack_wide: &Texts) {
    let bytes = |(name, value): &(&String, &String)| name.len() + value.len();
    let shared: usize = stack_wide
        .iter()
        .filter(|(name, _)| !own.contains_key(*name))
        .map(|annotation| bytes(&annotation))
        .sum();
    let total = shared + own.iter().map(|annotation| bytes(&annotation)).sum::<usize>();
    if total <= MAX_BYTES {
        return;
    }
    let Some(largest) = own.iter().max_by_key(bytes) else { return };
    let with = if shared > 0 { " together with `stack.annotations`" } else { "" };
    let message = format!("`{table}` has {total} bytes{with}, but the limit is {MAX_BYTES}");
    f.error_unless_stored("stack::too_large", &join_key_path(table, largest.0), message)
        .label(format!("the largest, with {} bytes", bytes(&largest)))
        .help(
            "shorten or remove some annotations: Kubernetes allows 256 KiB per object, and 1 KiB of that \
             is reserved for this tool",
        );
}
