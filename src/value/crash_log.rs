//! Explains why etcd crashed, based on the end of its log.
//!
//! Kubernetes keeps only the last 2048 bytes as the termination message. The line with the cause may be truncated or
//! missing, leaving only a stack trace, so some of the patterns match stack frames.

use serde_json::Value;

use crate::value::data_directory::has_met_shared_data;

mod os_error;

pub(crate) use os_error::OsError;

/// A kind of data loss that a crash log proves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    /// The volume is empty, or its WAL was deleted. The error that shows this is also logged by a joining member whose
    /// bootstrap list is outdated.
    VolumeEmpty,
    /// The volume has lost Raft entries that the member had acknowledged.
    VolumeBehind,
    /// The volume has a WAL, but the matching database is missing.
    DatabaseGone,
    /// The database or the WAL is corrupt.
    Damaged,
    /// The volume belongs to a removed member. The member list is authoritative here, and the log only confirms it.
    RemovedFromCluster,
}

/// A substring to look for in the log, the explanation to show, and the data loss that a match proves.
type Pattern = (&'static str, &'static str, Option<Loss>);

const EMPTY: Option<Loss> = Some(Loss::VolumeEmpty);
const GONE: Option<Loss> = Some(Loss::DatabaseGone);
const DAMAGED: Option<Loss> = Some(Loss::Damaged);
const REMOVED: Option<Loss> = Some(Loss::RemovedFromCluster);

const NO_DATABASE: &str = "the database is missing from its volume, or older than its write-ahead log";
const BAD_DATABASE: &str = "the database on its volume is damaged";
const BAD_WAL: &str = "the write-ahead log on its volume is damaged";
const BOOTSTRAP_LIST_MISMATCH: &str = "the bootstrap list does not match the member list";
const V2_KEYS: &str = "it has data from the old v2 API, so etcd 3.6 cannot start. Set `cluster.version` \
    back to the previous 3.5 release and apply. Then see \"Before etcd 3.6\" in docs/migrating.md";
const TOO_NEW: &str =
    "its data was written by a newer version of etcd: set `cluster.version` to that version";
const SHARED_DATA: &str = "its volume already has etcd data in the directory `data`, which this cluster \
    does not use. Check whose data that is, then give the member an empty volume";
const UNKNOWN_FLAG: &str =
    "this version of etcd does not know one of its flags: check the image, and any `etcd.extra_args`";
const BAD_FLAGS: &str = "etcd rejected its flags: check `[etcd]`";

/// The error that a new member exits with if it cannot fetch the member list from any peer.
pub(crate) const CANNOT_JOIN: &str = "cannot fetch cluster info";

/// The error that a member logs when a peer belongs to a different cluster.
pub(crate) const ID_MISMATCH: &str = "cluster ID mismatch";
pub(crate) const OTHER_CLUSTER: &str = "it belongs to a different cluster than one of its peers";

/// The error that a container exits with if its node cannot run the program, and its explanation.
pub(crate) const EXEC_FORMAT: &str = "exec format error";
pub(crate) const OTHER_ARCHITECTURE: &str =
    "its image was built for a different processor architecture than its node has (exec format error)";

const CRASH_PATTERNS: &[Pattern] = &[
    (EXEC_FORMAT, OTHER_ARCHITECTURE, None),
    (
        "couldn't find local name",
        "its volume is empty or has no write-ahead log, and the cluster is sealed: members without data cannot start",
        EMPTY,
    ),
    (
        "has already been bootstrapped",
        "the member has already joined the cluster, but its volume is empty",
        EMPTY,
    ),
    (
        "tocommit(",
        "its volume has lost Raft log entries that the member had already acknowledged",
        Some(Loss::VolumeBehind),
    ),
    ("failed to find database snapshot", NO_DATABASE, GONE),
    ("recover v3 backend from snapshot", NO_DATABASE, GONE),
    // A stack frame, in case the message before it is cut off.
    ("etcdserver.recoverSnapshot(", NO_DATABASE, GONE),
    ("invalid database", BAD_DATABASE, DAMAGED),
    // bbolt does not checksum its data pages, so corruption only shows up as a panic or a failed read.
    ("panic in go.etcd.io/bbolt", BAD_DATABASE, DAMAGED),
    ("failed to get all reachable pages", BAD_DATABASE, DAMAGED),
    ("invalid freelist page", BAD_DATABASE, DAMAGED),
    ("Page expected to be", BAD_DATABASE, DAMAGED),
    ("has unexpected type/flags", BAD_DATABASE, DAMAGED),
    ("failed to unmarshal mvccpb.KeyValue", BAD_DATABASE, DAMAGED),
    ("crc mismatch", BAD_WAL, DAMAGED),
    ("failed to read WAL, cannot be repaired", BAD_WAL, DAMAGED),
    ("has been permanently removed", "the member was removed from the cluster", REMOVED),
    ("data-dir used by this member must be removed", "the member was removed from the cluster", REMOVED),
    // Later log lines can push the "permanently removed" error out of the termination message.
    (
        "server is stopping",
        "it stopped during startup, probably because the member was removed from the \
                            cluster",
        None,
    ),
    ("failed to create WAL", "its write-ahead log cannot be created: the disk is full or not writable", None),
    ("member count is unequal", BOOTSTRAP_LIST_MISMATCH, None),
    ("no match found for existing member", BOOTSTRAP_LIST_MISMATCH, None),
    ("unmatched member while checking PeerURLs", BOOTSTRAP_LIST_MISMATCH, None),
    (CANNOT_JOIN, "it cannot join the cluster because the other members do not respond", None),
    // Both members log the mismatch, so it does not show which member has the wrong volume.
    (ID_MISMATCH, OTHER_CLUSTER, None),
    ("detected disallowed v2 WAL", V2_KEYS, None),
    // A stack frame, in case the message before it is cut off.
    ("etcdserver.v2ToV3Request(", V2_KEYS, None),
    ("detected disallowed custom content in v2store", V2_KEYS, None),
    (
        "unmarshal should never fail",
        "its log has entries from etcd 3.5, which 3.7 cannot read: go back to 3.6 first",
        None,
    ),
    ("lower than determined cluster version", TOO_NEW, None),
    ("discovery failed: version \"", TOO_NEW, None),
    ("found data inconsistency with peers", "its data is inconsistent with its peers", None),
    ("too many learner member", "its volume still lists promoted members as learners", None),
    (
        "shadowed by corresponding command-line flag",
        "an `ETCD_` variable and a flag set the same option. If the variable is not in `etcd.extra_env`, a webhook or an admission policy is adding it to the pod",
        None,
    ),
    ("address already in use", "another process is using its port: check `[ports]`", None),
    ("flag provided but not defined", UNKNOWN_FLAG, None),
    ("for flag -", BAD_FLAGS, None),
    ("failed to verify flags", BAD_FLAGS, None),
];

/// Warnings that healthy members also log. They are ignored if another line of the log has a fatal error.
const COMMON_WARNINGS: &[Pattern] =
    &[("match any of DNSNames", "a peer's certificate does not match its address", None)];

/// Returns the data loss that a crash log proves. Always returns `None` if the log has an operating system error.
pub fn loss(log: &str) -> Option<Loss> {
    let (_, _, loss) = find_known_error_pattern(log)?;
    if find_os_error(log).is_some() { None } else { *loss }
}

/// Returns an explanation of a crash log for the user, or `None` if the error is not recognized.
pub fn meaning(log: &str) -> Option<&'static str> {
    if has_met_shared_data(log) {
        return Some(SHARED_DATA);
    }
    find_os_error(log)
        .map(OsError::explanation_text)
        .or_else(|| find_known_error_pattern(log).map(|(_, meaning, _)| *meaning))
}

/// Like `meaning`, but ignores warnings that healthy members also log.
pub(crate) fn explain_fault(log: &str) -> Option<&'static str> {
    let is_common = find_os_error(log).is_none()
        && find_known_error_pattern(log).is_some_and(|pattern| COMMON_WARNINGS.contains(pattern));
    if is_common { None } else { meaning(log) }
}

/// Returns true if a running member's log line reports a disk problem, a resource limit or a cluster ID mismatch. These
/// are root causes, and any network errors in the log are their symptoms.
pub(crate) fn reports_root_cause(line: &str) -> bool {
    OsError::find_non_fatal(line).is_some() || line.contains(ID_MISMATCH)
}

/// Finds an operating system error in a crash log. Tries the most informative line, then all warnings and errors.
pub(crate) fn find_os_error(log: &str) -> Option<OsError> {
    let found = OsError::find_in_text(&said(log))
        .or_else(|| OsError::find_in_text(&warnings_and_errors(log).join("\n")));
    found.map(|(_, os_error)| os_error)
}

/// Returns the message of a known operating system error, such as `no space left on device`, if `text` contains one.
pub(crate) fn find_os_error_message(text: &str) -> Option<&'static str> {
    OsError::find_in_text(text).map(|(message, _)| message)
}

/// Returns the most informative line of a crash log. A JSON line is reduced to its message and error.
pub fn said(log: &str) -> String {
    let lines: Vec<&str> = log.lines().map(str::trim).filter(|line| is_informative(line)).collect();
    let last = |levels: &[&str]| lines.iter().rev().find_map(|line| format_json_line(line, levels));
    let text = last(&["fatal", "panic"])
        .or_else(|| panic_reason(&lines))
        .or_else(|| line_before(&lines, "Usage:").map(str::to_owned))
        .or_else(|| last(&["error", "warn"]))
        .or_else(|| last(&[]))
        // Skip etcdutl's tab-separated lines. Their last field is JSON, so they would look like truncated JSON lines.
        .or_else(|| {
            lines
                .iter()
                .rev()
                .filter(|line| !line.contains('\t'))
                .find_map(|line| error_from_truncated_json(line))
        })
        .or_else(|| lines.last().map(|line| line.replace('\t', " ")))
        .unwrap_or_default();
    truncate_middle(&text)
}

/// Finds a known error in a crash log. Tries the most informative line, then all warnings and errors.
fn find_known_error_pattern(log: &str) -> Option<&'static Pattern> {
    let rest = warnings_and_errors(log);
    let is_fatal = rest.iter().any(|line| format_json_line(line, &["fatal", "panic"]).is_some());
    let find = |text: &str, common: &'static [Pattern]| {
        CRASH_PATTERNS.iter().chain(common).find(|(part, _, _)| text.contains(part))
    };
    find(&said(log), COMMON_WARNINGS)
        .or_else(|| find(&rest.join("\n"), if is_fatal { &[] } else { COMMON_WARNINGS }))
}

/// Returns all lines except JSON entries at debug or info level.
fn warnings_and_errors(log: &str) -> Vec<&str> {
    log.lines().filter(|line| format_json_line(line, &["debug", "info"]).is_none()).collect()
}

/// Returns false for empty lines, and for the single-port warning that every member logs at startup.
pub(super) fn is_informative(line: &str) -> bool {
    !line.is_empty() && !line.contains("Running http and grpc server on single port")
}

/// Formats a JSON log line as `message: error` if its level is in `levels`. An empty `levels` matches any level.
fn format_json_line(line: &str, levels: &[&str]) -> Option<String> {
    let value: Value = serde_json::from_str(line).ok()?;
    let level = value["level"].as_str()?;
    let message = value["msg"].as_str()?.trim();
    if !levels.is_empty() && !levels.contains(&level) {
        return None;
    }
    Some(match value["error"].as_str() {
        Some(error) => format!("{message}: {error}"),
        None => message.to_owned(),
    })
}

/// Extracts the error from a JSON log line whose start was cut off.
fn error_from_truncated_json(line: &str) -> Option<String> {
    let (text, _) = line.split_once("\",\"stacktrace\":\"").or_else(|| line.split_once("\"}"))?;
    let text = text.rsplit_once("\"error\":\"").map_or(text, |(_, error)| error);
    Some(text.replace("\\\"", "\""))
}

/// Extracts the reason for a Go panic, which is printed above the stack traces. If the reason was cut off, the result
/// names the innermost function on the stack, skipping the Go runtime and the logger.
///
/// ```text
/// panic: runtime error: invalid memory address or nil pointer dereference
/// [signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x6f2b61]
/// goroutine 87 [running]:
/// go.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).apply(0xc000316000)
///     go.etcd.io/etcd/server/v3@v3.6.16/etcdserver/server.go:1187 +0x21
/// ```
fn panic_reason(lines: &[&str]) -> Option<String> {
    let prefixes = ["panic: ", "fatal error: "];
    if let Some(reason) =
        lines.iter().find_map(|line| prefixes.iter().find_map(|prefix| line.strip_prefix(prefix)))
    {
        return Some(reason.split(" [recovered").next().unwrap_or(reason).to_owned());
    }
    let is_source_location = |line: &str| line.contains(".go:") && line.contains(" +0x");
    let above = line_before(lines, "goroutine ")
        .filter(|line| !is_source_location(line) && !line.starts_with("[signal "));
    let function = || {
        let called = lines
            .windows(2)
            .filter(|pair| is_source_location(pair[1]))
            .filter_map(|pair| pair[0].rsplit_once('('));
        let is_library = |name: &str| !name.contains('/') || name.starts_with("go.uber.org/zap");
        let mut names = called.map(|(name, _)| name);
        Some(format!("panic in {}", names.find(|name| !is_library(name))?))
    };
    above.map(str::to_owned).or_else(function)
}

fn line_before<'a>(lines: &[&'a str], prefix: &str) -> Option<&'a str> {
    let at = lines.iter().position(|line| line.starts_with(prefix))?;
    lines.get(at.checked_sub(1)?).copied()
}

/// Shortens a long text by cutting out the middle. The end matters, because etcd may print a whole member list before
/// the actual error.
pub(crate) fn truncate_middle(text: &str) -> String {
    const HEAD: usize = 100;
    const TAIL: usize = 120;
    let length = text.chars().count();
    if length <= HEAD + TAIL {
        return text.to_owned();
    }
    let head: String = text.chars().take(HEAD).collect();
    let tail: String = text.chars().skip(length - TAIL).collect();
    format!("{} ... {}", head.trim_end(), tail.trim_start())
}

#[cfg(test)]
mod tests;
