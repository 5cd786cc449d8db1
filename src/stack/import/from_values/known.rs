//! Compares a table of values with the keys that any version of a chart accepts.

use serde_json::Value;

use super::{
    CHARTS, Chart,
    switched_off::is_chart_condition,
    values::{at, is_empty, is_within, is_yaml_anchor_key, leaves},
};

/// The names that etcd charts give to the table that configures the volumes.
const STORAGE_TABLES: [&str; 3] = ["storage", "persistence", "persistentVolume"];

/// The set of values that a chart accepts.
pub struct KnownValues<'c> {
    /// The chart that accepts these values.
    pub chart: &'c Chart,
    /// The paths of the values. A path covers everything below it.
    paths: Vec<String>,
}

/// A table's keys, split by whether the chart accepts them. Omits keys that are empty or only hold YAML anchors, and
/// generic keys such as `global` and `enabled`.
pub struct Keys<'v> {
    /// The keys that the chart accepts.
    pub known: Vec<&'v str>,
    /// The keys that the chart does not accept.
    pub unknown: Vec<&'v str>,
}

impl Keys<'_> {
    /// Returns true if at least half of the keys are known.
    pub fn are_mostly_known(&self) -> bool {
        self.known.len() >= self.unknown.len()
    }

    /// Returns true if there are neither known nor unknown keys.
    pub fn is_empty(&self) -> bool {
        self.known.is_empty() && self.unknown.is_empty()
    }
}

impl<'c> KnownValues<'c> {
    /// Collects every path that the chart's definition maps, ignores or has a default for.
    pub fn of(chart: &'c Chart) -> Self {
        let named = (chart.keys.iter().map(|(path, ..)| path))
            .chain(chart.unsupported.iter().flat_map(|(paths, _)| *paths))
            .chain(chart.renamed.iter().map(|(older, _)| older))
            .chain(chart.retired);
        let paths = named.map(|path| (*path).to_owned()).chain(chart.default_values().paths());
        Self { chart, paths: paths.collect() }
    }

    /// Splits a table's keys into known and unknown ones.
    pub fn keys<'v>(&self, table: &'v Value) -> Keys<'v> {
        let is_significant = |(name, value): &(&String, &Value)| {
            !is_empty(value)
                && !is_yaml_anchor_key(name)
                && *name != "global"
                && !is_chart_condition(name, value)
        };
        let names = table.as_object().into_iter().flatten().filter(is_significant);
        let (known, unknown) =
            names.map(|(name, _)| name.as_str()).partition(|name| self.accepts_key(table, name));
        Keys { known, unknown }
    }

    /// Returns true if the table has no unknown keys, has etcd-specific values, or has a value that can be
    /// carried over. Importing any other table would only produce the chart's defaults.
    pub fn is_importable(&self, table: &Value) -> bool {
        let keys = self.keys(table);
        let is_dropped = |leaf: &str| {
            self.chart.unsupported.iter().flat_map(|(paths, _)| *paths).any(|path| is_within(leaf, path))
        };
        let is_carried = |leaf: String| {
            self.chart.keys.iter().any(|(path, ..)| is_within(&leaf, path))
                || !is_dropped(&leaf) && self.paths.iter().any(|path| is_within(&leaf, path))
        };
        // Every chart has `resources` and `image`, so they only count if at least half of the keys are known.
        let significant = keys
            .known
            .iter()
            .filter(|name| keys.are_mostly_known() || !["resources", "image"].contains(name));
        keys.unknown.is_empty()
            || self.is_etcd_specific(table)
            || significant.flat_map(|name| leaves(name, &table[name])).any(is_carried)
    }

    /// Returns true if the chart accepts the key `name` of `table`, or anything below that key.
    pub fn accepts_key(&self, table: &Value, name: &str) -> bool {
        // A key named `etcd` usually holds a subchart's values. Only accept it as the etcd chart's own key if the rest
        // of the table clearly belongs to that chart.
        if name == "etcd" {
            return self.has_only_retired_values(table, name)
                && (self.is_etcd_specific(table) || self.has_member_count_at_old_path(table));
        }
        // One chart's `storage` is a size, whereas other charts have a table with that name.
        let is_size = self.chart.keys.iter().any(|(path, key, _)| *path == name && *key == "storage.size");
        if is_size && table[name].is_object() {
            return false;
        }
        let is_known =
            |leaf: &String| self.paths.iter().any(|path| is_within(leaf, path) || is_within(path, leaf));
        !name.contains('.') && leaves(name, &table[name]).iter().any(is_known)
    }

    /// Returns true if every value below the key `name` is in the chart's `retired` list.
    pub fn has_only_retired_values(&self, table: &Value, name: &str) -> bool {
        leaves(name, &table[name]).iter().all(|leaf| self.chart.retired.contains(&leaf.as_str()))
    }

    /// Returns true if the table has an etcd-specific value, or both a member count and an etcd image.
    pub fn is_etcd_specific(&self, table: &Value) -> bool {
        self.chart.etcd_specific.iter().any(|path| at(table, path).is_some())
            || self.has_member_count(table) && image(table).is_some_and(|image| image.contains("etcd"))
    }

    /// Returns true if the table sets the member count.
    pub fn has_member_count(&self, table: &Value) -> bool {
        member_count_paths(self.chart).any(|path| at(table, path).is_some())
            || self.has_member_count_at_old_path(table)
    }

    /// Returns true if the table sets the member count at a path from an older chart version.
    fn has_member_count_at_old_path(&self, table: &Value) -> bool {
        let mut older = self
            .chart
            .renamed
            .iter()
            .filter(|(_, newer)| member_count_paths(self.chart).any(|path| path == *newer));
        older.any(|(path, _)| at(table, path).is_some())
    }

    /// If the table sets the member count only through another chart's key, returns that key.
    pub fn other_chart_count_key(&self, table: &Value) -> Option<&'static str> {
        let mut all = CHARTS.into_iter().flat_map(member_count_paths);
        let path = all.find(|path| at(table, path).is_some())?;
        if self.has_member_count(table) { None } else { Some(path) }
    }

    /// If the table configures the volumes only through another chart's table, returns that table's name. A table
    /// with `enabled: false` does not count, because it has no size or class to lose.
    pub fn other_chart_storage_key<'v>(&self, table: &'v Value) -> Option<&'v str> {
        let keys = self.keys(table);
        let is_storage = |name: &&str| STORAGE_TABLES.contains(name) && table[*name].is_object();
        if keys.known.iter().any(is_storage) {
            return None;
        }
        keys.unknown.into_iter().filter(is_storage).find(|name| table[*name]["enabled"] != false)
    }

    /// Returns the path of a member count nested under an unknown key. Only applies to tables that have
    /// mostly unknown keys and no member count of their own.
    pub fn nested_count_key(&self, table: &Value) -> Option<String> {
        let keys = self.keys(table);
        let is_count = |leaf: &String| {
            CHARTS.into_iter().flat_map(member_count_paths).any(|count| leaf.ends_with(&format!(".{count}")))
        };
        // Skip keys that merely wrap this chart's values.
        let is_foreign = |name: &&&str| !self.has_member_count_at_any_depth(&table[**name]);
        let nested =
            keys.unknown.iter().filter(is_foreign).flat_map(|name| leaves(name, &table[name])).find(is_count);
        if keys.are_mostly_known() || self.has_member_count(table) { None } else { nested }
    }

    fn has_member_count_at_any_depth(&self, table: &Value) -> bool {
        let mut inner = table.as_object().into_iter().flat_map(|fields| fields.values());
        self.has_member_count(table) || inner.any(|value| self.has_member_count_at_any_depth(value))
    }
}

fn member_count_paths(chart: &Chart) -> impl Iterator<Item = &'static str> {
    chart.keys.iter().filter(|(_, key, _)| *key == "cluster.members").map(|(path, ..)| *path)
}

/// Returns the image or repository that a table sets.
pub fn image(table: &Value) -> Option<&str> {
    ["image", "image.repository", "image.image", "Image"].iter().find_map(|path| at(table, path)?.as_str())
}
