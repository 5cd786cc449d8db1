//! Adopting a cluster that is part of a larger Helm release, or that Argo CD or Flux manages.

use etcdctl_stack::{
    output::plan_file::PlanFile,
    world::{
        observed::{GitOps, HelmRelease, Lookup, PartOfRelease, PreviousOwner},
        recording::Recording,
    },
};
use serde_json::json;

use super::theirs;
use crate::harness::{
    warnings::{WarningTexts, warns_of},
    worlds::{World, reasons, titles},
};

pub fn parent(is_current: bool) -> HelmRelease {
    let objects = ["Secret/root", "StatefulSet/orders"].map(str::to_owned).into();
    let part = PartOfRelease { objects, is_current, switch: Some("kv.enabled".into()), ..Default::default() };
    let runs = ["Deployment/web".to_owned()].into();
    HelmRelease { name: "shop".into(), namespace: "etcd-orders".into(), runs, part: Some(part) }
}

pub fn owned_by(label: Option<&str>, git_ops: Option<GitOps>, release: Option<HelmRelease>) -> World {
    let mut world = theirs();
    label.into_iter().for_each(|label| world.stateful_set()["metadata"]["labels"][label] = json!("shop"));
    world.live.previous_owner = Lookup::Found(PreviousOwner { git_ops, release, ..PreviousOwner::default() });
    world
}

/// The same after the first step.
fn kept(mut world: World) -> World {
    world.stateful_set()["metadata"]["annotations"] = json!({
        "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
        "kustomize.toolkit.fluxcd.io/prune": "disabled",
        "helm.sh/resource-policy": "keep",
    });
    world
}

/// The steps and commands that the plan asks people for.
pub fn blocked_facts(world: &World) -> String {
    let plan = world.plan();
    plan.blocked.iter().flat_map(|stop| &stop.facts).map(|fact| format!("{}\n", fact.text.text())).collect()
}

#[test]
fn adoption_removes_etcd_from_its_parent_helm_release_before_changing_objects() {
    let plan = owned_by(None, None, Some(parent(true))).plan();
    assert_eq!(reasons(&plan), []);
    assert!(titles(&plan)[2].starts_with("take Secret/root, StatefulSet/orders out of every revision"));
    let upgrade = "until you switch etcd off (with `kv.enabled`)";
    warns_of(&plan, upgrade);
}

#[test]
fn adoption_lists_the_helm_hooks_it_removes_and_those_that_remain() {
    let mut release = parent(true);
    if let Some(part) = &mut release.part {
        (part.hooks, part.other_hooks) = (["Job/wipe".to_owned()].into(), ["Job/tidy".to_owned()].into());
    }
    let plan = owned_by(None, None, Some(release)).plan();
    assert!(titles(&plan)[2].contains("and the hooks of etcd's chart (Job/wipe) out of every revision"));
    let warns =
        |warning: &String| warning.contains("`helm rollback`: Job/tidy.") && warning.contains("`--no-hooks`");
    assert!(plan.warning_texts().iter().any(warns), "{:?}", plan.warnings);
}

#[test]
fn user_must_remove_a_gitops_label_only_if_its_controller_cannot_be_queried() {
    for (label, keep, unmark) in [
        ("argocd.argoproj.io/instance", "Prune=false,Delete=false", "argocd.argoproj.io/instance-"),
        ("kustomize.toolkit.fluxcd.io/name", "prune=disabled", "kustomize.toolkit.fluxcd.io/name-"),
        ("helm.toolkit.fluxcd.io/name", "resource-policy=keep", "helm.toolkit.fluxcd.io/name-"),
    ] {
        let with = |response: GitOps| owned_by(Some(label), Some(response), Some(parent(true)));
        let applied = blocked_facts(&with(GitOps::Applies("git/shop".into())));
        assert!(applied.contains("statefulset/orders service/orders") && applied.contains(keep), "{applied}");
        assert!(!applied.contains(unmark), "{applied}");
        assert!(blocked_facts(&with(GitOps::Unknown("it is elsewhere".into()))).contains(unmark));
        // Without step 1, the Secrets of the members could still be pruned.
        assert!(blocked_facts(&with(GitOps::HasLetGo)).contains(keep));
        assert_eq!(reasons(&kept(with(GitOps::HasLetGo)).plan()), []);
    }
}

#[test]
fn helm_manifest_decides_whether_flux_still_manages_the_cluster() {
    let with = |release: HelmRelease| {
        owned_by(Some("helm.toolkit.fluxcd.io/name"), Some(GitOps::Applies("git/shop".into())), Some(release))
    };
    assert_eq!(reasons(&kept(with(parent(false))).plan()), []);
    assert!(blocked_facts(&with(parent(true))).contains("`kv.enabled`"));
    let alone = HelmRelease { part: None, runs: Default::default(), ..parent(true) };
    let jobs = ["CronJob/snapshots".to_owned()].into();
    let with_jobs = HelmRelease {
        part: Some(PartOfRelease { is_current: true, ..Default::default() }),
        runs: jobs,
        ..parent(true)
    };
    assert!(
        [alone, with_jobs]
            .into_iter()
            .all(|release| blocked_facts(&with(release)).contains("patch helmrelease shop"))
    );
}

/// Format 1.3 added both.
#[test]
fn format_1_3_plan_and_recording_of_a_subchart_adoption_remain_readable() {
    assert!(
        PlanFile::read(include_str!("../../../fixtures/saved/1.3.json"))
            .unwrap()
            .text()
            .contains("take_out_of_release")
    );
    let previous_owner = Recording::read(include_str!("../../../fixtures/recordings/1.3.json"))
        .unwrap()
        .observed()
        .live
        .previous_owner;
    assert_eq!(
        previous_owner,
        owned_by(None, Some(GitOps::HasLetGo), Some(parent(true))).live.previous_owner
    );
}

#[test]
fn flux_annotation_with_another_value_is_no_protection_from_pruning() {
    let mut world = kept(owned_by(Some("kustomize.toolkit.fluxcd.io/name"), Some(GitOps::HasLetGo), None));
    let asks_for_protection = |world: &World| blocked_facts(world).contains("prune=disabled");
    assert!(!asks_for_protection(&world));
    world.stateful_set()["metadata"]["annotations"]["kustomize.toolkit.fluxcd.io/prune"] = json!("enabled");
    assert!(asks_for_protection(&world));
}
