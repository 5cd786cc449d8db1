//! Plans one stack file, and saves or formats the result according to the command-line options.

use std::{
    io::{self, IsTerminal},
    path::Path,
};

use jiff::Timestamp;
use serde_json::{Value, json};

use super::exit_code_for_plan;
use crate::{
    cli::{
        arguments::{Format, Global, Intents},
        document,
        exit::Exit,
        files::{
            destination,
            directories::Found,
            plan_file::{self, Out},
            recording, snapshots,
        },
        fleet::{Entry, contexts::Look},
        terminal::{commands, output::Output},
    },
    clients::kubernetes,
    engine::stack_file::StackFile,
    output::{
        plan_file::{Content, PlanFile, StoredPlan, has_work},
        render::{self, About, Hint, Style, View},
    },
    plan::{
        Advice, Allowances, Caller, CompactPlan, Intent, Plan, Restore, Warning, destination::Destination,
        helm,
    },
    report::{Unfinished, unfinished},
    value::{
        command::Target,
        message::{Message, message},
        url::without_logins,
    },
};

/// The command-line options that apply to every planned file.
pub struct PlanOptions<'a> {
    pub global: &'a Global,
    /// The recording to plan against, instead of the cluster.
    pub against: Option<&'a Path>,
    pub format: Format,
    pub parallelism: u16,
    pub detailed_exitcode: bool,
    pub intents: Intents,
    pub allowances: Allowances,
    /// Where a run would save its snapshot.
    pub destination: Destination,
    /// Where plans are saved.
    pub out: Option<Out>,
    /// Whether the stack files are untrusted, so that their plans must not list this machine's snapshots.
    pub is_untrusted: bool,
    /// Whether to suggest the next command.
    pub hints: bool,
    /// See [`Caller::offers_token`].
    pub offers_token: bool,
}

/// Where a plan's one-time operations come from.
#[derive(Clone, Copy)]
enum Request {
    Flags,
    /// The stack file's `[once]` table.
    Table,
}

/// A stack file and its plan. The observed state is dropped to save memory, because there may be hundreds of
/// stacks.
pub struct PlanOfFile<'e> {
    pub loaded: &'e StackFile,
    plan: CompactPlan,
    /// The unfinished run that this plan resumes.
    pub unfinished: Option<Unfinished>,
    /// The requested one-time operations.
    intent: Intent,
    advice: Option<Advice>,
    /// When the last run began.
    last_run: Option<Timestamp>,
    /// When the plan was made, by the clock of the stack's API server.
    made_at: Timestamp,
}

impl PlanOfFile<'_> {
    /// Whether `apply` has anything to do.
    pub fn has_work(&self) -> bool {
        has_work(self.outline(), self.unfinished.as_ref())
    }

    /// Returns the plan without the manifests that summaries do not use.
    pub fn outline(&self) -> &Plan {
        self.plan.outline()
    }

    /// Returns the plan's outline for the Markdown and HTML renderers.
    pub fn for_document(&self) -> PlanFile {
        self.to_saved(self.outline().clone())
    }

    fn to_saved(&self, plan: Plan) -> PlanFile {
        let stored = StoredPlan {
            stack: self.loaded.text.clone(),
            intent: self.intent.clone(),
            plan,
            unfinished: self.unfinished.clone(),
            last_run: self.last_run,
        };
        new_saved_plan(self.loaded.file.clone(), Content::Plan(Box::new(stored)), self.made_at)
    }
}

fn new_saved_plan(file: String, content: Content, made_at: Timestamp) -> PlanFile {
    PlanFile { tool_version: env!("CARGO_PKG_VERSION").to_owned(), made_at, file, content }
}

/// Why a file has no plan.
pub enum PlanError {
    /// The stack file, recording or snapshot is unusable. Holds the JSON diagnostics of the error, which has already
    /// been printed.
    File(Vec<Value>),
    /// A request to the API server failed.
    Cluster(kubernetes::Error),
}

impl PlanError {
    /// Returns a one-line reason for the summary table.
    pub fn reason(&self) -> Message {
        match self {
            PlanError::File(_) => message!("the file cannot be used; see above"),
            PlanError::Cluster(error) => error.message(),
        }
    }

    fn diagnostics(&self) -> Vec<Value> {
        match self {
            PlanError::File(findings) => findings.clone(),
            PlanError::Cluster(error) => vec![no_plan_diagnostic(error.message())],
        }
    }
}

/// Builds the JSON diagnostic for a stack that could not be planned.
pub fn no_plan_diagnostic(reason: impl Into<Message>) -> Value {
    let summary = without_logins(&reason.into().text());
    json!({ "severity": "error", "code": "plan::no_plan", "summary": summary, "detail": null })
}

impl<'a> PlanOptions<'a> {
    /// Returns options for planning against the live cluster. The plan is printed as text and is not saved.
    pub fn for_live_cluster(intents: &Intents, parallelism: u16, global: &'a Global) -> Self {
        PlanOptions {
            global,
            against: None,
            format: Format::Text,
            parallelism,
            detailed_exitcode: false,
            intents: intents.clone(),
            allowances: intents.allowances(),
            destination: destination::for_preview(None, false),
            out: None,
            is_untrusted: false,
            hints: false,
            offers_token: true,
        }
    }

    /// Plans one stack file.
    pub async fn plan<'e>(
        &self,
        entry: &'e Entry,
        look: &Look<'_>,
        output: &Output,
    ) -> Result<PlanOfFile<'e>, PlanError> {
        let loaded = entry.loaded.as_ref().map_err(|findings| PlanError::File(findings.clone()))?;
        let planned = self.plan_request(entry, loaded, Request::Flags, look, output).await?;
        if !planned.outline().once.is_waiting {
            return Ok(planned);
        }
        self.plan_request(entry, loaded, Request::Table, look, output).await
    }

    async fn plan_request<'e>(
        &self,
        entry: &'e Entry,
        loaded: &'e StackFile,
        request: Request,
        look: &Look<'_>,
        output: &Output,
    ) -> Result<PlanOfFile<'e>, PlanError> {
        let restores = match request {
            Request::Flags => self.intents.restore.is_some(),
            Request::Table => loaded.checked.once.data_to_restore().is_some(),
        };
        let work = Box::pin(self.plan_stack_file(entry, loaded, request, look, output));
        if self.against.is_some() || !restores {
            return work.await;
        }
        snapshots::with_reader_pod(loaded, self.global, snapshots::Reads::Data, work).await
    }

    async fn plan_stack_file<'e>(
        &self,
        entry: &'e Entry,
        loaded: &'e StackFile,
        request: Request,
        look: &Look<'_>,
        output: &Output,
    ) -> Result<PlanOfFile<'e>, PlanError> {
        let global = if self.against.is_none() { Some(self.global) } else { None };
        let resolved = match request {
            Request::Flags => snapshots::resolve_restore(&self.intents, loaded, None, global, output).await,
            Request::Table => snapshots::resolve_table(&self.intents, loaded, None, global, output).await,
        };
        let snapshots::Resolved { mut intent, warnings, listed } = resolved.map_err(|error| {
            snapshots::report_backup_not_found(&error, output);
            PlanError::File(vec![no_plan_diagnostic(error.to_string())])
        })?;
        let commands = commands::for_stack(loaded, self.global);
        let caller = Caller {
            destination: Some(self.destination.clone()),
            chart_pvc: None,
            commands: Some(commands.clone()),
            helm_allowances: loaded.is_from_helm_template().then(|| self.allowances.clone()),
            offers_token: self.offers_token,
            warnings,
            listed_backups: listed,
        };
        let (planned, now) = match self.against {
            Some(path) => {
                let planned = recording::plan(loaded, &entry.found.below, path, &intent, caller, output);
                let planned = planned.map_err(|reason| PlanError::File(vec![no_plan_diagnostic(reason)]))?;
                (planned, output.now())
            }
            None => {
                let cluster = look.cluster_for(loaded).await.map_err(PlanError::Cluster)?;
                let cluster = if self.is_untrusted { cluster.with_snapshots_in(None) } else { cluster };
                (cluster.preview(loaded, &intent, &caller).await.map_err(PlanError::Cluster)?, cluster.now())
            }
        };
        intent.pin_key_revision(&planned.plan.resolved_intent);
        let advice = if self.format == Format::Text && !intent.is_from_table {
            planned.advice(&intent, now)
        } else {
            None
        };
        let found = planned.found(now);
        let live = &planned.observed.live;
        Ok(PlanOfFile {
            loaded,
            unfinished: unfinished(&planned.plan, live, now),
            advice: advice.map(|advice| commands.complete_advice_commands(advice, found)),
            last_run: live.journal.found().and_then(|journal| Some(journal.run.as_ref()?.started_at)),
            made_at: now,
            intent,
            plan: CompactPlan::of(planned.plan),
        })
    }

    /// Converts a plan or a planning failure for the Markdown and HTML renderers.
    pub fn for_document(&self, file: &Found, planned: &Result<PlanOfFile<'_>, PlanError>) -> PlanFile {
        match planned {
            Ok(planned) => planned.for_document(),
            Err(failed) => new_saved_plan(
                file.name(),
                Content::NoPlan(failed.diagnostics()),
                self.global.connection.clock.now(),
            ),
        }
    }

    /// Saves the plan or the planning failure if `--out` was given.
    pub fn save(
        &self,
        file: &Found,
        planned: &Result<PlanOfFile<'_>, PlanError>,
        output: &Output,
    ) -> Result<(), Exit> {
        let Some(out) = &self.out else { return Ok(()) };
        let saved = match planned {
            Ok(planned) => planned.to_saved(planned.plan.full()),
            Err(_) => self.for_document(file, planned),
        };
        plan_file::write(&out.path_for(file), &saved, output)
    }

    fn render_context<'b>(&'b self, planned: &'b PlanOfFile<'_>) -> About<'b> {
        About {
            file: &planned.loaded.file,
            permissions: &self.allowances,
            unfinished: planned.unfinished.as_ref(),
        }
    }

    /// Renders a plan as text, followed by any advice. Leaves out `shared_warnings`.
    pub fn render_text(
        &self,
        file: &Found,
        planned: &PlanOfFile<'_>,
        shared_warnings: &[&Warning],
        style: Style,
    ) -> String {
        let target = commands::target(planned.loaded, self.global);
        // A move reaches its source through the environment, so it has to be applied inside the same `connect`.
        let connect = if planned.intent.restore == Some(Restore::Moved) {
            commands::enclosing_connect()
        } else {
            Vec::new()
        };
        let for_apply = |target: Target| Target { connect: connect.clone(), ..target };
        let saved = self
            .out
            .as_ref()
            .map(|out| for_apply(commands::target_of_file(&out.path_for(file), self.global)));
        let stack_file = for_apply(target.clone());
        let whole_digest = !io::stdout().is_terminal();
        let flags = planned.intent.flags();
        let hint = match &saved {
            Some(saved) => Hint::Saved { target: saved },
            None => Hint::File { whole_digest, target: &stack_file, flags: &flags },
        };
        let hint = (self.hints && !planned.loaded.is_from_helm_template()).then_some(hint);
        let view =
            View { hint, shared_warnings, ..View::new(self.render_context(planned), self.global.verbose) };
        let advice = planned.advice.as_ref().map(|advice| render::advice(advice, &target, style));
        let plan = planned.plan.full();
        let mut text = render::plan(&plan, view, style);
        if planned.loaded.is_from_helm_template()
            && let Some(flag) = helm::helm_approval_flag(&planned.loaded.text, &plan)
        {
            text += &message!("{how}\n  {flag}\n", how = helm::HOW_TO_EXPECT, flag).text();
        }
        text + &advice.unwrap_or_default()
    }

    /// Renders the plan and the stack file's warnings as JSON. If planning failed, renders the errors instead.
    pub fn json(&self, file: &Found, planned: &Result<PlanOfFile<'_>, PlanError>) -> Value {
        match planned {
            Ok(planned) => {
                let StackFile { text, checked, .. } = planned.loaded;
                document::json(
                    &planned.plan.full(),
                    self.render_context(planned),
                    text,
                    checked,
                    planned.made_at,
                )
            }
            Err(failed) => render::json_without_plan(&file.name(), &failed.diagnostics()),
        }
    }

    /// Returns the exit code for one file's result.
    pub fn exit_code(&self, planned: &Result<PlanOfFile<'_>, PlanError>) -> Exit {
        match planned {
            Ok(planned) => {
                let if_applicable =
                    if self.detailed_exitcode && planned.has_work() { Exit::Changes } else { Exit::Success };
                exit_code_for_plan(planned.outline(), &self.allowances, if_applicable)
            }
            Err(_) => Exit::Error,
        }
    }
}
