//! Asks for consent if a plan leads to the deletion of existing backups.
//!
//! The plan itself only changes the backup CronJob, and the CronJob's next runs do the deleting. For example, a stack
//! has three snapshots, and `keep` falls from 28:
//!
//! ```text
//! to 2                                    needs consent, because the next backup deletes two snapshots
//! to 14                                   needs none, because the history is still shorter than that
//! to 14, and the store cannot be listed   needs consent
//! to 2, its value before a failed run     is only announced
//! ```

use std::collections::BTreeSet;

use jiff::{Timestamp, tz::TimeZone};
use serde_json::Value;

use crate::{
    desired::Desired,
    plan::{
        Draft, Verb,
        model::safeguards::{GivenUp, last_applied_settings},
    },
    stack::Cloud,
    value::{
        message::{Message, message},
        object::{is_bucket_server_variable, items},
        quantity::{count, join_with_and},
        retention::{Policy, Reduction, StoreRetention},
        safeguard::Safeguard,
    },
    world::observed::{KnownSnapshot, Live, Snapshots},
};

/// Gives up [`Safeguard::BackupHistory`] if the plan shortens the retention, unless the store is known to have no backup
/// that is affected.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live, now: Timestamp) {
    let Some(shortening) = Shortening::find(plan, desired, live) else { return };
    let is_affected = shortening.affects_any(&OwnBackups::find(plan, live), now);
    let is_listed = live.snapshots.effort.is_some() && live.snapshots.unread.is_none();
    if is_listed && !is_affected {
        return;
    }
    plan.give_up(GivenUp {
        safeguard: Safeguard::BackupHistory,
        step: plan.step_that_applies(&desired.names.backup()),
        needs_consent: !shortening.is_approved && (is_affected || shortening.shortens_current_history()),
        message: shortening.describe(is_affected, &live.snapshots),
    });
}

/// Returns true if the stack's snapshots decide whether the plan needs consent.
pub fn depends_on_snapshots(plan: &Draft, desired: &Desired, live: &Live) -> bool {
    Shortening::find(plan, desired, live).is_some_and(|shortening| !shortening.is_approved)
}

/// A change after which scheduled backups keep less.
struct Shortening {
    /// The settings of the live CronJob, or else those of the last applied file.
    before: Option<StoreRetention>,
    after: StoreRetention,
    /// Never empty.
    reductions: Vec<Reduction>,
    /// Whether the new settings keep at least as much as those of the last applied file.
    is_approved: bool,
}

impl Shortening {
    /// Returns `None` if the plan keeps at least as much as before, or if it creates the cluster, which has no backups.
    fn find(plan: &Draft, desired: &Desired, live: &Live) -> Option<Shortening> {
        let key = desired.names.backup();
        let change = plan.changes.iter().find(|change| change.key == key)?;
        let is_new_cluster = plan.recorded.is_none() && plan.etcd.is_none();
        if is_new_cluster || matches!(change.verb, Verb::Delete | Verb::Release) {
            return None;
        }
        let after = desired.stack.backup.as_ref()?.store_retention();
        let running = live.object(&key).and_then(|cron_job| retention_of_cron_job(&cron_job.body));
        let applied = match last_applied_settings(live) {
            Some(settings) => settings.retention,
            None => running.clone(),
        };
        let is_approved = reductions_in_store(&after, applied.as_ref()).is_empty();
        let before = running.or(applied);
        let reductions = reductions_in_store(&after, before.as_ref());
        (!reductions.is_empty()).then_some(Shortening { before, after, reductions, is_approved })
    }

    /// Returns true if the change affects the kind of backups that the stack has been making. Moving to another store
    /// or starting a change log only affects what is left from an earlier time, so those changes need consent only if
    /// such backups are found.
    fn shortens_current_history(&self) -> bool {
        let mut reductions = self.before.iter().flat_map(|before| self.after.reductions_from(before));
        reductions.any(|reduction| !starts_log(&reduction))
    }

    /// Returns true if one of these backups may be deleted because of the change. The listing does not say which
    /// snapshots are proven, so this errs on the side of true.
    fn affects_any(&self, backups: &OwnBackups<'_>, now: Timestamp) -> bool {
        let snapshots = Vec::from_iter(backups.current.iter().filter(|backup| !backup.is_change_log_end()));
        let all = || backups.current.iter().chain(&backups.replaced);
        let has_log = all().any(|backup| backup.is_change_log_end());
        let days: BTreeSet<_> =
            snapshots.iter().map(|snapshot| TimeZone::UTC.to_datetime(snapshot.saved_at).date()).collect();
        // The next backup adds a snapshot before it deletes any, and may be the first of a new day.
        let exceeds_keep = self.after.policy.keep.is_some_and(|keep| snapshots.len() >= keep as usize);
        self.reductions.iter().any(|reduction| match *reduction {
            Reduction::Keep { .. } | Reduction::Continuous { to: None, .. } => exceeds_keep,
            Reduction::KeepDaily { to, .. } => exceeds_keep && days.len() >= to.unwrap_or(0) as usize,
            Reduction::Continuous { from, to: Some(seconds) } => {
                let is_expired = |backup: &&KnownSnapshot| {
                    now.duration_since(backup.saved_at).as_secs() > seconds.cast_signed()
                };
                (has_log || from.is_some()) && all().any(is_expired)
            }
            Reduction::Schedule { .. } => !snapshots.is_empty(),
        })
    }

    /// Says what will be deleted, when and why. `is_affected` is true if such a backup was found.
    fn describe(&self, is_affected: bool, listing: &Snapshots) -> Message {
        let Shortening { before, after, reductions, .. } = self;
        let cause = match before {
            None => "the backup CronJob is created with retention settings".to_owned(),
            Some(before) if !before.is_same_store(after) => {
                "retention now applies to another location".to_owned()
            }
            Some(_) => join_with_and(&Vec::from_iter(reductions.iter().map(describe_reduction))),
        };
        let deleted = match (after.policy.continuous, &reductions[..]) {
            (Some(seconds), [only]) if starts_log(only) => {
                format!(
                    "any earlier change log of this stack, as far as it is older than {}",
                    duration(seconds)
                )
            }
            _ => describe_deleted(after, reductions),
        };
        let doubt = match &listing.unread {
            Some(why) if !is_affected => message!(". It is unknown whether there are any: {why}", why),
            _ => Message::default(),
        };
        message!(
            "backups {will} be deleted, because {cause}. The next scheduled backup (`{schedule}` in UTC) \
             permanently deletes {deleted}{doubt}",
            will = if is_affected { "will" } else { "may" },
            cause,
            schedule = after.schedule.as_deref().unwrap_or_default(),
            deleted,
            doubt,
        )
    }
}

/// Returns the settings that keep less than `before` did. A new store may have backups from an earlier time, which
/// nothing has pruned since.
fn reductions_in_store(after: &StoreRetention, before: Option<&StoreRetention>) -> Vec<Reduction> {
    match before {
        Some(before) if before.is_same_store(after) => after.reductions_from(before),
        _ => after.policy.reductions_from(Policy::default()),
    }
}

fn starts_log(reduction: &Reduction) -> bool {
    matches!(reduction, Reduction::Continuous { from: None, .. })
}

/// The stack's backups in the bucket or on the PVC. Retention deletes no local files, and no backups of other stacks.
struct OwnBackups<'a> {
    current: Vec<&'a KnownSnapshot>,
    /// The backups of the clusters that restores have replaced. Their snapshots are kept, but their change log expires.
    replaced: Vec<&'a KnownSnapshot>,
}

impl<'a> OwnBackups<'a> {
    fn find(plan: &Draft, live: &'a Live) -> Self {
        let cluster = plan.recorded.or(plan.etcd.as_ref().map(|etcd| etcd.cluster_id));
        let is_in_store =
            |backup: &&KnownSnapshot| backup.is_change_log_end() || Cloud::of(&backup.path).is_some();
        let in_store = live.snapshots.found.iter().filter(is_in_store);
        let is_replaced = |backup: &&KnownSnapshot| {
            live.journal.found().is_some_and(|journal| journal.is_dormant(backup.cluster_id))
        };
        OwnBackups {
            current: in_store.clone().filter(|backup| Some(backup.cluster_id) == cluster).collect(),
            replaced: in_store.filter(is_replaced).collect(),
        }
    }
}

/// Reads the settings from a CronJob. Returns `None` if the CronJob does not store backups.
fn retention_of_cron_job(cron_job: &Value) -> Option<StoreRetention> {
    let containers = items(&cron_job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"]);
    let containers = Vec::from_iter(containers);
    let variables = containers.iter().flat_map(|container| items(&container["env"]));
    let server =
        variables.filter(|variable| variable["name"].as_str().is_some_and(is_bucket_server_variable));
    let arguments = containers.iter().flat_map(|container| items(&container["args"]));
    let arguments: Vec<&str> = arguments.filter_map(Value::as_str).collect();
    Some(StoreRetention {
        location: arguments.iter().find_map(|argument| argument.strip_prefix("--bucket="))?.to_owned(),
        server: server.filter_map(|variable| variable["value"].as_str()).map(str::to_owned).collect(),
        schedule: cron_job["spec"]["schedule"].as_str().map(str::to_owned),
        policy: Policy::from_arguments(&arguments),
    })
}

fn describe_reduction(reduction: &Reduction) -> String {
    match *reduction {
        Reduction::Keep { from: None, .. } => "`backup.keep` is newly set".to_owned(),
        Reduction::Keep { from: Some(from), to } => format!("`backup.keep` falls from {from} to {to}"),
        Reduction::KeepDaily { from, to: None } => format!("`backup.keep_daily = {from}` is removed"),
        Reduction::KeepDaily { from, to: Some(to) } => {
            format!("`backup.keep_daily` falls from {from} to {to}")
        }
        Reduction::Continuous { to: None, .. } => "`backup.continuous` is removed".to_owned(),
        Reduction::Continuous { from: None, .. } => "`backup.continuous` is newly set".to_owned(),
        Reduction::Continuous { from: Some(from), to: Some(to) } => {
            format!("`backup.continuous` falls from {} to {}", duration(from), duration(to))
        }
        Reduction::Schedule { keep } => {
            format!("`backup.schedule` runs more often, so `backup.keep = {keep}` covers less time")
        }
    }
}

fn describe_deleted(store: &StoreRetention, reductions: &[Reduction]) -> String {
    let Policy { keep, keep_daily, continuous } = store.policy;
    let log = reductions.iter().find_map(|reduction| match reduction {
        Reduction::Continuous { to: Some(to), .. } => {
            Some(format!("the part of the change log that is older than {}", duration(*to)))
        }
        _ => None,
    });
    let Some(keep) = keep else { return log.unwrap_or_default() };
    let newest = match keep {
        1 => "the newest proven snapshot".to_owned(),
        _ => format!("the newest {keep} proven snapshots"),
    };
    let kept = [
        Some(newest),
        keep_daily.map(|days| format!("the last one of each of {}", count(days as usize, "day"))),
        continuous.map(|_| "those that the change log needs".to_owned()),
    ];
    format!(
        "this cluster's older snapshots in `{}`. It keeps only {}{}",
        store.location,
        join_with_and(&Vec::from_iter(kept.into_iter().flatten())),
        log.map(|log| format!(". It also deletes {log}")).unwrap_or_default()
    )
}

/// Formats seconds as the stack file would, such as `72h`.
fn duration(seconds: u64) -> String {
    match seconds {
        _ if seconds.is_multiple_of(3600) => format!("{}h", seconds / 3600),
        _ if seconds.is_multiple_of(60) => format!("{}m", seconds / 60),
        _ => format!("{seconds}s"),
    }
}
