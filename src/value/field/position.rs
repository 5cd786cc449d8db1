//! Remembers where each item of a long list was when `managedFields` was parsed.
//!
//! A path names a list item by its keys. Searching from the start of the list for every path would take quadratic time.

use std::{cmp::Ordering, collections::BTreeMap};

use serde_json::Value;

/// A list of at most this length is searched from its start, which is faster than indexing it.
const SHORT_LIST: usize = 32;

/// The index at which the search for a list item starts. All hints are equal, so that they do not affect how paths
/// compare.
#[derive(Clone, Copy, Debug, Default)]
pub struct PositionHint(usize);

impl PositionHint {
    /// Yields every index of a list with this length, starting with those nearest to the hint. Another version of the
    /// object usually has the item at almost the same index.
    pub fn nearest_first(self, length: usize) -> impl Iterator<Item = usize> {
        let start = self.0.min(length);
        let around = move |distance| [Some(start + distance), start.checked_sub(distance + 1)];
        (0..length).flat_map(around).flatten().filter(move |index| *index < length)
    }
}

impl PartialEq for PositionHint {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for PositionHint {}

impl PartialOrd for PositionHint {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for PositionHint {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

/// Computes the hints for the items of one list.
pub struct ItemPositions<'a> {
    items: &'a [Value],
    /// The index of the first item with each JSON-encoded value of the first key. All items of a list have the same keys.
    by_first_key: Option<BTreeMap<String, usize>>,
}

impl<'a> ItemPositions<'a> {
    /// Any value other than a list counts as an empty list.
    pub fn of(list: &'a Value) -> Self {
        ItemPositions { items: list.as_array().map_or(&[], Vec::as_slice), by_first_key: None }
    }

    /// Returns the hint for the item with these keys and JSON-encoded values.
    pub fn hint_for(&mut self, keys: &BTreeMap<String, String>) -> PositionHint {
        let Some((key, value)) = keys.first_key_value().filter(|_| self.items.len() > SHORT_LIST) else {
            return PositionHint::default();
        };
        let positions = self.by_first_key.get_or_insert_with(|| {
            let mut positions = BTreeMap::new();
            for (index, item) in self.items.iter().enumerate() {
                positions.entry(item[key].to_string()).or_insert(index);
            }
            positions
        });
        PositionHint(positions.get(value).copied().unwrap_or_default())
    }
}
