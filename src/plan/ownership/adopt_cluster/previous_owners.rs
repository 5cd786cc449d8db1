//! Detaches a cluster from Helm, Argo CD or Flux, and tells the user what to do before and after the
//! adoption.
//!
//! Helm only acts when it is run, so the plan can detach the cluster from its release. Argo CD and Flux
//! continuously apply what is in Git. The user must therefore protect the objects from pruning, and then stop
//! those controllers from applying them, before the adoption starts.

use std::collections::BTreeSet;

use super::{is_adoption_unstarted, parent_charts};
use crate::{
    desired::{Desired, KEPT_FROM_HELM, PROTECTION},
    plan::{Action, Blocked, Code, Fact, Step, Warning, WarningCode, model::context::PlanContext},
    value::{
        command::Command,
        git_ops::{ARGO_INSTANCE, Applier, GitOpsResource, KEPT_FROM_FLUX, TRACKING_ID, is_written_by_argo},
        message::{Message, message},
        object::Object,
        references,
    },
    world::observed::{GitOps, HelmRelease, Live, Observed},
};

/// Returns the step that stops Helm from changing or deleting the cluster, if one is needed.
pub fn detach_from_helm_step(live: &Live) -> Option<Step> {
    let HelmRelease { namespace, name: release, part, .. } = live.previous_helm_release()?.clone();
    let Some(part) = part else {
        let title =
            format!("hide release `{release}` from Helm, so that uninstalling it cannot delete the cluster");
        return Some(Step::new(title, vec![Action::HideHelmRelease { namespace, release }]));
    };
    let hooks = if part.hooks.is_empty() {
        String::new()
    } else {
        format!(" and the hooks of etcd's chart ({})", join_names(&part.hooks))
    };
    let title = format!(
        "take {}{hooks} out of every revision of Helm release `{release}`, so that no upgrade, rollback or uninstall \
         touches them",
        join_names(&part.objects)
    );
    let is_due = !part.objects.is_empty();
    is_due.then(|| {
        Step::new(title, vec![Action::TakeOutOfRelease { namespace, release, objects: part.objects }])
    })
}

fn join_names(objects: &BTreeSet<String>) -> String {
    Vec::from_iter(objects.iter().map(String::as_str)).join(", ")
}

/// Warns about how Helm, Argo CD or Flux can still affect the cluster after the adoption.
pub fn warnings(context @ PlanContext { desired, observed, .. }: PlanContext<'_>) -> Vec<Warning> {
    let live = &observed.live;
    let Some(set) = context.stateful_set_to_adopt() else { return Vec::new() };
    let is_release_missing = live.previous_helm_release().is_none() && is_adoption_unstarted(desired, live);
    let missing_release = if is_release_missing { set.annotation("meta.helm.sh/release-name") } else { None };
    let missing_release = missing_release.map(|name| {
        WarningCode::HelmReleaseNotFound.warning(message!(
            "Helm release `{name}` was not found in the Secrets and ConfigMaps that you have permission to \
             list. If it is stored elsewhere, such as in SQL, `helm uninstall` would still delete the \
             cluster",
            name
        ))
    });
    let from_git = GitOpsResource::of(set).map(|applied_by| {
        let takeover_note = match applied_by.applier {
            Applier::HelmRelease => {
                ". Unlike Helm, Flux takes existing objects over, unless `disableTakeOwnership` is set under \
                 `spec.install` and `spec.upgrade`"
            }
            Applier::Application | Applier::Kustomization => "",
        };
        WarningCode::GitRollbackReappliesEtcd.warning(format!(
            "{applied_by} has applied this cluster. Never roll back to a commit that includes etcd, because \
             the old manifests would be applied again{takeover_note}"
        ))
    });
    missing_release
        .into_iter()
        .chain(from_git)
        .chain(
            live.previous_helm_release()
                .into_iter()
                .flat_map(|release| parent_release_warnings(desired, observed, release)),
        )
        .collect()
}

/// Returns true if the release is etcd's own chart, whose only other workloads are its Jobs and CronJobs.
fn is_standalone_etcd_chart(release: &HelmRelease) -> bool {
    let is_job = |name: &String| name.split('/').next().is_some_and(|kind| kind.ends_with("Job"));
    release.part.as_ref().is_none_or(|part| part.switch.is_none()) && release.runs.iter().all(is_job)
}

fn parent_release_warnings(desired: &Desired, observed: &Observed, release: &HelmRelease) -> Vec<Warning> {
    let HelmRelease { name, part: Some(part), .. } = release else { return Vec::new() };
    let upgrade = part.is_current.then(|| {
        if is_standalone_etcd_chart(release) {
            WarningCode::HelmUpgradeRefused.warning(format!(
                "after the adoption, Helm refuses any upgrade of release `{name}` that includes etcd"
            ))
        } else {
            WarningCode::ParentChartNeedsValues.warning(parent_charts::describe_helm_upgrade(
                desired,
                observed,
                release,
                part.switch.as_deref(),
            ))
        }
    });
    let shared = (!part.shared.is_empty()).then(|| {
        WarningCode::ObjectsStayInHelmRelease.warning(message!(
            "the members need objects that stay in Helm release `{name}` after the adoption. `helm \
             uninstall` would delete those objects. To stop upgrades and rollbacks from deleting them, run \
             {annotate}",
            name,
            annotate = Command::kubectl(["--namespace", &desired.names.namespace, "annotate"])
                .args(part.shared.iter().map(|object| object.to_lowercase()))
                .arg(format!("{}={}", KEPT_FROM_HELM.0, KEPT_FROM_HELM.1))
        ))
    });
    let hooks = (!part.other_hooks.is_empty()).then(|| {
        WarningCode::HelmHooksRemain.warning(message!(
            "Helm release `{name}` still has hooks that run on `helm uninstall` or `helm rollback`: {hooks}. \
             If one of them deletes or changes an object that etcd uses, such as a Secret or a PVC, add \
             `--no-hooks` to those commands",
            name,
            hooks = join_names(&part.other_hooks)
        ))
    });
    upgrade.into_iter().chain(shared).chain(hooks).collect()
}

/// Blocks the adoption if Argo CD or Flux would undo it, and lists the steps that detach the cluster.
pub fn git_ops_blocker(desired: &Desired, observed: &Observed, set: &Object) -> Option<Blocked> {
    let live = &observed.live;
    let applied_by = GitOpsResource::of(set)?;
    let part = live.previous_helm_release().and_then(|release| release.part.as_ref());
    let git_ops_state = live.previous_owner.found().and_then(|owner| owner.git_ops.as_ref());
    let is_switched_off =
        applied_by.applier == Applier::HelmRelease && part.is_some_and(|part| !part.is_current);
    let is_detached = is_switched_off || git_ops_state == Some(&GitOps::HasLetGo);
    // A cluster that looks detached can still be pruned: the controller might run in another Kubernetes cluster, or
    // might not have pruned yet. So we also require the annotation from step 1 of the instructions.
    if is_detached && is_protected_from_pruning(set, applied_by.applier) {
        return None;
    }
    let who = match git_ops_state {
        Some(GitOps::Applies(holder)) if applied_by.name.is_none() => {
            format!("Argo CD application `{holder}`")
        }
        _ => applied_by.to_string(),
    };
    let unknown = match git_ops_state {
        _ if is_detached => None,
        Some(GitOps::Unknown(why)) => Some(why.as_str()),
        None => Some("the state of Argo CD or Flux was not read"),
        _ if applied_by.applier == Applier::HelmRelease && live.previous_helm_release().is_none() => {
            Some("its Helm release is not in any Secret that you have permission to list")
        }
        Some(_) => None,
    };
    let mut steps = detach_instructions(desired, observed, set, &applied_by);
    steps.extend(unknown.map(|why| {
        let what = format!(
            "this tool cannot verify the previous steps, because {why}. To confirm that you have completed \
             them, remove the tracking metadata"
        );
        (what.into(), untrack_commands(desired, set, &applied_by))
    }));
    let facts = steps.into_iter().zip(1..).flat_map(|((text, commands), number)| {
        let commands = commands.into_iter().map(Fact::command);
        [Fact::new(&format!("step {number}"), text)].into_iter().chain(commands)
    });
    let risk = if is_detached {
        "has applied it, and may still prune objects that etcd needs"
    } else {
        "still manages it, and would revert this plan's changes"
    };
    let reason = format!("`{}` cannot be adopted: {who} {risk}", set.key);
    let help = "first check that nothing else prevents the adoption. Then follow these steps in order, \
         and plan again. The steps do not restart any member. The adoption removes any GitOps tracking \
         labels and annotations that remain";
    Some(Blocked::because(Code::AdoptCluster, reason, help).with_facts(facts))
}

fn is_protected_from_pruning(set: &Object, applier: Applier) -> bool {
    let has =
        |key: &str, value: &str| set.annotation(key).is_some_and(|found| found.eq_ignore_ascii_case(value));
    match applier {
        Applier::Application => {
            set.annotation(PROTECTION[0].0).is_some_and(|options| options.contains("Prune=false"))
        }
        Applier::Kustomization => has(KEPT_FROM_FLUX.0, KEPT_FROM_FLUX.1),
        Applier::HelmRelease => has(KEPT_FROM_HELM.0, KEPT_FROM_HELM.1),
    }
}

/// Returns the instructions that detach the cluster from Argo CD or Flux, each with its commands.
fn detach_instructions(
    desired: &Desired,
    observed: &Observed,
    set: &Object,
    applied_by: &GitOpsResource,
) -> Vec<(Message, Vec<Command>)> {
    let live = &observed.live;
    let annotate = Command::kubectl(["--namespace", &desired.names.namespace, "annotate", "--overwrite"])
        .args(objects_to_protect(desired, live, set, applied_by.applier));
    let annotation = |(name, value): (&str, &str)| format!("{name}={value}");
    let keep = match applied_by.applier {
        Applier::Application => annotate.args(PROTECTION.map(annotation)),
        // Flux removes fields that kubectl sets under its usual field managers.
        Applier::Kustomization => {
            annotate.arg(annotation(KEPT_FROM_FLUX)).arg("--field-manager=flux-client-side-apply")
        }
        Applier::HelmRelease => annotate.arg(annotation(KEPT_FROM_HELM)),
    };
    let policies = match live.previous_owner.found().and_then(|owner| owner.policies.as_ref()) {
        Some(_) => "",
        None => {
            " NetworkPolicies could not be listed, so also annotate any NetworkPolicy that selects the \
             members."
        }
    };
    let first = format!(
        "annotate these objects so that they are not pruned. Do the same for any other object that etcd \
         needs, such as a Certificate.{policies} If a manifest in Git already sets this annotation, \
         change the value in Git"
    );
    let commit = || (parent_charts::describe_git_ops_commit(desired, observed, None), Vec::new());
    let instruction = |text: &str| (Message::from(text), Vec::new());
    let rest = match applied_by.applier {
        Applier::Application => vec![
            commit(),
            instruction(
                "wait until Argo CD has synced that commit. If the Application has no other objects, delete it",
            ),
        ],
        Applier::Kustomization => vec![commit(), instruction("wait until Flux has applied that commit")],
        Applier::HelmRelease => helm_release_instructions(desired, observed, applied_by),
    };
    [vec![(first.into(), vec![keep])], rest].concat()
}

/// Returns the instructions that detach the cluster from a Flux HelmRelease. The HelmRelease must be suspended before
/// it is deleted. Otherwise Flux uninstalls the release, regardless of the annotations on the live objects.
fn helm_release_instructions(
    desired: &Desired,
    observed: &Observed,
    applied_by: &GitOpsResource,
) -> Vec<(Message, Vec<Command>)> {
    let release = observed.live.previous_helm_release();
    let key = release.and_then(|release| release.part.as_ref()?.switch.as_deref());
    let switch_off = parent_charts::describe_git_ops_commit(desired, observed, key);
    let wait = "wait until Flux has upgraded the release, and don't delete the HelmRelease before that";
    let namespace = applied_by.namespace.as_ref().unwrap_or(&desired.names.namespace);
    let suspend = Command::kubectl(["--namespace", namespace, "patch", "helmrelease"])
        .arg(applied_by.name.as_deref().unwrap_or_default())
        .args(["--type=merge", "--patch", r#"{"spec":{"suspend":true}}"#]);
    let suspend_advice = "suspend the HelmRelease, so that Flux does not uninstall etcd when you delete \
         it. If the HelmRelease is defined in Git, suspend it there too";
    let delete = "delete the HelmRelease, and wait until it is gone. If the HelmRelease is defined in \
         Git, delete it from Git";
    match release {
        Some(release) if is_standalone_etcd_chart(release) => {
            vec![(suspend_advice.into(), vec![suspend]), (delete.into(), Vec::new())]
        }
        Some(_) => vec![(switch_off, Vec::new()), (wait.into(), Vec::new())],
        None => vec![
            (message!("if the chart also installs an application, {switch_off}", switch_off), Vec::new()),
            (format!("in that case, {wait}").into(), Vec::new()),
            (
                format!("if the chart installs only etcd, {suspend_advice}. Then {delete}").into(),
                vec![suspend],
            ),
        ],
    }
}

/// Returns the objects to protect from pruning, as `kind/name` arguments for kubectl.
fn objects_to_protect(desired: &Desired, live: &Live, set: &Object, applier: Applier) -> Vec<String> {
    let names = &desired.names;
    let keys = [names.stateful_set(), names.peer_service(), names.client_service(), names.budget()];
    let existing = keys.iter().filter(|key| live.object(key).is_some());
    let mut objects: Vec<String> = existing.map(|key| format!("{}/{}", key.kind, key.name)).collect();
    objects.extend(references::of_pod(&set.body["spec"]["template"]["spec"]));
    let policies = live.previous_owner.found().and_then(|owner| owner.policies.as_ref());
    objects.extend(policies.into_iter().flatten().map(|name| format!("networkpolicy/{name}")));
    let namespace =
        live.object(&desired.namespace.key).filter(|namespace| GitOpsResource::of(namespace).is_some());
    objects.extend(namespace.map(|_| format!("namespace/{}", names.namespace)));
    // Argo CD may treat the pods and PVCs as its own while the StatefulSet is being recreated.
    if applier == Applier::Application {
        objects.extend(live.pods.found().into_iter().flatten().map(|pod| format!("pod/{}", pod.name)));
        let pvcs = set.pvc_template().and(live.pvcs.found()).into_iter().flatten();
        objects.extend(pvcs.map(|pvc| format!("pvc/{}", pvc.name)));
    }
    objects.iter().map(|name| name.to_lowercase()).collect()
}

/// Returns the commands that remove Argo CD's or Flux's tracking metadata from the StatefulSet.
fn untrack_commands(desired: &Desired, set: &Object, applied_by: &GitOpsResource) -> Vec<Command> {
    let kubectl = |verb: &str| {
        Command::kubectl(["--namespace", &desired.names.namespace, verb, "statefulset", &set.key.name])
    };
    if applied_by.applier != Applier::Application {
        let group = applied_by.applier.group();
        return vec![kubectl("label").args([format!("{group}/name-"), format!("{group}/namespace-")])];
    }
    let patch = r#"{"metadata":{"managedFields":[{}]}}"#;
    let commands = [
        set.annotation(TRACKING_ID).map(|_| kubectl("annotate").arg(format!("{TRACKING_ID}-"))),
        set.label(ARGO_INSTANCE).map(|_| kubectl("label").arg(format!("{ARGO_INSTANCE}-"))),
        is_written_by_argo(set).then(|| kubectl("patch").args(["--type=merge", "--patch", patch])),
    ];
    commands.into_iter().flatten().collect()
}
