//! Builds the error messages and advice for values that cannot be imported.

use super::{
    CHARTS, UnusableValues,
    known::Known,
    path::ValuePath,
    place::{self, Doubt, Why},
    releases::Release,
};
use crate::value::shell;

/// Advice for values stored outside the given files. They must come first, because inline values override
/// them.
pub const ADD_THEM: &str = "save them to a file, and name it with another --from before this one";

/// Advice on how to include a parent chart's defaults.
pub const ADD_DEFAULTS: &str =
    "write them to a file with `helm show values`, and name it with the first --from";

/// Advice for values that belong to a different etcd chart.
const ADOPT: &str = "to describe the cluster that they run, use `--from NAMESPACE/NAME` without --chart";

/// Explains why etcd's values were not found in a release. `flags` selects that release, and is prepended to
/// each suggested `--values-path`.
pub fn of_doubt(known: &Known, release: &Release, doubt: &Doubt, flags: &str) -> UnusableValues {
    let (mut reason, mut help) = match doubt {
        Doubt::Several(places) => (
            format!("the values of etcd could be {}", listed(places.iter().map(ValuePath::describe), "or")),
            format!("choose one with {}", offers(places, flags)),
        ),
        Doubt::SwitchedOff { cause, place } => {
            let otherwise = match place {
                Some(place) => {
                    format!("add {} to read these anyway", offers(std::slice::from_ref(place), flags))
                }
                None => "name their place in this file with --values-path".to_owned(),
            };
            (
                format!("etcd is switched off: {cause}"),
                format!("use the values of the release that runs etcd, or {otherwise}"),
            )
        }
        Doubt::Nowhere { why, guesses } => {
            let hint = match why {
                Why::OtherChart if release.unread.is_empty() => {
                    format!("if that chart runs etcd with its defaults, {ADD_DEFAULTS}. Otherwise, ")
                }
                Why::HardlyKnown(path) | Why::OtherEtcd(path, _) => {
                    other_chart(known, release, path).unwrap_or_default()
                }
                _ => String::new(),
            };
            let last = if matches!(why, Why::OtherEtcd(..)) {
                ADOPT.to_owned()
            } else {
                name_the_place(guesses, flags)
            };
            (against(known, release, why), format!("{hint}{last}"))
        }
    };
    if let Some(resource) = &release.resource {
        reason = format!("in {resource}, {reason}");
    }
    if !release.unread.is_empty() {
        reason = format!("{reason}. {}", unread(release));
        help = format!("if the values of etcd are there, {ADD_THEM}. Otherwise, {help}");
    }
    UnusableValues::new(reason, help)
}

fn against(known: &Known, release: &Release, why: &Why) -> String {
    let chart = known.chart.name;
    match why {
        Why::HardlyKnown(path) => hardly_known(known, release, path),
        Why::OtherEtcd(_, why) => format!("these are the values of another chart for etcd: {why}"),
        Why::OtherChart => {
            // Only print the last segment, because the rest of a URL could contain a password.
            let name = release.chart.rsplit(['/', '@']).find(|part| !part.is_empty()).unwrap_or_default();
            let name = name.split('?').next().unwrap_or_default();
            format!("no values are clearly etcd's, and the top level belongs to the chart `{name}`")
        }
        Why::ParentKey(name) => {
            format!("the top level may belong to a parent chart: {chart} has no {}", shell::backquoted(name))
        }
        Why::OtherImage => "the top level may belong to a parent chart: its image is not etcd".to_owned(),
    }
}

/// Explains that the chart accepts few or none of the keys at `path`.
pub fn hardly_known(known: &Known, release: &Release, path: &ValuePath) -> String {
    let (chart, place) = (known.chart.name, path.describe());
    let Some(keys) = path.get(&release.values).map(|table| known.keys(table)).filter(|keys| !keys.is_empty())
    else {
        return format!("there are no values {place}");
    };
    let unknown = listed(keys.unknown.iter().map(|name| shell::backquoted(name)), "or");
    let how_many = if keys.known.is_empty() { "none" } else { "hardly any" };
    let has_dots = keys.unknown.iter().any(|name| name.contains('.'));
    let dots = if has_dots { ". Helm does not split a key at its dots; write nested keys" } else { "" };
    format!("{chart} has {how_many} of the keys {place}: it has no {unknown}{dots}")
}

/// Suggests another chart that accepts all keys of the table at `path`.
fn other_chart(known: &Known, release: &Release, path: &ValuePath) -> Option<String> {
    let table = path.get(&release.values)?;
    let fits = |other: &Known| {
        other.chart.name != known.chart.name
            && other.keys(table).unknown.is_empty()
            && place::find(other, &release.values, &release.chart).is_ok()
    };
    let other = CHARTS.into_iter().map(Known::of).find(fits)?;
    Some(format!("if the values are for that chart, use `--chart {}`. Otherwise, ", other.chart.name))
}

/// Returns advice to pass `--values-path`, suggesting `guesses` if there are any.
pub fn name_the_place(guesses: &[ValuePath], flags: &str) -> String {
    match guesses {
        [] => "name the place of etcd's values with --values-path".to_owned(),
        _ => format!("name the place of etcd's values, perhaps with {}", offers(guesses, flags)),
    }
}

fn offers(places: &[ValuePath], flags: &str) -> String {
    let offer = |place: &ValuePath| format!("`{flags}--values-path {}`", shell::quoted(&place.to_string()));
    listed(places.iter().map(offer), "or")
}

/// Returns an error that asks the user to choose a release with `--values-of`.
pub fn choose_release(reason: String, releases: &[&Release]) -> UnusableValues {
    let offer = |release: &&Release| {
        let flag = format!("`--values-of {}`", shell::quoted(&release.id));
        let resource = release.resource.as_ref().filter(|_| release.id.contains(':'));
        resource.map_or(flag.clone(), |resource| format!("{flag} ({resource})"))
    };
    UnusableValues::new(reason, format!("choose one with {}", listed(releases.iter().map(offer), "or")))
}

/// Names the release's value sources that were not read.
pub fn unread(release: &Release) -> String {
    format!("The values in {} were not read", listed(release.unread.iter().cloned(), "and"))
}

/// Joins items as in "a, b or c". Long lists are truncated.
pub fn listed(items: impl Iterator<Item = String>, last_word: &str) -> String {
    const MOST: usize = 6;
    let mut items: Vec<String> = items.collect();
    if items.len() > MOST {
        let more = items.split_off(MOST - 1).len();
        items.push(format!("{more} others"));
    }
    match items.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} {last_word} {last}", others.join(", ")),
        _ => items.concat(),
    }
}
