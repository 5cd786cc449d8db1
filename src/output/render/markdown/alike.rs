//! Plans that say the same about different stacks, as after a change to a shared file.
//!
//! Plans are compared by their whole text, and by the values that it hides or summarizes. The only
//! exceptions are in [`DIFFERENCES`].

use serde_json::json;

use super::{
    Links, Told, headline,
    limit::Limit,
    page::{Page, fitting},
};
use crate::{
    output::plan_file::Content,
    plan::{Change, Cost, Outcome, Plan, Source, Verb},
};

/// What plans of one group may differ in.
pub const DIFFERENCES: &str = "their names (also inside values), the state of etcd, the order of restarts, passed checks, and fields that others keep";

/// Groups plans, and keeps their order within each group and among the first of each.
pub fn groups<'t, 'a>(told: &'t [Told<'a>]) -> Vec<Vec<&'t Told<'a>>> {
    let mut groups: Vec<(Gist, Vec<&Told<'_>>)> = Vec::new();
    for one in told {
        let gist = Gist::of(one);
        match groups.iter_mut().find(|(first, _)| first.is_like(&gist)) {
            Some((_, group)) => group.push(one),
            None => groups.push((gist, vec![one])),
        }
    }
    groups.into_iter().map(|(_, group)| group).collect()
}

/// What a plan says, and the names by which it says so.
struct Gist {
    text: String,
    /// Its file, namespace and stack: a later one may be a part of an earlier one.
    names: [String; 3],
}

impl Gist {
    fn of(told: &Told<'_>) -> Self {
        let mut saved = told.saved.clone();
        let mut names = [saved.file.clone(), String::new(), String::new()];
        if let Content::Plan(made) = &mut saved.content {
            without_differences(&mut made.plan);
            (names[1], names[2]) = (made.plan.namespace.clone(), made.plan.stack.clone());
        }
        let unseen = saved.made().map(|made| unseen(&made.plan)).unwrap_or_default();
        let bare = Told { saved: &saved, news: told.news.clone() };
        let page = fitting(&Page { told: &bare, links: &Links::default(), headline: true }, Limit::NONE);
        let text =
            format!("{:?}{unseen}{}", headline::danger(told), page.map(|page| page.text).unwrap_or_default());
        Gist { text, names }
    }

    /// Whether the texts are equal, except where each has its own name as a whole word.
    fn is_like(&self, other: &Gist) -> bool {
        let (mut one, mut two, mut begins_word) = (self.text.as_str(), other.text.as_str(), true);
        loop {
            let mut names = self.names.iter().zip(&other.names).filter(|_| begins_word);
            if let Some(rest) = names.find_map(|(its, theirs)| after(one, its).zip(after(two, theirs))) {
                (one, two) = rest;
                continue;
            }
            match (one.chars().next(), two.chars().next()) {
                (Some(next), Some(theirs)) if next == theirs => {
                    (one, two) = (&one[next.len_utf8()..], &two[next.len_utf8()..]);
                    begins_word = !next.is_alphanumeric();
                }
                ends => return ends == (None, None),
            }
        }
    }
}

/// The rest of a text that begins with this word.
fn after<'t>(text: &'t str, word: &str) -> Option<&'t str> {
    text.strip_prefix(word).filter(|rest| !word.is_empty() && !rest.starts_with(char::is_alphanumeric))
}

/// What the stack asks for, whether or not the text shows it. This is only compared.
fn unseen(plan: &Plan) -> String {
    let of_change = |change: &Change| match change.verb {
        Verb::Create => change.wanted.to_string(),
        _ => change
            .fields
            .iter()
            .filter(|field| field.source == Source::Stack)
            .map(|field| json!([field.before, field.after]).to_string())
            .collect(),
    };
    plan.changes.iter().map(of_change).collect()
}

fn without_differences(plan: &mut Plan) {
    (plan.etcd, plan.digest, plan.target.context) = (None, None, String::new());
    plan.against.iter_mut().for_each(|against| against.file.clear());
    plan.checks.retain(|check| check.outcome != Outcome::Pass);
    plan.foreign.retain(|field| field.lost || !plan.blocked.is_empty());
    // The leader restarts last.
    for step in &mut plan.steps {
        if let [Cost::Restart { member }] = step.costs.as_slice() {
            step.title = step.title.replace(member, "a member");
        }
    }
}
