//! Which keys of a table a chart knows, in any of its releases.

use serde_json::Value;

use super::{
    CHARTS, Chart,
    switched_off::is_switch,
    values::{at, holds_anchors, is_empty, is_within, leaves},
};

/// The values that a chart has.
pub struct Known<'c> {
    /// The chart.
    pub chart: &'c Chart,
    /// Their paths. Each includes everything below it.
    paths: Vec<String>,
}

/// The keys of a table. Those that are empty, and those that any chart may have, are left out.
pub struct Keys<'v> {
    /// Those that the chart has.
    pub known: Vec<&'v str>,
    /// The others.
    pub unknown: Vec<&'v str>,
}

impl Keys<'_> {
    /// Whether at least half of them are known.
    pub fn are_mostly_known(&self) -> bool {
        self.known.len() >= self.unknown.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.known.is_empty() && self.unknown.is_empty()
    }
}

impl<'c> Known<'c> {
    /// Collects the values from the tables of a chart.
    pub fn of(chart: &'c Chart) -> Self {
        let named = (chart.keys.iter().map(|(path, ..)| path))
            .chain(chart.no_place.iter().flat_map(|(paths, _)| *paths))
            .chain(chart.renamed.iter().map(|(older, _)| older))
            .chain(chart.retired);
        let paths = named.map(|path| (*path).to_owned()).chain(chart.default_values().paths());
        Self { chart, paths: paths.collect() }
    }

    /// Sorts the keys of a table.
    pub fn keys<'v>(&self, table: &'v Value) -> Keys<'v> {
        let says_something = |(name, value): &(&String, &Value)| {
            !is_empty(value) && !holds_anchors(name) && *name != "global" && !is_switch(name, value)
        };
        let names = table.as_object().into_iter().flatten().filter(says_something);
        let (known, unknown) = names.map(|(name, _)| name.as_str()).partition(|name| self.has(table, name));
        Keys { known, unknown }
    }

    /// Whether a table has a value that a stack can take over, or no key that the chart lacks. Otherwise nothing
    /// shows that it is the chart's, and the result would be the chart's defaults.
    pub fn has_evidence(&self, table: &Value) -> bool {
        let keys = self.keys(table);
        let is_dropped = |leaf: &str| {
            self.chart.no_place.iter().flat_map(|(paths, _)| *paths).any(|path| is_within(leaf, path))
        };
        let is_carried = |leaf: String| {
            self.chart.keys.iter().any(|(path, ..)| is_within(&leaf, path))
                || !is_dropped(&leaf) && self.paths.iter().any(|path| is_within(&leaf, path))
        };
        // Every chart has these.
        let telling = keys
            .known
            .iter()
            .filter(|name| keys.known.len() >= keys.unknown.len() || !["resources", "image"].contains(name));
        keys.unknown.is_empty()
            || self.is_marked(table)
            || telling.flat_map(|name| leaves(name, &table[name])).any(is_carried)
    }

    /// Whether the chart has a key of a table, or anything below that key.
    pub fn has(&self, table: &Value, name: &str) -> bool {
        // A parent keeps the chart's values under this name, so it takes more to call it our own.
        if name == "etcd" {
            return self.has_only_retired(table, name) && (self.is_marked(table) || self.is_older(table));
        }
        let is_known =
            |leaf: &String| self.paths.iter().any(|path| is_within(leaf, path) || is_within(path, leaf));
        !name.contains('.') && leaves(name, &table[name]).iter().any(is_known)
    }

    /// Whether all that is below a key could be values of an older release.
    pub fn has_only_retired(&self, table: &Value, name: &str) -> bool {
        leaves(name, &table[name]).iter().all(|leaf| self.chart.retired.contains(&leaf.as_str()))
    }

    /// Whether a table has values that only a chart for etcd would have.
    pub fn is_marked(&self, table: &Value) -> bool {
        self.chart.marks.iter().any(|path| at(table, path).is_some())
            || self.has_members(table) && image(table).is_some_and(|image| image.contains("etcd"))
    }

    /// Whether a table says how many members there are.
    pub fn has_members(&self, table: &Value) -> bool {
        members(self.chart).any(|path| at(table, path).is_some()) || self.is_older(table)
    }

    /// Whether it says so in the words of an older release.
    fn is_older(&self, table: &Value) -> bool {
        let mut older =
            self.chart.renamed.iter().filter(|(_, newer)| members(self.chart).any(|path| path == *newer));
        older.any(|(path, _)| at(table, path).is_some())
    }

    /// Returns the key with which a table sets that number, if only other charts have it.
    pub fn other_count(&self, table: &Value) -> Option<&'static str> {
        let mut all = CHARTS.into_iter().flat_map(members);
        all.find(|path| at(table, path).is_some()).filter(|_| !self.has_members(table))
    }

    /// The same further down, in a table that the chart has hardly any keys of.
    pub fn nested_count(&self, table: &Value) -> Option<String> {
        let keys = self.keys(table);
        let is_count = |leaf: &String| {
            CHARTS.into_iter().flat_map(members).any(|count| leaf.ends_with(&format!(".{count}")))
        };
        // A table that has the chart's values only wraps them.
        let is_foreign = |name: &&&str| !self.has_values_below(&table[**name]);
        let nested =
            keys.unknown.iter().filter(is_foreign).flat_map(|name| leaves(name, &table[name])).find(is_count);
        nested.filter(|_| !keys.are_mostly_known() && !self.has_members(table))
    }

    fn has_values_below(&self, table: &Value) -> bool {
        let mut inner = table.as_object().into_iter().flat_map(|fields| fields.values());
        self.has_members(table) || inner.any(|value| self.has_values_below(value))
    }
}

/// What a chart calls the number of members.
fn members(chart: &Chart) -> impl Iterator<Item = &'static str> {
    chart.keys.iter().filter(|(_, key, _)| *key == "cluster.members").map(|(path, ..)| *path)
}

/// Returns the image that a table names.
pub fn image(table: &Value) -> Option<&str> {
    ["image", "image.repository", "image.image", "Image"].iter().find_map(|path| at(table, path)?.as_str())
}
