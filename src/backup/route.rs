//! Decides where a new snapshot is stored, and whether a pod or this machine transfers it. A plan prints this
//! route, and the run follows it.

mod detour;

use std::{io, path::Path};

use rustix::fs::{Access, access};

use crate::{
    plan::{Blocked, Code, Plan, Step},
    stack::Stack,
};

pub use detour::{Carrier, Detour};

/// How a snapshot gets from a member to its destination.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    /// The snapshot is saved in the local directory.
    Folder,
    /// A pod transfers the snapshot from the member to the bucket.
    ByPod(Fallback),
    /// The snapshot is saved locally, and then copied to the bucket by a [`Detour`].
    ThroughHere(Fallback),
    /// The snapshot is saved locally, and then this machine moves it to the bucket.
    Uploaded,
}

/// What happens if a pod cannot store the snapshot. A run tries a [`Detour`] before it falls back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fallback {
    /// The snapshot stays in the folder.
    Folder,
    /// This machine uploads the snapshot.
    Upload,
    /// The run stops.
    Stop,
    /// The run stops, because keeping the snapshot only locally would need an allowance. See [`Risk`].
    StopAtRisk,
}

/// Who saves a snapshot.
#[derive(Clone, Copy, Debug)]
pub enum Saver {
    /// The `backup` command.
    Backup(FolderFrom),
    /// A run that the user started.
    Run(FolderFrom, Risk),
    /// A guard. Its pod can reach the bucket, and its local directory is ephemeral.
    Guard,
}

/// How the snapshot directory was configured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FolderFrom {
    /// `--snapshot-dir`, or a program that uses the library.
    Argument,
    /// `ESTACK_SNAPSHOT_DIR`.
    Variable,
    /// No directory was specified.
    Default,
}

impl FolderFrom {
    /// Classifies the directory that a library caller passed, if any.
    pub fn from_library_setting(folder: Option<&Path>) -> Self {
        if folder.is_some() { FolderFrom::Argument } else { FolderFrom::Default }
    }
}

/// Whether keeping the snapshot out of the bucket risks data loss, and whether the user has allowed that risk. Data can
/// be lost when an autoscaler removes nodes with local volumes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Risk {
    None,
    Allowed,
    NotAllowed,
}

impl Risk {
    /// Assesses the risk. `is_allowed` is called with a variant of the plan that saves its snapshot locally.
    pub fn of(plan: &Plan, is_allowed: impl FnOnce(&Plan) -> bool) -> Self {
        if !plan.relies_on_bucket() {
            return Risk::None;
        }
        let mut in_folder = plan.clone();
        in_folder.update_costs_for_local_snapshot();
        if is_allowed(&in_folder) { Risk::Allowed } else { Risk::NotAllowed }
    }
}

impl Route {
    /// Chooses the route.
    pub fn of(stack: &Stack, saver: Saver) -> Self {
        use FolderFrom::{Argument, Variable};
        let has_pods = stack.bucket_for_pods().is_some();
        match saver {
            Saver::Guard => Route::Uploaded,
            // `ESTACK_SNAPSHOT_DIR` overrides the bucket for a run, but not for `backup`.
            Saver::Backup(Argument) | Saver::Run(Argument | Variable, Risk::None | Risk::Allowed) => {
                Route::Folder
            }
            Saver::Backup(_) if has_pods => Route::ByPod(Fallback::Upload),
            Saver::Backup(_) if stack.backup.is_some() => Route::Uploaded,
            Saver::Run(_, Risk::None) if has_pods => Route::ByPod(Fallback::Folder),
            Saver::Run(..) if has_pods => Route::ByPod(Fallback::StopAtRisk),
            Saver::Backup(_) | Saver::Run(..) => Route::Folder,
        }
    }

    /// Applies `--strict-snapshot`, which stops the run instead of falling back to the local directory.
    pub fn strict_if(self, is_strict: bool) -> Self {
        if is_strict && self == Route::ByPod(Fallback::Folder) { Route::ByPod(Fallback::Stop) } else { self }
    }

    /// Blocks a plan that needs to save a snapshot locally but has no writable directory. The run would otherwise
    /// fail partway, and a `destroy` would already have disconnected the clients.
    pub(crate) fn block_if_folder_unwritable(self, plan: &Plan, folder: Option<&Path>) -> Option<Blocked> {
        let route = if plan.intended.end.is_some() { self.by_port_forward() } else { self };
        if matches!(route, Route::ByPod(_)) || !plan.steps.iter().any(Step::saves_snapshot) {
            return None;
        }
        let reason = match folder {
            Some(folder) => {
                format!(
                    "the snapshot cannot be saved in `{}`: {}",
                    folder.display(),
                    require_writable(folder).err()?
                )
            }
            None => "there is no folder to save the snapshot in".to_owned(),
        };
        let help = "specify a writable directory with `--snapshot-dir` or ESTACK_SNAPSHOT_DIR";
        Some(Blocked::because(Code::NoSnapshot, reason, help))
    }

    /// Adapts the route for members that no pod can reach, as during a `destroy`.
    pub fn by_port_forward(self) -> Self {
        if let Route::ByPod(fallback) = self { Route::ThroughHere(fallback) } else { self }
    }
}

/// Fails unless a folder can be written, or created.
fn require_writable(folder: &Path) -> io::Result<()> {
    let nearest_existing = folder.ancestors().find(|ancestor| ancestor.exists()).unwrap_or(Path::new("."));
    Ok(access(nearest_existing.join("."), Access::WRITE_OK)?)
}

#[cfg(test)]
mod tests {
    use super::{
        FolderFrom::{Argument, Default, Variable},
        Route::{ByPod, Folder, ThroughHere, Uploaded},
        *,
    };

    #[test]
    fn snapshot_route_depends_on_the_caller_and_the_backup_settings() {
        let bucket = "[backup]\nbucket = \"s3://backups\"\n";
        let stacks = ["", bucket, &format!("{bucket}image = \"tool:1\"\nsecret = \"keys\"")].map(|rest| {
            let text = format!("[stack]\nname = \"a\"\nnamespace = \"b\"\n{rest}");
            crate::stack::parse_and_check("a.toml", &text).unwrap().stack
        });
        // The three routes are for a stack with no bucket, with a bucket, and with both a bucket and a pod image.
        for (saver, routes) in [
            (Saver::Backup(Argument), [Folder; 3]),
            (Saver::Backup(Variable), [Folder, Uploaded, ByPod(Fallback::Upload)]),
            (Saver::Run(Variable, Risk::None), [Folder; 3]),
            (Saver::Run(Default, Risk::None), [Folder, Folder, ByPod(Fallback::Folder)]),
            (Saver::Run(Default, Risk::Allowed), [Folder, Folder, ByPod(Fallback::StopAtRisk)]),
            (Saver::Run(Argument, Risk::Allowed), [Folder; 3]),
            // A library caller has set a directory, but has not allowed the risk of saving there.
            (Saver::Run(Argument, Risk::NotAllowed), [Folder, Folder, ByPod(Fallback::StopAtRisk)]),
            (Saver::Guard, [Uploaded; 3]),
        ] {
            assert_eq!(stacks.each_ref().map(|stack| Route::of(stack, saver)), routes, "{saver:?}");
        }
        let strict =
            [ByPod(Fallback::Folder), ByPod(Fallback::StopAtRisk), Folder].map(|route| route.strict_if(true));
        assert_eq!(strict, [ByPod(Fallback::Stop), ByPod(Fallback::StopAtRisk), Folder]);
        let cut_off = [ByPod(Fallback::Stop), Uploaded].map(Route::by_port_forward);
        assert_eq!(cut_off, [ThroughHere(Fallback::Stop), Uploaded]);
    }
}
