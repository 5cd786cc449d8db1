//! Describes the restarts, downtime and data loss that a plan causes.

use crate::{
    plan::{Action, Change, Cost, Ending, Plan, Step, Verb},
    value::{
        object::{Kind, ObjectKey},
        quantity::count,
        safeguard::Safeguard,
    },
};

/// Returns true if `change` restarts members by modifying the StatefulSet's pod template.
pub fn restarts(plan: &Plan, change: &Change) -> bool {
    let is_template = |path: &str| path.starts_with("spec.template");
    // An adoption that replaces another tool's StatefulSet lists no changed fields.
    let replaces = change.verb == Verb::Adopt && change.fields.is_empty();
    change.key.kind == Kind::StatefulSet
        && (replaces || change.fields.iter().any(|field| is_template(&field.path)))
        && !plan.restarts().is_empty()
}

/// Returns the warning label for a change that recreates an object or restarts members, or else an empty string.
pub fn badge(plan: &Plan, change: &Change) -> String {
    let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
    let deletes_pods =
        actions.any(|action| matches!(action, Action::Delete { key, .. } if *key == change.key));
    let recreated = match (change.verb, change.key.kind) {
        (Verb::Recreate, Kind::StatefulSet) if !deletes_pods => {
            Some("RECREATE, pods keep running".to_owned())
        }
        (Verb::Recreate, _) => Some("RECREATE".to_owned()),
        (Verb::Create | Verb::Update | Verb::Adopt | Verb::Delete | Verb::Release, _) => None,
    };
    let restart = restarts(plan, change).then(|| restart_badge(plan));
    recreated.into_iter().chain(restart).collect::<Vec<_>>().join(", ")
}

/// Returns a label such as `ROLLING RESTART of 3 members`.
fn restart_badge(plan: &Plan) -> String {
    let downtime = !plan.grants().downtime().is_empty();
    match plan.restarts().len() {
        1 if downtime => "RESTART of 1 member with DOWNTIME".to_owned(),
        1 => "RESTART of 1 member".to_owned(),
        members if downtime => format!("ROLLING RESTART of {members} members with DOWNTIME"),
        members => format!("ROLLING RESTART of {members} members"),
    }
}

/// A PVC whose data the plan deletes, or a pod if members keep their data in their pods.
pub struct Deleted {
    /// The PVC or pod.
    pub key: ObjectKey,
    /// Whether the member gets a new, empty PVC or pod afterwards.
    pub recreated: bool,
}

/// Returns the PVCs and pods whose data the plan deletes.
pub fn deleted_data(plan: &Plan) -> Vec<Deleted> {
    let pvcs = plan.grants().deleted_pvcs().into_iter();
    pvcs.map(|pvc| Deleted {
        recreated: plan.steps.iter().any(|step| wipes_member_data(step, &pvc)),
        key: ObjectKey::new(pod_or_pvc_kind(plan, &pvc), &plan.namespace, &pvc),
    })
    .collect()
}

/// Returns whether `name` refers to a pod or a PVC. A pod is named `STACK-ORDINAL`, and its PVC has an additional
/// prefix.
fn pod_or_pvc_kind(plan: &Plan, name: &str) -> Kind {
    let ordinal = name.strip_prefix(&plan.stack).and_then(|rest| rest.strip_prefix('-'));
    let is_pod = ordinal.is_some_and(|rest| rest.parse::<usize>().is_ok());
    if is_pod { Kind::Pod } else { Kind::PersistentVolumeClaim }
}

fn wipes_member_data(step: &Step, pvc: &str) -> bool {
    step.costs.contains(&Cost::DataLoss { pvc: pvc.to_owned() })
        && step.actions.iter().any(|action| matches!(action, Action::Empty { .. }))
}

/// Returns the note shown next to a step's voter counts if the step causes downtime or a restart.
pub fn disruption_note(step: &Step) -> Option<&'static str> {
    let is_down = |cost: &Cost| matches!(cost, Cost::Downtime { .. });
    let restarts = |cost: &Cost| matches!(cost, Cost::Restart { .. });
    if step.costs.iter().any(is_down) {
        Some("DOWNTIME")
    } else if step.costs.iter().any(restarts) {
        Some("while one restarts")
    } else {
        None
    }
}

/// Summarizes the plan's impact in one line, such as `No restart. No data is deleted.`
pub fn summarize_impact(plan: &Plan) -> String {
    let grants = plan.grants();
    let while_down = |clause: &str| match grants.downtime().is_empty() {
        true => String::new(),
        false => format!("; the cluster is unavailable while {clause}"),
    };
    let restarts = match plan.restarts().len() {
        _ if plan.shuts_down() => "Shuts down the cluster.".to_owned(),
        _ if plan.resolved_intent.end == Some(Ending::Release) => match &plan.etcd {
            Some(etcd) if etcd.has_quorum => "The cluster keeps running.".to_owned(),
            _ => "No member is stopped or started.".to_owned(),
        },
        0 => plan
            .pause()
            .map_or("No restart.".to_owned(), |when| format!("The cluster is unavailable {when}.")),
        1 => format!("Restarts 1 member{}.", while_down("it restarts")),
        members if restarts_several_at_once(plan) => {
            format!("Restarts {members} members{}.", while_down("they restart"))
        }
        members => format!("Restarts {members} members, one by one{}.", while_down("each restarts")),
    };
    let at_risk = plan.pvcs_on_emptied_nodes().len();
    let risk = format!("The autoscaler may delete the data of {}.", count(at_risk, "member"));
    let safeguards = plan.safeguards_given_up();
    let deletes_backups = safeguards.contains(&Safeguard::BackupHistory);
    let data = match grants.deleted_pvcs().len() {
        0 if plan.replaces_lost_cluster() => "Clients get an EMPTY cluster; no backup is deleted.".to_owned(),
        0 if at_risk > 0 && grants.rolls_back() => format!("Clients may see older data. {risk}"),
        0 if at_risk > 0 => risk,
        0 if let Some(keys) = plan.keys.as_ref().filter(|keys| keys.reset + keys.delete > 0)
            && plan.resolved_intent.key_restore.is_some()
            && grants.rolls_back() =>
        {
            format!("Resets or deletes {}.", count(keys.reset + keys.delete, "key"))
        }
        0 if grants.rolls_back() && deletes_backups => "Clients may see older data.".to_owned(),
        0 if grants.rolls_back() => "Clients may see older data; no data is deleted.".to_owned(),
        0 if plan.steps.iter().any(|step| step.actions.contains(&Action::Compact)) => {
            "Deletes the old values of keys.".to_owned()
        }
        0 if deletes_backups => String::new(),
        0 => "No data is deleted.".to_owned(),
        members => format!("Deletes the data of {}.", count(members, "member")),
    };
    let sentences = [restarts, data].into_iter().chain(safeguards.into_iter().map(Safeguard::headline));
    Vec::from_iter(sentences.filter(|sentence| !sentence.is_empty())).join(" ")
}

/// Whether any step restarts more than one member.
fn restarts_several_at_once(plan: &Plan) -> bool {
    let stops_member = |cost: &&Cost| matches!(cost, Cost::Restart { .. } | Cost::Downtime { .. });
    plan.steps.iter().any(|step| step.costs.iter().filter(stops_member).count() > 1)
}
