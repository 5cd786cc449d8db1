//! Internal commands that run in pods, such as those of the backup CronJob.
//!
//! Users normally see this output only when a job fails and Kubernetes shows the last lines in the pod's
//! status.

mod install;
mod reporting;
mod rotation;
mod streaming;

use std::{path::Path, process::ExitCode, time::Duration};

use clap::Parser as _;
use reporting::Audience;

use crate::{
    backup::{
        BackupFailure, Members, Reported,
        bucket::{advise_for_pod, outlast_outages},
        in_pod,
        log::retention::Retention,
        read_certificate,
        snapshot::{Confirmed, Place},
        store::Store,
    },
    cli::{
        arguments::{Color, Global, MemberOptions, Scheduled},
        exit::Exit,
        process, run_on_new_runtime,
        terminal::{output::Output, signal::Signals},
    },
    clients::kubernetes::Clock,
    desired::SHARED,
    output::render,
    value::{
        backup_problem::{BackupProblem, describe_unadopted},
        certificate::Credentials,
        command::Target,
        message::{Message, message},
        retention::Policy,
        snapshot_name::{Encoding, stack_of_snapshot},
        transfer::DAMAGED,
    },
};

/// Parses the container's arguments and runs the command.
pub fn main() -> ExitCode {
    process::hide_files_from_others();
    advise_for_pod();
    let global = Global {
        namespace: None,
        context: None,
        kubeconfig: None,
        color: Color::Never,
        no_color: true,
        verbose: 0,
        connection: Default::default(),
    };
    let output = Output::new(&global);
    let command = match Scheduled::try_parse_from(std::env::args_os().skip(1)) {
        Ok(command) => command,
        Err(error) => {
            let lines = Message::join(error.to_string().lines(), "\n");
            return ExitCode::from(output.error(lines, None).code());
        }
    };
    let audience = match &command {
        Scheduled::Save { of, .. } | Scheduled::Store { of, .. } if of.report => Audience::PodCreator,
        Scheduled::Fetch { .. } | Scheduled::Forward { .. } => Audience::PodCreator,
        Scheduled::Save { .. }
        | Scheduled::Store { .. }
        | Scheduled::Test { .. }
        | Scheduled::Record { .. }
        | Scheduled::Relay { .. } => Audience::LogOnly,
        Scheduled::Stream(arguments) => {
            let result =
                run_on_new_runtime(streaming::stream(arguments, &global.connection.clock, &output), &output);
            return ExitCode::from(result.unwrap_or_else(|exit| exit).code());
        }
    };
    let work = run_command(&command, &global.connection.clock, &output);
    let until_signal = async {
        let mut signals = Signals::listen();
        tokio::select! {
            result = reporting::run(work, audience, &output) => result,
            signal = signals.next() => Err(Exit::Signal(signal)),
        }
    };
    let result = run_on_new_runtime(until_signal, &output);
    ExitCode::from(result.unwrap_or_else(|exit| exit).code())
}

/// Runs a one-shot command and returns what it stored or built. `main` handles `Stream` separately.
async fn run_command(command: &Scheduled, clock: &Clock, output: &Output) -> Result<Reported, Exit> {
    let say = |text: &str| output.say(text);
    let failed = |failure: BackupFailure| {
        let exit = output.error(failure.message(), None);
        if failure.is_damage() { Exit::Command(DAMAGED) } else { exit }
    };
    if let Scheduled::Test { delay, .. } = command {
        tokio::time::sleep(Duration::from_secs(*delay)).await;
    }
    if let Some(bucket) = command.bucket() {
        let has_responded = in_pod::await_bucket(bucket, say).await.map_err(failed)?;
        // These two pods lose no work if they fail, and a user is waiting for their response.
        let is_interactive = matches!(command, Scheduled::Relay { .. } | Scheduled::Test { .. });
        if has_responded && !is_interactive {
            outlast_outages();
        }
    }
    match command {
        Scheduled::Stream(_) => {}
        Scheduled::Relay { bucket, hash } => in_pod::serve_relay(bucket, hash).await.map_err(failed)?,
        Scheduled::Test { of, bucket, encrypt_to, ask_members, .. } => {
            let credentials = if *ask_members { load_credentials(of, output)? } else { None };
            let members =
                ask_members.then(|| Members { urls: &of.endpoint, credentials: credentials.as_ref() });
            if let Some(members) = &members {
                members.wait_until_reachable(say).await;
            }
            let name = format!("{}_{}.test-{}", of.namespace, of.stack, clock.now().as_millisecond());
            in_pod::check_backup_access(members.as_ref(), bucket, &name, encrypt_to).await.map_err(failed)?;
        }
        Scheduled::Record { of, bucket, choice } => {
            let store = Store::for_cron_job(&of.namespace, &of.stack, bucket.clone(), Encoding::default());
            in_pod::record(&store, choice.clone()).await.map_err(failed)?;
        }
        Scheduled::Fetch { from, sha256, revision: None, .. } => {
            in_pod::fetch(from, sha256).await.map_err(failed)?
        }
        Scheduled::Fetch { from, sha256, revision: Some(revision), .. } => {
            let built = Some(in_pod::build(from, *revision, sha256).await.map_err(failed)?);
            return Ok(Reported { built, ..Reported::default() });
        }
        Scheduled::Forward { to, storing } => {
            let (namespace, stack) = stack_of_snapshot(to.name()).unwrap_or_default();
            let install = install::from_environment(namespace, stack);
            in_pod::forward(to, storing.encoding(), &install).await.map_err(failed)?;
            let store = Store::for_cron_job(namespace, stack, to.parent(), storing.encoding());
            if let Err(failure) = in_pod::store_record(&store, &install).await {
                output.say(failure.message());
            }
        }
        Scheduled::Save { of, no_quorum } => {
            let credentials = load_credentials(of, output)?;
            let members = Members { urls: &of.endpoint, credentials: credentials.as_ref() };
            let place = Place { dir: Path::new(SHARED), namespace: &of.namespace, stack: &of.stack };
            let confirmed = if *no_quorum { Confirmed::No } else { Confirmed::ByQuorum };
            members.wait_until_reachable(say).await;
            let made = in_pod::save(&members, confirmed, place, clock.now()).await.map_err(failed)?;
            say(&format!("Saved a snapshot of {} ({})", made.member, render::size(made.saved.bytes)));
        }
        Scheduled::Store { of, bucket, storing, keep, keep_daily, no_drill, continuous, holds } => {
            let credentials = if *no_drill { None } else { load_credentials(of, output)? };
            let members =
                (!no_drill).then(|| Members { urls: &of.endpoint, credentials: credentials.as_ref() });
            let store = Store::for_cron_job(&of.namespace, &of.stack, bucket.clone(), storing.encoding());
            let mut install = install::from_environment(&of.namespace, &of.stack);
            let unconfirmed_ip = install::unconfirmed_service_ip().await;
            if unconfirmed_ip.is_some() {
                install = install.into_unadopted_copy();
            }
            let policy =
                Policy { keep: *keep, keep_daily: *keep_daily, continuous: continuous.map(u64::from) };
            let retention = Retention::of(policy, holds, clock.now());
            let stored = in_pod::store(&store, members.as_ref(), &install, &retention, clock, say).await;
            // Let the upload's last progress line be logged now. After an error, it would be taken for part of the error.
            tokio::task::yield_now().await;
            // The process that creates a pod reads the error from the end of the log instead.
            if let Err(BackupFailure::PvcFull(_, kept)) = &stored
                && !of.report
            {
                reporting::report_to_status(&BackupProblem::PvcFull(kept.clone()), output);
            }
            let stored = stored.map_err(failed)?;
            let proof = if *no_drill { "" } else { "; the snapshot passed a restore drill" };
            say(&format!("Stored {}, up to revision {}{proof}", stored.location, stored.revision));
            let recorded = in_pod::store_record(&store, &install).await;
            // A run that waits for this snapshot must go on. A Job has to fail, because `status` trusts its success.
            let finish = |stored| match recorded {
                Err(failure) if !of.report => Err(failed(failure)),
                recorded => {
                    recorded.unwrap_or_else(|failure| output.say(failure.message()));
                    Ok(Reported { stored: Some(stored), ..Reported::default() })
                }
            };
            // The change log may be the original's, so a copy must not record a verdict on it either.
            if let Some(service_ip) = unconfirmed_ip {
                say(&format!("No old backups were deleted, because {}", describe_unadopted(service_ip)));
                reporting::report_to_status(&BackupProblem::Unadopted { service_ip }, output);
                return finish(stored);
            }
            if continuous.is_some() {
                say(&in_pod::prove_log(&store, &stored).await.map_err(failed)?);
            }
            // The backup itself has succeeded, so the Job must not fail.
            match store.prune(&stored.location, &retention, &install, say).await {
                Ok(None) => {}
                Ok(Some(problem)) => reporting::report_to_status(&problem, output),
                Err(why) => {
                    let why = why.with_target(&Target::named(&of.namespace, &of.stack));
                    output.say(message!("Not all old backups were deleted: {why}", why));
                    reporting::report_to_status(&BackupProblem::NotPruned(why.text()), output);
                }
            }
            return finish(stored);
        }
    }
    Ok(Reported::default())
}

fn load_credentials(of: &MemberOptions, output: &Output) -> Result<Option<Credentials>, Exit> {
    of.certificate.as_deref().map(read_certificate).transpose().map_err(|why| output.error(why, None))
}
