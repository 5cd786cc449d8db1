//! Finds existing snapshots.

use std::path::Path;

use jiff::Timestamp;

use crate::{
    backup::{
        log::catalog::Catalog,
        restore_arg::{self, Data, Finder, RestoreArg, Snapshot},
        store::{self, pod::Pods},
        this_install,
    },
    cli::{
        arguments::{
            Global, Intents,
            snapshot_dir::{choose_snapshot_dir, snapshot_dir_origin},
        },
        exit::Exit,
        terminal::{output::Output, transfers::with_progress},
    },
    engine::stack_file::StackFile,
    plan::{Intent, Warning},
    stack::{Stack, helm::Release},
    value::point::Point,
    world::{
        observed::{Lookup, Snapshots},
        rules::backup_choice::OwnClusters,
    },
};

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
    output.error(error.message(), error.help())
}

pub fn finder<'a>(stack: &'a Stack, snapshot_dir: Option<&Path>, output: &Output) -> Finder<'a> {
    Finder {
        stack,
        snapshot_dir: choose_snapshot_dir(snapshot_dir),
        from: snapshot_dir_origin(snapshot_dir),
        now: output.now(),
        allows_bare: false,
        rescued: None,
        own: None,
        listed: None,
        notes: Vec::new(),
        unpacked_from: None,
        copied_from: None,
    }
}

/// The one-time operations on the command line, with `--restore` resolved to a specific backup.
#[derive(Default)]
pub struct Resolved {
    pub intent: Intent,
    /// The warnings to add to the plan.
    pub warnings: Vec<Warning>,
    /// The backups in the bucket, if they had to be listed.
    pub listed: Option<Snapshots>,
}

/// Resolves `--restore` to a specific backup. `global` is `None` when planning against a recording.
pub async fn resolve_restore(
    intents: &Intents,
    loaded: &StackFile,
    snapshot_dir: Option<&Path>,
    global: Option<&Global>,
    output: &Output,
) -> Result<Resolved, restore_arg::Error> {
    let Some(restore_arg) = &intents.restore else {
        return Ok(Resolved { intent: intents.intent(None), ..Resolved::default() });
    };
    let stack = &loaded.checked.stack;
    let mut finder = Finder { allows_bare: intents.skip_hash_check, ..finder(stack, snapshot_dir, output) };
    if let (RestoreArg::Data(data), Some(global)) = (restore_arg, global) {
        add_journal_facts(&mut finder, data, loaded, global).await?;
    }
    let found = with_progress(finder.resolve(restore_arg, intents.prefix.as_ref()), output).await?;
    let intent = Intent { copied_from: finder.copied_from, ..intents.intent(Some(found)) };
    Ok(Resolved { intent, warnings: finder.notes, listed: finder.listed })
}

/// Like [`resolve_restore`], for the operations in the stack file's `[once]` table. `flags` only supply options.
pub async fn resolve_table(
    flags: &Intents,
    loaded: &StackFile,
    snapshot_dir: Option<&Path>,
    global: Option<&Global>,
    output: &Output,
) -> Result<Resolved, restore_arg::Error> {
    let once = &loaded.checked.once;
    let intent = flags.unresolved_intent().with_operations(once.intent.clone());
    let Some(data) = once.data_to_restore() else { return Ok(Resolved { intent, ..Resolved::default() }) };
    let data = Data::in_store(data).map_err(restore_arg::Error::Invalid)?;
    let restore = Intents { restore: Some(RestoreArg::Data(data)), ..Intents::default() };
    let found = resolve_restore(&restore, loaded, snapshot_dir, global, output).await?;
    let Intent { restore, copied_from, .. } = found.intent;
    Ok(Resolved { intent: Intent { restore, copied_from, ..intent }, ..found })
}

/// Tells the finder what it needs to know from the journal in order to locate `data`.
pub async fn add_journal_facts(
    finder: &mut Finder<'_>,
    data: &Data,
    loaded: &StackFile,
    global: &Global,
) -> Result<(), restore_arg::Error> {
    match data {
        Data::Point(None, Point::End) => finder.rescued = restore_started_at(loaded, global).await,
        Data::Snapshot(Snapshot::Latest) | Data::Point(Some(Snapshot::Latest), _) => {
            finder.own = match own_clusters(loaded, global).await {
                Lookup::Found(own) => Some(own),
                Lookup::Absent => None,
                Lookup::Failed(reason) => {
                    let what = format!("cannot tell which snapshots are this stack's: {reason}");
                    return Err(restore_arg::Error::NoLatest(what));
                }
            };
        }
        Data::Snapshot(_) | Data::Point(..) => {}
    }
    Ok(())
}

/// Reads which clusters the stack's journal knows. The result is `Absent` if the stack has no cluster.
async fn own_clusters(loaded: &StackFile, global: &Global) -> Lookup<OwnClusters> {
    match global.cluster_for(loaded).await {
        Ok(cluster) => this_install::read_own_clusters(&cluster.reader(), &loaded.names()).await,
        Err(error) => Lookup::Failed(error.to_string()),
    }
}

/// Returns when the unfinished restore was first attempted. Errors in reading the journal are ignored here, because
/// the plan reports them.
async fn restore_started_at(loaded: &StackFile, global: &Global) -> Option<Timestamp> {
    let journal = global.cluster_for(loaded).await.ok()?.reader().journal(&loaded.names()).await.ok()?;
    journal.found()?.0.restore_started_at()
}

/// Prints why the requested backup could not be found or used.
pub fn report_backup_not_found(error: &restore_arg::Error, output: &Output) -> Exit {
    output.error(error.to_string(), error.help())
}
