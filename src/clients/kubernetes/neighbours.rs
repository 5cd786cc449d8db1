//! Lists the names of the other objects in a stack's namespace, across all kinds that the server offers.

use std::collections::{BTreeMap, BTreeSet};

use futures::{StreamExt as _, stream};
use serde_json::Value;

use super::{
    Error, Reader,
    content::Content,
    parse::{metadata_field, owners},
    path,
};
use crate::{
    desired::{Names, STACK_LABEL},
    value::object::{Kind, ObjectKey, items},
    world::observed::{Neighbours, journal::RunRecord},
};

/// Kinds that controllers derive from a stack's objects. We recognise these by the stack's label. Objects of other
/// kinds are matched by name, because someone may have copied the label.
const DERIVED_KINDS: [&str; 4] =
    ["Endpoints", "Pod", "ControllerRevision.apps", "EndpointSlice.discovery.k8s.io"];

/// The limit on concurrent requests. A cluster can have hundreds of kinds, and listing them all at once would be
/// throttled with 429.
const MAX_CONCURRENT_REQUESTS: usize = 8;

/// A kind of object that a namespace can contain.
struct Resource {
    kind: String,
    /// The plural name and API group, without the version.
    name: String,
    path: String,
}

/// Kinds and names of the stack's own objects, without derived ones.
struct StackObjects<'a> {
    stack: &'a str,
    objects: BTreeSet<(String, &'a str)>,
}

impl Reader {
    /// Lists everything in the namespace except `ours`, the journal, the Lease and objects derived from them. Kinds
    /// that cannot be listed are reported in `unread`.
    ///
    /// # Errors
    ///
    /// If API discovery fails, or on a [fatal](Error::is_fatal) error.
    pub async fn neighbours(&self, names: &Names, ours: &[ObjectKey]) -> Result<Neighbours, Error> {
        let records = [names.journal(), names.lease()];
        let ours = StackObjects::of(names, ours.iter().chain(&records));
        let (resources, mut unread) = self.discover_resources(&names.namespace).await?;
        let lists = resources
            .iter()
            .map(|resource| self.http.list_all_pages(&resource.path, Content::Metadata, Some));
        let lists = run_throttled(lists.collect()).await?;
        let mut all = Vec::new();
        for (resource, result) in resources.iter().zip(lists) {
            match result {
                Ok(found) => all.extend(found.into_iter().map(|item| (resource.kind.as_str(), item))),
                Err(Error::NotFound(_)) => {}
                Err(_) => drop(unread.insert(resource.kind.clone())),
            }
        }
        let mut neighbours = neighbours_among(&all, &ours);
        // Endpoints have the name of their Service.
        let services = neighbours.objects.get("Service").cloned().unwrap_or_default();
        if let Some(endpoints) = neighbours.objects.get_mut("Endpoints") {
            endpoints.retain(|name| !services.contains(name));
        }
        neighbours.objects.retain(|_, names| !names.is_empty());
        neighbours.unread = unread;
        Ok(neighbours)
    }

    /// Returns the last run of each other stack that has pods in the namespace, or is in `with_pvcs`. Leaves
    /// out a stack that was destroyed or released, or whose journal cannot be read.
    ///
    /// Adopted PVCs lack the stack label, and planning must work without permission to list ConfigMaps.
    pub(crate) async fn runs_of_other_stacks(
        &self,
        names: &Names,
        with_pvcs: &BTreeMap<String, usize>,
    ) -> BTreeMap<String, RunRecord> {
        let namespace = &names.namespace;
        let path = format!("{}?labelSelector={STACK_LABEL}", path::collection(Kind::Pod, Some(namespace)));
        let stack_of = |pod: Value| pod["metadata"]["labels"][STACK_LABEL].as_str().map(str::to_owned);
        let find = async {
            let with_pods =
                self.http.list_all_pages(&path, Content::Metadata, stack_of).await.unwrap_or_default();
            let mut runs = BTreeMap::new();
            for stack in BTreeSet::from_iter(with_pods.iter().chain(with_pvcs.keys())) {
                runs.extend(self.last_run_of(namespace, stack).await.map(|run| (stack.clone(), run)));
            }
            runs
        };
        let mut runs = self.http.cached_or_fetch(format!("last runs in {namespace}"), find).await;
        runs.remove(&names.stack);
        runs
    }

    async fn last_run_of(&self, namespace: &str, stack: &str) -> Option<RunRecord> {
        let journal = self.journal(&Names::with_default_settings(stack, namespace)).await.ok()?;
        let run = journal.found()?.0.run.as_ref()?;
        run.resolved_intent.end.is_none().then(|| run.clone())
    }

    /// Discovers the namespaced kinds, without duplicates. Also returns the API paths where discovery failed.
    async fn discover_resources(&self, namespace: &str) -> Result<(Vec<Resource>, BTreeSet<String>), Error> {
        let groups = self.http.get("/apis").await?;
        let mut roots = vec!["/api/v1".to_owned()];
        roots.extend(
            items(&groups["groups"]).flat_map(api_group_versions).map(|version| format!("/apis/{version}")),
        );
        let lists = run_throttled(roots.iter().map(|root| self.http.get(root)).collect()).await?;
        let mut resources = Vec::new();
        let mut unread = BTreeSet::new();
        let mut seen = BTreeSet::new();
        for (root, list) in roots.iter().zip(lists) {
            match list {
                // Every version of a kind lists the same objects.
                Ok(list) => {
                    let listed = listable_resources(root, &list, namespace);
                    resources
                        .extend(listed.into_iter().filter(|resource| seen.insert(resource.name.clone())));
                }
                // The group's last kind was deleted after we listed the groups.
                Err(Error::NotFound(_)) => {}
                Err(_) => drop(unread.insert(root.clone())),
            }
        }
        Ok((resources, unread))
    }
}

/// Runs requests with limited concurrency and returns their results in order. Stops at the first fatal error.
///
/// A single kind may time out because of its own webhook or API server, so timeouts only become fatal when their
/// number reaches the concurrency limit.
async fn run_throttled<T>(
    requests: Vec<impl Future<Output = Result<T, Error>>>,
) -> Result<Vec<Result<T, Error>>, Error> {
    let mut pending = stream::iter(requests).buffered(MAX_CONCURRENT_REQUESTS);
    let mut results = Vec::new();
    let mut timeouts = 0;
    while let Some(result) = pending.next().await {
        match &result {
            Err(Error::Timeout { .. }) if timeouts + 1 < MAX_CONCURRENT_REQUESTS => timeouts += 1,
            Err(error) if error.is_fatal() => return Err(error.clone()),
            _ => {}
        }
        results.push(result);
    }
    Ok(results)
}

/// The versions of a group, the preferred one first. A kind may exist in only one
/// of them.
fn api_group_versions(group: &Value) -> Vec<&str> {
    let preferred = group["preferredVersion"]["groupVersion"].as_str();
    let others = items(&group["versions"]).filter_map(|version| version["groupVersion"].as_str());
    preferred.into_iter().chain(others.filter(|version| Some(*version) != preferred)).collect()
}

/// The kinds of one group that can be listed in a namespace.
fn listable_resources(root: &str, list: &Value, namespace: &str) -> Vec<Resource> {
    // These API groups have no stored objects of their own.
    const SKIPPED_GROUPS: [&str; 2] = ["/apis/metrics.k8s.io", "/apis/events.k8s.io"];
    if SKIPPED_GROUPS.iter().any(|prefix| root.starts_with(prefix)) {
        return Vec::new();
    }
    let group = root.strip_prefix("/apis/").and_then(|rest| rest.split('/').next());
    let lists = |resource: &&Value| {
        resource["namespaced"] == true
            && items(&resource["verbs"]).any(|verb| verb == "list")
            && resource["kind"] != "Event"
    };
    let resource = |resource: &Value| {
        let kind = resource["kind"].as_str()?;
        let name = resource["name"].as_str()?;
        let with_group =
            |base: &str| group.map_or_else(|| base.to_owned(), |group| format!("{base}.{group}"));
        let path = path::in_namespace(root, namespace, name);
        Some(Resource { kind: with_group(kind), name: with_group(name), path })
    };
    items(&list["resources"]).filter(lists).filter_map(resource).collect()
}

impl<'a> StackObjects<'a> {
    fn of(names: &'a Names, objects: impl Iterator<Item = &'a ObjectKey>) -> Self {
        let named = |key: &'a ObjectKey| match key.kind.group_version() {
            ("", _) => (key.kind.to_string(), key.name.as_str()),
            (group, _) => (format!("{}.{group}", key.kind.api_kind()), key.name.as_str()),
        };
        StackObjects { stack: &names.stack, objects: objects.map(named).collect() }
    }

    fn contains_object(&self, kind: &str, item: &Value) -> bool {
        let labelled = item["metadata"]["labels"][STACK_LABEL] == *self.stack;
        (labelled && DERIVED_KINDS.contains(&kind))
            || self.objects.contains(&(kind.to_owned(), metadata_field(item, "name")))
    }
}

/// The objects in the namespace that do not belong to the stack.
fn neighbours_among(all: &[(&str, Value)], ours: &StackObjects<'_>) -> Neighbours {
    let mut neighbours = Neighbours::default();
    let namespace_uids: BTreeSet<&str> = all.iter().map(|(_, item)| metadata_field(item, "uid")).collect();
    let of_stack = all.iter().filter(|(kind, item)| ours.contains_object(kind, item));
    let of_stack: BTreeSet<&str> = of_stack.map(|(_, item)| metadata_field(item, "uid")).collect();
    for (kind, item) in all.iter().filter(|(kind, item)| is_foreign(kind, item, ours, &namespace_uids)) {
        let name = metadata_field(item, "name").to_owned();
        if owners(item).any(|owner| owner["uid"].as_str().is_some_and(|uid| of_stack.contains(uid))) {
            neighbours.owned.insert(format!("{kind}/{name}"));
        }
        neighbours.objects.entry((*kind).to_owned()).or_default().insert(name);
    }
    neighbours
}

/// Whether to report an object as a neighbour. An object whose controller is in the namespace is omitted, because
/// listing the controller is enough. If the controller is elsewhere, the object is reported, since nothing else in
/// the namespace reveals that controller.
fn is_foreign(kind: &str, item: &Value, ours: &StackObjects<'_>, namespace_uids: &BTreeSet<&str>) -> bool {
    // Kubernetes creates these in every namespace, and recreates them.
    let namespace_defaults = [("ConfigMap", "kube-root-ca.crt"), ("ServiceAccount", "default")];
    let is_in_namespace =
        |owner: &Value| owner["uid"].as_str().is_some_and(|uid| namespace_uids.contains(uid));
    let derived = owners(item).any(|owner| owner["controller"] == true && is_in_namespace(owner));
    !(ours.contains_object(kind, item)
        || namespace_defaults.contains(&(kind, metadata_field(item, "name")))
        || derived)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_copied_label_does_not_make_an_object_part_of_the_stack() {
        let names = Names::for_tests();
        let mine = [names.server_secret(), names.stateful_set(), names.pvc(0), names.journal()];
        let ours = StackObjects::of(&names, mine.iter());
        let others = |kind: &str, name: &str| {
            let metadata = json!({ "name": name, "labels": { STACK_LABEL: "orders" } });
            is_foreign(kind, &json!({ "metadata": metadata }), &ours, &BTreeSet::new())
        };
        let theirs = [
            ("Secret", "orders-server-copy"),
            ("PersistentVolumeClaim", "data-orders-0-old"),
            ("ConfigMap", "orders-server"),
            ("StatefulSet.example.com", "orders"),
        ];
        assert!(theirs.iter().all(|(kind, name)| others(kind, name)));
        let stacks = [
            ("Secret", "orders-server"),
            ("StatefulSet.apps", "orders"),
            ("PersistentVolumeClaim", "data-orders-0"),
            ("ConfigMap", "orders-journal"),
            ("Pod", "orders-0"),
            ("EndpointSlice.discovery.k8s.io", "orders-x7k2p"),
            ("ConfigMap", "kube-root-ca.crt"),
        ];
        assert!(!stacks.iter().any(|(kind, name)| others(kind, name)));
    }

    #[test]
    fn controlled_object_is_reported_only_if_its_controller_is_outside_the_namespace() {
        let names = Names::for_tests();
        let mine = [names.stateful_set()];
        let owned_by = |owner: &str| json!({ "uid": format!("uid-{owner}"), "controller": false });
        let controlled_by = |owner: &str| json!({ "uid": format!("uid-{owner}"), "controller": true });
        let item = |kind, name: &str, owner: Option<Value>| {
            let owners = Vec::from_iter(owner);
            let metadata = json!({ "name": name, "uid": format!("uid-{name}"), "ownerReferences": owners });
            (kind, json!({ "metadata": metadata }))
        };
        let all = [
            item("StatefulSet.apps", "orders", None),
            item("Deployment.apps", "web", None),
            item("ReplicaSet.apps", "web-1", Some(controlled_by("web"))),
            item("Pod", "web-1-a", Some(controlled_by("web-1"))),
            // Made by an operator whose objects are not in a namespace.
            item("Pod", "postgres-0", Some(controlled_by("elsewhere"))),
            item("PersistentVolumeClaim", "backups", Some(owned_by("orders"))),
        ];
        let found = neighbours_among(&all, &StackObjects::of(&names, mine.iter()));
        let reported: Vec<String> = found
            .objects
            .iter()
            .flat_map(|(kind, names)| names.iter().map(move |name| format!("{kind}/{name}")))
            .collect();
        assert_eq!(reported, ["Deployment.apps/web", "PersistentVolumeClaim/backups", "Pod/postgres-0"]);
        assert_eq!(found.owned, ["PersistentVolumeClaim/backups".to_owned()].into());
    }

    #[test]
    fn every_version_of_a_group_is_listed_starting_with_the_preferred_one() {
        let version = |version: &str| json!({ "groupVersion": version });
        let group = json!({
            "preferredVersion": version("a/v1"),
            "versions": [version("a/v2alpha1"), version("a/v1")],
        });
        assert_eq!(api_group_versions(&group), ["a/v1", "a/v2alpha1"]);
    }
}
