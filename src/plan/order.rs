//! Arranges object changes and membership steps ("moves") in a safe order:
//!
//! 1. Create the namespace and protect the PVCs.
//! 2. Adopt another tool's cluster, then individual objects.
//! 3. Label the PVCs, remove foreign fields, and issue and revoke certificates.
//! 4. Grow the volumes, if the pod template changes. Set the peer URLs that members need while they restart.
//! 5. Apply the objects that members need to start, and the pod template, which only takes effect on a restart.
//! 6. Bootstrap the cluster.
//! 7. Create the client Service once the cluster is sealed (no member can start without data). Any earlier, a
//!    client could write to a first member that might still be replaced by an empty one.
//! 8. Change the members, one at a time.
//! 9. Delete the objects that are no longer in the stack file.
//!
//! Access to etcd is granted just before the client Service is created. If the Service already exists, access is
//! granted before the membership steps. Access is revoked after those steps, unless restarts must close open watches or
//! the client Service is yet to be created.
//! `members::budget` decides when the PodDisruptionBudget changes.

use std::collections::BTreeMap;

use super::{
    Action, Expects, IssueReason, Precondition, Step,
    actions::{Inputs, apply, issue, no_new_foreign_fields, with_live_membership_fields},
    members::{
        budget::Schedule,
        peer_urls::PeerUrls,
        procedures::{Moved, State},
        protect,
        upgrade::Upgrade,
    },
    trust::{access::Changes, applications, revocation, rotation},
};
use crate::{
    desired::{Desired, SecretRequest, Window, install},
    value::{
        certificate::{Side, Writes},
        object::{Kind, Object, ObjectKey},
        quantity::count,
    },
    world::observed::Lookup,
};

mod adopting;
mod adopting_cluster;
pub mod end_of_stack;
mod expiry_alert;
mod labelling;
mod pruning;
mod recreating;
mod removing_fields;

/// The steps that run before and after the membership steps.
#[derive(Debug)]
pub struct StepsAround {
    /// Updates to the members' peer URLs.
    pub peer_urls: PeerUrls,
    /// The steps that prepare and complete a change of etcd version.
    pub upgrade: Upgrade,
    /// Updates to the PodDisruptionBudget.
    pub budget: Schedule,
}

/// Returns all the steps of a plan, in execution order.
pub fn steps(inputs: &Inputs<'_>, access: &Changes, around: StepsAround, moves: &[Moved]) -> Vec<Step> {
    let StepsAround { peer_urls, upgrade, budget } = around;
    let mut steps = Vec::new();
    steps.extend(namespace_step(inputs));
    steps.extend(protect::pvcs(inputs));
    steps.extend(adopting_cluster::adopt_cluster(inputs));
    // During a `--move-in`, Secrets that applications already use must not change until the source cluster has stopped.
    let deferred_secrets = match applications::index_after_source_stops(moves.iter().map(|moved| &moved.step))
    {
        Some(_) => applications::secrets_in_use(inputs.desired, inputs.live),
        None => Vec::new(),
    };
    let is_immediate = |key: &ObjectKey| !deferred_secrets.contains(key);
    let is_deferred = |key: &ObjectKey| deferred_secrets.contains(key);
    steps.extend(adopting::adoptions(inputs, is_immediate));
    steps.extend(labelling::pvcs(inputs));
    steps.extend(removing_fields::remove_fields(inputs));
    let revocation = revocation::steps(inputs.desired, inputs.live, inputs.context.now);
    steps.extend(revocation.before_issuing);
    steps.extend(certificates_step(inputs, is_immediate));
    steps.extend(revocation.after_issuing);
    let growing = moves.iter().take_while(|moved| !moved.before.rollout.grows_first.is_empty()).count();
    steps.extend(moves[..growing].iter().map(|moved| moved.step.clone()));
    steps.extend(upgrade.first.iter().cloned());
    steps.extend(peer_urls.first);
    steps.extend(apply_objects_step(inputs, &budget, is_immediate));
    steps.extend(upgrade.second.clone());
    // Only the peer Service is recreated here. The client Service is handled with the membership steps.
    steps.extend(recreating::recreate_service_step(inputs, &inputs.desired.peer_service));
    steps.extend(membership_steps(inputs, &access.gives, &budget, moves, growing));
    if let Some(at) = applications::index_after_source_stops(&steps) {
        let written = certificates_step(inputs, is_deferred).into_iter().chain(apply_objects_step(
            inputs,
            &budget,
            is_deferred,
        ));
        steps.splice(at..at, adopting::adoptions(inputs, is_deferred).into_iter().chain(written));
    }
    steps.extend(peer_urls.last);
    steps.extend(upgrade.last.clone());
    steps.extend(access.takes.iter().cloned());
    add_streamer_step(inputs, &mut steps);
    steps.extend(deferred_backup_step(inputs));
    steps.extend(expiry_alert::after(inputs, &steps));
    steps.extend(pruning::prune(inputs));
    upgrade.add_preparation(&mut steps, &inputs.desired.names.stateful_set());
    update_expected_objects(&mut steps);
    steps
}

/// Returns the steps of a repair. Unlike `steps`, this never creates the namespace, or adopts or prunes objects.
pub fn steps_for_repair(inputs: &Inputs<'_>, budget: &Schedule, moves: &[Moved]) -> Vec<Step> {
    let move_steps = (0..)
        .zip(moves)
        .flat_map(|(index, moved)| budget.with_budget_steps(inputs, index, moved.step.clone()));
    certificates_step(inputs, |_| true)
        .into_iter()
        .chain(apply_objects_step(inputs, budget, |_| true))
        .chain(move_steps)
        .collect()
}

/// Updates each action's `expects` to account for the objects that earlier actions create or delete.
fn update_expected_objects(steps: &mut [Step]) {
    let mut exists_after: BTreeMap<ObjectKey, bool> = BTreeMap::new();
    for action in steps.iter_mut().flat_map(|step| &mut step.actions) {
        match action {
            Action::Orphan { key, .. } | Action::Delete { key, .. } => {
                exists_after.insert(key.clone(), false);
            }
            Action::Apply { object, expects, .. }
            | Action::Issue { object, expects, .. }
            | Action::StopMembers { object, expects, .. } => {
                let exists = exists_after.get(&object.key).copied();
                match (exists, &*expects) {
                    (Some(true), _) => *expects = Expects::MadeBefore,
                    (Some(false), _) | (None, Expects::Absent) => {
                        *expects = Expects::Absent;
                        exists_after.insert(object.key.clone(), true);
                    }
                    (None, _) => {}
                }
            }
            _ => {}
        }
    }
}

fn namespace_step(inputs: &Inputs<'_>) -> Option<Step> {
    let object = inputs.desired.namespace.clone();
    let missing = inputs.live.objects.get(&object.key).is_some_and(Lookup::is_absent);
    missing.then(|| {
        Step::new(
            format!("create {}, then check the predicted objects again", object.key),
            vec![Action::CreateNamespace { object }],
        )
    })
}

/// Builds the step that issues the certificates that are due, limited to the Secrets that the predicate selects.
fn certificates_step(inputs: &Inputs<'_>, is_selected: impl Fn(&ObjectKey) -> bool) -> Option<Step> {
    let mut issues = inputs.issues.clone();
    issues.retain(|key, _| is_selected(key));
    let issued = |secret: &SecretRequest| {
        let key = &secret.object.key;
        let reason = issues.get(key)?.clone();
        let writes = choose_secret_write(inputs, secret, &reason);
        let mut secret = secret.clone();
        if let (Writes::Next, IssueReason::Rotation(name)) = (writes, &reason) {
            secret.request.subject.clone_from(name);
        }
        let issue = issue(inputs, &secret, reason, writes);
        Some(recreating::delete_action(inputs, key).into_iter().chain([issue]))
    };
    let actions: Vec<Action> = inputs.desired.secrets.iter().filter_map(issued).flatten().collect();
    let recreated = inputs.desired.secrets.iter().map(|secret| &secret.object.key);
    let recreated = recreated.filter(|key| issues.contains_key(key) && inputs.recreated.contains_key(key));
    let unchanged = recreated.map(|key| no_new_foreign_fields(inputs, key));
    (!issues.is_empty())
        .then(|| Step::new(certificates_title(inputs.desired, &issues), actions).requires(unchanged))
}

/// Decides what to write into a certificate's Secret. During a CA rotation, a renewed certificate is signed by
/// the same CA as before.
fn choose_secret_write(inputs: &Inputs<'_>, secret: &SecretRequest, reason: &IssueReason) -> Writes {
    let key = &secret.object.key;
    let is_new = inputs.live.object(key).is_none() || inputs.recreated.contains_key(key);
    let next = secret.ca.as_ref().and_then(|ca| rotation::incoming_ca(inputs.live, ca));
    match reason {
        IssueReason::Rotation(_) if secret.ca.is_none() => Writes::Next,
        IssueReason::Missing | IssueReason::Stored { .. } if secret.ca.is_none() => Writes::First,
        _ if is_new => Writes::First,
        _ if next.is_some_and(|next| rotation::is_signed_by(inputs.live, key, next)) => Writes::ByNext,
        _ => Writes::Another,
    }
}

fn certificates_title(desired: &Desired, issues: &BTreeMap<ObjectKey, IssueReason>) -> String {
    let cas = Side::BOTH.map(|side| desired.names.ca(side));
    let created = cas.iter().filter_map(|key| match issues.get(key)? {
        IssueReason::Rotation(name) => Some(format!("`{name}`")),
        _ => None,
    });
    let created: Vec<String> = created.collect();
    if !created.is_empty() {
        let too = if created.len() == 1 { "it" } else { "them" };
        return format!("create {}, and add {too} to the trusted CAs", created.join(" and "));
    }
    let restored = issues.values().filter(|reason| matches!(reason, IssueReason::Stored { .. })).count();
    if restored > 0 {
        let issued = count(issues.len() - restored, "certificate");
        return format!("restore {} from the backups, and issue {issued}", count(restored, "CA"));
    }
    let renewal = issues.values().all(|reason| *reason != IssueReason::Missing);
    let verb = if renewal { "renew" } else { "issue" };
    let tail = if renewal { ": members load them at the next TLS handshake, without a restart" } else { "" };
    format!("{verb} {}{tail}", count(issues.len(), "certificate"))
}

/// Builds the step that creates the objects that members need to start, and updates existing objects.
///
/// The StatefulSet, the bootstrap ConfigMap and normally the client Service are only updated here. They are
/// created with the membership steps.
fn apply_objects_step(
    inputs: &Inputs<'_>,
    budget: &Schedule,
    is_selected: impl Fn(&ObjectKey) -> bool,
) -> Option<Step> {
    let Desired { names, .. } = inputs.desired;
    let is_applied_later = |key: &ObjectKey| {
        let made_by_moves = [names.stateful_set(), names.bootstrap()].contains(key)
            || *key == names.client_service() && is_client_service_deferred(inputs);
        adopting::must_wait_for_bootstrap(inputs, key)
            || expiry_alert::certificate_expiry_rule(inputs).is_some_and(|rule| rule.key == *key)
            || *key == names.streamer(Kind::Deployment)
            || *key == names.backup() && is_backup_deferred(inputs)
            || made_by_moves && inputs.live.objects.get(key).is_none_or(Lookup::is_absent)
    };
    let is_due = |key: &ObjectKey| {
        *key != inputs.desired.namespace.key
            && inputs.changed.contains(key)
            && !inputs.issues.contains_key(key)
            && !is_applied_later(key)
            && inputs.recreated.get(key).is_none_or(|recreated| recreated.in_place)
    };
    let action = |object: &Object| {
        if object.key == names.budget() {
            budget.initial_action(inputs)
        } else if is_due(&object.key) {
            Some(apply(inputs, &with_live_membership_fields(inputs, object), Vec::new()))
        } else {
            None
        }
    };
    let objects = inputs.desired.objects().into_iter().filter(|object| is_selected(&object.key));
    let actions: Vec<Action> = objects.filter_map(action).collect();
    let keys: Vec<String> = actions.iter().filter_map(applied_key).map(ToString::to_string).collect();
    (!actions.is_empty()).then(|| Step::new(format!("apply {}", keys.join(", ")), actions))
}

/// Adds the step that applies the streamer's Deployment.
///
/// The step normally follows the membership steps, so that the streamer starts and stops after the members do. In a new
/// cluster the step comes before the client Service, because creating the Service waits for the streamer to start.
fn add_streamer_step(inputs: &Inputs<'_>, steps: &mut Vec<Step>) {
    let Some(object) = &inputs.desired.streamer else { return };
    let service = inputs.desired.names.client_service();
    let is_new = inputs.live.object(&service).is_none()
        && is_client_service_deferred(inputs)
        && !inputs.desired.stack.hibernate;
    let service_index = steps
        .iter()
        .position(|step| is_new && step.actions.iter().any(|action| applied_key(action) == Some(&service)));
    if let Some(index) = service_index {
        steps[index].before.push(Precondition::StreamerStarted);
    }
    if inputs.changed.contains(&object.key) {
        let step = Step::new(format!("apply {}", object.key), vec![apply(inputs, object, Vec::new())]);
        steps.insert(service_index.unwrap_or(steps.len()), step);
    }
}

/// Builds the step that applies the backup CronJob, if the CronJob has to wait for the client Service.
fn deferred_backup_step(inputs: &Inputs<'_>) -> Option<Step> {
    let key = inputs.desired.names.backup();
    let mut cron_job = inputs.desired.schedules.iter().find(|object| object.key == key)?.clone();
    // If the plan recreates the Service, the CronJob only looks unchanged because it has the old Service's IP.
    let has_old_ip = install::service_ip_in(&cron_job.body).is_some();
    install::set_service_ip(&mut cron_job.body, None);
    (is_backup_deferred(inputs) && (inputs.changed.contains(&key) || has_old_ip))
        .then(|| Step::new(format!("apply {key}"), vec![apply(inputs, &cron_job, Vec::new())]))
}

/// Returns true if the client Service has yet to get its cluster IP, which the backup CronJob records.
fn is_backup_deferred(inputs: &Inputs<'_>) -> bool {
    let service = inputs.desired.names.client_service();
    inputs.live.object(&service).is_none() || inputs.recreated.contains_key(&service)
}

/// Returns true if a new client Service must wait until the cluster is sealed. The exception is a migration from
/// another cluster, where clients are pointed at the Service before any member starts.
fn is_client_service_deferred(inputs: &Inputs<'_>) -> bool {
    inputs.context.resolved_intent.move_source_id().is_none()
}

fn applied_key(action: &Action) -> Option<&ObjectKey> {
    match action {
        Action::Apply { object, .. } => Some(&object.key),
        _ => None,
    }
}

/// Returns the membership steps, interleaved with access grants, budget updates and the client Service's creation.
/// Leaves out the first `skipped` moves.
fn membership_steps(
    inputs: &Inputs<'_>,
    grants: &[Step],
    budget: &Schedule,
    moves: &[Moved],
    skipped: usize,
) -> Vec<Step> {
    let client = inputs.desired.names.client_service();
    let absent =
        inputs.live.objects.get(&client).is_none_or(Lookup::is_absent) && is_client_service_deferred(inputs);
    let waits = adopting::must_wait_for_bootstrap(inputs, &client);
    let mut client_missing = absent || waits || inputs.recreated.contains_key(&client);
    let verb = if absent || !waits { "create" } else { "apply" };
    // When adopting another tool's cluster, clients are already connected, so the title does not announce that they can
    // connect.
    let tail = if inputs.adopting.contains_key(&inputs.desired.names.stateful_set()) {
        ""
    } else {
        ": clients can connect from now on"
    };
    let mut steps = Vec::new();
    if !client_missing {
        steps.extend(grants.iter().cloned());
    }
    let mut add_client_service_if_ready = |steps: &mut Vec<Step>, state: &State| {
        if client_missing && state.recorded && state.window == Some(Window::Sealed) {
            client_missing = false;
            steps.extend(grants.iter().cloned());
            steps.extend(adopting::adoption_step(inputs, &inputs.desired.client_service));
            steps.push(client_service_step(inputs, &format!("{verb} {client}{tail}")));
        }
    };
    if let Some(first) = moves.first() {
        add_client_service_if_ready(&mut steps, &first.before);
    }
    for (index, moved) in moves.iter().enumerate().skip(skipped) {
        steps.extend(budget.with_budget_steps(inputs, index, moved.step.clone()));
        add_client_service_if_ready(&mut steps, &moved.after);
    }
    // A plan has no membership steps if the members need no changes or if their state is unknown.
    if moves.is_empty() && client_missing && is_sealed(inputs) {
        steps.extend(grants.iter().cloned());
        steps.push(client_service_step(inputs, &format!("create {client}")));
    }
    steps
}

/// Builds the step that applies or recreates the client Service. `title` is ignored if the Service is recreated.
fn client_service_step(inputs: &Inputs<'_>, title: &str) -> Step {
    let service = &inputs.desired.client_service;
    let create_step = || Step::new(title, vec![apply(inputs, service, Vec::new())]);
    recreating::recreate_service_step(inputs, service).unwrap_or_else(create_step)
}

/// Returns true if the live bootstrap ConfigMap lets no member start without data.
fn is_sealed(inputs: &Inputs<'_>) -> bool {
    let names = &inputs.desired.names;
    let live = inputs.live.object(&names.bootstrap());
    live.and_then(|live| Window::read(names, live)) == Some(Window::Sealed)
}
