//! Restores the cluster by stopping all members and switching them to a different data directory.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    shrink::with_snapshot_first,
    state::{Listed, Move, Restoring, State},
    stop::StopAll,
};
use crate::{
    desired::{DATA_DIR, Window, volume_reader_pod},
    plan::{
        Action, Cost, Expects, NewestSnapshot, Precondition, SnapshotFile, Step,
        actions::{Inputs, no_new_foreign_fields, pvc_uid, pvc_without_spec, uid, window},
        data::{backup_choice, move_in},
        model::facts::current_data_dir,
        objects::between_moves::with_cluster_id,
    },
    value::object::Object,
    world::observed::journal::RestoreSource,
};

/// One phase of a restore, with the work that remains when the phase begins.
#[derive(Debug)]
struct Restore(Phase, Restoring);

#[derive(Debug)]
enum Phase {
    /// Copy the snapshot into the Kubernetes cluster while the members are still serving clients.
    Stage,
    /// Save a snapshot of each member that still responds.
    SaveSurvivors,
    /// Save the newest database found on the volumes of unresponsive members.
    ReadVolumes,
    /// Delete the PVCs whose volumes are gone or too small.
    DeletePvcs,
    /// Delete the scaled-down StatefulSet, so that new PVCs are created from the desired template.
    DeleteStatefulSet,
    /// Perform the next part of a `--move-in`.
    MoveIn,
    /// Restore the snapshot.
    RestoreSnapshot,
    /// Switch these members back to an earlier data directory.
    SwitchBack(BTreeSet<usize>),
}

pub fn next(state: &State, remaining: &Restoring) -> Box<dyn Move> {
    let can_read = !(state.has_or_expects_pods() && remaining.reads_after_stop);
    let phase = match &remaining.earlier {
        // Staging can be slow, so it runs before the current data is saved. The saved data is then as recent as
        // possible.
        _ if remaining.to_stage => Phase::Stage,
        _ if !remaining.to_rescue.is_empty() => Phase::SaveSurvivors,
        _ if !remaining.to_read.is_empty() && can_read => Phase::ReadVolumes,
        _ if state.has_or_expects_pods() => {
            let staged = remaining.delivery.staged.as_ref().map(|pod| pod.key.clone());
            let downtime = remaining.delivery.describe_expected_downtime();
            let is_recovery = remaining.restored.is_recovery();
            return with_snapshot_first(state, Box::new(StopAll { downtime, staged, is_recovery }));
        }
        _ if !remaining.to_delete.is_empty() => Phase::DeletePvcs,
        _ if state.recreate.is_due => Phase::DeleteStatefulSet,
        _ if !remaining.to_move.is_empty() => Phase::MoveIn,
        None => Phase::RestoreSnapshot,
        Some(members) => Phase::SwitchBack(members.clone()),
    };
    Box::new(Restore(phase, remaining.clone()))
}

impl Move for Restore {
    fn change(&self, state: &mut State) {
        let Restore(phase, remaining) = self;
        state.restore = match phase {
            Phase::Stage => Some(Restoring { to_stage: false, ..remaining.clone() }),
            Phase::SaveSurvivors => {
                Some(Restoring { to_rescue: [].into(), has_survivors: true, ..remaining.clone() })
            }
            Phase::ReadVolumes => Some(Restoring { to_read: [].into(), ..remaining.clone() }),
            Phase::DeletePvcs => {
                state.pvcs.retain(|ordinal, _| !remaining.to_delete.contains(ordinal));
                Some(Restoring { to_delete: [].into(), ..remaining.clone() })
            }
            Phase::DeleteStatefulSet => {
                state.recreate.is_due = false;
                Some(remaining.clone())
            }
            Phase::MoveIn => {
                Some(Restoring { to_move: remaining.to_move[1..].to_vec(), ..remaining.clone() })
            }
            Phase::SwitchBack(members) if !members.is_empty() => {
                state.recorded = true;
                state.window = Some(Window::Sealed);
                state.sick.extend(&state.lost);
                state.members = members.iter().map(|ordinal| (*ordinal, Listed::Voter)).collect();
                None
            }
            // If no member was ever recorded for the earlier directory, treat the directory like a newly restored
            // snapshot.
            Phase::RestoreSnapshot | Phase::SwitchBack(_) => {
                state.has_data = true;
                state.window = Some(Window::Sealed);
                None
            }
        };
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        let Restore(phase, remaining) = self;
        match phase {
            Phase::Stage => stage_snapshot_step(remaining),
            Phase::SaveSurvivors => save_survivors_step(inputs, remaining),
            Phase::ReadVolumes => read_volumes_step(inputs, remaining, before.has_pods),
            Phase::DeletePvcs => delete_pvcs_step(inputs, remaining),
            Phase::DeleteStatefulSet => delete_stateful_set_step(inputs),
            Phase::MoveIn => {
                move_in::step(inputs.desired, inputs.context.resolved_intent, remaining.to_move[0])
            }
            Phase::RestoreSnapshot if inputs.context.resolved_intent.move_source_id().is_some() => {
                switch_directory_step(inputs, remaining, "switch to the moved data", [])
            }
            Phase::RestoreSnapshot if remaining.restored.is_rebuild() => rebuild_step(inputs, remaining),
            Phase::RestoreSnapshot => restore_snapshot_step(inputs, remaining),
            Phase::SwitchBack(members) => {
                switch_to_previous_directory_step(inputs, remaining, &(members - &before.lost))
            }
        }
    }
}

fn save_survivors_step(inputs: &Inputs<'_>, remaining: &Restoring) -> Step {
    let ordinals: Vec<usize> = remaining.to_rescue.iter().copied().collect();
    let names: Vec<String> = ordinals.iter().map(|ordinal| inputs.desired.names.member(*ordinal)).collect();
    let title = match (names.len(), names.join(", "), remaining.restored.is_recovery()) {
        (1, only, true) => format!("save a snapshot of {only}, the only member that is left, and verify it"),
        (1, only, false) => format!("save a snapshot of {only}, the only voter that answers, and verify it"),
        (_, all, true) => format!("save a snapshot of each remaining member ({all}), and use the newest"),
        (_, all, false) => format!("save a snapshot of each voter that answers ({all}), and verify each one"),
    };
    Step::new(title, vec![Action::SaveSurvivors { ordinals }])
}

/// Returns the pods that read these members' volumes, by member name.
fn volume_readers(
    inputs: &Inputs<'_>,
    ordinals: &BTreeSet<usize>,
    has_pods: bool,
) -> BTreeMap<String, Object> {
    let Inputs { context, desired, live, .. } = inputs;
    let data_dir = current_data_dir(desired, live);
    let pod = |ordinal: &usize| {
        let pod = context.roster.at(*ordinal).and_then(|member| member.pod);
        let is_mounted = has_pods && pod.is_some_and(|pod| pod.node.is_some() && !pod.terminating);
        (
            desired.names.member(*ordinal),
            volume_reader_pod(&desired.stack, &desired.names, *ordinal, &data_dir, is_mounted),
        )
    };
    ordinals.iter().map(pod).collect()
}

fn read_volumes_step(inputs: &Inputs<'_>, remaining: &Restoring, has_pods: bool) -> Step {
    let Inputs { desired, live, .. } = inputs;
    let pods = volume_readers(inputs, &remaining.to_read, has_pods);
    let newest = backup_choice::newest_backup_of_cluster(desired, live);
    let newest =
        newest.map(|snapshot| NewestSnapshot { path: snapshot.path.clone(), revision: snapshot.revision });
    let names = pods.keys().cloned().collect::<Vec<_>>().join(", ");
    let title = match (pods.len(), remaining.has_survivors) {
        (1, false) => format!("copy the database from the volume of {names}, then verify and save the copy"),
        (1, true) => {
            format!(
                "copy the database from the volume of {names}, verify the copy, and use it if it has the \
                 newest data"
            )
        }
        _ => format!(
            "copy the databases from the volumes of {names}, verify the copies, and use the newest data"
        ),
    };
    Step::new(title, vec![Action::ReadVolumes { pods, after_survivors: remaining.has_survivors, newest }])
}

fn delete_pvcs_step(inputs: &Inputs<'_>, remaining: &Restoring) -> Step {
    let keys = || remaining.to_delete.iter().map(|ordinal| (*ordinal, inputs.desired.names.pvc(*ordinal)));
    let all = keys().map(|(_, key)| key.to_string()).collect::<Vec<_>>().join(", ");
    let is_gone =
        |ordinal: &usize| inputs.context.roster.at(*ordinal).is_some_and(|member| member.volume_is_gone());
    let are_all_gone = remaining.to_delete.iter().all(is_gone);
    let title = match are_all_gone {
        true => format!("delete {all} and its data, because its volume was deleted"),
        false => format!("delete {all} with the old data, because the volumes cannot grow"),
    };
    Step::new(
        title,
        keys().map(|(ordinal, key)| Action::Delete { key, uid: pvc_uid(inputs, ordinal) }).collect(),
    )
    .requires((!are_all_gone).then_some(Precondition::SnapshotReadable))
    .costing(keys().map(|(_, key)| Cost::DataLoss { pvc: key.name }))
}

fn delete_stateful_set_step(inputs: &Inputs<'_>) -> Step {
    let key = inputs.desired.names.stateful_set();
    let what = inputs.recreated.get(&key).map_or_default(|recreated| recreated.what.as_str());
    let title = format!("delete {key}, to create it again: {what}");
    let unchanged = no_new_foreign_fields(inputs, &key);
    Step::new(title, vec![Action::Orphan { uid: uid(inputs, &key), key, replicas: 0 }]).requires([unchanged])
}

/// Returns the snapshot file that the user chose, if any, and the name to use in step titles.
fn snapshot_and_label(source: &RestoreSource) -> (Option<SnapshotFile>, &str) {
    match source {
        RestoreSource::Snapshot { sha256, path, .. } => {
            let file = path.rsplit('/').next().unwrap_or_default();
            (Some(SnapshotFile { sha256: sha256.clone(), path: path.clone() }), file)
        }
        RestoreSource::DataDir(_)
        | RestoreSource::Rebuild
        | RestoreSource::Survivors
        | RestoreSource::Cluster(_) => (None, "the saved snapshot"),
    }
}

fn stage_snapshot_step(remaining: &Restoring) -> Step {
    let (snapshot, file) = snapshot_and_label(&remaining.restored.source);
    let staged = snapshot.zip(remaining.delivery.staged.clone());
    Step::new(
        format!(
            "transfer {file} into the Kubernetes cluster and verify it there, before stopping the members"
        ),
        staged.map(|(snapshot, pod)| Action::StageSnapshot { snapshot, pod }).into_iter().collect(),
    )
}

fn restore_snapshot_step(inputs: &Inputs<'_>, remaining: &Restoring) -> Step {
    let desired = inputs.desired;
    let names = &inputs.desired.names;
    let (snapshot, file) = snapshot_and_label(&remaining.restored.source);
    let pod =
        backup_choice::restore_pod(desired, inputs.live, inputs.context.resolved_intent.restored_backup());
    let title = format!("restore {file} into a new folder on the volume of {}", names.member(0));
    switch_directory_step(
        inputs,
        remaining,
        &title,
        desired.pvc_of(0).map(|pvc| Action::Restore { snapshot, pvc, pod }),
    )
}

/// Builds the step that reads the stopped members' own data, and restores it.
fn rebuild_step(inputs: &Inputs<'_>, remaining: &Restoring) -> Step {
    let pods = volume_readers(inputs, &remaining.to_copy, false);
    let mut step = restore_snapshot_step(inputs, remaining);
    step.title = format!(
        "copy the newest database of {}, and restore it with a higher revision into a new folder on the \
         volume of {}",
        pods.keys().cloned().collect::<Vec<_>>().join(", "),
        inputs.desired.names.member(0)
    );
    step.actions.insert(0, Action::ReadVolumes { pods, after_survivors: false, newest: None });
    step
}

fn switch_to_previous_directory_step(
    inputs: &Inputs<'_>,
    remaining: &Restoring,
    members: &BTreeSet<usize>,
) -> Step {
    // Annotate the PVCs, which are the only record of the active data directory if the journal is deleted.
    let annotate = |ordinal: &usize| {
        let mut object = with_cluster_id(pvc_without_spec(inputs, *ordinal), inputs.context.recorded);
        object.body["metadata"]["annotations"][DATA_DIR] = inputs.context.planned_data_dir().into();
        let expects = Expects::Uid(pvc_uid(inputs, *ordinal));
        Action::Apply { object, expects, placeholders: Vec::new(), take: Vec::new() }
    };
    let title = "switch the members back to the data from before the last restore";
    switch_directory_step(inputs, remaining, title, members.iter().map(annotate))
}

/// Builds the step that points the stopped members at a different data directory. The actions in `first` run before the
/// switch.
fn switch_directory_step(
    inputs: &Inputs<'_>,
    remaining: &Restoring,
    title: &str,
    first: impl IntoIterator<Item = Action>,
) -> Step {
    Step::new(title, first.into_iter().chain([window(inputs, &Window::Sealed)]).collect())
        .requires([Precondition::Replicas { one_of: vec![0] }])
        .costing(remaining.is_rollback.then_some(Cost::Rollback))
}
