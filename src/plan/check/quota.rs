//! Checks the additional resources that the members need against the namespace's ResourceQuotas.
//!
//! Kubernetes enforces quotas on each pod and PVC separately. The dry run of one pod can pass even though three pods
//! do not fit, and the run would then get stuck halfway through adding members or expanding volumes.
//!
//! We take the amounts from the dry-run results, so they include what admission adds, such as LimitRange defaults.

use serde_json::Value;

use crate::{
    plan::{
        Action, Blocked, Check, CheckKind, CheckOutcome, Code,
        compare::memory_limit_advice,
        members::procedures::Moved,
        model::context::PlanContext,
        objects::dry_runs::{admitted_object, next_pod, next_pvc},
    },
    value::{
        object::{Object, items},
        quantity::Quantity,
    },
    world::{
        observed::{Pvc, Quota, Scope},
        roster::MemberFacts,
    },
};

/// Checks the quotas. Returns `None` if there are none, or if the members need no additional resources.
pub fn check_quotas(context: PlanContext<'_>, moves: &[Moved]) -> Option<(Check, Vec<Blocked>)> {
    let demand = Demand::of(context, moves);
    if !demand.needs_more_resources() {
        return None;
    }
    let quotas = match context.observed.live.quotas.known() {
        Ok(quotas) => quotas.filter(|quotas| !quotas.is_empty())?,
        Err(reason) => {
            return Some((Check::new(CheckKind::Quota, CheckOutcome::Unchecked, reason), Vec::new()));
        }
    };
    let blocked: Vec<Blocked> = quotas.iter().flat_map(|quota| demand.exceeded_resources(quota)).collect();
    let names: Vec<String> = quotas.iter().map(|quota| format!("`{}`", quota.name)).collect();
    let what = if names.len() == 1 { "quota" } else { "quotas" };
    let outcome = if blocked.is_empty() { CheckOutcome::Pass } else { CheckOutcome::Fail };
    Some((Check::new(CheckKind::Quota, outcome, format!("{what} {}", names.join(", "))), blocked))
}

/// Returns how storage use changes in each StorageClass when members are replaced. Only includes members whose new
/// PVC has a different class or size. The old PVC counts as a negative amount.
fn replacement_storage(context: PlanContext<'_>) -> Vec<(Option<String>, Quantity)> {
    if context.desired.pvc.is_none() {
        return Vec::new();
    }
    let storage = &context.desired.stack.storage;
    let members =
        context.roster.members().filter(|member| context.resolved_intent.replace.contains_key(&member.name));
    let changes = members.filter_map(|member| {
        let old = member.pvc?;
        let class = storage.class.clone().or_else(|| old.class.clone());
        let size = old.requested?;
        (class != old.class || size != storage.size)
            .then(|| [(class, storage.size), (old.class.clone(), Quantity::ZERO - size)])
    });
    changes.flatten().collect()
}

/// The inputs for computing how much more of each resource the members need.
struct Demand<'a> {
    /// The desired number of members. `pods` and `pvcs` count the members that already have a pod or a PVC.
    members: usize,
    pods: usize,
    pvcs: usize,
    /// A new pod after admission. Without a live pod template, existing pods are assumed to match it.
    pod: &'a Value,
    live_template: Option<&'a Value>,
    /// A new pod before admission.
    wanted: &'a Value,
    pvc: &'a Value,
    /// The StorageClass and size change of each volume that is expanded or replaced.
    growth: Vec<(Option<String>, Quantity)>,
    /// Advice on lowering `limits.memory`, for when the stack file does not set it explicitly.
    memory_advice: Option<String>,
}

impl<'a> Demand<'a> {
    fn of(context: PlanContext<'a>, moves: &[Moved]) -> Self {
        let PlanContext { desired, observed, roster, .. } = context;
        let members = usize::from(desired.stack.members);
        let has_pod = |member: &&MemberFacts<'_>| member.pod.is_some_and(|pod| !pod.terminating);
        // The dry run used the next pod or PVC to be created. If nothing will be created, it used the first member's
        // pod or PVC.
        let stored = |next: Option<Object>, first: &'a Object| {
            &admitted_object(observed, &next.as_ref().unwrap_or(first).key).unwrap_or(first).body
        };
        let pvc = desired.pvc.as_ref().map(|first| stored(next_pvc(desired, &observed.live), first));
        let set = observed.live.object(&desired.names.stateful_set());
        Demand {
            members,
            pods: roster.members().take(members).filter(has_pod).count(),
            pvcs: match &desired.pvc {
                Some(_) => roster.members().take(members).filter(|member| member.pvc.is_some()).count(),
                None => members,
            },
            pod: stored(next_pod(desired, &observed.live), &desired.pod),
            live_template: set.and_then(|set| set.body.pointer("/spec/template")),
            wanted: &desired.pod.body,
            pvc: pvc.unwrap_or(&Value::Null),
            growth: [expansion_storage(context, moves), replacement_storage(context)].concat(),
            memory_advice: memory_limit_advice(desired),
        }
    }

    fn needs_more_resources(&self) -> bool {
        let more = |kind: &str| {
            let names = ["cpu", "memory", "ephemeral-storage"];
            names.iter().any(|name| self.additional_compute(kind, name).is_positive())
        };
        let grows = !self.growth.is_empty();
        grows || self.members > self.pods || self.members > self.pvcs || more("requests") || more("limits")
    }

    /// Returns a reason to block the plan for each resource that would exceed the quota.
    fn exceeded_resources(&self, quota: &Quota) -> Vec<Blocked> {
        if !quota.scopes.iter().all(|scope| self.matches_scope(scope)) {
            return Vec::new();
        }
        let exceeded = quota.hard.iter().filter_map(|(name, hard)| {
            let used = quota.used.get(name).copied().unwrap_or(Quantity::ZERO);
            let left = *hard - used;
            let need = self.needed_amount(name, quota.scopes.is_empty())?;
            (need.is_positive() && need > left)
                .then(|| self.blocked_by_quota(&quota.name, name, need, left, *hard))
        });
        exceeded.collect()
    }

    fn blocked_by_quota(
        &self,
        quota: &str,
        name: &str,
        need: Quantity,
        left: Quantity,
        hard: Quantity,
    ) -> Blocked {
        let new = self.members.saturating_sub(self.pods);
        let plural = |number: usize| if number == 1 { "member needs" } else { "members need" };
        let who = match self.pods {
            0 => format!("{new} {}", plural(new)),
            _ if new > 0 => format!("{new} more {}", plural(new)),
            _ if self.members == 1 => "the member would need an additional".to_owned(),
            _ => "the members would need an additional".to_owned(),
        };
        let left = if left.is_positive() { left } else { Quantity::ZERO };
        let help = match &self.memory_advice {
            Some(advice) if name == "limits.memory" => {
                format!("ask for a larger quota, or set a lower limit: {advice}")
            }
            _ => "ask for a larger quota, or lower `[resources]`, `storage.size` or `members`".to_owned(),
        };
        Blocked::because(
            Code::Quota,
            format!(
                "{who} {need} {}, but quota `{quota}` has only {left} of {hard} left",
                resource_display_name(name)
            ),
            help,
        )
    }

    /// Returns how much more of the quota resource `name` the members need, or `None` if they do not use that
    /// resource.
    fn needed_amount(&self, name: &str, with_pvcs: bool) -> Option<Quantity> {
        let count = |number: usize| Quantity::milli(1000) * number;
        let pvcs = self.members.saturating_sub(self.pvcs);
        let storage = || parse_quantity(self.pvc.pointer("/spec/resources/requests/storage")) * pvcs;
        let growth = |class: Option<&str>| {
            let of_class =
                self.growth.iter().filter(|(pvc_class, _)| class.is_none() || pvc_class.as_deref() == class);
            of_class.fold(Quantity::ZERO, |all, (_, more)| all + *more)
        };
        let of_class = name.split_once(".storageclass.storage.k8s.io/");
        match (name, of_class) {
            ("pods" | "count/pods", _) => Some(count(self.members.saturating_sub(self.pods))),
            ("persistentvolumeclaims" | "count/persistentvolumeclaims", _) if with_pvcs => Some(count(pvcs)),
            ("requests.storage", _) if with_pvcs => Some(storage() + growth(None)),
            (_, Some((class, what))) if with_pvcs => {
                let is_new = self.pvc["spec"]["storageClassName"] == class;
                let new = |amount: Quantity| if is_new { amount } else { Quantity::ZERO };
                let is_size = what == "requests.storage";
                Some(if is_size { new(storage()) + growth(Some(class)) } else { new(count(pvcs)) })
            }
            ("cpu" | "memory" | "ephemeral-storage", _) => Some(self.additional_compute("requests", name)),
            _ => {
                let (kind, name) =
                    name.split_once('.').filter(|(kind, _)| ["requests", "limits"].contains(kind))?;
                Some(self.additional_compute(kind, name))
            }
        }
    }

    /// Returns the total that all pods will need, minus what existing pods use. `kind` is `requests` or `limits`.
    fn additional_compute(&self, kind: &str, name: &str) -> Quantity {
        let each = pod_resource_total(self.pod, kind, name);
        let now =
            self.live_template.map_or(Quantity::ZERO, |template| pod_resource_total(template, kind, name));
        // Assume that admission added the same amount to the existing pods as to the new pod.
        let now = if self.is_amount_unchanged(kind, name) { each } else { now };
        each * self.members - now * self.pods
    }

    /// Returns true if existing and new pods have the same amount of a resource. If neither template sets it, we
    /// assume that admission gives all pods the same default.
    fn is_amount_unchanged(&self, kind: &str, name: &str) -> bool {
        let now = self.live_template.map(|template| pod_resource_total(template, kind, name));
        let is_added = !pod_resource_total(self.wanted, kind, name).is_positive();
        now.is_none_or(|now| {
            now == pod_resource_total(self.pod, kind, name) || is_added && !now.is_positive()
        })
    }

    /// Returns true if a quota with this scope counts the members' pods.
    fn matches_scope(&self, Scope { name, operator, values }: &Scope) -> bool {
        let best_effort = ["requests", "limits"].iter().all(|kind| {
            ["cpu", "memory"].iter().all(|name| !pod_resource_total(self.pod, kind, name).is_positive())
        });
        let class = self.pod["spec"]["priorityClassName"].as_str();
        let listed = class.is_some_and(|class| values.iter().any(|value| value == class));
        match (name.as_str(), operator.as_str()) {
            ("NotTerminating", _) => true,
            ("BestEffort", _) => best_effort,
            ("NotBestEffort", _) => !best_effort,
            ("PriorityClass", "In") => listed,
            ("PriorityClass", "NotIn") => class.is_some() && !listed,
            ("PriorityClass", "Exists") => class.is_some(),
            ("PriorityClass", "DoesNotExist") => class.is_none(),
            _ => false,
        }
    }
}

/// Returns the StorageClass and additional size of each PVC that the plan expands.
fn expansion_storage(context: PlanContext<'_>, moves: &[Moved]) -> Vec<(Option<String>, Quantity)> {
    let size = context.desired.stack.storage.size;
    let actions = || moves.iter().flat_map(|moved| &moved.step.actions);
    let is_grown = |ordinal: usize| {
        actions().any(|action| matches!(action, Action::Grow { ordinal: grown, .. } if *grown == ordinal))
    };
    let more = |pvc: &Pvc| {
        let requested = pvc.requested.filter(|requested| *requested < size)?;
        Some((pvc.class.clone(), size - requested))
    };
    context
        .roster
        .members()
        .filter(|member| is_grown(member.ordinal))
        .filter_map(|member| more(member.pvc?))
        .collect()
}

fn parse_quantity(value: Option<&Value>) -> Quantity {
    value.and_then(|value| value.as_str()?.parse().ok()).unwrap_or(Quantity::ZERO)
}

/// Sums a request or limit over a pod's containers. As in Kubernetes, a missing request defaults to the limit.
fn pod_resource_total(pod: &Value, kind: &str, name: &str) -> Quantity {
    let container_amount = |container: &Value| {
        let resources = &container["resources"];
        parse_quantity(resources[kind].get(name).or(resources["limits"].get(name)))
    };
    items(&pod["spec"]["containers"])
        .map(container_amount)
        .fold(Quantity::ZERO, |total, quantity| total + quantity)
}

/// Returns a quota resource's name for messages, such as `cpu` for `requests.cpu`.
fn resource_display_name(name: &str) -> String {
    match name {
        "requests.cpu" => "cpu".to_owned(),
        "requests.memory" => "memory".to_owned(),
        "requests.storage" => "storage".to_owned(),
        "persistentvolumeclaims" | "count/persistentvolumeclaims" => "PVCs".to_owned(),
        "pods" | "count/pods" => "pods".to_owned(),
        "cpu" | "memory" => name.to_owned(),
        other => match other.split_once(".storageclass.storage.k8s.io/") {
            Some((class, "requests.storage")) => format!("storage of class {class}"),
            Some((class, _)) => format!("PVCs of class {class}"),
            None => format!("of `{other}`"),
        },
    }
}
