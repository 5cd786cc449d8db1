//! A plan's warnings, and the list of their codes with the rank of each.
//!
//! The codes are internal. JSON and saved plans hold only the messages.

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Something that a reviewer should know about, but that does not block the plan.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Warning {
    /// What the warning is about. Use it to find a warning, never the message.
    pub code: WarningCode,
    /// The text for the user.
    pub message: String,
}

impl WarningCode {
    /// Creates a warning with this code.
    pub fn warning(self, message: impl Into<String>) -> Warning {
        Warning { code: self, message: message.into() }
    }
}

impl fmt::Display for Warning {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message)
    }
}

impl Serialize for Warning {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.message)
    }
}

impl<'de> Deserialize<'de> for Warning {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(|message| WarningCode::Saved.warning(message))
    }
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

macro_rules! warning_codes {
    ($($rank:ident { $($(#[$doc:meta])* $code:ident,)* })*) => {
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
        }
    };
}

warning_codes! {
    DataHarm {
        /// Admission gives members without PVCs a disk limit at which they are all evicted.
        AdmissionDiskLimitTooLow,
        /// The plan empties nodes that hold the members' volumes, so an autoscaler can remove them.
        AutoscalerDeletesVolumes,
        /// An autoscaler can remove emptied nodes, and the backup PVC may be tied to one.
        AutoscalerMayDeleteBackups,
        /// An autoscaler can remove emptied nodes, and the members' volumes may be tied to them.
        AutoscalerMayDeleteVolumes,
        /// No private key in the bucket's Secret is known to match `backup.encrypt_to`.
        BackupKeyMismatch,
        /// Retention deletes backups that it would have kept without this plan.
        BackupsDeleted,
        ChangeLogHasNewerWrites,
        /// The members already serve data that lacks writes, and nobody has approved that.
        ContinuesWithOlderData,
        /// The stack file gives members without PVCs a disk limit at which they are all evicted.
        DiskLimitTooLow,
        /// A new stack is created in the namespace of an adopted stack.
        EmptyClusterBesideAdopted,
        /// A new stack is created beside the data of a stack that may have been renamed.
        EmptyClusterBesideOtherData,
        /// An empty cluster is bootstrapped although snapshots of an earlier cluster exist, or cannot be ruled out.
        EmptyClusterDespiteBackups,
        /// Clients are let into a new cluster before all of its keys are restored.
        KeyRestoreUnfinished,
        /// A PVC that may hold another member's data is deleted without a snapshot.
        MismatchedPvcDeleted,
        /// A recovery ignores a volume that may hold another member's data.
        MismatchedVolumeIgnored,
        /// A backup has writes that the chosen data lacks.
        NewerBackupLeftOut,
        /// After `destroy` or `release`, the next start would serve data that lacks writes.
        NextStartServesOlderData,
        /// The members run with defaults of an earlier release, which can lose all data.
        OldDefaultsRiskData,
        /// A recovery without volumes loses leases and unmanaged users.
        OnlyKeysRecovered,
        RecoveryLosesWrites,
        /// Without the journal, `--restore previous` stops working.
        ReleaseForgetsPreviousData,
        /// The members may have newer data than the snapshot, and the restore cannot be undone.
        RestoreDiscardsNewerData,
        /// The members have served data that the restore leaves out.
        RestoreOmitsData,
        /// The restore changes the etcd version, so `--restore previous` cannot undo it.
        RestoreUndoImpossible,
        /// A member's PVC is being deleted, so its data cannot be kept during the restore.
        RestoreWithTerminatingPvc,
        /// The user abandons the part of `--restore previous` that keeps watchers from silently missing changes.
        RevisionNotRaised,
        /// Watchers silently miss changes after keys are restored into a new cluster.
        RevisionsStartOver,
        /// Data is deleted under `--skip-snapshot`.
        SnapshotSkipped,
        /// The members start with an earlier move's copy, which may lack later writes.
        StaleMoveCopy,
        /// The members start with data that lacks writes.
        StartsOlderData,
        V2KeysNotMoved,
        /// Clients can still write after the final snapshot of `destroy`.
        WritesAfterSnapshotLost,
    }
    AccessHarm {
        /// The adopted pods lose sidecars, or options that limit access.
        AdoptionDropsPodSettings,
        AdoptionDropsPorts,
        AdvertisedHostNotInCertificate,
        /// The NetworkPolicy blocks the tunnel of Istio's ambient mode.
        AmbientTunnelBlocked,
        /// The plan disables auth.
        AuthDisabled,
        /// Someone disabled auth since the last run.
        AuthFoundDisabled,
        /// Clients that log in with a password hang until they are restarted.
        AuthTokensInvalid,
        BackupEncryptionDisabled,
        /// The server certificate lacks a usage that etcd's HTTP API needs.
        CertificateLacksClientAuth,
        /// The restored data has no user for a client certificate.
        CertificateUserMissing,
        ClientCertificatesOptional,
        /// No NetworkPolicy allows the applications' namespaces to connect.
        ClientNamespacesBlocked,
        ClientPortChanged,
        /// The new `tls.client.mode` refuses clients that the old mode accepted.
        ClientTlsModeRefused,
        HttpApiDisabled,
        /// With auth, etcd's HTTP API refuses certificates that have a common name.
        HttpClientsLockedOut,
        NewClientCa,
        /// A user of the move's source gets the password in the stack's Secret.
        PasswordReplaced,
        ReviewNoLongerRequired,
        RoleLosesPermission,
        /// The stack refuses clients that the move's source accepts.
        SourceClientsRefused,
        SourceLimitHigher,
        UnlistedClientsBlocked,
        UserLosesRole,
    }
    UnfinishedRun {
        /// Members have been down since a run changed the pod template.
        FailedStart,
        /// `destroy` or `release` interrupts a `--move-in`.
        MoveUnfinished,
        NothingToAbandon,
        ReleaseLeavesStopped,
        RunAbandoned,
        /// An earlier run rolled back this pod template.
        TemplateFailedBefore,
    }
    Risk {
        /// The adoption has restarted a member, so the previous chart cannot take over again.
        AdoptionIrreversible,
        /// The NetworkPolicy blocks the kubelet's probes in Istio's ambient mode.
        AmbientProbesBlocked,
        /// The API server returned a warning for a dry run.
        ApiServerWarning,
        ArgoMayPrunePods,
        BackupEncryptionEnabled,
        BackupKeysChanged,
        BackupPvcMissing,
        BackupPvcUnmountable,
        /// `latest` passed over a file that cannot be used.
        BackupSkipped,
        /// The backup PVC is deleted together with the stack's namespace.
        BackupsInNamespace,
        /// A binding that left the stack file cannot be written, so it keeps its values.
        BindingNotEmptied,
        /// A binding cannot be written, so it keeps its values.
        BindingNotUpdated,
        /// A problem that would block the plan, if the plan did not first try to regain the quorum.
        BlockerAwaitsQuorum,
        CaExpiresBeforeCertificate,
        CaExpiring,
        CertificateNotRenewed,
        /// The members cannot be checked until certificates are issued.
        CertificatesNeeded,
        ChangeLogFailedVerification,
        ClockSkew,
        /// A CronJob's pods are rejected, and the LimitRanges that they must fit could not be read.
        CronJobLimitRangesUnread,
        CronJobPodsRejected,
        DatabaseFull,
        /// The data directory of the cluster to adopt could not be determined.
        DataDirectoryUnchecked,
        /// A new stack has no volumes.
        DataInPods,
        Downgrade,
        EbsDriverNeeded,
        /// An empty cluster is bootstrapped, and earlier snapshots could not be listed.
        EmptyClusterBackupsUnchecked,
        FinalSnapshotUnconfirmed,
        FirstMemberDown,
        /// A rollback in Git would apply the manifests from before the adoption.
        GitRollbackReappliesEtcd,
        GuardNeedsBindingPermission,
        GuardNotReady,
        GuardPaused,
        GuardPermissionsMissing,
        GuardPermissionsUnchecked,
        GuardRepairsSuspended,
        /// An allowance in the Helm values also approves later upgrades.
        HelmAllowanceStillSet,
        HelmHooksRemain,
        /// The Helm values do not allow the plan's costs.
        HelmNeedsAllowance,
        HelmReleaseNotFound,
        /// Refers to `StepsToPreviousTool`, so it must not rank before that code.
        HelmRollbackDeletesEtcd,
        HelmWillUndoChanges,
        /// External clients cannot resolve the host names in the member list.
        InternalMemberAddresses,
        JobsOutsideMesh,
        JournalEntriesIgnored,
        /// How many keys a full restore changes.
        KeyComparison,
        KeyRestoreNotAtomic,
        LearnerUnresponsive,
        LeasedKeysSkipped,
        /// One member has lost its data, and can be rebuilt from the others.
        MemberDataLost,
        /// Explains `MemberUnhealthy` and similar faults, so it must not rank before them.
        MemberDiagnostics,
        MembersInferredFromPvcs,
        MemberUnhealthy,
        MinikubeProvisioner,
        MinorUpgrade,
        /// The clients' etcd address must route to the stack after a `--move-in`.
        MoveNeedsRouting,
        NamespaceTerminating,
        NewerBackupsUnchecked,
        /// A key restore leaves keys that were written after the restore point.
        NewerKeysSkipped,
        /// The adopted members run as another user, on volumes that may ignore `fsGroup`.
        NewUserMayNotReadData,
        NoFaultTolerance,
        /// `destroy` cannot save a snapshot, but keeps the volumes.
        NoFinalSnapshot,
        NoLongerRoot,
        /// The adopted members need objects that the previous Helm release can delete.
        ObjectsStayInHelmRelease,
        OldPasswordKept,
        /// The peer port accepts every certificate from an external CA.
        OpenPeerPort,
        OpenShiftRejectsUser,
        OpenWatchesKeepAccess,
        /// The chart that included etcd must be given the adopted cluster's address.
        ParentChartNeedsValues,
        /// Any client could set passwords while auth was disabled.
        PasswordsMayBeTampered,
        PeerUrlsNotRestored,
        PodOnUnresponsiveNode,
        /// After the release of a partly adopted cluster, a deleted pod does not rejoin.
        PodsCannotReturn,
        PreStopHooksDisabled,
        PvcCannotGrow,
        PvcPending,
        ReleaseDuringDowngrade,
        ReleaseDuringJoin,
        RestoreChangesVersion,
        RestoredDatabaseFull,
        /// The free space that a restore needs, and whether the volumes have it.
        RestoreSpace,
        /// Not every member still has the data that `--restore previous` needs.
        RestoreUndoUncertain,
        /// Clients and members share a CA, so a client can bypass auth.
        SharedCa,
        SidecarInjection,
        /// The snapshot contains the CORRUPT alarm that blocked writes during a move.
        SnapshotHasMoveAlarm,
        SnapshotNotInBucket,
        /// The snapshot of a resumed run is gone, and the run is past the point at which it could save another.
        SnapshotOfRunNotFound,
        SnapshotsOfOtherInstall,
        SnapshotUsersUnchecked,
        /// The snapshot is only verified after the members have stopped.
        SnapshotVerifiedLate,
        /// The move's source may have been written to since its data was copied.
        SourceChangesUnchecked,
        SourceClientsMayDistrustCa,
        SourceLimitUnchecked,
        SourceSettingsNotCopied,
        SourceTlsUnverified,
        /// How to return a partly adopted cluster to its previous tool.
        StepsToPreviousTool,
        StopMayFail,
        StopWaitsForFinalizer,
        /// The restore point may lack writes from before the requested time.
        StreamerLagged,
        TimelineUnrestorable,
        TooFewNodes,
        TooFewVolumes,
        UnfinishedUpgrade,
        /// Kubernetes lacks the CRD for a monitoring object.
        UnknownKind,
        UnrecordedMembers,
        UnresponsiveSinceRestart,
        UpgradeNeedsV2Check,
        /// A key must be written before the upgrade to etcd 3.5.
        UpgradeNeedsWrite,
        UserCreatedByOthers,
        /// The run stops after the restore, before it configures the etcd users.
        UserSetupWillFail,
        V2KeysUnchecked,
        VersionRollbackMayFail,
        WaitsForAutoscaler,
    }
    Info {
        /// The adopted members run as another user, and can still read their data.
        AdoptionChangesUser,
        CaRotationInProgress,
        ClusterTokenIgnored,
        /// An empty cluster is bootstrapped beside the snapshots of a destroyed stack, or of another Kubernetes cluster.
        EmptyClusterAfterDestroy,
        FinalSnapshotSaved,
        GeneratedPasswordKept,
        /// Which empty volumes the guard repairs.
        GuardEmptyVolumeLimit,
        HelmGlobalIgnored,
        /// The previous Helm release can no longer be upgraded with etcd.
        HelmUpgradeRefused,
        JoinsPostponed,
        KeysNotCompared,
        MemoryLimitAdvice,
        /// How `--move-in` gets the source stopped.
        MoveStopsSource,
        NamespaceNotListed,
        NewDefaultsLeftOut,
        NewDefaultsPostponed,
        NoKeysToRestore,
        /// An object is not deleted or released, because it is not the stack's.
        ObjectLeftAlone,
        /// What `destroy` keeps.
        ObjectsKept,
        /// A rotation waits for the clients before it retires the old CA.
        OldCaStillTrusted,
        OldSnapshotsNeverPruned,
        OldStorageClass,
        OtherObjectsInNamespace,
        RemovedMemberPvcsKept,
        RestoreKeepsOldData,
        /// The revision that a restore point resolves to.
        RestorePoint,
        /// Any warning that was read from a saved plan, which stores only the message.
        Saved,
        SnapshotConverted,
        SnapshotDestination,
        SourceSummary,
        UnknownOwnershipEntry,
        UpgradeInStages,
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
            warnings.map(|warning| warning.message),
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
