//! Announces that a plan will lead to the deletion of existing backups.
//!
//! The plan itself only changes the backup CronJob, and the CronJob's next run does the deleting. We compare the
//! CronJob before and after the plan, so this also works for recordings and saved plans.

use serde_json::Value;

use crate::{
    plan::{Draft, Verb, Warning, WarningCode},
    value::{
        object::{AZURE_ACCOUNT_VARIABLE, ENDPOINT_VARIABLES, Kind, items},
        quantity::{count, join_with_and},
        retention::{Policy, Reduction, Scheduled},
        shell::backquoted,
    },
};

/// What a backup CronJob keeps, where and when.
struct Job<'a> {
    policy: Policy,
    location: &'a str,
    /// The values of the variables that name the bucket's server and account.
    server: Vec<&'a Value>,
    schedule: &'a str,
}

impl<'a> Job<'a> {
    /// Reads a CronJob. Returns `None` if it does not store backups.
    fn of(cron_job: &'a Value) -> Option<Self> {
        let containers = items(&cron_job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"]);
        let containers = Vec::from_iter(containers);
        let variables = containers.iter().flat_map(|container| items(&container["env"]));
        let names_server = |variable: &&Value| {
            ENDPOINT_VARIABLES.iter().chain([&AZURE_ACCOUNT_VARIABLE]).any(|name| variable["name"] == *name)
        };
        let arguments = containers.iter().flat_map(|container| items(&container["args"]));
        let arguments: Vec<&str> = arguments.filter_map(Value::as_str).collect();
        Some(Job {
            policy: Policy::from_arguments(&arguments),
            location: arguments.iter().find_map(|argument| argument.strip_prefix("--bucket="))?,
            server: variables.filter(names_server).map(|variable| &variable["value"]).collect(),
            schedule: cron_job["spec"]["schedule"].as_str()?,
        })
    }

    fn retention(&self) -> Scheduled<'a> {
        Scheduled { policy: self.policy, schedule: self.schedule }
    }
}

/// The announcement that a plan leads to the deletion of backups.
pub(crate) struct BackupDeletion {
    /// Says what will be deleted, when and why.
    pub warning: Warning,
    /// False if only backups from an earlier time are affected, which may not exist.
    pub is_certain: bool,
}

impl Draft {
    /// Returns true if the plan shortens the retention of the backups that the stack has been making.
    pub(crate) fn shortens_retention(&self) -> bool {
        self.backup_deletion().is_some_and(|deletion| deletion.is_certain)
    }

    /// Says which existing backups the next scheduled backup will delete because of this plan, and why. Returns `None`
    /// if the plan keeps at least as much as before, or if it creates the cluster, which has no backups yet.
    pub(crate) fn backup_deletion(&self) -> Option<BackupDeletion> {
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
        let has_moved = before
            .as_ref()
            .is_some_and(|before| (before.location, &before.server) != (after.location, &after.server));
        let reductions = match &before {
            Some(before) if !has_moved => after.retention().reductions_from(before.retention()),
            _ => after.policy.reductions_from(Policy::default()),
        };
        if reductions.is_empty() {
            return None;
        }
        let cause = match before {
            None => "the backup CronJob is created with retention settings".to_owned(),
            Some(_) if has_moved => "retention now applies to another location".to_owned(),
            Some(_) => join_with_and(&Vec::from_iter(reductions.iter().map(describe_reduction))),
        };
        let only_starts_log = matches!(reductions[..], [Reduction::Continuous { from: None, .. }]);
        let is_certain = !has_moved && !only_starts_log;
        let deleted = match after.policy.continuous {
            Some(seconds) if only_starts_log => {
                format!(
                    "any earlier change log of this stack, as far as it is older than {}",
                    duration(seconds)
                )
            }
            _ => describe_deleted(&after, &reductions),
        };
        let warning = WarningCode::BackupsDeleted.warning(format!(
            "backups {} be deleted, because {cause}. The next scheduled backup ({} in UTC) permanently \
             deletes {deleted}",
            if is_certain { "will" } else { "may" },
            backquoted(after.schedule),
        ));
        Some(BackupDeletion { warning, is_certain })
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
        Reduction::Continuous { from: None, .. } => "`backup.continuous` is newly set".to_owned(),
        Reduction::Continuous { from: Some(from), to: Some(to) } => {
            format!("`backup.continuous` falls from {} to {}", duration(from), duration(to))
        }
        Reduction::Schedule { keep } => {
            format!("`backup.schedule` runs more often, so `backup.keep = {keep}` covers less time")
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
        "this cluster's older snapshots in {}. It keeps only {}{}",
        backquoted(job.location),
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
