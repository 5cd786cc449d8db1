//! Locates etcd's values within a release's values. They are either at the top level, or nested in a parent
//! chart's values.
//!
//! Most charts have `replicaCount`, `image` and `service`, so those keys prove nothing. A table belongs to
//! etcd if it has an etcd-specific value, or if it is named after etcd and its keys match the chart's. The
//! top level is also accepted if nothing suggests a parent chart. When in doubt, the search fails instead of
//! guessing.

use serde_json::Value;

use super::{
    known::{KnownValues, image},
    path::ValuePath,
    switched_off,
    values::{at, is_yaml_anchor_key},
};

/// Well-known etcd charts whose values cannot be imported, each after the word that identifies it in a name.
const UNSUPPORTED_CHARTS: [(&str, &str); 3] = [
    ("cloudpirates", "CloudPirates' chart"),
    ("groundhog2k", "groundhog2k's chart"),
    ("kamaji", "the chart kamaji-etcd"),
];

/// The reason why etcd's values could not be located.
pub enum SearchFailure {
    /// More than one table could hold etcd's values.
    Ambiguous(Vec<ValuePath>),
    /// The release does not run etcd, or does not use it.
    SwitchedOff {
        /// A description of the value that disables etcd.
        cause: String,
        /// The path of etcd's values, if there are any.
        place: Option<ValuePath>,
    },
    /// No table looks like etcd's values.
    NotFound {
        /// Why the most likely table was rejected.
        why: Rejection,
        /// Paths to suggest for `--values-path`.
        guesses: Vec<ValuePath>,
    },
}

/// The reason why a table was not accepted as etcd's values.
pub enum Rejection {
    /// The chart accepts few or none of the table's keys.
    MostlyUnknownKeys(ValuePath),
    /// The table belongs to a different etcd chart. The string describes the evidence.
    OtherEtcdChart(ValuePath, String),
    /// The table configures the volumes under this key, in a form that the chart does not read.
    UnusedStorage(ValuePath, String),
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
    is_chart_value: bool,
}

/// Returns the path of etcd's values. `chart` is the name, path or URL of the release's chart, and may be
/// empty.
pub fn find_values_path(known: &KnownValues, tree: &Value, chart: &str) -> Result<ValuePath, SearchFailure> {
    let found = most_likely_path(known, tree, chart);
    let places = match &found {
        Ok(path) => std::slice::from_ref(path),
        Err(SearchFailure::Ambiguous(places) | SearchFailure::NotFound { guesses: places, .. }) => places,
        Err(SearchFailure::SwitchedOff { .. }) => &[],
    };
    let others = places.iter().map(|path| Some((path.clone(), other_chart_evidence(known, tree, path)?)));
    match others.collect::<Option<Vec<_>>>().and_then(|all| all.into_iter().next()) {
        Some((path, why)) => {
            Err(SearchFailure::NotFound { why: Rejection::OtherEtcdChart(path, why), guesses: Vec::new() })
        }
        None => found.map_err(|mut failure| {
            if let SearchFailure::NotFound { guesses, .. } = &mut failure {
                // Users copy a suggestion without checking it, so only suggest paths that match well.
                let fits = |table: &Value| {
                    known.is_importable(table)
                        && known.other_chart_storage_key(table).is_none()
                        && (known.has_member_count(table) || known.keys(table).are_mostly_known())
                };
                guesses.retain(|path| {
                    path.get(tree).is_some_and(fits) && other_chart_evidence(known, tree, path).is_none()
                });
            }
            failure
        }),
    }
}

/// Describes the evidence that the table at `path`, or a table around it, belongs to a different etcd chart.
/// Returns `None` if there is no such evidence.
pub fn other_chart_evidence(known: &KnownValues, tree: &Value, path: &ValuePath) -> Option<String> {
    let mut sections = [path.clone()].into_iter().chain(path.parents());
    if let Some(chart) = sections.find_map(|section| unsupported_chart(section.name())) {
        return Some(format!("the section {} is named after {chart}", path.describe()));
    }
    let enclosing = path.parents().filter(|parent| {
        parent.get(tree).is_some_and(|table| {
            known.is_etcd_specific(table)
                || is_etcd_name(parent.name()) && other_chart_count_key(known, parent, table).is_some()
        })
    });
    [path.clone()].into_iter().chain(enclosing).find_map(|path| {
        let table = path.get(tree)?;
        let place = path.describe();
        let chart = known.chart.name;
        if let Some(key) = other_chart_count_key(known, &path, table) {
            return Some(format!(
                "`{key}` sets the number of members {place}, but {chart} does not use that key"
            ));
        }
        let is_etcd = known.is_etcd_specific(table)
            || (path.depth() == 0 || is_etcd_name(path.name())) && known.has_member_count(table);
        if let Some(name) = known.other_chart_storage_key(table)
            && is_etcd
        {
            return Some(describe_unused_storage(known, &path, name));
        }
        let has_options = |name: &&str| {
            !is_etcd_name(name)
                && known.is_etcd_specific(&table[*name])
                && !known.has_member_count(&table[*name])
        };
        let name = known.keys(table).unknown.into_iter().find(has_options)?;
        if !known.is_etcd_specific(table) {
            return None;
        }
        Some(format!("`{name}` has options for etcd {place}, but {chart} does not read them there"))
    })
}

/// Says which unsupported chart a release installs. `chart` is the name, path or URL of the release's chart.
pub fn describe_unsupported_release(chart: &str) -> Option<String> {
    unsupported_chart(chart).map(|chart| format!("the release installs {chart}"))
}

/// Returns the unsupported etcd chart that a key, or a chart's name, path or URL, refers to.
fn unsupported_chart(name: &str) -> Option<&'static str> {
    let lower_case = name.to_lowercase();
    let found = UNSUPPORTED_CHARTS.iter().find(|(word, _)| is_etcd_name(name) && lower_case.contains(word));
    found.map(|(_, chart)| *chart)
}

/// Explains that the chart does not read the storage table `name`, which is in the table at `path`.
pub fn describe_unused_storage(known: &KnownValues, path: &ValuePath, name: &str) -> String {
    format!(
        "`{name}` configures the volumes {}, but {} does not use its keys",
        path.describe(),
        known.chart.name
    )
}

/// If the table sets the member count through another chart's key, returns that key. Nested keys are only considered if
/// the table is named after etcd.
fn other_chart_count_key(known: &KnownValues, path: &ValuePath, table: &Value) -> Option<String> {
    let nested = || if is_etcd_name(path.name()) { known.nested_count_key(table) } else { None };
    known.other_chart_count_key(table).map(str::to_owned).or_else(nested)
}

fn most_likely_path(known: &KnownValues, tree: &Value, chart: &str) -> Result<ValuePath, SearchFailure> {
    let top = ValuePath::default();
    let sections =
        collect_sections(known, &Section { path: top.clone(), table: tree, is_chart_value: false });
    let candidates: Vec<&Section> = sections
        .iter()
        .filter(|section| section.is_named_after_etcd() || section.looks_like_etcd_values(known))
        .collect();
    if candidates.is_empty() {
        return try_top_level_as_etcd_values(known, tree, chart, &sections);
    }
    let paths = |all: &[&Section]| all.iter().map(|section| section.path.clone()).collect::<Vec<_>>();
    if may_have_etcd_values_at_top_level(known, tree, &candidates) {
        return Err(SearchFailure::Ambiguous([vec![top], paths(&candidates)].concat()));
    }
    let disabled_by = |section: &Section| switched_off::describe_disabling_value(tree, &section.path);
    let places = || candidates.iter().copied().filter(|section| section.looks_like_etcd_values(known));
    let is_wrapper = |section: &Section| places().any(|inner| section.is_wrapper_of(inner, known));
    let usable: Vec<&Section> =
        places().filter(|section| disabled_by(section).is_none() && !is_wrapper(section)).collect();
    match usable.as_slice() {
        [only] => Ok(only.path.clone()),
        [] => {
            let disabled = places()
                .chain(candidates.iter().copied())
                .find_map(|section| Some((disabled_by(section)?, section)));
            Err(match disabled {
                Some((cause, section)) => {
                    SearchFailure::SwitchedOff { cause, place: Some(section.path.clone()) }
                }
                None => SearchFailure::NotFound {
                    why: Rejection::MostlyUnknownKeys(candidates[0].path.clone()),
                    guesses: suggested_paths(known, &candidates, &sections),
                },
            })
        }
        several => Err(SearchFailure::Ambiguous(paths(several))),
    }
}

/// Returns the paths to suggest. Prefers tables inside the candidates that look like an etcd subchart under an alias.
/// If there are none, returns the candidates' own paths.
fn suggested_paths(known: &KnownValues, candidates: &[&Section], all: &[Section]) -> Vec<ValuePath> {
    let is_inside = |section: &&Section| {
        section.path.parents().any(|parent| candidates.iter().any(|candidate| candidate.path == parent))
    };
    let inside: Vec<&Section> =
        all.iter().filter(is_inside).filter(|section| section.could_be_aliased_subchart(known)).collect();
    let suggested = if inside.is_empty() { candidates } else { inside.as_slice() };
    suggested.iter().map(|section| section.path.clone()).collect()
}

/// Returns true if the top level could hold etcd's values, even though there are nested candidates.
fn may_have_etcd_values_at_top_level(known: &KnownValues, tree: &Value, candidates: &[&Section]) -> bool {
    let keys = known.keys(tree);
    let is_retired = |name: &&str| known.has_only_retired_values(tree, name);
    let may_be_older =
        candidates.len() == 1 && !keys.unknown.is_empty() && keys.unknown.iter().all(is_retired);
    !keys.known.is_empty() && keys.are_mostly_known() && (known.is_etcd_specific(tree) || may_be_older)
}

/// Accepts the top level, unless etcd is disabled or the values seem to belong to another chart.
fn try_top_level_as_etcd_values(
    known: &KnownValues,
    tree: &Value,
    chart: &str,
    sections: &[Section],
) -> Result<ValuePath, SearchFailure> {
    let top = ValuePath::default();
    let keys = known.keys(tree);
    let has_values = !keys.known.is_empty();
    if let Some(cause) = switched_off::describe_disabling_value(tree, &top) {
        let is_about_etcd = cause.to_lowercase().contains("etcd");
        if is_about_etcd || known.is_etcd_specific(tree) || chart.is_empty() || is_etcd_name(chart) {
            return Err(SearchFailure::SwitchedOff { cause, place: (!is_about_etcd).then_some(top) });
        }
    }
    let aliases: Vec<ValuePath> = sections
        .iter()
        .filter(|section| section.could_be_aliased_subchart(known))
        .map(|section| section.path.clone())
        .collect();
    let suggests_parent = |name: &&str| tree[*name].is_object() || name.to_lowercase().contains("etcd");
    let global = at(tree, "global.etcd").map(|_| "global.etcd");
    // The chart's name is not enough, because a wrapper chart is often called `etcd` too.
    let is_certain = known.is_etcd_specific(tree) || is_etcd_name(chart) && aliases.is_empty();
    let parent_key = keys.unknown.iter().copied().find(suggests_parent).or(global);
    // If etcd may be a subchart, a storage table at the top level may be the parent's.
    let storage_key = if aliases.is_empty() { known.other_chart_storage_key(tree) } else { None };
    let why = match (storage_key, parent_key) {
        _ if keys.are_mostly_known() && is_certain => return Ok(top),
        _ if !chart.is_empty() && !is_etcd_name(chart) => Rejection::OtherChart,
        (Some(name), _) => Rejection::UnusedStorage(top.clone(), name.to_owned()),
        _ if !keys.are_mostly_known() => Rejection::MostlyUnknownKeys(top.clone()),
        (None, Some(name)) => Rejection::ParentKey(name.to_owned()),
        _ if image(tree).is_some_and(|image| !image.contains("etcd")) => Rejection::OtherImage,
        _ => return Ok(top),
    };
    Err(SearchFailure::NotFound {
        why,
        guesses: aliases.into_iter().chain(has_values.then_some(top)).collect(),
    })
}

/// Collects all tables below `parent`, with its direct children first.
fn collect_sections<'v>(known: &KnownValues, parent: &Section<'v>) -> Vec<Section<'v>> {
    let table = parent.table;
    let mut outer = Vec::new();
    let mut inner = Vec::new();
    for (name, value) in table.as_object().into_iter().flatten() {
        let is_table = match name.as_str() {
            "etcd" => (value.is_object() || value.is_null()) && !known.accepts_key(table, name),
            _ => value.is_object(),
        };
        if is_table && name != "global" && !is_yaml_anchor_key(name) {
            let is_chart_value = parent.is_chart_value || known.accepts_key(table, name);
            let section = Section { path: parent.path.join(name), table: value, is_chart_value };
            inner.extend(collect_sections(known, &section));
            outer.push(section);
        }
    }
    outer.append(&mut inner);
    outer
}

impl Section<'_> {
    fn is_named_after_etcd(&self) -> bool {
        !self.is_chart_value && is_etcd_name(self.path.name())
    }

    /// Returns true if this table belongs to a chart that wraps etcd's chart, whose values are in `inner`. A wrapper may
    /// be named after etcd and have common values such as `nameOverride`, but it leaves the members to its subchart.
    fn is_wrapper_of(&self, inner: &Section<'_>, known: &KnownValues) -> bool {
        let has_only_names = || {
            known.keys(self.table).known.iter().all(|key| ["nameOverride", "fullnameOverride"].contains(key))
        };
        inner.path.parents().any(|parent| parent == self.path)
            && !known.is_etcd_specific(self.table)
            && !known.has_member_count(self.table)
            && (known.has_member_count(inner.table)
                || !known.keys(inner.table).known.is_empty() && has_only_names())
    }

    fn could_be_aliased_subchart(&self, known: &KnownValues) -> bool {
        !self.is_chart_value
            && known.has_member_count(self.table)
            && known.keys(self.table).are_mostly_known()
    }

    /// Returns true if the table looks like etcd's values. Some unknown keys are tolerated, because parent charts add
    /// their own settings to the table, such as a prefix for their etcd keys.
    fn looks_like_etcd_values(&self, known: &KnownValues) -> bool {
        let keys = known.keys(self.table);
        let fits = if keys.is_empty() {
            // At deeper levels, `etcd: {enabled: true}` is more likely an application's option.
            self.path.name() == "etcd" && self.path.depth() <= 2
        } else {
            2 * keys.known.len() >= keys.unknown.len() || known.has_member_count(self.table)
        };
        let is_etcd_specific = known.is_etcd_specific(self.table) && !is_etcd_companion(self.path.name());
        if self.is_named_after_etcd() { fits || is_etcd_specific } else { fits && is_etcd_specific }
    }
}

/// Returns true if a key, or a chart's name, path or URL, refers to etcd itself.
fn is_etcd_name(name: &str) -> bool {
    let last = name.rsplit('/').find(|part| part.to_lowercase().contains("etcd"));
    last.is_some_and(|part| !is_etcd_companion(part))
}

/// Returns true if a name refers to something that accompanies etcd, such as `etcdBackup`.
fn is_etcd_companion(name: &str) -> bool {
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
