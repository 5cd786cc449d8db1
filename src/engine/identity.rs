//! Who runs this: written into the lock, and read back from it.
//!
//! `user@host/pid.start.machine`: the process by its id and start time, and the
//! machine by its boot and its namespace of process IDs. If a run was killed on this
//! machine, that is known, and nobody has to wait for its lock to expire.

use std::fs;

use jiff::Timestamp;

use crate::{clients::input, value::limit};

mod process;

use process::start_time;

/// The identity of this process.
pub fn of_this_run(now: Timestamp) -> String {
    let user = ["USER", "LOGNAME"].into_iter().find_map(|name| std::env::var(name).ok());
    of_user(user.as_deref().unwrap_or("somebody"), now)
}

/// The same under another name.
pub fn of_user(user: &str, now: Timestamp) -> String {
    let (host, pid) = (host(), std::process::id());
    match (start_time(pid), machine()) {
        (Some(start), Some(machine)) => format!("{user}@{host}/{pid}.{start}.{machine}"),
        _ => format!("{user}@{host}/{pid}-{}", now.as_millisecond()),
    }
}

/// An identity that does not reveal whether this process has ended, so its lock is held until it
/// expires.
pub fn outliving_this_run(now: Timestamp) -> String {
    format!("{}-unlock", of_this_run(now))
}

/// What is known of a run by its identity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Liveness {
    /// Its process is running on this machine.
    Alive,
    /// It ran on this machine and has ended.
    Over,
    /// It runs elsewhere, or hidden.
    Unknown,
}

/// Whether a holder of the lock is known to have ended.
pub fn is_dead(identity: &str) -> bool {
    liveness(identity) == Liveness::Over
}

/// What is known of a holder of the lock.
pub fn liveness(identity: &str) -> Liveness {
    liveness_by(identity, start_time).unwrap_or(Liveness::Unknown)
}

/// The same, with what tells when a process started. `/proc` may hide those of
/// other users (`hidepid`), so that it says nothing is not enough.
fn liveness_by(identity: &str, start_time: impl Fn(u32) -> Option<String>) -> Option<Liveness> {
    let (who, run) = identity.rsplit_once('/')?;
    let parts: Vec<&str> = run.splitn(3, '.').collect();
    let [pid, start, on] = parts.as_slice() else { return None };
    let pid = pid.parse().ok()?;
    // Machines cloned while running share a boot ID.
    if machine()? != *on || who.rsplit_once('@')?.1 != host() {
        return None;
    }
    match start_time(pid) {
        Some(found) if found == *start && process::runs(pid) => Some(Liveness::Alive),
        Some(_) => Some(Liveness::Over),
        None => (!process::runs(pid)).then_some(Liveness::Over),
    }
}

fn host() -> String {
    input::text("/proc/sys/kernel/hostname", limit::SYSTEM_FILE).unwrap_or_default().trim().to_owned()
}

/// This boot of this machine, and the namespace in which process ids mean
/// something.
fn machine() -> Option<String> {
    let boot = input::text("/proc/sys/kernel/random/boot_id", limit::SYSTEM_FILE).ok()?;
    let namespace = fs::read_link("/proc/self/ns/pid").ok()?;
    let digits = |text: &str| text.chars().filter(char::is_ascii_alphanumeric).collect::<String>();
    Some(format!("{}-{}", digits(boot.trim()), digits(&namespace.to_string_lossy())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_run_is_alive_and_one_whose_process_id_was_reused_is_dead() {
        let me = of_this_run(Timestamp::UNIX_EPOCH);
        assert_eq!(liveness(&me), Liveness::Alive);
        let start = start_time(std::process::id()).unwrap();
        assert!(is_dead(&me.replace(&format!(".{start}."), ".1.")));
    }

    #[test]
    fn a_run_that_proc_hides_is_not_taken_for_dead() {
        let machine = machine().unwrap();
        let mut child = std::process::Command::new("true").spawn().unwrap();
        child.wait().unwrap();
        let liveness = |pid: u32| liveness_by(&format!("root@{}/{pid}.1.{machine}", host()), |_| None);
        assert_eq!(
            [liveness(1), liveness(std::process::id()), liveness(child.id())],
            [None, None, Some(Liveness::Over)]
        );
    }

    #[test]
    fn a_run_that_was_killed_is_dead_before_its_parent_knows() {
        let mut child = std::process::Command::new("sleep").arg("60").spawn().unwrap();
        let start = start_time(child.id()).unwrap();
        let run = format!("root@{}/{}.{start}.{}", host(), child.id(), machine().unwrap());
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
        let clone = of_this_run(Timestamp::UNIX_EPOCH).replace('@', "@clone-of-");
        for identity in [
            &clone,
            &outliving_this_run(Timestamp::UNIX_EPOCH),
            "ci@runner/1.2.another",
            "ci@runner/12-1700000000000",
            "ci@runner",
        ] {
            assert_eq!(liveness(identity), Liveness::Unknown);
        }
    }
}
