//! The production readiness checklist of `check --production`, and the template of `init --production`.

use std::collections::BTreeSet;

use super::{Budget, ClientTls, Compaction, PeerTls, Spread, Stack, StorageKind};
use crate::value::{
    repair::Repair,
    version::{Outdated, Version},
};

/// A checklist item that the stack does not meet.
pub struct ChecklistGap {
    pub key: &'static str,
    /// What can go wrong with the current setting.
    pub risk: String,
    /// The setting to change, and the cost of changing it.
    pub remedy: String,
}

/// Returns the checklist items that the stack does not meet, most serious first.
pub fn unmet_checklist_items(stack: &Stack) -> Vec<ChecklistGap> {
    let request = stack.resources.requests.get("memory");
    let limit = stack.resources.limits.get("memory");
    let memory_risk = match request.zip(limit) {
        Some((request, limit)) if limit.bytes() / 2 <= request.bytes() => None,
        Some((request, limit)) => Some(format!(
            "members have a memory limit of {limit} but request only {request}, so they are evicted first \
             when a node runs low on memory"
        )),
        None => Some("members have no memory limit, so a member can exhaust its node's memory".to_owned()),
    };
    let text = serde_json::json!(stack).to_string();
    let unreplaced: BTreeSet<&str> = text.split('"').filter(|value| value.contains(PLACEHOLDER)).collect();
    let placeholder_risk =
        format!("the file still has placeholders: {}", Vec::from_iter(unreplaced.clone()).join(", "));
    let existing = &stack.tls.existing;
    let has_only_external_certificates =
        existing.client.is_some() && existing.peer.is_some() && existing.operator.is_some();
    let checklist = [
        (!unreplaced.is_empty(), "stack", placeholder_risk.as_str(), "replace each `change-me`"),
        (
            stack.backup.as_ref().is_none_or(|backup| backup.schedule.is_none()),
            "backup.schedule",
            "the data cannot be recovered if the volumes are lost",
            "set a schedule, `backup.bucket` and `backup.image`. You must provide the bucket. Each backup \
             runs in its own pod",
        ),
        (
            stack.members < 3,
            "cluster.members",
            "every restart is an outage",
            "use 3 members. Each member needs its own node and volume",
        ),
        (
            stack.storage.kind != StorageKind::Volume,
            "storage.kind",
            "the data is lost if most pods are deleted at the same time",
            "use persistent volumes. You must create a new stack to switch",
        ),
        (
            stack.tls.clients != ClientTls::Mutual || stack.tls.accept_plain,
            "tls.client.mode",
            "clients need no certificate",
            "use `mutual` without `accept_plain`. Every client will need a certificate. The change causes \
             a rolling restart",
        ),
        (
            stack.tls.peers != PeerTls::Mutual,
            "tls.peer.mode",
            "anyone who can reach the peer port can impersonate a member",
            "use `mutual`. The change causes a rolling restart",
        ),
        (
            !stack.monitoring.rules,
            "monitoring.rules",
            "there are no alerts for a lost quorum, a failing backup or an expiring certificate",
            "set it and `monitoring.pod_monitor` to true. This needs the Prometheus operator",
        ),
        (
            !stack
                .guard
                .iter()
                .flat_map(|guard| guard.allowed())
                .any(|repair| has_only_external_certificates || repair == Repair::Certificates),
            "guard.repairs",
            if has_only_external_certificates {
                "a full database stays full until someone runs `apply`"
            } else {
                "certificates expire unless someone runs `apply`"
            },
            "add the `certificates` and `space` repairs, and set `guard.image`. The guard runs as one \
             small pod with access to the CAs",
        ),
        (
            memory_risk.is_some(),
            "resources.requests.memory",
            memory_risk.as_deref().unwrap_or_default(),
            "request at least half of the memory limit, or lower `etcd.quota` to reduce the default limit. \
             Each member's node must have room for the request. The change causes a rolling restart",
        ),
        (
            !stack.version_pinned,
            "cluster.version",
            "a recreated stack gets the tool's default etcd version, which can change between releases",
            "set it to the version that `status` shows, which restarts no member. If that version has known \
             faults, `status` also names the release that fixes them",
        ),
        (
            stack.network.as_ref().is_none_or(|network| network.clients.is_none()),
            "network.allow_clients",
            "every pod in the cluster can reach the members",
            "list the allowed clients, and enable `network.policy`. Clients that are not listed lose \
             access",
        ),
        (
            stack.budget != Budget::Quorum,
            "disruption.budget",
            "draining nodes can cause a loss of quorum",
            "remove this setting to use the default PodDisruptionBudget. Node drains then wait until a \
             member can be evicted safely",
        ),
        (
            stack.placement.nodes != Spread::Required && stack.placement.affinity.is_none(),
            "placement.nodes",
            "one node failure can cause a loss of quorum",
            "remove this setting, so that each member must run on a different node. The change causes a \
             rolling restart",
        ),
        (
            stack
                .placement
                .affinity
                .as_ref()
                .is_some_and(|affinity| affinity.pointer(REQUIRED_ANTI_AFFINITY).is_none()),
            "placement.affinity",
            "a custom affinity replaces the default pod anti-affinity, so one node failure can cause a \
             loss of quorum",
            "remove `placement.affinity`, so that each member must run on a different node. If you need \
             its other rules, add a required `podAntiAffinity` instead. The change causes a rolling restart",
        ),
    ];
    checklist
        .into_iter()
        .filter(|(is_unmet, ..)| *is_unmet)
        .map(|(_, key, risk, remedy)| ChecklistGap { key, risk: risk.to_owned(), remedy: remedy.to_owned() })
        .collect()
}

/// Returns the risks that do not fail the check. Compaction is rightly off for some applications. An outdated etcd
/// must not fail it either, or upgrading this tool would block every other edit of an unchanged file.
pub(crate) fn warnings(stack: &Stack) -> Vec<ChecklistGap> {
    let version = Outdated::of(stack.version).map(|outdated| ChecklistGap {
        key: "cluster.version",
        risk: outdated.to_string(),
        remedy: format!(
            "{}. The change causes a rolling restart",
            stack.image.describe_edit_to(outdated.newest)
        ),
    });
    let compaction = (stack.etcd.auto_compaction == Compaction::Off).then(|| ChecklistGap {
        key: "etcd.auto_compaction",
        risk: "compaction is off, so old revisions fill the quota unless the application compacts them"
            .to_owned(),
        remedy: "set it to \"1h\" unless the application runs its own compaction (as kube-apiserver does). \
            The change causes a rolling restart"
            .to_owned(),
    });
    version.into_iter().chain(compaction).collect()
}

const REQUIRED_ANTI_AFFINITY: &str = "/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0";
const PLACEHOLDER: &str = "change-me";

/// Returns the stack file that `init --production` writes.
pub fn starter(name: &str) -> String {
    let version = Version::DEFAULT;
    let image = "change-me/etcdctl-stack:change-me-tag";
    format!(
        r#"# Replace each {PLACEHOLDER}, and then run `etcdctl-stack check --production` on this file.
[stack]
name = "{name}"
namespace = "etcd-{name}"

[cluster]
members = 3
version = "{version}"
data_folder = "etcd-{name}"

[storage]
size = "8Gi"
class = "change-me-ssd"
[etcd]
quota = "1Gi" # determines the default memory limit
[resources]
requests = {{ cpu = "500m", memory = "3Gi" }}

[backup]
bucket = "s3://change-me-bucket/etcd" # add `region`, or the `endpoint` of your own server
secret = "change-me-secret" # has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
image = "{image}" # `etcdctl-stack image` writes it, and prints its tag
schedule = "0 */6 * * *"
keep = 28
keep_daily = 30
compress = true

[maintenance]
defragment = "0 3 * * 0" # Sundays at 03:00 UTC, between two backups; each member stalls briefly in turn

[monitoring]
pod_monitor = true
rules = true
labels = {{ release = "change-me-release" }} # kube-prometheus-stack needs the name of its Helm release here
separate_job_labels = true # keeps that chart's etcd alerts from counting the guard as a member

[guard]
image = "{image}" # change both tags whenever you upgrade this tool
repairs = ["certificates", "space"]

[network]
policy = true
allow_clients = [{{ namespaceSelector.matchLabels."kubernetes.io/metadata.name" = "change-me-app" }}]
"#
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filled_in_template() -> String {
        starter("orders").replace(PLACEHOLDER, "ours")
    }

    fn parse(text: &str) -> Stack {
        crate::stack::parse_and_check("orders.toml", text).unwrap().stack
    }

    #[test]
    fn production_template_has_at_most_43_lines() {
        let file = starter("orders");
        assert!(file.lines().count() <= 43, "{file}");
    }

    #[test]
    fn production_template_schedules_a_defragmentation() {
        let stack = parse(&starter("orders"));
        assert!(stack.maintenance.is_some());
    }

    #[test]
    fn disabled_compaction_warns_but_passes_the_production_checklist() {
        for (compaction, count) in [("off", 1), ("1h", 0)] {
            let file =
                filled_in_template().replace("[etcd]", &format!("[etcd]\nauto_compaction = '{compaction}'"));
            let stack = parse(&file);
            assert_eq!((unmet_checklist_items(&stack).len(), warnings(&stack).len()), (0, count));
        }
    }

    #[test]
    fn outdated_etcd_warns_with_an_edit_that_covers_the_image() {
        let file = filled_in_template().replace(&Version::DEFAULT.to_string(), "3.6.16");
        let digest = format!("digest = 'sha256:{}'", "0".repeat(64));
        for (image, keys) in
            [("", &[][..]), ("tag = 'v3.6.16'", &["image.tag"]), (&digest, &["image.digest"])]
        {
            let stack = parse(&format!("{file}[image]\n{image}"));
            let [ChecklistGap { risk, remedy, .. }] = &warnings(&stack)[..] else { panic!("one warning") };
            assert!(unmet_checklist_items(&stack).is_empty() && risk.contains("etcd#22867"), "{risk}");
            assert!(
                remedy.starts_with(&format!("set `cluster.version` to \"{}\"", Version::DEFAULT)),
                "{remedy}"
            );
            assert_eq!(Vec::from_iter(remedy.split('`').filter(|part| part.starts_with("image."))), keys);
        }
    }

    #[test]
    fn production_checklist_names_the_setting_that_was_weakened() {
        let file = filled_in_template();
        let nodes = "[placement.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution]\n\
                     nodeSelectorTerms = [{ matchExpressions = [{ key = 'etcd', operator = 'Exists' }] }]";
        for (text, keys) in [
            (file.clone(), &[][..]),
            // The monitoring labels are optional, because not every Prometheus selects objects by label.
            (file.replace("\nlabels =", "\n#").replace("\nseparate_job_labels =", "\n#"), &[]),
            (file.replace("\n[maintenance]\ndefragment =", "\n#"), &[]),
            (file.replace("ours-release", "change-me-release"), &["stack"]),
            (format!("{file}[tls.peer]\nmode = 'off'"), &["tls.peer.mode"]),
            (file.replace("\"certificates\", ", ""), &["guard.repairs"]),
            (format!("{file}{nodes}"), &["placement.affinity"]),
        ] {
            let stack = parse(&text);
            assert_eq!(unmet_checklist_items(&stack).iter().map(|gap| gap.key).collect::<Vec<_>>(), keys);
        }
    }
}
