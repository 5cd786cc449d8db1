//! Builds the error messages and advice for values that cannot be imported.

use super::{
    CHARTS, UnusableValues,
    known::KnownValues,
    path::ValuePath,
    place::{self, Rejection, SearchFailure},
    releases::Release,
};
use crate::value::{
    message::{Message, message},
    quantity::join_with_conjunction,
    shell,
};

/// Advice for values stored outside the given files. They override a parent chart's defaults, and a resource's inline
/// values override them.
pub const UNREAD_VALUES_HELP: &str =
    "save those values to a file, and pass it with --from just before the file that has this resource";

/// Advice for values that belong to a different etcd chart.
const ADOPT_HELP: &str = "to generate a stack file from the running cluster, use `--from NAMESPACE/NAME` \
    without --chart";

/// Advice on how to include a parent chart's defaults.
pub fn parent_defaults_help() -> Message {
    message!("save the defaults to a file with `helm show values`, and pass that file as the first --from")
}

/// Explains why etcd's values were not found in a release. `flags` selects that release, and is prepended to
/// each suggested `--values-path`.
pub fn search_error(
    known: &KnownValues,
    release: &Release,
    failure: &SearchFailure,
    flags: &str,
) -> UnusableValues {
    let (mut reason, mut help) = match failure {
        SearchFailure::Ambiguous(places) => (
            format!(
                "the values of etcd could be {}",
                join_list(places.iter().map(ValuePath::describe), "or")
            ),
            message!(
                "choose one with {choices}{nesting}",
                choices = suggest_path_flags(places, flags),
                nesting = find_wrapper(places)
                    .map(|wrapper| format!(". {}", nesting_help(&wrapper)))
                    .unwrap_or_default()
            ),
        ),
        SearchFailure::SwitchedOff { cause, place } => {
            let otherwise = match place {
                Some(place) => {
                    format!(
                        "add {} to read these anyway",
                        suggest_path_flags(std::slice::from_ref(place), flags)
                    )
                }
                None => "specify the path of etcd's values in this file with --values-path".to_owned(),
            };
            (
                format!("etcd is switched off: {cause}"),
                message!("use the values of the release that runs etcd, or {otherwise}", otherwise),
            )
        }
        SearchFailure::NotFound { why, guesses } => {
            let hint = match why {
                Rejection::OtherChart if release.unread.is_empty() => message!(
                    "if that chart runs etcd with its defaults, {save}. Otherwise, ",
                    save = parent_defaults_help()
                ),
                Rejection::MostlyUnknownKeys(path) => suggest_other_chart(known, release, path)
                    .unwrap_or_else(|| suggest_parent_defaults(release)),
                Rejection::OtherEtcdChart(path, _) | Rejection::UnusedStorage(path, _) => {
                    suggest_other_chart(known, release, path).unwrap_or_default()
                }
                Rejection::ParentKey(_) | Rejection::OtherImage => suggest_parent_defaults(release),
                Rejection::OtherChart => Message::default(),
            };
            let last = if matches!(why, Rejection::OtherEtcdChart(..) | Rejection::UnusedStorage(..)) {
                ADOPT_HELP.to_owned()
            } else {
                values_path_help(guesses, flags)
            };
            (describe_rejection(known, release, why), message!("{hint}{last}", hint, last))
        }
    };
    if let Some(resource) = &release.resource {
        reason = format!("in {resource}, {reason}");
    }
    if !release.unread.is_empty() {
        reason = format!("{reason}. {}", describe_unread(release));
        help = message!(
            "if the unread values configure etcd, {UNREAD_VALUES_HELP}. Otherwise, {help}",
            UNREAD_VALUES_HELP,
            help
        );
    }
    UnusableValues::new(reason, help)
}

/// Returns `gateway` if the paths include both `etcd` and `gateway.etcd`, as they do when a chart's defaults are
/// combined with the values of a chart that wraps it.
fn find_wrapper(places: &[ValuePath]) -> Option<ValuePath> {
    let is_wrapper_of = |wrapper: &ValuePath, place: &ValuePath| {
        places.iter().any(|inner| place.to_string() == format!("{wrapper}.{inner}"))
    };
    places.iter().find_map(|place| place.parents().find(|parent| is_wrapper_of(parent, place)))
}

/// Advice on how to combine a chart's defaults with the values of a chart that includes it at `wrapper`.
pub fn nesting_help(wrapper: &ValuePath) -> String {
    format!(
        "If a file has the defaults of the chart `{}`, first nest its contents {}",
        wrapper.name(),
        wrapper.describe()
    )
}

fn describe_rejection(known: &KnownValues, release: &Release, why: &Rejection) -> String {
    let chart = known.chart.name;
    match why {
        Rejection::MostlyUnknownKeys(path) => describe_unknown_keys(known, release, path),
        Rejection::OtherEtcdChart(_, why) => format!("these values are for a different etcd chart: {why}"),
        Rejection::UnusedStorage(path, name) => place::describe_unused_storage(known, path, name),
        Rejection::OtherChart => {
            // Only print the last segment, because the rest of a URL could contain a password.
            let name = release.chart.rsplit(['/', '@']).find(|part| !part.is_empty()).unwrap_or_default();
            let name = name.split('?').next().unwrap_or_default();
            format!("etcd's values were not found, and the top-level values are for the chart `{name}`")
        }
        Rejection::ParentKey(name) => {
            format!("the top-level values may belong to a parent chart: {chart} has no `{name}`")
        }
        Rejection::OtherImage => {
            "the top-level values may belong to a parent chart: they set an image other than etcd".to_owned()
        }
    }
}

/// Explains that the chart accepts few or none of the keys at `path`.
pub fn describe_unknown_keys(known: &KnownValues, release: &Release, path: &ValuePath) -> String {
    let chart = known.chart.name;
    let place = path.describe();
    let Some(keys) = path.get(&release.values).map(|table| known.keys(table)).filter(|keys| !keys.is_empty())
    else {
        return format!("there are no values {place}");
    };
    let unknown = join_list(keys.unknown.iter().map(|name| format!("`{name}`")), "or");
    let how_many = if keys.known.is_empty() { "none" } else { "hardly any" };
    let has_dots = keys.unknown.iter().any(|name| name.contains('.'));
    let dots = if has_dots {
        ". Helm does not expand dotted keys in a values file, so write nested keys"
    } else {
        ""
    };
    format!("{chart} recognises {how_many} of the keys {place}: it has no {unknown}{dots}")
}

/// Suggests another chart that accepts all keys of the table at `path`.
fn suggest_other_chart(known: &KnownValues, release: &Release, path: &ValuePath) -> Option<Message> {
    let table = path.get(&release.values)?;
    let fits = |other: &KnownValues| {
        other.chart.name != known.chart.name
            && other.keys(table).unknown.is_empty()
            && place::find_values_path(other, &release.values, &release.chart).is_ok()
    };
    let other = CHARTS.into_iter().map(KnownValues::of).find(fits)?;
    let name = other.chart.name;
    Some(message!("if the values are for a different chart, try `--chart {name}`. Otherwise, ", name))
}

/// Returns the start of the advice for a parent chart's values that do not mention etcd, where no `--values-path` can
/// work. Empty if the release has unread values, which may mention etcd, or if it is not a Helm release.
pub fn suggest_parent_defaults(release: &Release) -> Message {
    if release.is_other_object || !release.unread.is_empty() {
        return Message::default();
    }
    message!(
        "if these values are for a parent chart that runs etcd with its defaults, {save}. Otherwise, ",
        save = parent_defaults_help()
    )
}

/// Returns advice to pass `--values-path`, suggesting `guesses` if there are any.
pub fn values_path_help(guesses: &[ValuePath], flags: &str) -> String {
    match guesses {
        [] => "specify the path of etcd's values with --values-path".to_owned(),
        _ => {
            format!("specify the path of etcd's values, perhaps with {}", suggest_path_flags(guesses, flags))
        }
    }
}

/// Formats a `--values-path` for each path, as alternatives. `flags` is prepended to each.
pub fn suggest_path_flags(places: &[ValuePath], flags: &str) -> String {
    let suggestion =
        |place: &ValuePath| format!("`{flags}--values-path {}`", shell::quoted(&place.to_string()));
    join_list(places.iter().map(suggestion), "or")
}

/// Returns an error that asks the user to choose a release with `--values-of`.
pub fn ambiguous_release_error(reason: String, releases: &[&Release]) -> UnusableValues {
    let suggestion = |release: &&Release| {
        let flag = format!("`--values-of {}`", shell::quoted(&release.id));
        match &release.resource {
            Some(resource) if release.id.contains(':') => format!("{flag} ({resource})"),
            _ => flag,
        }
    };
    UnusableValues::new(
        reason,
        format!("choose one with {}", join_list(releases.iter().map(suggestion), "or")),
    )
}

/// Names the release's value sources that were not read.
pub fn describe_unread(release: &Release) -> String {
    format!("The values in {} were not read", join_list(release.unread.iter().cloned(), "and"))
}

/// Joins items as in "a, b or c". Long lists are truncated.
pub fn join_list(items: impl Iterator<Item = String>, conjunction: &str) -> String {
    const MAX_ITEMS: usize = 6;
    let mut items: Vec<String> = items.collect();
    if items.len() > MAX_ITEMS {
        let more = items.split_off(MAX_ITEMS - 1).len();
        items.push(format!("{more} others"));
    }
    join_with_conjunction(&items, conjunction)
}
