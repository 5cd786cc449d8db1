//! Finds what `--restore` names, once the stack is known: `latest`, an address, or a point.

use std::path::{self, Path};

use super::snapshots::{self, failed, required_folder};
use crate::{
    backup::{
        bucket::Described,
        log::{build, recipe, timeline::choose},
        route::FolderFrom,
        snapshot,
        store::{self, Location},
    },
    cli::{
        arguments::{self, LATEST, snapshot_folder::folder_from, with_point},
        exit::Exit,
        terminal::{output::Output, transfers::shown},
    },
    plan::{Intent, Restore},
    stack::{Stack, StorageKind},
    value::point::Point,
};

/// Looks for snapshots and points of a stack.
pub struct Finder<'a> {
    pub stack: &'a Stack,
    /// The value of `--snapshot-dir`.
    pub folder: Option<&'a Path>,
    pub output: &'a Output,
    /// What a reviewer should know about what was found.
    pub notes: Vec<String>,
}

impl<'a> Finder<'a> {
    pub fn new(stack: &'a Stack, folder: Option<&'a Path>, output: &'a Output) -> Self {
        Finder { stack, folder, output, notes: Vec::new() }
    }

    /// Replaces what was typed by what it means now, and returns the notes. A snapshot in a bucket stays there
    /// if a pod can read it; otherwise it is copied to the folder for snapshots, where a later run finds it.
    pub async fn resolve(mut self, intent: &mut Intent) -> Result<Vec<String>, Exit> {
        let name = match &intent.restore {
            Some(Restore::Snapshot { path, sha256, .. }) if sha256.is_empty() => path.clone(),
            _ => return Ok(Vec::new()),
        };
        let (stack, output) = (self.stack, self.output);
        // Whether etcd still has a revision only shows once it is asked.
        let is_of_keys = intent.prefix.is_some() || stack.storage.kind != StorageKind::Volume;
        if let (Ok(("", Some(Point::Revision(revision)))), true) = (with_point(&name), is_of_keys) {
            intent.restore = Some(Restore::Revision(revision));
            return Ok(Vec::new());
        }
        let location = self.locate(&name).await?;
        // What stands for a point in an approval must not depend on the folder.
        let stays =
            matches!(location, Location::Point(..)) || folder_from(self.folder) == FolderFrom::Default;
        intent.restore = Some(match location.for_pods(stack) {
            Some(_) if stays => {
                let described = location.describe(stack).await;
                let Described { sha256, bytes, contents } =
                    described.map_err(|error| failed(&error, output))?;
                Restore::Snapshot { path: location.to_string(), sha256, bytes, contents }
            }
            _ => {
                let copy = shown(location.fetch(stack, &required_folder(self.folder, output)?), output).await;
                let copy = copy.map_err(|error| failed(&error, output))?;
                arguments::restored(&copy.display().to_string())
                    .map_err(|error| output.error(&error, None))?
            }
        });
        Ok(self.notes)
    }

    /// Where a snapshot is, or what that of a point is built from.
    pub async fn locate(&mut self, name: &str) -> Result<Location, Exit> {
        let output = self.output;
        let failed = |error: store::Error| failed(&error, output);
        let (name, point) = with_point(name).map_err(|why| output.error(&why, None))?;
        let name = if name == LATEST { self.latest(point.is_none()).await? } else { name.to_owned() };
        let location = Location::named(&name).map_err(failed)?;
        let base = match (&location, point) {
            (_, None) => return Ok(location),
            (Location::Bucket(base) | Location::Point(base, _), _) => Some(base),
            _ if name.is_empty() => None,
            (Location::Local(file), Some(point)) => return self.earlier_in(file, point),
        };
        let found =
            store::find(base, point.unwrap_or(Point::End), self.stack, output.now()).await.map_err(failed)?;
        self.notes.extend(found.notes);
        Ok(Location::Point(found.base, found.revision))
    }

    /// The newest proven snapshot.
    async fn latest(&mut self, is_alone: bool) -> Result<String, Exit> {
        // With a bucket, the folder is only where the copy goes.
        let folder = if self.stack.backup.is_some() { None } else { self.folder };
        let (all, timelines, place) = snapshots::all(self.stack, folder, self.output).await?;
        let name = store::latest(&all, &place).map_err(|what| {
            self.output
                .error(&what, Some("`etcdctl-stack backups FILE` lists them all: name the one to restore"))
        })?;
        let latest = all.iter().find(|one| is_alone && one.path == Path::new(&name));
        let ends = choose(&timelines, Point::End, self.output.now()).ok().map(|one| one.end());
        if let Some((revision, _)) = ends.filter(|end| latest.is_some_and(|latest| end.0 > latest.revision)) {
            self.notes.push(format!(
                "the change log has more, up to revision {revision}: `--restore @end` restores that"
            ));
        }
        Ok(name)
    }

    /// Builds a revision that a file still has, from before its own.
    fn earlier_in(&self, file: &Path, point: Point) -> Result<Location, Exit> {
        let help = "for a later revision or a time, name the snapshot in its bucket, beside the change log";
        let Point::Revision(revision) = point else {
            return Err(self.output.error("a file has neither times nor a change log", Some(help)));
        };
        let failed = |error: &dyn ToString| self.output.error(&error.to_string(), Some(help));
        let sha256 = snapshot::sha256(file).map_err(|error| self.output.error(&error.to_string(), None))?;
        let folder = required_folder(self.folder, self.output)?;
        let built = path::absolute(recipe::file_in(&folder, &sha256[..16], revision))
            .map_err(|error| failed(&error))?;
        if snapshot::sha256(&built).is_err() {
            build::snapshot(file, &mut || None, revision, &built)
                .map_err(|error| failed(&error.with_base(&file.display())))?;
        }
        Ok(Location::Local(built))
    }
}
