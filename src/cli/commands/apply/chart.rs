//! The variants of `apply` and `destroy` that the Helm chart's Jobs run. `apply` records its failure in the
//! cluster, so that `status` can show it after the Job is gone. `destroy` first checks that the release was really
//! uninstalled.

use std::path::Path;

use super::{apply_stack_file, required_digest};
use crate::{
    cli::{
        arguments::{Apply, Destroy, Global},
        exit::Exit,
        files::{
            applied, destination, release,
            snapshots::{Reads, with_reader_pod},
            stacks::{self, Reported},
        },
        terminal::{commands, consent, output::Output},
    },
    clients::input,
    engine::{handle::Handle, observe::Planned, stack_file::StackFile},
    output::render::when,
    plan::{Caller, Help, Intent, backup_test, destination::Database, helm},
    report::{format_failed_reads, unfinished},
    stack::helm::{IN_JOBS, Release},
    value::{
        command::{Command, Target},
        limit,
        message::{Message, message},
        object::{Kind, ObjectKey},
    },
    world::observed::Lookup,
};

mod expect;

/// Returns the Helm release in `file`, or `None` if this process is not one of the chart's Jobs.
pub fn read_helm_release(file: &Path) -> Option<Release> {
    if file != Path::new(IN_JOBS) {
        return None;
    }
    let text = input::peek(file, limit::STACK_FILE)?;
    Release::of(&text).filter(|release| release.settings.is_some())
}

/// Applies a Helm release's stack file. On failure, records the reason in the cluster.
pub async fn apply(
    rendered: Release,
    mut arguments: Apply,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let cluster = global.cluster().await.map_err(|error| output.report_cluster_error(&error))?;
    let (release, last) = release::complete_from_cluster(rendered, &cluster)
        .await
        .map_err(|reason| output.error(reason, None))?;
    // Require the upload, because a local snapshot would be deleted with the Job's pod.
    arguments.how.strict_snapshot = true;
    let settings = release.settings.clone().unwrap_or_default();
    let (exit, reason) =
        match stacks::parse_and_report(IN_JOBS, &release.text(), &mut Reported::default(), output) {
            Err(findings) => {
                let errors = findings.iter().filter(|finding| finding["severity"] == "error");
                let messages = errors
                    .flat_map(|error| [&error["summary"], &error["detail"]])
                    .filter_map(|text| text.as_str());
                (Exit::Error, Some(Refusal::from(Message::join(messages.map(Message::from_rendered), "; "))))
            }
            Ok(loaded) => match Box::pin(expect::apply(&loaded, &mut arguments, &cluster, global, output))
                .await
                .unwrap_or_else(|exit| exit)
            {
                Exit::Success => (Exit::Success, None),
                exit @ (Exit::Signal(_) | Exit::Locked) => return Ok(exit),
                // Without `tool.expect`, the Job's next attempt applies the changed plan.
                Exit::Mismatch if arguments.how.expect.is_none() => return Ok(Exit::Mismatch),
                exit => {
                    let reason =
                        explain_failure(&loaded, &arguments, &settings.values, &cluster, global).await;
                    // Report a mismatch as `Blocked`, because Kubernetes does not retry the Job after that exit code.
                    (if exit == Exit::Mismatch { Exit::Blocked } else { exit }, Some(reason))
                }
            },
        };
    let Some((namespace, stack)) = release.stack_namespace_and_name() else { return Ok(exit) };
    let writer = cluster.writer();
    let hash = release.hash();
    let written = match reason {
        Some(Refusal { mut reason, offers_restore }) => {
            // This text is stored, and the Job does not know the context in which its readers run Helm.
            for command in reason.commands_mut().filter(|command| command.is_helm()) {
                command.set_target(&Target::default());
            }
            let reason = message!(
                "Helm release {name} could not apply its values to {stack} at {now}: {reason}. If your next \
                 Helm command reports another operation in progress, the release may be stuck in \
                 pending-rollback. To clear that state, roll back to the revision that {history} lists as \
                 deployed",
                name = release.name,
                stack,
                now = when(cluster.now()),
                reason,
                history = Command::helm(["-n", &namespace, "history", &release.name]),
            )
            .text();
            output.say_rendered(&format!("\n{reason}"));
            let file = offers_restore.then(|| release.text());
            writer.record_refusal(&namespace, &stack, &hash, &reason, file.as_deref()).await
        }
        None => {
            // A rollback after a failure applies the previous values again. Keep the recorded failure in that case,
            // because the user has not had a chance to read it.
            let has_new_values = last.as_deref().and_then(Release::of).is_none_or(|last| last.hash() != hash);
            writer
                .delete_obsolete_refusal(&namespace, &stack, |refused| has_new_values || refused == hash)
                .await
        }
    };
    if let Err(error) = written {
        output.warning(
            message!("`status` will not show the result of this Job: {error}", error = error.message()),
            "keep this log",
        );
    }
    Ok(exit)
}

/// Why a Job could not apply its stack file.
struct Refusal {
    /// The reason. Its commands are already complete.
    reason: Message,
    /// Whether the stack may have been lost. It then has no journal, so a restore needs the refused stack file.
    offers_restore: bool,
}

impl From<Message> for Refusal {
    fn from(reason: Message) -> Self {
        Refusal { reason, offers_restore: false }
    }
}

/// Plans again to explain why the stack file could not be applied.
async fn explain_failure(
    loaded: &StackFile,
    arguments: &Apply,
    values: &str,
    cluster: &Handle,
    global: &Global,
) -> Refusal {
    let commands = commands::for_stack(loaded, global);
    let caller = Caller {
        chart_pvc: destination::chart_pvc(Database::Largest),
        commands: Some(commands.clone()),
        ..Caller::default()
    };
    let planned = match plan_as_run(loaded, &caller, cluster, global).await {
        Ok(planned) => planned,
        Err(reason) => return reason.into(),
    };
    if required_digest::is_missing(loaded, arguments, planned.observed.live.journal.found()) {
        return message!("{what}; {help}", what = required_digest::MISSING, help = required_digest::help())
            .into();
    }
    let offers_restore = planned.plan.replaces_lost_cluster();
    if planned.plan.is_applicable() && planned.plan.grants().rolls_back() && !offers_restore {
        let mut reason = helm::describe_refused_rollback(&planned.desired, &planned.observed);
        commands.complete(&mut reason, planned.found(cluster.now()));
        return reason.into();
    }
    let Planned { plan, observed, desired } = planned;
    let given = arguments.intents.allowances();
    let live = &observed.live;
    let mut reasons = Vec::from_iter(format_failed_reads(&plan).into_iter().map(Message::from));
    for blocked in &plan.blocked {
        reasons.push(blocked.reason.clone());
        reasons.extend(blocked.help.as_ref().map(Help::message));
    }
    if let Some((what, _)) = consent::explain_unneeded_allowance(
        &given,
        &plan,
        &desired.names,
        unfinished(&plan, live, cluster.now()).as_ref(),
    ) {
        reasons.push(message!(
            "{what}: withdraw it with \
             `--set-json '{values}tool.allow.data_loss=[],{values}tool.allow.delete=[]'`",
            what,
            values
        ));
    }
    if !given.missing(&plan).is_empty() || !plan.once.operations.is_empty() {
        reasons.extend(
            plan.lost_cluster_warning()
                .filter(|_| plan.is_applicable())
                .map(|warning| warning.message.clone()),
        );
        reasons.extend(helm::how_to_allow(&plan, &loaded.text).map(Message::from));
    }
    if let Some(expected) = &arguments.how.expect {
        reasons
            .extend(helm::describe_digest_mismatch(expected, &loaded.text, &plan, live).map(Message::from));
    }
    if plan.is_empty()
        && let Some(failed) = live.failed_backup_test()
    {
        reasons.push(backup_test::describe(&desired.names, failed).with_target(&commands.target));
    }
    if reasons.is_empty() {
        reasons.push(message!(
            "the chart's Job failed, although the plan is not blocked. Retry the Helm upgrade, or look \
             for the cause in {history}",
            history = Command::tool("history").with_target(&commands.target),
        ));
    }
    Refusal { reason: Message::join(reasons, "; "), offers_restore }
}

/// Plans as the Job's run does, which may start a pod to read the backups.
async fn plan_as_run(
    loaded: &StackFile,
    caller: &Caller,
    cluster: &Handle,
    global: &Global,
) -> Result<Planned, Message> {
    let plan = async {
        let planned = cluster.plan(loaded, &Intent::default(), caller).await?;
        if planned.plan.once.is_waiting {
            return cluster.plan(loaded, &loaded.checked.once.intent, caller).await;
        }
        Ok(planned)
    };
    with_reader_pod(loaded, global, Reads::Names, Box::pin(plan)).await.map_err(|error| error.message())
}

/// Destroys a stack, but only if the Helm release `name` created the stack and has since been uninstalled.
pub async fn uninstall(
    name: &str,
    arguments: Destroy,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let Some(namespace) = &global.namespace else {
        return Err(
            output.error("`--of-release` needs the stack's namespace", Some(message!("add `-n NAMESPACE`")))
        );
    };
    let keep_stack = |why: &str| {
        output.say(format!("Release {name} {why}, so nothing was destroyed."));
        Ok(Exit::Success)
    };
    let loaded = applied::find(std::slice::from_ref(&arguments.file), namespace, global, output).await?;
    let release =
        loaded.as_ref().and_then(|loaded| Release::of(&loaded.text)).filter(|release| release.name == name);
    let Some((loaded, release)) = loaded.zip(release) else {
        return keep_stack("does not manage a stack with this name");
    };
    if release.has_found {
        return keep_stack("did not create this stack");
    }
    if loaded.names().data_in_pods && arguments.allowed.allow_data_loss.is_empty() {
        return keep_stack("has members without volumes, and `tool.uninstall_deletes_data` is not set");
    }
    // Check that the chart's ServiceAccount is gone. Argo CD runs this hook even when it deletes an application without
    // deleting the application's objects.
    let account =
        ObjectKey::new(Kind::ServiceAccount, namespace, &format!("{}-chart", loaded.checked.stack.name));
    match applied::connect_reader(global, output).await?.object(&account).await {
        Lookup::Failed(reason) => Err(output.error(
            format!("cannot tell whether release {name} was uninstalled: {reason}"),
            Some(message!("nothing was destroyed")),
        )),
        Lookup::Found(found) if found.body.pointer("/metadata/deletionTimestamp").is_none() => {
            keep_stack("still has its objects")
        }
        Lookup::Found(_) | Lookup::Absent => {
            let arguments = Apply::from(arguments);
            match apply_stack_file(loaded.clone(), None, &arguments, global, output).await {
                // Helm has already deleted the release, so a failure could not be retried.
                Err(Exit::Blocked) if lacks_consent_to_empty_nodes(&loaded, &arguments, global).await => {
                    keep_stack("has volumes that an autoscaler may delete once its members have stopped")
                }
                result => result,
            }
        }
    }
}

/// Whether the `destroy` needs an allowance that it lacks, because an autoscaler may remove the members' nodes.
async fn lacks_consent_to_empty_nodes(loaded: &StackFile, arguments: &Apply, global: &Global) -> bool {
    let Ok(cluster) = global.cluster_for(loaded).await else { return false };
    let planned = cluster.plan(loaded, &arguments.intents.unresolved_intent(), &Caller::default()).await;
    planned
        .is_ok_and(|planned| !arguments.intents.allowances().missing(&planned.plan).pvcs_at_risk().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{desired::desired, stack::parse_and_check, world::recording::Recording};

    #[test]
    fn refused_helm_rollback_suggests_undoing_or_resuming_the_restore() {
        let file = "[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n[cluster]\nmembers = 1\n";
        let desired = desired(&parse_and_check("orders.toml", file).unwrap().stack);
        // A restore of `monday.db` was killed before its member started, and then the stack was destroyed.
        let observed = Recording::read(include_str!("../../../../tests/fixtures/recordings/1.8.json"))
            .unwrap()
            .observed();
        let reason = helm::describe_refused_rollback(&desired, &observed).text();
        for part in
            ["monday.db", "`etcdctl-stack apply FILE --restore previous`", "`etcdctl-stack apply FILE`"]
        {
            assert!(reason.contains(part), "{reason}");
        }
    }
}
