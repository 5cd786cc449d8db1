//! The `guard` command. The guard's pod uses `guard run`, and users control it with `pause` and `resume`.

use std::{path::Path, time::Duration};

use jiff::SignedDuration;
use tokio::sync::watch;

use crate::{
    cli::{
        arguments::{Global, Guard as Arguments},
        exit::Exit,
        files::applied,
        metrics::{EndpointState, serve},
        process,
        terminal::{output::Output, signal::Signals},
    },
    desired::{Names, guard::PORT},
    engine::{
        guard::{self, Shared},
        handle::Handle,
    },
    output::render::when,
    value::{
        command::{Command, Target},
        message::{Message, message},
        object::Kind,
    },
    world::observed::Lookup,
};

/// Dispatches to `guard pause`, `guard resume` or `guard run`.
pub async fn guard(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    match arguments {
        Arguments::Pause { file, time } => pause(file, *time, global, output).await,
        Arguments::Resume { file } => resume(file, global, output).await,
        Arguments::Run { namespace, stack } => run(namespace, stack, global, output).await,
    }
}

async fn run(namespace: &str, stack: &str, global: &Global, output: &Output) -> Result<Exit, Exit> {
    process::hide_files_from_others();
    let cluster = global.cluster().await.map_err(|error| output.report_cluster_error(&error))?;
    let status = Shared::new(namespace, stack);
    let mut signals = Signals::listen();
    let shared = status.clone();
    let clock = global.connection.clock.clone();
    let endpoint_state = move || {
        let status = shared.get();
        let problem = (!status.is_ready()).then_some("the guard is not making repairs");
        EndpointState {
            samples: status.samples(clock.now()),
            problem,
            obstacles: status.obstacles(),
            gaps: Vec::new(),
        }
    };
    serve(PORT, endpoint_state)
        .await
        .map_err(|error| output.error(format!("cannot serve metrics: {error}"), None))?;
    output.set_target(Target::named(namespace, stack));
    let log =
        |line: Message| output.say(message!("{now} {line}", now = format!("{:.0}", output.now()), line));
    log(format!("etcdctl-stack {} guards {namespace}/{stack}", env!("CARGO_PKG_VERSION")).into());
    let (stop_sender, stop_receiver) = watch::channel(false);
    let until_signal = async {
        signals.next().await;
        stop_sender.send_replace(true);
    };
    tokio::join!(guard::run(&cluster, &status, &log, stop_receiver), until_signal);
    Ok(Exit::Success)
}

async fn pause(file: &Path, time: Duration, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let (cluster, names) = require_guard(file, global, output).await?;
    let time = SignedDuration::try_from(time).unwrap_or(SignedDuration::MAX);
    let pause =
        cluster.pause_guard(&names, time).await.map_err(|error| output.report_cluster_error(&error))?;
    let stack = &names.stack;
    let until = when(pause.until);
    Ok(output.print_last_line(message!(
        "The guard of {stack} is paused and will make no repairs until {until}.\nTo resume earlier: {resume}",
        stack,
        until,
        resume = Command::tool("guard resume").bare()
    )))
}

async fn resume(file: &Path, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let (cluster, names) = require_guard(file, global, output).await?;
    let (closed, paused) =
        cluster.resume_guard(&names).await.map_err(|error| output.report_cluster_error(&error))?;
    let stack = &names.stack;
    let paused = paused.map(|_| "is no longer paused".to_owned());
    let closed = closed.iter().map(|repair| format!("may attempt the repair `{repair}` again"));
    let mut outcomes: Vec<String> = paused.into_iter().chain(closed).collect();
    if outcomes.is_empty() {
        outcomes.push("is not paused, and none of its repairs are suspended".to_owned());
    }
    let lines = outcomes.iter().map(|outcome| format!("The guard of {stack} {outcome}."));
    Ok(output.print_last_line(Message::join(lines, "\n")))
}

/// Fails unless the stack has a guard. Returns the cluster and the stack's object names.
async fn require_guard(file: &Path, global: &Global, output: &Output) -> Result<(Handle, Names), Exit> {
    let loaded = applied::load(file, global, output).await?;
    let cluster = global.cluster_for(&loaded).await.map_err(|error| output.report_cluster_error(&error))?;
    let names = loaded.names();

    // Check the cluster, because the stack file may differ from what has been applied.
    match cluster.reader().object(&names.guard(Kind::ConfigMap)).await {
        Lookup::Found(_) => Ok((cluster, names)),
        Lookup::Failed(reason) => Err(output.error(reason, None)),
        Lookup::Absent => {
            let help = message!(
                "to start a guard, make sure the stack file has a `[guard]` section and run {apply}",
                apply = Command::plain_apply()
            );
            Err(output.error(format!("stack `{}` has no guard", names.stack), Some(help)))
        }
    }
}
