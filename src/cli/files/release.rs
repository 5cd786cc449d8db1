//! Loads a Helm release's stack file for the chart's Jobs and for `plan -`, and fills in the settings that depend
//! on the cluster's state.

use std::{io, path::Path};

use super::{
    recording,
    stacks::{self, Reported},
};
use crate::{
    cli::{
        arguments::{Global, Intents},
        exit::Exit,
        terminal::output::Output,
    },
    clients::input,
    desired::Names,
    engine::{handle::Handle, stack_file::StackFile},
    stack::helm::{Allow, Presence, RENDERED, Release},
    value::{
        limit,
        message::{Message, message},
    },
    world::observed::Lookup,
};

/// Reads a stack from `helm template` output on stdin. Adds the allowances from the Helm values to `intents`.
pub async fn read_from_stdin(
    intents: &mut Intents,
    against: Option<&Path>,
    global: &Global,
    output: &Output,
) -> Result<StackFile, Exit> {
    let text = input::all(io::stdin(), limit::HELM_RELEASE).and_then(|bytes| input::decode(&bytes));
    let text = text.map_err(|error| output.error(format!("cannot read standard input: {error}"), None))?;
    let releases: Vec<Release> =
        Release::extract_stack_files(&text).iter().filter_map(|file| Release::of(file)).collect();
    let name = |release: &Release| {
        release.stack_namespace_and_name().map_or_default(|(namespace, name)| format!("{namespace}/{name}"))
    };
    let release = match releases.as_slice() {
        [only] => only.clone(),
        [] => {
            let help = message!(
                "pipe the output of `helm template RELEASE CHART --namespace NAMESPACE` into this command"
            );
            return Err(
                output.error("standard input contains no Job from this tool's Helm chart", Some(help))
            );
        }
        several => {
            let what = format!(
                "the release has several stacks: {}",
                Vec::from_iter(several.iter().map(name)).join(", ")
            );
            let help = message!(
                "plan one at a time: add `--show-only charts/ALIAS/templates/apply.yaml` to `helm template`"
            );
            return Err(output.error(what, Some(help)));
        }
    };
    let file = format!("{RENDERED}{}", name(&release));
    let release = if let Some(path) = against {
        let loaded = StackFile::of(&file, &release.text()).ok();
        let last = loaded.and_then(|loaded| recording::recorded_helm_globals(&loaded, path));
        let presence = if last.is_some() { Presence::Running } else { Presence::Absent };
        release.after(last.as_deref(), presence)
    } else {
        let cluster = global.cluster().await.map_err(|error| output.report_cluster_error(&error))?;
        let completed = complete_from_cluster(release, &cluster).await;
        completed.map_err(|reason| output.error(reason, None))?.0
    };
    if let Some(settings) = &release.settings {
        add_allowances(intents, &settings.allow);
    }
    stacks::parse_and_report(&file, &release.text(), &mut Reported::default(), output)
        .map_err(|_| Exit::Error)
}

/// Fills in the settings that carry over from the last run. Also returns the text of the last applied stack file.
pub async fn complete_from_cluster(
    release: Release,
    cluster: &Handle,
) -> Result<(Release, Option<String>), Message> {
    let Some((namespace, name)) = release.stack_namespace_and_name() else { return Ok((release, None)) };
    let names = &Names::with_default_settings(&name, &namespace);
    let reader = cluster.reader();
    // The release's other Job may be creating the stack right now. That Job writes the journal first and the
    // StatefulSet second. We read them in the opposite order, so we never see a new StatefulSet without its journal.
    let stateful_set = reader.object(&names.stateful_set()).await;
    let journal = reader.journal(names).await.map_err(|error| error.message())?;
    if let (Lookup::Failed(reason), _) | (_, Lookup::Failed(reason)) = (&stateful_set, &journal) {
        return Err(reason.into());
    }
    let run = journal.found().and_then(|(journal, _)| journal.run.as_ref());
    let is_running = !stateful_set.is_absent() || run.is_some_and(|run| run.resolved_intent.end.is_none());
    let presence = if is_running { Presence::Running } else { Presence::Absent };
    let last_file = run.map(|run| run.stack.clone());
    let release = release.after(last_file.as_deref(), presence);
    Ok((release, last_file))
}

/// Adds allowances as if they had been passed on the command line.
fn add_allowances(intents: &mut Intents, allow: &Allow) {
    let allowed = &mut intents.allowed;
    allowed.deletion.allow_data_loss.extend(allow.data_loss.iter().cloned());
    allowed
        .deletion
        .allow_delete
        .extend(allow.delete.iter().filter_map(|object| object.parse::<crate::value::object::Named>().ok()));
    allowed.allow_downtime |= allow.downtime;
}
