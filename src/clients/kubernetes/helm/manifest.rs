//! Parses the manifest of a Helm revision and works out which objects belong to etcd.

use std::collections::BTreeSet;

use serde_json::Value;
use serde_saphyr::DuplicateKeyPolicy;

use crate::{
    desired::Names,
    value::{limit, object::items, references},
};

/// Kinds that are not workloads, and so need no upgrades of their own.
const NON_WORKLOAD_KINDS: [&str; 18] = [
    "Certificate",
    "ClusterRole",
    "ClusterRoleBinding",
    "ConfigMap",
    "Ingress",
    "Issuer",
    "Namespace",
    "NetworkPolicy",
    "PersistentVolumeClaim",
    "PodDisruptionBudget",
    "PodMonitor",
    "PrometheusRule",
    "Role",
    "RoleBinding",
    "Secret",
    "Service",
    "ServiceAccount",
    "ServiceMonitor",
];

/// Kinds that support pods although the pod spec does not refer to them.
const SUPPORTING_KINDS: [&str; 7] = [
    "Certificate",
    "Issuer",
    "NetworkPolicy",
    "PodDisruptionBudget",
    "PodMonitor",
    "PrometheusRule",
    "Service",
];

/// A revision's manifest. The stack's names identify the objects that belong to etcd.
pub struct Manifest<'a> {
    release: &'a Value,
    names: &'a Names,
    documents: Vec<Document<'a>>,
}

struct Document<'a> {
    /// The YAML source, including the leading `---`.
    text: &'a str,
    /// `None` if the YAML is invalid, and `Value::Null` if the document is empty.
    body: Option<Value>,
}

impl Document<'_> {
    fn field(&self, pointer: &str) -> &str {
        self.body.as_ref().and_then(|body| body.pointer(pointer)?.as_str()).unwrap_or_default()
    }

    fn name(&self) -> String {
        format!("{}/{}", self.field("/kind"), self.field("/metadata/name"))
    }

    /// Returns the chart's path from the `# Source:` comment. `None` if a post-renderer has dropped the comment.
    fn chart(&self) -> Option<&str> {
        let source = self.text.lines().find_map(|line| line.strip_prefix("# Source: "))?;
        Some(source.split_once("/templates/")?.0)
    }

    fn is_workload(&self) -> bool {
        self.body != Some(Value::Null) && !NON_WORKLOAD_KINDS.contains(&self.field("/kind"))
    }

    /// Returns the objects that the pod template refers to.
    fn pod_references(&self) -> BTreeSet<String> {
        let pointers = ["/spec/template/spec", "/spec/jobTemplate/spec/template/spec"];
        let spec = pointers.iter().find_map(|pointer| self.body.as_ref()?.pointer(pointer));
        spec.map_or_default(references::of_pod)
    }
}

impl<'a> Manifest<'a> {
    pub fn of(release: &'a Value, names: &'a Names) -> Self {
        let whole = release["manifest"].as_str().unwrap_or_default();
        let starts = whole.match_indices("\n---").map(|(at, _)| at + 1);
        let boundaries: Vec<usize> = [0].into_iter().chain(starts).chain([whole.len()]).collect();
        let document = |bounds: &[usize]| {
            let text = &whole[bounds[0]..bounds[1]];
            // Helm accepts duplicate keys, and some charts render them.
            let mut options = limit::yaml::options();
            options.duplicate_keys = DuplicateKeyPolicy::LastWins;
            let is_empty =
                text.lines().map(str::trim).all(|line| ["", "---"].contains(&line) || line.starts_with('#'));
            let body = if is_empty {
                Some(Value::Null)
            } else {
                limit::yaml::prepare(text)
                    .ok()
                    .and_then(|text| serde_saphyr::from_str_with_options(&text, options).ok())
            };
            Document { text, body }
        };
        Manifest { release, names, documents: boundaries.windows(2).map(document).collect() }
    }

    fn is_in_stack_namespace(&self, document: &Document<'_>) -> bool {
        let release_namespace = self.release["namespace"].as_str().unwrap_or_default();
        let own = Some(document.field("/metadata/namespace")).filter(|own| !own.is_empty());
        own.unwrap_or(release_namespace) == self.names.namespace
    }

    fn is_etcd(&self, document: &Document<'_>) -> bool {
        self.is_in_stack_namespace(document) && document.name() == format!("StatefulSet/{}", self.names.stack)
    }

    fn etcd_document(&self) -> Option<&Document<'a>> {
        self.documents.iter().find(|document| self.is_etcd(document))
    }

    /// Returns the chart's name and version in the format of the `helm.sh/chart` label.
    pub fn chart_and_version(&self) -> String {
        ["name", "version"]
            .map(|field| self.release["chart"]["metadata"][field].as_str().unwrap_or_default())
            .join("-")
            .replace('+', "_")
    }

    /// Whether the manifest contains the stack's StatefulSet.
    pub fn contains_etcd(&self) -> bool {
        self.etcd_document().is_some()
    }

    /// Whether the manifest contains the stack's StatefulSet, or did until an adoption removed it.
    pub fn has_ever_contained_etcd(&self) -> bool {
        let comment = self.removal_comment();
        self.contains_etcd() || self.documents.iter().any(|document| document.text.contains(&comment))
    }

    /// Returns the line that an adoption leaves in the manifest. The line is a stored format, and `v1` is its version.
    ///
    /// An annotation on the revision's Secret would not last, because Helm overwrites the Secret at the next upgrade.
    fn removal_comment(&self) -> String {
        let Names { namespace, stack, .. } = self.names;
        format!("# etcdctl-stack/removed.v1: StatefulSet/{stack} in namespace {namespace}\n")
    }

    /// Whether the StatefulSet may be inside a `List` or an unparsable document, where we cannot remove it.
    pub fn may_hide_etcd(&self) -> bool {
        let is_opaque =
            |document: &&Document<'_>| document.body.is_none() || document.field("/kind").ends_with("List");
        !self.contains_etcd()
            && self.documents.iter().filter(is_opaque).any(|document| document.text.contains("StatefulSet"))
    }

    /// Returns the path of etcd's chart, if it is a subchart whose only other workloads are Jobs and CronJobs.
    pub fn subchart(&self) -> Option<&str> {
        let chart = self.etcd_document()?.chart().filter(|chart| chart.contains("/charts/"))?;
        let mut siblings = self.other_workload_documents().filter(|document| document.chart() == Some(chart));
        siblings.all(|document| document.field("/kind").ends_with("Job")).then_some(chart)
    }

    /// Returns the path of the chart dedicated to etcd. This is [`Self::subchart`], or etcd's chart if all other
    /// workloads in the release are Jobs and CronJobs.
    pub fn dedicated_chart(&self) -> Option<&str> {
        let is_alone =
            self.other_workload_documents().all(|document| document.field("/kind").ends_with("Job"));
        self.subchart().or_else(|| if is_alone { self.etcd_document()?.chart() } else { None })
    }

    fn other_workload_documents(&self) -> impl Iterator<Item = &Document<'a>> {
        self.documents.iter().filter(|document| document.is_workload() && !self.is_etcd(document))
    }

    /// Returns the workloads other than etcd, as `Kind/name`.
    pub fn other_workloads(&self) -> BTreeSet<String> {
        self.other_workload_documents().map(Document::name).collect()
    }

    /// Returns the objects that etcd's pods need but that must stay in the release, because the chart might still
    /// render them once etcd is disabled. If we removed such an object, the next upgrade would add it again, and
    /// rolling that upgrade back would delete it.
    pub fn shared_objects(&self) -> BTreeSet<String> {
        let needed = self.etcd_document().map_or_default(Document::pod_references);
        let taken = self.etcd_objects();
        let listed =
            self.documents.iter().filter(|document| self.is_in_stack_namespace(document)).map(Document::name);
        listed.filter(|name| needed.contains(name) && !taken.contains(name)).collect()
    }

    /// Returns the StatefulSet and its supporting objects. The chart's Jobs are left in the release, so that the
    /// next upgrade deletes them.
    pub fn etcd_objects(&self) -> BTreeSet<String> {
        let names = self.names;
        let subchart = self.subchart();
        let needed = self.etcd_document().map_or_default(Document::pod_references);
        let services =
            [names.peer_service(), names.client_service()].map(|key| format!("Service/{}", key.name));
        // The name alone is not enough: an application may own, say, a ConfigMap with etcd's address.
        let is_named_after_etcd = |document: &Document<'_>| {
            let name = document.field("/metadata/name");
            (name == names.stack || name.starts_with(&format!("{}-", names.stack)))
                && (needed.contains(&document.name()) || SUPPORTING_KINDS.contains(&document.field("/kind")))
        };
        let belongs = |document: &Document<'_>| match subchart {
            Some(_) => document.chart() == subchart,
            None => is_named_after_etcd(document),
        };
        let should_remove = |document: &&Document<'_>| {
            self.is_etcd(document)
                || self.is_in_stack_namespace(document)
                    && !document.is_workload()
                    && (belongs(document) || services.contains(&document.name()))
        };
        let all = self.documents.iter().filter(|document| document.body != Some(Value::Null));
        all.filter(should_remove).map(Document::name).collect()
    }

    /// Returns the name of the Helm value that disables the subchart. Helm stores a dependency under its alias.
    pub fn subchart_condition(&self) -> Option<String> {
        let name = self.subchart()?.split_once("/charts/")?.1;
        let mut all = items(&self.release["chart"]["metadata"]["dependencies"]);
        let condition =
            all.find(|dependency| dependency["alias"] == name || dependency["name"] == name)?["condition"]
                .as_str()?;
        condition.split(',').next().map(|first| first.trim().to_owned())
    }

    /// Returns the manifest without `objects`, under a comment that records the removal. `None` if the revision does
    /// not contain etcd. In such a revision, objects with these names serve another purpose.
    pub fn text_without_objects(&self, objects: &BTreeSet<String>) -> Option<String> {
        let should_keep = |document: &&Document<'_>| {
            !self.is_in_stack_namespace(document) || !objects.contains(&document.name())
        };
        let kept: String = self.documents.iter().filter(should_keep).map(|document| document.text).collect();
        self.contains_etcd().then(|| self.removal_comment() + &kept)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn document(chart: &str, kind: &str, name: &str, account: &str) -> String {
        format!(
            "---\n# Source: {chart}/templates/all.yaml\nkind: {kind}\nmetadata:\n  name: {name}\n  labels: {{ a: b, a: c }}\n\
             spec: {{ template: {{ spec: {{ serviceAccountName: \"{account}\" }} }} }}\n"
        )
    }

    fn release(names: &Names, documents: &[String]) -> Value {
        let dependency = json!({ "name": "store", "condition": "store.enabled, global.store" });
        let chart = json!({ "metadata": { "dependencies": [dependency] } });
        json!({ "namespace": names.namespace, "manifest": documents.concat(), "chart": chart })
    }

    fn text_after_adoption(manifest: &Manifest<'_>) -> String {
        manifest.text_without_objects(&manifest.etcd_objects()).expect("a manifest with etcd")
    }

    #[test]
    fn revision_that_an_adoption_has_edited_is_recognized_by_its_stack_only() {
        let names = Names::for_tests();
        let stored = include_str!("../../../../tests/fixtures/helm_manifests/1.yaml");
        let edited = release(&names, &[stored.to_owned()]);
        let manifest = Manifest::of(&edited, &names);
        assert!(manifest.has_ever_contained_etcd() && !manifest.contains_etcd() && !manifest.may_hide_etcd());
        assert_eq!(Vec::from_iter(manifest.other_workloads()), ["Deployment/web"]);

        for (stack, namespace) in [("order", "etcd"), ("orders", "etc")] {
            let other = Names::with_default_settings(stack, namespace);
            assert!(!Manifest::of(&edited, &other).has_ever_contained_etcd(), "{namespace}/{stack}");
        }
    }

    #[test]
    fn release_that_only_mentions_etcd_has_never_contained_it() {
        let names = Names::for_tests();
        let mut client = release(&names, &[document("shop", "ConfigMap", "etcd-endpoints", "")]);
        client["chart"]["templates"] = json!([{ "name": "templates/etcd-endpoints.yaml" }]);
        assert!(!Manifest::of(&client, &names).has_ever_contained_etcd());
    }

    #[test]
    fn removing_a_subchart_keeps_its_jobs_and_the_parent_chart() {
        let names = Names::for_tests();
        let in_subchart = |kind: &str, name: &str| document("shop/charts/store", kind, name, "");
        let kept = [document("shop", "Deployment", "web", ""), in_subchart("CronJob", "defragment")];
        let removed = [in_subchart("StatefulSet", &names.stack), in_subchart("Secret", "root")];
        let release = release(&names, &[removed[0].clone(), kept.concat(), removed[1].clone()]);
        let manifest = Manifest::of(&release, &names);
        assert_eq!(text_after_adoption(&manifest), manifest.removal_comment() + &kept.concat());
        assert_eq!(Vec::from_iter(manifest.other_workloads()), ["CronJob/defragment", "Deployment/web"]);
        assert_eq!(manifest.subchart_condition().as_deref(), Some("store.enabled"));
    }

    #[test]
    fn single_chart_keeps_objects_shared_with_other_workloads() {
        let names = Names::for_tests();
        let all = [
            document("shop", "StatefulSet", &names.stack, "shop"),
            document("shop", "NetworkPolicy", &format!("{}-peers", names.stack), ""),
            document("shop", "ServiceAccount", "shop", ""),
            document("shop", "Deployment", "web", "shop"),
        ];
        let release = release(&names, &all);
        let manifest = Manifest::of(&release, &names);
        assert_eq!(text_after_adoption(&manifest), manifest.removal_comment() + &all[2..].concat());
        assert_eq!(Vec::from_iter(manifest.shared_objects()), ["ServiceAccount/shop"]);
        assert_eq!(manifest.dedicated_chart(), None);
    }

    #[test]
    fn parent_chart_object_is_kept_even_if_only_etcd_uses_it() {
        let names = Names::for_tests();
        let all = [
            document("shop/charts/store", "StatefulSet", &names.stack, "own"),
            document("shop", "ServiceAccount", "own", ""),
        ];
        let release = release(&names, &all);
        let manifest = Manifest::of(&release, &names);
        assert_eq!(
            (manifest.etcd_objects().len(), Vec::from_iter(manifest.shared_objects())),
            (1, vec!["ServiceAccount/own".into()])
        );
    }

    #[test]
    fn subchart_with_other_workloads_is_not_disabled_or_removed() {
        let names = Names::for_tests();
        let address = format!("{}-endpoints", names.stack);
        let all = [
            ("StatefulSet", &*names.stack),
            ("Deployment", "web"),
            ("Service", "web"),
            ("ConfigMap", &address),
        ];
        let release = release(&names, &all.map(|(kind, name)| document("shop/charts/store", kind, name, "")));
        let manifest = Manifest::of(&release, &names);
        assert_eq!((manifest.etcd_objects().len(), manifest.subchart_condition()), (1, None));
    }

    #[test]
    fn manifest_with_a_stateful_set_inside_a_list_may_hide_etcd() {
        let names = Names::for_tests();
        let release = release(&names, &["---\nkind: List\nitems: [{ kind: StatefulSet }]\n".to_owned()]);
        assert!(Manifest::of(&release, &names).may_hide_etcd());
    }
}
