//! The live display, which appears below the regular output and is redrawn several times a second.
//!
//! The cursor stays at the start of the display. Terminals rewrap lines when they are resized, so counting lines
//! back from the end would leave stale lines behind, or erase regular output.

use std::time::Duration;

use unicode_width::UnicodeWidthStr as _;

use super::{
    event::format_duration,
    status::member_cells,
    style::{Style, escaped, padded, visible_width},
};
use crate::{report::status::MemberStatus, value::transfer::Transfer};

/// Erases the live display, so that regular output can continue in its place.
const ERASE: &str = "\r\u{1b}[K\u{1b}[J";

/// Member statuses older than this are shown with their age.
const STALE_AFTER: Duration = Duration::from_secs(5);

/// Returns the terminal output that replaces the live display with `picture`, truncated to the terminal's size. An
/// empty `picture` erases the display.
pub fn redraw(picture: &str, columns: usize, rows: usize) -> String {
    let mut lines: Vec<&str> = picture.lines().collect();
    let room = rows.max(2) - 1;
    let more = format!("… {} more lines", (lines.len() + 1).saturating_sub(room));
    if lines.len() > room {
        lines.truncate(room - 1);
        lines.push(&more);
    }
    if lines.is_empty() {
        return ERASE.to_owned();
    }
    let drawn: String =
        lines.iter().map(|line| format!("\r\u{1b}[K{}\n", truncate_line(line, columns))).collect();
    format!("{drawn}\r\u{1b}[J\u{1b}[{}A", lines.len())
}

/// Shortens a line to `columns`. A shortened line loses its colours.
fn truncate_line(line: &str, columns: usize) -> String {
    if visible_width(line) <= columns {
        return line.to_owned();
    }
    let bare = anstream::adapter::strip_str(line).to_string();
    let prefixes = bare.char_indices().map(|(end, _)| &bare[..end]);
    let kept = prefixes.take_while(|prefix| prefix.width() < columns).last().unwrap_or_default();
    format!("{}…", kept.trim_end())
}

/// Renders the current step with a spinner, the elapsed time and what the step is waiting for.
pub fn step(title: &str, waiting_for: Option<&str>, elapsed: Duration, style: Style) -> String {
    const SPINNER: [char; 8] = ['⠋', '⠙', '⠹', '⠸', '⠴', '⠦', '⠧', '⠏'];
    let spinner = SPINNER[elapsed.subsec_millis() as usize * SPINNER.len() / 1000];
    let time = format_duration(u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX));
    let waiting = waiting_for.map_or_default(|what| format!(", waiting for {what}"));
    style.line(&format!(" {spinner} "), 6, title) + &style.line("      ", 6, format!("{time}{waiting}"))
}

/// Renders a transfer with a progress bar.
pub fn transfer(transfer: &Transfer, style: Style) -> String {
    const BAR_WIDTH: usize = 20;
    let full = usize::try_from(transfer.percent()).unwrap_or(100) * BAR_WIDTH / 100;
    let bar = format!("      {}{} ", "█".repeat(full), "░".repeat(BAR_WIDTH - full));
    style.line(&bar, 6, super::transfer(transfer))
}

/// Renders one status line per member. `age` is the time since the statuses were fetched.
pub fn members(members: &[MemberStatus], age: Duration, style: Style) -> String {
    let widest = members.iter().map(|member| visible_width(&escaped(&member.name))).max().unwrap_or(0);
    let line = |member: &MemberStatus| {
        let [name, role, _, version, ..] = member_cells(member);
        let (mark, state) = match (&member.problem, member.healthy) {
            (Some(problem), _) => (style.mind("○"), escaped(problem)),
            (None, Some(true)) => (style.good("●"), format!("ok, etcd {version}")),
            (None, _) => (style.mind("○"), "does not answer".to_owned()),
        };
        format!("    {mark} {}  {role:<7}  {state}\n", padded(&name, widest))
    };
    let is_old = age > STALE_AFTER && !members.is_empty();
    let age = is_old.then(|| format!("      as of {} s ago\n", age.as_secs()));
    members.iter().map(line).chain(age).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redraw_truncates_to_the_terminal_size_and_moves_the_cursor_back() {
        assert_eq!(
            redraw("3/16 create the namespace\nfits\n3\n4\n5\n", 14, 4),
            "\r\u{1b}[K3/16 create t…\n\r\u{1b}[Kfits\n\r\u{1b}[K… 3 more lines\n\r\u{1b}[J\u{1b}[3A"
        );
    }

    #[test]
    fn redrawing_with_empty_text_only_erases_the_display() {
        assert_eq!(redraw("", 0, 0), ERASE);
    }

    #[test]
    fn wide_characters_are_truncated_by_their_columns() {
        assert_eq!(truncate_line("注文注文", 6), "注文…");
    }
}
