//! The pods for snapshots that the API server is asked about, each with the disk that it would request.

use crate::{
    desired::{Desired, Staging, disk_of, holder_claim, restore_pod, scheduled_pod, staged, with_disk},
    plan::{Intent, Restore, model::facts::replicas},
    value::object::Object,
    world::{
        observed::{Journal, Live, Observed},
        roster::{Known, Roster},
    },
};

/// Everything that is asked about.
pub fn snapshot_pods(desired: &Desired, live: &Live, intent: &Intent) -> Vec<Object> {
    let restoring = restoring_pod(desired, live, intent);
    let staged = restoring.as_ref().and_then(|_| staged_pod(desired, live, intent));
    let staged = staged.map(|pod| with_disk(pod, size(intent)));
    let claim = staged.as_ref().and_then(holder_claim);
    // The staged one either restores too, or has the snapshot on a volume that the other one reads.
    let restoring = match &staged {
        Some(_) => claim.as_ref().map(|_| restore_pod(&desired.stack, &desired.names, 0)),
        None => restoring,
    };
    let scheduled = scheduled(desired, live).filter(|_| intent.end.is_none());
    [restoring, staged, claim, scheduled].into_iter().flatten().collect()
}

/// The pod that a requested restore needs once all members have stopped.
pub fn restoring_pod(desired: &Desired, live: &Live, intent: &Intent) -> Option<Object> {
    live.object(&desired.namespace.key)?;
    let needs_one = matches!(intent.restore, Some(Restore::Snapshot { .. } | Restore::Survivors));
    needs_one.then(|| with_disk(restore_pod(&desired.stack, &desired.names, 0), size(intent)))
}

/// The same for a recovery, whose size is only known once the members have answered.
pub fn recovering_pod(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<Object> {
    let pod = restoring_pod(desired, &observed.live, intent)
        .filter(|_| intent.restore == Some(Restore::Survivors))?;
    Some(with_disk(pod, largest_database(&Roster::of(&desired.names, observed))?))
}

/// The size of the largest database among the members that answer.
pub fn largest_database(roster: &Roster<'_>) -> Option<u64> {
    u64::try_from(roster.members().filter_map(Known::answer).map(|one| one.db_size).max()?).ok()
}

/// The size of the snapshot to restore; 0 if it is not known.
pub fn size(intent: &Intent) -> u64 {
    if let Some(Restore::Snapshot { bytes, .. }) = intent.restore { bytes } else { 0 }
}

/// The pod that takes the snapshot first, if members may still be serving.
pub fn staged_pod(desired: &Desired, live: &Live, intent: &Intent) -> Option<Object> {
    let (stack, names) = (&desired.stack, &desired.names);
    let runs = live.object(&names.stateful_set()).is_some_and(|set| replicas(set) > 0)
        && live.pods.found().is_some_and(|pods| pods.iter().any(|pod| pod.ready));
    if !runs || intent.stop_first || intent.restore == Some(Restore::Survivors) {
        return None;
    }
    let has_node = live.pod(&names.member(0)).is_some_and(|pod| pod.node.is_some());
    let claim = live.claim(&names.claim(0).name);
    let is_shared =
        claim.is_some_and(|claim| claim.phase == "Bound" && !claim.terminating && !claim.is_exclusive);
    // Without the member's pod, nothing keeps a second volume in the zone of the first.
    if !has_node && !is_shared && claim.is_some_and(|claim| claim.phase == "Bound") {
        return None;
    }
    let class = claim.and_then(|claim| claim.class.clone()).or_else(|| stack.storage.class.clone());
    let pod = restore_pod(stack, names, live.journal.found().map_or(0, Journal::clusters));
    Some(staged(pod, stack, names, &Staging { has_node, is_shared, class }))
}

/// A pod of the CronJob for backups, if the disk that those request is new.
pub fn scheduled(desired: &Desired, live: &Live) -> Option<Object> {
    live.object(&desired.namespace.key)?;
    let key = desired.names.backup();
    let wanted = desired.objects().into_iter().find(|object| object.key == key)?;
    let disk = |job: &Object| disk_of(&job.body["spec"]["jobTemplate"]["spec"]["template"]["spec"]);
    (live.object(&key).map(disk) != Some(disk(wanted))).then(|| scheduled_pod(wanted, &desired.names))
}
