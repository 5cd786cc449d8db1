//! How the current plan differs from the one that was approved.

use std::collections::{BTreeMap, BTreeSet};

use super::unfinished::asked_for;
use crate::{
    plan::{Change, Check, Digest, FieldChange, Part, Plan, Verb},
    value::{
        member::{Member, Role},
        object::ObjectKey,
        shell::inert,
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
            Approved::Digest(digest) => {
                now.digest.as_ref().map(|now| now.differs(digest)).unwrap_or_default()
            }
            Approved::Plan(approved) => Digest::of(&now.basis).differs(&Digest::of(&approved.basis).0),
        }
    }

    /// Everything that differs, with the approved and the current value. Empty if
    /// only the digest is known.
    pub fn differing(&self, now: &Plan) -> Vec<Differing> {
        let Approved::Plan(approved) = self else { return Vec::new() };
        let kinds = [semantics, target, asked, objects, claims, foreign, members, checks, steps];
        kinds.iter().flat_map(|kind| kind(approved, now)).collect()
    }
}

/// Display values, keyed by item name.
type Texts = BTreeMap<String, String>;

/// Returns a difference for each item whose values differ. `absent` is shown if a plan lacks the item.
fn lines(prefix: &str, approved: &Texts, now: &Texts, absent: &str) -> Vec<Differing> {
    let names: BTreeSet<&String> = approved.keys().chain(now.keys()).collect();
    let of = |texts: &Texts, name: &String| texts.get(name).map_or(absent, String::as_str).to_owned();
    let one = |name| line(format!("{prefix}{name}"), of(approved, name), of(now, name));
    names.into_iter().filter_map(one).collect()
}

fn line(about: impl Into<String>, approved: impl Into<String>, now: impl Into<String>) -> Option<Differing> {
    let (about, approved, now) = (about.into(), approved.into(), now.into());
    (approved != now).then_some(Differing { about, approved, now })
}

fn semantics(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let number = |plan: &Plan| format!("plan semantics {}", plan.basis.semantics);
    line("the tool", number(approved), number(now)).into_iter().collect()
}

fn target(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let cluster = |plan: &Plan| {
        let uid = plan.target.cluster_uid.found().map_or("unknown", String::as_str);
        format!("{uid}, namespace {}", plan.namespace)
    };
    let other = line("the cluster", cluster(approved), cluster(now));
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
    let version = line("etcd version", &approved.version, &now.version);
    other.into_iter().chain(recreated).chain(version).collect()
}

fn asked(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let words = |plan: &Plan| match asked_for(&plan.intended).as_slice() {
        [] => "nothing".to_owned(),
        all => all.join(", "),
    };
    let words = line("requested on the command line", words(approved), words(now));
    let restarted = approved.basis.asked_for != now.basis.asked_for && words.is_none();
    let again = restarted.then(|| Differing {
        about: "requested on the command line".to_owned(),
        approved: "before the last apply".to_owned(),
        now: "another apply has finished since".to_owned(),
    });
    words.into_iter().chain(again).collect()
}

fn objects(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let (before, after) = (&approved.basis.objects, &now.basis.objects);
    let keys: BTreeSet<&ObjectKey> = before.keys().chain(after.keys()).collect();
    let differ = keys.into_iter().filter(|key| before.get(*key) != after.get(*key));
    differ.flat_map(|key| object(key, approved, now)).collect()
}

/// Lists the differences in one object, or in the change planned for it.
fn object(key: &ObjectKey, approved: &Plan, now: &Plan) -> Vec<Differing> {
    let [before, after] = [approved, now].map(|plan| plan.changes.iter().find(|change| change.key == *key));
    let mut found: Vec<Differing> = Vec::new();
    let uid = |plan: &Plan| plan.inventory.uid(key).map(|uid| format!("uid {uid}"));
    if let (Some(old), Some(new)) = (uid(approved), uid(now)) {
        found.extend(line(format!("{key}, recreated"), old, new));
    }
    found.extend(line(key.to_string(), what(approved, key, before), what(now, key, after)));
    // Iterate in reverse so that the first entry wins if a path occurs twice.
    let fields = |change: Option<&Change>| -> Texts {
        let all = change.into_iter().flat_map(|change| &change.fields);
        all.rev().map(|field| (field.path.clone(), describe(field))).collect()
    };
    found.extend(lines(&format!("{key} "), &fields(before), &fields(after), "no change"));
    // Foreign fields are listed separately.
    if found.is_empty() && approved.basis.foreign.get(key) == now.basis.foreign.get(key) {
        found.extend(line(key.to_string(), "as it was", "changed, but not in anything that the plan shows"));
    }
    found
}

fn claims(approved: &Plan, now: &Plan) -> Vec<Differing> {
    lines("PVC ", &approved.basis.claims, &now.basis.claims, "missing")
}

fn what(plan: &Plan, key: &ObjectKey, change: Option<&Change>) -> &'static str {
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

fn describe(FieldChange { before, after, .. }: &FieldChange) -> String {
    match (before, after) {
        (None, Some(after)) => format!("+ {after}"),
        (Some(before), None) => format!("- {before}"),
        (Some(before), Some(after)) => format!("{before} -> {after}"),
        (None, None) => "changes".to_owned(),
    }
}

fn foreign(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let told = |plan: &Plan| {
        let mut all = Texts::new();
        for one in &plan.foreign {
            let value = one.value.as_ref().map(|value| format!("{value}, ")).unwrap_or_default();
            let text = all.entry(format!("{} {}", one.key, one.field)).or_default();
            let separator = if text.is_empty() { "" } else { "; " };
            text.push_str(&format!("{separator}{value}set by {}", inert(&one.manager)));
        }
        all
    };
    lines("", &told(approved), &told(now), "not set")
}

fn members(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let told = |plan: &Plan| -> Texts {
        let members = plan.etcd.iter().flat_map(|etcd| &etcd.members);
        members.rev().map(|one| (one.peer_urls.join(","), member(one))).collect()
    };
    let mut found = lines("member at ", &told(approved), &told(now), "not a member");
    if found.is_empty() && approved.basis.members != now.basis.members {
        let state = |plan: &Plan| if plan.etcd.is_some() { "running" } else { "not running" };
        found.extend(line("etcd", state(approved), state(now)));
    }
    found
}

fn member(Member { id, name, role, .. }: &Member) -> String {
    let name = if name.is_empty() { "not started" } else { name };
    let role = match role {
        Role::Voter => "voter",
        Role::Learner => "learner",
    };
    format!("{name}, {role}, ID {id}")
}

fn checks(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let shown = |plan: &Plan, name: &str| {
        let check = plan.checks.iter().find(|check| check.name == name);
        check.map_or_else(|| "not checked".to_owned(), |check| check.detail.clone())
    };
    Check::DRY_RUNS
        .into_iter()
        .filter_map(|name| {
            line(format!("dry run of a {}", Check::in_words(name)), shown(approved, name), shown(now, name))
        })
        .collect()
}

fn steps(approved: &Plan, now: &Plan) -> Vec<Differing> {
    let titles = |plan: &Plan| plan.steps.iter().map(|step| step.title.clone()).collect::<Vec<_>>();
    let (before, after) = (titles(approved), titles(now));
    let gone = before.iter().filter(|one| !after.contains(one)).filter_map(|one| line("step", one, "none"));
    let new = after.iter().filter(|one| !before.contains(one)).filter_map(|one| line("step", "none", one));
    let mut found: Vec<Differing> = gone.chain(new).collect();
    if found.is_empty() && before != after {
        found.extend(line("order of the steps", before.join("; "), after.join("; ")));
    }
    found
}
