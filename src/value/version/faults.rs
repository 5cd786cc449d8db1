//! The serious faults of etcd that a patch release fixes.

use std::fmt::{self, Display};

use super::Version;

/// A published fault of etcd.
struct Fault {
    /// What can happen, as a clause.
    harm: &'static str,
    /// The number of the pull request in etcd's repository that describes the fault.
    pull_request: u32,
    /// The first release of each minor version that has the fix.
    fixed_in: &'static [Version],
}

const FAULTS: [Fault; 2] = [
    Fault {
        harm: "with auth, a user can bypass their role and reach other keys",
        pull_request: 22867,
        fixed_in: &[Version::new(3, 5, 37), Version::new(3, 6, 18), Version::new(3, 7, 5)],
    },
    Fault {
        harm: "a crash just after a defragmentation can lose writes",
        pull_request: 23097,
        fixed_in: &[Version::new(3, 5, 37), Version::new(3, 6, 18), Version::new(3, 7, 5)],
    },
];

/// A release that has a newer patch release. Displays what is wrong with the release.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outdated {
    /// The release itself.
    pub version: Version,
    /// The newest known release of the same minor version.
    pub newest: Version,
}

impl Outdated {
    /// Returns `None` if no newer patch release of `version` is known.
    pub fn of(version: Version) -> Option<Self> {
        let newest = Version::newest_of_minor(version.minor)?;
        (version < newest).then_some(Outdated { version, newest })
    }
}

impl Display for Outdated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Outdated { version, newest } = *self;
        let faults: Vec<String> = FAULTS
            .iter()
            .filter(|fault| fault.fixed_in.iter().any(|fix| fix.minor == version.minor && version < *fix))
            .map(|fault| format!("{} (etcd#{})", fault.harm, fault.pull_request))
            .collect();
        if faults.is_empty() {
            write!(f, "etcd {version} lacks the fixes in {newest}")
        } else {
            write!(f, "etcd {version} has known faults: {}", faults.join("; "))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn newest_releases_fix_every_fault() {
        for fix in FAULTS.iter().flat_map(|fault| fault.fixed_in) {
            assert!(Version::newest_of_minor(fix.minor) >= Some(*fix), "{fix}");
        }
    }

    #[test]
    fn release_before_a_fix_names_the_fault() {
        for version in [Version::new(3, 5, 36), Version::new(3, 6, 17), Version::new(3, 7, 4)] {
            let text = Outdated::of(version).unwrap().to_string();
            assert!(text.contains("etcd#22867") && text.contains("etcd#23097"), "{text}");
        }
    }

    #[test]
    fn newest_and_unknown_releases_are_not_outdated() {
        for version in [Version::DEFAULT, Version::new(3, 6, 99), Version::new(3, 8, 0)] {
            assert_eq!(Outdated::of(version), None);
        }
    }
}
