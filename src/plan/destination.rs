//! Says where a plan's snapshot will be saved, and blocks the plan if it cannot be saved there.
//!
//! The destination affects a plan's costs, warnings and blockers. It never affects the digest, because the plan may be
//! applied on another machine.

use std::path::PathBuf;

use super::{Blocked, Code, Cost, Draft, Step, WarningCode};
use crate::{
    stack::{Cloud, Stack},
    value::{
        quantity::Quantity,
        route::{Fallback, FolderFrom, Route, Saver},
        shell::backquoted,
    },
    world::observed::{Journal, Live, Members},
};

/// Where a run on this machine saves its snapshot.
#[derive(Clone, Debug, Default)]
pub struct Destination {
    /// The local directory for snapshots, or `None` if this machine has none.
    pub folder: Option<PathBuf>,
    /// How the directory was configured.
    pub from: FolderFrom,
    /// How long the directory lasts.
    pub lifetime: Lifetime,
    /// Whether the run stops if its snapshot cannot be stored in the bucket (`--strict-snapshot`).
    pub is_strict: bool,
    /// What keeps this machine from saving a snapshot. `None` if that was not checked, because the plan is only shown.
    pub obstacles: Option<Obstacles>,
}

/// How long a local directory lasts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Lifetime {
    /// Nothing suggests that the directory will be deleted.
    #[default]
    Persistent,
    /// The directory is below the system's temporary directory.
    Temporary,
    /// The directory is the default one on a CI runner.
    CiRunner,
}

/// What keeps a machine from saving a snapshot.
#[derive(Clone, Debug, Default)]
pub struct Obstacles {
    /// Why the local directory cannot be written.
    pub folder: Option<String>,
    /// Why the database must not be sent to the bucket's server.
    pub bucket: Option<String>,
}

/// The PVC on which the Helm chart's Jobs save snapshots.
#[derive(Clone, Debug)]
pub struct ChartPvc {
    /// The PVC's name.
    pub name: String,
    /// The free space, in bytes.
    pub free: u64,
    /// Whose database has to fit.
    pub must_fit: Database,
}

/// Selects one member's database. Any member may send the snapshot.
#[derive(Clone, Copy, Debug)]
pub enum Database {
    /// Use this before a run, so that only a run that is sure to fail is blocked.
    Smallest,
    /// Use this to explain a run that has failed.
    Largest,
}

impl Destination {
    /// Returns the route of the plan's snapshots.
    pub fn route(&self, stack: &Stack, plan: &Draft) -> Route {
        let fallback = if plan.relies_on_bucket() {
            Fallback::StopAtRisk
        } else if self.is_strict {
            Fallback::Stop
        } else {
            Fallback::Folder
        };
        stack.snapshot_route(Saver::Run(self.from, fallback))
    }

    /// Adds the costs, warnings and blockers that follow from this destination.
    pub(super) fn check(&self, plan: &mut Draft, stack: &Stack, live: &Live) {
        let route = self.route(stack, plan);
        if !plan.steps.iter().any(Step::saves_snapshot) {
            if self.obstacles.is_some() && route != Route::Folder && !plan.steps.is_empty() {
                self.check_snapshot_of_resumed_run(plan, live);
            }
            return;
        }
        if route == Route::Folder {
            put_emptied_nodes_at_risk(plan);
        }
        if let Some(place) = self.describe(route, stack) {
            let message = format!("the snapshot will be saved to {place}");
            plan.warnings.push(WarningCode::SnapshotDestination.warning(message));
        }
        if let Some(obstacles) = &self.obstacles {
            self.block_on_obstacles(plan, route, obstacles);
        }
    }

    /// Completes the sentence "the snapshot will be saved to". Returns `None` if there is no such place.
    fn describe(&self, route: Route, stack: &Stack) -> Option<String> {
        let folder = self.folder.as_ref().map(|folder| folder.display());
        let fate = match self.lifetime {
            Lifetime::Persistent => " on the machine that applies this plan",
            Lifetime::Temporary => ", a temporary folder",
            Lifetime::CiRunner => ", which is deleted together with this CI runner",
        };
        let bucket = stack.bucket_for_pods().map(ToString::to_string).unwrap_or_default();
        Some(match (route, folder) {
            (Route::ByPod(Fallback::Folder), Some(folder)) => format!(
                "`{bucket}`. If that fails, the run may continue with a local snapshot in \
                 `{folder}`{fate}. Pass `--strict-snapshot` to stop the run instead"
            ),
            (Route::ByPod(_), _) => format!("`{bucket}`. If that fails, the run stops"),
            (_, None) => return None,
            (_, Some(folder)) if self.lifetime == Lifetime::Persistent => format!("`{folder}`{fate}"),
            (_, Some(folder)) => format!(
                "`{folder}`{fate}: choose a persistent folder with `--snapshot-dir` or ESTACK_SNAPSHOT_DIR"
            ),
        })
    }

    /// Blocks a plan whose snapshot cannot be saved. The run would otherwise fail partway, and a `destroy` would already
    /// have disconnected the clients.
    fn block_on_obstacles(&self, plan: &mut Draft, route: Route, obstacles: &Obstacles) {
        let route = if plan.intended.end.is_some() { route.by_port_forward() } else { route };
        let folder_problem = match (&self.folder, &obstacles.folder) {
            (None, _) => Some("there is no folder to save the snapshot in".to_owned()),
            (Some(folder), Some(why)) => {
                Some(format!("the snapshot cannot be saved in `{}`: {why}", folder.display()))
            }
            (Some(_), None) => None,
        };
        if let Some(reason) = folder_problem
            && !matches!(route, Route::ByPod(_))
        {
            let help = "specify a writable directory with `--snapshot-dir` or ESTACK_SNAPSHOT_DIR";
            plan.blocked.push(Blocked::because(Code::NoSnapshot, reason, help));
        }
        if let Some(reason) = &obstacles.bucket
            && route != Route::Folder
        {
            let help = "to keep the snapshot on this machine instead, use `--snapshot-dir`";
            plan.blocked.push(Blocked::because(Code::NoSnapshot, reason, help));
        }
    }

    /// Warns if a resumed run relies on a snapshot that was meant for the bucket but only exists on this machine. With
    /// `--strict-snapshot`, blocks the plan instead.
    fn check_snapshot_of_resumed_run(&self, plan: &mut Draft, live: &Live) {
        let run = live.journal.found().and_then(Journal::unfinished);
        let Some(saved) = run.and_then(|run| run.snapshot.as_ref()) else { return };
        if !live.has_snapshot || Cloud::of(&saved.path).is_some() {
            return;
        }
        let what = format!(
            "the snapshot of the unfinished run is not in the bucket. It was saved locally to `{}`",
            saved.path
        );
        if self.is_strict {
            let help = "copy the snapshot to persistent storage, then resume without `--strict-snapshot`";
            plan.blocked.push(Blocked::because(Code::NoSnapshot, what, help));
        } else {
            plan.warnings.push(WarningCode::SnapshotNotInBucket.warning(what));
        }
    }
}

/// Requires consent for the nodes that the plan empties, because no snapshot in a bucket covers the loss of their data.
fn put_emptied_nodes_at_risk(plan: &mut Draft) {
    for cost in plan.steps.iter_mut().flat_map(|step| &mut step.costs) {
        if let Cost::EmptiedNode { in_bucket, .. } = cost {
            *in_bucket = false;
        }
    }
}

impl ChartPvc {
    /// Blocks a plan whose snapshot does not fit on this PVC. The usual advice, to choose another directory, does not
    /// apply in the chart's Jobs.
    pub(super) fn block_if_full(&self, plan: &mut Draft, members: &Members) {
        let Members::Read(reading) = members else { return };
        let sizes = reading.statuses.values().flatten().map(|status| status.db_size.unsigned_abs());
        let needed = match self.must_fit {
            Database::Smallest => sizes.min(),
            Database::Largest => sizes.max(),
        };
        let Some(needed) = needed else { return };
        if needed <= self.free || !plan.steps.iter().any(Step::saves_snapshot) {
            return;
        }
        let [needed, free] = [needed, self.free].map(Quantity::in_mebibytes);
        let pvc = backquoted(&self.name);
        plan.blocked.push(Blocked::because(
            Code::NoSnapshot,
            format!("PVC {pvc} is full: the snapshot needs {needed}, but only {free} is free"),
            "list its snapshots with `etcdctl-stack backups FILE`, delete some with `etcdctl-stack backups FILE --delete \
             NAME`, and upgrade again. If the PVC is too small even for one snapshot, set `backup.bucket` or `backup.claim`",
        ));
    }
}
