//! Announces that a plan will lead to the deletion of existing backups.
//!
//! The plan itself only changes the backup CronJob, and the CronJob's next run does the deleting. We compare the
//! CronJob before and after the plan, so this also works for recordings and saved plans.

use serde_json::Value;

use crate::{
    plan::{Plan, Verb},
    value::{
        object::{Kind, items},
        quantity::count,
        retention::{Policy, Reduction},
        shell::backquoted,
    },
};

/// What a backup CronJob keeps, where and when.
struct Job<'a> {
    policy: Policy,
    location: &'a str,
    schedule: &'a str,
}

impl<'a> Job<'a> {
    /// Reads a CronJob. Returns `None` if it does not store backups.
    fn of(cron_job: &'a Value) -> Option<Self> {
        let containers = items(&cron_job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"]);
        let arguments = containers.flat_map(|container| items(&container["args"]));
        let arguments: Vec<&str> = arguments.filter_map(Value::as_str).collect();
        Some(Job {
            policy: Policy::from_arguments(&arguments),
            location: arguments.iter().find_map(|argument| argument.strip_prefix("--bucket="))?,
            schedule: cron_job["spec"]["schedule"].as_str()?,
        })
    }
}

impl Plan {
    /// Says which existing backups the next scheduled backup will delete because of this plan, and why. Returns `None`
    /// if the plan keeps at least as much as before, or if it creates the cluster, which has no backups yet.
    pub(crate) fn backup_deletion(&self) -> Option<String> {
        if self.recorded.is_none() && self.etcd.is_none() {
            return None;
        }
        let applied = self.changes.iter().filter(|change| {
            change.key.kind == Kind::CronJob && !matches!(change.verb, Verb::Delete | Verb::Release)
        });
        let (change, after) =
            applied.into_iter().find_map(|change| Some((change, Job::of(&change.after)?)))?;
        let before = change.before.as_ref().and_then(Job::of);
        // The new location may have backups from an earlier time, which nothing has pruned since.
        let has_moved = before.as_ref().is_some_and(|before| before.location != after.location);
        let earlier_policy = before.filter(|_| !has_moved).map(|before| before.policy).unwrap_or_default();
        let reductions = after.policy.reductions_from(earlier_policy);
        let cause = match &reductions[..] {
            [] => return None,
            _ if has_moved => "`backup.keep` now applies to another location".to_owned(),
            reductions => Vec::from_iter(reductions.iter().map(describe_reduction)).join(", and "),
        };
        Some(format!(
            "backups will be deleted, because {cause}. The next scheduled backup ({} in UTC) permanently \
             deletes {}",
            backquoted(after.schedule),
            describe_deleted(&after, &reductions)
        ))
    }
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
        Reduction::Continuous { from, to: Some(to) } => {
            format!("`backup.continuous` falls from {} to {}", duration(from), duration(to))
        }
    }
}

fn describe_deleted(job: &Job<'_>, reductions: &[Reduction]) -> String {
    let Policy { keep, keep_daily, continuous } = job.policy;
    let log = reductions.iter().find_map(|reduction| match reduction {
        Reduction::Continuous { to: Some(to), .. } => {
            Some(format!("the part of the change log that is older than {}", duration(*to)))
        }
        _ => None,
    });
    let snapshots = keep.map(|keep| {
        let kept = [
            Some(format!("the newest {}", count(keep as usize, "proven snapshot"))),
            keep_daily.map(|days| format!("the last one of each of {}", count(days as usize, "day"))),
            continuous.map(|_| "those that the change log needs".to_owned()),
        ];
        let kept = Vec::from_iter(kept.into_iter().flatten()).join(", and ");
        format!("this cluster's snapshots in {}, except {kept}", backquoted(job.location))
    });
    Vec::from_iter(log.into_iter().chain(snapshots)).join(", and ")
}

/// Formats seconds as the stack file would, such as `72h`.
fn duration(seconds: u64) -> String {
    match seconds {
        _ if seconds.is_multiple_of(3600) => format!("{}h", seconds / 3600),
        _ if seconds.is_multiple_of(60) => format!("{}m", seconds / 60),
        _ => format!("{seconds}s"),
    }
}
