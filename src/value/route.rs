//! Where a new snapshot is stored, and whether a pod or this machine transfers it. A plan prints this route, and the
//! run follows it.

/// How a snapshot gets from a member to its destination.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    /// The snapshot is saved in the local directory.
    Local,
    /// A pod transfers the snapshot from the member to the bucket.
    ByPod(Fallback),
    /// The snapshot is saved locally, and then copied to the bucket by a pod or by this machine.
    ThroughHere(Fallback),
    /// The snapshot is saved locally while the cluster is down, and copied to the bucket once the members are back.
    AfterOutage,
    /// The snapshot is saved locally, because the stack only reads its bucket. It is encrypted as it would be there.
    InsteadOfBucket,
    /// The snapshot is saved locally, and then this machine moves it to the bucket.
    Uploaded,
}

/// What happens if the snapshot cannot be stored in the bucket. A run tries to upload a local snapshot before it falls back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fallback {
    /// The snapshot stays in the folder.
    KeepLocal,
    /// This machine uploads the snapshot.
    Upload,
    /// The run stops.
    Stop,
    /// The run stops, because keeping the snapshot only locally would need an allowance. Data can be lost when an
    /// autoscaler removes nodes with local volumes.
    StopAtRisk,
    /// The run stops, because the folder will not last.
    StopAsFolderVanishes,
}

/// Who saves a snapshot.
#[derive(Clone, Copy, Debug)]
pub enum Saver {
    /// The `backup` command.
    Backup(SnapshotDirOrigin),
    /// A run that the user started, with what it does if the snapshot cannot be stored in the bucket.
    Run(SnapshotDirOrigin, Fallback),
    /// A guard. Its pod can reach the bucket, and its local directory is ephemeral.
    Guard,
}

/// How the snapshot directory was configured.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SnapshotDirOrigin {
    /// `--snapshot-dir`.
    Argument,
    /// `ESTACK_SNAPSHOT_DIR`.
    Variable,
    /// No directory was specified.
    #[default]
    Default,
}

impl Route {
    /// Adapts the route for members that no pod can reach, as during a `destroy`.
    pub fn by_port_forward(self) -> Self {
        if let Route::ByPod(fallback) = self { Route::ThroughHere(fallback) } else { self }
    }
}
