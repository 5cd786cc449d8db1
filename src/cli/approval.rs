//! Whether a plan may be carried out: someone approved exactly this plan.

use std::io::{self, IsTerminal};

use super::{arguments::Apply as Arguments, automated, consent, events::Events, exit::Exit, output::Output};
use crate::{
    engine::observe::Planned,
    output::{plan_file::Made, render},
    plan::{Intent, Plan, Restore, is_left_of, not_ours},
    report::{Approved, Permissions, command, short_name},
    world::observed::{
        Lookup,
        journal::{Run, Source},
    },
};

/// The code for programs when nothing is done.
const NOT_APPROVED: &str = "apply::not_approved";

/// Whether someone is there to answer.
pub fn can_ask() -> bool {
    io::stdin().is_terminal() && !automated()
}

/// How a plan is approved: by a person who is asked, by its digest, or because it
/// is a saved plan.
#[derive(Clone, Copy, Debug)]
pub struct Approval<'a> {
    /// What was typed.
    pub arguments: &'a Arguments,
    /// The saved plan that was named.
    pub saved: Option<&'a Made>,
}

impl Approval<'_> {
    /// Whether a person answers for this apply.
    pub fn asks(&self) -> bool {
        let how = &self.arguments.how;
        can_ask() && !how.auto_approve && how.expect.is_none() && self.saved.is_none()
    }

    /// Refuses early what can never be approved: without a terminal nobody can
    /// answer and a short digest is not enough, and a saved plan takes no operations.
    pub fn is_possible(&self, output: &Output) -> Result<(), Exit> {
        let Approval { arguments, saved } = self;
        if let Some(expected) = &arguments.how.expect
            && !is_digest(expected)
        {
            let what = format!("--expect {expected} is not a digest");
            let help = "pass at least eight hexadecimal digits of the digest that `plan` shows";
            return Err(output.error(&what, Some(help)));
        }
        match &arguments.how.expect {
            _ if can_ask() => self.is_of_a_saved_plan(output),
            Some(expected) if digits(expected).len() < 32 => {
                let what =
                    format!("--expect {expected} is too short: without a terminal, 32 digits are needed");
                let help =
                    "copy the whole digest from `plan --json`; the short form only works at a terminal";
                Err(output.error(&what, Some(help)))
            }
            None if !arguments.how.auto_approve && saved.is_none() => {
                let help = "pass --auto-approve, pass --expect with the digest of an approved plan, or apply a plan that `plan --out` saved";
                let what = format!(
                    "{} asks for approval, but there is no terminal to ask on",
                    command(arguments.intents.end)
                );
                Err(output.error(&what, Some(help)))
            }
            _ => self.is_of_a_saved_plan(output),
        }
    }

    /// A saved plan contains its operations; only permissions are given on top.
    fn is_of_a_saved_plan(&self, output: &Output) -> Result<(), Exit> {
        if self.saved.is_none() {
            return Ok(());
        }
        self.wanted(output)?;
        let (flags, end) = (self.arguments.intents.flags(), self.arguments.intents.end);
        let file = render::quoted(&self.arguments.file.display().to_string());
        let help = format!("`etcdctl-stack apply {file}` carries out the plan as it was saved");
        match (end, flags.first()) {
            (Some(_), _) => {
                let what = format!("{} takes a stack file, not a saved plan", command(end));
                Err(output.error(&what, Some(&help)))
            }
            (None, Some(flag)) => {
                let what = format!("{flag} cannot be added to a saved plan");
                Err(output.error(&what, Some(&help)))
            }
            (None, None) => Ok(()),
        }
    }

    /// A plan for another cluster is refused before it is compared in detail.
    pub fn is_of_this_cluster(&self, planned: &Planned, output: &Output) -> Result<(), Exit> {
        let Some(made) = self.saved else { return Ok(()) };
        let (theirs, ours) = (&made.plan.target, &planned.plan.target);
        match (&theirs.cluster_uid, &ours.cluster_uid) {
            (Lookup::Found(one), Lookup::Found(other)) if one != other => {
                let (context, here) = (&theirs.context, &ours.context);
                let what = format!(
                    "the plan was made for another cluster: {one}, in context `{context}`, but context `{here}` is {other}"
                );
                Err(self.refuse(&what, "choose the cluster with --context, or plan again", output))
            }
            _ => Ok(()),
        }
    }

    /// The intent that resumes an interrupted run of this very approval. The journal
    /// holds its operations by the identity that each member had then; by name they
    /// would now mean other members.
    pub fn resumed(&self, planned: &Planned, intent: &Intent) -> Option<Intent> {
        let run = planned.observed.live.journal.found()?.unfinished()?;
        let typed = self.arguments.how.expect.as_deref().map(digits);
        let saved = self.saved.and_then(|made| made.plan.digest.as_ref()).map(|digest| digest.0.clone());
        let is_this = saved.or(typed).is_some_and(|wanted| run.digest.starts_with(&wanted));
        if !is_this || !self.repeats(intent, run) {
            return None;
        }
        let Intent { end, delete, skip_snapshot, verify, restore, .. } = intent.clone();
        let restore = restore.filter(|typed| is_elsewhere(typed, run));
        Some(Intent { end, delete, skip_snapshot, verify, restore, ..Intent::default() })
    }

    /// Whether the flags still match this run. A saved plan always does.
    fn repeats(&self, typed: &Intent, run: &Run) -> bool {
        self.saved.is_some() || typed.repeats(&run.intended)
    }

    /// Prints why nothing is done.
    fn refuse(&self, what: &str, help: &str, output: &Output) -> Exit {
        Events::of(self.arguments, output).stop(NOT_APPROVED, what, Some(help));
        Exit::Mismatch
    }

    /// The approved digest: that of this plan, or of the run that this plan resumes.
    pub fn digest(&self, planned: &Planned, intent: &Intent, output: &Output) -> Result<String, Exit> {
        let plan = &planned.plan;
        let now = plan.digest.as_ref().map(|digest| digest.0.clone()).unwrap_or_default();
        let Some(wanted) = self.wanted(output)? else { return Ok(now) };
        let journal = planned.observed.live.journal.found();
        let used = self.saved.and_then(|made| made.used(journal?));
        if let Some((who, at)) = used.filter(|_| !plan.is_empty()) {
            let what =
                format!("this plan was already carried out by {} at {}", short_name(who), render::when(at));
            return Err(self.refuse(&what, "a saved plan can be applied only once: plan again", output));
        }
        if now.starts_with(&wanted) {
            return Ok(now);
        }
        let run = journal.and_then(|journal| journal.run.as_ref());
        let is_this = |run: &&Run| {
            let unfinished = run.finished_at.is_none() || plan.is_empty();
            // No operation may be added or given up after the approval.
            let asked =
                plan.intended.is_same(&run.intended) || (plan.is_empty() && self.repeats(intent, run));
            unfinished
                && asked
                && run.digest.starts_with(&wanted)
                && is_left_of(run, plan, self.skips_snapshot())
        };
        let Some(run) = run.filter(is_this) else { return Err(self.mismatch(plan, &wanted, output)) };
        let new = not_ours(plan).into_iter().filter(|(hash, _)| !run.not_ours.contains(hash));
        let new: Vec<String> = new.map(|(_, words)| words).collect();
        if plan.is_empty() || new.is_empty() {
            return Ok(run.digest.clone());
        }
        let what = format!("this was added after the approved run began: {}", new.join("; "));
        let help = "nothing else was changed. Review the plan above and approve it again";
        Err(self.refuse(&what, help, output))
    }

    fn skips_snapshot(&self) -> bool {
        let saved = self.saved.is_some_and(|made| made.intent.skip_snapshot);
        saved || self.arguments.intents.skip_snapshot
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
                output.error(
                    &what,
                    Some(
                        "nothing was changed. Apply the saved plan that was approved, or \
                                          have this one approved",
                    ),
                );
                Err(Exit::Mismatch)
            }
            _ => Ok(Some(digest.0.clone())),
        }
    }

    /// What was allowed: by flags, or by a person who is asked now.
    pub fn permissions(&self, plan: &Plan, output: &Output) -> Result<Permissions, Exit> {
        let permissions = self.arguments.intents.permissions();
        if plan.is_empty() || !self.asks() {
            consent::is_given(&permissions, plan, output)?;
            return Ok(permissions);
        }
        let to_be_asked = consent::to_be_asked(&permissions);
        consent::is_given(&to_be_asked, plan, output)?;
        consent::asked(&permissions, plan, output)?;
        Ok(to_be_asked)
    }

    fn mismatch(&self, plan: &Plan, wanted: &str, output: &Output) -> Exit {
        let short = |digest: &str| crate::plan::Digest(digest.to_owned()).short();
        let now = plan.digest.as_ref().map(|digest| digest.short()).unwrap_or_default();
        let approved = match self.saved {
            Some(made) => Approved::Plan(&made.plan),
            None => Approved::Digest(wanted),
        };
        let style = output.progress;
        let what = format!("the plan has changed: you approved {}, but it is now {now}", short(wanted));
        output.error(&what, None);
        output.say(&render::mismatch(approved, plan, style));
        let help = "nothing was changed. Review the new plan above and approve it again";
        output.say(&style.wrap("  help: ", 8, help));
        Events::of(self.arguments, output).stopped(NOT_APPROVED, &what, Some(help));
        Exit::Mismatch
    }
}

/// Whether this is a snapshot in another place than the one that the run would read.
fn is_elsewhere(typed: &Restore, run: &Run) -> bool {
    match (typed, run.intended.restore.as_ref().map(|restored| &restored.source)) {
        (Restore::Snapshot { path, .. }, Some(Source::Snapshot { path: recorded, .. })) => path != recorded,
        _ => false,
    }
}

/// A digest as it is compared: dashes are for people.
fn digits(typed: &str) -> String {
    typed.chars().filter(|c| *c != '-').map(|c| c.to_ascii_lowercase()).collect()
}

fn is_digest(typed: &str) -> bool {
    let digits = digits(typed);
    (8..=64).contains(&digits.len()) && digits.chars().all(|c| c.is_ascii_hexdigit())
}
