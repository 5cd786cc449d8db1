//! What a step of GitHub Actions leaves behind: its summary and its outputs.
//!
//! A summary above a mebibyte is dropped whole, so it is cut below it, counted
//! in bytes with what an earlier command of the step wrote. An output is one
//! line: nothing here has more, and what might is left out.
//! <https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands>

use std::{
    fs::OpenOptions,
    io::{self, Write},
    path::Path,
};

use crate::{
    cli::{commands::plan, exit::Exit},
    output::{plan_file::Saved, render::Limit},
    plan::{Counts, Plan},
    report::Allowances,
};

/// Appends a text to the summary, cut to the space that is left.
pub fn summary(path: &Path, text: impl Fn(Limit) -> String) -> io::Result<()> {
    let there = std::fs::metadata(path).map_or(0, |file| file.len());
    let there = usize::try_from(there).unwrap_or(usize::MAX);
    let limit = Limit { most: Limit::STEP_SUMMARY.most.saturating_sub(there), ..Limit::STEP_SUMMARY };
    let text = text(limit);
    if !limit.holds(&text) {
        return Err(io::Error::other("it is full"));
    }
    append(path, &format!("{text}\n"))
}

/// Appends the outputs.
pub fn outputs(path: &Path, plans: &[Saved], url: Option<&str>) -> io::Result<()> {
    let made = || plans.iter().filter_map(Saved::made).map(|made| &made.plan);
    let counts: Vec<Counts> = made().map(Plan::counts).collect();
    let all = |number: fn(&Counts) -> usize| counts.iter().map(number).sum::<usize>().to_string();
    let data_loss: usize = made().map(|plan| plan.needs().data_loss.len()).sum();
    let digest = match plans {
        [only] => only.made().and_then(|made| made.plan.digest.clone()).map(|digest| digest.0),
        _ => None,
    };
    let lines = [
        ("changes", made().any(|plan| !plan.is_empty()).to_string()),
        ("creates", all(|one| one.create)),
        ("updates", all(|one| one.change + one.recreate + one.release)),
        ("deletes", all(|one| one.delete)),
        ("data_loss", data_loss.to_string()),
        ("plan_digest", digest.unwrap_or_default()),
        ("exit_code", exit(plans).code().to_string()),
        ("comment_url", url.unwrap_or_default().to_owned()),
    ];
    let plain = |text: &str| text.chars().all(|c| !c.is_control());
    let shown = lines.iter().filter(|(_, value)| plain(value));
    append(path, &shown.map(|(name, value)| format!("{name}={value}\n")).collect::<String>())
}

/// The worst of what `plan --detailed-exitcode` would end with, given no
/// allowance.
fn exit(plans: &[Saved]) -> Exit {
    let one = |saved: &Saved| match saved.made() {
        Some(made) => plan::exit(
            &made.plan,
            &Allowances::default(),
            plan::has_work(&made.plan, made.unfinished.as_ref()),
        ),
        None => Exit::Error,
    };
    plans.iter().map(one).fold(Exit::Success, Exit::worse)
}

fn append(path: &Path, text: &str) -> io::Result<()> {
    OpenOptions::new().create(true).append(true).open(path)?.write_all(text.as_bytes())
}
