//! Finds existing snapshots, and checks where a plan will save new ones.

use std::{env, path::Path};

use jiff::Timestamp;

use crate::{
    backup::asked::{Asked, Data},
    backup::{
        asked::{self, Finder},
        bucket::require_safe_for_snapshots,
        log::catalog::Catalog,
        route::{Fallback, FolderFrom, Risk, Route, Saver},
        store::{self, pod::Pods},
    },
    cli::{
        arguments::{
            Global, Intents,
            snapshot_folder::{VARIABLE, folder, folder_origin},
        },
        exit::Exit,
        terminal::{output::Output, transfers::with_progress},
    },
    engine::{observe::Planned, stack_file::StackFile},
    plan::{Blocked, Code, Intent, Plan, Step, Warning, WarningCode},
    stack::{Cloud, Stack, helm::Release},
    value::point::Point,
    world::observed::Journal,
};

/// The flags that decide where a run saves its snapshot.
#[derive(Clone, Copy, Default)]
pub(crate) struct Flags<'a> {
    pub snapshot_dir: Option<&'a Path>,
    /// Whether `--strict-snapshot` was passed.
    pub is_strict: bool,
}

/// Adds a warning that says where the plan's snapshot will be saved and whether that folder is temporary.
pub fn warn_about_destination(plan: &mut Plan, stack: &Stack, flags: Flags<'_>) {
    let Flags { snapshot_dir, is_strict } = flags;
    if !plan.steps.iter().any(Step::saves_snapshot) {
        return;
    }
    let from = folder_origin(snapshot_dir);
    // Assume that every allowance is granted. The user has not seen the plan yet, and will be asked for the
    // allowances that it needs.
    let route = Route::of(stack, Saver::Run(from, Risk::of(plan, |_| true))).strict_if(is_strict);
    if route == Route::Folder {
        plan.update_costs_for_local_snapshot();
    }
    let in_folder = folder(snapshot_dir).map(|folder| {
        let is_on_ci_runner = crate::cli::is_automated() && from == FolderFrom::Default;
        (folder.display().to_string(), describe_ephemeral_folder(&folder, &env::temp_dir(), is_on_ci_runner))
    });
    let bucket = stack.bucket_for_pods().map(ToString::to_string).unwrap_or_default();
    let to = match (route, in_folder) {
        (Route::ByPod(Fallback::Folder), Some((folder, fate))) => {
            let fate =
                fate.map_or(" on the machine that applies this plan".to_owned(), |fate| format!(", {fate}"));
            format!(
                "`{bucket}`. If that fails, the run may continue with a local snapshot in \
                 `{folder}`{fate}. Pass `--strict-snapshot` to stop the run instead"
            )
        }
        (Route::ByPod(_), _) => format!("`{bucket}`. If that fails, the run stops"),
        (_, None) => return,
        (_, Some((folder, None))) => format!("`{folder}` on the machine that applies this plan"),
        (_, Some((folder, Some(fate)))) => {
            format!("`{folder}`, {fate}: choose a persistent folder with `--snapshot-dir` or {VARIABLE}")
        }
    };
    plan.warnings
        .push(Warning::new(WarningCode::SnapshotDestination, format!("the snapshot will be saved to {to}")));
}

/// Blocks the plan if this machine cannot save its snapshot, or if the user has not confirmed the bucket's server.
pub fn check_destination(plan: &mut Plan, stack: &Stack, snapshot_dir: Option<&Path>) {
    let route = Route::of(stack, Saver::Run(folder_origin(snapshot_dir), Risk::of(plan, |_| true)));
    plan.blocked.extend(route.block_if_folder_unwritable(plan, folder(snapshot_dir).as_deref()));
    let is_sent = route != Route::Folder && plan.steps.iter().any(Step::saves_snapshot);
    if is_sent && let Some(Err(why)) = stack.backup.as_ref().map(require_safe_for_snapshots) {
        let help = "to keep the snapshot on this machine instead, use `--snapshot-dir`";
        plan.blocked.push(Blocked::because(Code::NoSnapshot, why.to_string(), help));
    }
}

/// Warns if a resumed run relies on a snapshot that was meant for the bucket but only exists on this machine. With
/// `--strict-snapshot`, blocks the plan instead.
pub fn check_resumed(
    Planned { plan, desired, observed }: &mut Planned,
    snapshot_dir: Option<&Path>,
    is_strict: bool,
) {
    if !observed.live.has_snapshot {
        return;
    }
    let run = observed.live.journal.found().and_then(Journal::unfinished);
    let local_snapshot =
        run.and_then(|run| run.snapshot.as_ref()).filter(|saved| Cloud::of(&saved.path).is_none());
    let expects_bucket =
        Route::of(&desired.stack, Saver::Run(folder_origin(snapshot_dir), Risk::None)) != Route::Folder;
    let reuses_snapshot = !plan.steps.is_empty() && !plan.steps.iter().any(Step::saves_snapshot);
    if !expects_bucket || !reuses_snapshot {
        return;
    }
    let Some(saved) = local_snapshot else { return };
    let what = format!(
        "the snapshot of the unfinished run is not in the bucket. It was saved locally to `{}`",
        saved.path
    );
    if is_strict {
        let help = "copy the snapshot to persistent storage, then resume without `--strict-snapshot`";
        plan.blocked.push(Blocked::because(Code::NoSnapshot, what, help));
    } else {
        plan.warnings.push(Warning::new(WarningCode::SnapshotNotInBucket, what));
    }
}

fn describe_ephemeral_folder(folder: &Path, temporary: &Path, is_on_ci_runner: bool) -> Option<&'static str> {
    if folder.starts_with(temporary) {
        return Some("a temporary folder");
    }
    is_on_ci_runner.then_some("which is deleted together with this CI runner")
}

/// Lists a stack's snapshots and change log timelines, newest first, from the store that `backup` writes to. Also
/// returns the store's location.
pub async fn list_backups(
    stack: &Stack,
    snapshot_dir: Option<&Path>,
    output: &Output,
) -> Result<(Catalog, String), Exit> {
    let store =
        finder(stack, snapshot_dir, output).store().map_err(|error| report_store_error(&error, output))?;
    let catalog =
        with_progress(store.catalog(), output).await.map_err(|error| report_store_error(&error, output))?;
    Ok((catalog, store.place().to_string()))
}

/// Whether a command only lists backups or also reads their contents.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Reads {
    Names,
    /// The command reads the contents, so the pod that reads the backups also gets the decryption key.
    Data,
}

/// Runs `work`, allowing it to create a pod on demand to read the stack's backups.
pub async fn with_reader_pod<T>(
    loaded: &StackFile,
    global: &Global,
    reads: Reads,
    work: impl Future<Output = T>,
) -> T {
    let stack = &loaded.checked.stack;
    let work = Box::pin(work);
    let pods = async {
        let image = stack.backup.as_ref().and_then(|backup| Some(backup.pods()?.image));
        let image = image.or_else(|| Release::of(&loaded.text)?.settings?.image)?;
        let cluster = global.cluster_for(loaded).await.ok()?;
        Some(Pods {
            reader: cluster.reader(),
            clock: global.connection.clock.clone(),
            writer: cluster.writer(),
            stack: stack.clone(),
            image,
            decrypts: reads == Reads::Data,
        })
    };
    store::pod::allowed(pods.await, work).await
}

/// Prints a backup store error and its help.
pub fn report_store_error(error: &store::Error, output: &Output) -> Exit {
    output.error(&error.to_string(), error.help().as_deref())
}

pub fn finder<'a>(stack: &'a Stack, snapshot_dir: Option<&Path>, output: &Output) -> Finder<'a> {
    Finder {
        stack,
        folder: folder(snapshot_dir),
        from: folder_origin(snapshot_dir),
        now: output.now(),
        allows_bare: false,
        rescued: None,
        notes: Vec::new(),
        unpacked_from: None,
    }
}

/// Resolves `--restore` to a specific backup. Returns the resulting intent and the warnings to add to the plan.
/// `global` is `None` when planning against a recording.
pub async fn resolve_restore(
    intents: &Intents,
    loaded: &StackFile,
    snapshot_dir: Option<&Path>,
    global: Option<&Global>,
    output: &Output,
) -> Result<(Intent, Vec<Warning>), asked::Error> {
    let Some(asked) = &intents.restore else { return Ok((intents.intent(None), Vec::new())) };
    let rescued = match (asked, global) {
        (Asked::Data(Data::Point(None, Point::End)), Some(global)) => {
            restore_started_at(loaded, global).await
        }
        _ => None,
    };
    let stack = &loaded.checked.stack;
    let mut finder =
        Finder { allows_bare: intents.skip_hash_check, rescued, ..finder(stack, snapshot_dir, output) };
    let found = with_progress(finder.resolve(asked, intents.prefix.as_ref()), output).await;
    Ok((intents.intent(Some(found?)), finder.notes))
}

/// Returns when the unfinished restore was first attempted. Errors in reading the journal are ignored here, because
/// the plan reports them.
async fn restore_started_at(loaded: &StackFile, global: &Global) -> Option<Timestamp> {
    let journal = global.cluster_for(loaded).await.ok()?.reader().journal(&loaded.names()).await.ok()?;
    journal.found()?.0.restore_started_at()
}

/// Prints why the requested backup could not be found or used.
pub fn report_backup_not_found(error: &asked::Error, output: &Output) -> Exit {
    output.error(&error.to_string(), error.help().as_deref())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_and_ci_runner_folders_get_a_warning() {
        enum Machine {
            CiRunner,
            Other,
        }
        let why_not_kept = |folder: &str, machine| {
            describe_ephemeral_folder(
                Path::new(folder),
                Path::new("/tmp"),
                matches!(machine, Machine::CiRunner),
            )
        };
        let runner = Some("which is deleted together with this CI runner");
        assert_eq!(
            [why_not_kept("/root/state", Machine::CiRunner), why_not_kept("/backups", Machine::Other)],
            [runner, None]
        );
        assert_eq!(
            [why_not_kept("/tmp/x", Machine::CiRunner), why_not_kept("/tmp/x", Machine::Other)],
            [Some("a temporary folder"); 2]
        );
    }
}
