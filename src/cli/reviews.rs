//! Looks up which plans were approved on pull requests, and updates the pull request comments once the plans are
//! applied.

use std::collections::{BTreeMap, btree_map::Entry};

use super::{
    arguments::PullRequest as Arguments,
    exit::Exit,
    pull_request::{CiJob, Wanted, comment_limit, report_forge_error, write_comments},
    terminal::output::Output,
};
use crate::{
    output::plan_file::PlanFile,
    review::{
        comment::{
            self, Approval, CiRun, Marker, Mentioned, Missing, Note, Part, Request, Review, State,
            Unapproved, body, is_same_file,
        },
        forge::Forge,
    },
};

/// Reads and caches a CI job's pull requests, with their comments and reviews.
pub struct Reviews {
    job: CiJob,
    forge: Forge,
    me: String,
    requests: BTreeMap<u64, (Request, Vec<Note>, Vec<Review>)>,
    /// The comments that contain approved plans, keyed by pull request number and comment name.
    comments: BTreeMap<(u64, String), Marker>,
}

impl Reviews {
    /// Connects to GitHub or GitLab, and looks up which user the token belongs to.
    pub async fn connect(arguments: &Arguments, output: &Output) -> Result<Self, Exit> {
        let job = CiJob::find(arguments, output)?;
        if !job.has_token() {
            return Err(job.report_missing_token(output));
        }
        let forge = job.connect(arguments).map_err(|error| report_forge_error(&error, output))?;
        let me = forge.me().await.map_err(|error| report_forge_error(&error, output))?;
        Ok(Reviews { job, forge, me, requests: BTreeMap::new(), comments: BTreeMap::new() })
    }

    /// Returns the approval of a stack's plan, if there is one. Prints who approved it, or why it is not approved.
    ///
    /// `files` holds the stack file first, followed by its shared files.
    pub async fn find_approval(
        &mut self,
        files: &[String],
        output: &Output,
    ) -> Result<Option<Approval>, Exit> {
        let Reviews { job, forge, me, requests, comments } = self;
        let failed = |error| report_forge_error(&error, output);
        let file = &files[0];
        let number = job.resolve(forge, files, output).await?;
        let (request, notes, reviews) = match requests.entry(number) {
            Entry::Occupied(read) => read.into_mut(),
            Entry::Vacant(unread) => unread.insert((
                forge.request().await.map_err(failed)?,
                forge.notes(me).await.map_err(failed)?,
                forge.reviews().await.map_err(failed)?,
            )),
        };
        match comment::approved(file, request, notes, me, reviews) {
            Ok(approval) => {
                output.say(format!("{file}: approved by {}", approval.by));
                comments.extend(
                    comment::find_marker_for_file(file, notes, me)
                        .map(|marker| ((number, marker.name.clone()), marker)),
                );
                Ok(Some(approval))
            }
            Err(Unapproved { reason, help }) => {
                output.error(format!("{file} is not approved: {reason}"), Some(help.into()));
                Ok(None)
            }
        }
    }

    /// Marks each comment as applied if all of its stacks are done. Editing a comment any earlier would revoke the
    /// approval of its remaining plans.
    ///
    /// `snapshots` is keyed by stack file. `unchanged` lists the stack files that had nothing to apply.
    pub async fn mark_applied(
        mut self,
        applied: &[PlanFile],
        snapshots: &BTreeMap<String, Vec<String>>,
        unchanged: &[String],
        output: &Output,
    ) {
        for ((number, name), marker) in self.comments {
            let done = || applied.iter().map(|saved| &saved.file).chain(unchanged);
            let is_pending = |stack: &Mentioned| !done().any(|file| is_same_file(file, &stack.file));
            let is_in_comment =
                |saved: &&PlanFile| marker.stacks.iter().any(|stack| is_same_file(&stack.file, &saved.file));
            let plans: Vec<&PlanFile> = applied.iter().filter(is_in_comment).collect();
            let Some(started_at) = plans.iter().map(|saved| saved.made_at).min() else { continue };
            if marker.stacks.iter().any(is_pending) {
                continue;
            }
            let state = |saved: &&PlanFile| State::Applied {
                steps: saved.stored_plan().map_or(0, |stored| stored.plan.steps.len()),
            };
            let states: Vec<State> = plans.iter().map(state).collect();
            let snapshots_of = |saved: &PlanFile| snapshots.get(&saved.file).map_or(&[][..], Vec::as_slice);
            let parts = Vec::from_iter(plans.iter().zip(&states).map(|(saved, state)| Part {
                saved,
                state,
                snapshots: snapshots_of(saved),
            }));
            let url = self.job.run_url.clone();
            let attempt = self.job.attempt;
            let run =
                CiRun { head: marker.head, base: marker.base, url, artifact: None, started_at, attempt };
            let text = body(&parts, &run, &name, comment_limit(&self.forge)).text;
            let wanted = Marker::read(&text).map(|marker| Wanted { marker, text, missing: Missing::Leave });
            self.forge.at(number);
            if let Err(error) = write_comments(&self.forge, &self.me, wanted.as_slice(), output).await {
                output.say(format!("{name}: cannot update the comment: {error}"));
            }
        }
    }
}
