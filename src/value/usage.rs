//! Adds up what fills a database, by key prefix.
//!
//! Like a listing of one directory, the result goes one level deep. For example, below `/app/`:
//!
//! | The key | Counts towards |
//! |---|---|
//! | `/app/jobs/7/state` | the prefix `/app/jobs/` |
//! | `/app/leader` | the keys without a separator |
//! | `/web/a` | nothing |
//!
//! The keys arrive in order, so only one prefix is open at a time, and memory does not grow with their number.

use std::ops::AddAssign;

use serde::Serialize;

use super::key::Key;

const SEPARATOR: u8 = b'/';

/// The amount of data that a key or a group of keys has. A revision's size is that of its key plus its value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Totals {
    /// The number of keys that exist.
    pub keys: u64,
    /// The size of the current revisions of those keys.
    pub live_bytes: u64,
    /// The number of revisions that a compaction would delete: overwritten values, deleted values, and the deletions
    /// themselves.
    pub old_revisions: u64,
    /// The size of the old revisions.
    pub old_bytes: u64,
}

impl Totals {
    /// Returns the size of the current and the old revisions together.
    pub fn bytes(&self) -> u64 {
        self.live_bytes + self.old_bytes
    }

    /// Whether nothing was counted.
    pub fn is_empty(&self) -> bool {
        self.keys == 0 && self.old_revisions == 0
    }
}

impl AddAssign for Totals {
    fn add_assign(&mut self, other: Totals) {
        let Totals { keys, live_bytes, old_revisions, old_bytes } = other;
        self.keys += keys;
        self.live_bytes += live_bytes;
        self.old_revisions += old_revisions;
        self.old_bytes += old_bytes;
    }
}

/// A key or a prefix, with its totals.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Entry {
    /// The key or the prefix.
    pub name: Key,
    /// Its totals.
    #[serde(flatten)]
    pub totals: Totals,
}

/// The prefixes that are too small to be listed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct OtherPrefixes {
    /// How many there are.
    pub count: u64,
    /// Their totals together.
    #[serde(flatten)]
    pub totals: Totals,
}

/// What fills a database. `prefixes`, `other_prefixes` and `without_separator` add up to `total`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Usage {
    /// The size of the database file, including etcd's overhead and free space.
    pub database_bytes: u64,
    /// The newest revision in the database.
    pub revision: i64,
    /// The prefix that every counted key has. It is empty if all keys are counted.
    pub prefix: Key,
    /// The totals of all counted keys.
    pub total: Totals,
    /// The largest prefixes of the next level, largest first.
    pub prefixes: Vec<Entry>,
    /// The remaining prefixes of the next level.
    pub other_prefixes: OtherPrefixes,
    /// The totals of the keys that belong to no prefix of the next level.
    pub without_separator: Totals,
    /// The largest keys at any depth, largest first. Old revisions count, so a deleted key can be among them.
    pub largest_keys: Vec<Entry>,
}

/// Which keys to count, and how many prefixes and keys to list.
#[derive(Clone, Debug)]
pub struct Scope {
    /// Only keys with this prefix are counted.
    pub prefix: Key,
    /// The most prefixes to list.
    pub max_prefixes: usize,
    /// The most keys to list.
    pub max_keys: usize,
}

/// Builds a [`Usage`] from the totals of each key.
pub(crate) struct Tally {
    prefix: Key,
    total: Totals,
    without_separator: Totals,
    /// The prefix of the next level that is being added up.
    open_prefix: Entry,
    prefix_count: u64,
    prefixes: Largest,
    keys: Largest,
}

impl Tally {
    pub fn new(Scope { prefix, max_prefixes, max_keys }: Scope) -> Self {
        Tally {
            prefix,
            total: Totals::default(),
            without_separator: Totals::default(),
            open_prefix: Entry { name: Key::default(), totals: Totals::default() },
            prefix_count: 0,
            prefixes: Largest::new(max_prefixes),
            keys: Largest::new(max_keys),
        }
    }

    /// Adds a key that has the scope's prefix. Keys must be added once each, in ascending order.
    pub fn add(&mut self, key: &[u8], totals: Totals) {
        self.total += totals;
        self.keys.offer(key, totals);
        let Some(prefix) = next_level(key, self.prefix.0.len()) else {
            self.without_separator += totals;
            return;
        };
        if self.open_prefix.name.0 != prefix {
            self.close_prefix();
            self.open_prefix.name.0.extend_from_slice(prefix);
        }
        self.open_prefix.totals += totals;
    }

    pub fn finish(mut self, database_bytes: u64, revision: i64) -> Usage {
        self.close_prefix();
        let (prefixes, left_out) = self.prefixes.finish();
        let (largest_keys, _) = self.keys.finish();
        Usage {
            database_bytes,
            revision,
            prefix: self.prefix,
            total: self.total,
            other_prefixes: OtherPrefixes {
                count: self.prefix_count - prefixes.len() as u64,
                totals: left_out,
            },
            prefixes,
            without_separator: self.without_separator,
            largest_keys,
        }
    }

    fn close_prefix(&mut self) {
        let Entry { name: Key(name), totals } = &mut self.open_prefix;
        if !name.is_empty() {
            self.prefixes.offer(name, std::mem::take(totals));
            self.prefix_count += 1;
            name.clear();
        }
    }
}

/// Returns the start of `key` up to the next separator after its first `known` bytes.
///
/// A separator directly after those bytes does not count. Otherwise the top level of most databases would only list
/// `/`, and the level below `/app` would only list `/app/`.
fn next_level(key: &[u8], known: usize) -> Option<&[u8]> {
    let start = known + 1;
    let separator = key.get(start..)?.iter().position(|byte| *byte == SEPARATOR)?;
    Some(&key[..=start + separator])
}

/// Keeps the largest entries, largest first. Among entries of equal size, the one that was offered first wins.
struct Largest {
    capacity: usize,
    kept: Vec<Entry>,
    /// The size that an entry must exceed. It is that of the last entry that has lost its place.
    threshold: Option<u64>,
    left_out: Totals,
}

impl Largest {
    fn new(capacity: usize) -> Self {
        Largest { capacity, kept: Vec::new(), threshold: None, left_out: Totals::default() }
    }

    fn offer(&mut self, name: &[u8], totals: Totals) {
        if self.threshold.is_some_and(|threshold| totals.bytes() <= threshold) {
            self.left_out += totals;
            return;
        }
        self.kept.push(Entry { name: Key(name.to_vec()), totals });
        // Sorting in batches keeps this fast even if every entry is larger than those before it.
        if self.kept.len() > 2 * self.capacity {
            self.drop_smallest();
        }
    }

    /// Returns the largest entries, and the totals of all others.
    fn finish(mut self) -> (Vec<Entry>, Totals) {
        self.drop_smallest();
        (self.kept, self.left_out)
    }

    fn drop_smallest(&mut self) {
        self.kept.sort_by_key(|entry| std::cmp::Reverse(entry.totals.bytes()));
        for dropped in self.kept.drain(self.capacity.min(self.kept.len())..).rev() {
            self.threshold = Some(dropped.totals.bytes());
            self.left_out += dropped.totals;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn live(bytes: u64) -> Totals {
        Totals { keys: 1, live_bytes: bytes, ..Totals::default() }
    }

    fn names(entries: &[Entry]) -> Vec<String> {
        entries.iter().map(|entry| entry.name.to_string()).collect()
    }

    #[test]
    fn next_level_ends_at_a_separator_that_does_not_directly_follow_the_prefix() {
        for (prefix, key, expected) in [
            ("", "/app/jobs/7", Some("/app/")),
            ("", "app/jobs", Some("app/")),
            ("", "/app", None),
            ("", "/", None),
            ("/app", "/app/jobs/7", Some("/app/jobs/")),
            ("/app", "/apple/7", Some("/apple/")),
            ("/app/", "/app/", None),
            ("/app/", "/app///7", Some("/app///")),
        ] {
            assert_eq!(
                next_level(key.as_bytes(), prefix.len()),
                expected.map(str::as_bytes),
                "{prefix} {key}"
            );
        }
    }

    #[test]
    fn only_the_largest_are_listed_and_the_rest_still_adds_up() {
        let mut tally = Tally::new(Scope { prefix: Key::default(), max_prefixes: 3, max_keys: 2 });
        for number in 0..100 {
            tally.add(format!("{number:02}").as_bytes(), live(1));
            tally.add(format!("{number:02}/a").as_bytes(), live(number % 40));
            tally.add(format!("{number:02}/b").as_bytes(), live(1));
        }
        tally.add(b"deleted", Totals { old_revisions: 2, old_bytes: 50, ..Totals::default() });
        let usage = tally.finish(0, 0);

        assert_eq!(names(&usage.prefixes), ["39/", "79/", "38/"]);
        assert_eq!(names(&usage.largest_keys), ["deleted", "39/a"]);
        assert_eq!(usage.other_prefixes.count, 97);
        assert_eq!(
            usage.without_separator,
            Totals { keys: 100, live_bytes: 100, old_revisions: 2, old_bytes: 50 }
        );
        let mut sum = usage.without_separator;
        sum += usage.other_prefixes.totals;
        usage.prefixes.iter().for_each(|entry| sum += entry.totals);
        assert_eq!(sum, usage.total);
        assert_eq!(usage.total.keys, 300);
    }
}
