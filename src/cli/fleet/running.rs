//! Finds the stacks in a Kubernetes cluster from their journals, without needing local stack files.

use std::path::Path;

use futures::{StreamExt, stream};

use super::{Entry, clashes, contexts};
use crate::{
    cli::{
        arguments::Global,
        exit::Exit,
        files::{
            applied::{connect_reader, list_stacks, read_last_applied},
            directories::Found,
            stacks,
        },
        terminal::output::Output,
    },
    engine::stack_file::StackFile,
};

/// How many journals are read at once.
const CONCURRENT_READS: usize = 10;

/// Loads the last applied stack file of every stack in `namespace`, or in all namespaces if it is `None`.
pub async fn load_all(namespace: Option<&str>, global: &Global, output: &Output) -> Result<Vec<Entry>, Exit> {
    let reader = connect_reader(global, output).await?;
    let entry = async |(namespace, name): (String, String)| {
        let file = format!("{namespace}/{name}");
        let loaded = read_last_applied(&reader, &namespace, &name)
            .await
            .transpose()?
            .map(|(loaded, _)| loaded)
            .map_err(|why| {
                output.error(&why, None);
                vec![stacks::finding_without_location("stack::unreadable", &file, why, "")]
            });
        Some(Entry { found: Found::from_argument(Path::new(&file)), loaded })
    };
    let entries =
        stream::iter(list_stacks(&reader, namespace, output).await?).map(entry).buffered(CONCURRENT_READS);
    let entries: Vec<Entry> = entries.collect::<Vec<_>>().await.into_iter().flatten().collect();
    output.say(match entries.is_empty() {
        true => "No stacks were found.",
        false => "Using the stack file from each stack's last run.",
    });
    Ok(entries)
}

/// Lists the stacks in each context that `entries` use, and prints the stacks that no entry describes. Silently
/// skips a context whose stacks cannot be listed.
pub async fn print_stacks_without_files(entries: &[Entry], global: &Global, output: &Output) {
    let mut files: Vec<&StackFile> = entries.iter().flat_map(|entry| &entry.loaded).collect();
    files.sort_by_key(|file| &file.checked.stack.context);
    files.dedup_by_key(|file| &file.checked.stack.context);
    let others = async |file: &StackFile| {
        let context = &file.checked.stack.context;
        let reader = global.cluster_for(file).await.ok()?.reader();
        let has_file = |namespace: &str, name: &str| {
            let mut stacks = entries.iter().filter_map(Entry::stack);
            stacks.any(|stack| {
                !clashes::has_different_context(stack, &file.checked.stack)
                    && stack.namespace == namespace
                    && stack.name == name
            })
        };
        let mut all = reader.list_stacks(None).await.ok()?;
        all.retain(|(namespace, name)| !has_file(namespace, name));
        let names: Vec<String> = all.iter().map(|(namespace, name)| format!("{namespace}/{name}")).collect();
        let names = contexts::format_names(&Vec::from_iter(names.iter().map(String::as_str)));
        let place = context.as_ref().map_or_default(|context| format!(" in context `{context}`"));
        (!all.is_empty())
            .then(|| format!("Stacks{place} with no matching stack file: {names}. `status -A` shows them."))
    };
    for line in futures::future::join_all(files.into_iter().map(others)).await.into_iter().flatten() {
        output.say_wrapped("", 0, line);
    }
}
