//! Says where a plan's snapshot will be saved, and blocks the plan if it cannot be saved there or would not last.
//!
//! The destination affects a plan's costs, warnings and blockers. It never affects the digest, because the plan may be
//! applied on another machine.

use std::path::{Path, PathBuf};

use super::{
    Blocked, Code, Command, Cost, Draft, Intent, Restore, Step, WarningCode,
    approval::same_action::resumed_run,
    model::facts::{is_scaled_to_zero, running_version},
};
use crate::{
    desired::Desired,
    stack::{Cloud, Stack, helm::Release},
    value::{
        message::{Message, message},
        quantity::Quantity,
        route::{Fallback, Route, Saver, SnapshotDirOrigin},
    },
    world::{
        observed::{Live, Members, Observed},
        roster::Roster,
    },
};

/// Where a run on this machine saves its snapshot.
#[derive(Clone, Debug, Default)]
pub struct Destination {
    /// The local directory for snapshots, or `None` if this machine has none.
    pub snapshot_dir: Option<PathBuf>,
    /// How the directory was configured.
    pub from: SnapshotDirOrigin,
    /// How long the directory lasts.
    pub lifetime: Lifetime,
    /// Whether the run stops if its snapshot cannot be stored in the bucket (`--strict-snapshot`).
    pub is_strict: bool,
    /// What keeps this machine from saving a snapshot. `None` if that was not checked, because the plan is only shown.
    pub obstacles: Option<Obstacles>,
}

/// How long a local directory lasts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Lifetime {
    /// Nothing suggests that the directory will be deleted.
    #[default]
    Persistent,
    /// The directory is below the system's temporary directory.
    Temporary,
    /// The directory is the default one on a CI runner.
    CiRunner,
    /// The directory is the default one, inside a container.
    Container,
    /// The directory is in the pod of a Job of the Helm chart.
    HelmJob,
    /// The directory is on this PVC, which a Job of the Helm chart has mounted.
    OnPvc(String),
}

impl Lifetime {
    /// Says when the directory is deleted, as a clause to put after its name. `None` if the directory lasts.
    fn describe_end(&self) -> Option<&'static str> {
        match self {
            Lifetime::Persistent | Lifetime::OnPvc(_) => None,
            Lifetime::Temporary => Some("is in a temporary folder"),
            Lifetime::CiRunner => Some("is deleted together with this CI runner"),
            Lifetime::Container => Some("is deleted together with this container"),
            Lifetime::HelmJob => Some("is deleted together with the Job"),
        }
    }
}

/// What keeps a machine from saving a snapshot.
#[derive(Clone, Debug, Default)]
pub struct Obstacles {
    /// Why the local directory cannot be written.
    pub snapshot_dir: Option<String>,
    /// Why the database must not be sent to the bucket's server.
    pub bucket: Option<String>,
    /// Why this machine cannot access the bucket. Only tested if [`Destination::must_upload_from_here`] is true.
    pub upload: Option<String>,
}

/// The PVC on which the Helm chart's Jobs save snapshots.
#[derive(Clone, Debug)]
pub struct ChartPvc {
    /// The PVC's name.
    pub name: String,
    /// Where the Job has mounted the PVC.
    pub mount: PathBuf,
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
    /// Returns the destination of the Job that applies a Helm release. A preview of the release describes that
    /// destination too, instead of this machine's.
    pub(super) fn for_helm_job(&self, release: &Release, stack: &Stack) -> Destination {
        let lifetime = match release.settings.as_ref().and_then(|settings| settings.snapshot_pvc.as_deref()) {
            _ if stack.backup.is_some() => Lifetime::HelmJob,
            Some("") => Lifetime::HelmJob,
            Some(pvc) => Lifetime::OnPvc(pvc.to_owned()),
            None => return self.clone(),
        };
        let from =
            if stack.backup.is_some() { SnapshotDirOrigin::Default } else { SnapshotDirOrigin::Variable };
        Destination { from, lifetime, is_strict: true, ..self.clone() }
    }

    /// Returns the route of the plan's snapshots.
    pub fn route(&self, plan: &Draft, desired: &Desired, observed: &Observed) -> Route {
        let fallback = if plan.relies_on_bucket() {
            Fallback::StopAtRisk
        } else if self.is_snapshot_dir_too_short_lived(plan, desired, observed) {
            Fallback::StopAsFolderVanishes
        } else if self.is_strict_for(plan, desired, observed) {
            Fallback::Stop
        } else {
            Fallback::KeepLocal
        };
        let route = desired.stack.snapshot_route(Saver::Run(self.from, fallback));
        let only_reads = plan.access_update.read_only_store.is_some();
        if only_reads && route != Route::Local && matches!(fallback, Fallback::KeepLocal | Fallback::Stop) {
            return Route::InsteadOfBucket;
        }
        let can_wait = route != Route::Local
            && fallback == Fallback::KeepLocal
            && self.has_usable_dir()
            && restores_during_outage(plan, desired, observed)
            && !has_vanishing_data(desired, &observed.live);
        if can_wait { Route::AfterOutage } else { route }
    }

    fn has_usable_dir(&self) -> bool {
        self.snapshot_dir.is_some()
            && self.obstacles.as_ref().is_none_or(|obstacles| obstacles.snapshot_dir.is_none())
    }

    /// Returns true if only this machine can upload the plan's snapshot, and the run stops if that fails.
    pub fn must_upload_from_here(&self, plan: &Draft, desired: &Desired, observed: &Observed) -> bool {
        let route = self.route(plan, desired, observed);
        plan.steps.iter().any(Step::saves_snapshot)
            && matches!(route, Route::ThroughHere(fallback) if fallback != Fallback::KeepLocal)
            && !resumes_with_stopped_members(plan, desired, &observed.live)
    }

    /// Returns true if `--strict-snapshot` applies to this plan. Without `backup.image`, the upload needs this machine's
    /// credentials, which a workflow must not need for an ordinary scale-down. Every pipeline passes the flag, so it
    /// must not prolong an outage either.
    fn is_strict_for(&self, plan: &Draft, desired: &Desired, observed: &Observed) -> bool {
        self.is_strict
            && !restores_during_outage(plan, desired, observed)
            && (desired.stack.bucket_for_pods().is_some() || needs_lasting_snapshot(plan, desired, observed))
    }

    /// Returns true if a snapshot in the folder does not count as saved for this plan.
    fn is_snapshot_dir_too_short_lived(&self, plan: &Draft, desired: &Desired, observed: &Observed) -> bool {
        self.from == SnapshotDirOrigin::Default
            && self.lifetime.describe_end().is_some()
            && needs_lasting_snapshot(plan, desired, observed)
            && !resumes_with_stopped_members(plan, desired, &observed.live)
    }

    /// Adds the costs, warnings and blockers that follow from this destination.
    pub(super) fn check(&self, plan: &mut Draft, desired: &Desired, observed: &Observed, intent: &Intent) {
        if !plan.steps.iter().any(Step::saves_snapshot) {
            if self.obstacles.is_some() && !plan.steps.is_empty() && !intent.skip_snapshot {
                self.check_earlier_snapshot(plan, desired, observed, intent);
            }
            return;
        }
        let route = self.route(plan, desired, observed);
        if route == Route::Local {
            put_emptied_nodes_at_risk(plan);
        }
        if route == Route::Local
            && let Some(dir) = &self.snapshot_dir
            && self.is_snapshot_dir_too_short_lived(plan, desired, observed)
        {
            return self.refuse_short_lived_dir(plan, dir, intent);
        }
        if let Some(place) = self.describe(route, &desired.stack) {
            let message = format!("the snapshot will be saved to {place}");
            plan.warnings.push(WarningCode::SnapshotDestination.warning(message));
        }
        if let Some(obstacles) = &self.obstacles {
            self.block_on_obstacles(plan, route, obstacles);
        }
    }

    /// Blocks a run whose snapshot would be deleted with its folder. A plan that is only shown gets a warning instead,
    /// because another machine may apply it.
    fn refuse_short_lived_dir(&self, plan: &mut Draft, dir: &Path, intent: &Intent) {
        let reason = format!(
            "the snapshot would be saved only to `{}`, which {}",
            dir.display(),
            self.lifetime.describe_end().unwrap_or_default()
        );
        let keep = "set `backup.bucket` and `backup.image`, or choose a persistent folder with `--snapshot-dir` or \
             ESTACK_SNAPSHOT_DIR";
        if self.obstacles.is_none() {
            let message = format!("{reason}. A run on this machine is blocked unless you {keep}");
            return plan.warnings.push(WarningCode::SnapshotDestination.warning(message));
        }
        // A recovery restores the snapshot that it saves, so it cannot skip the snapshot.
        let help = if plan.resolved_intent.restore.as_ref().is_some_and(|restore| restore.is_recovery()) {
            keep.into()
        } else {
            let skip = command_without_snapshot(intent);
            message!("{keep}. To continue without a snapshot, run {skip}", keep, skip)
        };
        plan.blocked.push(Blocked::because(Code::NoSnapshot, reason, help));
    }

    /// Completes the sentence "the snapshot will be saved to". Returns `None` if there is no such place.
    fn describe(&self, route: Route, stack: &Stack) -> Option<String> {
        let dir = self.snapshot_dir.as_ref().map(|dir| dir.display());
        let fate = match self.lifetime.describe_end() {
            None => " on the machine that applies this plan".to_owned(),
            Some(end) => format!(", which {end}"),
        };
        let bucket = stack.backup.as_ref().map_or_default(|backup| backup.bucket.to_string());
        let local = if stack.may_keep_plain_snapshot(route) { "a local" } else { "an encrypted local" };
        Some(match (route, dir) {
            (Route::InsteadOfBucket, Some(dir)) => {
                format!("`{dir}`{fate}, because this stack only reads `{bucket}`")
            }
            (Route::AfterOutage, Some(dir)) => {
                format!("`{dir}`{fate}, and copied to `{bucket}` once the members are back")
            }
            (Route::Local, _) if let Lifetime::OnPvc(pvc) = &self.lifetime => format!("PVC `{pvc}`"),
            (Route::Local, _) if self.lifetime == Lifetime::HelmJob => {
                "the Job's pod, so it is deleted with the \
                Job. To keep it, set `tool.snapshots.size` or `backup.bucket`"
                    .to_owned()
            }
            (Route::ByPod(Fallback::KeepLocal) | Route::ThroughHere(Fallback::KeepLocal), Some(dir)) => {
                format!(
                    "`{bucket}`. If that fails, the run continues with {local} snapshot in \
                 `{dir}`{fate}. With `apply --strict-snapshot`, the run stops instead"
                )
            }
            (Route::ByPod(_) | Route::ThroughHere(_), _) => {
                format!("`{bucket}`. If that fails, the run stops")
            }
            (_, None) => return None,
            (_, Some(dir)) if self.lifetime == Lifetime::Persistent => format!("`{dir}`{fate}"),
            (_, Some(dir)) => format!(
                "`{dir}`{fate}: choose a persistent folder with `--snapshot-dir` or ESTACK_SNAPSHOT_DIR"
            ),
        })
    }

    /// Blocks a plan whose snapshot cannot be saved. The run would otherwise fail partway, and a `destroy` would already
    /// have disconnected the clients.
    fn block_on_obstacles(&self, plan: &mut Draft, route: Route, obstacles: &Obstacles) {
        let route = if plan.resolved_intent.end.is_some() { route.by_port_forward() } else { route };
        let dir_problem = match (&self.snapshot_dir, &obstacles.snapshot_dir) {
            (None, _) => Some("there is no folder to save the snapshot in".to_owned()),
            (Some(dir), Some(why)) => {
                Some(format!("the snapshot cannot be saved in `{}`: {why}", dir.display()))
            }
            (Some(_), None) => None,
        };
        if let Some(reason) = dir_problem
            && !matches!(route, Route::ByPod(_))
        {
            let help = "specify a writable directory with `--snapshot-dir` or ESTACK_SNAPSHOT_DIR";
            plan.blocked.push(Blocked::because(Code::NoSnapshot, reason, help));
        }
        if let Some(reason) = &obstacles.bucket
            && !matches!(route, Route::Local | Route::InsteadOfBucket)
        {
            let help = "to keep the snapshot on this machine instead, use `--snapshot-dir`";
            plan.blocked.push(Blocked::because(Code::NoSnapshot, reason, help));
        }
        if let Some(why) = &obstacles.upload {
            let reason = format!("this machine cannot upload the snapshot: {why}");
            let help = "give this machine access to the bucket, set `backup.image` so that a pod uploads the \
                 snapshot, or choose a persistent folder with `--snapshot-dir` or ESTACK_SNAPSHOT_DIR";
            plan.blocked.push(Blocked::because(Code::NoSnapshot, reason, help));
        }
    }

    /// Checks the snapshot of an earlier run, for a plan that relies on it and saves no other.
    fn check_earlier_snapshot(
        &self,
        plan: &mut Draft,
        desired: &Desired,
        observed: &Observed,
        intent: &Intent,
    ) {
        let live = &observed.live;
        let of_resumed_run = resumed_run(plan, live).and_then(|run| run.snapshot.as_ref());
        let Some(path) = plan.saved.as_ref().or(of_resumed_run).map(|saved| saved.path.clone()) else {
            return;
        };
        if !live.has_snapshot {
            if plan.is_applicable() && needs_lasting_snapshot(plan, desired, observed) {
                plan.warnings.push(WarningCode::SnapshotOfRunNotFound.warning(format!(
                    "the snapshot of the unfinished run was not found at `{path}`, and it is too late to \
                     save another"
                )));
            }
            return;
        }
        let is_in_snapshot_dir =
            self.snapshot_dir.as_ref().is_some_and(|dir| Path::new(&path).starts_with(dir));
        if is_in_snapshot_dir && self.is_snapshot_dir_too_short_lived(plan, desired, observed) {
            let reason =
                format!("the snapshot `{path}` {}", self.lifetime.describe_end().unwrap_or_default());
            let help = message!(
                "if that folder does last, name it with `--snapshot-dir` or \
                 ESTACK_SNAPSHOT_DIR. Otherwise copy the snapshot to persistent storage, and run {skip}",
                skip = command_without_snapshot(intent)
            );
            return plan.blocked.push(Blocked::because(Code::NoSnapshot, reason, help));
        }
        let is_unfinished = intent.unfinished_run(live).is_some();
        if !is_unfinished || Cloud::of(&path).is_some() || self.route(plan, desired, observed) == Route::Local
        {
            return;
        }
        let what = format!(
            "the snapshot of the unfinished run is not in the bucket. It was saved locally to `{path}`"
        );
        if self.is_strict_for(plan, desired, observed) && !resumes_with_stopped_members(plan, desired, live) {
            let help = "copy the snapshot to persistent storage, then resume without `--strict-snapshot`";
            plan.blocked.push(Blocked::because(Code::NoSnapshot, what, help));
        } else {
            plan.warnings.push(WarningCode::SnapshotNotInBucket.warning(what));
        }
    }
}

/// Returns true if the plan deletes data or changes etcd's version. Any other plan leaves the data on its PVCs, in a
/// format that the current version can read.
fn needs_lasting_snapshot(plan: &Draft, desired: &Desired, observed: &Observed) -> bool {
    let mut versions = Vec::from_iter(running_version(desired, &observed.live));
    if let Members::Read(etcd_state) = &observed.members {
        versions.extend(etcd_state.versions());
    }
    let has_other_version = !desired.later_versions.is_empty()
        || versions.iter().any(|version| *version != desired.stack.version);
    !plan.grants().deleted_pvcs().is_empty() || (has_other_version && plan.resolved_intent.end.is_none())
}

/// Returns true if the plan saves the members' data while they cannot serve clients, and leaves that data on its PVCs.
fn restores_during_outage(plan: &Draft, desired: &Desired, observed: &Observed) -> bool {
    let is_down = || plan.resolved_intent.is_rebuild() || !Roster::of(&desired.names, observed).has_quorum();
    plan.resolved_intent.restore.is_some() && plan.grants().deleted_pvcs().is_empty() && is_down()
}

/// Returns true if some member's data will be gone once its pod has stopped.
fn has_vanishing_data(desired: &Desired, live: &Live) -> bool {
    desired.names.data_in_pods || live.pvcs.found().into_iter().flatten().any(|pvc| pvc.terminating)
}

/// Returns true if the plan resumes a run that has already stopped the members. Blocking such a plan would only prolong
/// the outage.
fn resumes_with_stopped_members(plan: &Draft, desired: &Desired, live: &Live) -> bool {
    is_scaled_to_zero(desired, live) && resumed_run(plan, live).is_some()
}

fn command_without_snapshot(intent: &Intent) -> Command {
    Command::apply(Intent { skip_snapshot: true, ..intent.clone() })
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
    /// Rewrites the paths in the suggested restore commands as addresses that also work outside the Job.
    pub(super) fn show_addresses(&self, plan: &mut Draft) {
        for command in plan.advice_mut().flat_map(Message::commands_mut) {
            if let Some(rebuilt) = self.command_with_address(command) {
                *command = rebuilt;
            }
        }
    }

    /// Rebuilds a command so that it names its snapshot by address. Returns `None` unless the command restores a
    /// snapshot on this PVC.
    fn command_with_address(&self, command: &Command) -> Option<Command> {
        let mut intent = command.intent()?.clone();
        let Some(Restore::Snapshot { path, .. }) = &mut intent.restore else { return None };
        let on_pvc = Path::new(path).strip_prefix(&self.mount).ok()?;
        *path = format!("pvc://{}/{}", self.name, on_pvc.display());
        let rebuilt = if command.only_plans() { Command::plan(intent) } else { Command::apply(intent) };
        Some(if command.is_bare() { rebuilt.bare() } else { rebuilt })
    }

    /// Blocks a plan whose snapshot does not fit on this PVC. The usual advice, to choose another directory, does not
    /// apply in the chart's Jobs.
    pub(super) fn block_if_full(&self, plan: &mut Draft, members: &Members) {
        let Members::Read(etcd_state) = members else { return };
        let sizes = etcd_state.statuses.values().flatten().map(|status| status.db_size.unsigned_abs());
        let needed = match self.must_fit {
            Database::Smallest => sizes.min(),
            Database::Largest => sizes.max(),
        };
        let Some(needed) = needed else { return };
        if needed <= self.free || !plan.steps.iter().any(Step::saves_snapshot) {
            return;
        }
        let needed = Quantity::in_mebibytes(needed);
        let free = Quantity::in_whole_mebibytes(self.free);
        let pvc = &self.name;
        plan.blocked.push(Blocked::because(
            Code::NoSnapshot,
            format!("PVC `{pvc}` is full: the snapshot needs {needed}, but only {free} is free"),
            message!(
                "list its snapshots with {list}, delete some with {delete}, and upgrade again. If the PVC is \
                 too small even for one snapshot, set `backup.bucket` or `backup.claim`",
                list = Command::tool("backups"),
                delete = Command::tool("backups").args(["--delete", "NAME"]),
            ),
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_snapshots_on_the_chart_pvc_get_an_address() {
        let pvc =
            ChartPvc { name: "snaps".into(), mount: "/mnt".into(), free: 0, must_fit: Database::Largest };
        let shown = |command: Command| Some(Message::from(pvc.command_with_address(&command)?).text());
        assert_eq!(
            shown(Command::restore("/mnt/a/b c.db")).unwrap(),
            "`etcdctl-stack apply FILE --restore 'pvc://snaps/a/b c.db'`"
        );
        assert_eq!(
            shown(Command::restore("/mnt/a.db").bare()).unwrap(),
            "etcdctl-stack apply FILE --restore pvc://snaps/a.db"
        );
        assert_eq!(shown(Command::restore("/mnt2/a.db")), None);
        assert_eq!(shown(Command::recover()), None);
    }
}
