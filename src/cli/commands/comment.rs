//! The `comment` command, which posts saved plans on a pull request.

use std::{fmt::Display, fs::File, io, path::Path};

use jiff::Timestamp;

use crate::{
    cli::{
        arguments::{Comment as Arguments, When},
        exit::Exit,
        files::plan_file,
        non_empty_env,
        pull_request::{CiJob, Wanted, comment_limit, report_forge_error, write_comments},
        terminal::output::Output,
    },
    clients::input,
    output::{
        plan_file::{PlanFile, StoredPlan},
        render::Limit,
    },
    review::{
        comment::{Body, CiRun, Followed, Marker, Missing, Part, State, UnreadableEvents, body},
        forge::{Error, Forge},
    },
    value::{limit::EVENTS, message::message},
};

mod follow;
mod outputs;

/// Creates or updates the comments for the given plans.
pub async fn comment(arguments: &Arguments, output: &Output) -> Result<Exit, Exit> {
    let plans = plan_file::read_plans(&arguments.plans, arguments.depth, output)?;
    let mut job = CiJob::find(&arguments.place, output)?;
    let task = Task { arguments, plans, run: ci_run(arguments, &job), output };
    task.validate()?;
    let mut forge = job.connect(&arguments.place).map_err(|error| report_forge_error(&error, output))?;
    if arguments.dry_run {
        return task.print_dry_run(&job, &forge, &task.read_final_progress()?);
    }
    if !job.has_token() {
        return if job.is_read_only {
            task.fall_back_to_summary(&task.read_final_progress()?)
        } else {
            Err(job.report_missing_token(output))
        };
    }
    let file = if let [only] = &task.plans[..] { std::slice::from_ref(&only.file) } else { &[] };
    job.resolve(&mut forge, file, output).await?;
    let progress = if arguments.events.as_deref().is_some_and(is_stdin) {
        follow::follow(&task, &forge).await?
    } else {
        task.read_final_progress()?
    };
    match task.post_comments(&forge, &progress).await {
        Ok(url) => {
            if arguments.summary {
                task.write_summary(&progress);
            }
            task.write_outputs(url.as_deref());
            Ok(Exit::Success)
        }
        Err(error) if is_read_only_token_error(&error, &job, &forge).await => {
            task.fall_back_to_summary(&progress)
        }
        Err(error) => Err(report_forge_error(&error, output)),
    }
}

fn is_stdin(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// Returns true if `error` is an expected permission error: CI jobs for forks get a read-only token.
///
/// <https://docs.github.com/en/actions/reference/workflows-and-actions/events-that-trigger-workflows#pull_request>
async fn is_read_only_token_error(error: &Error, job: &CiJob, forge: &Forge) -> bool {
    let is_refused = matches!(error, Error::Forbidden { .. });
    is_refused && (job.is_read_only || forge.request().await.is_ok_and(|request| request.is_fork))
}

/// Describes the current CI run. Flags override the job's environment. `Task::render_comment_body` sets `started_at`.
fn ci_run(arguments: &Arguments, job: &CiJob) -> CiRun {
    CiRun {
        head: arguments.head.clone().or_else(|| job.head.clone()),
        base: arguments.base.clone().or_else(|| job.base.clone()),
        url: arguments.run_url.clone().or_else(|| job.run_url.clone()),
        artifact: arguments.artifact_url.clone(),
        started_at: Timestamp::UNIX_EPOCH,
        attempt: job.attempt,
    }
}

/// The current state of the plans, such as applying, applied or outdated.
#[derive(Default)]
struct Progress {
    state: State,
    /// The locations of the snapshots that the apply has saved.
    snapshots: Vec<String>,
}

impl Progress {
    fn from_running_apply(followed: &Followed) -> Self {
        Progress { state: followed.state().clone(), snapshots: followed.snapshots().to_vec() }
    }

    fn from_finished_apply(followed: Followed) -> Result<Self, UnreadableEvents> {
        Ok(Progress { snapshots: followed.snapshots().to_vec(), state: followed.end()? })
    }
}

/// The fixed inputs for rendering the comments. `Progress` holds the inputs that change during an apply.
struct Task<'a> {
    arguments: &'a Arguments,
    plans: Vec<PlanFile>,
    run: CiRun,
    output: &'a Output,
}

impl Task<'_> {
    /// Checks that there is a plan and that each comment gets a unique name. With `--events`, only one plan is allowed.
    fn validate(&self) -> Result<(), Exit> {
        let files: Vec<&str> = self.plans.iter().map(|plan| plan.file.as_str()).collect();
        if files.is_empty() {
            return Err(self.output.error("there are no plans", None));
        }
        if self.arguments.events.is_some() && files.len() > 1 {
            let what = "--events is for a single plan, but you named several";
            return Err(self.output.error(what, Some(message!("name only the plan that is being applied"))));
        }
        let duplicate = files.iter().enumerate().find(|(index, file)| files[..*index].contains(file));
        match (duplicate, &self.arguments.combine) {
            (Some((_, file)), None) => {
                let what = format!(
                    "two of these plans are for `{file}`, so their comments would \
                                    overwrite each other"
                );
                Err(self.output.error(what, Some(message!("pass --combine, or name only one of them"))))
            }
            _ => Ok(()),
        }
    }

    /// Returns the state that the comments end in. With `--events -`, this waits for the apply to finish.
    fn read_final_progress(&self) -> Result<Progress, Exit> {
        if let Some(reason) = &self.arguments.outdated {
            return Ok(Progress { state: State::Outdated(reason.clone()), snapshots: Vec::new() });
        }
        let Some(path) = &self.arguments.events else { return Ok(Progress::default()) };
        let failed = |error: io::Error| self.report_unreadable_events(&error);
        let events: Box<dyn io::Read> =
            if is_stdin(path) { Box::new(io::stdin()) } else { Box::new(File::open(path).map_err(failed)?) };
        let mut followed = Followed::default();
        for line in input::lines(events, EVENTS) {
            followed.line(&line.map_err(failed)?);
        }
        Progress::from_finished_apply(followed).map_err(|error| self.report_unreadable_events(&error))
    }

    /// Reports that the result of the apply is unknown, because `--events` could not be read.
    fn report_unreadable_events(&self, reason: &dyn Display) -> Exit {
        let source = match self.arguments.events.as_deref() {
            Some(path) if !is_stdin(path) => format!("`{}`", path.display()),
            _ => "standard input".to_owned(),
        };
        let help = message!(
            "no result was posted, so check the log of the apply. --events needs the unchanged output of \
            `apply --json`"
        );
        self.output.error(format!("cannot read {source}: {reason}"), Some(help))
    }

    /// Builds one comment per plan, or a single comment with `--combine`.
    fn wanted_comments(&self, progress: &Progress, limit: Limit) -> Vec<Wanted> {
        let parts = self.parts(progress);
        if let Some(name) = &self.arguments.combine {
            return self.wanted_comment(&parts, name, limit).into_iter().collect();
        }
        parts
            .chunks(1)
            .filter_map(|single_part| self.wanted_comment(single_part, &single_part[0].saved.file, limit))
            .collect()
    }

    fn parts<'a>(&'a self, Progress { state, snapshots }: &'a Progress) -> Vec<Part<'a>> {
        self.plans.iter().map(|saved| Part { saved, state, snapshots }).collect()
    }

    fn render_comment_body(&self, parts: &[Part<'_>], name: &str, limit: Limit) -> Body {
        let started_at = parts.iter().map(|part| part.saved.made_at).min().unwrap_or_default();
        body(parts, &CiRun { started_at, ..self.run.clone() }, name, limit)
    }

    fn wanted_comment(&self, parts: &[Part<'_>], name: &str, limit: Limit) -> Option<Wanted> {
        let Body { text, .. } = self.render_comment_body(parts, name, limit);
        let marker = Marker::read(&text)?;
        let is_worth_posting = parts.iter().any(|part| match part.state {
            State::Planned => part.saved.stored_plan().is_none_or(StoredPlan::has_work),
            State::Outdated(_) => false,
            State::Applying { .. } | State::Applied { .. } | State::Failed { .. } => true,
        });
        let missing = match self.arguments.when {
            When::Changes if !is_worth_posting => Missing::Leave,
            When::Changes | When::Always => Missing::Create,
        };
        Some(Wanted { marker, text, missing })
    }

    /// Posts the comments. If there is only one, returns its URL.
    async fn post_comments(&self, forge: &Forge, progress: &Progress) -> Result<Option<String>, Error> {
        let me = forge.me().await?;
        write_comments(forge, &me, &self.wanted_comments(progress, comment_limit(forge)), self.output).await
    }

    /// Prints each request that would be sent, as `METHOD URL` and a line of JSON.
    fn print_dry_run(&self, job: &CiJob, forge: &Forge, progress: &Progress) -> Result<Exit, Exit> {
        if job.number.is_none() {
            let help = message!("pass the pull request number with --number; --dry-run does not look it up");
            return Err(self.output.error("cannot tell which pull request this is", Some(help)));
        }
        let mut text = String::new();
        for wanted in self.wanted_comments(progress, comment_limit(forge)) {
            let sent = forge.would_create(&wanted.text);
            let body = sent.body.map_or_default(|body| body.to_string());
            text.push_str(&format!("{} {}\n{body}\n", sent.method, sent.url));
        }
        self.output.say(
            "--dry-run does not look for an existing comment. A real run would update an existing comment \
             instead of creating a new comment.",
        );
        Ok(self.output.print_result(&text))
    }

    /// Handles a read-only token by writing the plans to the job summary or, failing that, to stdout.
    fn fall_back_to_summary(&self, progress: &Progress) -> Result<Exit, Exit> {
        let is_written = self.write_summary(progress);
        self.write_outputs(None);
        let shown_in = if is_written { "the job summary" } else { "standard output" };
        let why = "this CI job's token is read-only, which is normal for pull requests from forks";
        let notice = format!("no comment was written: {why}. The plan is in {shown_in} instead");
        let prefix = if non_empty_env("GITHUB_ACTIONS").is_some() { "::notice::" } else { "" };
        self.output.say(format!("{prefix}{notice}"));
        if is_written {
            Ok(Exit::Success)
        } else {
            Ok(self.output.print_result(&self.text_without_marker(progress, Limit::NONE)))
        }
    }

    /// Renders all plans as one document, without the marker line that identifies a comment.
    fn text_without_marker(&self, progress: &Progress, limit: Limit) -> String {
        let Body { text, .. } = self.render_comment_body(&self.parts(progress), "", limit);
        text.split_once('\n').map_or_default(|(_, rest)| rest.to_owned())
    }

    /// Appends the plans to the GitHub job summary. Returns true on success.
    fn write_summary(&self, progress: &Progress) -> bool {
        let Some(path) = non_empty_env("GITHUB_STEP_SUMMARY") else { return false };
        let written =
            outputs::append_summary(path.as_ref(), |limit| self.text_without_marker(progress, limit));
        if let Err(error) = &written {
            self.output.say(format!("cannot write the job summary: {error}"));
        }
        written.is_ok()
    }

    fn write_outputs(&self, url: Option<&str>) {
        let Some(path) = non_empty_env("GITHUB_OUTPUT") else { return };
        if let Err(error) = outputs::append_outputs(path.as_ref(), &self.plans, url) {
            self.output.say(format!("cannot write the GitHub Actions step outputs: {error}"));
        }
    }
}
