//! Other processes: signals for them, and what only lives as long as this one.

use std::{fs::File, path::PathBuf};

use rustix::process::{Pid, Signal, getpgrp, kill_process};

/// The signal of a terminal that closes.
pub const HANG_UP: u8 = 1;

/// Sends a signal by its number. It fails only when the process has ended.
pub fn send(id: u32, number: u8) {
    if let (Some(id), Some(signal)) = (pid(id), Signal::from_named_raw(i32::from(number))) {
        let _gone = kill_process(id, signal);
    }
}

/// The signals that a terminal sends when keys are pressed, Ctrl-C and Ctrl-\.
pub const BY_KEYS: [u8; 2] = [2, 3];

/// Passes a signal on to a process that we started, unless it has already received it.
pub fn forward_signal(id: u32, number: u8) {
    if !(BY_KEYS.contains(&number) && in_foreground()) {
        send(id, number);
    }
}

/// Whether we are in the foreground. Then Ctrl-C reaches not only us, but also every
/// command that we run.
fn in_foreground() -> bool {
    File::open("/dev/tty").is_ok_and(|terminal| rustix::termios::tcgetpgrp(terminal) == Ok(getpgrp()))
}

fn pid(id: u32) -> Option<Pid> {
    Pid::from_raw(i32::try_from(id).ok()?)
}

/// A file in memory with this text, and its path, which is good for other
/// processes of the same user as long as the file is open here. `None` where the
/// system has no such thing.
#[cfg(target_os = "linux")]
pub fn file_in_memory(text: &str) -> Option<(File, PathBuf)> {
    use std::{
        io::Write as _,
        os::{fd::AsRawFd as _, unix::fs::MetadataExt as _},
    };
    let flags = rustix::fs::MemfdFlags::CLOEXEC;
    let mut file = File::from(rustix::fs::memfd_create("etcdctl-stack", flags).ok()?);
    file.write_all(text.as_bytes()).ok()?;
    let folder = PathBuf::from(format!("/proc/{}/fd", std::process::id()));
    // Of a program that may be run and not read, the files are root's.
    let is_ours = std::fs::metadata(&folder).ok()?.uid() == file.metadata().ok()?.uid();
    let path = folder.join(file.as_raw_fd().to_string());
    (is_ours && path.exists()).then_some((file, path))
}

/// See above: there is none.
#[cfg(not(target_os = "linux"))]
pub fn file_in_memory(_: &str) -> Option<(File, PathBuf)> {
    None
}

/// The path by which this program can be started again, also when another
/// version has been put in its place; `None` where [`end_with`] does nothing.
pub fn this_program() -> Option<PathBuf> {
    Some(PathBuf::from("/proc/self/exe")).filter(|path| cfg!(target_os = "linux") && path.exists())
}

/// What this program is called in the list of processes.
pub const NAME: &str = "etcdctl-stack";

/// Gives this process that name. Linux calls one that was started as [`this_program`] `exe`.
pub fn take_name() {
    drop(std::fs::write("/proc/self/comm", NAME));
}

/// Lets this process, and what it becomes, be hung up on when its parent ends.
/// Says whether the parent is still the one of this id.
#[cfg(target_os = "linux")]
pub fn end_with(parent: u32) -> bool {
    let asked = rustix::process::set_parent_process_death_signal(Some(Signal::HUP));
    asked.is_ok() && rustix::process::getppid() == pid(parent)
}

/// See above: the system does not do that.
#[cfg(not(target_os = "linux"))]
pub fn end_with(_: u32) -> bool {
    true
}

/// For pods that write to `backup.claim`, which others may mount. The volume's group can still read, because the
/// pods of a stack may run as different users.
pub fn hide_files_from_others() {
    rustix::process::umask(rustix::fs::Mode::WGRP | rustix::fs::Mode::RWXO);
}
