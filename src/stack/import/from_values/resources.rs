//! The resources that install a chart, and where each keeps its values: those of Flux, Argo CD and
//! k3s. Nothing here knows about etcd.

use serde_json::Value;

use super::{
    path::{ValuePath, set_value},
    typed::{is_on, text},
    values::{at, is_empty},
    yaml::embedded,
};
use crate::value::shell;

/// A document or a resource, and where it is.
pub struct InFile<T> {
    /// The number of its file.
    pub file: usize,
    /// The document or the resource.
    pub content: T,
}

/// What a resource says about one installation of a chart.
#[derive(Clone, Debug, Default)]
pub struct Resource {
    /// Its kind, or nothing for a plain file of values.
    pub kind: String,
    /// Its namespace, if it names one.
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// Which of an Application's `sources` this is.
    pub source: usize,
    /// The name, path or URL of the chart, if it names one.
    pub chart: String,
    /// Its values. Later ones override earlier ones.
    pub values: Vec<Value>,
    /// What it passes to `--set`, which overrides all of those.
    pub settings: Vec<(ValuePath, Value)>,
    /// The numbers of the files with the objects that it names.
    pub uses: Vec<usize>,
    /// The files and objects with further values.
    pub unread: Vec<String>,
    /// What else there is to know.
    pub notes: Vec<String>,
}

impl Resource {
    /// Starts with the kind and the names of an object.
    pub fn of(object: &Value) -> Self {
        let [kind, namespace, name] =
            ["kind", "metadata.namespace", "metadata.name"].map(|path| word(object, &[path]));
        Self { kind, namespace, name, ..Self::default() }
    }

    /// What messages call it.
    pub fn describe(&self) -> String {
        let slash = if self.namespace.is_empty() { "" } else { "/" };
        format!("{} `{}{slash}{}`", self.kind, self.namespace, self.name)
    }

    fn read(&mut self, table: &Value, field: &str) -> Result<(), String> {
        self.values.push(embedded(&table[field], field)?);
        Ok(())
    }

    fn set(&mut self, name: &str, value: &Value) -> Result<(), String> {
        let path = ValuePath::parse(name).filter(|path| path.depth() > 0);
        let path = path.ok_or_else(|| format!("{} is not the path of a value", shell::backquoted(name)))?;
        self.settings.push((path, value.as_str().map_or_else(|| value.clone(), set_value)));
        Ok(())
    }

    fn skip_files<'v>(&mut self, names: impl Iterator<Item = &'v Value>, field: &str) {
        self.unread.extend(names.map(|name| format!("{} (`{field}`)", shell::backquoted(&text(name)))));
    }
}

/// Whether a document is an object of Kubernetes. Some charts have a value `kind`, too.
pub fn is_object(document: &Value) -> bool {
    document["kind"].is_string() && (document["apiVersion"].is_string() || document["metadata"].is_object())
}

/// Returns the objects in a document: its items if it is a list, or else itself.
pub fn unpacked(mut document: Value) -> Vec<Value> {
    let is_list = document["kind"].as_str().is_some_and(|kind| kind.ends_with("List"));
    match document.get_mut("items") {
        Some(Value::Array(items)) if is_list => {
            items.drain(..).filter(is_object).flat_map(unpacked).collect()
        }
        _ => vec![document],
    }
}

/// Returns the installations that an object describes. `all` may have the objects that it names.
pub fn installations(object: &Value, all: &[InFile<Value>]) -> Result<Vec<Resource>, String> {
    let (resource, spec) = (Resource::of(object), &object["spec"]);
    let name = resource.describe();
    // Flux has a HelmChart too, but it only fetches the chart.
    let is_flux = word(object, &["apiVersion"]).contains("fluxcd.io");
    let found = match resource.kind.as_str() {
        "HelmRelease" => flux(resource, spec, all).map(|one| vec![one]),
        "Application" => argo_cd(&resource, spec),
        "ApplicationSet" => argo_cd(&resource, &spec["template"]["spec"]),
        "HelmChart" | "HelmChartConfig" if !is_flux => k3s(resource, spec).map(|one| vec![one]),
        _ => Ok(Vec::new()),
    };
    found.map_err(|reason| format!("{name}: {reason}"))
}

/// Returns the values in a ConfigMap that no resource names.
pub fn config_map(object: &Value) -> Result<Option<Resource>, String> {
    let mut resource = Resource::of(object);
    if resource.kind != "ConfigMap" || !object["data"][USUAL_KEY].is_string() {
        return Ok(None);
    }
    resource.read(&object["data"], USUAL_KEY).map_err(|why| format!("{}: {why}", resource.describe()))?;
    Ok(Some(resource))
}

const USUAL_KEY: &str = "values.yaml";

/// <https://fluxcd.io/flux/components/helm/helmreleases/#values>
fn flux(mut release: Resource, spec: &Value, all: &[InFile<Value>]) -> Result<Resource, String> {
    let source = referred(&spec["chartRef"], &release, all);
    release.uses.extend(source.map(|source| source.file));
    release.chart = match source {
        Some(source) => word(&source.content, &["spec.url", "spec.chart"]),
        None => word(spec, &["chart.spec.chart", "chartRef.name", "chart.name", "chart.path"]),
    };
    release.skip_files(items(&spec["chart"]["spec"]["valuesFiles"]), "valuesFiles");
    release.skip_files(at(spec, "chart.spec.valuesFile").into_iter(), "valuesFile");
    for reference in items(&spec["valuesFrom"]) {
        let (kind, name) = (word(reference, &["kind"]), word(reference, &["name"]));
        let key = reference["valuesKey"].as_str().unwrap_or(USUAL_KEY);
        // What a Secret holds must not get into a stack file.
        let object = referred(reference, &release, all).filter(|_| kind == "ConfigMap");
        release.uses.extend(object.map(|object| object.file));
        let values = object.and_then(|object| object.content["data"].get(key));
        match (values, reference["targetPath"].as_str()) {
            (Some(value), Some(path)) => release.set(path, value)?,
            (Some(values), None) => release.values.push(embedded(values, &format!("{kind}/{name}"))?),
            (None, _) if name.is_empty() => release.unread.push("what `valuesFrom` names".to_owned()),
            (None, _) => release.unread.push(format!("{kind} `{name}` (`valuesFrom`)")),
        }
    }
    release.read(spec, "values")?;
    if !is_empty(&spec["postRenderers"]) {
        release.notes.push("What `postRenderers` change is not carried over.".to_owned());
    }
    Ok(release)
}

/// The object that a resource names by its `kind` and `name`, if a file has it.
fn referred<'a>(reference: &Value, from: &Resource, all: &'a [InFile<Value>]) -> Option<&'a InFile<Value>> {
    let [kind, name] = ["kind", "name"].map(|field| word(reference, &[field]));
    let namespace = reference["namespace"].as_str().unwrap_or(&from.namespace);
    all.iter().rfind(|object| {
        let other = Resource::of(&object.content);
        !name.is_empty()
            && other.kind == kind
            && other.name == name
            && may_be_same(&other.namespace, namespace)
    })
}

/// <https://argo-cd.readthedocs.io/en/stable/user-guide/helm/#helm-value-precedence>
fn argo_cd(application: &Resource, spec: &Value) -> Result<Vec<Resource>, String> {
    // With `sources`, Argo CD ignores `source`.
    let sources = at(spec, "sources").or(at(spec, "source"));
    let mut sources: Vec<(usize, &Value)> = sources.into_iter().flat_map(items).enumerate().collect();
    let is_chart = |source: &Value| ["chart", "helm"].iter().any(|field| at(source, field).is_some());
    if sources.iter().any(|(_, source)| is_chart(source)) {
        sources.retain(|(_, source)| is_chart(source));
    }
    let read = |(index, source): (usize, &Value)| {
        let mut release = Resource { source: index, ..application.clone() };
        let is_at_root = source["path"] == ".";
        release.chart = word(source, &["chart", if is_at_root { "repoURL" } else { "path" }]);
        if !is_chart(source) {
            release.skip_files(at(source, "path").into_iter(), "path");
        }
        argo_cd_values(release, &source["helm"])
    };
    sources.into_iter().map(read).collect()
}

fn argo_cd_values(mut release: Resource, helm: &Value) -> Result<Resource, String> {
    release.skip_files(items(&helm["valueFiles"]), "valueFiles");
    release.skip_files(items(&helm["fileParameters"]).map(|file| &file["path"]), "fileParameters");
    // Argo CD does not merge the two.
    let has_object = !helm["valuesObject"].is_null();
    release.read(helm, if has_object { "valuesObject" } else { "values" })?;
    if has_object && !is_empty(&helm["values"]) {
        release.notes.push("`values` was not read: Argo CD ignores it next to `valuesObject`.".to_owned());
    }
    for parameter in items(&helm["parameters"]) {
        release.set(parameter["name"].as_str().unwrap_or_default(), &parameter["value"])?;
        if let Some((_, value)) = release.settings.last_mut().filter(|_| is_on(&parameter["forceString"])) {
            *value = parameter["value"].clone();
        }
    }
    Ok(release)
}

/// <https://docs.k3s.io/add-ons/helm>
fn k3s(mut chart: Resource, spec: &Value) -> Result<Resource, String> {
    chart.chart = word(spec, &["chart"]);
    chart.read(spec, "valuesContent")?;
    chart.read(spec, "values")?;
    let secrets = items(&spec["valuesSecrets"]).map(|secret| word(secret, &["name"]));
    chart.unread.extend(secrets.map(|name| format!("Secret `{name}` (`valuesSecrets`)")));
    for (name, value) in embedded(&spec["set"], "set")?.as_object().into_iter().flatten() {
        chart.set(name, value)?;
    }
    Ok(chart)
}

/// Whether two names can mean the same. A patch leaves out what it does not change.
pub fn may_be_same(one: &str, other: &str) -> bool {
    one == other || one.is_empty() || other.is_empty()
}

/// The first of these fields that is set, in a form that is safe to print.
fn word(table: &Value, paths: &[&str]) -> String {
    let value = paths.iter().find_map(|path| at(table, path).filter(|value| !value.is_object()));
    value.map(|value| shell::inert(&text(value))).unwrap_or_default()
}

/// The items of a list. Anything else is a list of one, so that it is not lost.
fn items(list: &Value) -> impl Iterator<Item = &Value> {
    let all = list.as_array().map_or(std::slice::from_ref(list), Vec::as_slice);
    all.iter().filter(|item| !item.is_null())
}
