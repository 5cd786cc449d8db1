//! Stacks that are named with `--namespace`. Their file is the one that was last applied, from the journal.

use std::path::{Path, PathBuf};

use super::stacks;
use crate::{
    cli::{
        arguments::Global,
        exit::Exit,
        terminal::{commands::Commands, output::Output},
    },
    clients::kubernetes::Reader,
    desired::Names,
    engine::stack_file::StackFile,
    output::render::when,
    report::short_name,
    stack::parse_stored,
    value::shell::inert,
    world::observed::{Lookup, journal::Run},
};

/// The stack of a command that does not apply it, by its name or from its file. Only errors are printed.
pub async fn load(path: &Path, global: &Global, output: &Output) -> Result<StackFile, Exit> {
    let loaded = match &global.namespace {
        Some(namespace) => {
            let mut words = std::env::args_os().take_while(|word| word != "--");
            let typed = Vec::from_iter(words.any(|word| word == path).then(|| path.to_owned()));
            one(&typed, namespace, global, output).await?
        }
        None => stacks::open(path, &mut stacks::Reported::without_warnings(true), output)
            .map_err(|_| Exit::Error)?,
    };
    output.is_about(Commands::of(&loaded, global));
    Ok(loaded)
}

/// The stack with this name, or the only one of the namespace. Says which file that is.
pub async fn one(
    named: &[PathBuf],
    namespace: &str,
    global: &Global,
    output: &Output,
) -> Result<StackFile, Exit> {
    find(named, namespace, global, output).await?.ok_or_else(|| {
        let name = named.first().map(|name| format!(" `{}`", name.display())).unwrap_or_default();
        let what = format!("namespace `{namespace}` has no stack{name}");
        output.error(&what, Some("`etcdctl-stack status -A` lists the stacks of this Kubernetes cluster"))
    })
}

/// The same; `None` if there is no such stack.
pub async fn find(
    named: &[PathBuf],
    namespace: &str,
    global: &Global,
    output: &Output,
) -> Result<Option<StackFile>, Exit> {
    let mut names = named.iter().map(|name| as_name(name, output)).collect::<Result<Vec<_>, _>>()?;
    as_name(Path::new(namespace), output)?;
    let reader = reader(global, output).await?;
    if names.is_empty() {
        names = listed(&reader, Some(namespace), output).await?.into_iter().map(|(_, name)| name).collect();
    }
    let name = match names.as_slice() {
        [] => return Ok(None),
        [name] => name,
        all => {
            let what = format!("this command takes one stack of namespace `{namespace}`");
            return Err(output.error(&what, Some(&format!("name one of {}", all.join(", ")))));
        }
    };
    let read = read(&reader, namespace, name).await.map_err(|reason| output.error(&reason, None))?;
    Ok(read.map(|(loaded, run)| {
        let (target, who) = (stacks::target(&loaded, global), inert(short_name(&run.who)));
        output.say(&output.progress.wrap(
            "",
            0,
            &format!(
                "Using the stack file of the last run, {} by {who}: `etcdctl-stack history {target} --print-file`",
                when(run.started_at)
            ),
        ));
        loaded
    }))
}

/// Says why a Job of the Helm chart has failed, for one stack or all. Such a stack may not exist.
pub async fn say_refusals(namespace: &str, stack: Option<&str>, global: &Global, output: &Output) {
    let (true, Ok(cluster)) = (is_name(namespace) && stack.is_none_or(is_name), global.cluster().await)
    else {
        return;
    };
    for reason in cluster.reader().refusals(namespace, stack).await {
        output.say(&output.progress.wrap(&output.progress.mind("warning: "), 2, &reason));
    }
}

/// Reads the cluster that the options name.
pub async fn reader(global: &Global, output: &Output) -> Result<Reader, Exit> {
    Ok(global.cluster().await.map_err(|error| output.cluster_error(&error))?.reader())
}

/// The namespace and the name of each stack in one namespace, or in all.
pub async fn listed(
    reader: &Reader,
    namespace: Option<&str>,
    output: &Output,
) -> Result<Vec<(String, String)>, Exit> {
    namespace.map(|namespace| as_name(Path::new(namespace), output)).transpose()?;
    reader.stacks(namespace).await.map_err(|error| {
        let help = error.help().unwrap_or("name the stack, as in `etcdctl-stack status -n NAMESPACE NAME`");
        output.error(&format!("cannot list the stacks: {error}"), Some(help))
    })
}

/// A name goes into the path of a request.
fn is_name(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || it == '-')
}

fn as_name(typed: &Path, output: &Output) -> Result<String, Exit> {
    let name = typed.display().to_string();
    if is_name(&name) {
        return Ok(name);
    }
    let help = "`--namespace` names a running stack, as in `-n etcd-orders orders`. A file sets `stack.namespace` instead";
    Err(output.error(&format!("`{name}` is not the name of a stack or a namespace"), Some(help)))
}

/// The file of a stack's last run, and that run; `None` if there is no such stack.
pub async fn read(reader: &Reader, namespace: &str, name: &str) -> Result<Option<(StackFile, Run)>, String> {
    let run = match reader
        .journal_in(&Names::journal_of(namespace, name))
        .await
        .map_err(|error| error.to_string())?
    {
        Lookup::Found((journal, _)) => journal.run.filter(|run| !run.stack.is_empty()),
        Lookup::Absent => return Ok(None),
        Lookup::Failed(reason) => return Err(reason),
    };
    let file = format!("{namespace}/{name}");
    let unusable = |why: &str| format!("the journal of {file} {why}: name its stack file instead");
    let run = run.ok_or_else(|| unusable("has no file"))?;
    let mut checked = parse_stored(&file, &run.stack).map_err(|findings| {
        unusable(&format!("has a file that this version does not accept ({findings})"))
    })?;
    // A backup tool may have restored the journal here.
    if (checked.stack.namespace.as_str(), checked.stack.name.as_str()) != (namespace, name) {
        return Err(unusable(&format!("is that of {}/{}", checked.stack.namespace, checked.stack.name)));
    }
    // Whoever applied it may have another name for this cluster.
    checked.stack.context = None;
    checked.stack.backup.iter_mut().for_each(|backup| backup.is_stored = true);
    Ok(Some((StackFile { file, text: run.stack.clone(), checked }, run)))
}
