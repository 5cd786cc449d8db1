//! What the operating system has refused a process.
//!
//! etcd reports that in the words for lost data, as in "failed to read WAL, cannot be repaired: no space left on
//! device". So a hindrance counts before anything else in a log, and such a log proves nothing about the data.

/// What the operating system has refused.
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

/// The operating system's words. The first that a text contains counts.
pub(super) const WORDS: &[(&str, Hindrance)] = &[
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
    /// The hindrance that a text reports, and the operating system's words for it.
    pub(super) fn in_text(text: &str) -> Option<(&'static str, Hindrance)> {
        // etcd refuses its own clients in the same words.
        let text = text.replace("auth: permission denied", "").replace("etcdserver: permission denied", "");
        WORDS.iter().copied().find(|(words, _)| text.contains(words))
    }

    /// The hindrance that a process which still runs reports in this line. A missing permission would have ended it.
    pub(crate) fn lasting(line: &str) -> Option<Hindrance> {
        let (_, hindrance) = Hindrance::in_text(line)?;
        let ends_it = matches!(hindrance, Hindrance::CertificatesUnreadable | Hindrance::VolumeUnwritable);
        (!ends_it).then_some(hindrance)
    }

    /// Whether the hindrance is about what surrounds the data, so that there is no reason to give up the data.
    pub(crate) fn spares_data(self) -> bool {
        self != Hindrance::DiskErrors
    }

    /// What the hindrance means, for a person.
    pub(crate) fn meaning(self) -> &'static str {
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
                "its volume must be writable by its user, which is 65532 unless `[pod]` says otherwise. If the \
                 storage ignores fsGroup, as NFS and hostPath do, chown the volume and all files on it, or set \
                 `pod.run_as_user = 0`"
            }
        }
    }
}
