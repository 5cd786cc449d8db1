//! What this tool does in pods, such as those of the CronJob for backups. Nobody types it, and nobody
//! reads it unless a job has failed: Kubernetes shows the last lines with the pod.

mod reporting;

use std::{
    fs, io,
    path::{Path, PathBuf},
    process::ExitCode,
    time::Duration,
};

use clap::Parser as _;
use jiff::Timestamp;
use tokio::time::{Instant, sleep};

use crate::{
    backup::{
        Backup, Copy, Members, Stored,
        bucket::{self, Bucket},
        snapshot::{self, Place},
        store::{Store, authority_in_pod},
    },
    cli::{
        arguments::{Color, Global, OfMembers, Scheduled},
        exit::Exit,
        runtime,
        terminal::{output::Output, signal::Signals},
    },
    clients::input,
    desired::{SHARED, SNAPSHOT, mark_file, received_file},
    output::render,
    stack::Address,
    value::{canonical::hex, certificate::Credentials, limit, transfer::Mark},
    world::rules::restorer::DAMAGED,
};

/// How long the copy can take to start and to be read.
const LONG: Duration = Duration::from_secs(15 * 60);

/// Runs the container's part.
pub fn main() -> ExitCode {
    let global = Global {
        context: None,
        kubeconfig: None,
        color: Color::Never,
        no_color: true,
        verbose: 0,
        connection: Default::default(),
    };
    let output = Output::new(&global);
    let part = match Scheduled::try_parse_from(std::env::args_os().skip(1)) {
        Ok(part) => part,
        Err(error) => return ExitCode::from(output.error(&error.to_string(), None).code()),
    };
    let reports = match &part {
        Scheduled::Save { of, .. } | Scheduled::Store { of, .. } => of.report,
        Scheduled::Fetch { .. } | Scheduled::Forward { .. } => true,
    };
    let work = async {
        match &part {
            Scheduled::Save { of, no_quorum } => save(of, *no_quorum, &output).await.map(|()| None),
            Scheduled::Fetch { from, sha256 } => fetch(from, sha256, &output).await.map(|()| None),
            Scheduled::Forward { to } => forward(to, &output).await.map(|()| None),
            Scheduled::Store { of, bucket, keep, no_drill } => {
                store(of, bucket, *keep, *no_drill, &output).await.map(Some)
            }
        }
    };
    let until_signal = async {
        let mut signals = Signals::listen();
        tokio::select! {
            done = reporting::run(work, reports, &output) => done,
            signal = signals.next() => Err(Exit::Signal(signal)),
        }
    };
    let done = runtime(until_signal, &output);
    ExitCode::from(done.unwrap_or_else(|exit| exit).code())
}

fn file() -> PathBuf {
    Path::new(SHARED).join("backup.json")
}

/// Saves a snapshot of a healthy member, and what that member has.
async fn save(of: &OfMembers, no_quorum: bool, output: &Output) -> Result<(), Exit> {
    let credentials = credentials(of, output)?;
    let members = Members { urls: &of.endpoint, credentials: credentials.as_ref() };
    let place = Place { folder: Path::new(SHARED), namespace: &of.namespace, stack: &of.stack };
    let made = match no_quorum {
        true => members.save_unconfirmed(place, output.now()).await,
        false => members.save(place, output.now()).await,
    };
    let made = made.map_err(|error| output.error(&error.to_string(), None))?;
    let written = fs::hard_link(&made.saved.path, Path::new(SHARED).join(SNAPSHOT));
    let written = written.and_then(|()| fs::write(file(), serde_json::to_vec(&made)?));
    written.map_err(|error| output.error(&format!("cannot write to `{SHARED}`: {error}"), None))?;
    output.say(&format!("Saved a snapshot of {} ({})", made.member, render::size(made.saved.bytes)));
    Ok(())
}

/// Reads a snapshot from its bucket, to where the receiver would have put it.
async fn fetch(from: &Address, sha256: &str, output: &Output) -> Result<(), Exit> {
    let file = PathBuf::from(received_file());
    let read = async {
        let bucket = Bucket::open(from, None, Some(&authority_in_pod()))?;
        snapshot::receive(&file, bucket.get(from).await?).await?;
        match snapshot::tail(&file).is_ok_and(|tail| hex(&tail) == sha256) {
            true => Ok(()),
            false => Err(bucket::Error::from(snapshot::Error::Another(from.to_string().into()))),
        }
    };
    read.await.map_err(|error| match (output.error(&error.to_string(), None), error) {
        (_, bucket::Error::Snapshot(error)) if error.is_damage() => Exit::Command(DAMAGED),
        (exit, _) => exit,
    })?;
    fs::write(mark_file(Mark::Arrived), "")
        .map_err(|error| output.error(&format!("cannot write to `{SHARED}`: {error}"), None))
}

/// Verifies the snapshot that the receiver has, and stores it.
async fn forward(to: &Address, output: &Output) -> Result<(), Exit> {
    let file = PathBuf::from(received_file());
    let stored = async {
        snapshot::sha256(&file)?;
        Bucket::open(to, None, Some(&authority_in_pod()))?.put(&file, to).await
    };
    stored.await.map_err(|error| output.error(&error.to_string(), None))
}

/// Compares the copy with the member, and stores the snapshot.
async fn store(
    of: &OfMembers,
    below: &Address,
    keep: Option<usize>,
    no_drill: bool,
    output: &Output,
) -> Result<Stored, Exit> {
    let failed = |what: String| output.error(&what, None);
    let made =
        input::file(file(), limit::PROOF).and_then(|bytes| Ok(serde_json::from_slice::<Backup>(&bytes)?));
    let made = made.map_err(|error| failed(format!("cannot read what was saved: {error}")))?;
    let proven_at = if no_drill { None } else { Some(prove(of, &made, output).await?) };
    let store = Store::of_job(&of.namespace, &of.stack, below.clone());
    let stored = store.keep(&made.saved.path, |text| output.say(text)).await;
    let stored = stored.map_err(|error| failed(error.to_string()))?;
    let snapshot::Saved { bytes, sha256, revision, .. } = made.saved;
    let proof = if no_drill { "" } else { "; a restored copy was read" };
    output.say(&format!("Stored {stored}, up to revision {revision}{proof}"));
    if let Some(keep) = keep {
        store.prune(&stored, keep, |text| output.say(text)).await;
    }
    Ok(Stored { location: stored, revision, sha256, bytes, proven_at })
}

/// Compares the copy with the member, and records that.
async fn prove(of: &OfMembers, made: &Backup, output: &Output) -> Result<Timestamp, Exit> {
    let failed = |what: String| output.error(&what, None);
    let credentials = credentials(of, output)?;
    let members = Members { urls: &of.endpoint, credentials: credentials.as_ref() };
    let copy = copy(&members, made.saved.revision).await.map_err(failed)?;
    if let Some(difference) = made.differs_from(&copy) {
        return Err(failed(difference));
    }
    let now = output.now();
    let proven = snapshot::record_proof(&made.saved.path, &made.saved.sha256, now);
    proven.map(|()| now).map_err(|error| failed(format!("cannot write to `{SHARED}`: {error}")))
}

/// Reads the copy as soon as it is served.
async fn copy(members: &Members<'_>, revision: i64) -> Result<Copy, String> {
    let end = Instant::now() + LONG;
    loop {
        match members.copy(revision).await {
            Ok(copy) => return Ok(copy),
            Err(error) if Instant::now() > end => return Err(format!("the copy cannot be read: {error}")),
            Err(_) => sleep(Duration::from_secs(1)).await,
        }
    }
}

fn credentials(of: &OfMembers, output: &Output) -> Result<Option<Credentials>, Exit> {
    let Some(folder) = &of.certificate else { return Ok(None) };
    let read = |name: &str| input::text(folder.join(name), limit::CREDENTIAL);
    let all = || -> io::Result<Credentials> {
        let (ca_pem, certificate_pem, key_pem) = (read("ca.crt")?, read("tls.crt")?, read("tls.key")?);
        Ok(Credentials { ca_pem, certificate_pem, key_pem, next: None })
    };
    let what = |error| format!("cannot read the certificate in `{}`: {error}", folder.display());
    all().map(Some).map_err(|error| output.error(&what(error), None))
}
