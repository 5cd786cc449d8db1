//! `backup` and `drill`: snapshots on request, and the proof that they can be restored.

use std::{collections::BTreeSet, path::Path};

use jiff::Timestamp;
use serde_json::json;

use crate::{
    backup::{self, Copy, Source, snapshot, store::Location},
    cli::{
        arguments::{Backup, Drill, Folder, Global},
        exit::Exit,
        files::{
            snapshots::{self, all, failed, required_folder},
            stacks,
        },
        terminal::{output::Output, signal::Signals},
    },
    desired::{Desired, desired, drill_pod},
    engine::{handle::Handle, observe::look, stack_file::StackFile},
    output::render,
    plan::settle,
    world::observed::{Members, Observed},
};

/// Saves a snapshot, and proves it.
pub async fn backup(arguments: &Backup, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = stacks::load(&arguments.file, output)?;
    let given = arguments.folder.snapshot_dir.as_deref();
    let folder = required_folder(given, output)?;
    let (cluster, desired, observed) = looked(&loaded, global, output).await?;
    let source = source(&cluster, &desired);
    let saved = source.save(&observed, &folder, output.now()).await;
    let made = saved.map_err(|error| output.error(&error.to_string(), None))?;
    let saved = &made.saved;
    output.say(&format!("Saved a snapshot of {} ({})", made.member, render::size(saved.bytes)));
    if let Members::Read(reading) = &observed.members {
        let stays = reading.alarms.iter().filter(|alarm| !alarm.is_of_space());
        for alarm in stays.map(|alarm| &alarm.name).collect::<BTreeSet<_>>() {
            output.say(&format!("It includes the active {alarm} alarm, which a restore brings back"));
        }
    }
    let mut proven_at = None;
    if !arguments.no_drill {
        let drill = backup::Drill {
            path: &saved.path,
            revision: Some(saved.revision),
            time: arguments.how.step_timeout,
        };
        let copy = proven(&source, drill, output).await?;
        if let Some(what) = made.differs_from(&copy) {
            return Err(output.error(&what, Some("check the members with `status`, then save another one")));
        }
        proven_at = Some(record(&saved.path, &saved.sha256, output)?);
    }
    let store = snapshots::store(&loaded.checked.stack, given, output)?;
    let kept = store.keep(&saved.path, |text| output.say(text)).await;
    let path = kept.map_err(|error| failed(&error, output))?.to_string();
    let revision = saved.revision;
    Ok(output.answer(&match arguments.how.json {
        true => {
            let bytes = saved.bytes;
            let value = json!({ "path": path, "revision": revision, "sha256": saved.sha256, "bytes": bytes, "proven_at": proven_at });
            format!("{value:#}\n")
        }
        false => format!("{path}\n"),
    }))
}

/// Proves an older snapshot.
pub async fn drill(arguments: &Drill, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = stacks::load(&arguments.file, output)?;
    let named = match &arguments.snapshot {
        Some(named) => named.clone(),
        None => newest(&loaded, &arguments.folder, output).await?,
    };
    // One in a bucket is copied here meanwhile.
    let location = Location::named(&named).map_err(|error| failed(&error, output))?;
    let folder = tempfile::tempdir().map_err(|error| output.error(&error.to_string(), None))?;
    let stack = &loaded.checked.stack;
    let path = location.fetch(stack, folder.path(), |text| output.say(text)).await;
    let path = path.map_err(|error| failed(&error, output))?;
    let sha256 = snapshot::sha256(&path).map_err(|error| {
        output.error(&error.to_string(), Some("`etcdctl-stack backups FILE` lists the others"))
    })?;
    let (cluster, desired, _) = looked(&loaded, global, output).await?;
    let source = source(&cluster, &desired);
    let time = arguments.how.step_timeout;
    let drill = backup::Drill { path: &path, revision: None, time };
    let copy = proven(&source, drill, output).await?;
    let proven_at = record(&path, &sha256, output)?;
    location.keep_proof(stack, &path).await.map_err(|error| failed(&error, output))?;
    Ok(output.answer(&match arguments.how.json {
        true => {
            let value =
                json!({ "path": named, "revision": copy.revision, "sha256": sha256, "proven_at": proven_at });
            format!("{value:#}\n")
        }
        false => format!("{named} can be restored: all data up to revision {} was read\n", copy.revision),
    }))
}

async fn newest(loaded: &StackFile, given: &Folder, output: &Output) -> Result<String, Exit> {
    let (all, place) = all(&loaded.checked.stack, given.snapshot_dir.as_deref(), output).await?;
    all.first().map(|one| one.path.display().to_string()).ok_or_else(|| {
        let what = format!("there is no snapshot of this stack in `{place}`");
        output.error(&what, Some("save one with `etcdctl-stack backup FILE`, or name a file"))
    })
}

/// The stack as it runs.
async fn looked(
    loaded: &StackFile,
    global: &Global,
    output: &Output,
) -> Result<(Handle, Desired, Observed), Exit> {
    let cluster = global.cluster_for(loaded).await.map_err(|error| output.cluster_error(&error))?;
    let stack = &loaded.checked.stack;
    let observed = look(&cluster.reader(), stack).await.map_err(|error| output.cluster_error(&error))?;
    let desired = settle(&desired(stack), &observed.live);
    Ok((cluster, desired, observed))
}

fn source<'a>(cluster: &Handle, desired: &'a Desired) -> Source<'a> {
    Source { reader: cluster.reader(), writer: cluster.writer(), desired }
}

/// Carries out a drill. A signal ends it, and its pod.
async fn proven(source: &Source<'_>, drill: backup::Drill<'_>, output: &Output) -> Result<Copy, Exit> {
    let run = format!("{:x}", output.now().as_millisecond());
    let pod = drill_pod(&source.desired.stack, &source.desired.names, &run);
    let mut signals = Signals::listen();
    let mut said = String::new();
    let mut say = |text: &str| {
        if text != said {
            text.clone_into(&mut said);
            output.say(&format!("… {text}"));
        }
    };
    let help = format!("the file was kept: {}", drill.path.display());
    let ended = tokio::select! {
        ended = source.drill(drill, &pod, &mut say) => ended,
        signal = signals.next() => {
            source.end(&pod.key).await;
            output.say(&format!("The drill was interrupted; {help}"));
            return Err(Exit::Signal(signal));
        }
    };
    ended.map_err(|error| output.error(&error.to_string(), Some(&help)))
}

fn record(path: &Path, sha256: &str, output: &Output) -> Result<Timestamp, Exit> {
    let now = output.now();
    let what = |error| format!("cannot write the proof next to `{}`: {error}", path.display());
    snapshot::record_proof(path, sha256, now).map(|()| now).map_err(|error| output.error(&what(error), None))
}
