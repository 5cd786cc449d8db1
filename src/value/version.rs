//! The supported etcd versions, and the flags and feature gates that each one has.
//!
//! `version/flags.txt` is the table of flags. This module does not know what a
//! flag does, only that some features changed from a flag to a feature gate.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::{self, Display},
    str::FromStr,
};

use serde::{Serialize, Serializer};
use thiserror::Error;

pub use self::faults::Outdated;

mod faults;

const FLAGS: &str = include_str!("version/flags.txt");

/// Increment this whenever the same inputs start to produce a different plan. That invalidates earlier approvals.
pub(crate) const PLAN_SEMANTICS: u32 = 25;

/// An etcd version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version {
    /// The major version, which is 3 in all supported releases.
    pub major: u16,
    /// The minor version, such as 6 in `3.6.18`.
    pub minor: u16,
    /// The patch release.
    pub patch: u16,
}

/// Why a text is not a version.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum VersionError {
    /// The version starts with `v`, like an image tag.
    #[error("`{0}` starts with a `v`; write `{rest}`", rest = .0.trim_start_matches('v'))]
    LeadingV(String),
    /// The text is not of the form `MAJOR.MINOR.PATCH`.
    #[error("`{0}` is not a version; write three numbers, such as `{default}`", default = Version::DEFAULT)]
    NotThreeNumbers(String),
}

impl Version {
    /// The version that a new cluster runs if its stack file does not set one.
    pub const DEFAULT: Self = Self::new(3, 6, 18);

    /// The newest known release of each minor version. `flags.txt` is based on these releases, and `tools/etcd-versions`
    /// checks that etcd has published no newer one.
    const NEWEST: [Self; 3] = [Self::new(3, 5, 37), Self::DEFAULT, Self::new(3, 7, 5)];

    /// The first release of 3.7 that can replay the log entries of etcd 3.5 (etcd#22804).
    const READS_LOGS_OF_3_5: Self = Self::new(3, 7, 4);

    /// The minor versions whose flags are known, oldest first.
    pub const MINORS: [u16; 3] = [5, 6, 7];

    /// The oldest supported release. It introduced `/livez` and `/readyz`, which the members' probes use.
    pub const OLDEST: Self = Self::new(3, 5, 11);

    /// Older releases that are only allowed while upgrading an adopted cluster to 3.5. They are needed because etcd
    /// must be upgraded one minor version at a time.
    pub const INTERMEDIATE: [Self; 2] = [Self::new(3, 3, 27), Self::new(3, 4, 35)];

    /// Creates a version from its three numbers.
    pub const fn new(major: u16, minor: u16, patch: u16) -> Self {
        Self { major, minor, patch }
    }

    /// Parses the version at the start of an image tag, such as `v3.6.18`, `3.6.4-0` or `v3.6.18-debian-12-r3`. Returns
    /// `None` for a floating tag such as `v3.6`.
    pub fn of_tag(tag: &str) -> Option<Self> {
        tag.strip_prefix('v').unwrap_or(tag).split(['-', '_']).next()?.parse().ok()
    }

    /// Parses the version from the tag of a full image reference, ignoring any digest.
    pub fn of_image(image: &str) -> Option<Self> {
        Self::of_tag(image.split('@').next()?.rsplit_once(':')?.1)
    }

    /// Returns the newest known release of a minor version such as `3.6`.
    pub fn newest(minor: &str) -> Option<Self> {
        Self::newest_of_minor(minor.strip_prefix("3.")?.parse().ok()?)
    }

    /// Returns the newest known release of 3.`minor`.
    pub fn newest_of_minor(minor: u16) -> Option<Self> {
        Self::NEWEST.into_iter().find(|version| version.minor == minor)
    }

    /// Returns true if this minor version is supported, which means that we know its flags.
    pub fn supported(self) -> bool {
        self.major == 3 && Self::MINORS.contains(&self.minor)
    }

    /// Returns true for 3.5 releases older than [`OLDEST`](Self::OLDEST).
    pub fn lacks_probes(self) -> bool {
        self.supported() && self < Self::OLDEST
    }

    /// Returns the version to write into an imported stack file. A 3.5 release that lacks `/livez` and `/readyz` is
    /// replaced with the newest 3.5 release. Any other version is returned unchanged.
    pub fn usable(self) -> Self {
        if self.lacks_probes() { Self::newest_of_minor(5).unwrap_or(self) } else { self }
    }

    /// Returns true for the releases of 3.7 that crash on the log entries of etcd 3.5.
    pub fn crashes_on_logs_of_3_5(self) -> bool {
        self.minor == 7 && self < Self::READS_LOGS_OF_3_5
    }

    /// Returns true for 3.3 and 3.4, which are only allowed as steps in an upgrade to a supported version.
    pub fn is_intermediate(self) -> bool {
        Self::INTERMEDIATE.iter().any(|old| (old.major, old.minor) == (self.major, self.minor))
    }

    /// Returns true for 3.4 and older, which do not support some of the requests that this tool sends.
    pub fn is_before_3_5(self) -> bool {
        self < Self::new(3, 5, 0)
    }

    fn has_feature_gates(self) -> bool {
        self.minor >= 6
    }
}

impl FromStr for Version {
    type Err = VersionError;

    fn from_str(text: &str) -> Result<Self, VersionError> {
        if text.starts_with('v') && text.trim_start_matches('v').parse::<Self>().is_ok() {
            return Err(VersionError::LeadingV(text.to_owned()));
        }
        let is_canonical = |part: &str| part == "0" || !part.starts_with(['0', '+']);
        let numbers: Option<Vec<u16>> = text
            .split('.')
            .map(|part| if is_canonical(part) { part.parse::<u16>().ok() } else { None })
            .collect();
        match numbers.as_deref() {
            Some([major, minor, patch]) => Ok(Self::new(*major, *minor, *patch)),
            _ => Err(VersionError::NotThreeNumbers(text.to_owned())),
        }
    }
}

impl Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.major, self.minor, self.patch)
    }
}

impl Serialize for Version {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// Strips the patch number from a version: `3.6.18` becomes `3.6`.
pub fn minor_of(version: &str) -> &str {
    version.match_indices('.').nth(1).map_or(version, |(at, _)| &version[..at])
}

/// Whether an etcd version supports a flag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FlagSupport {
    /// The version has the flag.
    Yes,
    /// The version has the flag under the given name instead.
    Renamed(String),
    /// The version has replaced the flag with the given feature gate.
    Gate(&'static str),
    /// The flag only exists in the given minor versions.
    OnlyIn(Vec<u16>),
    /// No known version has the flag.
    No,
}

/// Looks up whether `version` supports the flag `name`, given without leading dashes.
pub fn flag_support(version: Version, name: &str) -> FlagSupport {
    // The table does not cover 3.3 and 3.4, but nearly all of their flags also exist in 3.5.
    let version = if version.is_intermediate() { Version::new(3, 5, 0) } else { version };
    let minors = minors_with_flag(name);
    if minors.contains(&version.minor) {
        return FlagSupport::Yes;
    }
    let other = match name.strip_prefix("experimental-") {
        Some(rest) => rest.to_owned(),
        None => format!("experimental-{name}"),
    };
    if minors_with_flag(&other).contains(&version.minor) {
        return FlagSupport::Renamed(other);
    }
    match GATES.iter().find(|gate| gate.flag == Some(name)) {
        Some(gate) if gate.minors.contains(&version.minor) => FlagSupport::Gate(gate.name),
        _ if minors.is_empty() => FlagSupport::No,
        _ => FlagSupport::OnlyIn(minors),
    }
}

/// Returns the flags that a version defines, without dashes, in order.
pub fn flags(version: Version) -> Vec<&'static str> {
    flag_table().filter(|row| row.1.contains(&version.minor)).map(|row| row.0).collect()
}

/// Converts an environment variable to a flag name: `ETCD_LOG_LEVEL` becomes `log-level`. Returns `None` if the
/// variable does not start with `ETCD_`.
pub fn flag_of_variable(name: &str) -> Option<String> {
    Some(name.strip_prefix("ETCD_")?.to_lowercase().replace('_', "-"))
}

fn minors_with_flag(name: &str) -> Vec<u16> {
    flag_table().find(|row| row.0 == name).map_or_default(|row| row.1)
}

fn flag_table() -> impl Iterator<Item = (&'static str, Vec<u16>)> {
    FLAGS.lines().filter(|line| !line.starts_with('#') && !line.is_empty()).filter_map(|line| {
        let (name, minors) = line.split_once(' ')?;
        let minors = minors.split_whitespace().filter_map(|minor| minor.strip_prefix("3.")?.parse().ok());
        Some((name, minors.collect()))
    })
}

/// A feature that the tool itself enables.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Feature {
    /// The leader compares its compaction hashes with the followers'.
    CompactHashCheck,
    /// A member compares its data with its peers before it serves.
    InitialCorruptCheck,
}

impl Feature {
    /// Every feature that the tool enables.
    pub const ALL: [Self; 2] = [Self::CompactHashCheck, Self::InitialCorruptCheck];

    /// Returns the name of the feature gate.
    pub fn gate(self) -> &'static str {
        match self {
            Self::CompactHashCheck => "CompactHashCheck",
            Self::InitialCorruptCheck => "InitialCorruptCheck",
        }
    }
}

/// A feature gate, the flag that it replaced, and the minor versions that have the gate.
struct Gate {
    name: &'static str,
    flag: Option<&'static str>,
    minors: &'static [u16],
}

const fn gate(name: &'static str, flag: Option<&'static str>, minors: &'static [u16]) -> Gate {
    Gate { name, flag, minors }
}

/// From `server/features/etcd_features.go` of 3.6.18 and 3.7.5.
const GATES: &[Gate] = &[
    gate("AllAlpha", None, &[6, 7]),
    gate("AllBeta", None, &[6, 7]),
    gate("CompactHashCheck", Some("experimental-compact-hash-check-enabled"), &[6, 7]),
    gate("FastLeaseKeepAlive", None, &[7]),
    gate("InitialCorruptCheck", Some("experimental-initial-corrupt-check"), &[6, 7]),
    gate("LeaseCheckpoint", Some("experimental-enable-lease-checkpoint"), &[6, 7]),
    gate("LeaseCheckpointPersist", Some("experimental-enable-lease-checkpoint-persist"), &[6, 7]),
    gate("PriorityRequest", None, &[7]),
    gate("SetMemberLocalAddr", None, &[6, 7]),
    gate("StopGRPCServiceOnDefrag", Some("experimental-stop-grpc-service-on-defrag"), &[6, 7]),
    gate("TxnModeWriteWithSharedBuffer", Some("experimental-txn-mode-write-with-shared-buffer"), &[6, 7]),
];

/// Returns the names of the feature gates that a version has, in order.
pub fn gates(version: Version) -> Vec<&'static str> {
    GATES.iter().filter(|gate| gate.minors.contains(&version.minor)).map(|gate| gate.name).collect()
}

/// Returns the feature gate that replaced `flag` in newer versions.
pub fn gate_of_flag(flag: &str) -> Option<&'static str> {
    GATES.iter().find(|gate| gate.flag == Some(flag)).map(|gate| gate.name)
}

/// Returns the arguments that enable features.
///
/// etcd 3.5 has a separate flag for each feature. etcd 3.6 exits if a feature is set by both its old flag and its gate.
/// It also ignores all but the last `--feature-gates`. So from 3.6 on we pass a single `--feature-gates`, which also
/// includes `extra_gates` (`Name=true,Other=false`).
pub fn features(version: Version, on: &BTreeSet<Feature>, extra_gates: Option<&str>) -> Vec<String> {
    if version.is_intermediate() {
        return Vec::new();
    }
    if !version.has_feature_gates() {
        let flag_of = |feature: &Feature| GATES.iter().find(|gate| gate.name == feature.gate())?.flag;
        return on.iter().filter_map(flag_of).map(|flag| format!("--{flag}=true")).collect();
    }
    let extra = extra_gates.unwrap_or_default().split(',').filter_map(|pair| pair.trim().split_once('='));
    let mut merged: BTreeMap<&str, &str> = extra.collect();
    merged.extend(on.iter().map(|feature| (feature.gate(), "true")));
    let pairs: Vec<String> = merged.iter().map(|(name, value)| format!("{name}={value}")).collect();
    if pairs.is_empty() { Vec::new() } else { vec![format!("--feature-gates={}", pairs.join(","))] }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_is_parsed_from_an_image_tag_followed_by_a_digest() {
        assert_eq!(Version::of_image("host:5000/etcd:v3.5.9@sha256:ab"), Some(Version::new(3, 5, 9)));
        assert_eq!(Version::of_image("host:5000/etcd@sha256:ab"), None);
    }

    const OLD: Version = Version::new(3, 5, 37);
    const NEW: Version = Version::new(3, 7, 5);

    #[test]
    fn a_version_is_three_numbers() {
        assert_eq!("3.6.18".parse(), Ok(Version::DEFAULT));
        for wrong in ["", "3", "3.6", "3.6.18.1", "3.6.x", "3.06.1", "3.6.+1", "3.6.-1", "3.6.18-rc.0", "vx"]
        {
            assert_eq!(wrong.parse::<Version>(), Err(VersionError::NotThreeNumbers(wrong.to_owned())));
        }
        let tag = "v3.6.18".parse::<Version>().unwrap_err();
        assert_eq!(tag.to_string(), "`v3.6.18` starts with a `v`; write `3.6.18`");
    }

    #[test]
    fn versions_are_ordered_by_their_numbers() {
        assert!(Version::new(3, 6, 9) < Version::DEFAULT);
        assert!(OLD < Version::DEFAULT && Version::DEFAULT < NEW);
        assert!(!Version::new(3, 4, 0).supported() && !Version::new(4, 6, 0).supported());
    }

    #[test]
    fn flag_lookup_reports_renamed_replaced_and_missing_flags() {
        assert_eq!(flag_support(OLD, "log-level"), FlagSupport::Yes);
        assert_eq!(flag_support(OLD, "max-learners"), FlagSupport::OnlyIn(vec![6, 7]));
        assert_eq!(
            flag_support(OLD, "corrupt-check-time"),
            FlagSupport::Renamed("experimental-corrupt-check-time".to_owned())
        );
        assert_eq!(
            flag_support(NEW, "experimental-corrupt-check-time"),
            FlagSupport::Renamed("corrupt-check-time".to_owned())
        );
        assert_eq!(
            flag_support(NEW, "experimental-initial-corrupt-check"),
            FlagSupport::Gate("InitialCorruptCheck")
        );
        assert_eq!(flag_support(NEW, "enable-v2"), FlagSupport::OnlyIn(vec![5]));
        assert_eq!(flag_support(NEW, "colour"), FlagSupport::No);
    }

    #[test]
    fn the_newest_minor_has_no_experimental_flag() {
        assert!(flags(NEW).iter().all(|flag| !flag.starts_with("experimental-")));
        assert!(flags(OLD).is_sorted() && flags(OLD).len() > 100);
    }

    #[test]
    fn there_is_never_more_than_one_feature_gates_flag() {
        let both = BTreeSet::from(Feature::ALL);
        assert_eq!(
            features(OLD, &both, None),
            ["--experimental-compact-hash-check-enabled=true", "--experimental-initial-corrupt-check=true"]
        );
        assert_eq!(
            features(NEW, &both, Some("PriorityRequest=true, CompactHashCheck=false")),
            ["--feature-gates=CompactHashCheck=true,InitialCorruptCheck=true,PriorityRequest=true"]
        );
        assert_eq!(features(Version::DEFAULT, &BTreeSet::new(), None), Vec::<String>::new());
    }

    #[test]
    fn an_etcd_variable_maps_to_its_flag_name() {
        assert_eq!(flag_of_variable("ETCD_LOG_LEVEL").as_deref(), Some("log-level"));
        assert_eq!(flag_of_variable("GODEBUG"), None);
    }
}
