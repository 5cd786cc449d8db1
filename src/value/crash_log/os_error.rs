//! Recognizes operating system errors, such as a full disk, in a member's log.
//!
//! etcd wraps these errors in messages that suggest data loss, such as "failed to read WAL, cannot be repaired: no
//! space left on device". An operating system error therefore takes precedence over the rest of the log, and such a log
//! never proves data loss.

/// An operating system error that keeps etcd from working.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OsError {
    DiskFull,
    ReadOnly,
    DiskErrors,
    NoFileDescriptors,
    NoMemory,
    CertificatesUnreadable,
    /// The volume belongs to another user.
    VolumeUnwritable,
}

/// The message for each operating system error. The first matching entry wins.
pub(super) const OS_ERROR_MESSAGES: &[(&str, OsError)] = &[
    ("no space left on device", OsError::DiskFull),
    ("disk quota exceeded", OsError::DiskFull),
    ("read-only file system", OsError::ReadOnly),
    ("input/output error", OsError::DiskErrors),
    ("too many open files", OsError::NoFileDescriptors),
    ("cannot allocate memory", OsError::NoMemory),
    (".crt: permission denied", OsError::CertificatesUnreadable),
    (".key: permission denied", OsError::CertificatesUnreadable),
    ("permission denied", OsError::VolumeUnwritable),
];

impl OsError {
    /// Finds an operating system error in `text`, and returns the matched message along with it.
    pub(super) fn find_in_text(text: &str) -> Option<(&'static str, OsError)> {
        // etcd's own auth errors also say "permission denied".
        let text = text.replace("auth: permission denied", "").replace("etcdserver: permission denied", "");
        OS_ERROR_MESSAGES.iter().copied().find(|(message, _)| text.contains(message))
    }

    /// Finds an operating system error in a running member's log line. Ignores file permission errors, because etcd
    /// would no longer be running if it could not open its files.
    pub(crate) fn find_non_fatal(line: &str) -> Option<OsError> {
        let (_, os_error) = OsError::find_in_text(line)?;
        let is_fatal = matches!(os_error, OsError::CertificatesUnreadable | OsError::VolumeUnwritable);
        (!is_fatal).then_some(os_error)
    }

    /// Returns true if the error leaves the member's data intact, so that there is no reason to discard the data.
    pub(crate) fn leaves_data_intact(self) -> bool {
        self != OsError::DiskErrors
    }

    /// Returns an explanation of the error for the user.
    pub(crate) fn explanation_text(self) -> &'static str {
        match self {
            OsError::DiskFull => "the disk is full",
            OsError::ReadOnly => "its volume is read-only",
            OsError::DiskErrors => "the disk has errors",
            OsError::NoFileDescriptors => {
                "it has run out of file descriptors: look for a client that leaks connections, or raise the limit of \
                 the container runtime"
            }
            OsError::NoMemory => "it cannot get more memory",
            OsError::CertificatesUnreadable => "it is not allowed to read its certificates: check `[pod]`",
            OsError::VolumeUnwritable => {
                "its volume must be writable by the user that runs etcd (65532 unless set in `[pod]`). If the \
                 storage ignores fsGroup, as NFS and hostPath do, set `pod.run_as_user` to the user that owns the \
                 files (0 for root), or chown the volume and all files on it"
            }
        }
    }
}
