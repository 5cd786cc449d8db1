//! Validates `[etcd]` and converts its values to the units that etcd's flags use.

use super::{Origin, flags, parse_bytes, parse_duration};
use crate::{
    stack::{Compaction, Etcd, file::EtcdSection, finding::Finder, wal},
    value::{quantity::Quantity, version::Version},
};

/// The share of the volume that the database may fill. Defragmentation writes a second copy of the database,
/// and the write-ahead log needs the rest.
const QUOTA_PERCENT: u128 = 45;

const MEBI: u64 = 1 << 20;

/// etcd warns about a larger quota: <https://etcd.io/docs/v3.6/dev-guide/limit/>.
const MAX_RECOMMENDED_QUOTA: u64 = 8192 * MEBI;

/// etcd warns about a larger request limit.
const MAX_RECOMMENDED_REQUEST: u64 = 10 * MEBI;

pub(super) fn validate_etcd_section(
    version: Version,
    size: Quantity,
    origin: Origin,
    section: EtcdSection,
    f: &mut Finder,
) -> Etcd {
    let quota = parse_quota(f, section.quota.as_deref(), size, origin);
    let (heartbeat, election_timeout) =
        parse_raft_timing(f, section.heartbeat.as_deref(), section.election_timeout.as_deref());
    let auto_compaction = parse_compaction(f, section.auto_compaction.as_deref());
    let max_request = parse_max_request(f, section.max_request.as_deref(), quota);
    let mut etcd = Etcd {
        quota,
        auto_compaction,
        heartbeat,
        election_timeout,
        snapshot_count: section.snapshot_count.unwrap_or(wal::default_snapshot_count(
            quota,
            size,
            max_request,
        )),
        has_default_snapshot_count: section.snapshot_count.is_none(),
        log_files: None,
        max_request,
        log_level: section.log_level.unwrap_or_else(|| "info".to_owned()),
        initial_corrupt_check: section.initial_corrupt_check.unwrap_or(false),
        extra_args: section.extra_args.unwrap_or_default(),
        extra_env: section.extra_env.unwrap_or_default(),
    };
    if etcd.has_default_snapshot_count && !etcd.has_extra_option_with_prefix("max-wals") {
        etcd.log_files = wal::max_wal_files(quota, size);
    }
    if f.has_no_errors_at(&["cluster.version", "image.tag"]) {
        flags::check_extra_args(f, version, &etcd.extra_args);
        flags::check_extra_env(f, version, &etcd.extra_env, &etcd.extra_args);
    }
    etcd
}

fn parse_quota(f: &mut Finder, value: Option<&str>, size: Quantity, origin: Origin) -> u64 {
    let key = "etcd.quota";
    let max_quota = max_quota_for_volume(size);
    let Some(quota) = parse_bytes(f, key, value) else { return max_quota.min(MAX_RECOMMENDED_QUOTA) };
    if quota.bytes() > room_for_quota(size) && f.has_no_errors_at(&["storage.size"]) {
        let needed = Quantity::from_bytes(min_volume_size_for_quota(quota.bytes()));
        let max_quota = Quantity::from_bytes(max_quota);
        // For an adopted cluster, this is only a warning. The cluster might already use this quota, and its database
        // might already be that large.
        let report = if origin == Origin::Adopted { Finder::warning } else { Finder::error };
        report(
            f,
            "stack::contradiction",
            key,
            format!("`{key}` is {quota}, more than {QUOTA_PERCENT}% of `storage.size`, which is {size}"),
        )
        .label(format!("at most {max_quota}"))
        .help(format!(
            "lower it to {max_quota}, or raise `storage.size` to {needed}: defragmentation needs space for a \
             second copy of the database"
        ));
    } else if quota.bytes() > MAX_RECOMMENDED_QUOTA {
        f.warning(
            "stack::large_quota",
            key,
            format!("`{key}` is {quota}, more than the 8Gi that etcd recommends"),
        )
        .label("member startup and snapshots will be slow");
    }
    quota.bytes()
}

/// Returns how many bytes of a volume the database may take.
fn room_for_quota(size: Quantity) -> u64 {
    u64::try_from(u128::from(size.bytes()) * QUOTA_PERCENT / 100).unwrap_or(u64::MAX)
}

/// Returns the largest quota that fits a volume, in bytes.
pub(in crate::stack) fn max_quota_for_volume(size: Quantity) -> u64 {
    let room = room_for_quota(size);
    // Whole mebibytes are easier to read, unless the volume is tiny.
    if room > 64 * MEBI { room / MEBI * MEBI } else { room }
}

/// Returns the smallest volume size that fits a quota, in bytes, rounded up to a whole GiB.
pub(in crate::stack) fn min_volume_size_for_quota(quota: u64) -> u64 {
    let gibibytes = (u128::from(quota) * 100).div_ceil(QUOTA_PERCENT << 30);
    u64::try_from(gibibytes << 30).unwrap_or(u64::MAX)
}

fn parse_max_request(f: &mut Finder, value: Option<&str>, quota: u64) -> u64 {
    let key = "etcd.max_request";
    let Some(amount) = parse_bytes(f, key, value) else { return 1_572_864 };
    let request = amount.bytes();
    if request >= quota && f.has_no_errors_at(&["etcd.quota", "storage.size"]) {
        let quota = Quantity::from_bytes(quota);
        f.report_conflicting_value(
            key,
            format!("`{key}` is {amount}, but must be less than the quota of {quota}"),
        )
        .label("a single request could fill the database");
    } else if request > MAX_RECOMMENDED_REQUEST {
        f.warning(
            "stack::large_request",
            key,
            format!("`{key}` is {amount}, more than the 10Mi that etcd recommends"),
        )
        .label("large requests can delay heartbeats");
    }
    request
}

/// Returns the heartbeat interval and the election timeout, in milliseconds.
///
/// etcd refuses to start if the election timeout is less than 5 heartbeats or more than 50 s:
/// <https://etcd.io/docs/v3.6/tuning/>.
fn parse_raft_timing(f: &mut Finder, heartbeat: Option<&str>, election: Option<&str>) -> (u32, u32) {
    let heartbeat_key = "etcd.heartbeat";
    let election_key = "etcd.election_timeout";
    let heartbeat = parse_duration(f, heartbeat_key, heartbeat).unwrap_or(100);
    let election = parse_duration(f, election_key, election).unwrap_or(1000);
    if heartbeat == 0 {
        f.error("stack::out_of_range", heartbeat_key, format!("`{heartbeat_key}` is 0"))
            .label("for example \"100ms\"");
    }
    if election > 50_000 {
        f.error(
            "stack::out_of_range",
            election_key,
            format!("`{election_key}` is {election} ms, more than 50 s"),
        )
        .label("at most \"50s\"");
    }
    if election < heartbeat.saturating_mul(5) && f.has_no_errors_at(&[heartbeat_key, election_key]) {
        let blamed = if f.is_key_set(election_key) { election_key } else { heartbeat_key };
        f.report_conflicting_value(
            blamed,
            format!("`{election_key}` is {election} ms, less than 5 times `{heartbeat_key}`, which is {heartbeat} ms"),
        )
        .label(if blamed == election_key {
            format!("at least {} ms", heartbeat.saturating_mul(5))
        } else {
            format!("at most {} ms", election / 5)
        })
        .help("etcd would refuse to start; the usual election timeout is 10 times `etcd.heartbeat`");
    }
    let milliseconds = |duration: u64| u32::try_from(duration).unwrap_or(u32::MAX);
    (milliseconds(heartbeat), milliseconds(election))
}

/// Parses a retention such as `"1h"`, `"1000 revisions"` or `"off"`.
fn parse_compaction(f: &mut Finder, value: Option<&str>) -> Compaction {
    let key = "etcd.auto_compaction";
    let default = Compaction::Periodic(3600);
    let Some(text) = value else { return default };
    if text == "off" {
        return Compaction::Off;
    }
    if let Some(number) = text.strip_suffix(" revisions") {
        if let Some(revisions) = number.parse().ok().filter(|revisions| *revisions > 0) {
            return Compaction::Revisions(revisions);
        }
    } else if let Some(seconds) = parse_whole_seconds(text) {
        return Compaction::Periodic(seconds);
    }
    f.error("stack::bad_duration", key, format!("`{key}` is not a valid amount of history to keep"))
        .label("must be whole seconds, a number of revisions, or \"off\"")
        .help("for example \"1h\", \"1000 revisions\" or \"off\"");
    default
}

fn parse_whole_seconds(text: &str) -> Option<u32> {
    let milliseconds = crate::stack::syntax::parse_duration_millis(text)
        .ok()
        .filter(|millis| millis % 1000 == 0 && *millis > 0)?;
    u32::try_from(milliseconds / 1000).ok()
}
