//! Parses the manifest of a Helm revision and works out which objects belong to etcd.

use std::collections::BTreeSet;

use serde_json::Value;
use serde_saphyr::DuplicateKeyPolicy;

use crate::{
    desired::Names,
    value::{object::items, references},
};

/// Kinds that are not workloads, and so need no upgrades of their own.
const PASSIVE: [&str; 18] = [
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
const AROUND_PODS: [&str; 7] = [
    "Certificate",
    "Issuer",
    "NetworkPolicy",
    "PodDisruptionBudget",
    "PodMonitor",
    "PrometheusRule",
    "Service",
];

/// A revision's manifest, with the stack's names to identify etcd in it.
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

    fn runs(&self) -> bool {
        self.body != Some(Value::Null) && !PASSIVE.contains(&self.field("/kind"))
    }

    /// Returns the objects that the pod template refers to.
    fn needs(&self) -> BTreeSet<String> {
        let places = ["/spec/template/spec", "/spec/jobTemplate/spec/template/spec"];
        let spec = places.iter().find_map(|place| self.body.as_ref()?.pointer(place));
        spec.map(references::of_pod).unwrap_or_default()
    }
}

impl<'a> Manifest<'a> {
    pub fn of(release: &'a Value, names: &'a Names) -> Self {
        let whole = release["manifest"].as_str().unwrap_or_default();
        let starts = whole.match_indices("\n---").map(|(at, _)| at + 1);
        let cuts: Vec<usize> = [0].into_iter().chain(starts).chain([whole.len()]).collect();
        let document = |cut: &[usize]| {
            let text = &whole[cut[0]..cut[1]];
            // Helm accepts duplicate keys, and some charts render them.
            let options = serde_saphyr::options! { duplicate_keys: DuplicateKeyPolicy::LastWins };
            let is_empty =
                text.lines().map(str::trim).all(|line| ["", "---"].contains(&line) || line.starts_with('#'));
            let body = if is_empty {
                Some(Value::Null)
            } else {
                serde_saphyr::from_str_with_options(text, options).ok()
            };
            Document { text, body }
        };
        Manifest { release, names, documents: cuts.windows(2).map(document).collect() }
    }

    fn is_here(&self, document: &Document<'_>) -> bool {
        let of_release = self.release["namespace"].as_str().unwrap_or_default();
        let own = Some(document.field("/metadata/namespace")).filter(|own| !own.is_empty());
        own.unwrap_or(of_release) == self.names.namespace
    }

    fn is_etcd(&self, document: &Document<'_>) -> bool {
        self.is_here(document) && document.name() == format!("StatefulSet/{}", self.names.stack)
    }

    fn etcd(&self) -> Option<&Document<'a>> {
        self.documents.iter().find(|document| self.is_etcd(document))
    }

    /// Names the release's chart as the label `helm.sh/chart` does.
    pub fn chart_and_version(&self) -> String {
        ["name", "version"]
            .map(|field| self.release["chart"]["metadata"][field].as_str().unwrap_or_default())
            .join("-")
    }

    /// Whether the manifest contains the stack's StatefulSet.
    pub fn lists_etcd(&self) -> bool {
        self.etcd().is_some()
    }

    /// Whether the StatefulSet may be inside a `List` or an unparsable document, where we cannot remove it.
    pub fn may_hide_etcd(&self) -> bool {
        let is_opaque = |one: &&Document<'_>| one.body.is_none() || one.field("/kind").ends_with("List");
        !self.lists_etcd()
            && self.documents.iter().filter(is_opaque).any(|one| one.text.contains("StatefulSet"))
    }

    /// Returns the path of etcd's chart, if it is a subchart whose only other workloads are Jobs and CronJobs.
    pub fn subchart(&self) -> Option<&str> {
        let chart = self.etcd()?.chart().filter(|chart| chart.contains("/charts/"))?;
        let mut beside = self.others().filter(|one| one.chart() == Some(chart));
        beside.all(|one| one.field("/kind").ends_with("Job")).then_some(chart)
    }

    /// Returns the path of the chart dedicated to etcd. This is [`Self::subchart`], or etcd's chart if all other
    /// workloads in the release are Jobs and CronJobs.
    pub fn own_chart(&self) -> Option<&str> {
        let is_alone = self.others().all(|one| one.field("/kind").ends_with("Job"));
        self.subchart().or_else(|| self.etcd()?.chart().filter(|_| is_alone))
    }

    fn others(&self) -> impl Iterator<Item = &Document<'a>> {
        self.documents.iter().filter(|one| one.runs() && !self.is_etcd(one))
    }

    /// Returns the workloads other than etcd, as `Kind/name`.
    pub fn other_programs(&self) -> BTreeSet<String> {
        self.others().map(Document::name).collect()
    }

    /// Returns the objects that etcd's pods need but that the release may still render without etcd. If we removed
    /// such an object, the next upgrade would add it again, and rolling that upgrade back would delete it.
    pub fn shared(&self) -> BTreeSet<String> {
        let (needed, taken) = (self.etcd().map(Document::needs).unwrap_or_default(), self.of_etcd());
        let listed = self.documents.iter().filter(|one| self.is_here(one)).map(Document::name);
        listed.filter(|name| needed.contains(name) && !taken.contains(name)).collect()
    }

    /// Returns the StatefulSet and its supporting objects. The chart's Jobs are left in the release, so that the
    /// next upgrade deletes them.
    pub fn of_etcd(&self) -> BTreeSet<String> {
        let (names, subchart) = (self.names, self.subchart());
        let needed = self.etcd().map(Document::needs).unwrap_or_default();
        let services =
            [names.peer_service(), names.client_service()].map(|key| format!("Service/{}", key.name));
        // The name alone is not enough: an application may own, say, a ConfigMap with etcd's address.
        let is_named_after_it = |one: &Document<'_>| {
            let name = one.field("/metadata/name");
            (name == names.stack || name.starts_with(&format!("{}-", names.stack)))
                && (needed.contains(&one.name()) || AROUND_PODS.contains(&one.field("/kind")))
        };
        let belongs = |one: &Document<'_>| match subchart {
            Some(_) => one.chart() == subchart,
            None => is_named_after_it(one),
        };
        let goes = |one: &&Document<'_>| {
            self.is_etcd(one)
                || self.is_here(one) && !one.runs() && (belongs(one) || services.contains(&one.name()))
        };
        let all = self.documents.iter().filter(|one| one.body != Some(Value::Null));
        all.filter(goes).map(Document::name).collect()
    }

    /// Returns the name of the Helm value that disables the subchart. Helm stores a dependency under its alias.
    pub fn switch(&self) -> Option<String> {
        let name = self.subchart()?.split_once("/charts/")?.1;
        let mut all = items(&self.release["chart"]["metadata"]["dependencies"]);
        let condition = all.find(|one| one["alias"] == name || one["name"] == name)?["condition"].as_str()?;
        condition.split(',').next().map(|first| first.trim().to_owned())
    }

    /// Returns the manifest without `objects`. `None` if the revision does not contain etcd, since any of those
    /// objects are then there for another purpose.
    pub fn without(&self, objects: &BTreeSet<String>) -> Option<String> {
        let stays = |one: &&Document<'_>| !self.is_here(one) || !objects.contains(&one.name());
        self.lists_etcd().then(|| self.documents.iter().filter(stays).map(|one| one.text).collect())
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

    #[test]
    fn a_subchart_is_taken_out_without_its_jobs_and_the_rest_stays_as_it_is() {
        let names = Names::of_a_test();
        let of_etcd = |kind: &str, name: &str| document("shop/charts/store", kind, name, "");
        let stay = [document("shop", "Deployment", "web", ""), of_etcd("CronJob", "defragment")];
        let go = [of_etcd("StatefulSet", &names.stack), of_etcd("Secret", "root")];
        let release = release(&names, &[go[0].clone(), stay.concat(), go[1].clone()]);
        let manifest = Manifest::of(&release, &names);
        assert_eq!(manifest.without(&manifest.of_etcd()), Some(stay.concat()));
        assert_eq!(Vec::from_iter(manifest.other_programs()), ["CronJob/defragment", "Deployment/web"]);
        assert_eq!(manifest.switch().as_deref(), Some("store.enabled"));
    }

    #[test]
    fn in_a_single_chart_what_other_programs_need_stays() {
        let names = Names::of_a_test();
        let all = [
            document("shop", "StatefulSet", &names.stack, "shop"),
            document("shop", "NetworkPolicy", &format!("{}-peers", names.stack), ""),
            document("shop", "ServiceAccount", "shop", ""),
            document("shop", "Deployment", "web", "shop"),
        ];
        let release = release(&names, &all);
        let manifest = Manifest::of(&release, &names);
        assert_eq!(manifest.without(&manifest.of_etcd()), Some(all[2..].concat()));
        assert_eq!(Vec::from_iter(manifest.shared()), ["ServiceAccount/shop"]);
        assert_eq!(manifest.own_chart(), None);
    }

    #[test]
    fn what_the_parent_renders_stays_even_if_only_etcd_needs_it() {
        let names = Names::of_a_test();
        let all = [
            document("shop/charts/store", "StatefulSet", &names.stack, "own"),
            document("shop", "ServiceAccount", "own", ""),
        ];
        let release = release(&names, &all);
        let manifest = Manifest::of(&release, &names);
        assert_eq!(
            (manifest.of_etcd().len(), Vec::from_iter(manifest.shared())),
            (1, vec!["ServiceAccount/own".into()])
        );
    }

    #[test]
    fn a_dependency_with_other_programs_is_not_switched_off_or_taken_out() {
        let names = Names::of_a_test();
        let address = format!("{}-endpoints", names.stack);
        let all = [
            ("StatefulSet", &*names.stack),
            ("Deployment", "web"),
            ("Service", "web"),
            ("ConfigMap", &address),
        ];
        let release = release(&names, &all.map(|(kind, name)| document("shop/charts/store", kind, name, "")));
        let manifest = Manifest::of(&release, &names);
        assert_eq!((manifest.of_etcd().len(), manifest.switch()), (1, None));
    }

    #[test]
    fn a_stateful_set_in_a_list_is_not_taken_for_absent() {
        let names = Names::of_a_test();
        let release = release(&names, &["---\nkind: List\nitems: [{ kind: StatefulSet }]\n".to_owned()]);
        assert!(Manifest::of(&release, &names).may_hide_etcd());
    }
}
