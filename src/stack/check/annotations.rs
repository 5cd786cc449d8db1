//! Checks the total size of the annotations on each object.

use crate::stack::{Stack, finding::Finder, places::join};

use super::Texts;

/// Kubernetes allows 256 KiB of annotation keys and values per object. We reserve 1 KiB for the tool's own.
const MOST: usize = 255 << 10;

pub(super) fn sizes(f: &mut Finder, stack: &Stack) {
    let none = Texts::new();
    size(f, "stack.annotations", &stack.annotations, &none);
    size(f, "pod.annotations", &stack.pod.annotations, &none);
    size(f, "storage.annotations", &stack.storage.metadata.annotations, &none);
    if f.right(&["stack.annotations"]) {
        size(f, "service.annotations", &stack.service.annotations, &stack.annotations);
        let of_guard = stack.guard.as_ref().map_or(&none, |guard| &guard.service_account_annotations);
        size(f, "guard.service_account_annotations", of_guard, &stack.annotations);
    }
}

/// Checks the annotations of `table` merged with the stack-wide ones. If a key is in both, only `own` counts.
fn size(f: &mut Finder, table: &str, own: &Texts, of_all: &Texts) {
    let bytes = |(name, value): &(&String, &String)| name.len() + value.len();
    let shared: usize =
        of_all.iter().filter(|(name, _)| !own.contains_key(*name)).map(|one| bytes(&one)).sum();
    let total = shared + own.iter().map(|one| bytes(&one)).sum::<usize>();
    let Some(largest) = own.iter().max_by_key(bytes).filter(|_| total > MOST) else { return };
    let with = if shared > 0 { " together with `stack.annotations`" } else { "" };
    let message = format!("`{table}` has {total} bytes{with}, but the limit is {MOST}");
    f.unworkable("stack::too_large", &join(table, largest.0), message)
        .label(format!("the largest, with {} bytes", bytes(&largest)))
        .help("shorten or remove some: Kubernetes allows 256 KiB for each object, and the tool needs 1 KiB");
}
