//! How a plan is approved on the command line, and what is said if it is not.

use std::io::{self, IsTerminal};

use serde_json::json;

use super::{
    arguments::Apply as Arguments,
    automated,
    exit::Exit,
    terminal::{consent, events::Events, output::Output},
};
use crate::{
    engine::{observe::Planned, stack_file::StackFile},
    output::{plan_file::Made, render},
    plan::{Approval, NotApproved, Plan, SavedApproval},
    report::{Allowances, Approved, command, repairs_since_last_apply, short_name},
    value::canonical::sha256,
};

/// The code for programs when nothing is done.
const NOT_APPROVED: &str = "apply::not_approved";

/// Whether someone is there to answer.
pub fn can_ask() -> bool {
    io::stdin().is_terminal() && !automated()
}

/// A hash of what a plan is about: the stack as its file describes it, and the Kubernetes cluster.
pub fn subject(loaded: &StackFile, plan: &Plan) -> String {
    sha256(&json!([loaded.checked.stack, plan.target.context, plan.target.cluster_uid.found()]))
}

/// How a plan is approved: by a person who is asked, by its digest, or because it
/// is a saved plan.
#[derive(Clone, Copy, Debug)]
pub struct Approving<'a> {
    /// What was typed.
    pub arguments: &'a Arguments,
    /// The saved plan that was named.
    pub saved: Option<&'a Made>,
}

impl Approving<'_> {
    /// Whether a person answers for this apply.
    pub fn asks(&self) -> bool {
        let how = &self.arguments.how;
        can_ask() && !how.auto_approve && how.expect.is_none() && self.saved.is_none()
    }

    /// Whether any plan is approved, and not only the one that was shown.
    pub fn takes_any_plan(&self) -> bool {
        let how = &self.arguments.how;
        how.auto_approve && how.expect.is_none() && self.saved.is_none()
    }

    /// Refuses a file that was edited during a rollout, which earlier waves have not tried, and a current
    /// context that was switched meanwhile.
    pub fn check_subject(&self, loaded: &StackFile, plan: &Plan, output: &Output) -> Result<(), Exit> {
        if self.arguments.how.subject.as_ref().is_none_or(|shown| *shown == subject(loaded, plan)) {
            return Ok(());
        }
        let what = format!(
            "the plan has changed: since the command began, `{}` or a shared file was edited, or the kubeconfig \
             leads to another cluster. The context is now `{}`",
            loaded.file, plan.target.context
        );
        let help = "nothing was changed. Review the new plan above, and run the command again";
        Events::of(self.arguments, output).stop(NOT_APPROVED, &what, Some(help));
        Err(Exit::Mismatch)
    }

    /// The approval that was given beforehand, if any.
    pub fn given(&self, output: &Output) -> Result<Option<Approval>, Exit> {
        self.is_possible(output)?;
        let saved = self
            .saved
            .map(|made| SavedApproval { target: made.plan.target.clone(), last_run: made.last_run });
        Ok(self.wanted(output)?.map(|digest| Approval { digest, saved }))
    }

    /// Refuses early what can never be approved: without a terminal nobody can
    /// answer and a short digest is not enough, and a saved plan takes no operations.
    fn is_possible(&self, output: &Output) -> Result<(), Exit> {
        let Approving { arguments, saved } = self;
        let (what, help) = match &arguments.how.expect {
            Some(expected) if !is_digest(expected) => (
                format!("--expect {expected} is not a digest"),
                "pass at least eight hexadecimal digits of the digest that `plan` shows",
            ),
            Some(expected) if !can_ask() && digits(expected).len() < 32 => (
                format!("--expect {expected} is too short: without a terminal, 32 digits are needed"),
                "`plan --json` has the whole digest, and so does the `Apply it:` line of a plan made without a terminal",
            ),
            None if !can_ask() && !arguments.how.auto_approve && saved.is_none() => (
                format!(
                    "{} asks for approval, but there is no terminal to ask on",
                    command(arguments.intents.end)
                ),
                "pass --auto-approve, pass --expect with the digest of an approved plan, or apply a plan that \
                 `plan --out` saved",
            ),
            _ => return self.check_flags_for_saved_plan(output),
        };
        Err(output.error(&what, Some(help)))
    }

    /// A saved plan contains its operations; only allowances are given on top.
    fn check_flags_for_saved_plan(&self, output: &Output) -> Result<(), Exit> {
        if self.saved.is_none() {
            return Ok(());
        }
        self.wanted(output)?;
        let (flags, end) = (self.arguments.intents.flags(), self.arguments.intents.end);
        let file = render::quoted(&self.arguments.file.display().to_string());
        let help = format!("`etcdctl-stack apply {file}` carries out the plan as it was saved");
        let what = match (end, flags.first()) {
            (Some(_), _) => format!("{} takes a stack file, not a saved plan", command(end)),
            (None, Some(flag)) => format!("{flag} cannot be added to a saved plan"),
            (None, None) => return Ok(()),
        };
        Err(output.error(&what, Some(&help)))
    }

    /// Says why the approval does not cover a plan.
    pub fn refuse(&self, why: &NotApproved, planned: &Planned, output: &Output) -> Exit {
        let plan = &planned.plan;
        let (what, help) = match why {
            NotApproved::OtherCluster { approved, found } => {
                let context = self.saved.map(|made| made.plan.target.context.as_str()).unwrap_or_default();
                let here = &plan.target.context;
                let what = format!(
                    "the plan was made for another cluster: {approved}, in context `{context}`, but context `{here}` is {found}"
                );
                (what, "choose the cluster with --context, or plan again")
            }
            NotApproved::CarriedOut { who, at } => (
                format!("this plan was already carried out by {} at {}", short_name(who), render::when(*at)),
                "a saved plan can be applied only once: plan again",
            ),
            NotApproved::Added(fields) => (
                format!("this was added after the approved run began: {}", fields.join("; ")),
                "nothing else was changed. Review the plan above and approve it again",
            ),
            NotApproved::Changed => {
                let wanted = self.wanted(output).ok().flatten().unwrap_or_default();
                return self.mismatch(planned, &wanted, output);
            }
        };
        Events::of(self.arguments, output).stop(NOT_APPROVED, &what, Some(help));
        Exit::Mismatch
    }

    /// What was allowed by flags, and what a person can still be asked for.
    pub fn possible_allowances(&self) -> Allowances {
        let given = self.arguments.intents.allowances();
        if self.asks() { consent::left_to_prompt(&given) } else { given }
    }

    /// The digits that the plan's digest must begin with, if any.
    fn wanted(&self, output: &Output) -> Result<Option<String>, Exit> {
        let typed = self.arguments.how.expect.as_deref().map(digits);
        let Some(made) = self.saved else { return Ok(typed) };
        let Some(digest) = &made.plan.digest else {
            let why = match &made.plan.against {
                Some(_) => "it was made from a recording, not from the cluster",
                None => "not everything could be read when it was made",
            };
            let what = format!("the saved plan cannot be applied: {why}");
            return Err(output.error(&what, Some("plan again")));
        };
        match typed {
            Some(typed) if !digest.0.starts_with(&typed) => {
                let what = format!("the saved plan is {}, but --expect names {typed}", digest.short());
                let help =
                    "nothing was changed. Apply the saved plan that was approved, or have this one approved";
                output.error(&what, Some(help));
                Err(Exit::Mismatch)
            }
            _ => Ok(Some(digest.0.clone())),
        }
    }

    /// What was allowed: by flags, or by a person who is asked now.
    pub fn allowances(&self, plan: &Plan, output: &Output) -> Result<Allowances, Exit> {
        let allowances = self.arguments.intents.allowances();
        if plan.is_empty() || !self.asks() {
            consent::is_given(&allowances, plan, output)?;
            return Ok(allowances);
        }
        let to_be_asked = consent::left_to_prompt(&allowances);
        consent::is_given(&to_be_asked, plan, output)?;
        consent::asked(&allowances, plan, output)?;
        Ok(to_be_asked)
    }

    fn mismatch(&self, Planned { plan, observed, .. }: &Planned, wanted: &str, output: &Output) -> Exit {
        let short = |digest: &str| crate::plan::Digest(digest.to_owned()).short();
        let now = plan.digest.as_ref().map(|digest| digest.short()).unwrap_or_default();
        let approved = match self.saved {
            Some(made) => Approved::Plan(&made.plan),
            None => Approved::Digest(wanted),
        };
        let style = output.progress;
        let repaired = observed.live.journal.found().and_then(repairs_since_last_apply);
        let repaired = repaired.map(|repaired| format!("; {repaired}")).unwrap_or_default();
        let what =
            format!("the plan has changed: you approved {}, but it is now {now}{repaired}", short(wanted));
        output.error(&what, None);
        output.say(&render::mismatch(approved, plan, style));
        let help = "nothing was changed. Review the new plan above and approve it again";
        output.say(&style.wrap("  help: ", 8, help));
        Events::of(self.arguments, output).stopped(NOT_APPROVED, &what, Some(help));
        Exit::Mismatch
    }
}

/// A digest as it is compared: dashes are for people, and one from a file ends with a line break.
fn digits(typed: &str) -> String {
    typed.trim().chars().filter(|c| *c != '-').map(|c| c.to_ascii_lowercase()).collect()
}

fn is_digest(typed: &str) -> bool {
    let digits = digits(typed);
    (8..=64).contains(&digits.len()) && digits.chars().all(|c| c.is_ascii_hexdigit())
}
