//! `backup` and `drill`: snapshots on request, and the proof that they can be restored.

use std::{collections::BTreeSet, path::Path, time::Duration};

use jiff::Timestamp;
use serde_json::json;

use crate::{
    backup::{
        self, Copy, Source, Stored,
        route::{Route, Saver},
        snapshot,
        store::{self, Location},
    },
    cli::{
        arguments::{Backup, Drill, Folder, Global, snapshot_folder::folder_from},
        exit::Exit,
        files::{
            snapshots::{self, all, failed, required_folder},
            stacks,
        },
        terminal::{output::Output, signal::Signals, transfers::shown},
    },
    desired::{DISK, Desired, desired, drill_pod, fetching, with_disk},
    engine::{handle::Handle, observe::look, stack_file::StackFile},
    output::render,
    plan::settle,
    stack::Address,
    value::object::Object,
    world::observed::{Members, Observed},
};

/// Saves a snapshot, and proves it.
pub async fn backup(arguments: &Backup, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = stacks::load(&arguments.file, output)?;
    let (cluster, desired, observed) = looked(&loaded, global, output).await?;
    let mut work = Work::new(&cluster, &desired, arguments.how.step_timeout, output);
    let saver = Saver::Backup(folder_from(arguments.folder.snapshot_dir.as_deref()));
    let by_pod = matches!(Route::of(&desired.stack, saver), Route::ByPod(_));
    let stored = match if by_pod { work.save_by_pod(&observed, !arguments.no_drill).await? } else { None } {
        Some(stored) => stored,
        None => work.save_here(&observed, arguments).await?,
    };
    Ok(output.answer(&match arguments.how.json {
        true => format!("{:#}\n", json!(stored)),
        false => format!("{}\n", stored.location),
    }))
}

/// Proves an older snapshot.
pub async fn drill(arguments: &Drill, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = stacks::load(&arguments.file, output)?;
    let named = match &arguments.snapshot {
        Some(named) => named.clone(),
        None => newest(&loaded, &arguments.folder, output).await?,
    };
    let location = Location::named(&named).map_err(|error| failed(&error, output))?;
    let stack = &loaded.checked.stack;
    // A damaged file is reported without a cluster.
    let known = if let Location::Local(path) = &location { Some(verified(path, output)?) } else { None };
    let (cluster, desired, _) = looked(&loaded, global, output).await?;
    let mut work = Work::new(&cluster, &desired, arguments.how.step_timeout, output);
    // For the proof of one in a bucket, and for a copy if that is needed.
    let folder = tempfile::tempdir().map_err(|error| output.error(&error.to_string(), None))?;
    let in_bucket = match location.for_pods(stack) {
        Some(address) => {
            work.prove_in_bucket(address).await?.map(|proven| (folder.path().join(address.name()), proven))
        }
        None => None,
    };
    let (path, (sha256, copy)) = match in_bucket {
        Some(proven) => proven,
        None => {
            let path = work
                .run(location.fetch(stack, folder.path()))
                .await?
                .map_err(|error| failed(&error, output))?;
            let sha256 = known.map_or_else(|| verified(&path, output), Ok)?;
            let copy = work.prove_file(&path, None).await?;
            (path, (sha256, copy))
        }
    };
    let proven_at = record(&path, &sha256, output)?;
    work.run(location.keep_proof(stack, &path)).await?.map_err(|error| failed(&error, output))?;
    Ok(output.answer(&match arguments.how.json {
        true => {
            let value =
                json!({ "path": named, "revision": copy.revision, "sha256": sha256, "proven_at": proven_at });
            format!("{value:#}\n")
        }
        false => format!("{named} can be restored: all data up to revision {} was read\n", copy.revision),
    }))
}

fn verified(path: &Path, output: &Output) -> Result<String, Exit> {
    snapshot::sha256(path).map_err(|error| output.error(&error.to_string(), Some(OTHERS)))
}

const OTHERS: &str = "`etcdctl-stack backups FILE` lists the others";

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

/// The slow parts of either command. Each shows its progress, and a signal ends it.
struct Work<'a> {
    source: Source<'a>,
    /// The pod of a drill. While another pod works, this has its key, so that a signal ends it.
    pod: Object,
    time: Duration,
    signals: Signals,
    output: &'a Output,
}

impl<'a> Work<'a> {
    fn new(cluster: &Handle, desired: &'a Desired, time: Duration, output: &'a Output) -> Self {
        let source = Source { reader: cluster.reader(), writer: cluster.writer(), desired };
        Work { source, pod: new_pod(desired, output), time, signals: Signals::listen(), output }
    }

    async fn run<T>(&mut self, work: impl Future<Output = T>) -> Result<T, Exit> {
        self.with_source(async |_| work.await).await
    }

    async fn with_source<T>(&mut self, work: impl AsyncFnOnce(&Source<'_>) -> T) -> Result<T, Exit> {
        let signal = tokio::select! {
            done = shown(work(&self.source), self.output) => return Ok(done),
            signal = self.signals.next() => signal,
        };
        self.source.end(&self.pod.key).await;
        self.output.say("Interrupted.");
        Err(Exit::Signal(signal))
    }

    /// `None` if no pod can do it.
    async fn save_by_pod(&mut self, observed: &Observed, is_proven: bool) -> Result<Option<Stored>, Exit> {
        let saving = self.source.saving(observed, is_proven).map_err(|error| self.failed(&error, None))?;
        self.pod.key.name = format!("{}-backup-{}", self.source.desired.names.stack, run_id(self.output));
        let (key, time) = (self.pod.key.clone(), self.time);
        let stored = self.with_source(async |source| source.save_by_pod(key, saving, time).await).await?;
        let stored =
            self.or_here(stored, Some("`--snapshot-dir DIR` saves the snapshot on this machine instead"))?;
        let member = self.source.desired.names.member(saving.ordinal);
        stored.iter().for_each(|stored| self.saved(&member, stored.bytes, observed));
        Ok(stored)
    }

    async fn save_here(&mut self, observed: &Observed, arguments: &Backup) -> Result<Stored, Exit> {
        let (output, given) = (self.output, arguments.folder.snapshot_dir.as_deref());
        let folder = required_folder(given, output)?;
        let made =
            self.with_source(async |source| source.save(observed, &folder, output.now()).await).await?;
        let made = made.map_err(|error| self.failed(&error, None))?;
        let snapshot::Saved { path, bytes, sha256, revision } = made.saved.clone();
        self.saved(&made.member, bytes, observed);
        let mut proven_at = None;
        if !arguments.no_drill {
            if let Some(what) = made.differs_from(&self.prove_file(&path, Some(revision)).await?) {
                return Err(
                    output.error(&what, Some("check the members with `status`, then save another one"))
                );
            }
            proven_at = Some(record(&path, &sha256, output)?);
        }
        let store = snapshots::store(&self.source.desired.stack, given, output)?;
        let kept = self.run(store.keep(&path, |text| output.say(text))).await?;
        let location = kept.map_err(|error| failed(&error, output))?;
        Ok(Stored { location, revision, sha256, bytes, proven_at })
    }

    fn saved(&self, member: &str, bytes: u64, observed: &Observed) {
        self.output.say(&format!("Saved a snapshot of {member} ({})", render::size(bytes)));
        if let Members::Read(reading) = &observed.members {
            let stays = reading.alarms.iter().filter(|alarm| !alarm.is_of_space());
            for alarm in stays.map(|alarm| &alarm.name).collect::<BTreeSet<_>>() {
                self.output
                    .say(&format!("It includes the active {alarm} alarm, which a restore brings back"));
            }
        }
    }

    async fn prove_file(&mut self, path: &Path, revision: Option<i64>) -> Result<Copy, Exit> {
        let (drill, pod) = (backup::Drill { path, revision, time: self.time }, self.pod.clone());
        let kept = format!("the file was kept: {}", path.display());
        let ended = self.with_source(async |source| source.prove_file(drill, &pod).await).await;
        ended.inspect_err(|_| self.output.say(&kept))?.map_err(|error| self.failed(&error, Some(&kept)))
    }

    /// The snapshot's SHA-256, and its copy; `None` if no pod can read it.
    async fn prove_in_bucket(&mut self, address: &Address) -> Result<Option<(String, Copy)>, Exit> {
        let (stack, time) = (&self.source.desired.stack, self.time);
        let found =
            self.run(store::describe(address, stack)).await?.map_err(|error| failed(&error, self.output))?;
        let pod = with_disk(self.pod.clone(), found.bytes);
        let Some(pod) = fetching(&pod, stack, address, &found.sha256) else { return Ok(None) };
        let copy = self.with_source(async |source| source.prove(&pod, None, None, time).await).await?;
        let copy = copy.map_err(|error| match error {
            // Its ServiceAccount may not exist.
            backup::Error::Cluster(error) if !error.to_string().contains(DISK) => {
                backup::Error::NeedsHelp(error.to_string())
            }
            other => other,
        });
        Ok(self.or_here(copy, None)?.map(|copy| (found.sha256, copy)))
    }

    /// What a pod has done; `None` if this machine has to do it.
    fn or_here<T>(&mut self, done: Result<T, backup::Error>, help: Option<&str>) -> Result<Option<T>, Exit> {
        let Err(backup::Error::NeedsHelp(why)) = done else {
            return done.map(Some).map_err(|error| self.failed(&error, help));
        };
        let text = format!("no pod can move the snapshot, so it goes through this machine: {why}");
        self.output.say(&self.output.progress.wrap("! ", 2, &text));
        self.pod = new_pod(self.source.desired, self.output);
        Ok(None)
    }

    fn failed(&self, error: &backup::Error, help: Option<&str>) -> Exit {
        let advice = match error {
            backup::Error::Evicted(..) => Some("this says nothing about the snapshot: try again"),
            backup::Error::Cluster(error) if error.to_string().contains(DISK) => Some(
                "a drill needs twice the snapshot's size: ask for a LimitRange or quota that allows that",
            ),
            _ => None,
        };
        let help = advice.into_iter().chain(help).collect::<Vec<_>>().join("; ");
        self.output.error(&error.to_string(), Some(help.as_str()).filter(|help| !help.is_empty()))
    }
}

fn new_pod(desired: &Desired, output: &Output) -> Object {
    drill_pod(&desired.stack, &desired.names, &run_id(output))
}

fn run_id(output: &Output) -> String {
    format!("{:x}", output.now().as_millisecond())
}

fn record(path: &Path, sha256: &str, output: &Output) -> Result<Timestamp, Exit> {
    let now = output.now();
    let what = |error| format!("cannot write the proof next to `{}`: {error}", path.display());
    snapshot::record_proof(path, sha256, now).map(|()| now).map_err(|error| output.error(&what(error), None))
}
