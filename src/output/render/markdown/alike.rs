//! Groups plans that make the same change to different stacks, for example after a shared file was edited.
//!
//! The comparison covers each plan's full Markdown text, plus the values that the text masks or summarizes.
//! [`DIFFERENCES`] lists what the comparison ignores.

use serde_json::json;

use super::{Links, PlanWithStatus, headline, limit::Limit, page::render_single_plan};
use crate::{
    output::plan_file::Content,
    plan::{Change, ChangeSource, Plan, Verb},
};

/// Tells the reviewer how the plans in one group may differ.
pub const DIFFERENCES: &str = "their names (also inside values), the state of etcd, the order of restarts, passed checks, and unchanged foreign fields";

/// Groups equivalent plans. Groups are ordered by their first plan, and plans keep their order within a group.
pub fn group_equivalent<'t, 'a>(plans: &'t [PlanWithStatus<'a>]) -> Vec<Vec<&'t PlanWithStatus<'a>>> {
    let mut groups: Vec<(ComparablePlan, Vec<&PlanWithStatus<'_>>)> = Vec::new();
    for plan in plans {
        let comparable = ComparablePlan::of(plan);
        match groups.iter_mut().find(|(first, _)| first.is_equivalent_to(&comparable)) {
            Some((_, group)) => group.push(plan),
            None => groups.push((comparable, vec![plan])),
        }
    }
    groups.into_iter().map(|(_, group)| group).collect()
}

/// A plan in the form that is used to compare it with other plans.
struct ComparablePlan {
    text: String,
    /// The file name, namespace and stack name. They are matched in this order, because a file name can contain the
    /// namespace, and both can contain the stack name.
    names: [String; 3],
}

impl ComparablePlan {
    fn of(plan_with_status: &PlanWithStatus<'_>) -> Self {
        let mut saved = plan_with_status.saved.clone();
        let mut names = [saved.file.clone(), String::new(), String::new()];
        if let Content::Plan(stored) = &mut saved.content {
            stored.plan = stored.plan.for_comparison();
            names[1] = stored.plan.namespace.clone();
            names[2] = stored.plan.stack.clone();
        }
        let unmasked = saved.stored_plan().map_or_default(|stored| unmasked_values(&stored.plan));
        let normalized = PlanWithStatus { saved: &saved, news: plan_with_status.news.clone() };
        let page = render_single_plan(&normalized, &Links::default(), Limit::NONE);
        let text = format!("{:?}{unmasked}{}", headline::danger(plan_with_status), page.text);
        ComparablePlan { text, names }
    }

    /// Returns true if the two texts differ only in their `names`. A name only matches as a whole word.
    fn is_equivalent_to(&self, other: &ComparablePlan) -> bool {
        let mut left = self.text.as_str();
        let mut right = other.text.as_str();
        let mut begins_word = true;
        loop {
            let mut names = self.names.iter().zip(&other.names);
            if begins_word
                && let Some(rest) = names.find_map(|(ours, theirs)| {
                    strip_leading_word(left, ours).zip(strip_leading_word(right, theirs))
                })
            {
                (left, right) = rest;
                continue;
            }
            match (left.chars().next(), right.chars().next()) {
                (Some(next), Some(theirs)) if next == theirs => {
                    left = &left[next.len_utf8()..];
                    right = &right[next.len_utf8()..];
                    begins_word = !next.is_alphanumeric();
                }
                ends => return ends == (None, None),
            }
        }
    }
}

/// Strips `word` from the start of `text`. Returns `None` unless it matches a whole, non-empty word.
fn strip_leading_word<'t>(text: &'t str, word: &str) -> Option<&'t str> {
    text.strip_prefix(word).filter(|rest| !word.is_empty() && !rest.starts_with(char::is_alphanumeric))
}

/// Concatenates the values that the stack changes, including masked ones. The result must never be displayed.
fn unmasked_values(plan: &Plan) -> String {
    let of_change = |change: &Change| match change.verb {
        Verb::Create => change.wanted.to_string(),
        _ => change
            .fields
            .iter()
            .filter(|field| field.source == ChangeSource::Stack)
            .map(|field| json!([field.before, field.after]).to_string())
            .collect(),
    };
    plan.changes.iter().map(of_change).collect()
}
