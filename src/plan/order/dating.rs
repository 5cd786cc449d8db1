//! Applies the alerts that have the date of a certificate in them, once no step changes that date any more.

use super::Inputs;
use crate::{
    desired::expiry,
    plan::{Action, Fill, Step, actions::apply},
    value::object::Object,
};

pub fn dated_rule<'a>(inputs: &Inputs<'a>) -> Option<&'a Object> {
    inputs.desired.monitoring.iter().find(|object| !expiry::secrets(object).is_empty())
}

pub fn after(inputs: &Inputs<'_>, steps: &[Step]) -> Option<Step> {
    let issues =
        || steps.iter().flat_map(|step| &step.actions).any(|action| matches!(action, Action::Issue { .. }));
    let mut rule = dated_rule(inputs).filter(|rule| inputs.changed.contains(&rule.key) || issues())?.clone();
    expiry::set(&mut rule, None);
    let title = format!("apply {}, with the day on which the first certificate expires", rule.key);
    Some(Step::new(title, vec![apply(inputs, &rule, vec![Fill::Expiry])]))
}
