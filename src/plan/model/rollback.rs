//! A plan's promise to roll back its pod template, or the reason that it makes none.

use serde::Serialize;

use super::check::{Check, CheckKind, CheckOutcome};

/// Whether a run restores the previous pod template if a restarted member cannot start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Rollback {
    /// The promise holds for every member that the run restarts.
    Always,
    /// The plan may change the version of etcd, so the promise ends once the new version has run.
    UnlessNewVersionRan,
    /// The plan adds or removes members after its last restart, and the promise ends there.
    UntilMembershipChanges,
    /// The run does not roll back.
    Never(NoRollback),
}

/// Why a plan that restarts members promises no rollback.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum NoRollback {
    /// The plan is an adoption, a restore, a move or a recovery.
    OtherOperation,
    /// The members restart with the template that the StatefulSet already has.
    SameTemplate,
    /// Deleting a pod would delete its data.
    NoVolumes,
    /// The previous template is not known to work.
    Unhealthy,
    /// The last run is unfinished, or its stack file is unknown.
    NoFinishedRun,
    /// The previous template would let a revoked client back in.
    Revocation,
    /// Members with the previous template could not talk to the others, or to this tool.
    Trust,
    /// The data may change its format.
    Version,
    /// An earlier step changes the membership or the data.
    Membership,
    /// The previous template is unknown.
    NoRevision,
}

impl Rollback {
    /// Whether a run may roll back.
    pub fn is_promised(self) -> bool {
        !matches!(self, Rollback::Never(_))
    }

    /// Returns the sentence for the plan, without its full stop. Saved plans store the promise as this text. If you reword it, those
    /// plans show their promise among the checks.
    pub fn describe(self) -> String {
        let consequence = match self {
            Rollback::Always => "the pod template is rolled back",
            Rollback::UnlessNewVersionRan => {
                "the pod template is rolled back, unless the new version of etcd has run"
            }
            Rollback::UntilMembershipChanges => {
                "the pod template is rolled back, unless the run has begun to add or remove members"
            }
            Rollback::Never(reason) => {
                &format!("the pod template is not rolled back, because {}", reason.describe())
            }
        };
        format!("If a member cannot start, {consequence}")
    }

    /// Converts the promise to the form in which it is stored.
    pub(in crate::plan) fn to_check(self) -> Check {
        let outcome = if self.is_promised() { CheckOutcome::Pass } else { CheckOutcome::Unchecked };
        Check::new(CheckKind::Rollback, outcome, self.describe())
    }

    /// Returns the promise that a stored check stands for, or `None` for any other check.
    pub(in crate::plan) fn from_check(check: &Check) -> Option<Self> {
        if check.kind != CheckKind::Rollback {
            return None;
        }
        let promises =
            [Rollback::Always, Rollback::UnlessNewVersionRan, Rollback::UntilMembershipChanges].into_iter();
        promises.chain(NoRollback::ALL.map(Rollback::Never)).find(|rollback| rollback.to_check() == *check)
    }
}

impl NoRollback {
    const ALL: [NoRollback; 10] = [
        NoRollback::OtherOperation,
        NoRollback::SameTemplate,
        NoRollback::NoVolumes,
        NoRollback::Unhealthy,
        NoRollback::NoFinishedRun,
        NoRollback::Revocation,
        NoRollback::Trust,
        NoRollback::Version,
        NoRollback::Membership,
        NoRollback::NoRevision,
    ];

    fn describe(self) -> &'static str {
        match self {
            NoRollback::OtherOperation => "the run is an adoption, a restore, a move or a recovery",
            NoRollback::SameTemplate => "the plan applies no new one",
            NoRollback::NoVolumes => "the members have no volumes",
            NoRollback::Unhealthy => "a member is already unhealthy",
            NoRollback::NoFinishedRun => "the last run did not finish, or its stack file is unknown",
            NoRollback::Revocation => "that would undo the revocation of a certificate",
            NoRollback::Trust => "the plan changes certificates, ports, peer URLs or authentication",
            NoRollback::Version => "the previous version of etcd may be unable to open the data",
            NoRollback::Membership => "the plan changes the membership or the data before its last restart",
            NoRollback::NoRevision => "the current ControllerRevision of the StatefulSet cannot be read",
        }
    }
}
