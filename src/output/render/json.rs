//! Renders a plan as JSON.
//!
//! `format_version` is `MAJOR.MINOR`. A new minor version adds keys, and a new major version is incompatible. Key
//! names follow Terraform's JSON plan, so that policies written for Terraform can be reused.
//! <https://developer.hashicorp.com/terraform/internals/json-format>
//!
//! ```text
//! document  the types from which the published schema is generated
//! change    changes to Kubernetes objects
//! access    changes to etcd users and roles
//! foreign   fields set by other tools and users
//! stepwise  objects that only change when members are added or removed
//! schema    the schema, as `schema --of plan` prints it
//! ```

use serde_json::{Value, json};

mod access;
mod change;
mod document;
mod foreign;
mod schema;
mod stepwise;

use document::{Check, Document, Etcd, Members, StackFileInfo, Step, Summary, Target};
pub use document::{Conflict, Diagnostic, ForeignField, Severity};
pub use foreign::convert_foreign_field;
pub(super) use schema::of;
pub use schema::schema;

use super::{
    About,
    cost::{Deleted, deleted_data},
};
use crate::{
    plan::{Blocked, CheckOutcome, Confidence, Contested, Counts, Grants, Help, Plan, Tally, Verb},
    value::safeguard::Safeguard,
};

/// The format version of JSON plans and drift reports.
pub(super) const FORMAT_VERSION: &str = "1.0";

/// Renders a plan as JSON. The stack file's hash, the source positions of its keys and the timestamp are left null
/// for the caller to fill in.
pub fn json(plan: &Plan, about: About<'_>) -> Value {
    json!(document(plan, about))
}

fn document(plan: &Plan, about: About<'_>) -> Document {
    let About { file, permissions, unfinished } = about;
    let missing = permissions.missing(plan);
    let deleted = deleted_data(plan);
    Document {
        stack: StackFileInfo { name: Some(plan.stack.clone()), file: file.to_owned(), sha256: None },
        target: Some(Target {
            context: plan.target.context.clone(),
            cluster_uid: plan.target.cluster_uid.found().cloned(),
            namespace: plan.namespace.clone(),
            namespace_exists: plan.namespace_exists,
        }),
        against: plan.against.clone(),
        digest: plan.digest.as_ref().map(|digest| digest.0.clone()),
        basis: Some(plan.basis.clone()),
        applyable: plan.is_applicable() && missing.is_empty(),
        complete: plan.failed_reads.is_empty() && plan.complete,
        errored: !plan.failed_reads.is_empty(),
        summary: Some(summary(plan, &deleted)),
        end: plan.resolved_intent.end,
        goes_on_with: unfinished.cloned(),
        needs_token: plan.once.needed.as_ref().map(|needed| needed.token.clone()),
        resource_changes: change::list_resource_changes(plan, &deleted),
        access_changes: plan.access.iter().map(access::change).collect(),
        key_changes: plan.keys.clone(),
        foreign_fields: plan.foreign.iter().map(convert_foreign_field).collect(),
        conflicts: conflicts(plan),
        etcd: plan.etcd.as_ref().map(|cluster| convert_etcd(plan, cluster)),
        steps: plan.steps.iter().enumerate().map(convert_step).collect(),
        checks: plan.listed_checks().iter().map(convert_check).collect(),
        warnings: plan.warnings.iter().map(|warning| warning.message.clone()).collect(),
        diagnostics: diagnostics(plan, &missing),
        ..Document::of_file(file)
    }
}

/// Renders a change to an etcd user or role as JSON.
pub(super) fn access_change_json(change: &crate::plan::AccessChange) -> Value {
    json!(access::change(change))
}

/// Returns the JSON document for a stack file that could not be planned. It has the same keys as a plan.
pub fn json_without_plan(file: &str, diagnostics: &[Value]) -> Value {
    let mut document = json!(Document { errored: true, ..Document::of_file(file) });
    document["diagnostics"] = diagnostics.into();
    document
}

fn summary(plan: &Plan, deleted: &[Deleted]) -> Summary {
    let count_with =
        |confidence: Confidence| plan.changes.iter().filter(|change| change.confidence == confidence).count();
    let Counts { create, change, recreate, release, delete } = plan.counts();
    Summary {
        create,
        update: change,
        stepwise: stepwise::count(plan),
        adopt: plan.with(Verb::Adopt),
        recreate,
        forget: release,
        delete,
        steps: plan.steps.len(),
        restarts: plan.restarts().len(),
        data_loss: deleted.len(),
        deletes_backups: plan.safeguards_given_up().contains(&Safeguard::BackupHistory),
        verified: count_with(Confidence::Verified),
        predicted: count_with(Confidence::Predicted),
        unchecked: plan.checks.iter().filter(|check| check.outcome == CheckOutcome::Unchecked).count(),
        members: voter_counts(plan),
        needs: plan.needs(),
    }
}

/// Returns the voter counts before and after the plan, and the step with the lowest fault tolerance.
fn voter_counts(plan: &Plan) -> Members {
    let lowest = plan.lowest().map(|(step, Tally { voters, quorum, can_lose })| document::Lowest {
        step,
        members: voters,
        quorum,
        can_lose,
    });
    Members { before: plan.voters.before, after: plan.voters.after, lowest }
}

fn convert_etcd(plan: &Plan, etcd: &crate::plan::Etcd) -> Etcd {
    let crate::plan::Etcd { cluster_id, members, healthy, leader, alarms, db_size, quota, .. } = etcd.clone();
    let db_size = plan.against.is_none().then_some(db_size);
    Etcd { cluster_id, members, healthy, leader, alarms, db_size, quota }
}

/// Fields that another tool or user owns and that the plan would change.
pub(super) fn conflicts(plan: &Plan) -> Vec<Conflict> {
    plan.blocked.iter().filter_map(|blocked| blocked.contested.as_deref()).map(convert_conflict).collect()
}

fn convert_conflict(contested: &Contested) -> Conflict {
    let Contested { object, field, path, yours, theirs, manager, subresource, time, meaning } =
        contested.clone();
    let address = object.to_string();
    Conflict { address, field, path, yours, theirs, manager, subresource, time, meaning }
}

fn convert_step((index, step): (usize, &crate::plan::Step)) -> Step {
    Step {
        id: format!("s{}", index + 1),
        kind: step_kind(step),
        title: step.title.clone(),
        actions: step.actions.clone(),
        before: step.before.clone(),
        after: step.after.clone(),
        members: step.tally.map(|tally| tally.voters),
        quorum: step.tally.map(|tally| tally.quorum),
        can_lose: step.tally.map(|tally| tally.can_lose),
        costs: step.costs.clone(),
    }
}

/// Returns the name of the step's first action that is not bookkeeping. Falls back to the first action, or to "wait"
/// if the step has no actions.
fn step_kind(step: &crate::plan::Step) -> String {
    const BOOKKEEPING_ACTIONS: [&str; 4] = ["apply", "begin_founding", "record_member", "forget_member"];
    let action_name = |action| json!(action)["do"].as_str().map(str::to_owned);
    let all: Vec<String> = step.actions.iter().filter_map(action_name).collect();
    let main = all.iter().find(|name| !BOOKKEEPING_ACTIONS.contains(&name.as_str()));
    main.or(all.first()).cloned().unwrap_or_else(|| "wait".to_owned())
}

fn convert_check(check: &crate::plan::Check) -> Check {
    let status = match check.outcome {
        CheckOutcome::Pass => "pass",
        CheckOutcome::Fail => "fail",
        CheckOutcome::Unchecked => "unknown",
    };
    Check { name: check.kind.clone(), status, detail: check.detail.clone() }
}

/// Returns an error for each failed read, each reason that blocks the plan, and each missing allowance.
pub(super) fn diagnostics(plan: &Plan, missing: &Grants) -> Vec<Diagnostic> {
    let failed_reads =
        plan.failed_reads.iter().map(|failure| Diagnostic::error("plan::unread", failure.to_string(), None));
    let blocked = plan.blocked.iter().map(|Blocked { code, reason, facts, help, key, contested: _ }| {
        let error = Diagnostic::error(code, reason, help.as_ref().map(Help::message));
        Diagnostic { facts: Some(facts.to_vec()), key: key.as_deref().map(str::to_owned), ..error }
    });
    let needs = missing.0.iter().map(|grant| {
        let flag = grant.flag();
        Diagnostic::error(flag.code(), grant.sentence(plan), Some(format!("{flag} allows it").into()))
    });
    failed_reads.chain(blocked).chain(needs).collect()
}
