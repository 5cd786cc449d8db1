//! Detects stack files that conflict with each other.

use super::Refusal;
use crate::{engine::stack_file::StackFile, plan::Plan, stack::Stack};

/// Returns true if both stacks have the same name and namespace, unless they set different contexts.
pub fn is_same_stack(stack: &Stack, other: &Stack) -> bool {
    has_same_name_and_namespace(stack, other) && !has_different_context(stack, other)
}

fn has_same_name_and_namespace(stack: &Stack, other: &Stack) -> bool {
    stack.name == other.name && stack.namespace == other.namespace
}

/// Returns true if both stacks set `stack.context`, but to different values.
pub fn has_different_context(stack: &Stack, other: &Stack) -> bool {
    matches!((&stack.context, &other.context), (Some(left), Some(right)) if left != right)
}

/// Finds files that describe the same stack. Their plans would undo each other. Yields the later file of each pair,
/// with an error.
pub fn find_duplicate_stacks<'a>(
    stacks: &'a [(&'a str, &'a Stack)],
) -> impl Iterator<Item = (&'a str, Refusal)> {
    clashing_pairs(stacks, is_same_stack).map(|(first, second, stack)| {
        let help = "remove one of the files, or rename one of the stacks. If the files are for different \
                    Kubernetes clusters, set `stack.context` in both";
        (second, Refusal { what: duplicate_stack_message(first, second, stack), help })
    })
}

fn duplicate_stack_message(first: &str, second: &str, Stack { name, namespace, .. }: &Stack) -> String {
    format!("`{first}` and `{second}` both describe stack `{name}` in namespace `{namespace}`")
}

/// Finds two files that describe the same stack because their contexts point to the same Kubernetes cluster.
pub fn find_duplicate_across_contexts(planned: &[(&StackFile, &Plan)]) -> Option<Refusal> {
    // The UID of `kube-system` identifies a cluster, but some users lack permission to read it. So we compare the
    // StatefulSet's UID too.
    fn cluster_and_stateful_set_uids<'a>(file: &StackFile, plan: &'a Plan) -> [Option<&'a str>; 2] {
        [
            plan.target.cluster_uid.found().map(String::as_str),
            plan.inventory.uid(&file.names().stateful_set()),
        ]
    }
    planned.iter().enumerate().find_map(|(index, (second, second_plan))| {
        let (first, first_plan) = planned[..index].iter().find(|(first, first_plan)| {
            has_same_name_and_namespace(&first.checked.stack, &second.checked.stack)
                && cluster_and_stateful_set_uids(first, first_plan)
                    .into_iter()
                    .zip(cluster_and_stateful_set_uids(second, second_plan))
                    .any(|(a, b)| a.is_some() && a == b)
        })?;
        let what = format!(
            "{}: contexts `{}` and `{}` point to the same Kubernetes cluster",
            duplicate_stack_message(&first.file, &second.file, &second.checked.stack),
            first_plan.target.context,
            second_plan.target.context
        );
        let help = "nothing was changed. If the clusters should be different, correct `stack.context` or \
                    the kubeconfig. Otherwise, remove one of the files or rename one of the stacks";
        Some(Refusal { what, help })
    })
}

/// Finds stacks in different Kubernetes clusters that would store their snapshots under the same names. Yields the
/// later file of each pair, with an error.
pub fn find_snapshot_clashes<'a>(
    stacks: &'a [(&'a str, &'a Stack)],
) -> impl Iterator<Item = (&'a str, Refusal)> {
    let shares_snapshots = |stack: &Stack, other: &Stack| {
        let (Some(backup), Some(other_backup)) = (&stack.backup, &other.backup) else { return false };
        has_same_name_and_namespace(stack, other)
            && has_different_context(stack, other)
            && backup.is_same_place(other_backup)
    };
    clashing_pairs(stacks, shares_snapshots).map(|(first, second, Stack { name, namespace, .. })| {
        let what = format!(
            "`{first}` and `{second}` use the same backup location, stack name (`{name}`) and namespace \
             (`{namespace}`), so each stack could restore or delete the other's snapshots"
        );
        (second, Refusal { what, help: "give each cluster its own prefix in `backup.bucket`" })
    })
}

/// Yields `(earlier file, later file, later stack)` for each file that clashes with an earlier one.
fn clashing_pairs<'a>(
    stacks: &'a [(&'a str, &'a Stack)],
    clash: fn(&Stack, &Stack) -> bool,
) -> impl Iterator<Item = (&'a str, &'a str, &'a Stack)> {
    stacks.iter().enumerate().filter_map(move |(index, (file, stack))| {
        let (other, _) = stacks[..index].iter().find(|(_, other)| clash(stack, other))?;
        Some((*other, *file, *stack))
    })
}

/// Fails if any two entries describe the same stack or share a snapshot location.
pub fn require_no_clashes<'a>(entries: impl IntoIterator<Item = &'a super::Entry>) -> Result<(), Refusal> {
    let loaded = entries.into_iter().flat_map(|entry| &entry.loaded);
    let stacks: Vec<(&str, &Stack)> = loaded.map(|file| (file.file.as_str(), &file.checked.stack)).collect();
    find_duplicate_stacks(&stacks)
        .chain(find_snapshot_clashes(&stacks))
        .next()
        .map_or(Ok(()), |(_, refusal)| Err(refusal))
}
