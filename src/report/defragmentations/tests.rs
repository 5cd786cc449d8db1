//! Tests which defragmentations count as the stack's own.

use serde_json::{Value, json};

use super::*;
use crate::{
    quickstart,
    value::{
        metrics::{Defragmentation, MemberMetrics},
        object::Object,
    },
};

const LOG: &str = r#"{"level":"info","ts":"2030-01-01T11:14:50.635+0000","msg":"finished defragmenting directory","current-db-size-bytes-diff":-28672,"took":"4.712764022s"}"#;

/// Returns the note on `LOG`, for a CronJob with this status and a run that ended at this time.
fn note_with(status: Value, run_end: Option<&str>) -> Option<String> {
    let desired = quickstart::desired("[maintenance]\ndefragment = '0 3 * * 0'\n");
    let mut observed = quickstart::observed();
    let key = desired.names.defragment();
    let cron_job = Object { key: key.clone(), body: json!({ "status": status }) };
    observed.live.objects.insert(key, Lookup::Found(cron_job));
    let Lookup::Found(journal) = &mut observed.live.journal else { panic!("no journal") };
    journal.run.as_mut().unwrap().finished_at = run_end.map(|end| end.parse().unwrap());
    let mut metrics = MemberMetrics::default();
    metrics.performance.defragmentations = Defragmentation::all_in_log(LOG);
    let Members::Read(etcd_state) = &mut observed.members else { panic!("no members") };
    etcd_state.metrics.insert("quickstart-0".to_owned(), Ok(metrics));
    note(&desired, &observed, "2030-01-01T11:16:00Z".parse().unwrap())
}

#[test]
fn only_a_defragmentation_after_the_last_run_and_the_last_job_is_reported() {
    let before = "2030-01-01T11:14:00Z";
    let after = "2030-01-01T11:14:50Z";
    let note = note_with(json!({ "lastScheduleTime": before, "lastSuccessfulTime": before }), Some(before));
    assert!(note.unwrap().contains("ended at 11:14:50 UTC, took 4.7 s and freed 28 KiB"));
    for (status, run_end) in [
        (json!({}), Some(after)),
        (json!({}), None),
        (json!({ "lastScheduleTime": before, "lastSuccessfulTime": after }), Some(before)),
        (json!({ "lastScheduleTime": before }), Some(before)),
        (json!({ "active": [{}] }), Some(before)),
    ] {
        assert_eq!(note_with(status.clone(), run_end), None, "{status} {run_end:?}");
    }
}
