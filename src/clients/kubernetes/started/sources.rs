//! Resolves the environment variables and files that a container gets from ConfigMaps and Secrets.
//!
//! These objects show what the container would get if it started now. The running container has the same values
//! only if the objects have not changed since it started. We check that for each key, using the timestamps in
//! `managedFields`. Removing a key leaves no trace there, so `envFrom` is only trusted if the object is
//! `immutable`.
//! <https://kubernetes.io/docs/tasks/inject-data-application/define-interdependent-environment-variables/>

use std::collections::BTreeMap;

use serde_json::Value;

use super::{Member, Process};
use crate::{
    clients::kubernetes::secret,
    value::{
        object::{Kind, Named, ObjectKey, items},
        options::{
            OF_GO, OF_STOP_HOOKS, Unseen, command_line, deepest_mount, may_set_an_option, runs_etcd_directly,
        },
    },
};

/// The ConfigMaps and Secrets that a member's pod references. Each maps to its body, to `None` if it does not
/// exist, or to the error from reading it.
pub struct Sources<'a> {
    pub member: &'a Member<'a>,
    pub objects: BTreeMap<ObjectKey, Result<Option<Value>, String>>,
}

/// A variable that a pod sets.
struct Variable {
    /// `None` if only the kubelet knows the value, or if its source is missing.
    value: Option<String>,
    is_secret: bool,
}

/// The objects that a member's variables come from.
pub fn variable_sources<'a>(member: &'a Member<'_>) -> impl Iterator<Item = ObjectKey> + 'a {
    let env_from = items(&member.etcd["envFrom"]).filter_map(|entry| object_of_env_from_entry(member, entry));
    env_from.chain(
        items(&member.etcd["env"]).filter_map(|entry| Some(object_and_key_of_env_entry(member, entry)?.0)),
    )
}

/// The object that an entry of `envFrom` names.
fn object_of_env_from_entry(member: &Member<'_>, entry: &Value) -> Option<ObjectKey> {
    referenced_object(member, &entry["configMapRef"], &entry["secretRef"]).map(|(object, _)| object)
}

/// The object that an entry of `env` names, and the key in it.
fn object_and_key_of_env_entry<'a>(member: &Member<'_>, entry: &'a Value) -> Option<(ObjectKey, &'a str)> {
    let from = &entry["valueFrom"];
    let (object, reference) = referenced_object(member, &from["configMapKeyRef"], &from["secretKeyRef"])?;
    Some((object, reference["key"].as_str()?))
}

/// Returns the objects and keys that may provide the file at `path`. A projected volume can give several.
pub fn file_sources(member: &Member<'_>, path: &str) -> Vec<(ObjectKey, String)> {
    let Some((mount, rest)) = deepest_mount(member.etcd, path) else { return Vec::new() };
    let file = format!("{}{rest}", mount["subPath"].as_str().unwrap_or_default());
    let file = file.trim_matches('/');
    let volumes = items(&member.pod["spec"]["volumes"]).filter(|volume| volume["name"] == mount["name"]);
    let sources = volumes.flat_map(|volume| items(&volume["projected"]["sources"]).chain([volume]));
    let place = |source: &Value| {
        let (object, reference) = referenced_object(member, &source["configMap"], &source["secret"])?;
        let key = match reference["items"].as_array() {
            Some(listed) => listed.iter().find(|entry| entry["path"] == file)?["key"].as_str()?,
            None => file,
        };
        Some((object, key.to_owned()))
    };
    sources.filter_map(place).collect()
}

/// Returns the object named by whichever of the two references is set, along with that reference.
fn referenced_object<'a>(
    member: &Member<'_>,
    config_map: &'a Value,
    secret: &'a Value,
) -> Option<(ObjectKey, &'a Value)> {
    [(Kind::ConfigMap, config_map), (Kind::Secret, secret)].into_iter().find_map(|(kind, reference)| {
        let name = reference["name"].as_str().or(reference["secretName"].as_str())?;
        Some((ObjectKey::new(kind, member.key.namespace.as_deref()?, name), reference))
    })
}

impl Sources<'_> {
    /// Reconstructs etcd's arguments and variables from the pod spec. If the spec cannot be trusted, the error
    /// names the cause: a start script, or an object that may have changed.
    pub fn process_from_spec(&self) -> Result<Process, String> {
        let Member { etcd, .. } = self.member;
        if !runs_etcd_directly(etcd) {
            return Err("a start script".to_owned());
        }
        let env_from =
            items(&etcd["envFrom"]).filter_map(|entry| object_of_env_from_entry(self.member, entry));
        let mut env_from = env_from.filter(|object| !self.is_immutable_since_start(object));
        let env = items(&etcd["env"]).filter(|entry| may_set_an_option(etcd, entry));
        let mut env = env.filter_map(|entry| object_and_key_of_env_entry(self.member, entry));
        let changed = || env.find(|(object, key)| !self.is_unchanged(object, key)).map(|(object, _)| object);
        if let Some(object) = env_from.next().or_else(changed) {
            return Err(format!("`{}`", Named::from(&object)));
        }
        let variables = self.resolve_variables();
        let arguments = command_line(etcd).skip(1).map(|word| expand_variables(word, &variables)).collect();
        let variables = variables.into_iter().filter_map(|(name, entry)| Some((name, entry.value?)));
        Ok(Process { arguments, variables: variables.collect(), links: String::new() })
    }

    /// Returns the values of all variables that come from Secrets. Includes both the Secret's current value and the
    /// value that the process started with.
    ///
    /// Fails if a Secret in `envFrom` cannot be read, because any variable could have come from it.
    pub fn secret_values(&self, process: &Process) -> Result<Vec<String>, (String, String)> {
        let env_from = items(&self.member.etcd["envFrom"])
            .filter_map(|entry| object_of_env_from_entry(self.member, entry));
        for object in env_from.filter(|object| object.kind == Kind::Secret) {
            if let Some(Err(reason)) = self.objects.get(&object) {
                return Err((
                    format!("`{}`", Named::from(&object)),
                    format!("that Secret cannot be read ({reason})"),
                ));
            }
        }
        let secret = self.resolve_variables().into_iter().filter(|(_, entry)| entry.is_secret);
        Ok(secret
            .flat_map(|(name, entry)| [entry.value, process.variables.get(&name).cloned()])
            .flatten()
            .collect())
    }

    /// Returns the pod spec's variables that configure the Go runtime or the `preStop` hook, unless they come from
    /// Secrets. Variables that only the image sets are omitted.
    pub fn other_variables(&self, process: &Process) -> BTreeMap<String, String> {
        let matters = |name: &str| OF_GO.contains(&name) || OF_STOP_HOOKS.contains(&name);
        let all = self
            .resolve_variables()
            .into_iter()
            .filter(|(name, variable)| matters(name) && !variable.is_secret);
        let value = |name: &String, variable: Variable| {
            variable.value.map(|current| process.variables.get(name).cloned().unwrap_or(current))
        };
        all.filter_map(|(name, variable)| Some((name.clone(), value(&name, variable)?))).collect()
    }

    /// Returns a file's contents from the last of `places` that has it, or `None` if no readable object does. Fails
    /// if the file may have changed since the container started.
    pub fn file(&self, places: &[(ObjectKey, String)]) -> Result<Option<String>, Unseen> {
        let found =
            places.iter().rev().find_map(|(object, key)| Some((object, key, self.data(object).remove(key)?)));
        match found {
            Some((object, key, _)) if !self.is_unchanged(object, key) => {
                Err(Unseen::Changed { object: Named::from(object).to_string() })
            }
            found => Ok(found.map(|(.., text)| text)),
        }
    }

    /// Resolves the variables as the kubelet would now: `env` overrides `envFrom`, and later entries override
    /// earlier ones.
    fn resolve_variables(&self) -> BTreeMap<String, Variable> {
        let Member { etcd, pod, .. } = self.member;
        let mut all = BTreeMap::new();
        for entry in items(&etcd["envFrom"]) {
            let Some(object) = object_of_env_from_entry(self.member, entry) else { continue };
            let prefix = entry["prefix"].as_str().unwrap_or_default();
            let is_secret = object.kind == Kind::Secret;
            let variable =
                |(key, value)| (format!("{prefix}{key}"), Variable { value: Some(value), is_secret });
            all.extend(self.data(&object).into_iter().map(variable));
        }
        for entry in items(&etcd["env"]) {
            let from = object_and_key_of_env_entry(self.member, entry);
            let value = match (&from, entry["valueFrom"]["fieldRef"]["fieldPath"].as_str()) {
                (Some((object, key)), _) => self.data(object).remove(*key),
                (None, Some(field)) => {
                    let pointer = format!("/{}", field.replace('.', "/"));
                    pod.pointer(&pointer).and_then(Value::as_str).map(str::to_owned)
                }
                (None, None) => entry["value"].as_str().map(|value| expand_variables(value, &all)),
            };
            let is_secret = from.is_some_and(|(object, _)| object.kind == Kind::Secret);
            all.insert(entry["name"].as_str().unwrap_or_default().to_owned(), Variable { value, is_secret });
        }
        all
    }

    fn body(&self, object: &ObjectKey) -> Option<&Value> {
        self.objects.get(object)?.as_ref().ok()?.as_ref()
    }

    fn data(&self, object: &ObjectKey) -> BTreeMap<String, String> {
        let Some(body) = self.body(object) else { return BTreeMap::new() };
        let text = |(key, bytes): (String, Vec<u8>)| (key, String::from_utf8_lossy(&bytes).into_owned());
        match object.kind {
            Kind::Secret => secret::decode_data(body).into_iter().map(text).collect(),
            _ => serde_json::from_value(body["data"].clone()).unwrap_or_default(),
        }
    }

    /// Whether a key's value is known to be unchanged since the container started.
    fn is_unchanged(&self, object: &ObjectKey, key: &str) -> bool {
        let key = format!("f:{key}");
        self.predates_container(object, |fields| {
            ["f:data", "f:stringData"].iter().any(|data| fields[data][&key].is_object())
        })
    }

    /// Whether an object has been immutable since the container started.
    fn is_immutable_since_start(&self, object: &ObjectKey) -> bool {
        self.body(object).is_some_and(|body| body["immutable"] == true)
            && self.predates_container(object, |fields| fields["f:immutable"].is_object())
    }

    /// Whether a field has at least one manager, and none of its managers has written since the container started.
    fn predates_container(&self, object: &ObjectKey, has_field: impl Fn(&Value) -> bool) -> bool {
        let managers =
            self.body(object).into_iter().flat_map(|body| items(&body["metadata"]["managedFields"]));
        let times: Vec<_> = managers
            .filter(|manager| has_field(&manager["fieldsV1"]))
            .map(|manager| manager["time"].as_str())
            .collect();
        !times.is_empty() && times.iter().all(|time| time.is_some_and(|time| time <= self.member.started_at))
    }
}

/// Expands `$(NAME)` as the kubelet does: `$$` becomes `$`, and unknown names are left as they are.
fn expand_variables(text: &str, variables: &BTreeMap<String, Variable>) -> String {
    let mut done = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('$') {
        let reference = after.strip_prefix('(').and_then(|inside| inside.split_once(')'));
        let known = reference.and_then(|(name, next)| Some((variables.get(name)?.value.as_deref()?, next)));
        let (value, next) = known.unwrap_or(("$", after.strip_prefix('$').unwrap_or(after)));
        done.extend([before, value]);
        rest = next;
    }
    done + rest
}
