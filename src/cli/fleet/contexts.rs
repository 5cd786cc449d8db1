//! Works on stacks in several kubeconfig contexts. A slow or failing context does not affect the others.

use std::collections::{BTreeMap, BTreeSet};

use futures::{StreamExt, future::join_all, stream};

use super::{Entry, Refusal};
use crate::{
    cli::{arguments::Global, terminal::output::Output},
    clients::kubernetes::{Error, ResponseCache},
    engine::{handle::Handle, stack_file::StackFile},
    output::render::count,
    stack::Stack,
    value::message::message,
};

/// Removes the stacks whose `stack.context` differs from `--context`, and prints how many were skipped.
pub fn retain_selected(
    entries: &mut Vec<impl AsRef<Entry>>,
    global: &Global,
    output: &Output,
) -> Result<(), Refusal> {
    let Some(wanted) = global.context.as_deref() else { return Ok(()) };
    let all = entries.len();
    entries.retain(|entry| entry.as_ref().context().is_none_or(|context| context == wanted));
    if entries.is_empty() && all > 0 {
        let what = format!("none of these stacks is for context `{wanted}`");
        return Err(Refusal {
            what,
            help: "leave out --context and ESTACK_CONTEXT: each stack names its own context",
        });
    }
    if entries.len() < all {
        output
            .say(format!("Skipped {} whose context is not `{wanted}`.", count(all - entries.len(), "stack")));
    }
    Ok(())
}

/// Fails if a stack could end up in the wrong Kubernetes cluster.
///
/// If any stack has no `stack.context`, the whole command is pinned to `--context` or the current context. If the
/// other stacks all name the same context, this prints a warning. If they name several contexts, it fails.
pub fn require_unambiguous(
    entries: &[impl AsRef<Entry>],
    global: &Global,
    output: &Output,
) -> Result<(), Refusal> {
    let loaded = entries.iter().flat_map(|entry| &entry.as_ref().loaded);
    let stacks: Vec<(&str, &Stack)> = loaded.map(|file| (file.file.as_str(), &file.checked.stack)).collect();
    let (named, unnamed) = collect_contexts(&stacks);
    let refuse = |what: String, help| {
        Err(Refusal { what: format!("these stacks are for {} contexts, but {what}", named.len()), help })
    };
    if unnamed.is_empty() {
        if named.len() > 1 && global.context.is_none() && global.connect_options(None).is_in_cluster() {
            let help = "set KUBECONFIG, or use --context to select only the stacks for the cluster that \
                        this pod runs in";
            return refuse("this pod has no kubeconfig".to_owned(), help);
        }
        return Ok(());
    }
    global.connection.pin_context();
    if named.is_empty() {
        return Ok(());
    }
    let fallback = match (&global.context, global.connect_options(None).context_name()) {
        (Some(given), _) => format!("`{given}` from --context"),
        (None, Some(current)) => format!("the current context, `{current}`"),
        (None, None) => "the current context".to_owned(),
    };
    if named.len() > 1 {
        return refuse(
            format!("{}, and would use {fallback}", describe_files_without_context(&unnamed)),
            NAME_ALL,
        );
    }
    let what = mixed_contexts_warning(&stacks, &fallback).map_or_default(|(_, what)| what);
    output.warning(format!("{what}. No other context is used"), NAME_ALL);
    Ok(())
}

/// The help text for when only some stacks set `stack.context`.
pub const NAME_ALL: &str = "set `stack.context` for every stack, for example in a shared file";

/// Returns the distinct values of `stack.context`, and the files that do not set it.
fn collect_contexts<'a>(stacks: &[(&'a str, &'a Stack)]) -> (BTreeSet<&'a str>, Vec<&'a str>) {
    let named = stacks.iter().filter_map(|(_, stack)| stack.context.as_deref());
    let unnamed = stacks.iter().filter(|(_, stack)| stack.context.is_none());
    (named.collect(), unnamed.map(|(file, _)| *file).collect())
}

/// Returns the first file without `stack.context`, and a warning. Returns `None` if all stacks set a context, or if
/// none do.
pub fn mixed_contexts_warning<'a>(
    stacks: &[(&'a str, &'a Stack)],
    fallback: &str,
) -> Option<(&'a str, String)> {
    let (named, unnamed) = collect_contexts(stacks);
    let (Some(first), Some(_)) = (unnamed.first(), named.first()) else { return None };
    let contexts = format_names(&Vec::from_iter(named));
    let without_context = describe_files_without_context(&unnamed);
    Some((
        first,
        format!("some stacks name a context ({contexts}), but {without_context}, and will use {fallback}"),
    ))
}

fn describe_files_without_context(files: &[&str]) -> String {
    format!("{} {} no context", format_names(files), if files.len() == 1 { "names" } else { "name" })
}

/// Formats the first ten names as a list, followed by the number of names left out.
pub fn format_names(names: &[&str]) -> String {
    const SHOWN: usize = 10;
    let shown = names.iter().take(SHOWN).map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
    if names.len() > SHOWN { format!("{shown} and {} more", names.len() - SHOWN) } else { shown }
}

/// Shares API responses between the stacks of one context, for a single pass over those stacks.
pub struct Look<'a> {
    global: &'a Global,
    response_cache: ResponseCache,
}

impl<'a> Look<'a> {
    /// Starts with an empty response cache.
    pub fn new(global: &'a Global) -> Self {
        Look { global, response_cache: ResponseCache::default() }
    }

    /// Connects to a stack's Kubernetes cluster. Requests that several stacks have in common are sent only once.
    pub async fn cluster_for(&self, file: &StackFile) -> Result<Handle, Error> {
        Ok(self.global.cluster_for(file).await?.sharing(&self.response_cache))
    }
}

/// Runs `work` on every entry, with up to `parallelism` at a time in each context. Results keep the input order.
pub async fn run_per_context<'e, E: AsRef<Entry> + 'e, T>(
    entries: impl IntoIterator<Item = &'e E>,
    parallelism: u16,
    global: &Global,
    work: impl AsyncFn(&'e E, &Look<'_>) -> T,
) -> Vec<T> {
    let mut contexts: BTreeMap<Option<&str>, Vec<(usize, &E)>> = BTreeMap::new();
    for (index, entry) in entries.into_iter().enumerate() {
        contexts
            .entry(global.connection.context_unless_pinned(entry.as_ref().context()))
            .or_default()
            .push((index, entry));
    }
    let run_context = async |entries: Vec<(usize, &'e E)>| {
        let look = Look::new(global);
        let run_entry = async |(index, entry)| (index, work(entry, &look).await);
        stream::iter(entries)
            .map(run_entry)
            .buffer_unordered(parallelism.into())
            .collect::<Vec<(usize, T)>>()
            .await
    };
    let mut all: Vec<(usize, T)> =
        join_all(contexts.into_values().map(run_context)).await.into_iter().flatten().collect();
    all.sort_by_key(|(index, _)| *index);
    all.into_iter().map(|(_, result)| result).collect()
}

/// Prints each distinct Kubernetes error once per context, however many stacks it affected.
pub fn report_errors<'a>(
    failed: impl IntoIterator<Item = (&'a Entry, &'a Error)>,
    global: &Global,
    output: &Output,
) {
    let mut groups: BTreeMap<_, Vec<(&Entry, &Error)>> = BTreeMap::new();
    for (entry, error) in failed {
        groups.entry((entry.context(), error.to_string())).or_default().push((entry, error));
    }
    for ((context, _), all) in groups {
        let affected = match (all.as_slice(), context) {
            ([(entry, _)], _) => entry.found.name(),
            (all, Some(context)) => format!("{} in context `{context}`", count(all.len(), "stack")),
            (all, None) => count(all.len(), "stack"),
        };
        let (entry, error) = all[0];
        let help = error.help().map(|help| help.with_target(&entry.target(global)));
        output.error(message!("{affected}: {error}", affected, error = error.message()), help);
    }
}
