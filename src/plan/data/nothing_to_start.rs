//! Blocks the plan if the members point at a data directory that holds no cluster they could start.
//!
//! A restore or a move only writes to the first member's volume, so the restored data is gone if that volume is lost
//! before a second member joins. The previous data is untouched, and the help explains how to return to it. The help
//! never suggests deleting the journal, which may be the only record of that data.

use super::{
    backup_choice, move_in,
    restore::{has_lost_restored_volume, previous},
};
use crate::{
    plan::{
        Blocked, Code, Command,
        model::{context::PlanContext, facts::current_data_dir},
    },
    value::message::{Message, message},
};

/// Blocks the plan if the volume with the restored data is lost, or if the journal records no cluster in the active
/// data directory.
pub fn check_startable_data(context: PlanContext<'_>) -> Option<Blocked> {
    let PlanContext { desired, observed, roster, .. } = context;
    let live = &observed.live;
    let journal = live.journal.found()?;
    let data_dir = current_data_dir(desired, live);
    let (code, reason) = if has_lost_restored_volume(live, roster) {
        let pvc = desired.names.pvc(0).name;
        (
            Code::BootstrapPvc,
            format!(
                "the restored data in the directory `{data_dir}` was only on PVC `{pvc}`, which was deleted \
                 or replaced"
            ),
        )
    } else if journal.cluster_id.is_none() && journal.bootstrap.is_none() {
        let (recorded, _) = journal.previous()?;
        let bootstrap = desired.names.bootstrap();
        (
            Code::OtherDataDir,
            format!(
                "`data-folder` in `{bootstrap}` points the members at the directory `{data_dir}`, but the \
                 journal records that their data is in the directory `{recorded}`"
            ),
        )
    } else {
        return None;
    };
    Some(Blocked::because(code, reason, recovery_help(context)))
}

fn recovery_help(PlanContext { desired, observed, .. }: PlanContext<'_>) -> Message {
    if let Some(intent) = previous::switch_back_intent(desired, &observed.live) {
        return message!(
            "keep the PVCs and the journal, and run {undo} to switch the members back to their previous data",
            undo = Command::apply(intent),
        );
    }
    if move_in::has_unfinished_move_run(&observed.live) {
        return move_in::lost_copy_advice(move_in::CopyWrites::Possible);
    }
    backup_choice::help(desired, &observed.live).unwrap_or_else(|| {
        message!("restore a snapshot with {restore}", restore = Command::restore_with_placeholder())
    })
}
