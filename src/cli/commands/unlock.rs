//! The `unlock` command, which shows who holds a stack's lock and breaks the lock after confirmation.

use std::time::Duration;

use crate::{
    cli::{
        approval,
        arguments::{Global, Unlock as Arguments},
        exit::Exit,
        files::applied,
        terminal::{consent, output::Output},
    },
    clients::kubernetes::{self, Held},
    desired::Names,
    engine::{
        execute::{LOCK_SECONDS, UNRENEWED_SECONDS},
        handle::Handle,
        identity::{self, Liveness},
    },
    output::render::when,
    value::message::message,
};

/// The maximum time that an active run needs to notice that it has lost the lock.
const TAKEOVER_SECONDS: u32 = UNRENEWED_SECONDS;

/// Frees a stack's lock. Does nothing if the lock is already free or has expired.
pub async fn unlock(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = applied::load(&arguments.file, global, output).await?;
    let cluster = global.cluster_for(&loaded).await.map_err(|error| output.report_cluster_error(&error))?;
    let names = loaded.names();
    // If a newer version of the tool wrote the journal, fail before prompting the user.
    cluster.reader().journal(&names).await.map_err(|error| output.report_cluster_error(&error))?;
    let held = cluster.reader().held(&names).await.map_err(|error| output.report_cluster_error(&error))?;
    let Some(held) = held else { return Ok(output.print_result("Nobody holds the lock.\n")) };
    if held.until <= output.now() {
        let text = format!("Nobody holds the lock: the lock of {} has expired.", held.identity);
        return Ok(output.print_last_line(text));
    }
    let liveness = identity::liveness(&held.identity);
    output.print_partial_result(&describe_lock(&held, liveness, output))?;
    require_confirmation(arguments, &held, &names, output)?;
    break_and_free_lock(&cluster, &names, &held, liveness, output).await
}

/// Describes the lock's holder and the consequences of breaking the lock.
fn describe_lock(held: &Held, liveness: Liveness, output: &Output) -> String {
    let Held { identity, since, .. } = held;
    let since = since.map_or_default(|since| format!(", which took it at {}", when(since)));
    let liveness_text = match liveness {
        Liveness::Over => "That run is dead: its process on this machine has ended.".to_owned(),
        Liveness::Alive => "That run is alive: its process is running on this machine.".to_owned(),
        Liveness::Unknown => format!(
            "It is not known whether that run is still alive. You may not need to unlock: `apply` \
             automatically takes over a lock that has not been renewed for {LOCK_SECONDS} s."
        ),
    };
    let consequences = format!(
        "If that run is still alive, unlocking stops it within {TAKEOVER_SECONDS} s, possibly in the \
         middle of a step. No other run can start during that time. The next apply resumes the interrupted \
         run."
    );
    let style = output.stdout_style;
    let mut text = style.line("The lock is held by ", 2, format!("{identity}{since}."));
    text += &style.line("", 0, liveness_text);
    if liveness != Liveness::Over {
        text += &style.line("", 0, consequences);
    }
    text
}

fn require_confirmation(
    arguments: &Arguments,
    held: &Held,
    names: &Names,
    output: &Output,
) -> Result<(), Exit> {
    let Held { identity, .. } = held;
    match &arguments.force_unlock_of {
        Some(named) if named == identity => Ok(()),
        Some(named) => {
            let what = format!("the lock is held by {identity}, not by {named}");
            let help =
                message!("nothing was changed; pass the identity of the lock holder, exactly as shown");
            output.error(what, Some(help));
            Err(Exit::Locked)
        }
        None if approval::can_prompt() => {
            let stack = &names.stack;
            let question = format!("Type the stack's name, `{stack}`, to take the lock away from that run:");
            if consent::prompt_for_answer(question, stack, output) {
                return Ok(());
            }
            output.say("Nothing was changed.");
            Err(Exit::Error)
        }
        None => {
            let help = message!(
                "pass --force-unlock-of with the identity of the lock holder, exactly as shown above"
            );
            Err(output
                .error("unlock asks for confirmation, but there is no terminal for the prompt", Some(help)))
        }
    }
}

/// Takes over the lock, waits long enough for the previous holder to notice, and then frees the lock. If this process
/// is killed in the meantime, the lock expires.
async fn break_and_free_lock(
    cluster: &Handle,
    names: &Names,
    held: &Held,
    liveness: Liveness,
    output: &Output,
) -> Result<Exit, Exit> {
    let failed = |error: kubernetes::Error| {
        let help =
            error.help().unwrap_or_else(|| message!("run `unlock` again to see who holds the lock now"));
        output.error(error.message(), Some(help))
    };
    let writer = cluster.writer();
    let me = identity::without_liveness_check(cluster.now());
    let lock =
        writer.break_lock(names, held, &me, output.now(), TAKEOVER_SECONDS + 5).await.map_err(failed)?;
    if liveness != Liveness::Over {
        output.say(format!("Waiting {TAKEOVER_SECONDS} s for that run to stop, in case it is still alive."));
        tokio::time::sleep(Duration::from_secs(u64::from(TAKEOVER_SECONDS))).await;
    }
    writer.unlock(lock).await.map_err(failed)?;
    Ok(output.print_result("The lock is free.\n"))
}
