//! `backups`: the snapshots of a stack.

use std::fmt::Write as _;

use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use crate::{
    backup::snapshot::Kept,
    cli::{
        arguments::Backups,
        exit::Exit,
        files::{snapshots, stacks},
        terminal::output::Output,
    },
    output::render::{Style, count, size, when},
    stack::Cloud,
};

/// Lists the snapshots of a stack.
pub async fn backups(arguments: &Backups, output: &Output) -> Result<Exit, Exit> {
    let loaded = stacks::load(&arguments.file, output)?;
    let (all, place) =
        snapshots::all(&loaded.checked.stack, arguments.folder.snapshot_dir.as_deref(), output).await?;
    let now = output.now();
    let text =
        if arguments.json { format!("{:#}\n", json!(all)) } else { listed(&all, &place, now, output.answer) };
    let printed = output.answer(&text);
    let is_young = |one: &Kept| {
        let age =
            SignedDuration::try_from(arguments.max_age.unwrap_or_default()).unwrap_or(SignedDuration::MAX);
        one.proven_at.is_some() && now.duration_since(one.saved_at) <= age
    };
    let is_late = arguments.max_age.is_some() && !all.iter().any(is_young);
    Ok(if is_late { Exit::Changes } else { Exit::Success }.worse(printed))
}

/// A paragraph for each.
fn listed(all: &[Kept], folder: &str, now: Timestamp, style: Style) -> String {
    let parts = [style.bold(&count(all.len(), "snapshot")), folder.to_owned()];
    let mut text = format!("{}\n", style.join(2, &parts));
    for one in all {
        let proven = match one.proven_at {
            Some(at) => style.good(&format!("restore tested {}", when(at))),
            None if one.unreadable.is_some() => style.bad("cannot be read"),
            None => style.mind("no drill has tested it"),
        };
        let first = [
            style.bold(&when(one.saved_at)),
            age(now.duration_since(one.saved_at)),
            format!("revision {}", one.revision),
            size(one.bytes),
            proven,
        ];
        let path = one.path.display().to_string();
        let _infallible = writeln!(text, "\n{}\n{}", style.join(2, &first), style.wrap("  ", 4, &path));
    }
    if all.is_empty() && Cloud::of(folder).is_none() {
        let help = "Snapshots stay on the machine that saved them: look there, or choose another folder with \
                    --snapshot-dir.";
        let _infallible = writeln!(text, "\n{}", style.wrap("", 0, help));
    }
    text
}

fn age(age: SignedDuration) -> String {
    let hours = usize::try_from(age.as_hours()).unwrap_or(0);
    match hours {
        0 => "less than an hour old".to_owned(),
        1..48 => format!("{} old", count(hours, "hour")),
        _ => format!("{} old", count(hours / 24, "day")),
    }
}
