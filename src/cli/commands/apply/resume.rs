//! Builds the flags for the command that resumes a run. The journal records one-time operations, but the user has
//! to repeat allowances and options such as `--skip-snapshot`.

use std::path::Path;

use crate::{
    output::render,
    plan::{Allowances, Cost, Grant, Intent, Plan},
    report::{Outcome, Report},
};

/// Returns the flags needed to resume the run, quoted for a shell.
pub fn flags(plan: &Plan, report: &Report, intent: &Intent, snapshot_dir: Option<&Path>) -> Vec<String> {
    // Only list the remaining deletions, because `apply` rejects an allowance for an object that is already gone. A
    // completed run has no remaining steps. Its `report.left` describes a new plan, so ignore it.
    let left = if report.outcome == Outcome::Completed { 0 } else { report.left.len() };
    let is_pending = |cost: Cost| plan.steps.iter().rev().take(left).any(|step| step.costs.contains(&cost));
    let mut grants = Allowances::default().missing(plan);
    grants.0.retain(|grant| match grant.clone() {
        Grant::DataLoss(pvc) => is_pending(Cost::DataLoss { pvc }),
        Grant::DataAtRisk(pvc) => is_pending(Cost::EmptiedNode { pvc, in_bucket: false }),
        Grant::Delete(object) => is_pending(Cost::Deletion { object }),
        // These may be needed until the change has finished, and `apply` never rejects their flags.
        Grant::GiveUp(_) | Grant::Downtime(_) | Grant::Rollback | Grant::EmptyCluster => true,
    });
    let how =
        Intent { skip_snapshot: intent.skip_snapshot, stop_first: intent.stop_first, ..Intent::default() };
    let snapshot_dir_flag =
        snapshot_dir.map(|dir| format!("--snapshot-dir {}", render::quoted(&dir.to_string_lossy())));
    how.flags().into_iter().chain(snapshot_dir_flag).chain(grants.flags()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{output::plan_file::PlanFile, plan::Step, value::safeguard::Safeguard};

    fn plan_with(steps: Vec<Step>) -> Plan {
        let saved = PlanFile::read(include_str!("../../../../tests/fixtures/saved/1.4.json")).unwrap();
        saved.stored_plan().unwrap().plan.edited(|plan| plan.steps = steps)
    }

    #[test]
    fn resume_flags_omit_pvcs_that_are_already_deleted() {
        let step = |cost: Cost| Step { costs: vec![cost], ..Step::new("", Vec::new()) };
        let pvc = |name: &str| step(Cost::DataLoss { pvc: name.to_owned() });
        let steps = vec![step(Cost::Downtime { member: "a-0".into() }), pvc("data-a-2"), pvc("data-a-1")];
        let plan = plan_with(steps);
        let intent = Intent { restart: true, skip_snapshot: true, ..Intent::default() };
        let after = |outcome| {
            let report = Report { outcome, done: 2, left: vec![String::new()] };
            flags(&plan, &report, &intent, Some(Path::new("my snapshots"))).join(" ")
        };
        let how = "--skip-snapshot --snapshot-dir 'my snapshots'";
        assert_eq!(after(Outcome::Interrupted), format!("{how} --allow-data-loss data-a-1 --allow-downtime"));
        assert_eq!(after(Outcome::Completed), format!("{how} --allow-downtime"));
    }

    #[test]
    fn resume_flags_repeat_a_safeguard_whose_step_is_done() {
        let cost = Cost::Safeguard { safeguard: Safeguard::BackupKeyCheck, needs_consent: true };
        let steps = vec![Step::new("", Vec::new()).costing([cost]), Step::new("", Vec::new())];
        let plan = plan_with(steps);
        let report = Report { outcome: Outcome::Interrupted, done: 1, left: vec![String::new()] };
        assert_eq!(
            flags(&plan, &report, &Intent::default(), None),
            ["--allow-delete Safeguard/backup-key-check"]
        );
    }
}
