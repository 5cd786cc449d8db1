//! How the current plan differs from the one that was approved.

use std::collections::{BTreeMap, BTreeSet};

use super::unfinished::describe_requested_operations;
use crate::{
    plan::{Change, CheckKind, Digest, FieldChange, Part, Plan, Verb},
    value::{
        member::{Member, Role},
        object::ObjectKey,
    },
};

/// One difference between the approved plan and the current plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Differing {
    /// The item that differs, for example `StatefulSet/etcd-orders/orders spec.replicas`.
    pub about: String,
    /// The value in the approved plan.
    pub approved: String,
    /// The value in the current plan.
    pub now: String,
}

/// An approved plan, known either in full or only by its digest.
#[derive(Clone, Copy, Debug)]
pub enum Approved<'a> {
    /// The plan's digest, or a prefix of it.
    Digest(&'a str),
    /// The plan itself.
    Plan(&'a Plan),
}

impl Approved<'_> {
    /// Returns the parts of the digest that differ in the current plan.
    pub fn parts(&self, now: &Plan) -> Vec<Part> {
        match self {
            Approved::Digest(digest) => now.digest.as_ref().map_or_default(|now| now.differs(digest)),
            Approved::Plan(approved) => Digest::of(&now.basis).differs(&Digest::of(&approved.basis).0),
        }
    }

    /// Lists each difference with its approved and current values. Empty if only the approved plan's digest is known.
    pub fn differing(&self, now: &Plan) -> Vec<Differing> {
        let Approved::Plan(approved) = self else { return Vec::new() };
        let comparisons = [
            diff_semantics_version,
            diff_target,
            diff_operations,
            diff_objects,
            diff_pvcs,
            diff_foreign_fields,
            diff_members,
            diff_checks,
            diff_steps,
        ];
        comparisons.iter().flat_map(|compare| compare(approved, now)).collect()
    }
}

/// Display values, keyed by item name.
type ValuesByName = BTreeMap<String, String>;

/// Returns a difference for each item whose values differ. `absent` is shown if a plan lacks the item.
fn diff_maps(prefix: &str, approved: &ValuesByName, now: &ValuesByName, absent: &str) -> Vec<Differing> {
    let names: BTreeSet<&String> = approved.keys().chain(now.keys()).collect();
    let value_of =
        |texts: &ValuesByName, name: &String| texts.get(name).map_or(absent, String::as_str).to_owned();
    let diff_item =
        |name| diff_value(format!("{prefix}{name}"), value_of(approved, name), value_of(now, name));
    names.into_iter().filter_map(diff_item).collect()
}

fn diff_value(
    about: impl Into<String>,
    approved: impl Into<String>,
    now: impl Into<String>,
) -> Option<Differing> {
    let about = about.into();
    let approved = approved.into();
    let now = now.into();
    (approved != now).then_some(Differing { about, approved, now })
}

fn diff_semantics_version(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let number = |plan: &Plan| format!("plan semantics {}", plan.basis.semantics);
    diff_value("the tool", number(approved), number(now)).into_iter().collect()
}

fn diff_target(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let cluster = |plan: &Plan| {
        let uid = plan.target.cluster_uid.found().map_or("unknown", String::as_str);
        format!("{uid}, namespace {}", plan.namespace)
    };
    let other = diff_value("the cluster", cluster(approved), cluster(now));
    let same = approved.basis.cluster == now.basis.cluster;
    let recreated = (other.is_none() && !same).then(|| Differing {
        about: format!("namespace {}", now.namespace),
        approved: if approved.namespace_exists { "the original" } else { "missing" }.to_owned(),
        now: match (approved.namespace_exists, now.namespace_exists) {
            (true, true) => "recreated",
            (false, true) => "created",
            (_, false) => "missing",
        }
        .to_owned(),
    });
    let version = diff_value("etcd version", &approved.version, &now.version);
    other.into_iter().chain(recreated).chain(version).collect()
}

fn diff_operations(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let operations = |plan: &Plan| match describe_requested_operations(&plan.resolved_intent).as_slice() {
        [] => "nothing".to_owned(),
        all => all.join(", "),
    };
    let operations = diff_value("requested on the command line", operations(approved), operations(now));
    let restarted = approved.basis.asked_for != now.basis.asked_for && operations.is_none();
    let again = restarted.then(|| Differing {
        about: "requested on the command line".to_owned(),
        approved: "before the last apply".to_owned(),
        now: "another apply has finished since".to_owned(),
    });
    operations.into_iter().chain(again).collect()
}

fn diff_objects(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let before = &approved.basis.objects;
    let after = &now.basis.objects;
    let keys: BTreeSet<&ObjectKey> = before.keys().chain(after.keys()).collect();
    let differ = keys.into_iter().filter(|key| before.get(*key) != after.get(*key));
    differ.flat_map(|key| diff_object(key, approved, now)).collect()
}

/// Lists the differences in one object, or in the change planned for it.
fn diff_object(key: &ObjectKey, approved: &Plan, now: &Plan) -> Vec<Differing> {
    let [before, after] = [approved, now].map(|plan| plan.changes.iter().find(|change| change.key == *key));
    let mut found: Vec<Differing> = Vec::new();
    let uid = |plan: &Plan| plan.inventory.uid(key).map(|uid| format!("uid {uid}"));
    if let (Some(old), Some(new)) = (uid(approved), uid(now)) {
        found.extend(diff_value(format!("{key}, recreated"), old, new));
    }
    found.extend(diff_value(
        key.to_string(),
        describe_planned_change(approved, key, before),
        describe_planned_change(now, key, after),
    ));
    // Iterate in reverse so that the first entry wins if a path occurs twice.
    let fields = |change: Option<&Change>| -> ValuesByName {
        let all = change.into_iter().flat_map(|change| &change.fields);
        all.rev().map(|field| (field.path.clone(), describe_field_change(field))).collect()
    };
    found.extend(diff_maps(&format!("{key} "), &fields(before), &fields(after), "no change"));
    // Foreign fields are listed separately.
    if found.is_empty() && approved.basis.foreign.get(key) == now.basis.foreign.get(key) {
        found.extend(diff_value(
            key.to_string(),
            "as it was",
            "changed, in fields that the plan does not display",
        ));
    }
    found
}

fn diff_pvcs(approved: &Plan, now: &Plan) -> Vec<Differing> {
    diff_maps("PVC ", &approved.basis.pvcs, &now.basis.pvcs, "missing")
}

fn describe_planned_change(plan: &Plan, key: &ObjectKey, change: Option<&Change>) -> &'static str {
    match change.map(|change| change.verb) {
        Some(Verb::Create) => "to create",
        Some(Verb::Update) => "to change",
        Some(Verb::Adopt) => "to adopt",
        Some(Verb::Delete) => "to delete",
        Some(Verb::Recreate) => "to recreate",
        Some(Verb::Release) => "to release",
        None if plan.unchanged.contains(key) => "matches the stack file",
        None => "not in the plan",
    }
}

fn describe_field_change(FieldChange { before, after, .. }: &FieldChange) -> String {
    match (before, after) {
        (None, Some(after)) => format!("+ {after}"),
        (Some(before), None) => format!("- {before}"),
        (Some(before), Some(after)) => format!("{before} -> {after}"),
        (None, None) => "changes".to_owned(),
    }
}

fn diff_foreign_fields(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let values = |plan: &Plan| {
        let mut all = ValuesByName::new();
        for field in &plan.foreign {
            let value = field.value.as_ref().map_or_default(|value| format!("{value}, "));
            let text = all.entry(format!("{} {}", field.key, field.field)).or_default();
            let separator = if text.is_empty() { "" } else { "; " };
            text.push_str(&format!("{separator}{value}set by {}", field.manager));
        }
        all
    };
    diff_maps("", &values(approved), &values(now), "not set")
}

fn diff_members(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let values = |plan: &Plan| -> ValuesByName {
        let members = plan.etcd.iter().flat_map(|etcd| &etcd.members);
        members.rev().map(|listed| (listed.peer_urls.join(","), describe_member(listed))).collect()
    };
    let mut found = diff_maps("member at ", &values(approved), &values(now), "not a member");
    if found.is_empty() && approved.basis.members != now.basis.members {
        let state = |plan: &Plan| if plan.etcd.is_some() { "running" } else { "not running" };
        found.extend(diff_value("etcd", state(approved), state(now)));
    }
    found
}

fn describe_member(Member { id, name, role, .. }: &Member) -> String {
    let name = if name.is_empty() { "not started" } else { name };
    let role = match role {
        Role::Voter => "voter",
        Role::Learner => "learner",
    };
    format!("{name}, {role}, ID {id}")
}

fn diff_checks(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let shown = |plan: &Plan, kind: &CheckKind| {
        let check = plan.checks.iter().find(|check| check.kind == *kind);
        check.map_or_else(|| "not checked".to_owned(), |check| check.detail.text())
    };
    let dry_runs = CheckKind::DRY_RUNS.iter().filter_map(|kind| {
        diff_value(format!("dry run of a {}", kind.display_name()), shown(approved, kind), shown(now, kind))
    });
    let rollback = |plan: &Plan| if plan.promises_rollback() { "yes" } else { "no" };
    dry_runs
        .chain(diff_value("rollback if a member cannot start", rollback(approved), rollback(now)))
        .collect()
}

fn diff_steps(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let titles = |plan: &Plan| plan.steps.iter().map(|step| step.title.clone()).collect::<Vec<_>>();
    let before = titles(approved);
    let after = titles(now);
    let gone = before
        .iter()
        .filter(|title| !after.contains(title))
        .filter_map(|title| diff_value("step", title, "none"));
    let new = after
        .iter()
        .filter(|title| !before.contains(title))
        .filter_map(|title| diff_value("step", "none", title));
    let mut found: Vec<Differing> = gone.chain(new).collect();
    if found.is_empty() && before != after {
        found.extend(diff_value("order of the steps", before.join("; "), after.join("; ")));
    }
    found
}
