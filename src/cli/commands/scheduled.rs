//! What this tool does in pods, such as those of the CronJob for backups. Nobody types it, and nobody
//! reads it unless a job has failed: Kubernetes shows the last lines with the pod.

mod reporting;

use std::{io, path::Path, process::ExitCode};

use clap::Parser as _;

use crate::{
    backup::{
        Failure, Members, Stored, in_pod,
        snapshot::{Confirmed, Place},
        store::Store,
    },
    cli::{
        arguments::{Color, Global, OfMembers, Scheduled},
        exit::Exit,
        runtime,
        terminal::{output::Output, signal::Signals},
    },
    clients::{input, kubernetes::Clock},
    desired::SHARED,
    output::render,
    value::{certificate::Credentials, limit},
    world::rules::restorer::DAMAGED,
};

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
    let work = play(&part, &global.connection.clock, &output);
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

/// Returns what the part has stored.
async fn play(part: &Scheduled, clock: &Clock, output: &Output) -> Result<Option<Stored>, Exit> {
    let say = |text: &str| output.say(text);
    let failed = |failure: Failure| {
        let exit = output.error(&failure.to_string(), None);
        if matches!(failure, Failure::Damaged(_)) { Exit::Command(DAMAGED) } else { exit }
    };
    match part {
        Scheduled::Fetch { from, sha256 } => in_pod::fetch(from, sha256).await.map_err(failed)?,
        Scheduled::Forward { to, encrypt_to } => in_pod::forward(to, encrypt_to).await.map_err(failed)?,
        Scheduled::Save { of, no_quorum } => {
            let credentials = credentials(of, output)?;
            let members = Members { urls: &of.endpoint, credentials: credentials.as_ref() };
            let place = Place { folder: Path::new(SHARED), namespace: &of.namespace, stack: &of.stack };
            let confirmed = if *no_quorum { Confirmed::No } else { Confirmed::ByQuorum };
            let made = in_pod::save(&members, confirmed, place, clock.now()).await.map_err(failed)?;
            say(&format!("Saved a snapshot of {} ({})", made.member, render::size(made.saved.bytes)));
        }
        Scheduled::Store { of, bucket, encrypt_to, keep, no_drill } => {
            let credentials = if *no_drill { None } else { credentials(of, output)? };
            let members =
                (!no_drill).then(|| Members { urls: &of.endpoint, credentials: credentials.as_ref() });
            let store = Store::of_job(&of.namespace, &of.stack, bucket.clone(), encrypt_to);
            let stored = in_pod::store(&store, members.as_ref(), clock, say).await.map_err(failed)?;
            let proof = if *no_drill { "" } else { "; a restored copy was read" };
            say(&format!("Stored {}, up to revision {}{proof}", stored.location, stored.revision));
            if let Some(keep) = keep {
                store.prune(&stored.location, *keep, say).await;
            }
            return Ok(Some(stored));
        }
    }
    Ok(None)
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
