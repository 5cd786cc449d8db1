//! Detects another tool's cluster that already uses the names this stack needs.
//!
//! Advice about each conflicting object would be harmful, because that cluster's members are using the PVCs
//! and Secrets. We report the cluster as a whole and plan nothing else.

use super::{adopt, adopt_cluster};
use crate::{
    desired::Desired,
    plan::{
        Blocked, Code, Fact, Intent, model::facts::replicas, objects::dry_runs::dry_run_of_next_pod,
        recorded_cluster,
    },
    value::{
        object::{Named, Object, ObjectKey, items},
        quantity::count,
    },
    world::{
        observed::{DryRun, Live, Lookup, Observed, journal::Ending},
        roster::Roster,
    },
};

/// Returns the reasons why another tool's cluster blocks the plan. The result is empty if there is no such
/// cluster, or if its adoption can proceed.
pub fn name_conflict_blockers(desired: &Desired, observed: &Observed, intent: &Intent) -> Vec<Blocked> {
    let is_new = adopt_cluster::is_adoption_unstarted(desired, &observed.live);
    let refused = if is_new { adopt_cluster::adoption_blockers(desired, observed, intent) } else { None };
    let other = || {
        foreign_cluster_blocker(desired, observed, intent)
            .or_else(|| unfinished_adoption_blocker(desired, observed, intent))
    };
    refused.unwrap_or_else(|| other().into_iter().collect())
}

/// Blocks an unfinished adoption if the members would not find their data, or the cluster has lost quorum.
fn unfinished_adoption_blocker(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<Blocked> {
    let live = &observed.live;
    let found =
        adopt_cluster::stateful_set_to_adopt(desired, live, &adopt::requested(desired, live, intent))?;
    if intent.end.is_some() {
        return None;
    }
    if let Some(reason) = adopt_cluster::data_loss_blocker(desired, live, found) {
        return Some(reason);
    }
    let roster = Roster::of(&desired.names, observed);
    if roster.has_quorum() {
        return None;
    }
    let members = usize::from(desired.stack.members);
    adopt_cluster::lost_quorum_without_pvcs_blocker(desired, observed, &roster, found)
        .or((found.replicas()? < members).then(|| adopt_cluster::scaled_down_blocker(desired, members)))
}

fn foreign_cluster_blocker(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<Blocked> {
    let live = &observed.live;
    // The `release` command is not blocked, because it leaves other tools' objects alone.
    let is_ours = live.is_restored() || !matches!(recorded_cluster(desired, live), Ok(None));
    if intent.end == Some(Ending::Release) || is_ours {
        return None;
    }
    let stateful_set = live.object(&desired.names.stateful_set());
    let theirs = stateful_set.filter(|found| adopt::is_foreign(desired, found));
    let (what, mut facts) = match theirs {
        Some(found) => {
            (format!("`{}` {}", found.key, describe_stateful_set(found)), adopt::origin_facts(found))
        }
        None => (format!("`{}` is a pod", conflicting_pod(desired, observed)?), Vec::new()),
    };
    facts.extend(dependency_facts(desired, live));
    let help = match theirs {
        Some(found) if !desired.names.inherited.is_nothing() => {
            format!("`--adopt {}` adopts it", Named::from(&found.key))
        }
        _ => format!(
            "choose another stack name or namespace. To adopt the existing cluster instead, generate its \
             stack file with `init --from {}/{}`",
            desired.names.namespace, desired.names.stack
        ),
    };
    let reason = format!(
        "{what} that does not belong to this stack, and its name conflicts with this \
         stack's objects"
    );
    Some(Blocked::because(Code::ForeignCluster, reason, help).with_facts(facts))
}

/// Describes a StatefulSet in a phrase that follows its name, such as "runs 3 pods of an etcd cluster".
fn describe_stateful_set(found: &Object) -> String {
    let containers = items(&found.body["spec"]["template"]["spec"]["containers"]);
    let mut images = containers.filter_map(|container| container["image"].as_str());
    let is_etcd = images.any(|image| image.contains("etcd"));
    let what = if is_etcd { " of an etcd cluster" } else { "" };
    match replicas(found) {
        0 if is_etcd => "is part of an etcd cluster, scaled to 0,".to_owned(),
        0 => "is a StatefulSet, scaled to 0,".to_owned(),
        replicas => format!("runs {}{what}", count(replicas, "pod")),
    }
}

/// Finds a pod that has a member's name but lacks the stack's labels.
fn conflicting_pod(desired: &Desired, observed: &Observed) -> Option<ObjectKey> {
    let (key, response) = dry_run_of_next_pod(desired, observed)?;
    let is_absent = observed.live.objects.get(&desired.names.stateful_set()).is_some_and(Lookup::is_absent);
    (is_absent && *response == DryRun::Exists).then_some(key)
}

/// Lists the other cluster's PVCs and the objects that it needs.
fn dependency_facts(desired: &Desired, live: &Live) -> Vec<Fact> {
    let pvcs = live.pvcs.found().into_iter().flatten().map(|pvc| pvc.name.clone());
    let found = live.objects.values().filter_map(Lookup::found);
    let theirs = found.filter(|found| {
        let is_candidate = found.key.namespace.is_some() && found.key != desired.names.stateful_set();
        is_candidate && adopt::is_foreign(desired, found)
    });
    let objects = theirs.map(|found| Named::from(&found.key).to_string());
    let fact =
        |label: &str, names: Vec<String>| (!names.is_empty()).then(|| Fact::new(label, names.join(", ")));
    fact("its data", pvcs.collect()).into_iter().chain(fact("it uses", objects.collect())).collect()
}
