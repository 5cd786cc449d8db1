//! Whether another process runs, and since when.

use rustix::process::{Pid, test_kill_process};

use crate::{clients::input, value::limit};

/// Whether a process with this ID runs, no matter whose it is. It does not if there
/// is none (`kill(2)`, signal 0) or if it is a zombie.
pub fn runs(id: u32) -> bool {
    let none = |id| test_kill_process(id) == Err(rustix::io::Errno::SRCH);
    !i32::try_from(id).ok().and_then(Pid::from_raw).is_some_and(none) && !has_ended(id)
}

/// Whether a process is a zombie. In a container without an init process it remains
/// one for as long as its parent runs.
fn has_ended(id: u32) -> bool {
    stat(id)
        .and_then(|stat| stat.into_iter().next())
        .is_some_and(|state| ["Z", "X"].contains(&state.as_str()))
}

/// When a process started, in ticks since the boot; `None` when there is none.
pub fn start_time(id: u32) -> Option<String> {
    stat(id)?.into_iter().nth(19)
}

/// What `/proc/PID/stat` says after the name: the state comes first, which is
/// field 3 of `proc(5)`.
fn stat(id: u32) -> Option<Vec<String>> {
    let stat = input::text(format!("/proc/{id}/stat"), limit::SYSTEM_FILE).ok()?;
    Some(stat.rsplit_once(')')?.1.split_whitespace().map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_of_another_user_runs_and_one_that_ended_does_not() {
        assert!(runs(1) && runs(std::process::id()));
        let mut child = std::process::Command::new("true").spawn().unwrap();
        child.wait().unwrap();
        assert!(!runs(child.id()));
    }

    #[test]
    fn a_zombie_does_not_run() {
        let mut child =
            std::process::Command::new("cat").stdin(std::process::Stdio::piped()).spawn().unwrap();
        assert!(runs(child.id()));
        drop(child.stdin.take());
        while runs(child.id()) {
            std::thread::yield_now();
        }
        assert!(start_time(child.id()).is_some(), "it is there still");
        child.wait().unwrap();
    }
}
