//! The steps with which Helm takes a cluster back after its adoption was given up.
//!
//! An adoption either hides etcd's own release from Helm, or removes etcd from every revision of a larger release.
//! Those revisions stay as they are. Once a new revision has etcd again, a rollback to an earlier one makes Helm delete
//! etcd's objects, unless they are annotated.

use crate::{
    desired::{KEPT_FROM_HELM, Names},
    plan::{Warning, WarningCode},
    value::{
        command::Command,
        message::{Message, message},
        shell::quoted,
    },
    world::observed::{HelmRelease, Live},
};

/// The kinds of objects that a chart creates for its members, and that they cannot do without.
const SUPPORTING_KINDS: &str = "configmap,networkpolicy,poddisruptionbudget,secret,service,serviceaccount";

/// Charts put this label on their pods, but not on every object that belongs to the pods.
const COMPONENT_LABEL: &str = "app.kubernetes.io/component";

/// Flux stores ordinary Helm releases, so a release does not show who manages it.
const UPGRADE_NOTE: &str =
    "(replace CHART). If Flux manages the release, run no Helm command, and revert your commit instead";

/// Returns the steps that make the previous tool recreate its StatefulSet.
pub fn steps(names: &Names, live: &Live) -> Vec<Message> {
    let Some(release) = live.previous_helm_release() else {
        return vec![step_for_unread_release(names, live).into()];
    };
    let upgrade = upgrade_command(release, live);
    if release.part.is_none() {
        let label = Command::kubectl(["--namespace", &release.namespace, "label", "secret,configmap"]);
        let label = label.args(["-l", &format!("name={},status,version", release.name), "owner=helm"]);
        return vec![label.into(), message!("{upgrade} {UPGRADE_NOTE}", upgrade, UPGRADE_NOTE)];
    }
    let upgrade = upgrade.arg("--take-ownership");
    let mut steps = vec![message!("{upgrade} {UPGRADE_NOTE}", upgrade, UPGRADE_NOTE)];
    if is_taken_out(release) {
        steps.extend(keep_commands(names).into_iter().map(Message::from));
    }
    steps
}

/// Warns against the revisions that the adoption has removed etcd from. Returns `None` if there are none.
pub fn rollback_warning(names: &Names, live: &Live) -> Option<Warning> {
    let release = live.previous_helm_release().filter(|release| is_taken_out(release))?;
    Some(WarningCode::HelmRollbackDeletesEtcd.warning(message!(
        "after going back, never roll Helm release `{name}` back to a revision that exists now (see \
         {history}). The adoption has removed etcd from all of them, so Helm would delete `{set}` and \
         every member's pod, unless you have run the `annotate` commands above. A plain `helm rollback` \
         after the upgrade selects such a revision. If it happens, the PVCs remain, and this command \
         brings etcd back into the release: {upgrade}",
        name = release.name,
        history = helm_command(release, "history"),
        set = names.stateful_set(),
        upgrade = upgrade_command(release, live).arg("--no-hooks")
    )))
}

fn is_taken_out(release: &HelmRelease) -> bool {
    release.part.as_ref().is_some_and(|part| !part.is_current)
}

fn helm_command(release: &HelmRelease, verb: &str) -> Command {
    Command::helm(["--namespace", &release.namespace, verb, &release.name])
}

fn upgrade_command(release: &HelmRelease, live: &Live) -> Command {
    let charts = live.previous_owner.found().into_iter().flat_map(|owner| &owner.charts);
    let version = charts.filter_map(|chart| version_of(chart)).next().unwrap_or("VERSION");
    let version = version.replace('_', "+");
    helm_command(release, "upgrade").args(["CHART", "--version", &version, "--reuse-values"])
}

/// Returns the version in a chart's name and version, such as `apisix-2.14.0`. Both parts may contain dashes.
fn version_of(chart: &str) -> Option<&str> {
    let is_version = |rest: &&str| {
        rest.trim_start_matches('v').split_once('.').is_some_and(|(major, _)| major.parse::<u64>().is_ok())
    };
    chart.match_indices('-').map(|(at, _)| &chart[at + 1..]).find(is_version)
}

/// Returns the commands that keep a rollback from deleting the StatefulSet and what its pods need.
fn keep_commands(names: &Names) -> Vec<Command> {
    let annotate = |objects: &[&str]| {
        let (name, keep) = KEPT_FROM_HELM;
        let annotate = Command::kubectl(["--namespace", &names.namespace, "annotate", "--overwrite"]);
        annotate.args(objects).arg(format!("{name}={keep}"))
    };
    let labels = names.inherited.labels.iter().filter(|(name, _)| *name != COMPONENT_LABEL);
    let selector = Vec::from_iter(labels.map(|(name, value)| format!("{name}={value}"))).join(",");
    let mut commands = vec![annotate(&[&format!("statefulset/{}", names.stateful_set().name)])];
    if !selector.is_empty() {
        commands.push(annotate(&[SUPPORTING_KINDS, "-l", &selector]));
    }
    commands
}

fn step_for_unread_release(names: &Names, live: &Live) -> String {
    // Other objects, such as the Namespace, may belong to another Helm release.
    let keys = [names.stateful_set(), names.client_service(), names.peer_service()];
    let step = match live.annotated_helm_release(keys) {
        Some(release) => format!("upgrade the Helm release {} as", quoted(release)),
        None => {
            "apply the previous manifests. If Helm installed the cluster, upgrade its release instead, as"
                .to_owned()
        }
    };
    format!(
        "{step} step 4 of \"Going back\" describes. If etcd is a subchart, never roll that release back to a revision \
         from before that upgrade, because Helm would delete every member's pod"
    )
}
