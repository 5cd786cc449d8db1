//! Where snapshots are saved, and what a reviewer should know about that folder.

use std::{
    env,
    path::{Path, PathBuf},
};

use crate::{
    backup::{
        bucket::Described,
        snapshot::Kept,
        store::{self, Location, Store},
    },
    cli::{
        arguments::{
            restored,
            snapshot_folder::{VARIABLE, folder, is_named},
        },
        exit::Exit,
        terminal::{output::Output, transfers::shown},
    },
    plan::{Plan, Restore, Step},
    stack::Stack,
};

/// What `--restore` takes for the newest proven snapshot.
const LATEST: &str = "latest";

/// Adds to a plan where its snapshot will be saved, and whether that folder is kept.
pub fn announce(plan: &mut Plan, stack: &Stack, given: Option<&Path>) {
    if !plan.steps.iter().any(Step::saves_snapshot) {
        return;
    }
    if is_named(given) {
        plan.saves_to_folder();
    }
    let in_folder = folder(given).map(|folder| {
        let fate = why_not_kept(&folder, &env::temp_dir(), crate::cli::automated() && !is_named(given));
        (folder.display().to_string(), fate)
    });
    let to = match (stack.bucket_for_pods().filter(|_| !is_named(given)), in_folder) {
        (None, None) => return,
        (Some(bucket), None) => format!("`{bucket}` by a pod"),
        (Some(bucket), _) if plan.relies_on_bucket() => format!("`{bucket}` by a pod"),
        (Some(bucket), Some((folder, fate))) => {
            let fate =
                fate.map_or(" on the machine that applies this plan".to_owned(), |fate| format!(", {fate}"));
            format!("`{bucket}` by a pod; if that pod cannot run, to `{folder}`{fate}")
        }
        (None, Some((folder, None))) => format!("`{folder}` on the machine that applies this plan"),
        (None, Some((folder, Some(fate)))) => {
            format!("`{folder}`, {fate}: choose a folder that is kept, with `--snapshot-dir` or {VARIABLE}")
        }
    };
    plan.warnings.push(format!("the snapshot will be saved to {to}"));
}

/// Finds the newest proven snapshot. One in a bucket stays there if a pod can read it; otherwise it is
/// copied to the folder for snapshots, where a later run finds it.
pub async fn fetched(
    typed: Restore,
    stack: &Stack,
    folder: Option<&Path>,
    output: &Output,
) -> Result<Restore, Exit> {
    let mut name = match &typed {
        Restore::Snapshot { path, sha256, .. } if sha256.is_empty() => path.clone(),
        _ => return Ok(typed),
    };
    if name == LATEST {
        // With a bucket, the folder is only where the copy goes.
        let (all, place) = all(stack, folder.filter(|_| stack.backup.is_none()), output).await?;
        name = store::latest(&all, &place).map_err(|what| {
            output.error(&what, Some("`etcdctl-stack backups FILE` lists them all: name the one to restore"))
        })?;
    }
    let location = Location::named(&name).map_err(|error| failed(&error, output))?;
    if let Some(address) = location.for_pods(stack).filter(|_| !is_named(folder)) {
        let Described { sha256, bytes, contents } =
            store::describe(address, stack).await.map_err(|error| failed(&error, output))?;
        return Ok(Restore::Snapshot { path: address.to_string(), sha256, bytes, contents });
    }
    let folder = required_folder(folder, output)?;
    let copy = shown(location.fetch(stack, &folder), output).await;
    let copy = copy.map_err(|error| failed(&error, output))?;
    restored(&copy.display().to_string()).map_err(|error| output.error(&error, None))
}

/// Why a folder will not be kept.
fn why_not_kept(folder: &Path, temporary: &Path, of_a_runner: bool) -> Option<&'static str> {
    match folder.starts_with(temporary) {
        true => Some("a temporary folder"),
        false => of_a_runner.then_some("which is deleted together with this CI runner"),
    }
}

/// The folder that was typed, or else the stack file's bucket, or else the usual folder.
pub fn store<'a>(stack: &'a Stack, given: Option<&Path>, output: &Output) -> Result<Store<'a>, Exit> {
    match Store::in_bucket(stack).filter(|_| given.is_none()) {
        Some(store) => Ok(store),
        None => Ok(Store::in_folder(stack, required_folder(given, output)?)),
    }
}

/// The snapshots of a stack, the newest first, and where they are.
pub async fn all(stack: &Stack, given: Option<&Path>, output: &Output) -> Result<(Vec<Kept>, String), Exit> {
    let store = store(stack, given, output)?;
    Ok((store.list().await.map_err(|error| failed(&error, output))?, store.place().to_string()))
}

/// Says why a store cannot be used.
pub fn failed(error: &store::Error, output: &Output) -> Exit {
    output.error(&error.to_string(), error.help().as_deref())
}

/// The folder for snapshots.
pub fn required_folder(given: Option<&Path>, output: &Output) -> Result<PathBuf, Exit> {
    let help = "choose one with --snapshot-dir";
    folder(given).ok_or_else(|| output.error("there is no home directory to save snapshots in", Some(help)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_that_is_not_kept_is_pointed_out() {
        let why_not_kept =
            |folder: &str, of_a_runner| why_not_kept(Path::new(folder), Path::new("/tmp"), of_a_runner);
        let runner = Some("which is deleted together with this CI runner");
        assert_eq!([why_not_kept("/root/state", true), why_not_kept("/backups", false)], [runner, None]);
        assert_eq!(
            [why_not_kept("/tmp/x", true), why_not_kept("/tmp/x", false)],
            [Some("a temporary folder"); 2]
        );
    }
}
