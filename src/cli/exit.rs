//! Exit codes. Keep them in sync with `--help` and the table in `docs/commands.md`.

/// The outcome of a command, which determines its exit code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// The command succeeded.
    Success,
    /// A usage error, an invalid stack file, a failed connection, or any unexpected error.
    Error,
    /// A requested check found something, such as changes with `plan --detailed-exitcode` or drift with `--drift`.
    Changes,
    /// The plan was made but cannot be applied.
    Blocked,
    /// The plan has changed since it was approved.
    Mismatch,
    /// Apply began and stopped part way.
    Stopped,
    /// Another run holds the lock.
    Locked,
    /// The command stopped cleanly after receiving the signal with this number.
    Signal(u8),
    /// The exit code of the command that `connect` ran.
    Command(u8),
}

impl Exit {
    /// Returns the process exit code.
    pub fn code(self) -> u8 {
        match self {
            Exit::Success => 0,
            Exit::Error => 1,
            Exit::Changes => 2,
            Exit::Blocked => 3,
            Exit::Mismatch => 4,
            Exit::Stopped => 5,
            Exit::Locked => 6,
            Exit::Signal(number) => 128 + number,
            Exit::Command(code) => code,
        }
    }

    /// Returns the more severe outcome. In rising order: success, changes, blocked, anything else. Ties keep
    /// `self`.
    pub fn worse(self, other: Exit) -> Exit {
        let rank = |exit: Exit| match exit {
            Exit::Success => 0,
            Exit::Changes => 1,
            Exit::Blocked => 2,
            _ => 3,
        };
        if rank(other) > rank(self) { other } else { self }
    }
}
