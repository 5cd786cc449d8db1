//! Plans the stacks of a rollout and gets approval from a single prompt, `--auto-approve` or a pull request.

use std::collections::BTreeSet;

use super::stacks::{Stack, Stage, Terms};
use crate::{
    cli::{
        approval::{can_prompt, stack_and_cluster_hash},
        arguments::{Applies as Arguments, Global},
        commands::plan::{self, PlanOfFile},
        exit::Exit,
        files::plan_file,
        reviews::Reviews,
        terminal::{consent, output::Output},
    },
    output::plan_file::PlanFile,
    plan::Plan,
    review::comment::Approval,
    value::message::message,
};

/// Decides which stacks are applied, and with which digests.
pub struct Approver<'a> {
    arguments: &'a Arguments,
    global: &'a Global,
    output: &'a Output,
    /// The client that looks up approvals for `--approved`. It is created for the first stack that has changes.
    reviews: Option<Reviews>,
    /// The plans to mark as applied in the pull request if their runs succeed.
    reviewed: Vec<PlanFile>,
}

impl<'a> Approver<'a> {
    /// Creates an approver without prompting or connecting.
    pub fn new(arguments: &'a Arguments, global: &'a Global, output: &'a Output) -> Self {
        Approver { arguments, global, output, reviews: None, reviewed: Vec::new() }
    }

    /// Plans `stacks`, gets approval and updates their stages. `stacks` must be sorted by wave.
    pub async fn approve(&mut self, stacks: Vec<&Stack>) -> Result<(), Exit> {
        let (plans, files): (Vec<&Stack>, Vec<&Stack>) =
            stacks.into_iter().partition(|stack| stack.saved.is_some());
        let ready = if files.is_empty() { Vec::new() } else { self.plan(files).await? };
        if self.needs_prompt() && !ready.is_empty() {
            let plans: Vec<&Plan> = ready.iter().map(|(_, planned)| planned.outline()).collect();
            if !consent::prompt_for_answer(consent::prompt_for_several_plans(&plans), "yes", self.output) {
                self.output.say("None of these stacks was changed.");
                return Err(Exit::Error);
            }
        }
        for (stack, planned) in ready {
            let shown = planned.outline().digest.as_ref().map_or_default(|digest| digest.0.clone());
            let terms = if self.arguments.how.auto_approve {
                Terms::Any { shown, subject: stack_and_cluster_hash(planned.loaded, planned.outline()) }
            } else {
                Terms::Digest(shown)
            };
            stack.set_stage(self.approve_stack(stack, terms).await?);
            self.reviewed.extend(self.arguments.approved.then(|| planned.for_document()));
        }
        for stack in plans {
            if stack.saved.as_ref().is_some_and(|saved| !saved.has_work) && self.arguments.approved {
                stack.set_stage(Stage::Unchanged);
            } else {
                stack.set_stage(self.approve_stack(stack, Terms::Saved).await?);
            }
        }
        Ok(())
    }

    fn needs_prompt(&self) -> bool {
        !self.arguments.how.auto_approve && !self.arguments.approved
    }

    /// Shows the plans, and returns those that can be applied now.
    async fn plan<'s>(&self, stacks: Vec<&'s Stack>) -> Result<Vec<(&'s Stack, PlanOfFile<'s>)>, Exit> {
        let Approver { arguments, global, output, .. } = *self;
        if self.needs_prompt() && !can_prompt() {
            let help = message!("pass --auto-approve or --approved, or apply plans saved with `plan --out`");
            return Err(
                output.error("apply asks for approval, but there is no terminal for the prompt", Some(help))
            );
        }
        let plans =
            plan::plan_together(stacks.iter().map(|stack| &stack.entry), arguments, global, output).await?;
        let allowances = arguments.intents.allowances();
        let mut ready = Vec::new();
        let mut deferred = Vec::new();
        let mut new_namespaces = BTreeSet::new();
        for (stack, planned) in stacks.into_iter().zip(plans) {
            let Ok(planned) = planned else {
                stack.set_stage(Stage::Refused(Exit::Error, "could not be planned"));
                continue;
            };
            let plan = planned.outline();
            match plan::exit_code_for_plan(plan, &allowances, Exit::Success) {
                Exit::Success if !planned.has_work() => stack.set_stage(Stage::Unchanged),
                Exit::Success
                    if plan.namespace_exists
                        || new_namespaces.insert((plan.target.context.clone(), plan.namespace.clone())) =>
                {
                    ready.push((stack, planned));
                }
                // The API server can only dry-run this stack's objects once the namespace exists.
                Exit::Success => deferred.push(stack.label.as_str()),
                Exit::Blocked if plan.is_applicable() => {
                    stack.set_stage(Stage::Refused(Exit::Blocked, "needs an allowance"))
                }
                Exit::Blocked => stack.set_stage(Stage::Refused(Exit::Blocked, "is blocked")),
                exit => stack.set_stage(Stage::Refused(exit, "could not be read completely")),
            }
        }
        if !deferred.is_empty() {
            let what = format!(
                "These stacks will be planned again once their new namespaces exist: {}.",
                deferred.join(", ")
            );
            output.say_wrapped("", 0, what);
        }
        Ok(ready)
    }

    /// Approves a stack on the given `terms`. With `--approved`, uses the pull request's decision instead.
    async fn approve_stack(&mut self, stack: &Stack, terms: Terms) -> Result<Stage, Exit> {
        if !self.arguments.approved {
            return Ok(Stage::Approved(terms));
        }
        let reviews = match &mut self.reviews {
            Some(reviews) => reviews,
            none => none.insert(Reviews::connect(&self.arguments.place, self.output).await?),
        };
        // Let the child check the approved digest. Comparing digests here would keep an interrupted run from resuming,
        // because the plan for its remaining steps has a different digest.
        Ok(match reviews.find_approval(&stack.source_files(), self.output).await {
            Ok(Some(Approval { digest, by })) => Stage::Approved(Terms::Reviewed { digest, by }),
            Ok(None) => Stage::Refused(Exit::Blocked, "is not approved"),
            Err(exit) => Stage::Refused(exit, "could not be checked for approval"),
        })
    }

    /// Marks the applied plans in the pull request.
    pub async fn mark_applied_plans(mut self, stacks: &[Stack]) {
        let Some(reviews) = self.reviews else { return };
        let files = |stage: Stage| -> Vec<String> {
            stacks.iter().filter(|stack| stack.stage() == stage).map(Stack::stack_file).collect()
        };
        let applied = files(Stage::Ended(Exit::Success));
        self.reviewed.retain(|saved| applied.contains(&saved.file));
        let saved = stacks
            .iter()
            .filter(|stack| stack.saved.is_some() && stack.stage() == Stage::Ended(Exit::Success));
        self.reviewed.extend(saved.filter_map(|stack| plan_file::peek(&stack.entry.found.path)?.ok()));
        let snapshots =
            stacks.iter().map(|stack| (stack.stack_file(), stack.run.borrow().snapshots().to_vec()));
        reviews
            .mark_applied(&self.reviewed, &snapshots.collect(), &files(Stage::Unchanged), self.output)
            .await;
    }
}
