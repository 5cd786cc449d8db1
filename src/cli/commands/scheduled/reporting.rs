//! Reports a container's progress and result to the process that created its pod.
//!
//! That process may lack permission to read logs, so we serve progress on a port and put the result in the
//! pod's status.

use std::{cell::RefCell, fs, future::pending, net::Ipv4Addr};

use tokio::{io::AsyncWriteExt as _, net::TcpListener};

use crate::{
    backup::Reported,
    cli::{
        exit::Exit,
        terminal::{output::Output, transfers::with_progress},
    },
    clients::progress::{report, watched},
    desired::PROGRESS_PORT,
    value::{
        backup_problem::BackupProblem,
        transfer::{Transfer, Update},
    },
};

/// The kubelet copies this file into the pod's status when the container exits.
const TERMINATION_LOG: &str = "/dev/termination-log";

/// Who receives a container's progress.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    /// Progress only goes to the container's log.
    LogOnly,
    /// Progress is logged. The process that created the pod can also read the progress and the result.
    PodCreator,
}

/// Runs `work` and reports on it to `audience`.
pub async fn run(
    work: impl Future<Output = Result<Reported, Exit>>,
    audience: Audience,
    output: &Output,
) -> Result<Exit, Exit> {
    if audience == Audience::LogOnly {
        return with_progress(work, output).await.map(|_| Exit::Success);
    }
    let latest_transfer: RefCell<Option<Transfer>> = RefCell::default();
    let tracked_work = watched(work, |update| {
        if let Update::Moved(transfer) = &update {
            latest_transfer.replace(Some(transfer.clone()));
        }
        report(update);
    });
    let reported = tokio::select! {
        done = with_progress(tracked_work, output) => done?,
        never = serve_progress(&latest_transfer) => match never {},
    };
    let result = serde_json::json!(Reported { transfer: latest_transfer.take(), ..reported }).to_string();
    fs::write(TERMINATION_LOG, result)
        .map_err(|error| output.error(format!("cannot write `{TERMINATION_LOG}`: {error}"), None))?;
    Ok(Exit::Success)
}

/// Leaves a scheduled backup's problem in the pod's status, where `status` finds it.
pub fn report_to_status(problem: &BackupProblem, output: &Output) {
    if let Err(error) = fs::write(TERMINATION_LOG, serde_json::json!(problem).to_string()) {
        output.say(format!(
            "`status` will not show this problem, because `{TERMINATION_LOG}` cannot be written: {error}"
        ));
    }
}

/// Sends the latest progress as JSON on each connection. Never returns, so a listener error cannot cancel the
/// work.
async fn serve_progress(latest_transfer: &RefCell<Option<Transfer>>) -> ! {
    if let Ok(listener) = TcpListener::bind((Ipv4Addr::LOCALHOST, PROGRESS_PORT)).await {
        while let Ok((mut stream, _)) = listener.accept().await {
            let response = serde_json::json!(*latest_transfer.borrow()).to_string();
            drop(stream.write_all(response.as_bytes()).await);
        }
    }
    pending().await
}
