//! Looks up the state and start time of local processes.

use rustix::process::{Pid, test_kill_process};

use crate::{clients::input, value::limit};

/// Returns true if the process exists and is not a zombie. Uses `kill(2)` with signal 0, which also detects
/// other users' processes.
pub fn is_running(id: u32) -> bool {
    let is_missing = |id| test_kill_process(id) == Err(rustix::io::Errno::SRCH);
    !i32::try_from(id).ok().and_then(Pid::from_raw).is_some_and(is_missing) && !is_zombie(id)
}

/// Returns true if the process has exited but has not been reaped. In a container without an init process, a zombie
/// persists for as long as its parent runs.
fn is_zombie(id: u32) -> bool {
    read_stat_fields(id)
        .and_then(|stat| stat.into_iter().next())
        .is_some_and(|state| ["Z", "X"].contains(&state.as_str()))
}

/// Returns the process's start time in clock ticks since boot, or `None` if `/proc` does not show the
/// process.
pub fn start_time(id: u32) -> Option<String> {
    read_stat_fields(id)?.into_iter().nth(19)
}

/// Returns the fields of `/proc/PID/stat` that follow the command name, starting with the state (field 3 in
/// `proc(5)`).
fn read_stat_fields(id: u32) -> Option<Vec<String>> {
    let stat = input::text(format!("/proc/{id}/stat"), limit::SYSTEM_FILE).ok()?;
    Some(stat.rsplit_once(')')?.1.split_whitespace().map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_users_process_is_running_and_exited_process_is_not() {
        assert!(is_running(1) && is_running(std::process::id()));
        let mut child = std::process::Command::new("true").spawn().unwrap();
        child.wait().unwrap();
        assert!(!is_running(child.id()));
    }

    #[test]
    fn zombie_is_not_considered_running() {
        let mut child =
            std::process::Command::new("cat").stdin(std::process::Stdio::piped()).spawn().unwrap();
        assert!(is_running(child.id()));
        drop(child.stdin.take());
        while is_running(child.id()) {
            std::thread::yield_now();
        }
        assert!(start_time(child.id()).is_some(), "it is there still");
        child.wait().unwrap();
    }
}
