//! Collects recent changes in and around a stack. When a stage of the network path fails, these changes are shown for
//! context. They are not necessarily the cause.

use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

use super::{path::Changed, short_name};
use crate::{
    desired::Desired,
    plan::{self, Drift, applications::foreign_policies},
    value::{
        field,
        object::{Named, ObjectKey},
    },
    world::{observed::Observed, roster::Roster},
};

const MAX_CHANGES: usize = 5;

/// How long a one-off event, such as a run or a pod's creation, counts as a recent change.
const RECENT_EVENT_WINDOW: SignedDuration = SignedDuration::from_hours(1);

/// Returns the drift since the last apply and the number of changes attributable to others. Returns `None` unless
/// the last run was a completed apply.
pub fn by_others(desired: &Desired, observed: &Observed) -> Option<(Drift, usize)> {
    let journal = observed.live.journal.found()?;
    let run = journal.run.as_ref().filter(|run| run.resolved_intent.end.is_none())?;
    let since = run.finished_at?;
    let since = journal.before_repairs().and_then(|run| run.finished_at).unwrap_or(since);
    let drift = plan::drift(desired, observed, since);
    // An unapplied edit to the stack file looks like a field that someone removed. If the file has changed, count
    // only the changes that others certainly made.
    let count = if plan::has_settings_of(&run.stack, desired, &observed.live) {
        drift.count()
    } else {
        drift.by_others()
    };
    Some((drift, count))
}

/// Returns the latest changes from these sources: drift, Secrets, foreign NetworkPolicies, the last run, pods and
/// nodes.
pub fn recent_changes(
    desired: &Desired,
    observed: &Observed,
    drift: Option<&Drift>,
    now: Timestamp,
) -> Vec<Changed> {
    let live = &observed.live;
    let roster = Roster::of(&desired.names, observed);
    let mut changes = Vec::new();
    for field in drift.iter().flat_map(|drift| &drift.fields) {
        let by = field.by.as_ref();
        let who = by.map_or_default(|by| format!(", by {}", by.manager));
        // An image is the one value that is known to be short, and never secret.
        let images = match (&field.applied, &field.now) {
            (Some(Value::String(old)), Some(Value::String(new))) if field.path.ends_with(".image") => {
                format!(", from {old} to {new}")
            }
            _ => String::new(),
        };
        let text = format!("`{}` of {}{images}{who}", field.path, Named::from(&field.object));
        changes.push(Changed { at: by.and_then(|by| by.time.as_ref()?.parse().ok()), text });
    }
    let gone = drift.iter().flat_map(|drift| &drift.gone);
    changes.extend(gone.map(|key| Changed { at: None, text: format!("{} was deleted", Named::from(key)) }));
    let policies =
        ["Ingress", "Egress"].into_iter().flat_map(|direction| foreign_policies(desired, live, direction));
    changes.extend(policies.map(|policy| describe_policy_change(policy, "the members")));
    changes.extend(
        plan::unhealthy_template_difference(observed, &roster).map(|text| Changed { at: None, text }),
    );

    let if_recent = |at: Timestamp, text: String| {
        (now.duration_since(at) < RECENT_EVENT_WINDOW).then_some(Changed { at: Some(at), text })
    };
    let run = live.journal.found().and_then(|journal| journal.run.as_ref());
    changes.extend(run.and_then(|run| {
        if_recent(run.started_at, format!("the last run began, by {}", short_name(&run.who)))
    }));
    let applied_at = run.and_then(|run| run.finished_at);
    // Drift only covers the Secrets that the stack has written.
    let has_drifted =
        |key: &ObjectKey| drift.iter().flat_map(|drift| &drift.fields).any(|field| field.object == *key);
    for secret in live.secrets.keys().filter(|key| !has_drifted(key)).filter_map(|key| live.object(key)) {
        let writes = field::owners_without_fields(&secret.body).into_iter().filter(|owner| !owner.is_us());
        changes.extend(writes.filter_map(|owner| {
            let at = owner.time?.parse().ok().filter(|at| Some(*at) >= applied_at)?;
            Some(Changed {
                at: Some(at),
                text: format!("{}, by {}", Named::from(&secret.key), owner.manager),
            })
        }));
    }
    for member in roster.members() {
        // Skip pods that were created before the last run finished, because the entry for that run covers them.
        let created = member.pod.and_then(|pod| pod.created).filter(|created| Some(*created) > applied_at);
        changes.extend(created.and_then(|at| if_recent(at, format!("pod {} was created", member.name))));
        let not_ready =
            member.not_ready_node().map(|node| format!("{node}, the node of {}, is not Ready", member.name));
        changes.extend(not_ready.map(|text| Changed { at: None, text }));
    }
    keep_newest_changes(changes)
}

/// Describes the last write to a NetworkPolicy, and which pods the policy selects.
pub fn describe_policy_change(policy: &Value, selected_pods: &str) -> Changed {
    let metadata = &policy["metadata"];
    let last = field::last_manager(policy);
    let by = last.as_ref().map_or_default(|owner| format!(", by {}", owner.manager));
    let [namespace, name] = ["namespace", "name"].map(|part| metadata[part].as_str().unwrap_or_default());
    Changed {
        at: last.and_then(|owner| owner.time?.parse().ok()),
        text: format!("NetworkPolicy {namespace}/{name}{by}; it selects {selected_pods}"),
    }
}

/// Keeps the newest few changes, newest first. Changes without a timestamp are still in effect and sort first.
pub fn keep_newest_changes(mut changes: Vec<Changed>) -> Vec<Changed> {
    changes
        .sort_by_key(|change| (std::cmp::Reverse(change.at.unwrap_or(Timestamp::MAX)), change.text.clone()));
    changes.dedup();
    changes.truncate(MAX_CHANGES);
    changes
}
