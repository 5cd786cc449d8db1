//! Renders a diff of two long strings. Differences are highlighted, and most of the unchanged text is omitted.
//!
//! ```text
//! ~ metadata.annotations.members:
//!   - "…orders-1,orders-2"
//!   + "…orders-1,orders-3"
//! ```

use std::ops::Range;

use similar::{Algorithm, DiffTag, capture_diff_slices};
use unicode_width::UnicodeWidthStr as _;

use super::style::{Style, plain, verbatim, visible_width};

/// The characters after which a string is split for comparison.
const SEPARATORS: [char; 4] = [',', ';', ' ', '&'];

/// A piece of a string, and whether it is highlighted as a difference.
#[derive(Clone)]
struct Part {
    text: String,
    differs: bool,
}

impl Part {
    fn unchanged(text: &str) -> Self {
        Part { text: text.to_owned(), differs: false }
    }

    fn changed(text: &str) -> Self {
        Part { text: text.to_owned(), differs: true }
    }
}

/// Splits both strings into parts and marks those that differ. If either string is longer than `room`, unchanged
/// parts are only kept next to a difference.
fn diff_parts(before: &str, after: &str, room: usize) -> (Vec<Part>, Vec<Part>) {
    let split = |text| str::split_inclusive(text, SEPARATORS).collect::<Vec<&str>>();
    let old = split(before);
    let new = split(after);
    let fits = before.width().max(after.width()) <= room;
    let mut minus = Vec::new();
    let mut plus = Vec::new();
    for (tag, old_range, new_range) in diff_operations(&old, &new) {
        if tag == DiffTag::Equal {
            let is_at_end = old_range.end == old.len() && new_range.end == new.len();
            let shared = if fits {
                old[old_range].iter().copied().map(Part::unchanged).collect()
            } else {
                shorten_unchanged(&old, old_range, is_at_end)
            };
            minus.extend(shared.clone());
            plus.extend(shared);
        } else {
            minus.extend(old[old_range].iter().copied().map(Part::changed));
            plus.extend(new[new_range].iter().copied().map(Part::changed));
        }
    }
    (minus, plus)
}

/// Shortens the unchanged range `shared`. Keeps the parts that are next to a difference, and replaces the rest with
/// `…`.
fn shorten_unchanged(all: &[&str], shared: Range<usize>, is_at_end: bool) -> Vec<Part> {
    let is_at_start = shared.start == 0;
    let context_parts = usize::from(!is_at_start) + usize::from(!is_at_end);
    let keep = |index: usize| Part::unchanged(all[index]);
    if shared.len() <= context_parts {
        return shared.map(keep).collect();
    }
    let leading = (!is_at_start).then(|| keep(shared.start));
    let trailing = (!is_at_end).then(|| keep(shared.end - 1));
    leading.into_iter().chain([Part::unchanged("…")]).chain(trailing).collect()
}

/// Renders `before` above `after`, each with its label, and highlights their differences.
pub fn pair(labels: [&str; 2], before: &str, after: &str, indent: usize, style: Style) -> String {
    let (old, new) = diff_parts(before, after, style.width.saturating_sub(visible_width(labels[0])));
    let old = render_parts(labels[0], &old, |part| style.bad(part), indent, style);
    format!("{old}\n{}", render_parts(labels[1], &new, |part| style.good(part), indent, style))
}

fn render_parts(
    label: &str,
    parts: &[Part],
    paint: impl Fn(&str) -> String,
    indent: usize,
    style: Style,
) -> String {
    let mut text = label.to_owned();
    let mut column = visible_width(label);
    for Part { text: part, differs } in parts {
        let part = plain(part);
        let length = part.trim_end().width();
        if column + length > style.width && column > indent {
            text = format!("{}\n{}", text.trim_end(), " ".repeat(indent));
            column = indent;
        }
        text.push_str(&if *differs { paint(&part) } else { part.clone() });
        column += part.width();
    }
    text
}

/// Renders a line-by-line diff with one line of context.
pub fn lines(before: &str, after: &str, indent: usize, style: Style) -> String {
    let old: Vec<&str> = before.lines().collect();
    let new: Vec<&str> = after.lines().collect();
    let mut text = Vec::new();
    let mut add = |sign: &str, line: &str| {
        text.push(style.wrap(&format!("{}{sign} ", " ".repeat(indent)), indent + 4, verbatim(line)));
    };
    for (tag, old_range, new_range) in diff_operations(&old, &new) {
        if tag != DiffTag::Equal {
            old[old_range].iter().for_each(|line| add(&style.bad("-"), line));
            new[new_range].iter().for_each(|line| add(&style.good("+"), line));
            continue;
        }
        let is_at_end = old_range.end == old.len() && new_range.end == new.len();
        shorten_unchanged(&old, old_range, is_at_end).iter().for_each(|line| add(" ", &line.text));
    }
    text.join("\n")
}

fn diff_operations(old: &[&str], new: &[&str]) -> Vec<(DiffTag, Range<usize>, Range<usize>)> {
    capture_diff_slices(Algorithm::Myers, old, new).iter().map(similar::DiffOp::as_tag_tuple).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const STYLE: Style = Style { color: false, width: 80 };

    fn members(count: usize) -> String {
        let all: Vec<String> =
            (0..count).map(|ordinal| format!("orders-{ordinal}=https://orders-{ordinal}:2380")).collect();
        format!("\"{}\"", all.join(","))
    }

    #[test]
    fn a_long_list_shows_only_changed_items_and_their_neighbours() {
        let shown = pair(["- ", "+ "], &members(3), &members(4), 4, STYLE);
        let expected = "- …orders-1=https://orders-1:2380,orders-2=https://orders-2:2380\"\n\
                        + …orders-1=https://orders-1:2380,orders-2=https://orders-2:2380,\n    \
                        orders-3=https://orders-3:2380\"";
        assert_eq!(shown, expected);
        assert_eq!(pair(["- ", "+ "], "a,b", "a,c", 4, STYLE), "- a,b\n+ a,c");
    }

    #[test]
    fn a_multiline_diff_shows_changed_lines_with_one_line_of_context() {
        let before = "one\ntwo\nthree\nfour\nfive\nsix";
        let after = "one\ntwo\nthree\n4\nfive\nsix";
        assert_eq!(lines(before, after, 2, STYLE), "    …\n    three\n  - four\n  + 4\n    five\n    …");
        assert_eq!(lines("a\nb", "a\nb\nc", 0, STYLE), "  …\n  b\n+ c");
    }

    #[test]
    fn colour_marks_what_differs_and_nothing_else() {
        let text = pair(["", ""], "a, b", "a, c", 4, Style { color: true, ..STYLE });
        assert!(
            text.lines().count() == 2 && text.lines().all(|line| line.starts_with("a, \u{1b}")),
            "{text}"
        );
    }
}
