//! A plan must warn if it starts members on older data than clients last saw, even without `--restore`.
//!
//! The tests use a recording of a single-member stack. Its restore of `monday.db` was killed before the
//! member started, and the stack was then destroyed.

use etcdctl_stack::{
    desired::Desired,
    plan::{Against, Intent, Plan, PlanInputs, Restore, plan, predict, with_reconciled_journal},
    world::{
        observed::{Journal, Lookup},
        recording::Recording,
    },
};
use serde_json::{Value, json};

use crate::harness::records::read_earlier_recording;
use crate::harness::{
    allowances::back_every_warning,
    warnings::WarningTexts,
    worlds::{NOW, reasons, stack},
};

const RECORDING: &str = include_str!("../../fixtures/recordings/1.8.json");

fn desired() -> Desired {
    stack("[cluster]\nmembers = 1\n")
}

/// The plan after a change to the first PVC's record.
fn planned(intent: &Intent, has_journal: bool, change: impl FnOnce(&mut Value)) -> Plan {
    let mut stored: Value = serde_json::from_str(RECORDING).expect("JSON");
    change(&mut stored["claims"][0]["record"]);
    let mut observed = Recording::read(&stored.to_string()).expect("a recording").observed();
    if !has_journal {
        observed.live.journal = Lookup::Absent;
    }
    observed.live = with_reconciled_journal(&desired(), observed.live);
    observed.dry_runs = predict(&desired(), &observed.live, intent);
    let against = Against { file: "orders.json".into(), applied_at: None };
    let plan =
        plan(PlanInputs { against: Some(&against), ..PlanInputs::new(&desired(), &observed, intent, NOW) });
    back_every_warning(&plan);
    plan
}

#[track_caller]
fn warns(plan: &Plan, parts: &[&str]) {
    assert_eq!(reasons(plan), []);
    assert!(plan.needs().rollback);
    assert!(parts.iter().all(|part| plan.warning_texts()[0].contains(part)), "{:?}", plan.warnings);
}

#[test]
fn oldest_recording_format_with_a_pvc_folders_annotation_is_read_without_loss() {
    read_earlier_recording(RECORDING);
}

#[test]
fn journal_that_is_corrected_from_the_pvcs_still_requires_a_reviewed_plan() {
    let mut live = Recording::read(RECORDING).unwrap().observed().live;
    // This journal predates the restore.
    let cluster_id = live.journal.found().unwrap().dormant_clusters["data"].cluster_id;
    live.journal =
        Lookup::Found(Journal { expect_required_since: Some(NOW), cluster_id, ..Journal::default() });
    let live = with_reconciled_journal(&desired(), live);
    let journal = live.journal.found().unwrap();
    assert!(!journal.dormant_clusters.is_empty(), "the record on the PVC is used");
    assert_eq!(journal.expect_required_since, Some(NOW));
}

#[test]
fn apply_that_starts_older_data_warns_and_suggests_restore_previous() {
    for has_journal in [true, false] {
        warns(
            &planned(&Intent::default(), has_journal, |_| ()),
            &[
                "this plan starts the snapshot monday.db",
                "cluster a73ed49ea09b0b3e in the directory `data`, which clients were last served",
                "--restore previous",
            ],
        );
    }
}

#[test]
fn killed_restore_can_still_be_undone_after_a_destroy() {
    let previous = Intent { restore: Some(Restore::Previous), ..Intent::default() };
    for has_journal in [true, false] {
        let plan = planned(&previous, has_journal, |_| ());
        assert_eq!(reasons(&plan), []);
        assert!(
            !plan.warning_texts().iter().any(|one| one.contains("members will not use")),
            "{:?}",
            plan.warnings
        );
    }
}

#[test]
fn rollback_warning_falls_back_to_the_journal_if_the_pvc_has_no_folders_annotation() {
    let plan = planned(&Intent::default(), true, |record| *record = Value::Null);
    warns(
        &plan,
        &[
            "this plan starts a restored snapshot",
            "Either data directory may have the newest writes",
            "--restore previous",
        ],
    );
}

#[test]
fn unreadable_pvc_folders_annotation_requires_the_rollback_allowance() {
    let later = |record: &mut Value| *record = json!(record.as_str().unwrap().replace(":1,", ":2,"));
    warns(&planned(&Intent::default(), true, later), &["may be older", "format 2"]);
    warns(&planned(&Intent::default(), true, |record| *record = json!("{")), &["cannot be read"]);
}
