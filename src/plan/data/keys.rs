//! Plans restoring individual keys into a running cluster, and checks that doing so is safe.
//!
//! A key restore writes the keys' old values with ordinary etcd requests. This is how `--restore` works with
//! `--prefix`, and in clusters without volumes. The *origin* is the snapshot or revision that has the old values. The
//! old values are compared with the cluster at revision `planned_at`, and any key that changes after that revision is
//! skipped.
//!
//! For example, `/app/a` was deleted at revision 110, `/app/b` was changed at 115, and the cluster is at 120.
//! `--restore @100 --prefix /app/` creates `/app/a` again, and leaves `/app/b` alone. With `--overwrite`, it also
//! resets `/app/b`, and needs `--allow-rollback`.

use super::backup_choice;
use crate::{
    desired::{Desired, Names},
    plan::{
        Action, Blocked, Code, Command, Cost, Draft, Help, Intent, Restore, Step, Warning, WarningCode,
        model::{
            context::PlanContext,
            facts::{recorded_cluster, running_quota},
        },
    },
    value::{
        key::Key,
        key_restore::{
            Fate, KeyChanges, KeyRestore, NotCompared, Origin, REQUEST, estimate_transaction_bytes,
        },
        limit,
        message::{Message, message},
        options::option,
        point::WATCHES_FROM,
        quantity::{Quantity, count},
    },
    world::{
        observed::{EMPTY_REVISION, Members, Observed, ResolvedIntent, journal::RunRecord},
        roster::MemberFacts,
    },
};

/// How many bytes a database needs for each key, besides the key and its value.
const OVERHEAD_BYTES_PER_KEY: u64 = 64;

/// Returns true if `--restore` writes keys into the running cluster instead of replacing the members' databases.
pub fn is_key_restore(names: &Names, prefix: Option<&Key>) -> bool {
    prefix.is_some() || names.data_in_pods
}

/// Returns true if the current command line asks to restore keys. Ignores any unfinished run.
pub fn is_key_restore_requested(desired: &Desired, intent: &Intent) -> bool {
    intent.restore.as_ref().and_then(Restore::key_restore_origin).is_some()
        && is_key_restore(&desired.names, intent.prefix.as_ref())
}

struct RequestedKeyRestore {
    request: Option<KeyRestore>,
    /// Whether an unfinished run has already written the keys.
    is_done: bool,
}

/// Returns the key restore that the command line or an unfinished run requests. If the user repeats that run's
/// command, the run's `planned_at` is kept.
fn requested_key_restore(desired: &Desired, observed: &Observed, intent: &Intent) -> RequestedKeyRestore {
    let run = intent.unfinished_run(&observed.live).map(|run| &run.resolved_intent);
    let unfinished = run.and_then(|run| run.key_restore.clone());
    let is_done = run.is_some_and(|run| run.keys_restored);
    let from_flags = if is_key_restore_requested(desired, intent) {
        request_from_flags(desired, observed, intent)
    } else {
        None
    };
    let Some(request) = from_flags else {
        return RequestedKeyRestore { request: unfinished, is_done };
    };
    // Repeating the command must not restore keys that clients have deleted since the first attempt.
    let is_same = |unfinished: &KeyRestore| {
        (&unfinished.prefix, unfinished.overwrite, unfinished.origin.argument_and_identity().1)
            == (&request.prefix, request.overwrite, request.origin.argument_and_identity().1)
            && intent.planned_at.is_none_or(|typed| typed == unfinished.planned_at)
    };
    match unfinished.filter(is_same) {
        Some(unfinished) => RequestedKeyRestore {
            request: Some(KeyRestore { origin: request.origin, ..unfinished }),
            is_done,
        },
        None => RequestedKeyRestore { request: Some(request), is_done: false },
    }
}

/// Builds a key restore request from the command line. Returns `None` if `--restore` names no snapshot or revision.
///
/// `--planned-at` defaults to the highest revision that a member reports. Without `--prefix`, all keys are
/// overwritten.
fn request_from_flags(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<KeyRestore> {
    let cluster_id = recorded_cluster(desired, &observed.live).ok().flatten();
    let current_revision = match &observed.members {
        Members::Read(etcd_state) if cluster_id.is_some() => {
            etcd_state.statuses.values().flatten().map(|status| status.revision).max()
        }
        _ => None,
    };
    Some(KeyRestore {
        prefix: intent.prefix.clone().unwrap_or_default(),
        overwrite: intent.overwrite || intent.prefix.is_none(),
        origin: intent.restore.as_ref()?.key_restore_origin()?,
        planned_at: intent.planned_at.or(current_revision).unwrap_or(EMPTY_REVISION),
        cluster_id,
    })
}

/// Returns the keys to compare with the cluster before planning, or `None` if there are none or the cluster has no
/// quorum.
///
/// The boolean is true if the comparison only previews the effect of a full restore, so no keys will be written.
pub fn to_compare(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<(KeyRestore, bool)> {
    let (request, is_preview) = match requested_key_restore(desired, observed, intent) {
        _ if intent.end.is_some() => return None,
        _ if intent.show_keys && !is_key_restore_requested(desired, intent) => {
            (request_from_flags(desired, observed, intent)?, true)
        }
        RequestedKeyRestore { is_done: true, .. } => return None,
        RequestedKeyRestore { request, .. } => (request?, false),
    };
    let has_quorum = matches!(&observed.members, Members::Read(etcd_state) if etcd_state.linearizable);
    (has_quorum || request.cluster_id.is_none()).then_some((request, is_preview))
}

/// Stores the requested key restore in `resolved_intent`, and rejects invalid combinations of flags.
pub fn resolve(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    resolved_intent: &mut ResolvedIntent,
) -> Option<Blocked> {
    let RequestedKeyRestore { request, is_done } = requested_key_restore(desired, observed, intent);
    resolved_intent.key_restore = request;
    resolved_intent.keys_restored = is_done;
    let (reason, help) = match &intent.restore {
        _ if is_key_restore_requested(desired, intent) => return None,
        Some(Restore::Revision(_)) => {
            ("an etcd revision can be used to restore keys, but not the whole cluster", "add `--prefix`")
        }
        _ if intent.prefix.is_some() => {
            ("`--prefix` needs a snapshot or a point in time to restore from", "name one with `--restore`")
        }
        _ if intent.planned_at.is_some() || intent.overwrite => (
            "`--planned-at` and `--overwrite` only apply when restoring keys by prefix",
            "add `--prefix`, or leave them out",
        ),
        _ => return None,
    };
    Some(cannot_restore(reason, help))
}

/// The steps, blocking problems and warnings that a key restore adds to a plan.
#[derive(Debug, Default)]
pub struct KeyRestorePlan {
    pub steps: Vec<Step>,
    pub blocked: Vec<Blocked>,
    pub warnings: Vec<Warning>,
}

/// Plans the step that restores the keys, or explains why they cannot be restored. There is no step if no key needs
/// writing. A step that resets or deletes keys needs `--allow-rollback`, and so does one that fills a new cluster from an
/// outdated backup.
///
/// If `needs_snapshot` is true, the plan saves a snapshot first, unless this run creates the cluster.
pub fn plan(context: PlanContext<'_>, needs_snapshot: bool) -> KeyRestorePlan {
    let PlanContext { observed, resolved_intent, .. } = context;
    if resolved_intent.keys_restored {
        return KeyRestorePlan::default();
    }
    let Some(request) = resolved_intent.key_restore.as_ref() else {
        return KeyRestorePlan::default();
    };
    let changes = observed.live.keys.as_ref().and_then(|read| read.as_ref().ok());
    if let Some(reason) =
        check_preconditions(context, request).or_else(|| check_size_limits(context, changes?))
    {
        return KeyRestorePlan { blocked: vec![reason], ..KeyRestorePlan::default() };
    }
    let mut warnings = changes.map_or_default(skipped_key_warnings);
    if changes.is_some_and(|changes| changes.writes() == 0) {
        return KeyRestorePlan { warnings, ..KeyRestorePlan::default() };
    }
    let resets = changes.is_some_and(|changes| changes.reset + changes.delete > 0);
    let is_rollback =
        resets || request.cluster_id.is_none() && backup_choice::leaves_out_later_writes(context);
    let action =
        Action::RestoreKeys { keys: request.clone(), max_request: effective_limits(context).max_request };
    let step =
        Step::new(step_title(request, changes), vec![action]).costing(is_rollback.then_some(Cost::Rollback));
    warnings.push(match request.cluster_id {
        Some(_) => WarningCode::KeyRestoreNotAtomic.warning(
            "keys are restored in batches of up to 100, not atomically. Watchers see ordinary puts with new \
             revisions",
        ),
        None => WarningCode::RevisionsStartOver.warning(
            "revision numbers start over in the new cluster, so restart every client that watched keys in \
             the old cluster",
        ),
    });
    let first = (needs_snapshot && request.cluster_id.is_some()).then(Step::snapshot);
    KeyRestorePlan { steps: first.into_iter().chain([step]).collect(), blocked: Vec::new(), warnings }
}

/// Leaves only the numbers of keys in the plan, unless the command line has `--restore`.
///
/// Key names are data. Every plan resumes an unfinished restore, including a plan in a CI log, which people without
/// access to etcd can read.
pub fn hide_names_unless_requested(plan: &mut Draft, intent: &Intent) {
    if intent.restore.is_none()
        && let Some(changes) = &mut plan.keys
    {
        changes.listed.clear();
    }
}

/// Builds the step's title. If the keys were not compared, `changes` is `None` and the title has no key counts.
fn step_title(request: &KeyRestore, changes: Option<&KeyChanges>) -> String {
    let back = changes.map_or("the keys".to_owned(), |changes| count(changes.create + changes.reset, "key"));
    let deleted = changes.map_or(0, |changes| changes.delete);
    let deleted =
        if deleted > 0 { format!(" and delete {}", count(deleted, "newer key")) } else { String::new() };
    let from = match &request.origin {
        Origin::Revision(revision) => format!("revision {revision}"),
        Origin::Snapshot { path, .. } => path.rsplit('/').next().unwrap_or_default().to_owned(),
    };
    let except = request
        .cluster_id
        .map(|_| format!(", except those that change after revision {}", request.planned_at));
    format!(
        "put back {back}{} from {from}{deleted}{}",
        request.prefix.under_prefix_phrase(),
        except.unwrap_or_default()
    )
}

/// Warns about keys that the plan skips, and warns if there are no keys to write.
fn skipped_key_warnings(changes: &KeyChanges) -> Vec<Warning> {
    let stay = WarningCode::NewerKeysSkipped.warning(format!(
        "skipping {} written after the restore point. `--overwrite` resets or deletes such keys",
        count(changes.stay, "key")
    ));
    let leased = WarningCode::LeasedKeysSkipped
        .warning(format!("skipping {} with a current or former lease", count(changes.leased, "key")));
    let nothing = WarningCode::NoKeysToRestore
        .warning(format!("no key{} has to be put back", changes.prefix.under_prefix_phrase()));
    let warnings = [(changes.writes() == 0, nothing), (changes.stay > 0, stay), (changes.leased > 0, leased)];
    warnings.into_iter().filter_map(|(applies, warning)| applies.then_some(warning)).collect()
}

/// With `--keys`, describes how many keys a full restore recreates, resets and deletes, or why they could not be
/// compared. A failed comparison does not block the plan.
pub fn describe_full_restore_changes(
    PlanContext { observed, .. }: PlanContext<'_>,
    intent: &Intent,
) -> Option<Warning> {
    if !intent.show_keys {
        return None;
    }
    let why = match observed.live.keys.as_ref() {
        Some(Ok(KeyChanges { create, reset, delete, compared_with, .. })) => {
            return Some(WarningCode::KeyComparison.warning(format!(
                "compared with revision {compared_with}, this restore recreates {}, reverts {reset}, and \
                 deletes {delete}",
                count(*create, "key")
            )));
        }
        Some(Err(NotCompared::Failed(why, _))) => why.clone(),
        Some(Err(NotCompared::NoResponse(why))) => why.into(),
        _ => "a comparison needs a snapshot and a cluster with a quorum".into(),
    };
    Some(WarningCode::KeysNotCompared.warning(message!("the keys were not compared: {why}", why)))
}

fn cannot_restore(reason: impl Into<Message>, help: impl Into<Help>) -> Blocked {
    Blocked::because(Code::CannotRestore, reason, help)
}

/// Checks the preconditions for restoring keys, such as a quorum and a recent enough etcd, and returns the first that
/// fails. `check_size_limits` checks the size limits.
fn check_preconditions(context: PlanContext<'_>, request: &KeyRestore) -> Option<Blocked> {
    let PlanContext { desired, observed, roster, .. } = context;
    let oldest = roster
        .etcd_state
        .and_then(|etcd_state| etcd_state.versions().into_iter().min())
        .unwrap_or(desired.stack.version);
    let is_stopped = context.bootstrapped && observed.members == Members::NotRunning;
    if is_stopped || request.cluster_id.is_some() && !roster.has_quorum() {
        let run = observed.live.journal.found().and_then(|journal| journal.unfinished());
        let help = if run.is_some_and(|run| run.resolved_intent.key_restore.is_some()) {
            message!(
                "run {abandon} to discard the unfinished run. Once the cluster has a quorum, restore the \
                 keys again",
                abandon = Command::abandon(),
            )
        } else {
            "first bring the cluster back up: run `status` for instructions".into()
        };
        return Some(cannot_restore("keys cannot be restored until the cluster has a quorum", help));
    }
    if request.cluster_id.is_none()
        && context.bootstrapped
        && context.observed.live.journal.found().is_none_or(|journal| journal.bootstrap.is_none())
    {
        return Some(cannot_restore(
            "a cluster cannot be adopted and restored in one plan",
            "adopt it first, then restore",
        ));
    }
    if request.cluster_id.is_none() && observed.live.is_restored() && !desired.names.data_in_pods {
        let help = "finish that first: `status` says how";
        return Some(cannot_restore(
            "individual keys cannot be restored while a restore of the whole cluster is unfinished",
            help,
        ));
    }
    // A plan restores keys as soon as the client Service exists. But a move creates that Service before the cluster.
    if !context.bootstrapped && observed.live.journal.found().is_some_and(|journal| journal.moving.is_some())
    {
        let help = message!("first create the cluster with {apply}", apply = Command::plain_apply());
        return Some(cannot_restore(
            "keys cannot be restored yet: an earlier `--move-in` stopped before it created this stack's \
             etcd cluster",
            help,
        ));
    }
    if oldest < WATCHES_FROM {
        let reason = format!(
            "restoring keys needs etcd {WATCHES_FROM} or newer: in {oldest}, a watch can miss the deletion \
             of a key"
        );
        return Some(cannot_restore(reason, "first upgrade with `cluster.version`"));
    }
    if matches!(request.origin, Origin::Revision(revision) if revision > request.planned_at)
        && request.cluster_id.is_some()
    {
        let reason = format!(
            "`{}` is in the future: this plan is based on revision {}",
            request.origin.argument_and_identity().0,
            request.planned_at
        );
        let help = message!("{changes} lists the revisions", changes = Command::tool("changes"));
        return Some(cannot_restore(reason, help));
    }
    match &observed.live.keys {
        Some(Ok(_)) => None,
        Some(Err(why)) => Some(comparison_error(context, request, why)),
        None => request.cluster_id.map(|_| {
            cannot_restore(
                "the keys cannot be compared, because a recording does not contain them",
                "plan without `--against`",
            )
        }),
    }
}

/// Explains why the keys could not be compared. If etcd has compacted a required revision, the help gives a new
/// `plan` command, which uses the unfinished run's snapshot where possible.
fn comparison_error(context: PlanContext<'_>, request: &KeyRestore, why: &NotCompared) -> Blocked {
    let KeyRestore { prefix, overwrite, origin, planned_at, .. } = request;
    let run = context.observed.live.journal.found().and_then(|journal| journal.unfinished());
    let run = run.filter(|run| run.resolved_intent.key_restore.as_ref() == Some(request));
    let plan_again = |from: &str| {
        let prefix = Some(prefix.clone()).filter(|prefix| !prefix.0.is_empty());
        Command::plan(Intent {
            restore: Some(Restore::unread_snapshot(from.to_owned())),
            overwrite: *overwrite && prefix.is_some(),
            prefix,
            abandon: run.is_some(),
            ..Intent::default()
        })
    };
    // A snapshot includes etcd's history, so it still has revisions that were compacted after it was saved.
    let saved = run.and_then(|run: &RunRecord| run.snapshot.as_ref());
    let from = match (origin, saved) {
        (Origin::Revision(revision), Some(saved)) => format!("{}@{revision}", saved.path),
        _ => origin.argument_and_identity().0,
    };
    match why {
        NotCompared::PlannedAtInFuture => cannot_restore(
            format!("the cluster has not reached revision {planned_at}"),
            "leave out `--planned-at`",
        ),
        NotCompared::PlannedAtCompacted => cannot_restore(
            format!(
                "etcd has compacted revision {planned_at}, so this tool cannot tell which keys have changed \
                 since the plan"
            ),
            message!("plan again: {plan}", plan = plan_again(&from)),
        ),
        NotCompared::Compacted { oldest, log } => {
            let log = log.as_ref().map_or_default(|log| message!(", and {log}", log));
            let help = match saved {
                Some(_) => message!(
                    "restore that revision from the snapshot that the unfinished run saved: {plan}",
                    plan = plan_again(&from),
                ),
                None => message!(
                    "the oldest available revision is `@{oldest}`. To go further back, restore from a \
                     snapshot: {plan}",
                    oldest,
                    plan = plan_again("latest"),
                ),
            };
            let (asked, _) = origin.argument_and_identity();
            cannot_restore(message!("etcd has compacted `{asked}`{log}", asked, log), help)
        }
        NotCompared::Failed(why, help) => {
            let help = help.clone().unwrap_or_else(|| {
                message!("{backups} lists what can be restored", backups = Command::tool("backups"))
            });
            cannot_restore(message!("the old keys cannot be read: {why}", why), help)
        }
        NotCompared::NoResponse(why) => {
            cannot_restore(format!("the keys cannot be read now: {why}"), "plan again")
        }
    }
}

/// etcd's size limits, in bytes.
struct SizeLimits {
    quota: u64,
    max_request: u64,
}

/// Returns the database quota and the request size limit that apply while the keys are written.
///
/// Each is the smaller of the running value and the stack file's value, because the keys are written before any
/// member restarts with higher limits.
fn effective_limits(PlanContext { desired, observed, roster, .. }: PlanContext<'_>) -> SizeLimits {
    let etcd = &desired.stack.etcd;
    let set = observed.live.object(&desired.names.stateful_set());
    let quotas =
        roster.members().filter_map(MemberFacts::response).filter_map(|status| running_quota(status, set));
    let request = set.and_then(|set| option(set.etcd()?, "max-request-bytes")?.parse().ok());
    SizeLimits {
        quota: quotas.fold(etcd.quota, u64::min),
        max_request: request.map_or(etcd.max_request, |running| etcd.max_request.min(running)),
    }
}

/// Blocks the plan if the keys exceed this tool's size limit, etcd's request size limit or the database quota.
/// Hitting either of etcd's limits would leave the keys partly restored.
fn check_size_limits(context: PlanContext<'_>, changes: &KeyChanges) -> Option<Blocked> {
    let roster = context.roster;
    let SizeLimits { quota, max_request } = effective_limits(context);
    let no_room = |reason: String, help: String| Some(Blocked::because(Code::NoRoom, reason, help));
    if limit::OLD_KEYS.admit(changes.old_bytes).is_err() {
        let reason = format!(
            "the keys to restore total {}, but at most {} can be restored at once",
            Quantity::in_mebibytes(changes.old_bytes),
            limit::OLD_KEYS
        );
        return no_room(
            reason,
            "choose a longer `--prefix`, and restore the keys in several runs".to_owned(),
        );
    }
    let written = changes.listed.iter().filter(|(fate, ..)| *fate <= Fate::Delete);
    let largest = written.map(|(_, key, size)| REQUEST + estimate_transaction_bytes(key, *size)).max()?;
    if largest > max_request {
        let reason =
            "a value is too large: the transaction that restores it would exceed etcd's request size limit";
        return no_room(
            reason.to_owned(),
            format!(
                "first set `etcd.max_request` to {} or more, and apply without `--restore`",
                Quantity::in_mebibytes(largest)
            ),
        );
    }
    let in_use = roster
        .members()
        .filter_map(MemberFacts::response)
        .map(|status| status.db_size_in_use.unsigned_abs())
        .max();
    let needs = in_use.unwrap_or(0) + changes.bytes + OVERHEAD_BYTES_PER_KEY * changes.writes() as u64;
    if needs < quota && !roster.has_space_alarm() {
        return None;
    }
    no_room(
        format!("the keys do not fit into the database: its quota is {}", Quantity::from_bytes(quota)),
        // `--maintain` compacts the history, which would delete the old values.
        format!(
            "first set `etcd.quota` above {}, and apply without `--restore`. Do not use `--maintain` yet, \
             because compaction would delete the old values",
            Quantity::in_mebibytes(needs.max(quota))
        ),
    )
}
