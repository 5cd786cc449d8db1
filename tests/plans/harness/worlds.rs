//! The `World` fixture, which pairs a stack file with an observed cluster. A typical test starts with a
//! cluster that matches its stack file, changes one thing, and checks the plan.

use std::collections::BTreeMap;

use crate::{harness::leaked::LeakedText as _, stored::recorded};
use etcdctl_stack::{
    desired::{CLUSTER_ID, Desired, SecretRequest, desired},
    plan::{Action, Intent, Plan, PlanInputs, Step, adjust_to_live, adoptions, objects_to_dry_run, plan},
    report::status::{self, ClusterStatus},
    stack::parse_and_check,
    value::{
        certificate::{Ca, Facts, Handshake, Side, Usage},
        field::{OURS, owners},
        member::{Id, Member, Membership, Role, Status},
        object::{Kind, Object, ObjectKey},
    },
    world::observed::{
        DryRun, EtcdState, Fetched, Handshakes, Journal, Live, Lookup, Members, Neighbours, Node, Observed,
        Permission, Pod, Pvc, SecretFacts, StorageClass, Target, Traits,
        journal::{BootstrapRecord, RecordedMember},
    },
};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::harness::{allowances, rendering};

pub const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);
pub const CLUSTER: Id = Id(0xc1);
/// The revision of the current pod template.
pub const TEMPLATE: &str = "orders-6c";

/// The text of a stack file with these lines.
pub fn stack_file(rest: &str) -> String {
    format!("[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n{rest}")
}

/// The desired state for a stack file with these lines.
pub fn stack(rest: &str) -> Desired {
    desired(&parse_and_check("orders.toml", &stack_file(rest)).expect("a good file").stack)
}

/// The one thing that a test changes.
pub type Change<'a> = &'a dyn Fn(&mut World);

/// Everything that a plan is based on, and the answers of an API server that accepts
/// every dry-run.
pub struct World {
    pub desired: Desired,
    pub live: Live,
    pub members: Members,
    /// Answers to dry-runs that are not simply accepted.
    pub dry_runs: BTreeMap<ObjectKey, DryRun>,
    /// The one-time operations that are requested.
    pub intent: Intent,
    /// What the members say in TLS handshakes.
    pub handshakes: Handshakes,
}

impl World {
    /// Three healthy members that an earlier apply created. Nothing is left to do.
    pub fn bootstrapped() -> World {
        World::applied("")
    }

    /// The same with these lines in the stack file that was applied.
    pub fn applied(rest: &str) -> World {
        let desired = stack(rest);
        let names = &desired.names;
        let mut world = World {
            live: empty(&desired).live,
            members: Members::Read(etcd_state(&desired, 3)),
            handshakes: handshakes(&desired, 3),
            dry_runs: BTreeMap::new(),
            intent: Intent::default(),
            desired: desired.clone(),
        };
        for object in desired.objects() {
            world.store(object.clone());
        }
        world.body(&names.bootstrap())["data"]["initial-cluster-token"] = json!("token");
        world.body(&names.stateful_set())["metadata"]["annotations"][CLUSTER_ID] = json!(CLUSTER.to_string());
        let facts = |secret: &SecretRequest| (secret.object.key.clone(), good(secret));
        world.body(&names.stateful_set())["metadata"]["generation"] = json!(1);
        world.live.secrets = desired.secrets.iter().map(facts).collect();
        world.keeps_template(TEMPLATE);
        world.live.pods = Lookup::Found((0..3).map(|ordinal| pod(&desired, ordinal)).collect());
        world.live.pvcs = Lookup::Found((0..3).map(|ordinal| pvc(&desired, ordinal)).collect());
        world.live.journal = Lookup::Found(journal(&desired, 3));
        world
    }

    /// The same with this many members.
    pub fn of(members: usize, rest: &str) -> World {
        let mut world = World::bootstrapped();
        let names = world.desired.names.clone();
        world.members = Members::Read(etcd_state(&world.desired, members));
        world.handshakes = handshakes(&world.desired, members);
        world.live.pods = Lookup::Found((0..members).map(|ordinal| pod(&world.desired, ordinal)).collect());
        world.live.pvcs = Lookup::Found((0..members).map(|ordinal| pvc(&world.desired, ordinal)).collect());
        world.live.journal = Lookup::Found(journal(&world.desired, members));
        world.body(&names.stateful_set())["spec"]["replicas"] = json!(members);
        world.body(&names.budget())["spec"]["minAvailable"] = json!(members / 2 + 1);
        world.desired = adjust_to_live(&stack(rest), &world.live);
        world
    }

    /// The same, with a stack file that wants something else.
    pub fn wanting(rest: &str) -> World {
        let mut world = World::bootstrapped();
        world.desired = adjust_to_live(&stack(rest), &world.live);
        world
    }

    /// A namespace without any objects of the stack.
    pub fn with_namespace() -> World {
        let desired = stack("");
        let mut world = World {
            live: empty(&desired).live,
            members: Members::NotRunning,
            handshakes: Handshakes::new(),
            dry_runs: BTreeMap::new(),
            intent: Intent::default(),
            desired: desired.clone(),
        };
        world.store(desired.namespace);
        world
    }

    pub fn observed(&self) -> Observed {
        // Whoever gives way leaves nothing behind.
        let adopted = adoptions(&self.desired, &self.live, &self.intent);
        let stays = |object: &Object| adopted.iter().all(|one| one.key != object.key);
        let accepted = |object: &Object| DryRun::Accepted {
            object: match self.live.objects.get(&object.key).and_then(Lookup::found) {
                Some(found) => {
                    let stored = as_stored(object, found.uid(), found.resource_version());
                    if stays(object) { kept(stored, found) } else { stored }
                }
                None => object.clone(),
            },
            warnings: Vec::new(),
        };
        let asked = objects_to_dry_run(&self.desired, &self.live);
        let mut dry_runs: BTreeMap<ObjectKey, DryRun> =
            asked.iter().map(|object| (object.key.clone(), accepted(object))).collect();
        dry_runs.extend(self.dry_runs.clone());
        let (live, members, handshakes) = (self.live.clone(), self.members.clone(), self.handshakes.clone());
        Observed { live, dry_runs, members, handshakes }
    }

    /// The plan, without the further checks of [`World::plan`]. It suits a world that a recording cannot hold.
    pub fn unchecked_plan(&self) -> Plan {
        let plan = plan(PlanInputs::new(&self.desired, &self.observed(), &self.intent, NOW));
        allowances::back_every_warning(&plan);
        plan
    }

    pub fn plan(&self) -> Plan {
        let plan = self.unchecked_plan();
        rendering::valid(&plan);
        allowances::cover_every_deleted_pvc(&plan);
        // A recording has no keys, and nothing that a kubelet has measured.
        let is_live_only = self.live.keys.is_some() || !self.live.free_bytes.is_empty();
        if is_live_only { plan } else { recorded::agreed(self, plan) }
    }

    /// The plan, which nothing may block.
    #[track_caller]
    pub fn unblocked_plan(&self) -> Plan {
        let plan = self.plan();
        assert_eq!(reasons(&plan), []);
        plan
    }

    /// The plan, which `apply` must accept.
    #[track_caller]
    pub fn applicable_plan(&self) -> Plan {
        let plan = self.plan();
        assert!(plan.is_applicable(), "{:?}", plan.blocked);
        plan
    }

    /// What the `status` command reports.
    pub fn report(&self) -> ClusterStatus {
        status::of(&self.plan(), &self.desired, &self.observed(), NOW)
    }

    /// Puts an object there as the API server would keep it.
    pub fn store(&mut self, object: Object) {
        let stored = as_stored(&object, Some(&uid(&object.key)), Some("1"));
        self.live.objects.insert(object.key, Lookup::Found(stored));
    }

    /// Deletes an object, and what was read from it.
    pub fn delete(&mut self, key: &ObjectKey) {
        self.live.objects.insert(key.clone(), Lookup::Absent);
        self.live.secrets.remove(key);
    }

    pub fn body(&mut self, key: &ObjectKey) -> &mut Value {
        match self.live.objects.get_mut(key) {
            Some(Lookup::Found(object)) => &mut object.body,
            other => panic!("{key} is {other:?}"),
        }
    }

    /// The body of the live StatefulSet.
    pub fn stateful_set(&mut self) -> &mut Value {
        self.body(&self.desired.names.stateful_set())
    }

    pub fn delete_stateful_set(&mut self) {
        self.delete(&self.desired.names.stateful_set());
    }

    pub fn certificate(&mut self, key: &ObjectKey) -> &mut Facts {
        let secret = self.live.secrets.get_mut(key).expect("a Secret of the stack");
        secret.certificate.as_mut().expect("a certificate").as_mut().expect("a readable one")
    }

    /// The CAs that a Secret trusts.
    pub fn trusts(&mut self, key: &ObjectKey) -> &mut Vec<Ca> {
        &mut self.live.secrets.get_mut(key).expect("read").trusts
    }

    pub fn pvcs(&mut self) -> &mut Vec<Pvc> {
        found(&mut self.live.pvcs)
    }

    pub fn classes(&mut self) -> &mut Vec<StorageClass> {
        fetched(&mut self.live.storage_classes)
    }

    pub fn nodes(&mut self) -> &mut Vec<Node> {
        fetched(&mut self.live.nodes)
    }

    pub fn pods(&mut self) -> &mut Vec<Pod> {
        found(&mut self.live.pods)
    }

    pub fn journal(&mut self) -> &mut Journal {
        found(&mut self.live.journal)
    }

    pub fn etcd_state(&mut self) -> &mut EtcdState {
        match &mut self.members {
            Members::Read(etcd_state) => etcd_state,
            other => panic!("the members are {other:?}"),
        }
    }

    pub fn listed(&mut self) -> &mut Vec<Member> {
        &mut self.etcd_state().membership.members
    }

    pub fn status(&mut self, member: &str) -> &mut Status {
        self.etcd_state().statuses.get_mut(member).expect("a member").as_mut().expect("an answer")
    }
}

fn found<T>(lookup: &mut Lookup<T>) -> &mut T {
    let Lookup::Found(value) = lookup else { panic!("it was not read") };
    value
}

/// The uid of an object that is stored.
fn fetched<T>(read: &mut Fetched<T>) -> &mut T {
    let Fetched::Found(value) = read else { panic!("it was not read") };
    value
}

pub fn uid(key: &ObjectKey) -> String {
    format!("uid of {key}")
}

fn as_stored(object: &Object, uid: Option<&str>, version: Option<&str>) -> Object {
    let mut stored = object.clone();
    stored.body["metadata"]["uid"] = json!(uid);
    stored.body["metadata"]["resourceVersion"] = json!(version);
    stored
}

/// Foreign fields are kept by an apply.
fn kept(mut object: Object, live: &Object) -> Object {
    if owners(&live.body).iter().any(|owner| owner.manager != OURS) {
        let wanted = std::mem::replace(&mut object.body, live.body.clone());
        lay_over(&mut object.body, &wanted);
    }
    object
}

fn lay_over(live: &mut Value, wanted: &Value) {
    let name = |item: &Value| item.get("mountPath").or(item.get("name")).cloned();
    match (live, wanted) {
        (Value::Object(live), Value::Object(wanted)) => {
            for (field, wanted) in wanted {
                lay_over(live.entry(field.clone()).or_insert(Value::Null), wanted);
            }
        }
        (Value::Array(live), Value::Array(wanted)) if wanted.iter().all(|item| name(item).is_some()) => {
            for wanted in wanted {
                match live.iter_mut().find(|live| name(live) == name(wanted)) {
                    Some(live) => lay_over(live, wanted),
                    None => live.push(wanted.clone()),
                }
            }
        }
        (live, wanted) => *live = wanted.clone(),
    }
}

/// A cluster without any objects of the stack.
pub fn empty(desired: &Desired) -> Observed {
    let objects = desired.objects().into_iter().map(|object| (object.key.clone(), Lookup::Absent)).collect();
    let right = Permission {
        verb: "patch".into(),
        group: "apps".into(),
        resource: "statefulsets".into(),
        namespace: Some("etcd-orders".into()),
        allowed: true,
    };
    let class = StorageClass {
        name: "local".into(),
        is_default: true,
        expandable: false,
        binding_mode: "WaitForFirstConsumer".into(),
        provisioner: None,
    };
    let live = Live {
        target: Target { context: "test".into(), cluster_uid: Lookup::Found("u".into()) },
        objects,
        pods: Lookup::Found(Vec::new()),
        revisions: Fetched::Found(Vec::new()),
        pvcs: Lookup::Found(Vec::new()),
        storage_classes: Fetched::Found(vec![class]),
        nodes: Fetched::Found((1..=3).map(node).collect()),
        volumes: Fetched::Absent,
        quotas: Fetched::Found(Vec::new()),
        rights: vec![right],
        lease: Lookup::Absent,
        journal: Lookup::Absent,
        previous_owner: Lookup::Absent,
        neighbours: Fetched::Found(Neighbours::default()),
        ..Live::default()
    };
    Observed { live, dry_runs: BTreeMap::new(), members: Members::NotRunning, handshakes: BTreeMap::new() }
}

pub fn node(number: usize) -> Node {
    let traits = Some(Traits::default());
    Node { name: format!("node-{number}"), zone: None, ready: true, schedulable: true, traits }
}

/// A Secret with a certificate that was issued a hundred days ago.
pub fn good(secret: &SecretRequest) -> SecretFacts {
    let SecretRequest { object, request, ca, copy_of: _ } = secret;
    let signer = ca.as_ref().unwrap_or(&object.key);
    let facts = Facts {
        subject: request.subject.clone(),
        issuer: if ca.is_some() { signer.to_string() } else { request.subject.clone() },
        usage: request.usage,
        dns_names: request.dns_names.clone(),
        ip_addresses: request.ip_addresses.clone(),
        not_before: days(-100),
        not_after: days(i64::from(request.days) - 100),
        sha256: format!("sha256 of {}", object.key),
        key_sha256: format!("key of {}", object.key),
        key_matches: true,
        serial: None,
        signed_by: Some(format!("key of {signer}")),
    };
    let trusts = ca.as_ref().map(|signer| self::ca(&signer.to_string()));
    let keys = match request.usage {
        Usage::Ca => vec!["tls.crt", "tls.key"],
        Usage::ServerAndClient | Usage::Client | Usage::Server => vec!["ca.crt", "tls.crt", "tls.key"],
    };
    SecretFacts {
        keys: keys.into_iter().map(str::to_owned).collect(),
        certificate: Some(Ok(facts)),
        trusts: trusts.into_iter().collect(),
        ..SecretFacts::default()
    }
}

/// A CA that was created a hundred days ago, for ten years.
pub fn ca(name: &str) -> Ca {
    Ca {
        name: name.to_owned(),
        sha256: format!("sha256 of {name}"),
        key_sha256: format!("key of {name}"),
        not_before: days(-100),
        not_after: days(3550),
    }
}

/// Members that have loaded the CAs of a cluster as it is bootstrapped.
pub fn handshakes(desired: &Desired, members: usize) -> Handshakes {
    let said = |side: Side| {
        let ca = desired.names.ca(side).to_string();
        let accepts = Some(vec![ca.clone()]);
        (side, Handshake { issuer: Some(ca), accepts, refused: None })
    };
    (0..members).map(|ordinal| (desired.names.member(ordinal), Side::BOTH.map(said).into())).collect()
}

/// This many days from now.
pub fn days(days: i64) -> Timestamp {
    NOW + SignedDuration::from_hours(24 * days)
}

pub fn pod(desired: &Desired, ordinal: usize) -> Pod {
    Pod {
        name: desired.names.member(ordinal),
        uid: format!("pod {ordinal}"),
        created: Some(days(-100) + SignedDuration::from_hours(2)),
        node: Some(format!("node-{}", ordinal + 1)),
        phase: "Running".into(),
        ready: true,
        image: Some(format!("registry.k8s.io/etcd:v{}", desired.stack.version)),
        client_port: Some(2379),
        revision: Some(TEMPLATE.into()),
        ..Pod::default()
    }
}

pub fn pvc(desired: &Desired, ordinal: usize) -> Pvc {
    Pvc {
        name: desired.names.pvc(ordinal).name,
        uid: format!("claim {ordinal}"),
        version: "1".into(),
        phase: "Bound".into(),
        cluster_id: Some(CLUSTER),
        class: Some("local".into()),
        requested: "8Gi".parse().ok(),
        capacity: "8Gi".parse().ok(),
        data_dir_prefix: desired.names.data_dir_prefix.clone(),
        ..Pvc::default()
    }
}

pub fn voter(desired: &Desired, ordinal: usize) -> Member {
    Member {
        id: Id(0xa0 + ordinal as u64),
        name: desired.names.member(ordinal),
        peer_urls: vec![desired.names.peer_url(ordinal)],
        client_urls: vec![format!("https://{}:2379", desired.names.host(ordinal))],
        role: Role::Voter,
    }
}

/// A member that somebody added by hand, and that has not started.
pub fn stranger(role: Role) -> Member {
    let peer_urls = vec!["https://10.0.0.9:2380".into()];
    Member { id: Id(0xbad), name: String::new(), peer_urls, client_urls: Vec::new(), role }
}

/// This many voters, the first of which leads.
pub fn etcd_state(desired: &Desired, voters: usize) -> EtcdState {
    let members: Vec<Member> = (0..voters).map(|ordinal| voter(desired, ordinal)).collect();
    let status = |member: &Member| Status {
        cluster_id: CLUSTER,
        member_id: member.id,
        leader: members[0].id,
        role: member.role,
        version: "3.6.18".into(),
        storage_version: String::new(),
        downgrade: None,
        db_size: 4096,
        db_size_in_use: 4096,
        db_size_quota: 0,
        raft_index: 7,
        raft_applied_index: 7,
        raft_term: 2,
        revision: 1,
        errors: Vec::new(),
    };
    let statuses = members.iter().map(|member| (member.name.clone(), Ok(status(member)))).collect();
    let membership = Membership { cluster_id: CLUSTER, members };
    EtcdState {
        membership,
        linearizable: true,
        statuses,
        alarms: Vec::new(),
        damage: Default::default(),
        due: 7,
        auth: Fetched::NotRead,
        metrics: BTreeMap::new(),
    }
}

fn journal(desired: &Desired, members: usize) -> Journal {
    let recorded = |ordinal: usize| RecordedMember {
        peer_url: desired.names.peer_url(ordinal),
        id: voter(desired, ordinal).id,
        pvc_uid: pvc(desired, ordinal).uid,
    };
    Journal {
        bootstrap: Some(BootstrapRecord {
            started_at: days(-100),
            pvc_uid: Some(pvc(desired, 0).uid),
            snapshot: None,
        }),
        cluster_id: Some(CLUSTER),
        members: (0..members).map(|ordinal| (desired.names.member(ordinal), recorded(ordinal))).collect(),
        inventory: desired
            .objects()
            .iter()
            .map(|object| (object.key.clone(), Some(uid(&object.key))))
            .collect(),
        version: Some("3.6.18".into()),
        place: Some(desired.names.data_place()),
        ..Journal::default()
    }
}

pub fn titles(plan: &Plan) -> Vec<&str> {
    plan.steps.iter().map(|step| step.title.as_str()).collect()
}

/// Returns the index of the first step whose title begins with `start`.
#[track_caller]
pub fn position(plan: &Plan, start: &str) -> usize {
    let found = titles(plan).iter().position(|title| title.starts_with(start));
    found.unwrap_or_else(|| panic!("no step begins with `{start}`: {:#?}", titles(plan)))
}

pub fn codes(plan: &Plan) -> Vec<&str> {
    plan.blocked.iter().map(|blocked| blocked.code.as_str()).collect()
}

pub fn reasons(plan: &Plan) -> Vec<(&str, &str)> {
    plan.blocked.iter().map(|blocked| (blocked.code.as_str(), blocked.reason.leaked_text())).collect()
}

/// Checks that the plan is blocked for exactly this reason, and shows
/// no membership steps.
#[track_caller]
pub fn stops(world: &World, code: &str, reason: &str) {
    let plan = world.plan();
    assert_eq!(reasons(&plan), [(code, reason)]);
    assert_eq!(plan.failed_reads, []);
    let moves: Vec<&str> =
        plan.steps.iter().filter(|step| is_move(step)).map(|step| step.title.as_str()).collect();
    assert_eq!(moves, Vec::<&str>::new());
}

/// Whether a step is part of a membership change: it lets a member start, adds or
/// promotes one, or records one.
fn is_move(step: &Step) -> bool {
    let acts = |action: &Action| match action {
        Action::CreateNamespace { .. }
        | Action::Issue { .. }
        | Action::Adopt { .. }
        | Action::ChangeAuth { .. }
        | Action::ProtectPvc { .. }
        | Action::LabelPvc { .. }
        | Action::Bind { .. }
        | Action::RequireExpect
        | Action::StopRequiringExpect { .. }
        | Action::Snapshot => false,
        Action::Apply { object, .. } => object.key.kind == Kind::ConfigMap,
        Action::AdoptCluster { .. }
        | Action::HideHelmRelease { .. }
        | Action::TakeOutOfRelease { .. }
        | Action::DisarmStopHook { .. }
        | Action::BeginBootstrap
        | Action::DiscardBootstrapPvc { .. }
        | Action::RecordCluster
        | Action::RemoveField { .. }
        | Action::AddLearner { .. }
        | Action::Promote { .. }
        | Action::RemoveMember { .. }
        | Action::ForgetCluster
        | Action::ForgetMember { .. }
        | Action::DeletePvc { .. }
        | Action::Delete { .. }
        | Action::EndPods { .. }
        | Action::StopMembers { .. }
        | Action::StageSnapshot { .. }
        | Action::MoveIn { .. }
        | Action::GiveSourceBack
        | Action::RecordVersion { .. }
        | Action::RecreateUnboundPvc { .. }
        | Action::Restore { .. }
        | Action::SaveSurvivors { .. }
        | Action::ReadVolumes { .. }
        | Action::RestartTogether { .. }
        | Action::Release { .. }
        | Action::DeleteRecords
        | Action::DeleteNamespace { .. }
        | Action::Empty { .. }
        | Action::Restart { .. }
        | Action::StartAgain { .. }
        | Action::CreatePod { .. }
        | Action::Orphan { .. }
        | Action::Grow { .. }
        | Action::SetPeerUrls { .. }
        | Action::Compact
        | Action::Defragment { .. }
        | Action::Disarm
        | Action::Downgrade { .. }
        | Action::FlushLogs
        | Action::RestoreKeys { .. }
        | Action::RecordCertificates { .. }
        | Action::RevokeCertificates { .. }
        | Action::RecordMember { .. } => true,
    };
    step.tally.is_some() || step.actions.iter().any(acts)
}
