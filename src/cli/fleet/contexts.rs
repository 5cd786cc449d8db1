//! Stacks in several Kubernetes clusters. No context waits for another, or fails because of it.

use std::collections::{BTreeMap, BTreeSet};

use futures::{StreamExt, future::join_all, stream};

use super::{Entry, Refusal};
use crate::{
    cli::{arguments::Global, terminal::output::Output},
    clients::kubernetes::{Answers, Error},
    engine::{handle::Handle, stack_file::StackFile},
    output::render::count,
    stack::Stack,
};

/// Leaves out the stacks of other contexts than the one that `--context` names, and says how many.
pub fn select(entries: &mut Vec<impl AsRef<Entry>>, global: &Global, output: &Output) -> Result<(), Refusal> {
    let Some(wanted) = global.context.as_deref() else { return Ok(()) };
    let all = entries.len();
    entries.retain(|entry| entry.as_ref().context().is_none_or(|its| its == wanted));
    if entries.is_empty() && all > 0 {
        let what = format!("none of these stacks is for context `{wanted}`");
        return Err(Refusal {
            what,
            help: "leave out --context and ESTACK_CONTEXT: each stack names its own",
        });
    }
    if entries.len() < all {
        output.say(&format!(
            "Skipped {} of other contexts than `{wanted}`.",
            count(all - entries.len(), "stack")
        ));
    }
    Ok(())
}

/// Refuses stacks that could end up in a cluster that they are not meant for. If only some name a context,
/// and all of those the same one, the command stays in the current context: it cannot choose for the others.
pub fn check(entries: &[impl AsRef<Entry>], global: &Global, output: &Output) -> Result<(), Refusal> {
    let loaded = entries.iter().flat_map(|entry| &entry.as_ref().loaded);
    let stacks: Vec<(&str, &Stack)> = loaded.map(|one| (one.file.as_str(), &one.checked.stack)).collect();
    let (named, unnamed) = named_and_unnamed(&stacks);
    let refuse = |what: String, help| {
        Err(Refusal { what: format!("these stacks are for {} contexts, but {what}", named.len()), help })
    };
    if unnamed.is_empty() {
        if named.len() > 1 && global.context.is_none() && global.options(None).is_in_cluster() {
            let help = "set KUBECONFIG, or name the context of this pod's own cluster with --context";
            return refuse("this pod has no kubeconfig".to_owned(), help);
        }
        return Ok(());
    }
    global.connection.stay();
    if named.is_empty() {
        return Ok(());
    }
    let gets = match (&global.context, global.options(None).context_name()) {
        (Some(given), _) => format!("`{given}` from --context"),
        (None, Some(current)) => format!("the current context, `{current}`"),
        (None, None) => "the current context".to_owned(),
    };
    if named.len() > 1 {
        return refuse(format!("{}, and would get {gets}", names_none(&unnamed)), NAME_ALL);
    }
    let what = mixed(&stacks, &gets).map(|(_, what)| what).unwrap_or_default();
    output.warning(&format!("{what}. No other context is used"), NAME_ALL);
    Ok(())
}

/// What to do if only some stacks name a context.
pub const NAME_ALL: &str = "set `stack.context` for all of them, for example in a shared file";

/// The contexts that stacks name, and the files that name none.
fn named_and_unnamed<'a>(stacks: &[(&'a str, &'a Stack)]) -> (BTreeSet<&'a str>, Vec<&'a str>) {
    let named = stacks.iter().filter_map(|(_, stack)| stack.context.as_deref());
    let unnamed = stacks.iter().filter(|(_, stack)| stack.context.is_none());
    (named.collect(), unnamed.map(|(file, _)| *file).collect())
}

/// If only some stacks name a context: the first file that does not, and a sentence about all of them.
pub fn mixed<'a>(stacks: &[(&'a str, &'a Stack)], gets: &str) -> Option<(&'a str, String)> {
    let (named, unnamed) = named_and_unnamed(stacks);
    let (Some(first), Some(_)) = (unnamed.first(), named.first()) else { return None };
    let (contexts, none) = (listed(&Vec::from_iter(named)), names_none(&unnamed));
    Some((first, format!("some stacks name a context ({contexts}), but {none}, and will get {gets}")))
}

fn names_none(files: &[&str]) -> String {
    format!("{} {} none", listed(files), if files.len() == 1 { "names" } else { "name" })
}

/// The first few of these names.
pub fn listed(names: &[&str]) -> String {
    const SHOWN: usize = 10;
    let shown = names.iter().take(SHOWN).map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
    if names.len() > SHOWN { format!("{shown} and {} more", names.len() - SHOWN) } else { shown }
}

/// One look at the stacks of a context.
pub struct Look<'a> {
    global: &'a Global,
    answers: Answers,
}

impl<'a> Look<'a> {
    /// Starts with nothing known.
    pub fn new(global: &'a Global) -> Self {
        Look { global, answers: Answers::default() }
    }

    /// The cluster of a stack, which asks only once what its stacks have in common.
    pub async fn cluster_for(&self, file: &StackFile) -> Result<Handle, Error> {
        Ok(self.global.cluster_for(file).await?.sharing(&self.answers))
    }
}

/// Works on all entries, on so many of each context at a time. The results are in the same order.
pub async fn each<'e, E: AsRef<Entry> + 'e, T>(
    entries: impl IntoIterator<Item = &'e E>,
    parallelism: u16,
    global: &Global,
    work: impl AsyncFn(&'e E, &Look<'_>) -> T,
) -> Vec<T> {
    let mut contexts: BTreeMap<Option<&str>, Vec<(usize, &E)>> = BTreeMap::new();
    for (index, entry) in entries.into_iter().enumerate() {
        contexts.entry(global.connection.chosen(entry.as_ref().context())).or_default().push((index, entry));
    }
    let of_context = async |entries: Vec<(usize, &'e E)>| {
        let look = Look::new(global);
        let one = async |(index, entry)| (index, work(entry, &look).await);
        stream::iter(entries).map(one).buffer_unordered(parallelism.into()).collect::<Vec<(usize, T)>>().await
    };
    let mut all: Vec<(usize, T)> =
        join_all(contexts.into_values().map(of_context)).await.into_iter().flatten().collect();
    all.sort_by_key(|(index, _)| *index);
    all.into_iter().map(|(_, result)| result).collect()
}

/// Prints errors of API servers: each once, however many stacks it has failed.
pub fn report<'a>(failed: impl IntoIterator<Item = (&'a Entry, &'a Error)>, output: &Output) {
    let mut kinds: BTreeMap<_, Vec<(&Entry, &Error)>> = BTreeMap::new();
    for (entry, error) in failed {
        kinds.entry((entry.context(), error.to_string())).or_default().push((entry, error));
    }
    for ((context, what), all) in kinds {
        let whose = match (all.as_slice(), context) {
            ([(entry, _)], _) => entry.found.name(),
            (all, Some(context)) => format!("{} in context `{context}`", count(all.len(), "stack")),
            (all, None) => count(all.len(), "stack"),
        };
        output.error(&format!("{whose}: {what}"), all[0].1.help());
    }
}
