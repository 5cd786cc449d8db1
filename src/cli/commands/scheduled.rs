//! What the pods of the CronJob for backups run. Nobody types it, and nobody reads it unless a job
//! has failed: Kubernetes shows the last lines with the pod.

use std::{
    fs, io,
    path::{Path, PathBuf},
    process::ExitCode,
    time::Duration,
};

use clap::Parser as _;
use tokio::time::{Instant, sleep};

use crate::{
    backup::{
        Backup, Copy, Members,
        snapshot::{self, Place},
        store::Store,
    },
    cli::{
        arguments::{Color, Global, OfMembers, Scheduled},
        exit::Exit,
        runtime,
        terminal::output::Output,
    },
    clients::input,
    desired::{BUCKET_SECRET, SHARED, SNAPSHOT},
    output::render,
    stack::Address,
    value::{certificate::Credentials, limit},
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
    let done = runtime(
        async {
            match part {
                Scheduled::Save(of) => save(&of, &output).await,
                Scheduled::Store { of, bucket, keep } => store(&of, &bucket, keep, &output).await,
            }
        },
        &output,
    );
    ExitCode::from(done.unwrap_or_else(|exit| exit).code())
}

fn file() -> PathBuf {
    Path::new(SHARED).join("backup.json")
}

/// Saves a snapshot of a healthy member, and what that member has.
async fn save(of: &OfMembers, output: &Output) -> Result<Exit, Exit> {
    let credentials = credentials(of, output)?;
    let members = Members { urls: &of.endpoint, credentials: credentials.as_ref() };
    let place = Place { folder: Path::new(SHARED), namespace: &of.namespace, stack: &of.stack };
    let made = members.save(place, output.now()).await;
    let made = made.map_err(|error| output.error(&error.to_string(), None))?;
    let written = fs::hard_link(&made.saved.path, Path::new(SHARED).join(SNAPSHOT));
    let written = written.and_then(|()| fs::write(file(), serde_json::to_vec(&made)?));
    written.map_err(|error| output.error(&format!("cannot write to `{SHARED}`: {error}"), None))?;
    output.say(&format!("Saved a snapshot of {} ({})", made.member, render::size(made.saved.bytes)));
    Ok(Exit::Success)
}

/// Compares the copy with the member, and stores the snapshot.
async fn store(of: &OfMembers, below: &Address, keep: Option<usize>, output: &Output) -> Result<Exit, Exit> {
    let failed = |what: String| output.error(&what, None);
    let made =
        input::file(file(), limit::PROOF).and_then(|bytes| Ok(serde_json::from_slice::<Backup>(&bytes)?));
    let made = made.map_err(|error| failed(format!("cannot read what was saved: {error}")))?;
    let credentials = credentials(of, output)?;
    let members = Members { urls: &of.endpoint, credentials: credentials.as_ref() };
    let copy = copy(&members, made.saved.revision).await.map_err(failed)?;
    if let Some(difference) = made.differs_from(&copy) {
        return Err(failed(difference));
    }
    let proven = snapshot::record_proof(&made.saved.path, &made.saved.sha256, output.now());
    proven.map_err(|error| failed(format!("cannot write to `{SHARED}`: {error}")))?;
    let authority = Path::new(BUCKET_SECRET).join("ca.crt");
    let store = Store::of_job(&of.namespace, &of.stack, below.clone(), &authority);
    let stored = store.keep(&made.saved.path, |text| output.say(text)).await;
    let stored = stored.map_err(|error| failed(error.to_string()))?;
    output.say(&format!("Stored {stored}, up to revision {}; a restored copy was read", copy.revision));
    if let Some(keep) = keep {
        store.prune(&stored, keep, |text| output.say(text)).await;
    }
    Ok(Exit::Success)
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
