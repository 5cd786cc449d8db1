//! Decides when a run tests the backup, and how long `status` reports a failed test.
//!
//! For example, an `apply` changes the bucket, and its test fails at 10:00. `status` reports that failure, and the
//! next `apply` tests again. Once the CronJob has saved a backup at 11:00, `status` no longer reports it.

use jiff::Timestamp;
use serde_json::json;

use crate::{
    desired::{Desired, applied_stack},
    plan::{Command, Intent, Plan},
    value::{
        object::{Kind, items},
        point::to_the_second,
        streamer::is_rolled_out,
    },
    world::observed::{FailedTest, Live},
};

/// Returns true if the backup should be tested after this plan, because `[backup]` has changed since the last run or
/// the last test failed.
///
/// If the last run was interrupted, or destroyed or released the stack, it is treated as having had no `[backup]`. A
/// plan that destroys or releases the stack never tests the backup.
pub fn is_due(desired: &Desired, live: &Live, plan: &Plan) -> bool {
    let last_run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let last_run = last_run.filter(|run| run.finished_at.is_some() && run.intended.end.is_none());
    let applied = last_run.and_then(|run| applied_stack(&run.stack)?.backup);
    plan.intended.end.is_none()
        && (json!(applied) != json!(desired.stack.backup) || live.failed_backup_test.is_some())
}

/// Returns the last backup test's failure, unless the CronJob has since saved a backup or the streamer has since
/// become Ready.
///
/// A streamer that was already Ready does not prove that a new pod could connect, because a new NetworkPolicy does
/// not close existing connections.
pub fn failure<'a>(
    desired: &Desired,
    live: &'a Live,
    last_backup: Option<Timestamp>,
) -> Option<&'a FailedTest> {
    let streamer = live.object(&desired.names.streamer(Kind::Deployment)).map(|deployment| &deployment.body);
    let conditions =
        streamer.filter(|body| is_rolled_out(body)).map(|body| items(&body["status"]["conditions"]));
    let changes = conditions
        .into_iter()
        .flatten()
        .filter_map(|condition| condition["lastUpdateTime"].as_str()?.parse().ok());
    let last_worked = changes.chain(last_backup).max();
    live.failed_backup_test.as_ref().filter(|failed| last_worked < Some(failed.at))
}

/// Describes when and why the backup test failed, and how to repeat it.
pub fn describe(FailedTest { at, why }: &FailedTest) -> String {
    let again = Command::apply(Intent::default());
    format!(
        "the backup has failed its test on {}: {}. {again} tests it again",
        to_the_second(*at),
        why.trim_end_matches('.')
    )
}
