//! Classifies actions by their effect on the members, for the safety checks that do not depend on the exact action.

use super::{Action, RestartReason};

/// What an action does to the members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// All members stop, and their pods are not recreated.
    StopsAll,
    /// The member with this ordinal restarts while the other members serve clients.
    RollingRestart(usize),
    /// A member joins or leaves the cluster, or is emptied so that it can rejoin.
    ChangesMembership,
    /// None of the above. The action may still interrupt members; `plan::stops` has the full list.
    Other,
}

impl Action {
    /// Classifies the action. The match has no default arm, so that a new action cannot skip a check.
    pub(super) fn effect(&self) -> Effect {
        match self {
            Action::StopMembers { .. } | Action::EndPods { .. } => Effect::StopsAll,
            // These members reject each other, so they all restart at once.
            Action::Restart { why: RestartReason::Refusing, .. } => Effect::Other,
            Action::Restart { ordinal, .. } => Effect::RollingRestart(*ordinal),
            Action::AddLearner { .. }
            | Action::Promote { .. }
            | Action::RemoveMember { .. }
            | Action::Empty { .. } => Effect::ChangesMembership,
            Action::Adopt { .. }
            | Action::AdoptCluster { .. }
            | Action::Apply { .. }
            | Action::BeginBootstrap
            | Action::Bind { .. }
            | Action::ChangeAuth { .. }
            | Action::Compact
            | Action::CreateNamespace { .. }
            | Action::CreatePod { .. }
            | Action::Defragment { .. }
            | Action::Delete { .. }
            | Action::DeletePvc { .. }
            | Action::DeleteNamespace { .. }
            | Action::DeleteRecords
            | Action::Disarm
            | Action::DisarmStopHook { .. }
            | Action::DiscardBootstrapPvc { .. }
            | Action::Downgrade { .. }
            | Action::FlushLogs
            | Action::ForgetCluster
            | Action::ForgetMember { .. }
            | Action::GiveSourceBack
            | Action::Grow { .. }
            | Action::Issue { .. }
            | Action::LabelPvc { .. }
            | Action::MoveIn { .. }
            | Action::Orphan { .. }
            | Action::ProtectPvc { .. }
            | Action::RestoreKeys { .. }
            | Action::ReadVolumes { .. }
            | Action::RecordCluster
            | Action::RecordMember { .. }
            | Action::RecordVersion { .. }
            | Action::RecreateUnboundPvc { .. }
            | Action::Release { .. }
            | Action::RemoveField { .. }
            | Action::RequireExpect
            | Action::RecordCertificates { .. }
            | Action::RevokeCertificates { .. }
            | Action::RestartTogether { .. }
            | Action::Restore { .. }
            | Action::SaveSurvivors { .. }
            | Action::HideHelmRelease { .. }
            | Action::SetPeerUrls { .. }
            | Action::Snapshot
            | Action::StageSnapshot { .. }
            | Action::StartAgain { .. }
            | Action::StopRequiringExpect { .. }
            | Action::TakeOutOfRelease { .. } => Effect::Other,
        }
    }
}
