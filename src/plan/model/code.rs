//! The diagnostic codes of blocked plans. Scripts match on these strings, so they must never change.

macro_rules! codes {
    ($($code:ident: $text:literal,)*) => {
        /// Identifies why a plan is blocked.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[allow(missing_docs, reason = "each blocker explains itself in its message")]
        pub enum Code {
            $($code,)*
        }

        impl Code {
            /// Returns the code as it appears in JSON output.
            pub const fn as_str(self) -> &'static str {
                match self { $(Code::$code => $text,)* }
            }
        }
    };
}

codes! {
    AdoptCluster: "plan::adopt_cluster",
    Alarm: "plan::alarm",
    CaBroken: "plan::authority_broken",
    CaLost: "plan::authority_lost",
    CaNeeded: "plan::authority_needed",
    CaReplaced: "plan::authority_replaced",
    CannotRecover: "plan::cannot_recover",
    BackupPvc: "plan::backup_claim",
    CannotMove: "plan::cannot_move",
    CannotRestore: "plan::cannot_restore",
    ChangedByOthers: "plan::changed_by_others",
    PvcExists: "plan::claim_exists",
    PvcLost: "plan::claim_lost",
    PvcRefused: "plan::claim_refused",
    PvcsNotKept: "plan::claims_not_kept",
    ClientsCutOff: "plan::clients_cut_off",
    ClientsHaveNotMoved: "plan::clients_have_not_moved",
    Conflict: "plan::conflict",
    DangerousField: "plan::dangerous_field",
    DataGone: "plan::data_gone",
    ExistingCertificate: "plan::existing_certificate",
    Finalizer: "plan::finalizer",
    ForeignCluster: "plan::foreign_cluster",
    ForeignJournal: "plan::foreign_journal",
    ForeignMember: "plan::foreign_member",
    ForeignObject: "plan::foreign_object",
    BootstrapPvc: "plan::founding_claim",
    Gap: "plan::gap",
    GuardImage: "plan::guard_image",
    Hibernate: "plan::hibernate",
    Immutable: "plan::immutable",
    ImportedCa: "plan::imported_authority",
    LeavesAnyway: "plan::leaves_anyway",
    MemberLost: "plan::member_lost",
    MembersCut: "plan::members_cut",
    MissingPermissions: "plan::missing_rights",
    NamespaceMissing: "plan::namespace_missing",
    NamespaceNotEmpty: "plan::namespace_not_empty",
    NamespaceNotMade: "plan::namespace_not_made",
    NamespaceNotRead: "plan::namespace_not_read",
    NamespaceTerminating: "plan::namespace_terminating",
    NoCa: "plan::no_authority",
    NoNode: "plan::no_node",
    NoPassword: "plan::no_password",
    NoQuorum: "plan::no_quorum",
    NoRoom: "plan::no_room",
    NoSnapshot: "plan::no_snapshot",
    NoSuchMember: "plan::no_such_member",
    NoSuchObject: "plan::no_such_object",
    NotRunning: "plan::not_running",
    NotSupportedYet: "plan::not_supported_yet",
    NothingToAdopt: "plan::nothing_to_adopt",
    NothingToRestore: "plan::nothing_to_restore",
    NothingToRetire: "plan::nothing_to_retire",
    NothingToTake: "plan::nothing_to_take",
    OnlyMember: "plan::only_member",
    OtherCluster: "plan::other_cluster",
    CopyRefused: "plan::copy_refused",
    OtherDataDir: "plan::other_data_folder",
    OthersGoAlong: "plan::others_go_along",
    PeerTls: "plan::peer_tls",
    PodRefused: "plan::pod_refused",
    Quota: "plan::quota",
    QuotaReached: "plan::quota_reached",
    Refused: "plan::refused",
    Refusing: "plan::refusing",
    Sidecar: "plan::sidecar",
    SnapshotIsNewer: "plan::snapshot_is_newer",
    StatefulSetGone: "plan::stateful_set_gone",
    StorageClass: "plan::storage_class",
    UnknownMemberLeads: "plan::stranger_leads",
    Once: "plan::once",
    TemplateFailed: "plan::template_failed",
    ToleratedField: "plan::tolerated_field",
    TwoClusters: "plan::two_clusters",
    UnfinishedDestroy: "plan::unfinished_destroy",
    UnfinishedRelease: "plan::unfinished_forget",
    UnfinishedRestore: "plan::unfinished_restore",
    Unhealthy: "plan::unhealthy",
    UnknownVersion: "plan::unknown_version",
    UnreadableCluster: "plan::unreadable_cluster",
    UnrecordedMembers: "plan::unrecorded_members",
    UnstartedVoter: "plan::unstarted_voter",
    Upgrade: "plan::upgrade",
    VersionSkew: "plan::version_skew",
    VolumeCannotGrow: "plan::volume_cannot_grow",
    VolumeCannotShrink: "plan::volume_cannot_shrink",
}
