//! A plan's warnings, and the list of their codes. Each code has a rank, and a reason why a warning is enough.
//!
//! The codes are internal. JSON and saved plans hold only the messages.

use serde::{Deserialize, Serialize};

use crate::value::message::Message;

/// Something that a reviewer should know about, but that does not block the plan.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Warning {
    /// What the warning is about. Use it to find a warning, never the message.
    #[serde(skip, default = "code_of_saved_warning")]
    pub code: WarningCode,
    /// The text for the user.
    pub message: Message,
}

impl WarningCode {
    /// Creates a warning with this code.
    pub fn warning(self, message: impl Into<Message>) -> Warning {
        Warning { code: self, message: message.into() }
    }
}

fn code_of_saved_warning() -> WarningCode {
    WarningCode::Saved
}

/// Puts the most serious warnings first. Warnings of the same rank keep their order.
pub fn sort(warnings: &mut [Warning]) {
    warnings.sort_by_key(|warning| warning.code.rank());
}

/// How serious a warning is, starting with the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// Announces harm: data, writes or backups are lost, or clients get outdated data.
    DataHarm,
    /// Announces harm: clients are cut off or lose access, or the data loses a protection.
    AccessHarm,
    /// An earlier run failed or is abandoned, which changes how the rest of the plan must be read.
    UnfinishedRun,
    /// A fault that already exists, something that may go wrong, or something that could not be checked.
    Risk,
    /// Only informs.
    Info,
}

/// Why a warning needs no consent of its own.
///
/// Nobody reads warnings under `--auto-approve`, Helm or Argo CD. If a user with default settings would lose data, get
/// a wrong result or leak something, the plan has to need an allowance or be blocked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WhyNoConsent {
    /// Every plan with this warning already needs `--allow-data-loss`.
    NeedsDataLoss,
    /// Every plan with this warning already needs `--allow-delete`.
    NeedsDelete,
    /// Every plan with this warning already needs `--allow-rollback`.
    NeedsRollback,
    /// Wherever the harm is real, the plan needs an allowance or the run stops. The warning also appears elsewhere.
    Prevented,
    /// The user asked for this with a command, a flag, or a setting that is not the default.
    Requested,
    /// Nothing is lost. Clients get errors, or the run fails.
    FailsVisibly,
    /// The fault already exists, and the plan does not make it worse.
    ExistingFault,
    /// Backups, maintenance or repairs may not run. That loses nothing by itself, and `status` reports their failure.
    /// Blocking the plan would also block repairs of the members.
    OnlyInStatus,
    /// The harm comes from a later command or from something that cannot be observed, so consent would not prevent it.
    OutsideOurControl,
    /// There is no harm.
    Informs,
}

macro_rules! warning_codes {
    ($($rank:ident { $($(#[$doc:meta])* $code:ident: $why:ident,)* })*) => {
        /// Identifies what a warning says.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        #[allow(missing_docs, reason = "a code has a comment only if its name is not enough")]
        pub enum WarningCode {
            $($($(#[$doc])* $code,)*)*
        }

        impl WarningCode {
            fn rank(self) -> Rank {
                match self { $($(WarningCode::$code)|* => Rank::$rank,)* }
            }

            /// Returns why this warning needs no consent of its own.
            #[allow(dead_code, reason = "the plan tests check the reasons that name an allowance")]
            pub fn why_no_consent(self) -> WhyNoConsent {
                match self { $($(WarningCode::$code => WhyNoConsent::$why,)*)* }
            }
        }
    };
}

warning_codes! {
    DataHarm {
        /// Admission gives members without PVCs a disk limit at which they are all evicted.
        AdmissionDiskLimitTooLow: ExistingFault,
        /// The plan empties nodes that hold the members' volumes, so an autoscaler can remove them.
        // Needs `--allow-data-loss`, unless a snapshot outlives the nodes. The same holds for the next two codes.
        AutoscalerDeletesVolumes: Prevented,
        /// An autoscaler can remove emptied nodes, and the backup PVC may be tied to one.
        AutoscalerMayDeleteBackups: Prevented,
        /// An autoscaler can remove emptied nodes, and the members' volumes may be tied to them.
        AutoscalerMayDeleteVolumes: Prevented,
        /// No private key in the bucket's Secret is known to match `backup.encrypt_to`.
        // Needs `--allow-delete` if the plan changes `encrypt_to` or deletes data. Scheduled backups fail.
        BackupKeyMismatch: Prevented,
        /// Retention deletes backups that it would have kept without this plan.
        // Only `--allow-delete` requests this.
        BackupsDeleted: Prevented,
        /// Scheduled or continuous backups end.
        // Needs `--allow-delete`.
        BackupsEnded: Prevented,
        // See `NewerBackupLeftOut`.
        ChangeLogHasNewerWrites: Prevented,
        /// The members already serve data that lacks writes, and nobody has approved that.
        ContinuesWithOlderData: NeedsRollback,
        /// The stack file gives members without PVCs a disk limit at which they are all evicted.
        DiskLimitTooLow: ExistingFault,
        /// A new stack is created in the namespace of an adopted stack.
        // A second stack in a namespace is a first install, which needs no flag. The other cluster keeps its data and its
        // address. The same holds for the next code.
        EmptyClusterBesideAdopted: Requested,
        /// A new stack is created beside the data of a stack that may have been renamed.
        EmptyClusterBesideOtherData: Requested,
        /// An empty cluster is bootstrapped although an earlier cluster has left traces, such as snapshots or volumes.
        EmptyClusterDespiteBackups: NeedsRollback,
        /// Clients are let into a new cluster before all of its keys are restored.
        KeyRestoreUnfinished: NeedsRollback,
        /// A PVC that may hold another member's data is deleted without a snapshot.
        MismatchedPvcDeleted: NeedsDataLoss,
        /// A recovery ignores a volume that may hold another member's data.
        // Requested with `--recover`.
        MismatchedVolumeIgnored: Requested,
        /// A backup has writes that the chosen data lacks.
        // Needs `--allow-rollback` if the restored backup is known to be the older one.
        NewerBackupLeftOut: Prevented,
        /// After `destroy` or `release`, the next start would serve data that lacks writes.
        NextStartServesOlderData: ExistingFault,
        /// The members run with defaults of an earlier release, which can lose all data.
        OldDefaultsRiskData: ExistingFault,
        /// A recovery without volumes loses leases and unmanaged users.
        OnlyKeysRecovered: NeedsRollback,
        RecoveryLosesWrites: NeedsRollback,
        /// Without the journal, `--restore previous` stops working.
        ReleaseForgetsPreviousData: Requested,
        /// The members may have newer data than the snapshot, and the restore cannot be undone.
        RestoreDiscardsNewerData: NeedsRollback,
        /// The members have served data that the restore leaves out.
        RestoreOmitsData: NeedsRollback,
        /// The restore changes the etcd version, so `--restore previous` cannot undo it.
        RestoreUndoImpossible: NeedsRollback,
        /// A member's PVC is being deleted, so its data cannot be kept during the restore.
        RestoreWithTerminatingPvc: NeedsRollback,
        /// The user abandons the part of `--restore previous` that keeps watchers from silently missing changes.
        RevisionNotRaised: Requested,
        /// Watchers silently miss changes after keys are restored into a new cluster.
        // Requested with `--restore`. Without volumes, the revision cannot be raised.
        RevisionsStartOver: Requested,
        /// Data is deleted under `--skip-snapshot`.
        SnapshotSkipped: NeedsDataLoss,
        /// The members start with an earlier move's copy, which may lack later writes.
        StaleMoveCopy: NeedsRollback,
        /// The members start with data that lacks writes.
        StartsOlderData: NeedsRollback,
        // Requested with `--move-in`. The source keeps these keys, and their clients get errors.
        V2KeysNotMoved: Requested,
        /// Clients can still write after the final snapshot of `destroy`.
        WritesAfterSnapshotLost: NeedsDataLoss,
    }
    AccessHarm {
        /// The adopted pods lose sidecars, or options that limit access.
        // The adoption is blocked if it would accept a certificate that the members reject now.
        AdoptionDropsPodSettings: Prevented,
        AdoptionDropsPorts: FailsVisibly,
        AdvertisedHostNotInCertificate: FailsVisibly,
        /// The NetworkPolicy blocks the tunnel of Istio's ambient mode.
        AmbientTunnelBlocked: FailsVisibly,
        /// An application keeps its Secret, but the certificate that it has loaded is revoked.
        // The revocation needs consent.
        ApplicationsMustRestart: Prevented,
        /// The plan disables auth.
        // Needs consent, unless the file says `enabled = false` or reverts a failed run.
        AuthDisabled: Prevented,
        /// Someone disabled auth since the last run.
        AuthFoundDisabled: ExistingFault,
        /// Clients that log in with a password hang until they are restarted.
        AuthTokensInvalid: FailsVisibly,
        // Needs `--allow-delete`.
        BackupEncryptionDisabled: Prevented,
        BackupPvcMissing: ExistingFault,
        BackupPvcUnmountable: OnlyInStatus,
        /// The server certificate lacks a usage that etcd's HTTP API needs.
        CertificateLacksClientAuth: FailsVisibly,
        /// The restored data has no user for a client certificate.
        CertificateUserMissing: FailsVisibly,
        // Only an explicit `tls.client.mode` or `accept_plain` does this.
        ClientCertificatesOptional: Requested,
        /// No NetworkPolicy allows the applications' namespaces to connect.
        ClientNamespacesBlocked: FailsVisibly,
        ClientPortChanged: FailsVisibly,
        /// The new `tls.client.mode` refuses clients that the old mode accepted.
        ClientTlsModeRefused: FailsVisibly,
        HttpApiDisabled: FailsVisibly,
        /// With auth, etcd's HTTP API refuses certificates that have a common name.
        HttpClientsLockedOut: FailsVisibly,
        NewClientCa: FailsVisibly,
        // The plan is blocked if the stack file names another Secret than before.
        OldPasswordKept: ExistingFault,
        /// A user loses read access, but members without PVCs are not restarted.
        OpenWatchesKeepAccess: Requested,
        /// An adoption of self-signed peers passes through plaintext.
        // `--adopt` has no other path to mutual TLS, and `apply` does not succeed until the members have it.
        PlaintextPeerStage: Requested,
        /// A user of the move's source gets the password in the stack's Secret.
        PasswordReplaced: Requested,
        /// The NetworkPolicy stops restricting a port that nothing else protects.
        PortOpened: NeedsDelete,
        /// The record beside the backups cannot be read, or says that the restored stack's CA was replaced.
        RemovedAccessMayReturn: NeedsRollback,
        /// Access is revoked, but the restart that closes open watches is blocked.
        // The run fails, and every later plan includes the restart.
        RestartPostponed: Prevented,
        ReviewNoLongerRequired: Requested,
        /// The members cannot enforce a revocation, because of a setting that is not the default.
        RevocationIncomplete: Requested,
        RevocationListBroken: ExistingFault,
        /// The members stop refusing revoked certificates.
        // Needs `--allow-delete`.
        RevocationsDropped: Prevented,
        RoleLosesPermission: FailsVisibly,
        /// A removed client may hold certificates that no record names.
        SerialNumbersUnknown: ExistingFault,
        /// The members run with a server certificate that is named after an etcd user.
        ServerCertificateNamesUser: ExistingFault,
        /// The stack refuses clients that the move's source accepts.
        SourceClientsRefused: FailsVisibly,
        SourceLimitHigher: FailsVisibly,
        UnlistedClientsBlocked: FailsVisibly,
        UserLosesRole: FailsVisibly,
    }
    UnfinishedRun {
        /// Members have been down since a run changed the pod template.
        FailedStart: ExistingFault,
        /// `destroy` or `release` interrupts a `--move-in`.
        MoveUnfinished: Requested,
        NothingToAbandon: Informs,
        ReleaseLeavesStopped: ExistingFault,
        ReplacementsCancelled: Informs,
        RunAbandoned: Requested,
        /// An earlier run rolled back this pod template.
        TemplateFailedBefore: FailsVisibly,
    }
    Risk {
        /// Someone has created a user or role since the last apply, or a restore has brought one back.
        // Only `root` can create one while auth is enabled, and enabling auth with such a user needs consent.
        AccountsAppeared: ExistingFault,
        /// The adoption has restarted a member, so the previous chart cannot take over again.
        AdoptionIrreversible: Requested,
        /// The NetworkPolicy blocks the kubelet's probes in Istio's ambient mode.
        AmbientProbesBlocked: FailsVisibly,
        /// The API server returned a warning for a dry run.
        ApiServerWarning: Informs,
        ArgoMayPrunePods: OutsideOurControl,
        // Needs consent if none of the Secret's private keys matches. The same holds for the next code.
        BackupEncryptionEnabled: Prevented,
        BackupKeysChanged: Prevented,
        /// `latest` passed over a file that cannot be used.
        BackupSkipped: ExistingFault,
        /// The backup PVC is deleted together with the stack's namespace.
        BackupsInNamespace: OutsideOurControl,
        /// A binding that left the stack file cannot be written, so it keeps its values.
        // Nobody gains access, and emptying a Secret revokes nothing: its readers could already copy the values.
        BindingNotEmptied: ExistingFault,
        /// A binding cannot be written, so it keeps its values.
        BindingNotUpdated: FailsVisibly,
        /// A problem that would block the plan, if the plan did not first try to regain the quorum.
        BlockerAwaitsQuorum: Prevented,
        CaExpiresBeforeCertificate: ExistingFault,
        CaExpiring: ExistingFault,
        CertificateNotRenewed: ExistingFault,
        /// The members cannot be checked until certificates are issued.
        CertificatesNeeded: Informs,
        ChangeLogFailedVerification: ExistingFault,
        ClockSkew: ExistingFault,
        /// A CronJob's pods are rejected, and the LimitRanges that they must fit could not be read.
        CronJobLimitRangesUnread: OnlyInStatus,
        CronJobPodsRejected: OnlyInStatus,
        DatabaseFull: ExistingFault,
        /// The data directory of the cluster to adopt could not be determined.
        // A member that finds no data does not start, and the run stops.
        DataDirectoryUnchecked: FailsVisibly,
        /// A new stack has no volumes.
        DataInPods: Requested,
        Downgrade: Requested,
        EbsDriverNeeded: FailsVisibly,
        /// An empty cluster is bootstrapped, and earlier snapshots could not be listed.
        // `apply` looks through a pod, and needs consent if that fails too.
        EmptyClusterBackupsUnchecked: Prevented,
        FinalSnapshotUnconfirmed: Prevented,
        FirstMemberDown: ExistingFault,
        /// A rollback in Git would apply the manifests from before the adoption.
        GitRollbackReappliesEtcd: OutsideOurControl,
        GuardNeedsBindingPermission: OnlyInStatus,
        GuardNotReady: ExistingFault,
        GuardPaused: Informs,
        GuardPermissionsMissing: ExistingFault,
        GuardPermissionsUnchecked: OnlyInStatus,
        GuardRepairsSuspended: ExistingFault,
        /// An allowance in the Helm values also approves later upgrades.
        HelmAllowanceStillSet: Requested,
        HelmHooksRemain: OutsideOurControl,
        /// The Helm values do not allow the plan's costs.
        HelmNeedsAllowance: Prevented,
        HelmReleaseNotFound: OutsideOurControl,
        /// Refers to `StepsToPreviousTool`, so it must not rank before that code.
        HelmRollbackDeletesEtcd: OutsideOurControl,
        // That upgrade needs its own allowances.
        HelmWillUndoChanges: OutsideOurControl,
        /// External clients cannot resolve the host names in the member list.
        InternalMemberAddresses: FailsVisibly,
        JobsOutsideMesh: OnlyInStatus,
        JournalEntriesIgnored: ExistingFault,
        /// How many keys a full restore changes.
        KeyComparison: Informs,
        KeyRestoreNotAtomic: Requested,
        LearnerUnresponsive: ExistingFault,
        LeasedKeysSkipped: Requested,
        /// One member has lost its data, and can be rebuilt from the others.
        MemberDataLost: ExistingFault,
        /// Explains `MemberUnhealthy` and similar faults, so it must not rank before them.
        MemberDiagnostics: Informs,
        MembersInferredFromPvcs: ExistingFault,
        // Only a `[placement]` that is not the default lets members share a node.
        MembersShareNode: Requested,
        MemberUnhealthy: ExistingFault,
        MinikubeProvisioner: FailsVisibly,
        MinorUpgrade: Requested,
        /// The clients' etcd address must route to the stack after a `--move-in`.
        MoveNeedsRouting: FailsVisibly,
        NamespaceTerminating: ExistingFault,
        // Blocking the plan would block a recovery for as long as a bucket is down.
        NewerBackupsUnchecked: OutsideOurControl,
        /// A key restore leaves keys that were written after the restore point.
        NewerKeysSkipped: Requested,
        /// The adopted members run as another user, on volumes that may ignore `fsGroup`.
        NewUserMayNotReadData: FailsVisibly,
        NoFaultTolerance: Requested,
        /// `destroy` cannot save a snapshot, but keeps the volumes.
        NoFinalSnapshot: ExistingFault,
        NoLongerRoot: FailsVisibly,
        /// The adopted members need objects that the previous Helm release can delete.
        ObjectsStayInHelmRelease: OutsideOurControl,
        /// The peer port accepts every certificate from an external CA.
        OpenPeerPort: ExistingFault,
        OpenShiftRejectsUser: FailsVisibly,
        /// The chart that included etcd must be given the adopted cluster's address.
        ParentChartNeedsValues: FailsVisibly,
        PeerUrlsNotRestored: Requested,
        PodOnUnresponsiveNode: FailsVisibly,
        /// After the release of a partly adopted cluster, a deleted pod does not rejoin.
        PodsCannotReturn: ExistingFault,
        PreStopHooksDisabled: Requested,
        PvcCannotGrow: ExistingFault,
        PvcPending: FailsVisibly,
        ReleaseDuringDowngrade: FailsVisibly,
        ReleaseDuringJoin: FailsVisibly,
        /// Nothing renews the certificates of a released stack.
        ReleaseEndsRenewal: Requested,
        /// A released StatefulSet restarts no pod by itself, and no member can join it.
        ReleaseHandsOver: Requested,
        /// Someone else manages the alerts, so those of the deleted guard stay and fire.
        ReleaseKeepsGuardAlerts: FailsVisibly,
        RestoreChangesVersion: Requested,
        RestoredDatabaseFull: FailsVisibly,
        /// The free space that a restore needs, and whether the volumes have it.
        RestoreSpace: FailsVisibly,
        /// Not every member still has the data that `--restore previous` needs.
        RestoreUndoUncertain: NeedsRollback,
        /// More than one PodDisruptionBudget selects the members, so no member can be evicted.
        SeveralBudgets: FailsVisibly,
        /// Clients and members share a CA, so a client can bypass auth.
        SharedCa: ExistingFault,
        SidecarInjection: FailsVisibly,
        /// The snapshot contains the CORRUPT alarm that blocked writes during a move.
        SnapshotHasMoveAlarm: FailsVisibly,
        // A resumed run finds its snapshot or saves another.
        SnapshotNotInBucket: Prevented,
        /// The snapshot of a resumed run is gone, and the run is past the point at which it could save another.
        // Blocking the run would only prolong the outage.
        SnapshotOfRunNotFound: ExistingFault,
        // While a stack exists, `latest` ignores other clusters' snapshots.
        SnapshotsOfOtherInstall: Prevented,
        SnapshotUsersUnchecked: FailsVisibly,
        /// The snapshot is only verified after the members have stopped.
        SnapshotVerifiedLate: FailsVisibly,
        /// The move's source may have been written to since its data was copied.
        SourceChangesUnchecked: OutsideOurControl,
        SourceClientsMayDistrustCa: FailsVisibly,
        SourceLimitUnchecked: FailsVisibly,
        SourceSettingsNotCopied: Requested,
        SourceTlsUnverified: Requested,
        /// How to return a partly adopted cluster to its previous tool.
        StepsToPreviousTool: Informs,
        StopMayFail: FailsVisibly,
        StopWaitsForFinalizer: FailsVisibly,
        /// The restore point may lack writes from before the requested time.
        StreamerLagged: ExistingFault,
        TimelineUnrestorable: ExistingFault,
        TooFewNodes: FailsVisibly,
        TooFewVolumes: FailsVisibly,
        UnfinishedUpgrade: ExistingFault,
        /// Kubernetes lacks the CRD for a monitoring object.
        UnknownKind: Informs,
        // The PVCs are kept, and deleting them later needs `--allow-data-loss`.
        UnrecordedMembers: FailsVisibly,
        UnresponsiveSinceRestart: ExistingFault,
        UpgradeNeedsV2Check: FailsVisibly,
        /// A key must be written before the upgrade to etcd 3.5.
        // `apply` checks for the resulting damage before it upgrades to 3.6.
        UpgradeNeedsWrite: Prevented,
        /// The plan enables auth, and keeps users whose passwords are unknown.
        // Needs consent, unless the plan reverts a failed run.
        UserCreatedByOthers: Prevented,
        /// The run stops after the restore, before it configures the etcd users.
        UserSetupWillFail: FailsVisibly,
        V2KeysUnchecked: Requested,
        VersionRollbackMayFail: FailsVisibly,
        WaitsForAutoscaler: FailsVisibly,
    }
    Info {
        /// A released stack manages the users and roles in its stack file again.
        AccountsAdopted: Informs,
        /// The adopted members run as another user, and can still read their data.
        AdoptionChangesUser: Informs,
        CaRotationInProgress: Informs,
        ClusterTokenIgnored: Informs,
        /// An empty cluster is bootstrapped beside the snapshots of a destroyed stack, or of another kubeconfig context.
        EmptyClusterAfterDestroy: Informs,
        FinalSnapshotSaved: Informs,
        GeneratedPasswordKept: Informs,
        /// The stack only reads its backup location, which holds another stack's backups.
        StoreOnlyRead: Informs,
        /// A shorter retention does not apply to the existing backups.
        HoldOnBackups: Informs,
        /// Which empty volumes the guard repairs.
        GuardEmptyVolumeLimit: Informs,
        HelmGlobalIgnored: Informs,
        /// The `[once]` table was left in the file when the stack was lost.
        TokenOfOtherInstall: Informs,
        /// The previous Helm release can no longer be upgraded with etcd.
        HelmUpgradeRefused: FailsVisibly,
        JoinsPostponed: Informs,
        KeysNotCompared: Informs,
        MemoryLimitAdvice: Informs,
        /// How `--move-in` gets the source stopped.
        MoveStopsSource: Informs,
        NamespaceNotListed: Informs,
        NewDefaultsLeftOut: Informs,
        NewDefaultsPostponed: Informs,
        NoKeysToRestore: Informs,
        /// An object is not deleted or released, because it is not the stack's.
        ObjectLeftAlone: Informs,
        /// What `destroy` keeps.
        ObjectsKept: Informs,
        /// A rotation waits for the clients before it retires the old CA.
        OldCaStillTrusted: Informs,
        OldSnapshotsNeverPruned: Informs,
        OldStorageClass: Informs,
        OtherObjectsInNamespace: Informs,
        RemovedMemberPvcsKept: Informs,
        RestartClosesWatches: Informs,
        RestoreKeepsOldData: Informs,
        /// The revision that a restore point resolves to.
        RestorePoint: Informs,
        /// Any warning that was read from a saved plan, which stores only the message.
        Saved: Informs,
        SnapshotConverted: Informs,
        // A run stops if its snapshot would be deleted with a CI runner.
        SnapshotDestination: Prevented,
        SourceSummary: Informs,
        UnknownOwnershipEntry: Informs,
        UpgradeInStages: Informs,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn harm_comes_first_and_equal_ranks_keep_their_order() {
        let mut warnings = [
            WarningCode::ObjectsKept.warning("info"),
            WarningCode::TooFewNodes.warning("first risk"),
            WarningCode::ClientPortChanged.warning("access"),
            WarningCode::CaExpiring.warning("second risk"),
            WarningCode::RunAbandoned.warning("run"),
            WarningCode::SnapshotSkipped.warning("data"),
        ];
        sort(&mut warnings);
        assert_eq!(
            warnings.map(|warning| warning.message.text()),
            ["data", "access", "run", "first risk", "second risk", "info"]
        );
    }

    #[test]
    fn warnings_are_stored_as_messages_and_keep_their_stored_order() {
        let warnings =
            [WarningCode::ObjectsKept.warning("info"), WarningCode::SnapshotSkipped.warning("data")];
        let stored = json!(warnings);
        assert_eq!(stored, json!(["info", "data"]));
        let mut read: Vec<Warning> = serde_json::from_value(stored).unwrap();
        sort(&mut read);
        assert_eq!(read, ["info", "data"].map(|message| WarningCode::Saved.warning(message)));
    }
}
