//! Applies the alerting rule that contains a certificate expiry date, after all steps that could change that date.

use super::Inputs;
use crate::{
    desired::expiry,
    plan::{Action, Placeholder, Step, actions::apply},
    value::object::Object,
};

/// Returns the alerting rule that contains a certificate expiry date, if the stack has one.
pub fn certificate_expiry_rule<'a>(inputs: &Inputs<'a>) -> Option<&'a Object> {
    inputs.desired.monitoring.iter().find(|object| !expiry::covered_secrets(object).is_empty())
}

/// Builds the step that applies the alerting rule, if the rule has changed or `steps` issue a certificate.
pub fn after(inputs: &Inputs<'_>, steps: &[Step]) -> Option<Step> {
    let issues =
        || steps.iter().flat_map(|step| &step.actions).any(|action| matches!(action, Action::Issue { .. }));
    let mut rule = certificate_expiry_rule(inputs)
        .filter(|rule| inputs.changed.contains(&rule.key) || issues())?
        .clone();
    expiry::set_expiry_date(&mut rule, None);
    let title = format!("apply {} with the earliest certificate expiry date", rule.key);
    Some(Step::new(title, vec![apply(inputs, &rule, vec![Placeholder::Expiry])]))
}
