//! Where a new snapshot goes, and who takes it there. A plan prints its route, and the run follows it.

mod detour;

use std::{io, path::Path};

use rustix::fs::{Access, access};

use crate::{
    plan::{Blocked, Code, Plan, Step},
    stack::Stack,
};

pub use detour::{Carrier, Detour};

/// The way of a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    /// To the folder on this machine.
    Folder,
    /// A pod takes it from the member to the bucket.
    ByPod(Fallback),
    /// To the folder, which keeps a copy, and from there on a [`Detour`] to the bucket.
    ThroughHere(Fallback),
    /// To the folder, and this machine moves it on to the bucket.
    Uploaded,
}

/// What happens if that pod cannot run. A run tries a [`Detour`] first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fallback {
    /// The snapshot stays in the folder.
    Folder,
    /// This machine uploads the snapshot.
    Upload,
    /// The run stops.
    Stop,
    /// The run stops, because the folder would need an allowance: see [`Risk`].
    StopAtRisk,
}

/// Who saves a snapshot.
#[derive(Clone, Copy, Debug)]
pub enum Saver {
    /// The `backup` command.
    Backup(FolderFrom),
    /// A person's run.
    Run(FolderFrom, Risk),
    /// A guard. Its pod can reach the bucket, and its folder does not last.
    Guard,
}

/// Who has chosen the folder for snapshots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FolderFrom {
    /// `--snapshot-dir`, or a program that uses the library.
    Argument,
    /// `ESTACK_SNAPSHOT_DIR`.
    Variable,
    /// Nobody.
    Default,
}

impl FolderFrom {
    /// For the setting of a program that uses the library.
    pub fn setting(folder: Option<&Path>) -> Self {
        if folder.is_some() { FolderFrom::Argument } else { FolderFrom::Default }
    }
}

/// What a plan risks if its snapshot is not in the bucket: an autoscaler may take local volumes away.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Risk {
    None,
    Allowed,
    NotAllowed,
}

impl Risk {
    /// `is_allowed` judges the plan as it would be with its snapshot in a folder.
    pub fn of(plan: &Plan, is_allowed: impl FnOnce(&Plan) -> bool) -> Self {
        if !plan.relies_on_bucket() {
            return Risk::None;
        }
        let mut in_folder = plan.clone();
        in_folder.saves_to_folder();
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
            // The variable takes the place of the bucket in a run, but not for `backup`.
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

    /// The same route for `--strict-snapshot`, if that is given.
    pub fn strict_if(self, is_strict: bool) -> Self {
        if is_strict && self == Route::ByPod(Fallback::Folder) { Route::ByPod(Fallback::Stop) } else { self }
    }

    /// Why a plan that saves a snapshot on this route may not begin: it would stop part way, and a `destroy` only
    /// after it has shut clients out.
    pub(crate) fn refusal(self, plan: &Plan, folder: Option<&Path>) -> Option<Blocked> {
        let route = if plan.intended.end.is_some() { self.by_port_forward() } else { self };
        if matches!(route, Route::ByPod(_)) || !plan.steps.iter().any(Step::saves_snapshot) {
            return None;
        }
        let reason = match folder {
            Some(folder) => {
                format!("the snapshot cannot be saved in `{}`: {}", folder.display(), writable(folder).err()?)
            }
            None => "there is no folder to save the snapshot in".to_owned(),
        };
        let help = "name a folder that can be written, with `--snapshot-dir` or ESTACK_SNAPSHOT_DIR";
        Some(Blocked::because(Code::NoSnapshot, reason, help))
    }

    /// The route from a member that no pod can reach, as before its stack is destroyed.
    pub fn by_port_forward(self) -> Self {
        if let Route::ByPod(fallback) = self { Route::ThroughHere(fallback) } else { self }
    }
}

/// Fails unless a folder can be written, or created.
fn writable(folder: &Path) -> io::Result<()> {
    let there = folder.ancestors().find(|one| one.exists()).unwrap_or(Path::new("."));
    Ok(access(there.join("."), Access::WRITE_OK)?)
}

#[cfg(test)]
mod tests {
    use super::{
        FolderFrom::{Argument, Default, Variable},
        Route::{ByPod, Folder, ThroughHere, Uploaded},
        *,
    };

    #[test]
    fn the_route_depends_on_who_saves_and_on_what_the_stack_has() {
        let bucket = "[backup]\nbucket = \"s3://backups\"\n";
        let stacks = ["", bucket, &format!("{bucket}image = \"tool:1\"\nsecret = \"keys\"")].map(|rest| {
            let text = format!("[stack]\nname = \"a\"\nnamespace = \"b\"\n{rest}");
            crate::stack::parse_and_check("a.toml", &text).unwrap().stack
        });
        // Without a bucket, with one, and with an image for pods as well.
        for (saver, routes) in [
            (Saver::Backup(Argument), [Folder; 3]),
            (Saver::Backup(Variable), [Folder, Uploaded, ByPod(Fallback::Upload)]),
            (Saver::Run(Variable, Risk::None), [Folder; 3]),
            (Saver::Run(Default, Risk::None), [Folder, Folder, ByPod(Fallback::Folder)]),
            (Saver::Run(Default, Risk::Allowed), [Folder, Folder, ByPod(Fallback::StopAtRisk)]),
            (Saver::Run(Argument, Risk::Allowed), [Folder; 3]),
            // A program has set a folder, but not the allowance that the folder would need.
            (Saver::Run(Argument, Risk::NotAllowed), [Folder, Folder, ByPod(Fallback::StopAtRisk)]),
            (Saver::Guard, [Uploaded; 3]),
        ] {
            assert_eq!(stacks.each_ref().map(|stack| Route::of(stack, saver)), routes, "{saver:?}");
        }
        let strict =
            [ByPod(Fallback::Folder), ByPod(Fallback::StopAtRisk), Folder].map(|it| it.strict_if(true));
        assert_eq!(strict, [ByPod(Fallback::Stop), ByPod(Fallback::StopAtRisk), Folder]);
        let cut_off = [ByPod(Fallback::Stop), Uploaded].map(Route::by_port_forward);
        assert_eq!(cut_off, [ThroughHere(Fallback::Stop), Uploaded]);
    }
}
