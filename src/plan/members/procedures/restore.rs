//! Other data for the cluster: all members stop, and start again with what is in another folder.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    shrink::saved_before,
    state::{Data, Listed, Move, State},
};
use crate::{
    desired::{FOLDER, Window, reading_pod, restore_pod, with_replicas},
    plan::{
        Action, Cost, Expects, NewestSnapshot, Precondition, SnapshotFile, Step, Tally, Wait,
        actions::{Inputs, apply, as_between_moves, bare_claim, claim_uid, expects, window, with_kept},
        data::restore,
        model::facts::data_folder,
        objects::between_moves::with_cluster_id,
        ownership::field_owner,
    },
    value::object::Object,
    world::observed::{
        Journal,
        journal::{Restored, Source},
    },
};

#[derive(Debug)]
enum Restore {
    /// Bring the snapshot into the cluster, while the members serve.
    Stage,
    /// Save what the members that still answer have.
    Rescue,
    /// Save the newest database on the volumes of the others.
    Read,
    /// Delete the first member's claim, whose volume no pod can use.
    Vacate,
    /// Stop all members.
    Stop,
    /// Restore the snapshot.
    Bring,
    /// Let members use an earlier folder.
    Return(BTreeSet<usize>),
}

pub fn next(state: &State, data: &Data) -> Box<dyn Move> {
    // This can take long, and the snapshot of the current data is to be as recent as possible.
    if state.to_stage {
        return Box::new(Restore::Stage);
    }
    if !state.to_rescue.is_empty() {
        return Box::new(Restore::Rescue);
    }
    let runs = state.replicas > 0 || state.has_pods;
    if !(state.to_read.is_empty() || runs && state.has_exclusive_volumes) {
        return Box::new(Restore::Read);
    }
    if runs {
        return saved_before(state, Box::new(Restore::Stop));
    }
    Box::new(match data {
        _ if state.has_no_volume => Restore::Vacate,
        Data::Snapshot => Restore::Bring,
        Data::Earlier(members) => Restore::Return(members.clone()),
    })
}

/// Stops all members of a cluster that is to hibernate.
pub fn sleep(state: &State) -> Option<Box<dyn Move>> {
    let runs = state.replicas > 0 || state.has_pods;
    let stop: Box<dyn Move> = Box::new(Restore::Stop);
    runs.then(|| if state.quorum { saved_before(state, stop) } else { stop })
}

impl Move for Restore {
    fn change(&self, state: &mut State) {
        match self {
            Restore::Stage => state.to_stage = false,
            Restore::Rescue => {
                state.to_rescue.clear();
                state.has_survivors = true;
            }
            Restore::Read => state.to_read.clear(),
            Restore::Vacate => {
                state.has_no_volume = false;
                state.claims.remove(&0);
            }
            Restore::Stop => (state.replicas, state.has_pods, state.quorum) = (0, false, false),
            Restore::Bring => {
                state.restore = None;
                (state.has_data, state.window) = (true, Some(Window::Sealed));
            }
            Restore::Return(members) => {
                state.restore = None;
                (state.recorded, state.window) = (true, Some(Window::Sealed));
                state.members = members.iter().map(|ordinal| (*ordinal, Listed::Voter)).collect();
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        let replaces = inputs.intended.restore.as_ref().is_some_and(|one| one.instead_of.is_some());
        let costs = if replaces { vec![Cost::Rollback] } else { Vec::new() };
        match self {
            Restore::Stage => stage(inputs),
            Restore::Rescue => rescue(inputs, &before.to_rescue),
            Restore::Read => read(inputs, before),
            Restore::Vacate => clear_member_step(inputs),
            Restore::Stop => stop(inputs, before),
            Restore::Bring => Step { costs, ..restore_step(inputs) },
            Restore::Return(members) => Step { costs, ..go_back(inputs, members) },
        }
    }
}

fn stop(inputs: &Inputs<'_>, before: &State) -> Step {
    let names = &inputs.desired.names;
    let there =
        inputs.roster.members().filter(|known| known.pod.is_some() || known.ordinal < before.replicas);
    let ordinals: Vec<usize> = there.map(|known| known.ordinal).collect();
    let members: Vec<String> = ordinals.iter().map(|ordinal| names.member(*ordinal)).collect();
    let has_quorum = inputs.roster.has_quorum() || inputs.roster.serves_unseen();
    let cost = |member: String| match has_quorum {
        true => Cost::Downtime { member },
        false => Cost::Restart { member },
    };
    let how_long =
        inputs.delivery.downtime().map_or("until they start again".to_owned(), |time| format!("for {time}"));
    let tail = if has_quorum { format!(": the cluster is unavailable {how_long}") } else { String::new() };
    let staged =
        inputs.delivery.staged.as_ref().map(|pod| Precondition::SnapshotStaged { pod: pod.key.clone() });
    let object = with_replicas(&as_between_moves(inputs, &inputs.desired.stateful_set), 0);
    let take = field_owner::taken(inputs.live, inputs.intended, &object.key);
    let expects = expects(inputs, &object.key);
    let pods = if members.len() == 1 { "its pod is" } else { "their pods are" };
    Step {
        before: [Precondition::ClaimsStay { ordinals: ordinals.clone() }].into_iter().chain(staged).collect(),
        after: ordinals.iter().map(|ordinal| Wait::Gone { ordinal: *ordinal }).collect(),
        costs: members.iter().cloned().map(cost).collect(),
        tally: (before.voters() > 0).then(|| Tally { can_lose: 0, ..before.tally() }),
        ..Step::new(
            format!("stop {}, and wait until {pods} gone{tail}", members.join(", ")),
            vec![Action::StopMembers { object, expects, take }],
        )
    }
}

fn rescue(inputs: &Inputs<'_>, members: &BTreeSet<usize>) -> Step {
    let ordinals: Vec<usize> = members.iter().copied().collect();
    let names: Vec<String> = ordinals.iter().map(|ordinal| inputs.desired.names.member(*ordinal)).collect();
    let recovers = inputs.restore.is_some_and(Restored::is_recovery);
    let title = match (names.len(), names.join(", "), recovers) {
        (1, only, true) => format!("save a snapshot of {only}, the only member that is left, and verify it"),
        (1, only, false) => format!("save a snapshot of {only}, the only voter that answers, and verify it"),
        (_, all, true) => format!("save a snapshot of each remaining member ({all}), and use the newest"),
        (_, all, false) => format!("save a snapshot of each voter that answers ({all}), and verify each one"),
    };
    Step::new(title, vec![Action::SaveSurvivors { ordinals }])
}

fn read(inputs: &Inputs<'_>, before: &State) -> Step {
    let Inputs { desired, live, roster, .. } = inputs;
    let folder = data_folder(desired, live);
    let pod = |ordinal: &usize| {
        let pod = roster.at(*ordinal).and_then(|known| known.pod).filter(|_| before.has_pods);
        let is_mounted = pod.is_some_and(|pod| pod.node.is_some() && !pod.terminating);
        (
            desired.names.member(*ordinal),
            reading_pod(&desired.stack, &desired.names, *ordinal, &folder, is_mounted),
        )
    };
    let pods: BTreeMap<String, Object> = before.to_read.iter().map(pod).collect();
    let newest = restore::newest_snapshot(desired, live);
    let newest = newest.map(|one| NewestSnapshot { path: one.path.clone(), revision: one.revision });
    let names = pods.keys().cloned().collect::<Vec<_>>().join(", ");
    let title = match (pods.len(), before.has_survivors) {
        (1, false) => format!("verify a copy of the database on the volume of {names}, and save it"),
        (1, true) => {
            format!("verify a copy of the database on the volume of {names}, and use it if it is newer")
        }
        _ => format!("verify a copy of the database on each volume of {names}, and use the newest data"),
    };
    Step::new(title, vec![Action::ReadVolumes { pods, after_survivors: before.has_survivors, newest }])
}

fn clear_member_step(inputs: &Inputs<'_>) -> Step {
    let key = inputs.desired.names.claim(0);
    let uid = claim_uid(inputs, 0);
    Step {
        costs: vec![Cost::DataLoss { claim: key.name.clone() }],
        ..Step::new(
            format!("delete {key} and its data, because its volume was deleted"),
            vec![Action::Delete { key, uid }],
        )
    }
}

/// The snapshot that was named, and what a title calls it.
fn named(inputs: &Inputs<'_>) -> (Option<SnapshotFile>, String) {
    match inputs.intended.restore.as_ref().map(|restored| restored.source.clone()) {
        Some(Source::Snapshot { sha256, path, .. }) => {
            let file = path.rsplit('/').next().unwrap_or_default().to_owned();
            (Some(SnapshotFile { sha256, path }), file)
        }
        Some(Source::Folder(_) | Source::Survivors) | None => (None, "the saved snapshot".to_owned()),
    }
}

fn stage(inputs: &Inputs<'_>) -> Step {
    let (snapshot, file) = named(inputs);
    let action = snapshot
        .zip(inputs.delivery.staged.clone())
        .map(|(snapshot, pod)| Action::StageSnapshot { snapshot, pod });
    Step::new(
        format!("bring {file} into the cluster and verify it there, while the members serve"),
        action.into_iter().collect(),
    )
}

fn restore_step(inputs: &Inputs<'_>) -> Step {
    let (desired, names) = (inputs.desired, &inputs.desired.names);
    let (snapshot, file) = named(inputs);
    let journal = inputs.live.journal.found();
    let pod = restore_pod(&desired.stack, names, journal.map_or(0, Journal::clusters));
    let restore = desired.claim_of(0).map(|claim| Action::Restore { snapshot, claim, pod });
    Step {
        before: vec![Precondition::Replicas { one_of: vec![0] }],
        ..Step::new(
            format!("restore {file} into a new folder on the volume of {}", names.member(0)),
            restore.into_iter().chain([window(inputs, &Window::Sealed)]).collect(),
        )
    }
}

fn go_back(inputs: &Inputs<'_>, members: &BTreeSet<usize>) -> Step {
    // Should the journal be deleted, only the claims say which of their folders is in use.
    let annotate = |ordinal: &usize| {
        let Source::Folder(folder) = &inputs.restore?.source else { return None };
        let mut object = with_cluster_id(bare_claim(inputs, *ordinal), inputs.cluster_id);
        object.body["metadata"]["annotations"][FOLDER] = folder.as_str().into();
        let expects = Expects::Uid(claim_uid(inputs, *ordinal));
        Some(Action::Apply { object, expects, fill: Vec::new(), take: Vec::new() })
    };
    Step {
        before: vec![Precondition::Replicas { one_of: vec![0] }],
        ..Step::new(
            "switch the members back to the data from before the last restore",
            members.iter().filter_map(annotate).chain([window(inputs, &Window::Sealed)]).collect(),
        )
    }
}

/// Starts the first member with the data of the snapshot.
pub fn start_first(inputs: &Inputs<'_>) -> Step {
    let (first, set) = (inputs.desired.names.member(0), &with_kept(inputs));
    let title = match inputs.live.object(&set.key) {
        Some(_) => {
            format!("replicas 0 -> 1, then wait until {first} is the leader: clients can connect again")
        }
        None => format!("create {} with 1 replica and wait until {first} is the leader", set.key),
    };
    Step {
        before: vec![
            Precondition::NeverFounded,
            Precondition::Replicas { one_of: vec![0, 1] },
            Precondition::SameFoundingClaim,
        ],
        after: vec![Wait::Founded { ordinal: 0 }],
        ..Step::new(title, vec![apply(inputs, &with_replicas(set, 1), Vec::new())])
    }
}
