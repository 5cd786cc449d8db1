//! Where snapshots are saved, and what a reviewer should know about that folder.

use std::{
    env,
    ffi::OsString,
    fs,
    path::{self, Path, PathBuf},
};

use super::{arguments::Folder, bucket, exit::Exit, output::Output, stacks::Loaded};
use crate::{
    backup::snapshot::{self, Kept, Place},
    plan::{Action, Plan, Restore, SnapshotFile, Step},
    stack::Address,
    value::member::Contents,
};

/// The variable that names the folder for a whole pipeline.
pub const VARIABLE: &str = "ESTACK_SNAPSHOT_DIR";

/// What `--restore` takes for the newest proven snapshot.
const LATEST: &str = "latest";

/// The folder that was given, by flag or variable, or else the default one.
pub fn folder(given: Option<&Path>) -> Option<PathBuf> {
    given.map(Path::to_owned).or_else(chosen).or_else(default_folder)
}

fn chosen() -> Option<PathBuf> {
    env::var_os(VARIABLE).filter(|folder| !folder.is_empty()).map(PathBuf::from)
}

/// Adds to a plan where its snapshot will be saved, and whether that folder is kept.
pub fn announce(plan: &mut Plan, given: Option<&Path>) {
    if !plan.steps.iter().any(Step::saves_snapshot) {
        return;
    }
    let Some(folder) = folder(given) else { return };
    let was_chosen = given.is_some() || chosen().is_some();
    let fate = fate(&folder, &env::temp_dir(), super::automated() && !was_chosen);
    let folder = folder.display();
    plan.warnings.push(match fate {
        None => format!("the snapshot will be saved to `{folder}` on the machine that applies this plan"),
        Some(fate) => format!(
            "the snapshot will be saved to `{folder}`, {fate}: choose a folder that is kept, with `--snapshot-dir` or \
             {VARIABLE}"
        ),
    });
}

/// The data that `--restore` names. A file is read and verified at once, so that nothing begins
/// with a damaged one.
pub fn restored(typed: &str) -> Result<Restore, String> {
    if typed == "previous" {
        return Ok(Restore::Previous);
    }
    if typed == LATEST || typed.starts_with("s3://") {
        // Not on this machine yet: `fetched` gets it once the stack is known.
        return Ok(Restore::Snapshot {
            path: typed.to_owned(),
            sha256: String::new(),
            bytes: 0,
            contents: Contents::default(),
        });
    }
    let path = path::absolute(typed).map_err(|error| error.to_string())?;
    let sha256 = snapshot::sha256(&path).map_err(|error| error.to_string())?;
    let bytes = fs::metadata(&path).map_err(|error| error.to_string())?.len();
    Ok(Restore::Snapshot {
        path: path.display().to_string(),
        sha256,
        bytes,
        contents: snapshot::contents(&path),
    })
}

/// Finds the newest proven snapshot, and copies one that is in a bucket to the folder for
/// snapshots, where a later run finds it.
pub async fn fetched(
    typed: Restore,
    loaded: &Loaded,
    folder: Option<&Path>,
    output: &Output,
) -> Result<Restore, Exit> {
    let mut path = match &typed {
        Restore::Snapshot { path, sha256, .. } if sha256.is_empty() => path.clone(),
        _ => return Ok(typed),
    };
    if path == LATEST {
        // With a bucket, the folder is only where the copy goes.
        let snapshot_dir = folder.filter(|_| loaded.checked.stack.backup.is_none()).map(Path::to_owned);
        let (all, place) = self::all(loaded, &Folder { snapshot_dir }, output).await?;
        path = latest(&all, &place).map_err(|what| {
            output.error(&what, Some("`etcdctl-stack backups FILE` lists them all: name the one to restore"))
        })?;
    }
    if path.starts_with("s3://") {
        let address =
            path.parse().map_err(|error: String| output.error(&format!("`{path}` {error}"), None))?;
        let folder = Folder { snapshot_dir: folder.map(Path::to_owned) };
        let folder = required_folder(&folder, output)?;
        let copied = bucket::fetch(&address, &loaded.checked.stack, folder, output).await?;
        path = copied.display().to_string();
    }
    restored(&path).map_err(|error| output.error(&error, None))
}

/// The newest proven snapshot. Not if there are some of several clusters with this name: the newest
/// may be of an empty one that took the place of the one that was lost.
fn latest(all: &[Kept], place: &str) -> Result<String, String> {
    let mut newer = all.iter().take_while(|one| one.proven_at.is_none());
    if let Some(why) = newer.find_map(|one| one.unreadable.as_ref()) {
        return Err(format!("cannot tell which proven snapshot is the latest: {why}"));
    }
    let mut newest: Vec<&Kept> = Vec::new();
    for one in all.iter().filter(|one| one.proven_at.is_some()) {
        // With a fixed `cluster.token` all have the same ID, but within one cluster revisions only grow.
        if newest.iter().all(|newer| newer.cluster_id != one.cluster_id || newer.revision < one.revision) {
            newest.push(one);
        }
    }
    match newest.as_slice() {
        [] => Err(format!("there is no proven snapshot of this stack in `{place}`")),
        [one] => Ok(one.path.display().to_string()),
        several => {
            let names: Vec<String> = several.iter().map(|one| one.path.display().to_string()).collect();
            Err(format!(
                "there are snapshots of {} clusters; the newest of each: {}",
                several.len(),
                names.join(", ")
            ))
        }
    }
}

/// The first snapshot that a plan restores, and that this machine does not have. All members
/// would stop for nothing.
pub fn missing(plan: &Plan) -> Option<&str> {
    let restored = plan.steps.iter().flat_map(|step| &step.actions).filter_map(|action| match action {
        Action::Restore { snapshot, .. } => snapshot.as_ref(),
        _ => None,
    });
    let is_missing = |file: &&SnapshotFile| !snapshot::is_there(Path::new(&file.path), &file.sha256);
    restored.into_iter().find(is_missing).map(|file| file.path.as_str())
}

/// Why a folder will not be kept.
fn fate(folder: &Path, temporary: &Path, of_a_runner: bool) -> Option<&'static str> {
    match folder.starts_with(temporary) {
        true => Some("a temporary folder"),
        false => of_a_runner.then_some("which is deleted together with this CI runner"),
    }
}

/// The folder below the user's state: `$XDG_STATE_HOME`, else `~/.local/state`.
/// None where there is no home.
fn default_folder() -> Option<PathBuf> {
    below(env::var_os("XDG_STATE_HOME"), env::home_dir())
}

/// A relative path counts as none, and so does an empty one.
/// <https://specifications.freedesktop.org/basedir-spec/latest/>
fn below(state: Option<OsString>, home: Option<PathBuf>) -> Option<PathBuf> {
    let absolute = |path: &PathBuf| path.is_absolute();
    let state = state.map(PathBuf::from).filter(absolute);
    let state = state.or_else(|| Some(home.filter(absolute)?.join(".local/state")))?;
    Some(state.join("etcdctl-stack/snapshots"))
}

/// The snapshots of a stack, the newest first, and where they are.
pub async fn all(loaded: &Loaded, given: &Folder, output: &Output) -> Result<(Vec<Kept>, String), Exit> {
    let names = loaded.names();
    if let Some(below) = bucket_of(loaded, given) {
        let bucket = bucket::open(below, &loaded.checked.stack, output)?;
        let all = bucket.kept(below, &names.namespace, &names.stack).await;
        return Ok((all.map_err(|error| bucket::failed(&error, output))?, below.to_string()));
    }
    let folder = required_folder(given, output)?;
    let place = Place { folder: &folder, namespace: &names.namespace, stack: &names.stack };
    let what = |error| format!("cannot read the folder `{}`: {error}", folder.display());
    let all = snapshot::kept(place).map_err(|error| output.error(&what(error), None))?;
    Ok((all, folder.display().to_string()))
}

/// The bucket that the stack file names, unless a folder was typed.
pub fn bucket_of<'a>(loaded: &'a Loaded, given: &Folder) -> Option<&'a Address> {
    let backup = loaded.checked.stack.backup.as_ref();
    backup.filter(|_| given.snapshot_dir.is_none()).map(|backup| &backup.bucket)
}

/// The folder for snapshots.
pub fn required_folder(given: &Folder, output: &Output) -> Result<PathBuf, Exit> {
    let help = "choose one with --snapshot-dir";
    folder(given.snapshot_dir.as_deref())
        .ok_or_else(|| output.error("there is no home directory to save snapshots in", Some(help)))
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;

    #[test]
    fn a_folder_that_is_not_kept_is_pointed_out() {
        let fate = |folder: &str, of_a_runner| fate(Path::new(folder), Path::new("/tmp"), of_a_runner);
        let runner = Some("which is deleted together with this CI runner");
        assert_eq!([fate("/root/state", true), fate("/backups", false)], [runner, None]);
        assert_eq!([fate("/tmp/x", true), fate("/tmp/x", false)], [Some("a temporary folder"); 2]);
    }

    #[test]
    fn the_latest_snapshot_is_only_one_if_all_are_of_one_cluster() {
        let kept = |cluster_id: &str, name: &str, is_proven: bool| Kept {
            unreadable: None,
            path: name.into(),
            saved_at: Timestamp::UNIX_EPOCH,
            revision: 1,
            cluster_id: cluster_id.to_owned(),
            bytes: 1,
            proven_at: is_proven.then_some(Timestamp::UNIX_EPOCH),
        };
        let mut all = vec![kept("a", "new", false), kept("a", "proven", true), kept("a", "old", true)];
        assert_eq!(latest(&all, "here"), Ok("proven".to_owned()));
        let before_the_loss = Kept { revision: 9000, ..kept("a", "full", true) };
        assert!(
            latest(&[kept("a", "empty", true), before_the_loss], "here")
                .unwrap_err()
                .ends_with("empty, full")
        );
        all.push(kept("b", "another", true));
        let several = latest(&all, "here").unwrap_err();
        assert!(several.contains("of 2 clusters") && several.ends_with("proven, another"), "{several}");
        assert!(latest(&all[..1], "here").unwrap_err().contains("no proven snapshot"));
        all[0].unreadable = Some("AccessDenied".to_owned());
        assert!(latest(&all[..2], "here").unwrap_err().ends_with("AccessDenied"));
    }

    #[test]
    fn a_relative_state_folder_is_ignored() {
        let folder = |state: Option<&str>, home: Option<&str>| {
            let folder = below(state.map(OsString::from), home.map(PathBuf::from));
            folder.map(|folder| folder.display().to_string())
        };
        let home = Some("/home/ann/.local/state/etcdctl-stack/snapshots".to_owned());
        let table = [
            (folder(Some("/state"), Some("/home/ann")), Some("/state/etcdctl-stack/snapshots".to_owned())),
            (folder(None, Some("/home/ann")), home.clone()),
            (folder(Some(""), Some("/home/ann")), home.clone()),
            (folder(Some("state"), Some("/home/ann")), home),
            (folder(None, None), None),
            (folder(Some("state"), Some("")), None),
        ];
        for (is, wanted) in table {
            assert_eq!(is, wanted);
        }
    }
}
