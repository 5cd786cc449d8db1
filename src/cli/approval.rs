//! Obtains approval for a plan on the command line, and reports why a plan is not approved.

use std::io::{self, IsTerminal};

use serde_json::json;

use super::{
    arguments::Apply as Arguments,
    exit::Exit,
    is_automated,
    terminal::{consent, events::Events, output::Output},
};
use crate::{
    engine::{observe::Planned, stack_file::StackFile},
    output::{plan_file::StoredPlan, render},
    plan::{Allowances, Approval, NotApproved, Plan, SavedApproval, subcommand},
    report::{Approved, describe_recent_repairs, short_name},
    stack::Checked,
    value::{
        canonical::sha256,
        command::{Command, Target},
        message::message,
    },
};

/// The diagnostic code in JSON events when the approval does not cover the plan.
const NOT_APPROVED: &str = "apply::not_approved";

/// Returns true if we can prompt the user: standard input is a terminal, and this is not CI or other automation.
pub fn can_prompt() -> bool {
    io::stdin().is_terminal() && !is_automated()
}

/// Hashes the stack's settings, its `[once]` table and the identity of its Kubernetes cluster, to detect changes during a rollout.
pub fn stack_and_cluster_hash(loaded: &StackFile, plan: &Plan) -> String {
    let Checked { stack, once, .. } = &loaded.checked;
    sha256(&json!([stack, once.operations, once.token, plan.target.context, plan.target.cluster_uid.found()]))
}

/// The arguments that determine how a plan is approved: at a prompt, with `--expect` or `--auto-approve`, or by
/// applying a saved plan.
#[derive(Clone, Copy, Debug)]
pub struct Approving<'a> {
    /// The command-line arguments.
    pub arguments: &'a Arguments,
    /// The saved plan, if the user passed one instead of a stack file.
    pub saved: Option<&'a StoredPlan>,
}

impl Approving<'_> {
    /// Returns true if the user will be prompted for approval.
    pub fn will_prompt(&self) -> bool {
        let how = &self.arguments.how;
        can_prompt() && !how.auto_approve && how.expect.is_none() && self.saved.is_none()
    }

    /// Returns true if the approval also covers a plan that has changed since it was shown.
    pub fn accepts_changed_plan(&self) -> bool {
        let how = &self.arguments.how;
        how.auto_approve && how.expect.is_none() && self.saved.is_none()
    }

    /// Fails if the stack file or the Kubernetes context has changed since a multi-stack apply began. Earlier waves
    /// have not tested such a change.
    pub fn require_same_stack_and_cluster(
        &self,
        loaded: &StackFile,
        plan: &Plan,
        output: &Output,
    ) -> Result<(), Exit> {
        if self
            .arguments
            .how
            .subject
            .as_ref()
            .is_none_or(|shown| *shown == stack_and_cluster_hash(loaded, plan))
        {
            return Ok(());
        }
        let what = format!(
            "the plan has changed: `{}` or a shared file was edited while this command was running, or the \
             kubeconfig was switched to another cluster. The context is now `{}`",
            loaded.file, plan.target.context
        );
        let help = message!("nothing was changed. Review the new plan above, and run the command again");
        Events::of(self.arguments, output).report_stop(NOT_APPROVED, what, Some(help));
        Err(Exit::Mismatch)
    }

    /// Returns the approval from `--expect` or a saved plan, or `None` if there is neither.
    pub fn approval_from_arguments(&self, output: &Output) -> Result<Option<Approval>, Exit> {
        self.require_approvable_arguments(output)?;
        let saved = self
            .saved
            .map(|stored| SavedApproval { target: stored.plan.target.clone(), last_run: stored.last_run });
        Ok(self.expected_digest(output)?.map(|digest| Approval { digest, saved }))
    }

    /// Fails early if no plan could be approved with these arguments, for example if a prompt is needed but there
    /// is no terminal.
    fn require_approvable_arguments(&self, output: &Output) -> Result<(), Exit> {
        let Approving { arguments, saved } = self;
        let (what, help) = match &arguments.how.expect {
            Some(expected) if !is_digest(expected) => (
                format!("--expect {expected} is not a digest"),
                "pass at least eight hexadecimal digits of the digest that `plan` shows",
            ),
            Some(expected) if !can_prompt() && normalize_digest(expected).len() < 32 => (
                format!("--expect {expected} is too short: without a terminal, 32 digits are needed"),
                "copy the full digest from `plan --json`, or from the `Apply it:` line of a \
                 non-interactive plan",
            ),
            None if !can_prompt() && !arguments.how.auto_approve && saved.is_none() => (
                format!(
                    "{} asks for approval, but there is no terminal for the prompt",
                    subcommand(arguments.intents.end)
                ),
                "pass --auto-approve, pass --expect with the digest of an approved plan, or apply a plan that \
                 `plan --out` saved",
            ),
            _ => return self.check_flags_for_saved_plan(output),
        };
        Err(output.error(what, Some(help.into())))
    }

    /// Rejects flags that conflict with a saved plan. The user can add allowances, but not one-time operations.
    fn check_flags_for_saved_plan(&self, output: &Output) -> Result<(), Exit> {
        if self.saved.is_none() {
            return Ok(());
        }
        self.expected_digest(output)?;
        let flags = self.arguments.intents.flags();
        let end = self.arguments.intents.end;
        let connection = output.target().into_iter().flat_map(|target| &target.connection);
        let saved_plan = Target::file(&self.arguments.file.display().to_string()).stack;
        let apply = Command::fixed("etcdctl-stack apply").args(saved_plan).args(connection);
        let help = message!("run {apply} to apply the saved plan unchanged", apply);
        let what = match (end, flags.first()) {
            (Some(_), _) => format!("{} takes a stack file, not a saved plan", subcommand(end)),
            (None, Some(flag)) => format!("{flag} cannot be added to a saved plan"),
            (None, None) => return Ok(()),
        };
        Err(output.error(what, Some(help)))
    }

    /// Prints why the approval does not cover the plan, and returns the exit code.
    pub fn report_not_approved(&self, why: &NotApproved, planned: &Planned, output: &Output) -> Exit {
        let plan = &planned.plan;
        let (what, help) = match why {
            NotApproved::OtherCluster { approved, found } => {
                let context = self.saved.map_or_default(|stored| stored.plan.target.context.as_str());
                let here = &plan.target.context;
                let what = format!(
                    "the plan was made for another cluster: {approved}, in context `{context}`. The \
                     current context `{here}` points to {found}"
                );
                (what, "choose the cluster with --context, or plan again")
            }
            NotApproved::CarriedOut { who, at } => (
                format!("this plan was already carried out by {} at {}", short_name(who), render::when(*at)),
                "a saved plan can be applied only once: plan again",
            ),
            NotApproved::Added(fields) => (
                format!(
                    "these foreign fields were added after the approved run began: {}",
                    fields.join("; ")
                ),
                "nothing else was changed. Review the plan above and approve it again",
            ),
            NotApproved::Changed => {
                let expected_digest = self.expected_digest(output).ok().flatten().unwrap_or_default();
                return self.report_changed_plan(planned, &expected_digest, output);
            }
        };
        Events::of(self.arguments, output).report_stop(NOT_APPROVED, what, Some(help.into()));
        Exit::Mismatch
    }

    /// Returns the allowances given as flags, plus those that the user could still grant at a prompt.
    pub fn possible_allowances(&self) -> Allowances {
        Allowances { is_prompted: self.will_prompt(), ..self.arguments.intents.allowances() }
    }

    /// Returns the digest, or digest prefix, that the plan must match. Fails if a saved plan has no digest or
    /// disagrees with `--expect`.
    fn expected_digest(&self, output: &Output) -> Result<Option<String>, Exit> {
        let typed = self.arguments.how.expect.as_deref().map(normalize_digest);
        let Some(stored) = self.saved else { return Ok(typed) };
        let Some(digest) = &stored.plan.digest else {
            let why = match &stored.plan.against {
                Some(_) => "it was made from a recording, not from the cluster",
                None => "part of the cluster's state could not be read during planning",
            };
            let what = format!("the saved plan cannot be applied: {why}");
            return Err(output.error(what, Some(message!("plan again"))));
        };
        match typed {
            Some(typed) if !digest.0.starts_with(&typed) => {
                let what =
                    format!("the saved plan has digest {}, but --expect specifies {typed}", digest.short());
                let help = message!(
                    "nothing was changed. Use the plan file with the approved digest, or get \
                            approval for this plan"
                );
                output.error(what, Some(help));
                Err(Exit::Mismatch)
            }
            _ => Ok(Some(digest.0.clone())),
        }
    }

    /// Returns the granted allowances, after prompting the user if needed. Fails if a required allowance is missing, or
    /// if the user declines.
    pub fn obtain_allowances(&self, plan: &Plan, output: &Output) -> Result<Allowances, Exit> {
        let allowances = self.arguments.intents.allowances();
        if plan.is_empty() || !self.will_prompt() {
            consent::require_allowances(&allowances, plan, output)?;
            return Ok(allowances);
        }
        let to_be_asked = self.possible_allowances();
        consent::require_allowances(&to_be_asked, plan, output)?;
        consent::confirm_plan(&allowances, plan, output)?;
        Ok(to_be_asked)
    }

    fn report_changed_plan(
        &self,
        Planned { plan, observed, .. }: &Planned,
        expected_digest: &str,
        output: &Output,
    ) -> Exit {
        let short = |digest: &str| crate::plan::Digest(digest.to_owned()).short();
        let now = plan.digest.as_ref().map_or_default(|digest| digest.short());
        let approved = match self.saved {
            Some(stored) => Approved::Plan(&stored.plan),
            None => Approved::Digest(expected_digest),
        };
        let style = output.progress;
        let repaired = observed.live.journal.found().and_then(describe_recent_repairs);
        let repaired = repaired.map_or_default(|repaired| format!("; {repaired}"));
        let what = format!(
            "the plan has changed: you approved {}, but it is now {now}{repaired}",
            short(expected_digest)
        );
        output.error(&what, None);
        output.say_rendered(&render::mismatch(approved, plan, style));
        let help = message!("nothing was changed. Review the new plan above and approve it again");
        output.say_wrapped("  help: ", 8, &help);
        Events::of(self.arguments, output).print_stop_event(NOT_APPROVED, what, Some(help));
        Exit::Mismatch
    }
}

/// Lowercases a digest, and strips its dashes and any surrounding whitespace, such as a file's final newline.
fn normalize_digest(typed: &str) -> String {
    typed.trim().chars().filter(|c| *c != '-').map(|c| c.to_ascii_lowercase()).collect()
}

fn is_digest(typed: &str) -> bool {
    let digits = normalize_digest(typed);
    (8..=64).contains(&digits.len()) && digits.chars().all(|c| c.is_ascii_hexdigit())
}
