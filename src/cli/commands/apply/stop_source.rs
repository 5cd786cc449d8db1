//! Stops the source cluster during a move, by running the `--stop-source` command or prompting the user.

use std::{
    io::{self, IsTerminal as _},
    process::Stdio,
};

use futures::FutureExt as _;

use crate::{
    cli::{
        exit::Exit,
        terminal::{consent, output::Output},
    },
    engine::{execute::Person, observe::Planned},
    plan::Action,
    value::{message::message, source::Question},
};

/// Returns the callback that handles a move's prompts, or `None` if the plan contains no move.
pub fn move_prompt_handler(
    Planned { plan, desired, .. }: &Planned,
    command: Option<String>,
    output: &Output,
) -> Result<Option<Person>, Exit> {
    if !plan.steps.iter().flat_map(|step| &step.actions).any(|action| matches!(action, Action::MoveIn { .. }))
    {
        return Ok(None);
    }
    // An unset shell variable expands to an empty command, which would succeed without stopping anything.
    let command = command.filter(|command| !command.trim().is_empty());
    if command.is_none() && !io::stdin().is_terminal() {
        let help = message!("nothing was changed; run this at a terminal, or add `--stop-source COMMAND`");
        return Err(output.error(
            "a move requires stopping the source cluster, but there is no terminal to confirm that step",
            Some(help),
        ));
    }
    let output = output.clone();
    let address = desired.client_service_url();
    Ok(Some(Box::new(move |question| match (question, command.clone()) {
        (Question::MayFence, Some(_)) => async { Ok(()) }.boxed(),
        (Question::StopSource, Some(command)) => run_stop_command(command).boxed(),
        (Question::MayFence, None) => {
            confirm("Writes to the source will fail from now on.".to_owned(), "yes", output.clone()).boxed()
        }
        (Question::StopSource, None) => {
            let what = format!(
                "Now stop every member of the source cluster permanently, and point its clients at \
                     {address}."
            );
            confirm(what, "stopped", output.clone()).boxed()
        }
    })))
}

async fn run_stop_command(command: String) -> Result<(), String> {
    let mut shell = tokio::process::Command::new("sh");
    // Redirect the command's output to stderr, because our stdout may carry JSON.
    shell.args(["-c", &command]).stdin(Stdio::null()).stdout(io::stderr()).kill_on_drop(true);
    match shell.status().await {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(format!("the command in `--stop-source` has failed with {status}")),
        Err(error) => Err(format!("the command in `--stop-source` cannot run: {error}")),
    }
}

/// Prompts on a separate thread, so that waiting for input does not block the renewal of the lock.
async fn confirm(what: String, yes: &'static str, output: Output) -> Result<(), String> {
    let (send, answer) = tokio::sync::oneshot::channel();
    std::thread::spawn(move || {
        send.send(consent::prompt_for_answer(format!("{what} Type `{yes}` to continue:"), yes, &output))
    });
    if answer.await == Ok(true) { Ok(()) } else { Err(format!("the answer was not `{yes}`")) }
}
