//! Loads stacks selected with `--namespace`, using the last applied stack file from the journal.

use std::path::{Path, PathBuf};

use super::stacks;
use crate::{
    cli::{
        arguments::{DEFAULT_STACK_FILE, Global, Intents},
        exit::Exit,
        terminal::{commands, output::Output},
    },
    clients::kubernetes::Reader,
    desired::Names,
    engine::stack_file::StackFile,
    output::render::when,
    report::short_name,
    stack::parse_stored,
    value::{command::Command, message::message},
    world::observed::{Lookup, journal::RunRecord},
};

/// Loads a stack without printing its file's warnings. Used by commands that do not apply the stack. If
/// `--namespace` is given, `path` is a stack name. Otherwise it is the path of a stack file.
pub async fn load(path: &Path, global: &Global, output: &Output) -> Result<StackFile, Exit> {
    let loaded = match &global.namespace {
        Some(namespace) => {
            let typed = if is_implicit_default_file(path) { Vec::new() } else { vec![path.to_owned()] };
            require_stack_or_refused(&typed, namespace, global, output).await?
        }
        None => {
            stacks::open(path, &mut stacks::Reported::without_warnings(), output).map_err(|_| Exit::Error)?
        }
    };
    output.set_target(commands::target(&loaded, global));
    Ok(loaded)
}

/// Returns true if `path` is the default file name and the user did not type it. Arguments after `--` do not count,
/// because `connect` passes them to another program.
fn is_implicit_default_file(path: &Path) -> bool {
    let mut arguments = std::env::args_os().take_while(|argument| argument != "--");
    path == Path::new(DEFAULT_STACK_FILE) && arguments.all(|argument| argument != path)
}

/// Loads the named stack, or the namespace's only stack if `named` is empty. Prints which run the file comes from.
pub async fn require_stack(
    named: &[PathBuf],
    namespace: &str,
    global: &Global,
    output: &Output,
) -> Result<StackFile, Exit> {
    find(named, namespace, global, output).await?.ok_or_else(|| {
        let name = named.first().map_or_default(|name| format!(" `{}`", name.display()));
        let what = format!("namespace `{namespace}` has no stack{name}");
        let list = Command::fixed("etcdctl-stack status -A").args(commands::connection_flags(global));
        output.error(what, Some(message!("{list} lists the stacks of this Kubernetes cluster", list)))
    })
}

/// Loads the named stack, or the namespace's only stack if `named` is empty. Returns `None` if the stack does not
/// exist.
pub async fn find(
    named: &[PathBuf],
    namespace: &str,
    global: &Global,
    output: &Output,
) -> Result<Option<StackFile>, Exit> {
    let mut names =
        named.iter().map(|name| require_valid_name(name, output)).collect::<Result<Vec<_>, _>>()?;
    require_valid_name(Path::new(namespace), output)?;
    let reader = connect_reader(global, output).await?;
    if names.is_empty() {
        names =
            list_stacks(&reader, Some(namespace), output).await?.into_iter().map(|(_, name)| name).collect();
    }
    let name = match names.as_slice() {
        [] => return Ok(None),
        [name] => name,
        all => {
            let what = format!(
                "this command works on a single stack, but several were selected in namespace \
                 `{namespace}`"
            );
            return Err(output.error(what, Some(format!("name one of {}", all.join(", ")).into())));
        }
    };
    let read =
        read_last_applied(&reader, namespace, name).await.map_err(|reason| output.error(reason, None))?;
    Ok(read.map(|(loaded, run)| {
        let history =
            Command::tool("history").arg("--print-file").with_target(&commands::target(&loaded, global));
        let note = message!(
            "Using the stack file of the last run, {started} by {who}: {history}",
            started = when(run.started_at),
            who = short_name(&run.who),
            history
        );
        output.say_wrapped("", 0, note);
        loaded
    }))
}

/// Loads the stack for `plan` or `apply`. Only a restore may use the values that a Helm release could not apply, because
/// the release's Job can see backups that this machine cannot.
pub async fn require_stack_for(
    intents: &Intents,
    named: &[PathBuf],
    namespace: &str,
    global: &Global,
    output: &Output,
) -> Result<StackFile, Exit> {
    if intents.restore.is_some() {
        require_stack_or_refused(named, namespace, global, output).await
    } else {
        require_stack(named, namespace, global, output).await
    }
}

/// Like [`require_stack`], for a command that cannot create an empty cluster. A lost stack has no journal. If its Helm
/// release has refused to create it again, this loads the release's stack file instead.
async fn require_stack_or_refused(
    named: &[PathBuf],
    namespace: &str,
    global: &Global,
    output: &Output,
) -> Result<StackFile, Exit> {
    match find_refused(named, namespace, global, output).await? {
        Some(loaded) => Ok(loaded),
        None => require_stack(named, namespace, global, output).await,
    }
}

async fn find_refused(
    named: &[PathBuf],
    namespace: &str,
    global: &Global,
    output: &Output,
) -> Result<Option<StackFile>, Exit> {
    let [name] = named else { return Ok(None) };
    let name = require_valid_name(name, output)?;
    require_valid_name(Path::new(namespace), output)?;
    let reader = connect_reader(global, output).await?;
    if !matches!(read_last_applied(&reader, namespace, &name).await, Ok(None)) {
        return Ok(None);
    }
    let text = reader.read_refused_file(namespace, &name).await;
    let Some(text) = text.map_err(|error| output.report_cluster_error(&error))? else { return Ok(None) };
    let loaded = parse_stored_file(namespace, &name, text).map_err(|why| {
        let what = format!("the record of the failed Helm Job of {namespace}/{name} {why}");
        output.error(what, Some(message!("pass the path of a stack file instead")))
    })?;
    output.say("The stack has no journal. Using the values that its Helm release could not apply.");
    Ok(Some(loaded))
}

/// Prints the failures that the Helm chart's Jobs recorded for one stack or the whole namespace. This includes
/// stacks that were never created.
pub async fn print_helm_failures(namespace: &str, stack: Option<&str>, global: &Global, output: &Output) {
    let has_valid_names = is_valid_name(namespace) && stack.is_none_or(is_valid_name);
    let Ok(cluster) = global.cluster().await else { return };
    if !has_valid_names {
        return;
    }
    for reason in cluster.reader().read_refusals(namespace, stack).await {
        output.say_wrapped(&output.progress.mind("warning: "), 2, reason);
    }
}

/// Returns a reader for the cluster that the global options select.
pub async fn connect_reader(global: &Global, output: &Output) -> Result<Reader, Exit> {
    Ok(global.cluster().await.map_err(|error| output.report_cluster_error(&error))?.reader())
}

/// Lists stacks as `(namespace, name)` pairs. Searches all namespaces if `namespace` is `None`.
pub async fn list_stacks(
    reader: &Reader,
    namespace: Option<&str>,
    output: &Output,
) -> Result<Vec<(String, String)>, Exit> {
    namespace.map(|namespace| require_valid_name(Path::new(namespace), output)).transpose()?;
    reader.list_stacks(namespace).await.map_err(|error| {
        let help = error
            .help()
            .unwrap_or_else(|| message!("name the stack, as in `etcdctl-stack status -n NAMESPACE NAME`"));
        output.error(message!("cannot list the stacks: {error}", error = error.message()), Some(help))
    })
}

/// Returns true if `name` is safe to use in the URL path of an API request.
fn is_valid_name(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
}

fn require_valid_name(typed: &Path, output: &Output) -> Result<String, Exit> {
    let name = typed.display().to_string();
    if is_valid_name(&name) {
        return Ok(name);
    }
    let help = message!(
        "use `--namespace` with the name of a running stack, as in `-n etcd-orders orders`. With a \
                stack file, omit the flag and set `stack.namespace` in the file"
    );
    Err(output.error(format!("`{name}` is not the name of a stack or a namespace"), Some(help)))
}

/// Reads the last run and its stack file from the journal. Returns `None` if the stack does not exist.
pub async fn read_last_applied(
    reader: &Reader,
    namespace: &str,
    name: &str,
) -> Result<Option<(StackFile, RunRecord)>, String> {
    let run = match reader
        .read_journal_at(&Names::journal_of(namespace, name))
        .await
        .map_err(|error| error.to_string())?
    {
        Lookup::Found((journal, _)) => journal.run.filter(|run| !run.stack.is_empty()),
        Lookup::Absent => return Ok(None),
        Lookup::Failed(reason) => return Err(reason),
    };
    let unusable = |why: &str| {
        format!("the journal of {namespace}/{name} {why}: pass the path of the stack file instead")
    };
    let run = run.ok_or_else(|| unusable("contains no stack file"))?;
    let loaded = parse_stored_file(namespace, name, run.stack.clone()).map_err(|why| unusable(&why))?;
    Ok(Some((loaded, run)))
}

/// Parses a stack file that was stored in the cluster. The error completes a sentence about where it was stored.
fn parse_stored_file(namespace: &str, name: &str, text: String) -> Result<StackFile, String> {
    let file = format!("{namespace}/{name}");
    let mut checked = parse_stored(&file, &text).map_err(|findings| {
        format!("contains a stack file that is not valid for this version of etcdctl-stack ({findings})")
    })?;
    // A backup tool may have restored another stack's journal into this namespace.
    if (checked.stack.namespace.as_str(), checked.stack.name.as_str()) != (namespace, name) {
        return Err(format!("belongs to stack {}/{}", checked.stack.namespace, checked.stack.name));
    }
    // Context names are local to a kubeconfig, so the stored name may be wrong on this machine.
    checked.stack.context = None;
    checked.stack.backup.iter_mut().for_each(|backup| backup.is_stored = true);
    Ok(StackFile { file, text, checked })
}
