//! The `drill` command, which tests that a snapshot can be restored.

use std::time::Instant;

use serde_json::json;

use super::backup::{InterruptibleWork, observe_stack, report_failure};
use crate::{
    backup::{
        BackupFailure, RestoredState, Stored,
        rehearsal::{self, Certificates, OpenedRecord},
        restore_arg::Finder,
        snapshot,
        store::Location,
    },
    cli::{
        arguments::{Drill, Global, SnapshotDirOption},
        exit::Exit,
        files::{applied, snapshots},
        terminal::{output::Output, transfers::with_progress},
    },
    desired::desired,
    engine::stack_file::StackFile,
    value::{command::Command, message::message, point::format_utc_seconds, quantity::count},
};

/// What a drill has found.
struct Drilled {
    stored: Stored,
    restored: RestoredState,
    /// `None` unless the drill is a rehearsal.
    record: Option<OpenedRecord>,
}

/// Tests that an existing snapshot can be restored. Defaults to the newest snapshot.
pub async fn drill(arguments: &Drill, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let began = Instant::now();
    let loaded = applied::load(&arguments.file, global, output).await?;
    let spare =
        arguments.spare_namespace.as_ref().map(|namespace| spare_file(&loaded, namespace, global, output));
    let spare = spare.transpose()?;
    let work = async {
        match &spare {
            Some(spare) => rehearse(&loaded, spare, arguments, global, output).await,
            None => drill_beside_members(&loaded, arguments, global, output).await,
        }
    };
    let with_pods = spare.as_ref().unwrap_or(&loaded);
    let drilled = snapshots::with_reader_pod(with_pods, global, snapshots::Reads::Data, work).await?;
    Ok(print(&drilled, began.elapsed().as_secs(), arguments.how.json, output))
}

/// Returns the stack file for the pods of a rehearsal. `--context` may name another Kubernetes cluster than the stack's.
fn spare_file(
    loaded: &StackFile,
    namespace: &str,
    global: &Global,
    output: &Output,
) -> Result<StackFile, Exit> {
    if let Some(pvc) = loaded.checked.stack.backup_pvc_name() {
        return Err(output.error(
            format!("the backups are on PVC `{pvc}`, which only pods in the stack's namespace can read"),
            Some("leave out `--in`".into()),
        ));
    }
    let mut spare = loaded.clone();
    spare.checked.stack = rehearsal::spare_stack(&loaded.checked.stack, namespace);
    spare.checked.stack.context.take_if(|_| global.context.is_some());
    Ok(spare)
}

async fn drill_beside_members(
    loaded: &StackFile,
    arguments: &Drill,
    global: &Global,
    output: &Output,
) -> Result<Drilled, Exit> {
    let mut finder = finder(loaded, arguments, output);
    if let Some(data) = &arguments.snapshot {
        let added = snapshots::add_journal_facts(&mut finder, data, loaded, global).await;
        added.map_err(|error| snapshots::report_backup_not_found(&error, output))?;
    }
    let (location, local_sha256) = locate(&mut finder, loaded, arguments, output).await?;
    let (cluster, desired, _) = observe_stack(loaded, global, output).await?;
    let mut runner = InterruptibleWork::new(&cluster, &desired, arguments.how.step_timeout, global, output);
    let (stored, restored) = runner.run(async |work| work.drill(location, local_sha256).await).await?;
    if let Some((file, proven_at)) = finder.unpacked_from.zip(stored.proven_at) {
        snapshot::record_proof(&file, &stored.sha256, proven_at)
            .map_err(|reason| report_failure(&BackupFailure::ProofNotWritten { file, reason }, output))?;
    }
    Ok(Drilled { stored, restored, record: None })
}

async fn rehearse(
    loaded: &StackFile,
    spare: &StackFile,
    arguments: &Drill,
    global: &Global,
    output: &Output,
) -> Result<Drilled, Exit> {
    let (location, local_sha256) =
        locate(&mut finder(loaded, arguments, output), loaded, arguments, output).await?;
    let cluster = global.cluster_for(spare).await.map_err(|error| output.report_cluster_error(&error))?;
    let desired = desired(&spare.checked.stack);
    let reader = cluster.reader();
    let opened = rehearsal::open_record(&location, &loaded.checked.stack, &desired.stack, &reader);
    let record = with_progress(opened, output).await.map_err(|why| output.error(why, None))?;
    let certificates = Certificates::issue(&desired.names, cluster.now());
    let certificates = certificates.map_err(|error| output.error(error.to_string(), None))?;
    let mut runner = InterruptibleWork::new(&cluster, &desired, arguments.how.step_timeout, global, output);
    runner.work.rehearse_with(certificates);
    let (stored, restored) = runner.run(async |work| work.drill(location, local_sha256).await).await?;
    Ok(Drilled { stored, restored, record: Some(record) })
}

fn finder<'a>(loaded: &'a StackFile, arguments: &Drill, output: &Output) -> Finder<'a> {
    let finder = snapshots::finder(&loaded.checked.stack, arguments.local.snapshot_dir.as_deref(), output);
    Finder { allows_bare: arguments.skip_hash_check, ..finder }
}

/// Returns the data to test, and its SHA-256 if it is a plain local file. Such a file is verified here, so that damage is
/// reported even if the cluster is unreachable.
async fn locate(
    finder: &mut Finder<'_>,
    loaded: &StackFile,
    arguments: &Drill,
    output: &Output,
) -> Result<(Location, Option<String>), Exit> {
    let location = match &arguments.snapshot {
        Some(data) => with_progress(finder.locate(data), output).await,
        None => finder.locate_listed(&newest_snapshot_path(loaded, &arguments.local, output).await?).await,
    };
    let location = location.map_err(|error| snapshots::report_backup_not_found(&error, output))?;
    finder.notes.iter().for_each(|note| output.note(&note.message));
    let sha256 = if let Location::Local(path) = &location
        && !snapshot::is_encrypted(path)
    {
        Some(snapshot::sha256(path).map_err(|error| report_failure(&BackupFailure::Damaged(error), output))?)
    } else {
        None
    };
    Ok((location, sha256))
}

async fn newest_snapshot_path(
    loaded: &StackFile,
    given: &SnapshotDirOption,
    output: &Output,
) -> Result<String, Exit> {
    let (all, place) =
        snapshots::list_backups(&loaded.checked.stack, given.snapshot_dir.as_deref(), output).await?;
    all.snapshots.first().map(|snapshot| snapshot.path.display().to_string()).ok_or_else(|| {
        let what = format!("there is no snapshot of this stack in `{place}`");
        output.error(
            what,
            Some(message!("save one with {backup}, or name a file", backup = Command::tool("backup"))),
        )
    })
}

fn print(
    Drilled { stored, restored, record }: &Drilled,
    seconds: u64,
    as_json: bool,
    output: &Output,
) -> Exit {
    let Stored { location, revision, sha256, proven_at, .. } = stored;
    let hash = format!("{:08x}", restored.hash.hash);
    if as_json {
        let value = json!({
            "path": location, "revision": revision, "sha256": sha256, "proven_at": proven_at,
            "keys": restored.keys, "hash": hash, "seconds": seconds, "record": record,
        });
        return output.print_result(&format!("{value:#}\n"));
    }
    if let Some(record) = record {
        output.say(describe_record(record));
    }
    let keys = restored.keys.and_then(|keys| usize::try_from(keys).ok());
    let keys = keys.map_or_default(|keys| format!("{}, ", count(keys, "key")));
    output.print_last_line(format!(
        "{location} can be restored: all data up to revision {revision} was read ({keys}hash {hash}, {seconds} s)"
    ))
}

fn describe_record(record: &OpenedRecord) -> String {
    let Some(at) = record.recorded_at else {
        return "There is no record of clients and users beside this backup".to_owned();
    };
    let cas = if record.cas.is_empty() { "no CA".to_owned() } else { count(record.cas.len(), "CA") };
    format!(
        "Opened the record of {}: {}, {}, {cas}",
        format_utc_seconds(at),
        count(record.revoked_certificates, "revoked certificate"),
        count(record.deleted_accounts, "deleted account")
    )
}
