//! Locates etcd's values within a release's values. They are either at the top level, or nested in a parent
//! chart's values.
//!
//! Most charts have `replicaCount`, `image` and `service`, so those keys prove nothing. A table belongs to
//! etcd if it has an etcd-specific value, or if it is named after etcd and its keys match the chart's. The
//! top level is also accepted if nothing suggests a parent chart. When in doubt, the search fails instead of
//! guessing.

use serde_json::Value;

use super::{
    known::{Known, image},
    path::ValuePath,
    switched_off,
    values::{at, holds_anchors},
};
use crate::value::shell;

/// The reason why etcd's values could not be located.
pub enum Doubt {
    /// More than one table could hold etcd's values.
    Several(Vec<ValuePath>),
    /// The release does not run etcd, or does not use it.
    SwitchedOff {
        /// A description of the value that disables etcd.
        cause: String,
        /// The path of etcd's values, if there are any.
        place: Option<ValuePath>,
    },
    /// No table looks like etcd's values.
    Nowhere {
        /// Why the most likely table was rejected.
        why: Why,
        /// Paths to suggest for `--values-path`.
        guesses: Vec<ValuePath>,
    },
}

/// The reason why a table was not accepted as etcd's values.
pub enum Why {
    /// The chart accepts few or none of the table's keys.
    HardlyKnown(ValuePath),
    /// The table belongs to a different etcd chart. The string describes the evidence.
    OtherEtcd(ValuePath, String),
    /// The top level was rejected because the release names a chart other than etcd.
    OtherChart,
    /// The top level was rejected because this key suggests a parent chart.
    ParentKey(String),
    /// The top level was rejected because its image is not etcd.
    OtherImage,
}

/// A table below the top level.
struct Section<'v> {
    path: ValuePath,
    table: &'v Value,
    /// Whether the table is part of one of the etcd chart's own values, as with `metrics.etcd`.
    is_own: bool,
}

/// Returns the path of etcd's values. `chart` is the name, path or URL of the release's chart, and may be
/// empty.
pub fn find(known: &Known, tree: &Value, chart: &str) -> Result<ValuePath, Doubt> {
    let found = likely(known, tree, chart);
    let places = match &found {
        Ok(path) => std::slice::from_ref(path),
        Err(Doubt::Several(places) | Doubt::Nowhere { guesses: places, .. }) => places,
        Err(Doubt::SwitchedOff { .. }) => &[],
    };
    let others = places.iter().map(|path| Some((path.clone(), other_chart(known, tree, path)?)));
    match others.collect::<Option<Vec<_>>>().and_then(|all| all.into_iter().next()) {
        Some((path, why)) => Err(Doubt::Nowhere { why: Why::OtherEtcd(path, why), guesses: Vec::new() }),
        None => found.map_err(|mut doubt| {
            if let Doubt::Nowhere { guesses, .. } = &mut doubt {
                // Users copy a suggestion without checking it, so only suggest paths that match well.
                let fits = |table: &Value| {
                    known.has_evidence(table)
                        && (known.has_members(table) || known.keys(table).are_mostly_known())
                };
                guesses.retain(|path| {
                    path.get(tree).is_some_and(fits) && other_chart(known, tree, path).is_none()
                });
            }
            doubt
        }),
    }
}

/// Describes the evidence that the table at `path`, or a table around it, belongs to a different etcd chart.
/// Returns `None` if there is no such evidence.
pub fn other_chart(known: &Known, tree: &Value, path: &ValuePath) -> Option<String> {
    let around = path.parents().filter(|parent| {
        parent.get(tree).is_some_and(|table| {
            known.is_marked(table) || names_etcd(parent.name()) && other_count(known, parent, table).is_some()
        })
    });
    [path.clone()].into_iter().chain(around).find_map(|path| {
        let (table, place, chart) = (path.get(tree)?, path.describe(), known.chart.name);
        if let Some(key) = other_count(known, &path, table) {
            return Some(format!("`{key}` sets the number of members {place}, but not in {chart}"));
        }
        let is_essential =
            |name: &&str| ["tls", "storage", "persistence"].contains(name) && table[*name].is_object();
        let is_etcd = known.is_marked(table)
            || (path.depth() == 0 || names_etcd(path.name())) && known.has_members(table);
        if let Some(name) = known.keys(table).unknown.into_iter().find(is_essential).filter(|_| is_etcd) {
            return Some(format!("`{name}` is a table {place}, but {chart} has none of its keys"));
        }
        let has_options = |name: &&str| {
            !names_etcd(name) && known.is_marked(&table[*name]) && !known.has_members(&table[*name])
        };
        let name =
            known.keys(table).unknown.into_iter().find(has_options).filter(|_| known.is_marked(table))?;
        Some(format!("{} has options of etcd {place}, but not in {chart}", shell::backquoted(name)))
    })
}

/// Returns the key that sets the member count the way a different chart does. Nested keys are only considered
/// if the table is named after etcd.
fn other_count(known: &Known, path: &ValuePath, table: &Value) -> Option<String> {
    let nested = || known.nested_count(table).filter(|_| names_etcd(path.name()));
    known.other_count(table).map(str::to_owned).or_else(nested).map(|key| shell::inert(&key))
}

fn likely(known: &Known, tree: &Value, chart: &str) -> Result<ValuePath, Doubt> {
    let top = ValuePath::default();
    let sections = sections(known, tree, &top, false);
    let hints: Vec<&Section> = sections.iter().filter(|one| one.is_named() || one.is_etcd(known)).collect();
    if hints.is_empty() {
        return top_level(known, tree, chart, &sections);
    }
    let paths = |all: &[&Section]| all.iter().map(|one| one.path.clone()).collect::<Vec<_>>();
    if could_be_top_level(known, tree, &hints) {
        return Err(Doubt::Several([vec![top], paths(&hints)].concat()));
    }
    let off = |one: &Section| switched_off::cause(tree, &one.path);
    let places = || hints.iter().copied().filter(|one| one.is_etcd(known));
    match places().filter(|one| off(one).is_none()).collect::<Vec<_>>().as_slice() {
        [only] => Ok(only.path.clone()),
        [] => Err(match places().chain(hints.iter().copied()).find_map(|one| Some((off(one)?, one))) {
            Some((cause, one)) => Doubt::SwitchedOff { cause, place: Some(one.path.clone()) },
            None => Doubt::Nowhere {
                why: Why::HardlyKnown(hints[0].path.clone()),
                guesses: fitting(known, &hints, &sections),
            },
        }),
        several => Err(Doubt::Several(paths(several))),
    }
}

/// Returns the paths to suggest: tables inside the candidates that could be an aliased etcd chart, or else
/// the candidates themselves.
fn fitting(known: &Known, hints: &[&Section], all: &[Section]) -> Vec<ValuePath> {
    let is_inside =
        |one: &&Section| one.path.parents().any(|parent| hints.iter().any(|hint| hint.path == parent));
    let inside: Vec<&Section> =
        all.iter().filter(is_inside).filter(|one| one.could_be_alias(known)).collect();
    if inside.is_empty() { hints } else { &inside }.iter().map(|one| one.path.clone()).collect()
}

/// Returns true if the top level could hold etcd's values, even though there are nested candidates.
fn could_be_top_level(known: &Known, tree: &Value, hints: &[&Section]) -> bool {
    let keys = known.keys(tree);
    let is_retired = |name: &&str| known.has_only_retired(tree, name);
    let may_be_older = hints.len() == 1 && !keys.unknown.is_empty() && keys.unknown.iter().all(is_retired);
    !keys.known.is_empty() && keys.are_mostly_known() && (known.is_marked(tree) || may_be_older)
}

/// Accepts the top level, unless etcd is disabled or the values seem to belong to another chart.
fn top_level(known: &Known, tree: &Value, chart: &str, sections: &[Section]) -> Result<ValuePath, Doubt> {
    let (top, keys) = (ValuePath::default(), known.keys(tree));
    let has_values = !keys.known.is_empty();
    if let Some(cause) = switched_off::cause(tree, &top) {
        let is_about_etcd = cause.to_lowercase().contains("etcd");
        if is_about_etcd || known.is_marked(tree) || chart.is_empty() || names_etcd(chart) {
            return Err(Doubt::SwitchedOff { cause, place: (!is_about_etcd).then_some(top) });
        }
    }
    let aliases: Vec<ValuePath> =
        sections.iter().filter(|one| one.could_be_alias(known)).map(|one| one.path.clone()).collect();
    let is_of_parent = |name: &&str| tree[*name].is_object() || name.to_lowercase().contains("etcd");
    let global = at(tree, "global.etcd").map(|_| "global.etcd");
    // The chart's name is not enough, because a wrapper chart is often called `etcd` too.
    let is_certain = known.is_marked(tree) || names_etcd(chart) && aliases.is_empty();
    let why = match keys.unknown.iter().copied().find(is_of_parent).or(global) {
        _ if keys.are_mostly_known() && is_certain => return Ok(top),
        _ if !chart.is_empty() && !names_etcd(chart) => Why::OtherChart,
        _ if !keys.are_mostly_known() => Why::HardlyKnown(top.clone()),
        Some(name) => Why::ParentKey(name.to_owned()),
        None if image(tree).is_some_and(|image| !image.contains("etcd")) => Why::OtherImage,
        None => return Ok(top),
    };
    Err(Doubt::Nowhere { why, guesses: aliases.into_iter().chain(has_values.then_some(top)).collect() })
}

/// Collects all tables below `table`, with its direct children first.
fn sections<'v>(known: &Known, table: &'v Value, path: &ValuePath, is_own: bool) -> Vec<Section<'v>> {
    let (mut outer, mut inner) = (Vec::new(), Vec::new());
    for (name, value) in table.as_object().into_iter().flatten() {
        let is_table = match name.as_str() {
            "etcd" => (value.is_object() || value.is_null()) && !known.has(table, name),
            _ => value.is_object(),
        };
        if is_table && name != "global" && !holds_anchors(name) {
            let (path, is_own) = (path.join(name), is_own || known.has(table, name));
            inner.extend(sections(known, value, &path, is_own));
            outer.push(Section { path, table: value, is_own });
        }
    }
    outer.append(&mut inner);
    outer
}

impl Section<'_> {
    fn is_named(&self) -> bool {
        !self.is_own && names_etcd(self.path.name())
    }

    fn could_be_alias(&self, known: &Known) -> bool {
        !self.is_own && known.has_members(self.table) && known.keys(self.table).are_mostly_known()
    }

    /// Returns true if the table looks like etcd's values. Some unknown keys are tolerated, because parent
    /// charts add their own, such as the key prefix that they use in etcd.
    fn is_etcd(&self, known: &Known) -> bool {
        let keys = known.keys(self.table);
        let fits = match keys.is_empty() {
            // At deeper levels, `etcd: {enabled: true}` is more likely an application's option.
            true => self.path.name() == "etcd" && self.path.depth() <= 2,
            false => 2 * keys.known.len() >= keys.unknown.len() || known.has_members(self.table),
        };
        let is_marked = known.is_marked(self.table) && !serves_etcd(self.path.name());
        if self.is_named() { fits || is_marked } else { fits && is_marked }
    }
}

/// Returns true if a key, or a chart's name, path or URL, refers to etcd itself.
fn names_etcd(name: &str) -> bool {
    let last = name.rsplit('/').find(|part| part.to_lowercase().contains("etcd"));
    last.is_some_and(|part| !serves_etcd(part))
}

/// Returns true if a name refers to something that accompanies etcd, such as `etcdBackup`.
fn serves_etcd(name: &str) -> bool {
    const WORDS: [&str; 17] = [
        "backup",
        "browser",
        "cert",
        "client",
        "dashboard",
        "defrag",
        "druid",
        "exporter",
        "external",
        "job",
        "keeper",
        "kubeetcd",
        "manager",
        "monitor",
        "operator",
        "proxy",
        "secret",
    ];
    let name = name.to_lowercase();
    name.contains("etcd") && WORDS.iter().any(|word| name.contains(word))
}
