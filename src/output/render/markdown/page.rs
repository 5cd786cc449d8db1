//! Renders one plan as Markdown, and shortens it until it fits the length limit.

use super::{
    Links, Markdown, PlanWithStatus,
    alerts::{self, AlertStyle, MaxItems},
    changes::lines,
    escape::{code, fenced_block, truncate_chars, words},
    footer, headline,
    levels::{DiffSizes, Level, Levels, Sections, select_by_priority},
    limit::Limit,
    objects::{MAX_ROWS, row_count, table, table_row},
};
use crate::{
    output::{
        plan_file::{Content, StoredPlan},
        render::{
            cost::summarize_impact,
            foreign::{describe_kept_or_lost, non_blocking_fields},
            plan::{describe_etcd_state, has_nothing_to_report, open, resumes},
            steps::{Remark, lowest, remarks},
            style::{PLAIN, count},
            volatile::SEPARATOR,
        },
    },
    plan::{
        AccessChange, Change, Check, CheckOutcome, Ending, Foreign, Plan, Step, Verb, Warning, gives_root,
        helm::is_helm_release_file,
    },
};

/// The number of steps shown in a shortened plan.
const SHORTENED_STEP_COUNT: usize = 20;
/// The number of table rows shown in a shortened plan.
const SHORTENED_ROW_COUNT: usize = 10;

/// The inputs for rendering one plan.
pub struct Page<'a> {
    /// The plan and its status.
    pub plan_with_status: &'a PlanWithStatus<'a>,
    /// The commits and CI pages to refer to.
    pub links: &'a Links<'a>,
    /// Whether to start with a headline. False when the plan is a section in a text about several plans.
    pub headline: bool,
    /// The plan's warnings that are left out, because they are shown once for several plans.
    pub shared_warnings: &'a [&'a Warning],
}

/// Renders a single plan with its headline, or a short notice if the plan cannot be made to fit.
pub fn render_single_plan(
    plan_with_status: &PlanWithStatus<'_>,
    links: &Links<'_>,
    limit: Limit,
) -> Markdown {
    let page = Page { plan_with_status, links, headline: true, shared_warnings: &[] };
    render_to_fit(&page, limit).unwrap_or_else(|| {
        let text = "### ⛔ This plan is too long to show here\n".to_owned();
        Markdown { text, truncated: true }
    })
}

/// Renders the plan in as much detail as `limit` allows. Returns `None` if even the shortest form is too long.
pub fn render_to_fit(page: &Page<'_>, limit: Limit) -> Option<Markdown> {
    let saved = page.plan_with_status.saved;
    let changes = saved.stored_plan().map_or_default(|stored| stored.plan.changes.as_slice());
    let mut levels = Levels { changes: vec![Level::Whole; changes.len()], sections: Sections::Whole };
    let mut sizes: Option<Vec<DiffSizes>> = None;
    loop {
        let text = page.render(&levels);
        if limit.holds(&text) {
            return Some(Markdown {
                text,
                truncated: page.has_truncated_lists() || !levels.is_full_detail(),
            });
        }
        let excess = limit.length(&text) - limit.most;
        let sizes = sizes.get_or_insert_with(|| changes.iter().map(diff_sizes).collect());
        if !levels.shrink(sizes, excess) {
            return None;
        }
    }
}

fn diff_sizes(change: &Change) -> DiffSizes {
    let size = |level: Level| -> usize { lines(change, level).iter().map(|line| line.len() + 1).sum() };
    [Level::Whole, Level::Lines, Level::Paths, Level::Counted].map(size)
}

impl Page<'_> {
    /// Renders the plan at the given levels of detail.
    fn render(&self, levels: &Levels) -> String {
        let text = match &self.plan_with_status.saved.content {
            Content::NoPlan(diagnostics) => self.render_failure(diagnostics, levels),
            Content::Plan(stored)
                if self.plan_with_status.news.is_none() && has_nothing_to_report(&stored.plan) =>
            {
                self.render_no_changes(stored, levels)
            }
            Content::Plan(stored) => self.render_plan(stored, levels),
        };
        format!("{}\n", text.trim_end())
    }

    /// Returns true if a list is so long that it is truncated even at full detail.
    fn has_truncated_lists(&self) -> bool {
        let has_long_list = |plan: &Plan| {
            let access =
                plan.access.iter().map(|change| change.detail.len()).fold(plan.access.len(), usize::max);
            row_count(plan).max(access) > MAX_ROWS || plan.blocked.len() > MaxItems::ALL.0
        };
        match &self.plan_with_status.saved.content {
            Content::NoPlan(diagnostics) => diagnostics.len() > MaxItems::ALL.0,
            Content::Plan(stored) => {
                let own_warnings = stored.plan.warnings.len() - self.shared_warnings.len();
                has_long_list(&stored.plan) || own_warnings > MaxItems::ALL.0
            }
        }
    }

    fn heading(&self) -> String {
        let Page { plan_with_status, headline: shown, .. } = self;
        let symbol = headline::symbol(plan_with_status);
        let subject = headline::subject(plan_with_status.saved);
        let outcome = headline::status_and_counts(plan_with_status);
        if *shown { format!("### {symbol} {subject} — {outcome}\n\n") } else { String::new() }
    }

    fn alert_style(&self) -> AlertStyle {
        if self.headline { AlertStyle::Box } else { AlertStyle::Folded }
    }

    /// Renders the footer. When several plans are shown, the links appear only in their shared footer.
    fn footer(&self) -> String {
        let links = if self.headline { *self.links } else { Links::default() };
        footer::single_plan_footer(self.plan_with_status, &links)
    }

    fn render_failure(&self, diagnostics: &[serde_json::Value], levels: &Levels) -> String {
        let why = (levels.sections < Sections::Minimal)
            .then(|| alerts::planning_failed_alert(diagnostics, self.alert_style(), list_limit(levels)));
        [
            self.heading(),
            self.status_update(levels),
            why.unwrap_or_default(),
            self.truncation_note(levels),
            self.footer(),
        ]
        .concat()
    }

    fn render_no_changes(&self, stored: &StoredPlan, levels: &Levels) -> String {
        let plan = &stored.plan;
        let objects = count(plan.unchanged.len(), "object");
        let voters = count(plan.voters.after, "voter");
        let file = code(&self.plan_with_status.saved.file);
        let all = match plan.resolved_intent.end {
            Some(Ending::Destroy | Ending::Release) => String::new(),
            None => format!(": {objects} and {voters} match {file}"),
        };
        let about = footer::format_commits(self.links).map_or_default(|commits| format!(" ({commits})"));
        let subject = headline::subject(self.plan_with_status.saved);
        let outcome = headline::status_and_counts(self.plan_with_status);
        let line = format!("✅ {subject} — {outcome}{all}{about}\n\n");
        let warnings = (levels.sections < Sections::Minimal).then(|| self.warnings(plan, levels));
        // A Helm release may need a digest even if nothing changes.
        let instructions =
            footer::apply_instructions(&self.plan_with_status.saved.file, stored).unwrap_or_default();
        [line, warnings.unwrap_or_default(), instructions, self.truncation_note(levels)].concat()
    }

    fn render_plan(&self, stored: &StoredPlan, levels: &Levels) -> String {
        let plan = &stored.plan;
        let mut text = self.heading()
            + &self.once_table(plan, levels)
            + &self.describe_current_state(stored)
            + &self.status_update(levels);
        if levels.sections < Sections::Minimal {
            text.push_str(&self.overview(plan, levels));
            text.push_str(&collapsible_sections(plan, levels));
        }
        text.push_str(&self.truncation_note(levels));
        text.push_str(&self.footer());
        text
    }

    /// Renders what the `[once]` table requests and allows, or the table that the plan needs.
    fn once_table(&self, plan: &Plan, levels: &Levels) -> String {
        if self.plan_with_status.news.is_some() {
            return String::new();
        }
        let is_for_helm = is_helm_release_file(&self.plan_with_status.saved.file);
        let needed =
            plan.once.needed.as_ref().filter(|_| !is_for_helm && levels.sections < Sections::Minimal);
        let needed = needed.map_or_default(|needed| {
            let lines = Vec::from_iter(needed.toml.lines().map(str::to_owned));
            format!("{}\n\n{}\n\n", needed.introduction(plan), fenced_block("toml", &lines))
        });
        alerts::token_alert(plan, self.alert_style(), list_limit(levels)) + &needed
    }

    /// Renders the object table, access changes and alerts. Costs are only shown while the plan awaits approval.
    fn overview(&self, plan: &Plan, levels: &Levels) -> String {
        let rows = match levels.sections {
            Sections::NoRows | Sections::Minimal => 0,
            Sections::FewRows => SHORTENED_ROW_COUNT,
            Sections::Whole | Sections::NoChecks | Sections::FewSteps | Sections::NoSteps => MAX_ROWS,
        };
        let table = table(plan, rows);
        let costs = if self.plan_with_status.news.is_none() {
            cost_section(plan, self.alert_style())
        } else {
            String::new()
        };
        let blocked = alerts::blocked_alert(plan, self.alert_style(), list_limit(levels));
        let access = access_section(plan, rows);
        [table, access, costs, blocked, self.warnings(plan, levels)].concat()
    }

    fn warnings(&self, plan: &Plan, levels: &Levels) -> String {
        alerts::warnings_alert(plan, self.shared_warnings, self.alert_style(), list_limit(levels))
    }

    /// Describes the current state of etcd, and any interrupted run that the plan resumes.
    fn describe_current_state(&self, stored: &StoredPlan) -> String {
        let etcd = stored
            .plan
            .etcd
            .as_ref()
            .map(|etcd| words(describe_etcd_state(&stored.plan, etcd, PLAIN).join(SEPARATOR)));
        let unfinished = stored.unfinished.as_ref().map(|unfinished| {
            let (first, rest) = resumes(unfinished);
            format!("⏯️ {}", words(format!("{first}{rest}")))
        });
        etcd.into_iter().chain(unfinished).map(|line| format!("{line}\n\n")).collect()
    }

    fn status_update(&self, levels: &Levels) -> String {
        let Some(news) = &self.plan_with_status.news else { return String::new() };
        let max_items = if levels.sections < Sections::FewRows { MaxItems(40) } else { MaxItems::FEW };
        alerts::status_update(news.detail.as_deref(), &news.lines, max_items)
    }

    /// Renders a note that says what was omitted and where to find it. Empty if nothing was omitted.
    fn truncation_note(&self, levels: &Levels) -> String {
        let shrunk = levels.changes.iter().filter(|level| **level != Level::Whole).count();
        let rest = match levels.sections {
            Sections::Whole => None,
            Sections::NoChecks => Some("foreign fields and checks"),
            Sections::FewSteps => Some("foreign fields, checks and later steps"),
            Sections::NoSteps => Some("foreign fields, checks, steps and changes"),
            Sections::FewRows | Sections::NoRows | Sections::Minimal => Some("almost everything"),
        };
        let values = (shrunk > 0 && levels.sections < Sections::NoSteps)
            .then(|| format!("values of {}", count(shrunk, "object")));
        let parts: Vec<String> = values.into_iter().chain(rest.map(str::to_owned)).collect();
        let parts = match (parts.is_empty(), self.has_truncated_lists()) {
            (true, false) => return String::new(),
            (true, true) => "the ends of the longest lists".to_owned(),
            (false, _) => parts.join("; "),
        };
        format!(
            "✂️ Shortened to fit. Left out: {parts}. See {} for the rest.\n\n",
            full_plan_location(self.links)
        )
    }
}

/// Lists the changes to etcd's roles and users. If the list is truncated, grants of root access have priority.
fn access_section(plan: &Plan, max_items: usize) -> String {
    let line = |AccessChange { of, verb, detail }: &AccessChange| {
        let sign = match verb {
            Some(Verb::Create) => "➕",
            Some(Verb::Delete) => "🗑️",
            Some(_) => "✏️",
            None => "❕",
        };
        let (root, rest): (Vec<_>, Vec<_>) = detail.iter().partition(|part| gives_root(part));
        let parts =
            alerts::truncate_list(root.into_iter().chain(rest).map(words).collect(), MaxItems(max_items));
        format!("- {sign} {}: {}\n", code(&of.to_string()), parts.join(", "))
    };
    let shown = select_by_priority(&plan.access, max_items, |change| {
        change.detail.iter().any(|part| gives_root(part))
    });
    let mut lines: Vec<String> = shown.into_iter().map(line).collect();
    let more = plan.access.len() - lines.len();
    lines.extend((more > 0).then(|| format!("- and {more} more\n")));
    if lines.is_empty() { String::new() } else { format!("Access to etcd:\n\n{}\n", lines.concat()) }
}

/// Returns a phrase that tells the reader where to find the full plan.
pub fn full_plan_location(links: &Links<'_>) -> &'static str {
    match (links.plans, links.run) {
        (Some(_), _) => "the saved plan",
        (None, Some(_)) => "the output of the run",
        (None, None) => "the output of `etcdctl-stack plan`",
    }
}

/// Renders the plan's costs as an alert, or as a plain line if there is nothing to warn about.
fn cost_section(plan: &Plan, style: AlertStyle) -> String {
    let alert = alerts::cost_alert(plan, style);
    let costs = if alert.is_empty() && plan.is_applicable() {
        format!("{}\n\n", summarize_impact(plan))
    } else {
        alert
    };
    costs + &plan.rollback.map_or_default(|rollback| format!("{}.\n\n", words(rollback.describe())))
}

fn list_limit(levels: &Levels) -> MaxItems {
    if levels.sections < Sections::FewRows { MaxItems::ALL } else { MaxItems::FEW }
}

/// Renders the collapsible sections for steps, diffs, foreign fields and checks.
fn collapsible_sections(plan: &Plan, levels: &Levels) -> String {
    let steps = match levels.sections {
        Sections::Whole | Sections::NoChecks => steps_section(plan, usize::MAX),
        Sections::FewSteps => steps_section(plan, SHORTENED_STEP_COUNT),
        Sections::NoSteps | Sections::FewRows | Sections::NoRows | Sections::Minimal => String::new(),
    };
    let changes =
        if levels.sections < Sections::NoSteps { diff_section(plan, levels) } else { String::new() };
    let mut sections = vec![steps, changes];
    if levels.sections == Sections::Whole {
        sections.push(foreign_fields_section(plan));
        sections.push(checks_section(plan));
    }
    sections.concat()
}

/// Wraps the text in a `<details>` element. The caller must escape `summary`.
pub fn collapsible(summary: &str, text: &str) -> String {
    format!("<details><summary>{summary}</summary>\n\n{}\n\n</details>\n\n", text.trim_end())
}

fn steps_section(plan: &Plan, max_items: usize) -> String {
    let total = plan.steps.len();
    if total == 0 {
        return String::new();
    }
    let lowest = lowest(plan);
    let has_tallies = plan.steps.iter().any(|step| step.tally.is_some());
    let mut text = match has_tallies {
        true => "| | step | voters | quorum | can lose |\n|--:|---|--:|--:|--:|\n".to_owned(),
        false => "| | step |\n|--:|---|\n".to_owned(),
    };
    for (index, step) in plan.steps.iter().enumerate().take(max_items) {
        text.push_str(&step_row(index, step, has_tallies, lowest));
    }
    if total > max_items {
        text.push_str(&table_row(&["", &format!("and {} more", total - max_items)]));
    }
    collapsible(&format!("Steps ({total})"), &text)
}

fn step_row(index: usize, step: &Step, has_tallies: bool, lowest_index: Option<usize>) -> String {
    let remarks: Vec<String> = remarks(step, lowest_index == Some(index))
        .into_iter()
        .map(|remark| match remark {
            Remark::Lowest => " **← lowest**".to_owned(),
            Remark::Cost(cost) => format!(" *({cost})*"),
        })
        .collect();
    let number = (index + 1).to_string();
    let title = words(&step.title) + &remarks.concat();
    match step.tally {
        _ if !has_tallies => table_row(&[&number, &title]),
        None => table_row(&[&number, &title, "", "", ""]),
        Some(tally) => {
            let [voters, quorum, can_lose] =
                [tally.voters, tally.quorum, tally.can_lose].map(|n| n.to_string());
            table_row(&[&number, &title, &voters, &quorum, &can_lose])
        }
    }
}

fn diff_section(plan: &Plan, levels: &Levels) -> String {
    // Deleted objects need no diff, because the object table already describes them.
    let shown = plan.changes.iter().zip(&levels.changes).filter(|(change, _)| change.verb != Verb::Delete);
    let diffs: Vec<Vec<String>> = shown.map(|(change, level)| lines(change, *level)).collect();
    if diffs.is_empty() {
        return String::new();
    }
    let all = diffs.concat();
    let size = count(all.len(), "line");
    let objects = count(diffs.len(), "object");
    let creates = plan.changes.iter().any(|change| change.verb == Verb::Create);
    let summarized =
        if creates { "New objects are summarized: `plan -vv` shows them in full.\n\n" } else { "" };
    collapsible(
        &format!("Changes ({objects}, {size})"),
        &format!("{summarized}{}", fenced_block("diff", &all)),
    )
}

fn foreign_fields_section(plan: &Plan) -> String {
    let all: Vec<&Foreign> = non_blocking_fields(plan).collect();
    if all.is_empty() {
        return String::new();
    }
    let lines: Vec<String> = all.iter().map(|field| foreign_field_line(field)).collect();
    collapsible(&format!("Not managed by this stack ({})", all.len()), &lines.concat())
}

fn foreign_field_line(foreign: &Foreign) -> String {
    let Foreign { key, field, manager, time, .. } = foreign;
    let kept = describe_kept_or_lost(foreign, "**lost**");
    let who = crate::value::field::who(manager, None, time.as_deref());
    format!(
        "- {} {}: set by {}; {kept}\n",
        code(&key.to_string()),
        code(&truncate_chars(field, 200)),
        words(&who)
    )
}

fn checks_section(plan: &Plan) -> String {
    let checks = plan.listed_checks();
    if checks.is_empty() {
        return String::new();
    }
    let with = |outcome: CheckOutcome| checks.iter().filter(move |check| check.outcome == outcome);
    let passed_lines =
        with(CheckOutcome::Pass).map(|check: &Check| format!("- ✅ {}\n", words(&check.detail)));
    let failed_lines =
        with(CheckOutcome::Fail).map(|check: &Check| format!("- ❌ {}\n", words(&check.detail)));
    let open = open(&checks).into_iter();
    let open = open.map(|(why, names)| format!("- ❔ {}: {}\n", words(names.join(", ")), words(why)));
    let text: String = failed_lines.chain(passed_lines).chain(open).collect();
    let failed = with(CheckOutcome::Fail).count();
    let failed = if failed > 0 { format!(", {failed} failed") } else { String::new() };
    let unknown = with(CheckOutcome::Unchecked).count();
    let unknown = if unknown > 0 { format!(", {unknown} not possible") } else { String::new() };
    collapsible(&format!("Checks ({} passed{failed}{unknown})", with(CheckOutcome::Pass).count()), &text)
}
