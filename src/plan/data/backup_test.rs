//! When a run tests the backup, and for how long a failure counts.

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

/// Whether a plan sets the backup up or changes it, or nothing has shown yet that it works.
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
    let changes =
        conditions.into_iter().flatten().filter_map(|condition| condition["lastUpdateTime"].as_str()?.parse().ok());
    let last_worked = changes.chain(last_backup).max();
    live.failed_backup_test.as_ref().filter(|failed| last_worked < Some(failed.at))
}

pub fn describe(FailedTest { at, why }: &FailedTest) -> String {
    let again = Command::apply(Intent::default());
    format!(
        "the backup has failed its test on {}: {}. {again} tests it again",
        to_the_second(*at),
        why.trim_end_matches('.')
    )
}
