//! Restores the cluster by stopping all members and switching them to a different data directory.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    shrink::saved_before,
    state::{Listed, Move, Restoring, State},
    stop::StopAll,
};
use crate::{
    desired::{FOLDER, Window, reading_pod},
    plan::{
        Action, Cost, Expects, NewestSnapshot, Precondition, SnapshotFile, Step,
        actions::{Inputs, bare_claim, claim_uid, same_managers, uid, window},
        data::{move_in, way_back},
        model::facts::data_folder,
        objects::between_moves::with_cluster_id,
    },
    value::object::Object,
    world::observed::journal::Source,
};

/// One phase of a restore, with the work that remains when the phase begins.
#[derive(Debug)]
struct Restore(Phase, Restoring);

#[derive(Debug)]
enum Phase {
    /// Copy the snapshot into the Kubernetes cluster while the members are still serving clients.
    Stage,
    /// Save a snapshot of each member that still responds.
    Rescue,
    /// Save the newest database found on the volumes of unresponsive members.
    Read,
    /// Delete the PVCs whose volumes are gone or too small.
    Vacate,
    /// Delete the scaled-down StatefulSet, so that new PVCs are created from the desired template.
    Discard,
    /// Perform the next part of a `--move-in`.
    MoveIn,
    /// Restore the snapshot.
    Bring,
    /// Switch these members back to an earlier data directory.
    Return(BTreeSet<usize>),
}

pub fn next(state: &State, left: &Restoring) -> Box<dyn Move> {
    let can_read = !(state.runs() && left.reads_after_stop);
    let phase = match &left.earlier {
        // Staging can be slow, so it goes first. That keeps the snapshot of the current data as recent as possible.
        _ if left.to_stage => Phase::Stage,
        _ if !left.to_rescue.is_empty() => Phase::Rescue,
        _ if !left.to_read.is_empty() && can_read => Phase::Read,
        _ if state.runs() => {
            let staged = left.delivery.staged.as_ref().map(|pod| pod.key.clone());
            let (downtime, is_recovery) = (left.delivery.downtime(), left.restored.is_recovery());
            return saved_before(state, Box::new(StopAll { downtime, staged, is_recovery }));
        }
        _ if !left.to_delete.is_empty() => Phase::Vacate,
        _ if state.recreate.is_due => Phase::Discard,
        _ if !left.to_move.is_empty() => Phase::MoveIn,
        None => Phase::Bring,
        Some(members) => Phase::Return(members.clone()),
    };
    Box::new(Restore(phase, left.clone()))
}

impl Move for Restore {
    fn change(&self, state: &mut State) {
        let Restore(phase, left) = self;
        state.restore = match phase {
            Phase::Stage => Some(Restoring { to_stage: false, ..left.clone() }),
            Phase::Rescue => Some(Restoring { to_rescue: [].into(), has_survivors: true, ..left.clone() }),
            Phase::Read => Some(Restoring { to_read: [].into(), ..left.clone() }),
            Phase::Vacate => {
                state.claims.retain(|ordinal, _| !left.to_delete.contains(ordinal));
                Some(Restoring { to_delete: [].into(), ..left.clone() })
            }
            Phase::Discard => {
                state.recreate.is_due = false;
                Some(left.clone())
            }
            Phase::MoveIn => Some(Restoring { to_move: left.to_move[1..].to_vec(), ..left.clone() }),
            Phase::Bring => {
                (state.has_data, state.window) = (true, Some(Window::Sealed));
                None
            }
            // No member was ever recorded for that directory, so start it like a newly restored snapshot.
            Phase::Return(members) if members.is_empty() => {
                (state.has_data, state.window) = (true, Some(Window::Sealed));
                None
            }
            Phase::Return(members) => {
                (state.recorded, state.window) = (true, Some(Window::Sealed));
                state.sick.extend(&state.lost);
                state.members = members.iter().map(|ordinal| (*ordinal, Listed::Voter)).collect();
                None
            }
        };
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        let Restore(phase, left) = self;
        match phase {
            Phase::Stage => stage(left),
            Phase::Rescue => rescue(inputs, left),
            Phase::Read => read(inputs, left, before.has_pods),
            Phase::Vacate => vacate(inputs, left),
            Phase::Discard => discard(inputs),
            Phase::MoveIn => move_in::step(inputs.desired, inputs.intended, left.to_move[0]),
            Phase::Bring if inputs.intended.moves_in().is_some() => {
                switch(inputs, left, "switch to the moved data", [])
            }
            Phase::Bring => bring(inputs, left),
            Phase::Return(members) => go_back(inputs, left, &(members - &before.lost)),
        }
    }
}

fn rescue(inputs: &Inputs<'_>, left: &Restoring) -> Step {
    let ordinals: Vec<usize> = left.to_rescue.iter().copied().collect();
    let names: Vec<String> = ordinals.iter().map(|ordinal| inputs.desired.names.member(*ordinal)).collect();
    let title = match (names.len(), names.join(", "), left.restored.is_recovery()) {
        (1, only, true) => format!("save a snapshot of {only}, the only member that is left, and verify it"),
        (1, only, false) => format!("save a snapshot of {only}, the only voter that answers, and verify it"),
        (_, all, true) => format!("save a snapshot of each remaining member ({all}), and use the newest"),
        (_, all, false) => format!("save a snapshot of each voter that answers ({all}), and verify each one"),
    };
    Step::new(title, vec![Action::SaveSurvivors { ordinals }])
}

fn read(inputs: &Inputs<'_>, left: &Restoring, has_pods: bool) -> Step {
    let Inputs { desired, live, roster, .. } = inputs;
    let folder = data_folder(desired, live);
    let pod = |ordinal: &usize| {
        let pod = roster.at(*ordinal).and_then(|known| known.pod);
        let is_mounted = has_pods && pod.is_some_and(|pod| pod.node.is_some() && !pod.terminating);
        (
            desired.names.member(*ordinal),
            reading_pod(&desired.stack, &desired.names, *ordinal, &folder, is_mounted),
        )
    };
    let pods: BTreeMap<String, Object> = left.to_read.iter().map(pod).collect();
    let newest = way_back::of_members(desired, live);
    let newest = newest.map(|one| NewestSnapshot { path: one.path.clone(), revision: one.revision });
    let names = pods.keys().cloned().collect::<Vec<_>>().join(", ");
    let title = match (pods.len(), left.has_survivors) {
        (1, false) => format!("verify a copy of the database on the volume of {names}, and save it"),
        (1, true) => {
            format!("verify a copy of the database on the volume of {names}, and use it if it is newer")
        }
        _ => format!("verify a copy of the database on each volume of {names}, and use the newest data"),
    };
    Step::new(title, vec![Action::ReadVolumes { pods, after_survivors: left.has_survivors, newest }])
}

fn vacate(inputs: &Inputs<'_>, left: &Restoring) -> Step {
    let keys = || left.to_delete.iter().map(|ordinal| (*ordinal, inputs.desired.names.claim(*ordinal)));
    let all = keys().map(|(_, key)| key.to_string()).collect::<Vec<_>>().join(", ");
    let is_gone = |ordinal: &usize| inputs.roster.at(*ordinal).is_some_and(|known| known.volume_is_gone());
    let title = match left.to_delete.iter().all(is_gone) {
        true => format!("delete {all} and its data, because its volume was deleted"),
        false => format!("delete {all} with the old data, because the volumes cannot grow"),
    };
    Step::new(
        title,
        keys().map(|(ordinal, key)| Action::Delete { key, uid: claim_uid(inputs, ordinal) }).collect(),
    )
    .requires((!left.to_delete.iter().all(is_gone)).then_some(Precondition::SnapshotReadable))
    .costing(keys().map(|(_, key)| Cost::DataLoss { claim: key.name }))
}

fn discard(inputs: &Inputs<'_>) -> Step {
    let key = inputs.desired.names.stateful_set();
    let what = inputs.recreated.get(&key).map(|recreated| recreated.what.as_str()).unwrap_or_default();
    let title = format!("delete {key}, to create it again: {what}");
    let unchanged = same_managers(inputs, &key);
    Step::new(title, vec![Action::Orphan { uid: uid(inputs, &key), key, replicas: 0 }]).requires([unchanged])
}

/// Returns the snapshot file that the user chose, if any, and the name to use in step titles.
fn named(source: &Source) -> (Option<SnapshotFile>, &str) {
    match source {
        Source::Snapshot { sha256, path, .. } => {
            let file = path.rsplit('/').next().unwrap_or_default();
            (Some(SnapshotFile { sha256: sha256.clone(), path: path.clone() }), file)
        }
        Source::Folder(_) | Source::Survivors | Source::Cluster(_) => (None, "the saved snapshot"),
    }
}

fn stage(left: &Restoring) -> Step {
    let (snapshot, file) = named(&left.restored.source);
    let staged = snapshot.zip(left.delivery.staged.clone());
    Step::new(
        format!("bring {file} into the cluster and verify it there, while the members serve"),
        staged.map(|(snapshot, pod)| Action::StageSnapshot { snapshot, pod }).into_iter().collect(),
    )
}

fn bring(inputs: &Inputs<'_>, left: &Restoring) -> Step {
    let (desired, names) = (inputs.desired, &inputs.desired.names);
    let (snapshot, file) = named(&left.restored.source);
    let pod = way_back::restore_pod(desired, inputs.live, way_back::source(inputs.intended));
    let title = format!("restore {file} into a new folder on the volume of {}", names.member(0));
    switch(inputs, left, &title, desired.claim_of(0).map(|claim| Action::Restore { snapshot, claim, pod }))
}

fn go_back(inputs: &Inputs<'_>, left: &Restoring, members: &BTreeSet<usize>) -> Step {
    // Annotate the PVCs, which are the only record of the active data directory if the journal is deleted.
    let annotate = |ordinal: &usize| {
        let mut object = with_cluster_id(bare_claim(inputs, *ordinal), inputs.cluster_id);
        object.body["metadata"]["annotations"][FOLDER] = inputs.folder.as_deref().into();
        let expects = Expects::Uid(claim_uid(inputs, *ordinal));
        Action::Apply { object, expects, fill: Vec::new(), take: Vec::new() }
    };
    let title = "switch the members back to the data from before the last restore";
    switch(inputs, left, title, members.iter().map(annotate))
}

/// Builds the step that points the stopped members at a different data directory, after the `first` actions.
fn switch(
    inputs: &Inputs<'_>,
    left: &Restoring,
    title: &str,
    first: impl IntoIterator<Item = Action>,
) -> Step {
    Step::new(title, first.into_iter().chain([window(inputs, &Window::Sealed)]).collect())
        .requires([Precondition::Replicas { one_of: vec![0] }])
        .costing(left.replaces_served.then_some(Cost::Rollback))
}
