//! Groups the changes to roles and users into steps.

use super::{Changes, Subject, compare::SubjectChanges};
use crate::plan::Step;

impl Changes {
    /// Builds the steps in this order: grant access, disable auth, change passwords, revoke access, enable auth.
    pub(super) fn add_steps(
        &mut self,
        edits: Vec<(Subject, SubjectChanges)>,
        enable: Option<Step>,
        is_serving: bool,
    ) {
        let titled = |verb: &str, subjects: Vec<&Subject>| {
            let names: Vec<String> = subjects.into_iter().map(Subject::to_string).collect();
            format!("{verb} {}", names.join(", "))
        };
        let gives: Vec<_> = edits.iter().filter(|(_, edits)| !edits.gives.is_empty()).collect();
        if !gives.is_empty() {
            let actions = gives.iter().flat_map(|(_, edits)| edits.gives.clone()).collect();
            let title = titled("grant access:", gives.iter().map(|(of, _)| of).collect());
            self.gives.insert(0, Step::new(title, actions));
        }
        let passwords = edits.iter().filter_map(|(of, edits)| Some((of, edits.password.clone()?)));
        self.gives.extend(passwords.map(|(of, action)| {
            Step::new(
                format!("change the password of {of}: the old password stops working immediately"),
                vec![action],
            )
        }));
        // Reverse the order, so that a role is revoked from its users before it is deleted.
        let takes: Vec<_> = edits.iter().rev().filter(|(_, edits)| !edits.takes.is_empty()).collect();
        if !takes.is_empty() {
            let actions = takes.iter().flat_map(|(_, edits)| edits.takes.clone()).collect();
            let costs = takes.iter().flat_map(|(_, edits)| edits.costs.clone());
            let title = titled("revoke access:", takes.iter().map(|(of, _)| of).collect());
            self.takes.push(Step::new(title, actions).costing(costs));
        }
        // Revoke access before any member restarts. Otherwise, watches that reconnect would keep the old permissions.
        // Likewise, revoke it before the client Service is created.
        if enable.is_some() || !self.disconnected.is_empty() || !is_serving {
            self.gives.append(&mut self.takes);
        }
        self.gives.extend(enable);
    }
}
