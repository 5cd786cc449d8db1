//! Recognizes operating system errors, such as a full disk, in a member's log.
//!
//! etcd wraps these errors in messages that suggest data loss, such as "failed to read WAL, cannot be repaired: no
//! space left on device". An operating system error therefore takes precedence over the rest of the log, and such a log
//! never proves data loss.

/// An operating system error that keeps etcd from working.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Hindrance {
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
pub(super) const OS_ERROR_MESSAGES: &[(&str, Hindrance)] = &[
    ("no space left on device", Hindrance::DiskFull),
    ("disk quota exceeded", Hindrance::DiskFull),
    ("read-only file system", Hindrance::ReadOnly),
    ("input/output error", Hindrance::DiskErrors),
    ("too many open files", Hindrance::NoFileDescriptors),
    ("cannot allocate memory", Hindrance::NoMemory),
    (".crt: permission denied", Hindrance::CertificatesUnreadable),
    (".key: permission denied", Hindrance::CertificatesUnreadable),
    ("permission denied", Hindrance::VolumeUnwritable),
];

impl Hindrance {
    /// Finds an operating system error in `text`, and returns the matched message along with it.
    pub(super) fn find_in_text(text: &str) -> Option<(&'static str, Hindrance)> {
        // etcd's own auth errors also say "permission denied".
        let text = text.replace("auth: permission denied", "").replace("etcdserver: permission denied", "");
        OS_ERROR_MESSAGES.iter().copied().find(|(message, _)| text.contains(message))
    }

    /// Finds an operating system error in a running member's log line. Ignores file permission errors, because etcd
    /// would no longer be running if it could not open its files.
    pub(crate) fn find_non_fatal(line: &str) -> Option<Hindrance> {
        let (_, hindrance) = Hindrance::find_in_text(line)?;
        let is_fatal = matches!(hindrance, Hindrance::CertificatesUnreadable | Hindrance::VolumeUnwritable);
        (!is_fatal).then_some(hindrance)
    }

    /// Returns true if the error leaves the member's data intact, so that there is no reason to discard the data.
    pub(crate) fn leaves_data_intact(self) -> bool {
        self != Hindrance::DiskErrors
    }

    /// Returns an explanation of the error for the user.
    pub(crate) fn explanation_text(self) -> &'static str {
        match self {
            Hindrance::DiskFull => "the disk is full",
            Hindrance::ReadOnly => "its volume is read-only",
            Hindrance::DiskErrors => "the disk has errors",
            Hindrance::NoFileDescriptors => {
                "it has run out of file descriptors: look for a client that leaks connections, or raise the limit of \
                 the container runtime"
            }
            Hindrance::NoMemory => "it cannot get more memory",
            Hindrance::CertificatesUnreadable => "it is not allowed to read its certificates: check `[pod]`",
            Hindrance::VolumeUnwritable => {
                "its volume must be writable by the user that runs etcd (65532 unless set in `[pod]`). If the \
                 storage ignores fsGroup, as NFS and hostPath do, set `pod.run_as_user` to the user that owns the \
                 files (0 for root), or chown the volume and all files on it"
            }
        }
    }
}
