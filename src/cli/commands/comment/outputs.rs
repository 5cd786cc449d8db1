//! Writes the summary and outputs of a GitHub Actions step.
//!
//! GitHub discards a summary larger than 1 MiB. We shorten our text to fit the space that earlier commands in the step
//! have left. Each output must be a single line, so values with control characters are omitted.
//!
//! <https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands>

use std::{
    fs::OpenOptions,
    io::{self, Write},
    path::Path,
};

use crate::{
    cli::{commands::plan, exit::Exit},
    output::{plan_file::PlanFile, render::Limit},
    plan::{Allowances, Counts},
};

/// Appends to the step summary. `text` renders the content to fit the remaining space.
pub fn append_summary(path: &Path, text: impl Fn(Limit) -> String) -> io::Result<()> {
    let used_bytes = std::fs::metadata(path).map_or(0, |file| file.len());
    let used_bytes = usize::try_from(used_bytes).unwrap_or(usize::MAX);
    let limit = Limit { most: Limit::STEP_SUMMARY.most.saturating_sub(used_bytes), ..Limit::STEP_SUMMARY };
    let text = text(limit);
    if !limit.holds(&text) {
        return Err(io::Error::other("it is full"));
    }
    append(path, &format!("{text}\n"))
}

/// Appends the step's outputs as `name=value` lines. Counts are summed over all plans.
pub fn append_outputs(path: &Path, plans: &[PlanFile], url: Option<&str>) -> io::Result<()> {
    let stored_plans = || plans.iter().filter_map(PlanFile::stored_plan).map(|stored| &stored.plan);
    let counts: Vec<Counts> = stored_plans().map(|plan| plan.counts()).collect();
    let total = |number: fn(&Counts) -> usize| counts.iter().map(number).sum::<usize>().to_string();
    let data_loss: usize = stored_plans().map(|plan| plan.grants().deleted_pvcs().len()).sum();
    let digest = match plans {
        [only] => only.stored_plan().and_then(|stored| stored.plan.digest.clone()).map(|digest| digest.0),
        _ => None,
    };
    let lines = [
        ("changes", stored_plans().any(|plan| !plan.is_empty()).to_string()),
        ("creates", total(|counts| counts.create)),
        ("updates", total(|counts| counts.change + counts.recreate + counts.release)),
        ("deletes", total(|counts| counts.delete)),
        ("data_loss", data_loss.to_string()),
        ("plan_digest", digest.unwrap_or_default()),
        ("exit_code", worst_exit(plans).code().to_string()),
        ("comment_url", url.unwrap_or_default().to_owned()),
    ];
    let is_printable = |text: &str| text.chars().all(|c| !c.is_control());
    let shown = lines.iter().filter(|(_, value)| is_printable(value));
    append(path, &shown.map(|(name, value)| format!("{name}={value}\n")).collect::<String>())
}

/// Returns the worst exit code that `plan --detailed-exitcode` would give for these plans without allowances.
fn worst_exit(plans: &[PlanFile]) -> Exit {
    let exit_of = |saved: &PlanFile| match saved.stored_plan() {
        Some(stored) => {
            let if_applicable = if stored.has_work() { Exit::Changes } else { Exit::Success };
            plan::exit_code_for_plan(&stored.plan, &Allowances::default(), if_applicable)
        }
        None => Exit::Error,
    };
    plans.iter().map(exit_of).fold(Exit::Success, Exit::worse)
}

fn append(path: &Path, text: &str) -> io::Result<()> {
    OpenOptions::new().create(true).append(true).open(path)?.write_all(text.as_bytes())
}
