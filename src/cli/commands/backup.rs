//! The `backup` command, and the parts that `drill` shares with it.

use std::{collections::BTreeSet, time::Duration};

use serde_json::json;

use crate::{
    backup::{BackupFailure, BackupSource, Taken, Work},
    cli::{
        arguments::{
            Backup, Global,
            snapshot_dir::{choose_snapshot_dir, snapshot_dir_origin},
        },
        exit::Exit,
        files::applied,
        terminal::{output::Output, signal::Signals, transfers::with_progress},
    },
    desired::{Desired, desired},
    engine::{handle::Handle, observe::look, stack_file::StackFile},
    output::render,
    plan::adjust_to_live,
    value::{recipient::ENCRYPTED, route::Saver},
    world::observed::{Members, Observed},
};

/// Saves a snapshot and, unless `--no-drill` is given, tests that it can be restored.
pub async fn backup(arguments: &Backup, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = applied::load(&arguments.file, global, output).await?;
    let (cluster, desired, observed) = observe_stack(&loaded, global, output).await?;
    let given = arguments.local.snapshot_dir.as_deref();
    let should_drill = !arguments.no_drill;
    let route = desired.stack.snapshot_route(Saver::Backup(snapshot_dir_origin(given)));
    let snapshot_dir = choose_snapshot_dir(given);
    let mut runner = InterruptibleWork::new(&cluster, &desired, arguments.how.step_timeout, global, output);
    let taken = runner
        .run(async |work| work.take(&observed, route, snapshot_dir.as_deref(), should_drill).await)
        .await?;
    announce_snapshot(&taken, &observed, output);
    let stored = runner
        .run(async |work| {
            work.keep(taken, route, snapshot_dir.as_deref(), should_drill, |text| output.say(text)).await
        })
        .await?;
    if stored.proven_at.is_some() {
        output.say(if stored.location.to_string().ends_with(ENCRYPTED) {
            "The snapshot passed a restore drill before it was encrypted"
        } else {
            "The snapshot passed a restore drill"
        });
    }
    Ok(if arguments.how.json {
        output.print_result(&format!("{:#}\n", json!(stored)))
    } else {
        output.print_last_line(stored.location.to_string())
    })
}

fn announce_snapshot(taken: &Taken, observed: &Observed, output: &Output) {
    let (member, bytes) = match taken {
        Taken::ByPod(member, stored) => (member, stored.bytes),
        Taken::Here(made) => (&made.member, made.saved.bytes),
    };
    output.say(format!("Saved a snapshot of {member} ({})", render::size(bytes)));
    if let Members::Read(etcd_state) = &observed.members {
        let persistent_alarms = etcd_state.alarms.iter().filter(|alarm| !alarm.is_of_space());
        for alarm in persistent_alarms.map(|alarm| &alarm.name).collect::<BTreeSet<_>>() {
            output.say(format!(
                "The {alarm} alarm is active, so a cluster restored from this snapshot will also have the \
                 alarm"
            ));
        }
    }
}

/// Connects to Kubernetes and returns the stack's desired and observed state.
pub(super) async fn observe_stack(
    loaded: &StackFile,
    global: &Global,
    output: &Output,
) -> Result<(Handle, Desired, Observed), Exit> {
    let cluster = global.cluster_for(loaded).await.map_err(|error| output.report_cluster_error(&error))?;
    let stack = &loaded.checked.stack;
    if let Some(pods) =
        stack.backup.as_ref().filter(|backup| backup.is_stored).and_then(|backup| backup.pods())
    {
        let account = pods.service_account.map(|name| format!(" as ServiceAccount `{name}`"));
        output.say(format!(
            "The stack's snapshot pods run image `{}`{}",
            pods.image,
            account.unwrap_or_default()
        ));
    }
    let observed =
        look(&cluster.reader(), stack).await.map_err(|error| output.report_cluster_error(&error))?;
    let desired = adjust_to_live(&desired(stack), &observed.live);
    Ok((cluster, desired, observed))
}

/// Runs backup operations with a progress display, and cleans up if a signal interrupts them.
pub(super) struct InterruptibleWork<'a> {
    pub work: Work<'a>,
    signals: Signals,
    output: &'a Output,
}

impl<'a> InterruptibleWork<'a> {
    pub fn new(
        cluster: &Handle,
        desired: &'a Desired,
        step_timeout: Duration,
        global: &Global,
        output: &'a Output,
    ) -> Self {
        let source =
            BackupSource { reader: cluster.reader(), writer: cluster.writer(), desired, credentials: None };
        let work = Work::new(source, global.connection.clock.clone(), step_timeout);
        InterruptibleWork { work, signals: Signals::listen(), output }
    }

    pub async fn run<T>(
        &mut self,
        operation: impl AsyncFnOnce(&mut Work<'a>) -> Result<T, BackupFailure>,
    ) -> Result<T, Exit> {
        let InterruptibleWork { work, signals, output } = self;
        let signal = tokio::select! {
            done = with_progress(operation(work), output) => return done.map_err(|failure| report_failure(&failure, output)),
            signal = signals.next() => signal,
        };
        let leftover = work.abandon().await;
        output.say("Interrupted.");
        leftover.iter().for_each(|leftover| output.say(leftover));
        Err(Exit::Signal(signal))
    }
}

pub(super) fn report_failure(failure: &BackupFailure, output: &Output) -> Exit {
    output.error(failure.message(), failure.help())
}
