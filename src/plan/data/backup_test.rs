//! When does a run test the backup, and for how long does a failed test count?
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

/// Whether the backup is to be tested after this plan: `[backup]` differs from that of the last run, or the last
/// test has failed. A run that did not finish, or that ended the stack, counts as having had no `[backup]`. A plan
/// that ends the stack tests nothing.
pub fn is_due(desired: &Desired, live: &Live, plan: &Plan) -> bool {
    let last_run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let last_run = last_run.filter(|run| run.finished_at.is_some() && run.intended.end.is_none());
    let applied = last_run.and_then(|run| applied_stack(&run.stack)?.backup);
    plan.intended.end.is_none()
        && (json!(applied) != json!(desired.stack.backup) || live.failed_backup_test.is_some())
}

/// The failure of the last test, unless the CronJob has worked since, or the streamer has become Ready. A streamer
/// that was Ready before proves nothing about a new pod: open connections outlive a NetworkPolicy.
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

/// Says when and why the test failed, and how to repeat it.
pub fn describe(FailedTest { at, why }: &FailedTest) -> String {
    let again = Command::apply(Intent::default());
    format!(
        "the backup has failed its test on {}: {}. {again} tests it again",
        to_the_second(*at),
        why.trim_end_matches('.')
    )
}
