//! Collects the Helm releases that the given files describe, each with its merged values.
//!
//! Plain values files apply to every release. A resource that appears in several files, such as a base and
//! its overlay, counts as one release.

use std::collections::HashMap;

use serde_json::{Map, Value};

use super::{
    UnusableValues, ValuesFile,
    path::ValuePath,
    resources::{self, InFile, Objects, Resource, are_equal_or_unset},
    values::{is_empty, merge},
    yaml,
};
use crate::value::message::Message;

/// One installation of a chart.
pub struct Release {
    /// The unique name that selects this release with `--values-of`.
    pub id: String,
    /// The kind and name of the resource that defines the release, for messages. `None` for plain values.
    pub resource: Option<String>,
    /// The chart's name, path or URL. Falls back to the resource's name.
    pub chart: String,
    /// The chart's version or version range, if the resource states one.
    pub chart_version: Option<String>,
    /// Whether `values` is a whole Kubernetes object, because we do not know where its kind keeps Helm values.
    pub is_other_object: bool,
    /// The release's merged values.
    pub values: Value,
    /// The names of the files that the values came from.
    pub files: Vec<String>,
    /// The values of each plain values document, with the name of its file.
    pub plain_values: Vec<(String, Value)>,
    /// The files and objects that hold more values, but were not read.
    pub unread: Vec<String>,
    /// Notes for the user.
    pub notes: Vec<String>,
}

impl Release {
    /// Whether `file` consists of plain values, none of which are at `path`.
    pub fn has_nothing_in(&self, file: &str, path: &ValuePath) -> bool {
        let mut documents = self.plain_values.iter().filter(|(name, _)| name == file).peekable();
        documents.peek().is_some() && documents.all(|(_, values)| path.get(values).is_none_or(is_empty))
    }
}

/// Returns the releases that `files` describe. The result is never empty.
pub fn all(files: &[ValuesFile]) -> Result<Vec<Release>, UnusableValues> {
    let mut documents = Vec::new();
    let mut notes = Vec::new();
    for (file, ValuesFile { name, text }) in files.iter().enumerate() {
        let yaml = yaml::parse(text).map_err(|error| UnusableValues { file: Some(name.clone()), ..error })?;
        notes.extend(yaml.duplicate_key_line.map(|line| {
            format!("Line {line} of {name} repeats a key. As in Helm, only its last value counts.")
        }));
        if yaml.documents.iter().filter(|document| !resources::is_kubernetes_object(document)).count() > 1 {
            notes
                .push(format!("{name} has several documents with values. Later ones override earlier ones."));
        }
        let unpacked = yaml.documents.into_iter().flat_map(resources::flatten_list);
        documents.extend(unpacked.map(|content| InFile { file, content }));
    }
    let mut parts = collect_value_sources(files, &documents)?;
    let is_other_object = parts.is_empty() && !documents.is_empty();
    if is_other_object {
        parts.extend(documents.into_iter().map(|InFile { file, content }| {
            let resource = Resource::of(&content);
            InFile { file, content: Resource { values: vec![content], ..resource } }
        }));
    }
    let mut releases: Vec<Release> =
        group_by_release(&parts).iter().map(|group| merge_into_release(files, group)).collect();
    let mut totals: HashMap<String, usize> = HashMap::new();
    for release in &releases {
        *totals.entry(release.id.clone()).or_default() += 1;
    }
    let mut seen: HashMap<String, usize> = HashMap::new();
    for release in &mut releases {
        if totals[&release.id] > 1 {
            let number = seen.entry(release.id.clone()).or_default();
            *number += 1;
            release.id = format!("{}:{number}", release.id);
        }
        release.is_other_object = is_other_object;
        release.notes.extend(notes.iter().cloned());
    }
    Ok(releases)
}

fn file_error(file: &str, reason: Message) -> UnusableValues {
    UnusableValues { file: Some(file.to_owned()), ..UnusableValues::unparsable(reason) }
}

/// Returns the resources and plain documents that hold values, from lowest to highest precedence.
fn collect_value_sources(
    files: &[ValuesFile],
    documents: &[InFile<Value>],
) -> Result<Vec<InFile<Resource>>, UnusableValues> {
    let read = |in_object: &dyn Fn(&Value) -> Result<Vec<Resource>, Message>| {
        let mut parts = Vec::new();
        for InFile { file, content } in documents {
            let found = if resources::is_kubernetes_object(content) {
                in_object(content).map_err(|reason| file_error(&files[*file].name, reason))?
            } else {
                vec![Resource { values: vec![content.clone()], ..Resource::default() }]
            };
            parts.extend(found.into_iter().map(|content| InFile { file: *file, content }));
        }
        Ok(parts)
    };
    let objects = Objects::of(documents);
    let mut parts: Vec<InFile<Resource>> = read(&|object| resources::chart_installations(object, &objects))?;
    if parts.iter().all(is_plain_values) {
        parts = read(&|object| Ok(resources::read_values_config_map(object)?.into_iter().collect()))?;
    }
    parts.sort_by_key(is_k3s_override);
    Ok(parts)
}

fn is_plain_values(part: &InFile<Resource>) -> bool {
    part.content.kind.is_empty()
}

/// In k3s, a HelmChartConfig overrides the HelmChart of the same name, regardless of file order.
fn is_k3s_override(part: &InFile<Resource>) -> bool {
    part.content.kind == "HelmChartConfig"
}

/// Groups the parts by release, keeping their order. Plain values are added to every group.
fn group_by_release(parts: &[InFile<Resource>]) -> Vec<Vec<&InFile<Resource>>> {
    let (plain, resources): (Vec<usize>, Vec<usize>) =
        (0..parts.len()).partition(|index| is_plain_values(&parts[*index]));
    let mut groups: Vec<Vec<usize>> = Vec::new();
    let mut groups_by_name: HashMap<&str, Vec<usize>> = HashMap::new();
    for index in resources {
        let candidates = groups_by_name.entry(&parts[index].content.name).or_default();
        let is_same_release = |group: &&usize| {
            groups[**group].iter().all(|other| patches_same_release(&parts[index], &parts[*other]))
        };
        match candidates.iter().find(is_same_release) {
            Some(&group) => groups[group].push(index),
            None => {
                candidates.push(groups.len());
                groups.push(vec![index]);
            }
        }
    }
    groups.resize(groups.len().max(1), Vec::new());
    let with_plain = |mut group: Vec<usize>| {
        group.extend(&plain);
        group.sort_unstable();
        group.into_iter().map(|index| &parts[index]).collect()
    };
    groups.into_iter().map(with_plain).collect()
}

/// Returns true if `later` patches or overrides the release that `earlier` describes.
fn patches_same_release(later: &InFile<Resource>, earlier: &InFile<Resource>) -> bool {
    let patch = &later.content;
    let base = &earlier.content;
    let is_patch = patch.kind == base.kind && later.file != earlier.file;
    (is_patch || is_k3s_override(later) && base.kind == "HelmChart")
        && (patch.name == base.name && patch.source == base.source)
        && are_equal_or_unset(&patch.namespace, &base.namespace)
        && are_equal_or_unset(&patch.chart, &base.chart)
}

fn merge_into_release(files: &[ValuesFile], group: &[&InFile<Resource>]) -> Release {
    let parts = || group.iter().map(|part| &part.content);
    let mut values = Value::from(Map::new());
    parts().flat_map(|part| &part.values).for_each(|later| merge(&mut values, later.clone()));
    parts().flat_map(|part| &part.settings).for_each(|(path, value)| path.set(&mut values, value.clone()));
    let resource = parts().find(|part| !part.kind.is_empty());
    let id = resource.map_or_default(|resource| resource.name.clone());
    let chart = parts().map(|part| &part.chart).find(|chart| !chart.is_empty()).unwrap_or(&id).clone();
    let is_used = |(file, _): &(usize, &ValuesFile)| {
        group.is_empty()
            || group.iter().any(|part| part.file == *file || part.content.referenced_files.contains(file))
    };
    let (used, unused): (Vec<_>, Vec<_>) = files.iter().enumerate().partition(is_used);
    let mut notes: Vec<String> = parts().flat_map(|part| part.notes.clone()).collect();
    notes.extend(unused.iter().map(|(_, file)| format!("No values were taken from {}.", file.name)));
    let plain = group.iter().filter(|part| is_plain_values(part));
    let plain_values = plain
        .flat_map(|part| {
            part.content.values.iter().map(|values| (files[part.file].name.clone(), values.clone()))
        })
        .collect();
    Release {
        id,
        chart_version: parts().map(|part| &part.chart_version).rfind(|version| !version.is_empty()).cloned(),
        plain_values,
        resource: resource.map(Resource::describe),
        chart,
        is_other_object: false,
        values,
        files: used.iter().map(|(_, file)| file.name.clone()).collect(),
        unread: parts().flat_map(|part| part.unread.clone()).collect(),
        notes,
    }
}
