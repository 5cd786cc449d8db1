//! Compares each desired object with the live object in Kubernetes.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{
    Blocked, Change, ChangeSource, Code, Confidence, Help, IssueReason, Verb, Warning, WarningCode,
    compare::template::Template,
    model::{
        context::PlanContext,
        defaults::Defaults,
        facts::{self, is_namespace_terminating},
        object_owner::others,
        removal::Removal,
        source::{self, Sides},
    },
    objects::{
        between_moves::with_live_membership,
        dry_runs::{dry_run_of_next_pod, next_pvc},
        immutable::{self, Unchangeable},
        recreate::{self, Recreated},
    },
    ownership::{
        adopt, adopt_cluster, field_owner,
        prune::{LeftOver, delete, find_leftover_objects},
    },
    trust::{
        certificates::{self, CertificateChecker, Verdict},
        lost_ca, revocation,
    },
};
use crate::{
    desired::{Desired, SecretRequest, bootstrap_data_dir, token},
    value::{
        certificate::{Side, Usage},
        command::Command,
        field::Owned,
        message::message,
        object::{Object, ObjectKey},
    },
    world::observed::{DryRun, FailedRead, Live, Lookup, Members, Observed},
};

mod clients;
mod disk;
mod dry_run;
mod existing;
mod memory;
mod mesh;
pub mod predict;
pub mod template;
mod user;
mod version;

pub use memory::memory_limit_advice;

/// The result of comparing every object.
#[derive(Default)]
pub struct Comparison {
    /// Objects to create or change.
    pub changes: Vec<Change>,
    /// Objects that already match the stack file.
    pub unchanged: Vec<ObjectKey>,
    /// The keys and UIDs of objects to delete because they are no longer in the stack file.
    pub pruned: Vec<(ObjectKey, String)>,
    /// Certificates to issue.
    pub issues: BTreeMap<ObjectKey, IssueReason>,
    /// Objects to recreate, because an immutable field differs.
    pub recreated: BTreeMap<ObjectKey, Recreated>,
    /// Why the plan is blocked.
    pub blocked: Vec<Blocked>,
    /// The reads and dry runs that failed.
    pub failed_reads: Vec<FailedRead>,
    /// Warnings to show with the plan.
    pub warnings: Vec<Warning>,
    /// How the pod template changes.
    pub template: Template,
    /// Whether bad certificates or a bad revocation list may prevent this tool or the peers from connecting to the
    /// members. If so, the plan repairs them without waiting for the members to respond.
    pub cut_off: bool,
}

/// Compares all of the stack's objects, and checks that the changes are safe for the members and their clients.
pub fn compare(context: PlanContext<'_>) -> Comparison {
    let PlanContext { desired, observed, .. } = context;
    let mut result = Comparison::default();
    result.compare_namespace(context);
    if is_namespace_terminating(desired, &observed.live) {
        // A terminating namespace would reject every object, so report the problem only once.
        return result;
    }
    for object in desired.objects().into_iter().filter(|object| object.key != desired.namespace.key) {
        result.compare_object(context, object);
    }
    // A bad certificate only makes a member unreachable if the member has already loaded it. New pods start after the
    // certificates are issued, and members that await adoption do not use our certificates.
    let runs = observed.members != Members::NotRunning && context.stateful_set_to_adopt().is_none();
    let has_bad_certificate = result
        .issues
        .iter()
        .any(|(key, reason)| breaks_connections(desired, key, reason) || lacks_member_hostname(context, key));
    result.cut_off = runs && (has_bad_certificate || revocation::is_list_broken(desired, &observed.live));
    result.failed_reads.extend(failed_reads(observed));
    result.failed_reads.extend(failed_dry_runs(context));
    result.prune_leftovers(context);
    result.check_ownership_entries(desired);
    result.check_version(context);
    result.check_client_access(context);
    result.warn_of_unlisted_clients(context);
    result.check_existing_certificates(context);
    result.check_peer_address(context);
    result.check_run_as_user(context);
    result.check_service_mesh(context);
    result.check_disk_limit(context);
    result.check_memory_limit(context);
    result.check_cluster_token(context);
    result.check_data_directories(context);
    result
}

/// Compares only the objects in `keys`.
pub fn compare_selected(context: PlanContext<'_>, keys: &[ObjectKey]) -> Comparison {
    let mut result = Comparison::default();
    for object in context.desired.objects().into_iter().filter(|object| keys.contains(&object.key)) {
        result.compare_object(context, object);
    }
    result.failed_reads.extend(failed_reads(context.observed));
    result
}

/// Returns true if the problem with this certificate makes the members unreachable or breaks their quorum.
fn breaks_connections(desired: &Desired, key: &ObjectKey, reason: &IssueReason) -> bool {
    let names = &desired.names;
    let used = [
        names.client_ca(),
        names.peer_ca(),
        names.server_secret(),
        names.peer_secret(),
        names.operator_secret(),
    ];
    let used = used.contains(key);
    let works = matches!(
        reason,
        IssueReason::Names(_)
            | IssueReason::Ca
            | IssueReason::Rotation(_)
            | IssueReason::Unguarded
            | IssueReason::Expiring(0..)
    );
    used && !works
}

/// Returns true if `key` holds the server or peer certificate, and that certificate lacks the host name of a
/// member with a pod. Connections to that member fail TLS verification.
fn lacks_member_hostname(
    PlanContext { desired, observed, roster, .. }: PlanContext<'_>,
    key: &ObjectKey,
) -> bool {
    let names = &desired.names;
    let side = Side::BOTH.into_iter().find(|side| names.mounted(*side) == *key);
    side.zip(facts::certificate_in(&observed.live, key)).is_some_and(|(side, certificate)| {
        let mut with_pods = roster.members().filter(|member| member.pod.is_some());
        with_pods.any(|member| !certificate.covers_host(&names.host_for(side, member.ordinal)))
    })
}

/// Returns the failed reads that make planning impossible. Reads that have their own check, such as listing
/// nodes, are not included.
pub fn failed_reads(observed: &Observed) -> impl Iterator<Item = FailedRead> {
    let Live { journal, pvcs, pods, .. } = &observed.live;
    let failed =
        [FailedRead::of("the journal", journal), FailedRead::of("PVCs", pvcs), FailedRead::of("pods", pods)];
    failed.into_iter().flatten()
}

/// Returns the error from querying the members, if they were expected to respond.
pub fn member_query_failure(observed: &Observed, should_answer: bool) -> Option<FailedRead> {
    match &observed.members {
        Members::Failed(reason) if should_answer => Some(FailedRead::members(reason)),
        Members::Failed(_) | Members::NotRunning | Members::Read(_) => None,
    }
}

/// Returns an error for each dry run of the next pod or PVC that could not be performed.
fn failed_dry_runs(context: PlanContext<'_>) -> impl Iterator<Item = FailedRead> {
    let PlanContext { desired, observed, .. } = context;
    let pod = dry_run_of_next_pod(desired, observed).map(|(key, _)| key);
    let pvc = next_pvc(desired, &observed.live).map(|pvc| pvc.key);
    pod.into_iter().chain(pvc).filter_map(|key| match observed.dry_runs.get(&key)? {
        DryRun::Failed(reason) => Some(FailedRead::check(format!("`{key}`"), reason)),
        _ => None,
    })
}

impl Comparison {
    fn compare_namespace(&mut self, context: PlanContext<'_>) {
        let PlanContext { desired, observed, .. } = context;
        let key = &desired.namespace.key;
        match observed.live.objects.get(key) {
            Some(Lookup::Found(_)) if is_namespace_terminating(desired, &observed.live) => self.block(
                Code::NamespaceTerminating,
                format!("`{key}` is being deleted"),
                "wait until it is gone, then plan again; or choose another namespace",
            ),
            Some(Lookup::Found(_)) => self.unchanged.push(key.clone()),
            Some(Lookup::Failed(reason)) => {
                self.failed_reads.push(FailedRead::read(format!("`{key}`"), reason))
            }
            Some(Lookup::Absent) | None if !desired.stack.create_namespace => self.block(
                Code::NamespaceMissing,
                format!("`{key}` does not exist, and `create_namespace` is false"),
                message!(
                    "run {create}, then plan again",
                    create = Command::kubectl(["create", "namespace", &key.name])
                ),
            ),
            Some(Lookup::Absent) | None => {
                let body = &desired.namespace.body;
                let defaults = Defaults::of(None);
                self.changes.push(creation_change(&desired.namespace, Confidence::Predicted, body, defaults));
            }
        }
    }

    fn compare_object(&mut self, context: PlanContext<'_>, object: &Object) {
        let PlanContext { desired, observed, .. } = context;
        let found = match observed.live.objects.get(&object.key) {
            Some(Lookup::Failed(reason)) => {
                return self.failed_reads.push(FailedRead::read(format!("`{}`", object.key), reason));
            }
            Some(Lookup::Found(found)) => Some(found),
            Some(Lookup::Absent) | None => None,
        };
        let adopts = |found: &&Object| {
            adopt::is_pending(&context.resolved_intent.adopt, desired, &observed.live, object, found)
        };
        let adopted = found.filter(adopts);
        if let (Some(found), None) = (found, adopted)
            && let Some(whose) = others(found, &desired.stack.name)
        {
            let reason = adopt::foreign_object_reason(context, object, found, &whose);
            if !self.blocked.contains(&reason) {
                self.blocked.push(reason);
            }
            return;
        }
        self.compare_owned_object(context, object, found, adopted);
    }

    /// Compares an object that the stack owns, or is about to create or adopt.
    fn compare_owned_object(
        &mut self,
        context: PlanContext<'_>,
        object: &Object,
        found: Option<&Object>,
        adopted: Option<&Object>,
    ) {
        let PlanContext { desired, observed, .. } = context;
        let secret = desired.secret(&object.key);
        let mut unchangeable = found.map_or_default(|found| immutable::immutable_differences(object, found));
        if let Some(blocked) = immutable::block_refused_change(&object.key, &unchangeable) {
            return self.blocked.push(blocked);
        }
        let issue = match secret.map(|secret| self.check_certificate(context, secret, found, &unchangeable)) {
            None | Some(Verdict::Good) => None,
            Some(Verdict::Issue(reason)) => Some(reason),
            Some(Verdict::Stop(blocked)) => return self.blocked.push(blocked),
        };
        if issue.is_some() {
            unchangeable.extend(found.and_then(immutable::immutable_secret_change));
        }
        let refused = match found {
            Some(found) if !unchangeable.is_empty() => {
                recreate::recreation_blockers(desired, &observed.live, found, &unchangeable)
            }
            // Field ownership only matters if the Secret is kept. Recreating it removes other field managers.
            Some(found) if issue.is_some() => field_owner::certificate_key_conflicts(context, object, found),
            _ => Vec::new(),
        };
        if !refused.is_empty() {
            return self.blocked.extend(refused);
        }
        let predecessors =
            adopted.map_or_default(|found| adopt::predecessors(desired, &observed.live, object, found));
        let Some((confidence, after)) = self.dry_run_result(context, object, &predecessors) else { return };
        let defaults = Defaults::of(observed.live.kubernetes.as_deref());
        let mut change = match found {
            None => {
                let sent = with_live_membership(desired, &observed.live, object);
                let after = if confidence == Confidence::Verified { &after } else { &sent.body };
                Change { wanted: object.body.clone(), ..creation_change(&sent, confidence, after, defaults) }
            }
            Some(found) if !unchangeable.is_empty() => {
                let (change, how) = recreate::change(object, found, &after, &unchangeable, defaults);
                self.recreated.insert(object.key.clone(), how);
                change
            }
            Some(found) => update_change(object, found, confidence, &after, defaults),
        };
        let removals = context.removals.iter().filter(|removal| removal.key == object.key);
        change.fields.extend(removals.map(Removal::change));
        if let (Some(secret), Some(reason)) = (secret, &issue) {
            change.notes = vec![certificates::describe_issuance(secret, reason)];
        }
        if adopted.is_some() {
            change.verb = Verb::Adopt;
            change.adopting = predecessors;
        }
        if change.verb == Verb::Update && change.fields.is_empty() && issue.is_none() {
            return self.unchanged.push(object.key.clone());
        }
        if object.key == desired.names.stateful_set() {
            self.note_template_change(context, &mut change, found, after);
        }
        self.changes.push(change);
    }

    /// Works out how a change to the StatefulSet affects its pod template.
    fn note_template_change(
        &mut self,
        context: PlanContext<'_>,
        change: &mut Change,
        found: Option<&Object>,
        after: Value,
    ) {
        match found {
            Some(found) if immutable::is_recreated_on_adoption(&context.desired.stateful_set, found) => {
                self.template = Template::Changes
            }
            Some(found) => self.template = Template::after(change, found, after, context.removals),
            None if context.bootstrapped => {
                change.notes = vec![
                    "recreated for the existing members; their data and any running pods are kept".to_owned(),
                ];
            }
            None => {}
        }
    }

    fn check_certificate(
        &mut self,
        context: PlanContext<'_>,
        secret: &SecretRequest,
        found: Option<&Object>,
        unchangeable: &[Unchangeable],
    ) -> Verdict {
        let PlanContext { desired, observed, now, .. } = context;
        // Once the first member has started during bootstrap, it depends on the CAs that it loaded.
        let bootstrap = observed.live.journal.found().and_then(|journal| journal.bootstrap.as_ref());
        // Members that await adoption do not use our CAs.
        let is_ca_in_use = context.has_had_running_cluster()
            && context.stateful_set_to_adopt().is_none()
            && !adopt_cluster::was_deleted_early(desired, &observed.live)
            || bootstrap.is_some_and(|bootstrap| bootstrap.pvc_uid.is_some());
        let is_ca_in_use = is_ca_in_use && !lost_ca::may_reissue_from_new_ca(context, secret);
        let frozen = found.and_then(immutable::immutable_secret_change);
        let checker = CertificateChecker {
            desired,
            live: &observed.live,
            rotate: &context.resolved_intent.rotate,
            bootstrapped: is_ca_in_use,
            now,
        };
        let verdict = match checker.judge(secret) {
            Verdict::Good if !unchangeable.is_empty() => recreate::certificate(secret, unchangeable),
            // Recreating an immutable CA Secret would lose the only copy of its private key.
            Verdict::Issue(_) if secret.ca.is_none() && frozen.is_some() => {
                recreate::certificate(secret, frozen.as_slice())
            }
            verdict => verdict,
        };
        match &verdict {
            Verdict::Good => self.warn_of_ca_expiry(context, secret),
            Verdict::Issue(reason) => {
                self.issues.insert(secret.object.key.clone(), reason.clone());
            }
            Verdict::Stop(_) => {}
        }
        verdict
    }

    /// Warns about an expiring CA that this tool cannot renew, such as an intermediate CA.
    fn warn_of_ca_expiry(&mut self, context: PlanContext<'_>, secret: &SecretRequest) {
        let PlanContext { desired, observed, now, .. } = context;
        let before = desired.stack.tls.renew_before_days;
        let key = &secret.object.key;
        let Some(facts) = facts::certificate_in(&observed.live, key) else { return };
        let left = certificates::days_left(facts, now);
        if facts.usage == Usage::Ca && left < i64::from(before) {
            self.warnings.push(
                WarningCode::CaExpiring.warning(format!("the CA in `{key}` {}", certificates::end(left))),
            );
        }
    }

    /// Plans the deletion of objects that earlier runs created but that are no longer in the stack file.
    fn prune_leftovers(&mut self, context: PlanContext<'_>) {
        for LeftOver { object, goes } in find_leftover_objects(context.desired, &context.observed.live) {
            match goes {
                Ok(uid) => {
                    self.pruned.push((object.key.clone(), uid));
                    self.changes.push(delete(object, "it is no longer in the stack file"));
                }
                Err(why) => self.warnings.push(WarningCode::ObjectLeftAlone.warning(format!(
                    "`{}` is no longer in the stack file, but is left alone because {why}",
                    object.key
                ))),
            }
        }
    }

    /// Warns about entries in `[ownership]` that refer to objects outside this stack.
    fn check_ownership_entries(&mut self, desired: &Desired) {
        let ownership = &desired.stack.ownership;
        let objects = desired.objects();
        let is_known = |entry: &&Owned| objects.iter().any(|object| entry.is_of(&object.key));
        for entry in ownership.take.iter().chain(&ownership.tolerate).filter(|entry| !is_known(entry)) {
            let Owned { kind, name, .. } = entry;
            self.warnings
                .push(WarningCode::UnknownOwnershipEntry.warning(format!(
                    "`[ownership]` names `{kind}/{name}`, which is not part of this stack"
                )));
        }
    }

    /// Blocks a change to the peer port or the headless Service, because both are part of every member's peer URL.
    fn check_peer_address(&mut self, context: PlanContext<'_>) {
        let names = &context.desired.names;
        let live = &context.observed.live;
        // If the StatefulSet exists, a change to its `serviceName` is already reported as an immutable field.
        let is_gone = live.object(&names.stateful_set()).is_none();
        let moves = |url: &&str| is_gone && names.ordinal_of(url).is_none();
        let wanted = context.desired.stack.ports.peer;
        if let Some(port) = context.mismatched_peer_port() {
            self.block(
                Code::NotSupportedYet,
                format!(
                    "`ports.peer` would change from {port} to {wanted}, which is not supported yet: the port \
                     is part of every member's address"
                ),
                format!("set `ports.peer` to {port}"),
            );
        } else if let Some(url) = context.recorded_peer_urls().find(moves) {
            self.block(
                Code::Immutable,
                format!(
                    "the members' addresses would change, but etcd's stored member list still has the old \
                     addresses, such as {url}"
                ),
                "undo the change to `[inherited]`: its `peer_service` is part of every member's address",
            );
        }
    }

    /// Blocks a change to the data or WAL directory, because restarted members would not find their data.
    fn check_data_directories(&mut self, context: PlanContext<'_>) {
        let PlanContext { desired, observed, bootstrapped, .. } = context;
        let live = observed.live.object(&desired.names.bootstrap()).and_then(bootstrap_data_dir);
        let wanted = facts::current_data_dir(desired, &observed.live);
        if let Some(live) = live.filter(|live| bootstrapped && **live != wanted) {
            self.block(
                Code::OtherDataDir,
                format!(
                    "`inherited.data_dir` would change from `{live}` to `{wanted}`, so members would not \
                     find their data"
                ),
                format!("set `inherited.data_dir` to \"{live}\""),
            );
            return;
        }
        let live =
            observed.live.object(&desired.names.bootstrap()).and_then(crate::desired::wal_path_in_config_map);
        let wanted = crate::desired::wal_path_for(&desired.names, &wanted);
        if let Some(live) = live.filter(|live| bootstrapped && *live != wanted) {
            self.block(
                Code::OtherDataDir,
                format!(
                    "the write-ahead log would move from `{live}` to `{wanted}`, so members would not find \
                     their logs"
                ),
                "undo the change to `inherited.wal_dir`",
            );
        }
    }

    /// Warns that changing `cluster.token` has no effect after bootstrap.
    fn check_cluster_token(&mut self, context: PlanContext<'_>) {
        let PlanContext { desired, observed, bootstrapped, .. } = context;
        let live = observed.live.object(&desired.names.bootstrap()).and_then(token);
        if let (Some(wanted), Some(live)) = (&desired.stack.token, live)
            && bootstrapped
            && wanted != live
        {
            self.warnings.push(WarningCode::ClusterTokenIgnored.warning(
                "`cluster.token` differs from the token that the cluster was bootstrapped with; changing it \
                 now has no effect",
            ));
        }
    }

    fn block(&mut self, code: Code, reason: String, help: impl Into<Help>) {
        self.blocked.push(Blocked::because(code, reason, help));
    }
}

/// Builds the change that creates an object. It lists only the fields that admission adds.
fn creation_change(object: &Object, confidence: Confidence, after: &Value, defaults: Defaults) -> Change {
    let sent = &object.body;
    let mut fields =
        source::differences(&Sides { kind: object.key.kind, before: sent, after, sent, defaults });
    fields.retain(|field| field.source == ChangeSource::Admission);
    let after = after.clone();
    let wanted = sent.clone();
    Change { confidence, after, wanted, fields, ..Change::new(&object.key, Verb::Create) }
}

fn update_change(
    object: &Object,
    found: &Object,
    confidence: Confidence,
    after: &Value,
    defaults: Defaults,
) -> Change {
    let kind = object.key.kind;
    let before = &found.body;
    let sent = &object.body;
    Change {
        confidence,
        before: Some(before.clone()),
        after: after.clone(),
        wanted: sent.clone(),
        fields: source::differences(&Sides { kind, before, after, sent, defaults }),
        ..Change::new(&object.key, Verb::Update)
    }
}
