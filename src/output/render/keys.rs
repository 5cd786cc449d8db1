//! Lists the etcd keys that a restore changes. Their values are never shown.

use std::{collections::BTreeMap, fmt::Write as _};

use unicode_width::UnicodeWidthStr as _;

use super::{
    detail::Detail,
    style::{Style, bytes, count, escaped, padded},
};
use crate::{
    plan::Plan,
    value::{
        key::Key,
        key_restore::{Fate, KeyChanges},
    },
};

/// The maximum number of lines shown for each kind of change, unless `-v` is given.
const MAX_GROUPS_SHOWN: usize = 10;

/// Renders the "Keys" section. Keys are grouped by the path segment after the prefix, or listed singly with `-v`.
pub fn keys(plan: &Plan, detail: Detail, style: Style) -> String {
    let Some(changes @ KeyChanges { prefix, source, compared_with, .. }) = &plan.keys else {
        return String::new();
    };
    let title = if prefix.0.is_empty() { "Keys".to_owned() } else { format!("Keys under {prefix}") };
    let head = [style.bold(&title), source.text(), format!("compared with revision {compared_with}")];
    let mut text = format!("{}\n", style.join(2, &head));
    let groups = group_keys(changes, detail);
    let width = groups.keys().map(|(_, name)| name.width()).max().unwrap_or(0).min(48);
    for fate in [Fate::Create, Fate::Reset, Fate::Delete, Fate::Stays, Fate::Leased] {
        let (sign, suffix) = match fate {
            Fate::Create => (style.good("+"), ""),
            Fate::Reset => (style.mind("~"), ""),
            Fate::Delete => (style.bad("-"), ""),
            Fate::Stays => (style.dim("="), ", written since"),
            Fate::Leased => (style.dim("="), ", with a lease"),
        };
        let mut lines = groups.iter().filter(|((group_fate, _), _)| *group_fate == fate);
        for ((_, name), (keys, size)) in
            lines.by_ref().take(if detail > Detail::Counted { usize::MAX } else { MAX_GROUPS_SHOWN })
        {
            let size = if fate < Fate::Delete { format!(", {}", bytes(*size)) } else { String::new() };
            let _infallible =
                writeln!(text, "  {sign} {}  {}{size}{suffix}", padded(name, width), count(*keys, "key"));
        }
        let more: usize = lines.map(|(_, (keys, _))| keys).sum();
        if more > 0 {
            let _infallible =
                writeln!(text, "  {sign} and {}{suffix}; -v lists them", count(more, "more key"));
        }
    }
    text + "\n"
}

/// Groups the keys into output lines. Returns each group's number of keys and the total size of their old values.
fn group_keys(changes: &KeyChanges, detail: Detail) -> BTreeMap<(Fate, String), (usize, u64)> {
    let mut groups: BTreeMap<_, (usize, u64)> = BTreeMap::new();
    for (fate, Key(key), size) in &changes.listed {
        // Skip a slash directly after the prefix. Otherwise the prefix `/app` would give just one group, `/app/`.
        let from = changes.prefix.0.len() + 1;
        let slash = if detail == Detail::Counted {
            key.iter().skip(from).position(|byte| *byte == b'/')
        } else {
            None
        };
        let name = Key(key[..slash.map_or(key.len(), |slash| from + slash + 1)].to_vec());
        let (key_count, total_size) = groups.entry((*fate, escaped(name))).or_default();
        *key_count += 1;
        *total_size += size;
    }
    groups
}
