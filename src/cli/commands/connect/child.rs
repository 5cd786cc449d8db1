//! Runs a command in the foreground and forwards signals to it.

use std::{ffi::OsString, io, os::unix::process::ExitStatusExt, process::ExitStatus};

use tokio::process::{Child, Command};

use crate::cli::process;

/// Runs `command` with extra environment variables, and forwards each signal that `signals` yields.
///
/// Returns the exit code, or 128 plus the signal number if a signal killed the command.
pub async fn run(
    command: &[OsString],
    environment: Vec<(&'static str, OsString)>,
    mut signals: impl AsyncFnMut() -> u8,
) -> io::Result<u8> {
    let [program, arguments @ ..] = command else {
        return Err(io::Error::from(io::ErrorKind::InvalidInput));
    };
    let inherited = std::env::vars_os().map(|(name, _)| name);
    let mut child = self::build_command(program, inherited, environment).args(arguments).spawn()?;
    loop {
        tokio::select! {
            status = child.wait() => return Ok(shell_exit_code(status?)),
            number = signals() => forward_signal(&child, number),
        }
    }
}

/// Builds the command without inherited `ETCDCTL_*` variables. Inherited values are meant for another cluster, and can
/// disable TLS verification.
fn build_command(
    program: &OsString,
    inherited: impl Iterator<Item = OsString>,
    environment: Vec<(&'static str, OsString)>,
) -> Command {
    let mut command = Command::new(program);
    let is_etcdctl_variable = |name: &OsString| name.as_encoded_bytes().starts_with(b"ETCDCTL_");
    for name in inherited.filter(is_etcdctl_variable) {
        command.env_remove(name);
    }
    command.envs(environment);
    command
}

/// Sends a signal to the child, unless the child has already exited.
fn forward_signal(child: &Child, number: u8) {
    if let Some(id) = child.id() {
        process::forward_signal(id, number);
    }
}

fn shell_exit_code(status: ExitStatus) -> u8 {
    let code = status.code().or_else(|| status.signal().map(|signal| 128 + signal)).unwrap_or(1);
    u8::try_from(code).unwrap_or(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shell(script: &str) -> Vec<OsString> {
        ["sh", "-c", script].map(OsString::from).to_vec()
    }

    async fn no_signals() -> u8 {
        std::future::pending().await
    }

    #[tokio::test]
    async fn run_returns_the_exit_code_of_the_command() {
        assert_eq!(run(&shell("exit 7"), Vec::new(), no_signals).await.unwrap(), 7);
        assert_eq!(run(&shell("kill -TERM $$"), Vec::new(), no_signals).await.unwrap(), 143);
        let environment = vec![("ETCDCTL_KEY", OsString::from("here"))];
        assert_eq!(run(&shell("test $ETCDCTL_KEY = here"), environment, no_signals).await.unwrap(), 0);
        let missing = run(&["no-such-command-here".into()], Vec::new(), no_signals).await;
        assert_eq!(missing.unwrap_err().kind(), io::ErrorKind::NotFound);
    }

    #[test]
    fn etcdctl_variables_of_the_callers_shell_are_not_passed_on() {
        let inherited = ["ETCDCTL_USER", "PATH", "ETCDCTL_KEY", "ETCD_NAME"].map(OsString::from);
        let environment = vec![("ETCDCTL_KEY", OsString::from("here"))];
        let command = build_command(&"etcdctl".into(), inherited.into_iter(), environment);
        let changed: Vec<_> = command.as_std().get_envs().collect();
        assert_eq!(
            changed,
            [("ETCDCTL_KEY".as_ref(), Some("here".as_ref())), ("ETCDCTL_USER".as_ref(), None)]
        );
    }

    #[tokio::test]
    async fn signal_is_forwarded_and_the_command_exits_with_its_own_code() {
        let dir = tempfile::tempdir().unwrap();
        let ready = dir.path().join("ready");
        let script = format!("trap 'exit 9' TERM; : > {}; while :; do sleep 0.02; done", ready.display());
        let mut sent = false;
        let signals = async || {
            while sent || !ready.exists() {
                tokio::time::sleep(std::time::Duration::from_millis(10)).await;
            }
            sent = true;
            15
        };
        assert_eq!(run(&shell(&script), Vec::new(), signals).await.unwrap(), 9);
    }
}
