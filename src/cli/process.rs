//! Process helpers: sending signals, and tying files and child processes to the lifetime of this process.

use std::{fs::File, path::PathBuf};

use rustix::process::{Pid, Signal, getpgrp, kill_process};

/// The number of SIGHUP.
pub const HANG_UP: u8 = 1;

/// Sends a signal to a process. Ignores errors, because the process may already have exited.
pub fn send_signal(id: u32, number: u8) {
    if let (Some(id), Some(signal)) = (pid(id), Signal::from_named_raw(i32::from(number))) {
        let _gone = kill_process(id, signal);
    }
}

/// SIGINT and SIGQUIT, which a terminal sends for Ctrl-C and Ctrl-\.
pub const BY_KEYS: [u8; 2] = [2, 3];

/// Forwards a signal to a child process, unless the terminal has already sent it to the child.
pub fn forward_signal(id: u32, number: u8) {
    if !(BY_KEYS.contains(&number) && is_in_foreground()) {
        send_signal(id, number);
    }
}

/// Returns true if we are in the terminal's foreground process group, where Ctrl-C also reaches our children.
fn is_in_foreground() -> bool {
    File::open("/dev/tty").is_ok_and(|terminal| rustix::termios::tcgetpgrp(terminal) == Ok(getpgrp()))
}

fn pid(id: u32) -> Option<Pid> {
    Pid::from_raw(i32::try_from(id).ok()?)
}

/// Creates an in-memory file containing `text`. Other processes of the same user can read it at the returned path
/// until the `File` is dropped. Returns `None` if the system does not support this.
#[cfg(target_os = "linux")]
pub fn file_in_memory(text: &str) -> Option<(File, PathBuf)> {
    use std::{
        io::Write as _,
        os::{fd::AsRawFd as _, unix::fs::MetadataExt as _},
    };
    let flags = rustix::fs::MemfdFlags::CLOEXEC;
    let mut file = File::from(rustix::fs::memfd_create("etcdctl-stack", flags).ok()?);
    file.write_all(text.as_bytes()).ok()?;
    let dir = PathBuf::from(format!("/proc/{}/fd", std::process::id()));
    // If our binary is executable but not readable, root owns this directory, and children cannot open the path.
    let is_ours = std::fs::metadata(&dir).ok()?.uid() == file.metadata().ok()?.uid();
    let path = dir.join(file.as_raw_fd().to_string());
    (is_ours && path.exists()).then_some((file, path))
}

/// Returns `None`, because in-memory files need Linux.
#[cfg(not(target_os = "linux"))]
pub fn file_in_memory(_: &str) -> Option<(File, PathBuf)> {
    None
}

/// Returns a path that runs this same binary, even if it has since been replaced on disk. This needs Linux with
/// `/proc` mounted, and returns `None` elsewhere.
pub fn own_executable() -> Option<PathBuf> {
    Some(PathBuf::from("/proc/self/exe")).filter(|path| cfg!(target_os = "linux") && path.exists())
}

/// The process name that `ps` should show.
pub const NAME: &str = "etcdctl-stack";

/// Sets the process name to `NAME`. Otherwise a process started through `/proc/self/exe` is listed as `exe`.
pub fn set_process_name() {
    drop(std::fs::write("/proc/self/comm", NAME));
}

/// Asks the kernel to send us SIGHUP when our parent exits, even after an `exec`. Returns false if the request
/// failed or `parent` has already exited.
#[cfg(target_os = "linux")]
pub fn end_with(parent: u32) -> bool {
    let asked = rustix::process::set_parent_process_death_signal(Some(Signal::HUP));
    asked.is_ok() && rustix::process::getppid() == pid(parent)
}

/// Does nothing, because parent-death signals need Linux.
#[cfg(not(target_os = "linux"))]
pub fn end_with(_: u32) -> bool {
    true
}

/// Sets the umask to 027. Pods that write to the `backup.claim` PVC call this, because other workloads might mount
/// that PVC. Files stay group-readable, because a stack's pods may run as different users.
pub fn hide_files_from_others() {
    rustix::process::umask(rustix::fs::Mode::WGRP | rustix::fs::Mode::RWXO);
}
