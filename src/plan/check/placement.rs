//! Predicts which nodes could run a member's pod, so that we never stop a member that has no node to return to.
//!
//! We model the node selector, required node affinity, taints, anti-affinity and spread between members, and
//! statically provisioned volumes. We do not model free CPU and memory, other pods' constraints or scheduler
//! plugins. See <https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/>.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::{
    desired::Desired,
    value::{
        object::{items, selector::selects_labels},
        quantity::Quantity,
    },
    world::{
        observed::{Live, Node, Pod, Volume},
        rules::placement::{is_managed_by_karpenter, label, selects_node, volume_bound_to},
    },
};

/// The number of nodes ruled out for each reason.
pub type Reasons = BTreeMap<&'static str, usize>;

/// The reason for a node that the pod's node selector or node affinity rules out.
const EXCLUDED: &str = "excluded by `placement`";

/// Where the node selector and node affinity that rule out a node come from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Constraints {
    /// From `[placement]`.
    StackFile,
    /// From fields that someone else has added to the pod template.
    PodTemplate,
}

impl Constraints {
    /// Returns the words for one of the [`Reasons`].
    pub fn describe(self, reason: &'static str) -> &'static str {
        match (self, reason) {
            (Constraints::PodTemplate, EXCLUDED) => "excluded by the pod template",
            _ => reason,
        }
    }

    /// Lists the reasons with their numbers of nodes, as in "1 not Ready; 2 without a free volume".
    pub fn describe_all(self, reasons: &Reasons) -> String {
        Vec::from_iter(reasons.iter().map(|(why, nodes)| format!("{nodes} {}", self.describe(why))))
            .join("; ")
    }
}

/// The reason for a node that is only ruled out by the previous pod template.
pub const REPELLED: &str = "ruled out by the anti-affinity of a running pod";

/// Whether a member's replacement may use the volume of the old member.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OldVolume {
    /// The volume counts as free, provided that it is wiped when it is released.
    Reusable,
    /// Only volumes that are already free count.
    Occupied,
}

/// Returns a node that could run the pod at `ordinal` once its old member and PVC are gone, preferring the node with
/// the fewest members.
///
/// `replicas` is the StatefulSet's size at that point.
pub fn find_node_for_member<'a>(
    desired: &Desired,
    live: &'a Live,
    ordinal: usize,
    replicas: usize,
    old_volume: OldVolume,
) -> Result<&'a Node, Reasons> {
    find_node_after_replacements(desired, live, ordinal, replicas, old_volume, &Promised::new())
}

/// The node that each member is expected to take when a plan replaces or restarts it, by ordinal.
pub type Promised<'a> = BTreeMap<usize, &'a Node>;

/// Like [`find_node_for_member`], once the members in `promised` have moved to their new nodes.
pub fn find_node_after_replacements<'a>(
    desired: &Desired,
    live: &'a Live,
    ordinal: usize,
    replicas: usize,
    old_volume: OldVolume,
    promised: &Promised<'a>,
) -> Result<&'a Node, Reasons> {
    let nodes = live.nodes.found().map_or(&[][..], Vec::as_slice);
    let others = other_members(desired, live, ordinal, replicas, promised);
    let is_free = |volume: &Volume| is_free_for(desired, live, ordinal, old_volume, volume);
    let mut candidates = Vec::from_iter(nodes);
    candidates.sort_by_key(|node| count_members_on(node, &others));
    first_suitable_node(candidates, |node| {
        rejection_reason(desired, node)
            .or_else(|| conflict_with_members(desired, node, nodes, &others))
            .or_else(|| no_free_volume_reason(desired, live, node, is_free))
    })
}

/// Returns the first node for which `why_not` gives no reason. If there is none, counts the nodes for each reason.
pub fn first_suitable_node<'a>(
    nodes: impl IntoIterator<Item = &'a Node>,
    why_not: impl Fn(&Node) -> Option<&'static str>,
) -> Result<&'a Node, Reasons> {
    let mut reasons = Reasons::new();
    for node in nodes {
        match why_not(node) {
            None => return Ok(node),
            Some(why) => *reasons.entry(why).or_default() += 1,
        }
    }
    Err(reasons)
}

fn is_free_for(
    desired: &Desired,
    live: &Live,
    ordinal: usize,
    old_volume: OldVolume,
    volume: &Volume,
) -> bool {
    let pvc = desired.names.pvc(ordinal).name;
    let names_pvc = volume.pvc == Some(format!("{}/{pvc}", desired.names.namespace));
    let is_reserved = !volume.released && live.pvc(&pvc).is_none();
    volume.free || names_pvc && (is_reserved || old_volume == OldVolume::Reusable && volume.emptied)
}

/// Returns true if the volumes are known to be statically provisioned, and none could take a new PVC for `ordinal`.
pub fn lacks_free_volume(desired: &Desired, live: &Live, ordinal: usize) -> bool {
    let is_usable = |volume: &Volume| {
        is_free_for(desired, live, ordinal, OldVolume::Reusable, volume) && can_bind(desired, volume)
    };
    live.volumes.found().is_some_and(|all| are_statically_provisioned(all) && !all.iter().any(is_usable))
}

/// Returns a node that could run the member at `ordinal` with its current volume, preferring the node that it is on,
/// and then the node with the fewest members. If the volume is unknown, any node is assumed to reach it.
pub fn find_node_for_restart<'a>(
    desired: &Desired,
    live: &'a Live,
    ordinal: usize,
    promised: &Promised<'a>,
) -> Result<&'a Node, Reasons> {
    let nodes = live.nodes.found().map_or(&[][..], Vec::as_slice);
    // A scale-down comes before the restarts.
    let others = other_members(desired, live, ordinal, desired.stack.members.into(), promised);
    let volume = volume_of(desired, live, ordinal);
    let current = live.pod(&desired.names.member(ordinal)).and_then(|pod| pod.node.as_ref());
    let mut candidates = Vec::from_iter(nodes);
    candidates.sort_by_key(|node| (Some(&node.name) != current, count_members_on(node, &others)));
    first_suitable_node(candidates, |node| {
        if volume.is_some_and(|volume| !selects_node(&volume.nodes, node)) {
            return Some("without access to its volume");
        }
        rejection_reason(desired, node).or_else(|| conflict_with_members(desired, node, nodes, &others))
    })
}

/// Returns the volume of a member's PVC. Returns `None` if the PVC has no volume, or if the volumes are unknown.
pub fn volume_of<'a>(desired: &Desired, live: &'a Live, ordinal: usize) -> Option<&'a Volume> {
    volume_bound_to(live.volumes.found()?, &desired.names.pvc(ordinal))
}

/// Whether the stack file says that an autoscaler adds and removes nodes, or Karpenter is known to manage a node.
pub fn has_autoscaler(desired: &Desired, live: &Live) -> bool {
    let mut nodes = live.nodes.found().into_iter().flatten();
    desired.stack.placement.autoscaler || nodes.any(is_managed_by_karpenter)
}

/// Another member's pod, at the time when a new pod is scheduled.
struct Neighbour<'a> {
    node: &'a Node,
    /// The spec of the template that the running pod was created from. `None` if the template is unknown, or if the
    /// plan has already given the member a new pod.
    spec: Option<&'a Value>,
}

/// Returns the members other than `ordinal` that occupy a node while the StatefulSet has this many replicas.
fn other_members<'a>(
    desired: &Desired,
    live: &'a Live,
    ordinal: usize,
    replicas: usize,
    promised: &Promised<'a>,
) -> Vec<Neighbour<'a>> {
    let is_gone = |other: usize| other == ordinal || other >= replicas || promised.contains_key(&other);
    let pods = live.pods.found().into_iter().flatten();
    let pods = pods.filter(|pod| !desired.names.ordinal_named(&pod.name).is_some_and(is_gone));
    let staying = pods.filter_map(|pod| {
        let node = live.nodes.found()?.iter().find(|node| Some(&node.name) == pod.node.as_ref())?;
        Some(Neighbour { node, spec: template_of(desired, live, pod).map(|template| &template["spec"]) })
    });
    let moved = promised.iter().filter(|(other, _)| **other != ordinal);
    staying.chain(moved.map(|(_, node)| Neighbour { node, spec: None })).collect()
}

fn count_members_on(node: &Node, members: &[Neighbour<'_>]) -> usize {
    members.iter().filter(|member| member.node.name == node.name).count()
}

/// Returns the template that a pod was created from, if it is the StatefulSet's or the revisions could be read.
fn template_of<'a>(desired: &Desired, live: &'a Live, pod: &Pod) -> Option<&'a Value> {
    let name = pod.revision.as_deref()?;
    let set = live.object(&desired.stateful_set.key).filter(|set| set.update_revision() == Some(name));
    let revision = live.revisions.found().into_iter().flatten().find(|revision| revision.name == name);
    revision.map(|revision| &revision.template).or(set.map(|set| &set.body["spec"]["template"]))
}

/// Returns why the other members keep a new pod off this node. Anti-affinity works both ways: a running pod's rules
/// also apply to a new pod that no longer has them.
fn conflict_with_members(
    desired: &Desired,
    node: &Node,
    all: &[Node],
    others: &[Neighbour<'_>],
) -> Option<&'static str> {
    let own_spec = &desired.pod.body["spec"];
    let repels =
        |other: &Neighbour<'_>| other.spec.is_some_and(|spec| keeps_apart(desired, spec, node, other.node));
    if others.iter().any(|other| keeps_apart(desired, own_spec, node, other.node)) {
        return Some("ruled out by pod anti-affinity");
    }
    let occupied = Vec::from_iter(others.iter().map(|other| other.node));
    topology_spread_violation(desired, node, all, &occupied)
        .or_else(|| others.iter().any(repels).then_some(REPELLED))
}

/// Returns why a node cannot run any of the stack's pods, ignoring the other pods on that node. A node from a
/// recording has no labels or taints, so we only check that it is Ready and schedulable.
pub fn rejection_reason(desired: &Desired, node: &Node) -> Option<&'static str> {
    let spec = &desired.pod.body["spec"];
    if !node.ready {
        return Some("not Ready");
    }
    let Some(traits) = &node.traits else { return (!node.schedulable).then_some("cordoned or tainted") };
    let tolerated =
        |taint: &Value| items(&spec["tolerations"]).any(|toleration| tolerates(toleration, taint));
    if traits.taints.iter().any(|taint| taint["effect"] != "PreferNoSchedule" && !tolerated(taint)) {
        return Some("cordoned, or tainted without a matching toleration");
    }
    (!matches_node_constraints(spec, node)).then_some(EXCLUDED)
}

/// Returns a member's volume if it is stranded: no node can both reach the volume and run the stack's pods.
pub fn stranded_volume<'a>(desired: &Desired, live: &'a Live, ordinal: usize) -> Option<&'a Volume> {
    let volume = volume_of(desired, live, ordinal)?;
    let nodes = live.nodes.found().into_iter().flatten();
    let mut reached = nodes.filter(|node| selects_node(&volume.nodes, node));
    reached.all(|node| rejection_reason(desired, node).is_some()).then_some(volume)
}

/// Returns true if a member's volume can only be reached from nodes that `[placement]` excludes. Returns false if the
/// volume, the nodes or their labels are unknown.
pub fn is_volume_on_excluded_nodes(desired: &Desired, live: &Live, ordinal: usize) -> bool {
    let volume = volume_of(desired, live, ordinal);
    let (Some(volume), Some(nodes)) = (volume, live.nodes.found()) else { return false };
    let reached = Vec::from_iter(nodes.iter().filter(|node| selects_node(&volume.nodes, node)));
    let is_excluded =
        |node: &&Node| node.traits.is_some() && !matches_node_constraints(&desired.pod.body["spec"], node);
    !volume.is_mountable_on_new_nodes() && !reached.is_empty() && reached.iter().all(is_excluded)
}

/// Returns true if a newly added node would have a volume for a new member. Always true with dynamic provisioning.
pub fn new_node_has_a_volume(desired: &Desired, live: &Live) -> bool {
    let is_usable =
        |volume: &Volume| volume.free && can_bind(desired, volume) && volume.is_mountable_on_new_nodes();
    live.volumes
        .found()
        .filter(|all| are_statically_provisioned(all))
        .is_none_or(|all| all.iter().any(is_usable))
}

/// Returns true if none of the volumes was provisioned dynamically. We then assume that no new volumes will appear.
pub fn are_statically_provisioned(volumes: &[Volume]) -> bool {
    !volumes.iter().any(|volume| volume.on_demand)
}

/// Counts the volumes that a new PVC of a member could bind to: those that are free, or reserved for that PVC.
pub fn count_free_volumes(desired: &Desired, live: &Live, volumes: &[Volume]) -> usize {
    let is_free = |volume: &Volume| {
        let mut ordinals = 0..usize::from(desired.stack.members);
        ordinals.any(|ordinal| is_free_for(desired, live, ordinal, OldVolume::Occupied, volume))
    };
    volumes.iter().filter(|volume| is_free(volume) && can_bind(desired, volume)).count()
}

/// Returns true if node selector and required affinity allow a node.
fn matches_node_constraints(spec: &Value, node: &Node) -> bool {
    let mut selector = spec["nodeSelector"].as_object().into_iter().flatten();
    let required = &spec["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"];
    selector.all(|(key, value)| label(node, key) == value.as_str()) && selects_node(required, node)
}

/// Whether the required anti-affinity in a pod's `spec` forbids members on both of these nodes.
fn keeps_apart(desired: &Desired, spec: &Value, node: &Node, other: &Node) -> bool {
    let terms = &spec["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"];
    let is_violated = |term: &Value| {
        let key = term["topologyKey"].as_str().unwrap_or_default();
        let here = label(node, key);
        applies_to_members(desired, term) && here.is_some() && label(other, key) == here
    };
    items(terms).any(is_violated)
}

/// Checks the required topology spread constraints.
fn topology_spread_violation(
    desired: &Desired,
    node: &Node,
    all: &[Node],
    occupied: &[&Node],
) -> Option<&'static str> {
    let spec = &desired.pod.body["spec"];
    let exceeds_max_skew = |rule: &Value| {
        let key = rule["topologyKey"].as_str().unwrap_or_default();
        let mut members: BTreeMap<&str, i64> = all
            .iter()
            .filter(|other| matches_node_constraints(spec, other))
            .filter_map(|other| Some((label(other, key)?, 0)))
            .collect();
        for domain in occupied.iter().filter_map(|other| label(other, key)) {
            members.entry(domain).and_modify(|count| *count += 1);
        }
        let enough = rule["minDomains"]
            .as_u64()
            .is_none_or(|least| u64::try_from(members.len()).is_ok_and(|all| all >= least));
        let fewest = if enough { members.values().min().copied().unwrap_or(0) } else { 0 };
        let here = label(node, key).and_then(|domain| members.get(domain));
        here.is_none_or(|count| count + 1 - fewest > rule["maxSkew"].as_i64().unwrap_or(1))
    };
    let mut rules = items(&spec["topologySpreadConstraints"])
        .filter(|rule| rule["whenUnsatisfiable"] != "ScheduleAnyway" && applies_to_members(desired, rule));
    rules.any(exceeds_max_skew).then_some("excluded by a topology spread constraint")
}

fn no_free_volume_reason(
    desired: &Desired,
    live: &Live,
    node: &Node,
    is_free: impl Fn(&Volume) -> bool,
) -> Option<&'static str> {
    let volumes = live.volumes.found().filter(|all| are_statically_provisioned(all))?;
    let is_usable = |volume: &&Volume| can_bind(desired, volume) && selects_node(&volume.nodes, node);
    (!volumes.iter().filter(is_usable).any(is_free)).then_some("without a free volume")
}

fn can_bind(desired: &Desired, volume: &Volume) -> bool {
    let Some(pvc) = &desired.pvc else { return false };
    let spec = &pvc.body["spec"];
    let size =
        spec["resources"]["requests"]["storage"].as_str().and_then(|size| size.parse::<Quantity>().ok());
    let mode = spec["volumeMode"].as_str().unwrap_or("Filesystem");
    items(&spec["accessModes"]).all(|mode| volume.access_modes.iter().any(|offered| mode == offered))
        && volume.mode == mode
        && volume.capacity >= size
}

/// Returns true if an anti-affinity term or a spread constraint is known to count every member. With `matchLabelKeys`,
/// a rule may only count the pods of one revision.
fn applies_to_members(desired: &Desired, rule: &Value) -> bool {
    let mut namespaces = items(&rule["namespaces"]).peekable();
    let is_in_namespace =
        namespaces.peek().is_none() || namespaces.any(|name| *name == desired.names.namespace);
    is_in_namespace
        && rule["matchLabelKeys"].is_null()
        && selects_labels(&rule["labelSelector"], &desired.pod.body["metadata"]["labels"])
}

/// <https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/>
fn tolerates(toleration: &Value, taint: &Value) -> bool {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let key = text(&toleration["key"]);
    let effect = text(&toleration["effect"]);
    let exists = toleration["operator"] == "Exists";
    (effect.is_empty() || taint["effect"] == *effect)
        && (taint["key"] == *key || (key.is_empty() && exists))
        && (exists || text(&toleration["value"]) == text(&taint["value"]))
}
