//! Finds out where a run on this machine would save its snapshot, and what could keep it from doing so.

use std::{env, io, path::Path, time::Duration};

use rustix::fs::{Access, access};

use super::lifetime::lifetime_of;
use crate::{
    backup::{bucket::require_safe_for_snapshots, snapshot::partial, store},
    cli::arguments::snapshot_dir::{choose_snapshot_dir, snapshot_dir_origin},
    plan::destination::{ChartPvc, Database, Destination, Obstacles},
    stack::Stack,
};

/// The variable in which the chart names the PVC that is mounted at the snapshot directory.
const CHART_PVC_VARIABLE: &str = "ESTACK_SNAPSHOT_PVC";
/// How long to wait for the bucket before a run. This leaves time to obtain credentials from a cloud's token service.
const BUCKET_TIMEOUT: Duration = Duration::from_secs(30);

/// Returns the destination for a plan that is only shown. Nothing is checked, because another machine may apply the
/// plan. `snapshot_dir` and `is_strict` are the values of `--snapshot-dir` and `--strict-snapshot`.
pub fn for_preview(snapshot_dir: Option<&Path>, is_strict: bool) -> Destination {
    let dir = choose_snapshot_dir(snapshot_dir);
    let from = snapshot_dir_origin(snapshot_dir);
    let lifetime = dir.as_deref().map_or_default(|dir| lifetime_of(dir, from));
    Destination { snapshot_dir: dir, from, lifetime, is_strict, obstacles: None }
}

/// Returns the destination for a run on this machine. `upload_error` is the error of [`require_bucket_access`].
pub fn for_run(
    stack: &Stack,
    snapshot_dir: Option<&Path>,
    is_strict: bool,
    upload_error: Option<String>,
) -> Destination {
    let destination = for_preview(snapshot_dir, is_strict);
    let dir_error = destination.snapshot_dir.as_deref().and_then(|dir| require_writable(dir).err());
    let bucket_error = stack.backup.as_ref().and_then(|backup| require_safe_for_snapshots(backup).err());
    let obstacles = Obstacles {
        snapshot_dir: dir_error.map(|error| error.to_string()),
        bucket: bucket_error.map(|error| error.to_string()),
        upload: upload_error,
    };
    Destination { obstacles: Some(obstacles), ..destination }
}

/// Fails if the stack's bucket refuses this machine or does not respond. Writes nothing, so an upload can still fail.
pub async fn require_bucket_access(stack: &Stack) -> Result<(), String> {
    let Some(backup) = &stack.backup else { return Ok(()) };
    let request = async { store::open_bucket_directly(backup)?.size(&backup.bucket.below("hello")).await };
    match tokio::time::timeout(BUCKET_TIMEOUT, Box::pin(request)).await {
        Ok(response) => response.map(drop).map_err(|error| error.to_string()),
        Err(_) => Err(format!("`{}` did not respond within {} s", backup.bucket, BUCKET_TIMEOUT.as_secs())),
    }
}

/// Returns the PVC for snapshots, or `None` outside the Helm chart's Jobs or if its free space is unknown.
pub fn chart_pvc(must_fit: Database) -> Option<ChartPvc> {
    let name = env::var(CHART_PVC_VARIABLE).ok()?;
    let mount = choose_snapshot_dir(None)?;
    Some(ChartPvc { name, free: partial::room_in(&mount)?, mount, must_fit })
}

/// Fails unless a folder can be written, or created.
fn require_writable(dir: &Path) -> io::Result<()> {
    let nearest_existing = dir.ancestors().find(|ancestor| ancestor.exists()).unwrap_or(Path::new("."));
    Ok(access(nearest_existing.join("."), Access::WRITE_OK)?)
}
