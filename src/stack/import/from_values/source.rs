//! Finds etcd's values in the given files, by choosing a release and then a path within its values.

use serde_json::Value;

use super::{
    Chart, UnusableValues, ValuesChoice, ValuesFile,
    chart_version::StatedVersion,
    known::KnownValues,
    lists,
    path::ValuePath,
    place::{self, Rejection, SearchFailure},
    refusal::{self, UNREAD_VALUES_HELP, join_list},
    releases::{self, Release},
    switched_off,
    values::{Values, at, is_empty, is_within},
    yaml,
};
use crate::value::{
    message::{Message, message},
    shell,
};

/// etcd's values, and where they were found.
pub struct EtcdValues {
    /// The values that Helm would pass to the etcd chart.
    pub values: Values,
    /// A sentence that tells the user where the values were found.
    pub place: String,
    /// Whether the values were at the top level of a single plain values file.
    pub is_obvious: bool,
    /// Whether the values were nested under a key.
    pub has_parent: bool,
    /// The version of etcd's chart, if the input states it.
    pub chart_version: Option<StatedVersion>,
    /// Notes for the user, as complete sentences.
    pub notes: Vec<Message>,
}

/// Finds etcd's values. Fails if they are missing or their location is ambiguous.
pub fn find_etcd_values(
    chart: &Chart,
    files: &[ValuesFile],
    choice: &ValuesChoice,
) -> Result<EtcdValues, UnusableValues> {
    let known = KnownValues::of(chart);
    let all = releases::all(files)?;
    let releases = filter_by_name(&all, choice.resource.as_deref())?;
    let is_top = choice.path.as_deref().is_none_or(|path_argument| path_argument == ".");
    if let [only] = releases.as_slice()
        && is_top
        && let Some(error) = lists::release_list_error(&only.values)
    {
        return Err(error);
    }
    let (release, path) = match &choice.path {
        Some(path_argument) => release_with_path(&known, &releases, path_argument)?,
        None => find_etcd_release(&known, &releases)?,
    };
    let table =
        yaml::parse_embedded_values(path.get(&release.values).unwrap_or(&Value::Null), &path.to_string())
            .map_err(|reason| UnusableValues::new(reason, values_path_help(&known, release)))?;
    let named_chart =
        || if path.depth() == 0 { place::describe_unsupported_release(&release.chart) } else { None };
    if let Some(why) = place::other_chart_evidence(&known, &release.values, &path).or_else(named_chart) {
        let failure =
            SearchFailure::NotFound { why: Rejection::OtherEtcdChart(path, why), guesses: Vec::new() };
        return Err(refusal::search_error(&known, release, &failure, ""));
    }
    if let Some(name) = known.other_chart_storage_key(&table) {
        let why = Rejection::UnusedStorage(path, name.to_owned());
        let failure = SearchFailure::NotFound { why, guesses: Vec::new() };
        return Err(refusal::search_error(&known, release, &failure, ""));
    }
    if !known.is_importable(&table) {
        let reason = format!(
            "nothing would be carried over: {}",
            refusal::describe_unknown_keys(&known, release, &path)
        );
        return Err(UnusableValues::new(reason, values_path_help(&known, release)));
    }
    let resource = release.resource.iter().map(|resource| format!(" of {resource}")).collect::<String>();
    let (mut ignored, mut used): (Vec<String>, Vec<String>) =
        release.files.iter().cloned().partition(|file| release.has_nothing_in(file, &path));
    // If no file has values at the path, another note says so.
    if used.is_empty() {
        used.append(&mut ignored);
    }
    let in_files = join_list(used.into_iter(), "and");
    let mut notes = collect_notes(&known, release, &path, &table);
    for file in ignored {
        notes.push(message!("There are no values {place} in {file}.", place = path.describe(), file));
    }
    notes.extend(chart_version_note(chart, release, &path));
    Ok(EtcdValues {
        place: format!("The values were found {}{resource} in {in_files}.", path.describe()),
        is_obvious: files.len() == 1 && release.resource.is_none() && path.depth() == 0,
        has_parent: path.depth() > 0,
        chart_version: etcd_chart_version(release, &path).and_then(StatedVersion::parse),
        notes,
        values: subchart_values(chart, &release.values, &path, table),
    })
}

/// Returns the releases that match `--values-of`, or all releases if it was not given.
fn filter_by_name<'r>(all: &'r [Release], name: Option<&str>) -> Result<Vec<&'r Release>, UnusableValues> {
    let all: Vec<&Release> = all.iter().collect();
    let Some(name) = name else { return Ok(all) };
    let has_name = |release: &&Release| {
        release.id == name || release.id.rsplit_once(':').is_some_and(|(shared, _)| shared == name)
    };
    let found: Vec<&Release> = all.iter().copied().filter(has_name).collect();
    let reason = format!("no resource is named `{name}`");
    if !found.is_empty() {
        Ok(found)
    } else if all.iter().all(|release| release.resource.is_none()) {
        Err(UnusableValues::new(reason, "remove --values-of"))
    } else {
        Err(refusal::ambiguous_release_error(reason, &all))
    }
}

/// Parses `--values-path`, and returns the only release that has a value at that path.
fn release_with_path<'r>(
    known: &KnownValues,
    releases: &[&'r Release],
    path_argument: &str,
) -> Result<(&'r Release, ValuePath), UnusableValues> {
    let Some(path) = ValuePath::parse(path_argument) else {
        let help = "write a dot-separated path, such as `milvus.etcd`, or `.` for the top level";
        return Err(UnusableValues::new(format!("`{path_argument}` is not a path"), help));
    };
    let matching: Vec<&Release> =
        releases.iter().copied().filter(|release| path.get(&release.values).is_some()).collect();
    let missing = format!("the values have no `{path}`");
    match (matching.as_slice(), releases) {
        ([only], _) => Ok((only, path)),
        ([], [only]) => Err(UnusableValues::new(missing, values_path_help(known, only))),
        ([], _) => Err(UnusableValues::new(
            missing,
            "remove --values-path to search for etcd's values automatically",
        )),
        (several, _) => {
            let reason = format!("{} releases have values {}", several.len(), path.describe());
            Err(refusal::ambiguous_release_error(reason, several))
        }
    }
}

/// Returns advice to pass `--values-path`, suggesting the paths that a search finds. If the search finds no nested
/// values, the advice starts with the parent chart's defaults.
fn values_path_help(known: &KnownValues, release: &Release) -> Message {
    let paths = suggested_paths(known, release);
    let has_nested_values = paths.iter().any(|path| path.depth() > 0);
    let hint = if has_nested_values { Message::default() } else { refusal::suggest_parent_defaults(release) };
    message!("{hint}{last}", hint, last = refusal::values_path_help(&paths, ""))
}

fn suggested_paths(known: &KnownValues, release: &Release) -> Vec<ValuePath> {
    match place::find_values_path(known, &release.values, &release.chart) {
        Ok(place) if place.get(&release.values).is_some_and(|table| !known.is_importable(table)) => {
            Vec::new()
        }
        Ok(place) => vec![place],
        Err(SearchFailure::Ambiguous(guesses) | SearchFailure::NotFound { guesses, .. }) => guesses,
        Err(SearchFailure::SwitchedOff { place, .. }) => place.into_iter().collect(),
    }
}

/// How well a release matches the search for etcd's values, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Likelihood {
    NotFound,
    SwitchedOff,
    Found,
}

/// Returns the only release that runs etcd, and the path of etcd's values in it.
fn find_etcd_release<'r>(
    known: &KnownValues,
    releases: &[&'r Release],
) -> Result<(&'r Release, ValuePath), UnusableValues> {
    if let Some(first) = releases.first().filter(|first| first.is_other_object) {
        return Err(unrecognised_objects_error(known, first, releases));
    }
    let mut found: Vec<_> = releases
        .iter()
        .map(|release| (*release, place::find_values_path(known, &release.values, &release.chart)))
        .collect();
    let likelihood = |place: &Result<ValuePath, SearchFailure>| match place {
        Ok(_) | Err(SearchFailure::Ambiguous(_)) => Likelihood::Found,
        Err(SearchFailure::SwitchedOff { .. }) => Likelihood::SwitchedOff,
        Err(SearchFailure::NotFound { .. }) => Likelihood::NotFound,
    };
    let best = found.iter().map(|(_, place)| likelihood(place)).max().unwrap_or(Likelihood::NotFound);
    found.retain(|(_, place)| likelihood(place) == best);
    match found.as_slice() {
        [(release, Ok(_))] if is_empty(&release.values) && !release.unread.is_empty() => {
            let resource = release.resource.as_deref().unwrap_or_default();
            let reason =
                format!("{resource} has no values of its own. {}", refusal::describe_unread(release));
            Err(UnusableValues::new(reason, UNREAD_VALUES_HELP))
        }
        [(release, Ok(path))] => Ok((release, path.clone())),
        [(release, Err(failure))] => {
            let flag = format!("--values-of {} ", shell::quoted(&release.id));
            Err(refusal::search_error(known, release, failure, if releases.len() > 1 { &flag } else { "" }))
        }
        several => {
            let what = match best {
                Likelihood::NotFound => "no values that clearly belong to etcd",
                Likelihood::SwitchedOff => "etcd switched off",
                Likelihood::Found => "values for etcd",
            };
            let several: Vec<&Release> = several.iter().map(|(release, _)| *release).collect();
            Err(refusal::ambiguous_release_error(format!("{} releases have {what}", several.len()), &several))
        }
    }
}

/// Builds the error for files that only contain unrecognised objects. Such an object might hold Helm values, but the
/// user has to give their path.
fn unrecognised_objects_error(known: &KnownValues, first: &Release, all: &[&Release]) -> UnusableValues {
    let objects = join_list(all.iter().filter_map(|object| object.resource.clone()), "and");
    let help = if all.iter().any(|object| object.values["kind"] == "StatefulSet") {
        message!("to adopt a running cluster, use `--from NAMESPACE/NAME` without --chart")
    } else if all.len() == 1 {
        message!("if it holds values, {help}", help = values_path_help(known, first))
    } else {
        message!(
            "if one of these objects contains Helm values, select the object with --values-of and the path \
             of the values with --values-path"
        )
    };
    UnusableValues::new(
        format!("it has no values, HelmRelease, Application or HelmChart, only {objects}"),
        help,
    )
}

fn collect_notes(known: &KnownValues, release: &Release, path: &ValuePath, table: &Value) -> Vec<Message> {
    let mut notes = release.notes.clone();
    let keys = known.keys(table);
    if !release.unread.is_empty() {
        notes.push(format!(
            "{}. If they include etcd settings that are missing from this stack file, {UNREAD_VALUES_HELP}.",
            refusal::describe_unread(release)
        ));
    }
    if let Some(cause) = switched_off::describe_disabling_value(&release.values, path) {
        notes.push(format!("In these values, etcd is switched off: {cause}."));
    }
    let mut nested = suggested_paths(known, release);
    nested.retain(|inner| inner.parents().any(|parent| parent == *path));
    if !nested.is_empty() {
        notes.push(format!(
            "The values {} may also be etcd's, and were not carried over. To read them instead, use {}.",
            join_list(nested.iter().map(ValuePath::describe), "and"),
            refusal::suggest_path_flags(&nested, "")
        ));
    }
    if keys.is_empty() {
        notes.push("No values are set at that path, so the chart's defaults are used.".to_owned());
    } else if !keys.are_mostly_known() {
        notes.push(
            "Many keys at that path are unknown to the chart, so most settings use the chart's defaults."
                .to_owned(),
        );
    }
    let mut notes = Vec::from_iter(notes.into_iter().map(Message::from));
    if path.depth() > 0 && (!release.is_other_object || path.parents().any(|parent| parent.name() == "etcd"))
    {
        if !known.has_member_count(table) {
            notes.push(message!(
                "The number of members is not set at that path, so the default of {chart} is used.",
                chart = known.chart.name
            ));
        }
        let wrapper = path.parents().filter(|parent| parent.depth() > 0).max_by_key(ValuePath::depth);
        let nest = wrapper.map_or_default(|wrapper| format!(" {}.", refusal::nesting_help(&wrapper)));
        notes.push(message!(
            "A parent chart may have its own defaults for etcd. If those defaults are missing from this \
             stack file, {save}.{nest}",
            save = refusal::parent_defaults_help(),
            nest
        ));
    }
    notes
}

/// Returns the stated version of etcd's chart. If etcd's values are nested, the release's version is the parent chart's,
/// and says nothing about etcd's chart.
fn etcd_chart_version<'r>(release: &'r Release, path: &ValuePath) -> Option<&'r str> {
    if path.depth() == 0 { release.chart_version.as_deref() } else { None }
}

/// Points out a chart version whose defaults are not the ones that were used.
fn chart_version_note(chart: &Chart, release: &Release, path: &ValuePath) -> Option<Message> {
    let stated = etcd_chart_version(release, path)?;
    let used = chart.defaults_version?;
    (!is_within(stated.trim_start_matches(['v', '=', '~']), used)).then(|| {
        message!(
            "The chart version is `{stated}`, but this file has the defaults of version {used}. Check the \
             settings that come from a default, and set `cluster.version` to the etcd version that you run.",
            stated,
            used
        )
    })
}

/// Returns the values that a subchart receives: its own table, plus its parents' `global` values.
///
/// Only globals that the chart reads are copied, and the outermost parent wins.
fn subchart_values(chart: &Chart, tree: &Value, path: &ValuePath, mut table: Value) -> Values {
    if let Some(fields) = table.as_object_mut() {
        fields.retain(|name, value| !switched_off::is_chart_condition(name, value));
    }
    let mut values = Values::new(table);
    let globals = chart.default_values().paths();
    for parent in path.parents().filter_map(|parent| parent.get(tree)) {
        for global in globals.iter().filter(|path| path.starts_with("global.")) {
            if let Some(value) = at(parent, global) {
                values.put(global, value.clone());
            }
        }
    }
    values
}
