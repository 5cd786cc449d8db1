//! The identity that a run writes into the lock.
//!
//! The format is `user@host/pid.start.machine`. The PID and start time identify the process, and the boot ID
//! and PID namespace identify the machine. This lets us detect that a run on this machine was killed, and
//! take its lock without waiting for it to expire.

use std::fs;

use jiff::Timestamp;

use crate::{clients::input, value::limit};

mod process;

use process::start_time;

/// Returns the identity of this process.
pub fn for_current_process(now: Timestamp) -> String {
    let user = ["USER", "LOGNAME"].into_iter().find_map(|name| std::env::var(name).ok());
    with_user_name(user.as_deref().unwrap_or("somebody"), now)
}

/// Returns the identity of this process with the given user name.
pub fn with_user_name(user: &str, now: Timestamp) -> String {
    let host = local_host_name();
    let pid = std::process::id();
    match (start_time(pid), boot_and_pid_namespace()) {
        (Some(start), Some(machine)) => format!("{user}@{host}/{pid}.{start}.{machine}"),
        _ => format!("{user}@{host}/{pid}-{}", now.as_millisecond()),
    }
}

/// Returns an identity whose liveness cannot be checked. A lock with this identity is held until it expires, even
/// after this process has exited.
pub fn without_liveness_check(now: Timestamp) -> String {
    format!("{}-unlock", for_current_process(now))
}

/// Whether the process behind an identity is still running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Liveness {
    /// The process is running on this machine.
    Alive,
    /// The process ran on this machine and has exited.
    Over,
    /// The process belongs to another machine, or is not visible to us.
    Unknown,
}

/// Returns true if the lock holder is known to have exited.
pub fn is_dead(identity: &str) -> bool {
    liveness(identity) == Liveness::Over
}

/// Checks whether a lock holder is still running.
pub fn liveness(identity: &str) -> Liveness {
    liveness_with_lookup(identity, start_time).unwrap_or(Liveness::Unknown)
}

/// Implements `liveness`, with a `start_time` lookup that tests can replace. A missing start time does not
/// prove that the process has exited, because `/proc` may hide other users' processes (`hidepid`).
fn liveness_with_lookup(identity: &str, start_time: impl Fn(u32) -> Option<String>) -> Option<Liveness> {
    let (who, run) = identity.rsplit_once('/')?;
    let parts: Vec<&str> = run.splitn(3, '.').collect();
    let [pid, start, machine_id] = parts.as_slice() else { return None };
    let pid = pid.parse().ok()?;
    // Compare host names too, because machines that were cloned while running share a boot ID.
    if boot_and_pid_namespace()? != *machine_id || who.rsplit_once('@')?.1 != local_host_name() {
        return None;
    }
    match start_time(pid) {
        Some(found) if found == *start && process::is_running(pid) => Some(Liveness::Alive),
        Some(_) => Some(Liveness::Over),
        None => (!process::is_running(pid)).then_some(Liveness::Over),
    }
}

fn local_host_name() -> String {
    input::text("/proc/sys/kernel/hostname", limit::SYSTEM_FILE).unwrap_or_default().trim().to_owned()
}

/// Identifies the current boot and PID namespace. A PID is only meaningful together with both.
fn boot_and_pid_namespace() -> Option<String> {
    let boot = input::text("/proc/sys/kernel/random/boot_id", limit::SYSTEM_FILE).ok()?;
    let namespace = fs::read_link("/proc/self/ns/pid").ok()?;
    let alphanumeric = |text: &str| text.chars().filter(char::is_ascii_alphanumeric).collect::<String>();
    Some(format!("{}-{}", alphanumeric(boot.trim()), alphanumeric(&namespace.to_string_lossy())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn current_run_is_alive_and_run_with_reused_pid_is_dead() {
        let me = for_current_process(Timestamp::UNIX_EPOCH);
        assert_eq!(liveness(&me), Liveness::Alive);
        let start = start_time(std::process::id()).unwrap();
        assert!(is_dead(&me.replace(&format!(".{start}."), ".1.")));
    }

    #[test]
    fn run_whose_process_is_hidden_in_procfs_is_not_considered_dead() {
        let machine = boot_and_pid_namespace().unwrap();
        let mut child = std::process::Command::new("true").spawn().unwrap();
        child.wait().unwrap();
        let liveness = |pid: u32| {
            liveness_with_lookup(&format!("root@{}/{pid}.1.{machine}", local_host_name()), |_| None)
        };
        assert_eq!(
            [liveness(1), liveness(std::process::id()), liveness(child.id())],
            [None, None, Some(Liveness::Over)]
        );
    }

    #[test]
    fn killed_run_is_dead_before_it_is_reaped() {
        let mut child = std::process::Command::new("sleep").arg("60").spawn().unwrap();
        let start = start_time(child.id()).unwrap();
        let run = format!(
            "root@{}/{}.{start}.{}",
            local_host_name(),
            child.id(),
            boot_and_pid_namespace().unwrap()
        );
        assert_eq!(liveness(&run), Liveness::Alive);
        child.kill().unwrap();
        while liveness(&run) == Liveness::Alive {
            std::thread::yield_now();
        }
        assert_eq!(liveness(&run), Liveness::Over);
        child.wait().unwrap();
    }

    #[test]
    fn nothing_is_known_about_runs_on_other_machines() {
        let clone = for_current_process(Timestamp::UNIX_EPOCH).replace('@', "@clone-of-");
        for identity in [
            &clone,
            &without_liveness_check(Timestamp::UNIX_EPOCH),
            "ci@runner/1.2.another",
            "ci@runner/12-1700000000000",
            "ci@runner",
        ] {
            assert_eq!(liveness(identity), Liveness::Unknown);
        }
    }
}
