//! Prevents hibernation from being combined with changes that need running members.

use super::{peer_urls, procedures::State, upgrade};
use crate::{
    desired::Window,
    plan::{
        Blocked, Code,
        model::context::PlanContext,
        trust::{access, rotation::Rotation},
    },
    value::certificate::Side,
};

/// Blocks hibernation while another change is pending. That change would otherwise be dropped, or reach all members
/// at once when they start again.
pub fn block_if_changes_pending(
    context: PlanContext<'_>,
    state: &State,
    access: &access::Changes,
) -> Option<Blocked> {
    let has_learner = state.members.keys().any(|ordinal| state.is_learner(*ordinal));
    let is_joining = has_learner || state.window != Some(Window::Sealed) || !state.unrecorded.is_empty();
    let when = match () {
        () if !state.hibernates => return None,
        () if !state.recorded => "before it has started",
        () if state.quorum && is_joining => "until every member has joined and is recorded in the journal",
        () if !state.replace.is_empty() || !state.unknown_members.is_empty() => {
            "while a member is being replaced or removed"
        }
        () if upgrade::is_version_change_pending(context) => "while etcd changes to another minor version",
        () if peer_urls::is_mode_changing(context) => "while `tls.peer.mode` changes",
        () if state.recreate.is_due || !state.rollout.small.is_empty() => "while its volumes change",
        () if !access.takes.is_empty() => "while access is being revoked",
        () if state.maintain.is_some() => "during `--maintain`",
        () if state
            .rollout
            .rotations
            .iter()
            .any(|rotation| rotation != (&Side::Client, &Rotation::Given)) =>
        {
            "while a CA is being replaced"
        }
        () if state.rollout.may_retire_client_ca => "during `--retire-ca`",
        () => return None,
    };
    let help = "first apply without `cluster.hibernate`, then set it again";
    Some(
        Blocked::because(Code::Hibernate, format!("the cluster cannot hibernate {when}"), help)
            .with_stack_key("cluster.hibernate"),
    )
}
