//! Renders what fills a database.
//!
//! Keys are untrusted. Each one is escaped and quoted as one shell word, so it can be pasted after `--prefix`. A key
//! never contains a plain space, so it cannot be mistaken for a label such as `(3 more prefixes)`.

use super::style::{Style, bytes, quoted};
use crate::value::{
    command::{Command, Target},
    key::Key,
    usage::{Entry, OtherPrefixes, Totals, Usage},
};

/// A longer key is cut off in a table.
const MAX_NAME_BYTES: usize = 200;
const HEADINGS: [&str; 5] = ["SIZE", "KEYS", "LIVE", "OLD REVISIONS", "OLD"];

/// A line of a table.
struct Row {
    totals: Totals,
    label: String,
}

/// Renders the tables of prefixes and keys. `target` names the stack in suggested commands.
pub fn usage(usage: &Usage, member: &str, target: &Target, style: Style) -> String {
    let parts = [
        style.bold(member),
        format!("revision {}", usage.revision),
        format!("database file {}", bytes(usage.database_bytes)),
    ];
    let heading = style.join(2, &parts);
    if usage.total.is_empty() {
        return format!("{heading}\n\nThere are no keys or old revisions{}.\n", under(&usage.prefix));
    }
    let prefixes = table(&prefix_rows(usage), "PREFIX", style);
    let keys = table(&Vec::from_iter(usage.largest_keys.iter().map(entry_row)), "LARGEST KEYS", style);
    format!("{heading}\n\n{prefixes}\n{keys}\n{}", next_steps(usage, target, style))
}

fn prefix_rows(usage: &Usage) -> Vec<Row> {
    let mut rows: Vec<Row> = usage.prefixes.iter().map(entry_row).collect();
    if !usage.without_separator.is_empty() {
        let totals = usage.without_separator;
        let position = rows.partition_point(|row| row.totals.bytes() >= totals.bytes());
        rows.insert(position, Row { totals, label: "(keys with no further /)".to_owned() });
    }
    let OtherPrefixes { count, totals } = usage.other_prefixes;
    if count > 0 {
        let noun = if count == 1 { "prefix" } else { "prefixes" };
        rows.push(Row { totals, label: format!("({count} more {noun})") });
    }
    rows.push(Row { totals: usage.total, label: format!("(in total{})", under(&usage.prefix)) });
    rows
}

fn entry_row(Entry { name, totals }: &Entry) -> Row {
    let label = if name.0.len() > MAX_NAME_BYTES {
        let start = Key(name.0[..MAX_NAME_BYTES].to_vec());
        format!("{} (and {} more bytes)", shell_word(&start), name.0.len() - MAX_NAME_BYTES)
    } else {
        shell_word(name)
    };
    Row { totals: *totals, label }
}

/// Puts the label last, as `du` does, so that a long key does not push the numbers out of line.
fn table(rows: &[Row], label_heading: &str, style: Style) -> String {
    let numbers: Vec<[String; 5]> = rows.iter().map(|row| format_totals(row.totals)).collect();
    let width = |column: usize| {
        numbers.iter().map(|cells| cells[column].len()).fold(HEADINGS[column].len(), usize::max)
    };
    let widths: [usize; 5] = std::array::from_fn(width);
    let line = |cells: &[String; 5], label: &str| {
        let aligned = cells.iter().zip(widths).map(|(cell, width)| format!("{cell:>width$}  "));
        aligned.collect::<String>() + label
    };
    let heading = style.bold(&line(&HEADINGS.map(str::to_owned), label_heading));
    let lines = numbers.iter().zip(rows).map(|(cells, row)| line(cells, &row.label) + "\n");
    format!("{heading}\n{}", lines.collect::<String>())
}

fn format_totals(totals: Totals) -> [String; 5] {
    let Totals { keys, live_bytes, old_revisions, old_bytes } = totals;
    [bytes(totals.bytes()), keys.to_string(), bytes(live_bytes), old_revisions.to_string(), bytes(old_bytes)]
}

fn next_steps(usage: &Usage, target: &Target, style: Style) -> String {
    let mut text =
        style.line("", 0, "Sizes count keys and values. The file also holds etcd's overhead and free space.");
    if let Some(largest) = usage.prefixes.first().filter(|entry| entry.name.0.len() <= MAX_NAME_BYTES) {
        let command = Command::tool("usage").arg("--prefix").arg(&largest.name).with_target(target);
        text += &format!("To look inside the largest prefix:  {}\n", command.line());
    }
    if usage.total.old_bytes > usage.total.live_bytes {
        let command = Command::tool("plan").arg("--maintain").with_target(target);
        text += &format!("To plan deleting the old revisions of all keys:  {}\n", command.line());
    }
    text
}

fn under(prefix: &Key) -> String {
    if prefix.0.is_empty() { String::new() } else { format!(" under {}", shell_word(prefix)) }
}

fn shell_word(key: &Key) -> String {
    quoted(&key.to_string())
}

#[cfg(test)]
mod tests {
    use super::{super::style::PLAIN, *};
    use crate::value::{
        shell,
        usage::{Scope, Tally},
    };

    fn render(prefix: &str, keys: &[(&[u8], Totals)]) -> String {
        let mut tally = Tally::new(Scope { prefix: Key(prefix.into()), max_prefixes: 2, max_keys: 2 });
        keys.iter().for_each(|(key, totals)| tally.add(key, *totals));
        usage(&tally.finish(256 << 20, 4711), "orders-1", &Target::file("orders.toml"), PLAIN)
    }

    fn totals(live_bytes: u64, old_revisions: u64) -> Totals {
        Totals { keys: 1, live_bytes, old_revisions, old_bytes: old_revisions * live_bytes }
    }

    #[test]
    fn prefixes_and_keys_are_listed_largest_first() {
        let keys: [(&[u8], Totals); 5] = [
            (b"/a/1", totals(10, 0)),
            (b"/jobs/1", totals(1 << 20, 199)),
            (b"/jobs/2", totals(1 << 20, 0)),
            (b"/web/1", totals(2048, 1)),
            (b"leader", totals(100, 999)),
        ];
        let expected = "\
orders-1  ·  revision 4711  ·  database file 256 MiB

   SIZE  KEYS   LIVE  OLD REVISIONS      OLD  PREFIX
201 MiB     2  2 MiB            199  199 MiB  /jobs/
 98 KiB     1  100 B            999   98 KiB  (keys with no further /)
  4 KiB     1  2 KiB              1    2 KiB  /web/
   10 B     1   10 B              0      0 B  (1 more prefix)
201 MiB     5  2 MiB           1199  199 MiB  (in total)

   SIZE  KEYS   LIVE  OLD REVISIONS      OLD  LARGEST KEYS
200 MiB     1  1 MiB            199  199 MiB  /jobs/1
  1 MiB     1  1 MiB              0      0 B  /jobs/2

Sizes count keys and values. The file also holds etcd's overhead and free space.
To look inside the largest prefix:  etcdctl-stack usage orders.toml --prefix /jobs/
To plan deleting the old revisions of all keys:  etcdctl-stack plan orders.toml --maintain
";
        assert_eq!(render("", &keys), expected);
    }

    #[test]
    fn prefix_without_keys_is_reported_as_empty() {
        assert!(render("a b", &[]).ends_with("\n\nThere are no keys or old revisions under 'a\\x20b'.\n"));
    }

    #[test]
    fn hostile_prefix_is_one_shell_word_that_selects_the_same_bytes() {
        let hostile: [&[u8]; 6] = [
            b"`kubectl delete ns a`/",
            b"$(reboot);'\"/",
            b"\x1b[2J\r\n\0\xff\\x41/",
            "\u{202e}\u{3164}é/".as_bytes(),
            b"(in total)/",
            b"--json/",
        ];
        for prefix in hostile {
            let text = render("", &[(prefix, totals(1, 0))]);
            assert!(text.lines().all(|line| shell::plain(line) == line && !line.contains('`')), "{text}");
            let (_, pasted) = text.trim_end().rsplit_once(" --prefix ").unwrap();
            let words = shell::split(pasted).unwrap();
            assert_eq!(Vec::from_iter(words.iter().map(|word| word.parse())), [Ok(Key(prefix.to_vec()))]);
            assert!(text.contains(&format!("  {pasted}\n")), "{text}");
        }
    }

    #[test]
    fn very_long_key_is_cut_off() {
        let text = render("", &[(&[b'k'; 5000], totals(5000, 0))]);
        assert!(text.contains(&format!("  {} (and 4800 more bytes)\n", "k".repeat(200))), "{text}");
    }
}
