//! Finds the warnings that several plans share, so that each is shown once, with the stacks that it concerns.
//!
//! Only equal warnings are shared. A warning that names its stack, or has a command for its stack, differs from every
//! other stack's warning and stays under its plan.

use std::collections::HashMap;

use super::{
    plan::warning_lines,
    style::{Style, count},
};
use crate::plan::{Warning, sort_warnings};

/// Up to this many stacks are always listed by name.
const MAX_STACKS_ALWAYS_NAMED: usize = 10;

/// The warnings that exactly the same plans have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SharedWarnings {
    /// The warnings, most serious first.
    pub warnings: Vec<Warning>,
    /// The indexes of the two or more plans that have the warnings, in ascending order.
    pub plans: Vec<usize>,
}

impl SharedWarnings {
    /// Groups the warnings that several plans have, given the warnings of each plan. The group with the most serious
    /// warning comes first.
    pub fn find<'a>(plans: impl IntoIterator<Item = &'a [Warning]>) -> Vec<SharedWarnings> {
        let mut distinct: Vec<Warning> = Vec::new();
        let mut plans_with: HashMap<&Warning, Vec<usize>> = HashMap::new();
        for (index, warnings) in plans.into_iter().enumerate() {
            for warning in warnings {
                let indexes = plans_with.entry(warning).or_default();
                if indexes.is_empty() {
                    distinct.push(warning.clone());
                }
                if indexes.last() != Some(&index) {
                    indexes.push(index);
                }
            }
        }
        distinct.retain(|warning| plans_with[warning].len() > 1);
        sort_warnings(&mut distinct);
        let mut groups: Vec<SharedWarnings> = Vec::new();
        let mut positions: HashMap<&[usize], usize> = HashMap::new();
        for warning in &distinct {
            let indexes = &plans_with[warning];
            let position = *positions.entry(indexes).or_insert(groups.len());
            if position == groups.len() {
                groups.push(SharedWarnings { warnings: Vec::new(), plans: indexes.clone() });
            }
            groups[position].warnings.push(warning.clone());
        }
        groups
    }

    /// Returns the warnings that each of `plan_count` plans shares with other plans.
    pub fn by_plan(groups: &[SharedWarnings], plan_count: usize) -> Vec<Vec<&Warning>> {
        let mut by_plan = vec![Vec::new(); plan_count];
        for group in groups {
            for index in &group.plans {
                by_plan[*index].extend(&group.warnings);
            }
        }
        by_plan
    }
}

/// Renders each group under a heading that names its stacks. `files` has the stack file of each plan.
pub fn shared_warnings(groups: &[SharedWarnings], files: &[&str], style: Style) -> String {
    let mut text = String::new();
    for group in groups {
        text += &heading(&group.plans, files, style);
        text.extend(group.warnings.iter().map(|warning| warning_lines(&warning.message, style)));
        text.push('\n');
    }
    text
}

/// Names the stacks of `plans`. If they are most of a large fleet, names the other stacks instead.
fn heading(plans: &[usize], files: &[&str], style: Style) -> String {
    let line = |title: String, indexes: &[usize]| {
        let names: Vec<&str> = indexes.iter().map(|index| files[*index]).collect();
        style.line(&format!("{} ", style.bold(&title)), 2, names.join(", "))
    };
    if plans.len() <= MAX_STACKS_ALWAYS_NAMED || plans.len() <= files.len() / 2 {
        return line(format!("Warnings for {}:", count(plans.len(), "stack")), plans);
    }
    let title = format!("Warnings for all {} plans", files.len());
    let others: Vec<usize> = (0..files.len()).filter(|index| plans.binary_search(index).is_err()).collect();
    if others.is_empty() {
        return format!("{}\n", style.bold(&title));
    }
    line(format!("{title} except:"), &others)
}
