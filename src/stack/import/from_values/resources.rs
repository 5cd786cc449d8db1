//! Extracts Helm values from the Flux, Argo CD and k3s resources that install a chart. Nothing here is
//! specific to etcd.

use std::collections::HashMap;

use serde_json::Value;

use super::{
    path::{ValuePath, parse_set_value},
    typed::{is_truthy, text},
    values::{at, is_empty},
    yaml::parse_embedded_values,
};
use crate::value::message::{Message, message};

/// A document or a resource, together with the file that it came from.
pub struct InFile<T> {
    /// An index into the list of input files.
    pub file: usize,
    /// The document or the resource.
    pub content: T,
}

/// One installation of a chart, as described by a resource.
#[derive(Clone, Debug, Default)]
pub struct Resource {
    /// The resource's kind. Empty for a plain values file.
    pub kind: String,
    /// The resource's namespace. Empty if it is not set.
    pub namespace: String,
    /// The resource's name.
    pub name: String,
    /// An index into an Argo CD Application's `sources`.
    pub source: usize,
    /// The chart's name, path or URL. Empty if it is not set.
    pub chart: String,
    /// The chart's version or version range. Empty if it is not set.
    pub chart_version: String,
    /// Tables of values. Later ones override earlier ones.
    pub values: Vec<Value>,
    /// Individual values, as passed to `--set`. They override `values`.
    pub settings: Vec<(ValuePath, Value)>,
    /// The indexes of the input files that hold the objects this resource refers to.
    pub referenced_files: Vec<usize>,
    /// The files and objects that hold more values, but were not read.
    pub unread: Vec<String>,
    /// Notes for the user.
    pub notes: Vec<String>,
}

impl Resource {
    /// Creates a resource with the object's kind, namespace and name, and no values.
    pub fn of(object: &Value) -> Self {
        let [kind, namespace, name] =
            ["kind", "metadata.namespace", "metadata.name"].map(|path| first_text_at_paths(object, &[path]));
        Self { kind, namespace, name, ..Self::default() }
    }

    /// Formats the kind, namespace and name for a message.
    pub fn describe(&self) -> String {
        let slash = if self.namespace.is_empty() { "" } else { "/" };
        format!("{} `{}{slash}{}`", self.kind, self.namespace, self.name)
    }

    fn add_embedded_values(&mut self, table: &Value, field: &str) -> Result<(), Message> {
        self.values.push(parse_embedded_values(&table[field], field)?);
        Ok(())
    }

    fn add_set_value(&mut self, name: &str, value: &Value) -> Result<(), Message> {
        let path = ValuePath::parse(name).filter(|path| path.depth() > 0);
        let path = path.ok_or_else(|| format!("`{name}` is not the path of a value"))?;
        self.settings.push((path, value.as_str().map_or_else(|| value.clone(), parse_set_value)));
        Ok(())
    }

    fn record_unread_files<'v>(&mut self, names: impl Iterator<Item = &'v Value>, field: &str) {
        self.unread.extend(names.map(|name| format!("`{}` (`{field}`)", text(name))));
    }
}

/// Returns true if a document is a Kubernetes object. `kind` alone is not enough, because some charts have a
/// value with that name.
pub fn is_kubernetes_object(document: &Value) -> bool {
    document["kind"].is_string() && (document["apiVersion"].is_string() || document["metadata"].is_object())
}

/// Returns the items of a Kubernetes list, or the document itself if it is not a list.
pub fn flatten_list(mut document: Value) -> Vec<Value> {
    let is_list = document["kind"].as_str().is_some_and(|kind| kind.ends_with("List"));
    match document.get_mut("items") {
        Some(Value::Array(items)) if is_list => {
            items.drain(..).filter(is_kubernetes_object).flat_map(flatten_list).collect()
        }
        _ => vec![document],
    }
}

/// Returns the chart installations that an object describes. References to other objects are resolved in
/// `all`.
pub fn chart_installations(object: &Value, all: &Objects<'_>) -> Result<Vec<Resource>, Message> {
    let resource = Resource::of(object);
    let spec = &object["spec"];
    let name = resource.describe();
    // Flux has a HelmChart too, but it only fetches the chart.
    let is_flux = first_text_at_paths(object, &["apiVersion"]).contains("fluxcd.io");
    let found = match resource.kind.as_str() {
        "HelmRelease" => read_flux_helm_release(resource, spec, all).map(|release| vec![release]),
        "Application" => read_argo_cd_application(&resource, spec),
        "ApplicationSet" => read_argo_cd_application(&resource, &spec["template"]["spec"]),
        "HelmChart" | "HelmChartConfig" if !is_flux => {
            read_k3s_helm_chart(resource, spec).map(|release| vec![release])
        }
        _ => Ok(Vec::new()),
    };
    found.map_err(|reason| message!("{name}: {reason}", name, reason))
}

/// Reads the `values.yaml` key of a standalone ConfigMap. Returns `None` for any other object.
pub fn read_values_config_map(object: &Value) -> Result<Option<Resource>, Message> {
    let mut resource = Resource::of(object);
    if resource.kind != "ConfigMap" || !object["data"][DEFAULT_VALUES_KEY].is_string() {
        return Ok(None);
    }
    resource
        .add_embedded_values(&object["data"], DEFAULT_VALUES_KEY)
        .map_err(|why| message!("{name}: {why}", name = resource.describe(), why))?;
    Ok(Some(resource))
}

const DEFAULT_VALUES_KEY: &str = "values.yaml";

/// <https://fluxcd.io/flux/components/helm/helmreleases/#values>
fn read_flux_helm_release(
    mut release: Resource,
    spec: &Value,
    all: &Objects<'_>,
) -> Result<Resource, Message> {
    let source = resolve_reference(&spec["chartRef"], &release, all);
    release.referenced_files.extend(source.map(|source| source.file));
    release.chart = match source {
        Some(source) => first_text_at_paths(&source.content, &["spec.url", "spec.chart"]),
        None => first_text_at_paths(spec, &["chart.spec.chart", "chartRef.name", "chart.name", "chart.path"]),
    };
    release.chart_version = match source {
        Some(source) => {
            first_text_at_paths(&source.content, &["spec.ref.semver", "spec.ref.tag", "spec.version"])
        }
        None => first_text_at_paths(spec, &["chart.spec.version", "chart.version"]),
    };
    release.record_unread_files(non_null_items(&spec["chart"]["spec"]["valuesFiles"]), "valuesFiles");
    release.record_unread_files(at(spec, "chart.spec.valuesFile").into_iter(), "valuesFile");
    for reference in non_null_items(&spec["valuesFrom"]) {
        let kind = first_text_at_paths(reference, &["kind"]);
        let name = first_text_at_paths(reference, &["name"]);
        let key = reference["valuesKey"].as_str().unwrap_or(DEFAULT_VALUES_KEY);
        // Secrets are never read, because their contents must not end up in a stack file.
        let object = if kind == "ConfigMap" { resolve_reference(reference, &release, all) } else { None };
        release.referenced_files.extend(object.map(|object| object.file));
        let values = object.and_then(|object| object.content["data"].get(key));
        match (values, reference["targetPath"].as_str()) {
            (Some(value), Some(path)) => release.add_set_value(path, value)?,
            (Some(values), None) => {
                release.values.push(parse_embedded_values(values, &format!("{kind}/{name}"))?)
            }
            (None, _) if name.is_empty() => release.unread.push("an entry of `valuesFrom`".to_owned()),
            (None, _) => release.unread.push(format!("{kind} `{name}` (`valuesFrom`)")),
        }
    }
    release.add_embedded_values(spec, "values")?;
    if !is_empty(&spec["postRenderers"]) {
        release.notes.push("Changes made by `postRenderers` are not carried over.".to_owned());
    }
    Ok(release)
}

/// The objects in the given files, by kind and name.
pub struct Objects<'a>(HashMap<[String; 2], Vec<&'a InFile<Value>>>);

impl<'a> Objects<'a> {
    pub fn of(documents: &'a [InFile<Value>]) -> Self {
        let mut objects: HashMap<_, Vec<_>> = HashMap::new();
        for document in documents {
            let Resource { kind, name, .. } = Resource::of(&document.content);
            objects.entry([kind, name]).or_default().push(document);
        }
        Objects(objects)
    }
}

/// Finds the object that `reference` names by `kind` and `name`. The last match wins.
fn resolve_reference<'a>(reference: &Value, from: &Resource, all: &Objects<'a>) -> Option<&'a InFile<Value>> {
    let kind = first_text_at_paths(reference, &["kind"]);
    let name = first_text_at_paths(reference, &["name"]);
    if name.is_empty() {
        return None;
    }
    let namespace = reference["namespace"].as_str().unwrap_or(&from.namespace);
    let mut named = all.0.get(&[kind, name])?.iter().copied();
    named.rfind(|object| are_equal_or_unset(&Resource::of(&object.content).namespace, namespace))
}

/// <https://argo-cd.readthedocs.io/en/stable/user-guide/helm/#helm-value-precedence>
fn read_argo_cd_application(application: &Resource, spec: &Value) -> Result<Vec<Resource>, Message> {
    // With `sources`, Argo CD ignores `source`.
    let sources = at(spec, "sources").or(at(spec, "source"));
    let mut sources: Vec<(usize, &Value)> =
        sources.into_iter().flat_map(non_null_items).enumerate().collect();
    let is_chart = |source: &Value| ["chart", "helm"].iter().any(|field| at(source, field).is_some());
    if sources.iter().any(|(_, source)| is_chart(source)) {
        sources.retain(|(_, source)| is_chart(source));
    }
    let read = |(index, source): (usize, &Value)| {
        let mut release = Resource { source: index, ..application.clone() };
        let is_at_root = source["path"] == ".";
        release.chart = first_text_at_paths(source, &["chart", if is_at_root { "repoURL" } else { "path" }]);
        // For a chart in Git, `targetRevision` is a Git revision.
        if at(source, "chart").is_some() {
            release.chart_version = first_text_at_paths(source, &["targetRevision"]);
        }
        if !is_chart(source) {
            release.record_unread_files(at(source, "path").into_iter(), "path");
        }
        read_argo_cd_values(release, &source["helm"])
    };
    sources.into_iter().map(read).collect()
}

fn read_argo_cd_values(mut release: Resource, helm: &Value) -> Result<Resource, Message> {
    release.record_unread_files(non_null_items(&helm["valueFiles"]), "valueFiles");
    release.record_unread_files(
        non_null_items(&helm["fileParameters"]).map(|file| &file["path"]),
        "fileParameters",
    );
    // Argo CD does not merge `valuesObject` with `values`.
    let has_object = !helm["valuesObject"].is_null();
    release.add_embedded_values(helm, if has_object { "valuesObject" } else { "values" })?;
    if has_object && !is_empty(&helm["values"]) {
        release
            .notes
            .push("`values` was not read: Argo CD ignores it when `valuesObject` is set.".to_owned());
    }
    for parameter in non_null_items(&helm["parameters"]) {
        release.add_set_value(parameter["name"].as_str().unwrap_or_default(), &parameter["value"])?;
        if let Some((_, value)) = release.settings.last_mut()
            && is_truthy(&parameter["forceString"])
        {
            *value = parameter["value"].clone();
        }
    }
    Ok(release)
}

/// <https://docs.k3s.io/add-ons/helm>
fn read_k3s_helm_chart(mut chart: Resource, spec: &Value) -> Result<Resource, Message> {
    chart.chart = first_text_at_paths(spec, &["chart"]);
    chart.chart_version = first_text_at_paths(spec, &["version"]);
    chart.add_embedded_values(spec, "valuesContent")?;
    chart.add_embedded_values(spec, "values")?;
    let secrets = non_null_items(&spec["valuesSecrets"]).map(|secret| first_text_at_paths(secret, &["name"]));
    chart.unread.extend(secrets.map(|name| format!("Secret `{name}` (`valuesSecrets`)")));
    for (name, value) in parse_embedded_values(&spec["set"], "set")?.as_object().into_iter().flatten() {
        chart.add_set_value(name, value)?;
    }
    Ok(chart)
}

/// Returns true if the names are equal or either is empty. An empty name matches because a patch omits the fields that
/// it does not change.
pub fn are_equal_or_unset(left: &str, right: &str) -> bool {
    left == right || left.is_empty() || right.is_empty()
}

/// Returns the first of `paths` that is set, as text. Empty if none is set.
fn first_text_at_paths(table: &Value, paths: &[&str]) -> String {
    let value = paths.iter().find_map(|path| at(table, path).filter(|value| !value.is_object()));
    value.map_or_default(text)
}

/// Iterates over a list's non-null items. Any other value is treated as a single item, so that it is not
/// lost.
fn non_null_items(list: &Value) -> impl Iterator<Item = &Value> {
    let all = list.as_array().map_or(std::slice::from_ref(list), Vec::as_slice);
    all.iter().filter(|item| !item.is_null())
}
