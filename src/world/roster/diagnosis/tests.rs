//! Compares a member's diagnosis with `table.txt` for each combination of PVC, pod and process state.
//!
//! The diagnosis is not public, so `src/world/roster/diagnosis.rs` includes this file as a module. Run
//! it with `cargo test --lib diagnosis`.

use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::DataLossProof;
use crate::{
    desired::{Desired, desired},
    stack::parse_and_check,
    value::member::{Alarm, Id, Role},
    world::{
        observed::{
            DryRun, EtcdState, Fetched, Journal, Lookup, Members, Node, Observed, Pod, PodProblem, Pvc,
            Traits, journal::RecordedMember,
        },
        recording::Recording,
        roster::{Condition, Roster},
    },
};

const NAME: &str = "orders-0";
const EMPTY: &str = "couldn't find local name";

/// A state's name in the table, and a function that puts a healthy member into that state.
type State = (&'static str, fn(&mut Case));

const PVCS: &[State] = &[
    ("own", |_| {}),
    ("own, not annotated", |case| case.pvc().cluster_id = None),
    ("own, cannot grow", |case| case.pvc().class = None),
    ("only annotated", |case| case.journal.members.clear()),
    ("annotated, no journal", |case| case.journal = Journal::default()),
    ("unrecorded", |case| (case.pvc().cluster_id, case.journal.members) = (None, [].into())),
    ("recreated", |case| case.pvc().uid = "new".into()),
    ("another", |case| (case.pvc().uid, case.pvc().cluster_id) = ("new".into(), None)),
    ("of another cluster", |case| (case.pvc().uid, case.pvc().cluster_id) = ("new".into(), Some(Id(9)))),
    ("after a former member", |case| (case.pvc().uid, case.record().id) = ("new".into(), Id(9))),
    ("not bound", |case| case.pvc().phase = "Pending".into()),
    ("volume gone", |case| case.pvc().phase = "Lost".into()),
    ("terminating", |case| case.pvc().terminating = true),
    ("terminating, unrecorded", |case| (case.pvc().terminating, case.journal.members) = (true, [].into())),
    ("held", |case| (case.pvc().terminating, case.pvc().finalizers) = (true, vec!["backup".into()])),
    ("absent", |case| case.pvcs = Lookup::Found(Vec::new())),
    ("never recorded", |case| (case.pvcs, case.journal.members) = (Lookup::Found(Vec::new()), [].into())),
    ("not read", |case| case.pvcs = Lookup::Failed("forbidden".into())),
    ("its pod", |case| (case.in_pod, case.record().pvc_uid) = (true, "pod".into())),
    ("an earlier pod", |case| (case.in_pod, case.record().pvc_uid) = (true, "old pod".into())),
];

const PROCESSES: &[State] = &[
    ("answers", |_| {}),
    ("answers, corrupt", |case| {
        case.etcd_state().alarms.push(Alarm { member_id: Id(1), name: "CORRUPT".into() })
    }),
    ("answers after an exit", |case| case.set_exit_status(1, EMPTY).pod().ready = false),
    ("answers after a full disk", |case| {
        case.set_exit_status(1, "no space left on device").pod().ready = false
    }),
    ("answers, held", |case| case.block_pod_deletion().pod().ready = false),
    ("answers, node silent", |case| case.nodes[0].ready = false),
    ("silent", |case| case.make_unresponsive().pod().ready = false),
    ("silent, Ready", |case| case.make_unresponsive().pod().ready = true),
    ("silent, Ready after an exit", |case| {
        case.make_unresponsive().set_exit_status(1, EMPTY).pod().ready = true
    }),
    ("silent, node silent", |case| case.make_unresponsive().nodes[0].ready = false),
    ("silent, node unknown", |case| case.make_unresponsive().nodes.clear()),
    ("silent, nobody answers", |case| case.make_unresponsive().etcd_state = None),
    ("exits, empty", |case| case.crash_with(1, EMPTY)),
    ("exits, damaged", |case| case.crash_with(1, "walpb: crc mismatch")),
    ("exits, removed", |case| case.crash_with(1, "the member has been permanently removed")),
    ("exits, disk full", |case| case.crash_with(1, "no space left on device")),
    ("exits otherwise", |case| case.crash_with(1, "address already in use")),
    ("killed, damaged", |case| case.crash_with(137, "walpb: crc mismatch")),
    ("terminating, empty", |case| {
        case.make_unresponsive().set_exit_status(1, EMPTY).pod().terminating = true
    }),
    ("terminating, held", |case| case.make_unresponsive().block_pod_deletion().pod().ready = false),
    ("waits", |case| case.make_unschedulable("Insufficient cpu", "node")),
    ("stranded", |case| case.make_unschedulable("had volume node affinity conflict", "node")),
    ("node deleted", |case| case.make_unschedulable("had volume node affinity conflict", "deleted")),
    ("no pod", |case| case.make_unresponsive().pod = None),
    ("no pod, refused", |case| (case.make_unresponsive().pod, case.is_refused) = (None, true)),
];

#[test]
fn member_diagnosis_matches_the_table_for_every_pvc_and_pod_state() {
    let rows = table();
    let expected = include_str!("table.txt").lines();
    assert_eq!(rows.len(), expected.clone().count());
    let wrong = rows.iter().zip(expected).filter(|(row, expected)| row != expected);
    let wrong: Vec<String> = wrong.map(|(row, expected)| format!("- {expected}\n+ {row}")).collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Returns the table's label for each verdict that applies to the member. Verdicts about replacing the member only
/// apply if etcd lists it.
fn verdicts(desired: &Desired, observed: &Observed) -> Vec<Option<String>> {
    let roster = Roster::of(&desired.names, observed);
    let it = roster.at(0).unwrap();
    let is_listed = it.listed.is_some();
    let in_pod = desired.names.data_in_pods;
    let flag = |name: &str, holds: bool| holds.then(|| name.to_owned());
    vec![
        match it.proof_of_data_loss() {
            Some(DataLossProof::NewPod) => flag("proof=new-pod", is_listed),
            Some(DataLossProof::Exit(_)) => flag("proof=exit", is_listed),
            Some(DataLossProof::NodeDeleted(_)) => flag("proof=node", is_listed),
            None => None,
        },
        flag("logged-loss", it.describe_logged_data_loss().is_some()),
        flag("cannot-start", it.cannot_start_again()),
        flag("replace", it.should_be_replaced() && is_listed && !in_pod),
        flag("may-hold-data", it.may_hold_data()),
        flag("data-in-pod", it.has_data_in_pod() && in_pod),
        it.recorded_pvc_problem().map(|problem| format!("apply={problem:?}")),
        it.pvc_problem_before_destroy().map(|problem| format!("destroy={problem:?}")),
        flag("another-claim", it.has_new_unannotated_pvc()),
        flag("volume-gone", it.volume_is_gone()),
        flag("may-serve", it.may_be_serving()),
        flag("unseen", it.not_ready_node_if_unresponsive().is_some()),
        flag("stranded", it.is_volume_unreachable()),
        flag("more-disk", it.is_out_of_disk() && !it.is_full_and_unexpandable()),
        flag("full-for-good", it.is_full_and_unexpandable()),
        flag("held-up", matches!(it.condition(), Some(Condition::Held(_) | Condition::Rejected(_)))),
        flag("dead-pod-held", it.finalizers_to_remove(roster.has_quorum()).is_some()),
        flag("refused", it.is_pod_rejected()),
    ]
}

fn stack(rest: &str) -> Desired {
    let text = format!("[stack]\nname = \"orders\"\nnamespace = \"ns\"\n{rest}");
    desired(&parse_and_check("orders.toml", &text).unwrap().stack)
}

/// Returns an arbitrary observed state to start from. Each case overwrites every field that the diagnosis reads.
fn base_observed_state() -> Observed {
    let mut observed =
        Recording::read(include_str!("../../../../tests/fixtures/recordings/1.4.json")).unwrap().observed();
    observed.live.objects.clear();
    observed
}

fn table() -> Vec<String> {
    let on_volumes = stack("");
    let in_pods = stack("[storage]\nkind = \"memory\"\n");
    let base = base_observed_state();
    let mut rows = Vec::new();
    for (pvc, change_pvc) in PVCS {
        for (process, change_process) in PROCESSES {
            let mut case = Case::healthy(&on_volumes);
            change_pvc(&mut case);
            change_process(&mut case);
            let desired = if case.in_pod { &in_pods } else { &on_volumes };
            let all = verdicts(desired, &case.observed(desired, base.clone()));
            let all: Vec<String> = all.into_iter().flatten().collect();
            rows.push(format!("{pvc:23} | {process:27} | {}", all.join(" ")).trim_end().to_owned());
        }
    }
    rows
}

/// The observed state of the member under test.
struct Case {
    pvcs: Lookup<Vec<Pvc>>,
    in_pod: bool,
    journal: Journal,
    pod: Option<Pod>,
    is_refused: bool,
    etcd_state: Option<EtcdState>,
    nodes: Vec<Node>,
    node_of_volume: &'static str,
}

fn from_json<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

impl Case {
    fn healthy(desired: &Desired) -> Case {
        let cluster = Id(7);
        let id = Id(1);
        let peer_url = desired.names.peer_url(0);
        let member = json!({ "id": id, "name": NAME, "peer_urls": [peer_url], "client_urls": [], "role": Role::Voter });
        let status = json!({
            "cluster_id": cluster, "member_id": id, "leader": id, "role": Role::Voter, "version": "3.6.16",
            "storage_version": "", "db_size": 1, "db_size_in_use": 1, "db_size_quota": 0, "raft_index": 1,
            "raft_applied_index": 1, "raft_term": 1, "revision": 1, "errors": [],
        });
        let pvc = json!({
            "name": desired.names.pvc(0).name, "uid": "claim", "version": "1", "phase": "Bound",
            "cluster_id": cluster, "terminating": false, "owners": [], "class": "grows",
        });
        let members = [(NAME.to_owned(), RecordedMember { peer_url, id, pvc_uid: "claim".into() })].into();
        let traits = Some(Traits::default());
        Case {
            pvcs: Lookup::Found(vec![from_json(pvc)]),
            in_pod: false,
            journal: Journal { cluster_id: Some(cluster), members, ..Journal::default() },
            pod: from_json(json!({
                "name": NAME, "uid": "pod", "node": "node", "phase": "Running", "ready": true,
                "terminating": false, "restarts": 0,
            })),
            is_refused: false,
            etcd_state: Some(EtcdState {
                membership: from_json(json!({ "cluster_id": cluster, "members": [member] })),
                linearizable: true,
                statuses: [(NAME.to_owned(), Ok(from_json(status)))].into(),
                alarms: Vec::new(),
                damage: Default::default(),
                due: 0,
                auth: Fetched::NotRead,
                metrics: [].into(),
            }),
            nodes: vec![Node { name: "node".into(), ready: true, traits, ..Node::default() }],
            node_of_volume: "node",
        }
    }

    fn observed(self, desired: &Desired, Observed { mut live, .. }: Observed) -> Observed {
        let names = &desired.names;
        let tie = json!({ "key": "metadata.name", "operator": "In", "values": [self.node_of_volume] });
        live.volumes = Fetched::Found(from_json(json!([{
            "name": "volume", "claim": format!("ns/{}", names.pvc(0).name), "free": false, "emptied": true,
            "access_modes": [], "mode": "Filesystem", "nodes": { "nodeSelectorTerms": [{ "matchFields": [tie] }] },
        }])));
        let class = json!({ "name": "grows", "is_default": true, "expandable": true, "binding_mode": "" });
        live.storage_classes = Fetched::Found(vec![from_json(class)]);
        let mut set = desired.stateful_set.clone();
        set.body["spec"]["replicas"] = json!(3);
        live.objects.insert(names.stateful_set(), Lookup::Found(set));
        let of_pods = Lookup::Found(self.pod.iter().map(Pvc::of_pod).collect());
        live.pvcs = if self.in_pod { of_pods } else { self.pvcs };
        live.pods = Lookup::Found(self.pod.into_iter().collect());
        (live.journal, live.nodes) = (Lookup::Found(self.journal), Fetched::Found(self.nodes));
        let refusal = (names.pod(0), DryRun::Rejected { message: "denied".into(), fields: Vec::new() });
        Observed {
            live,
            dry_runs: self.is_refused.then_some(refusal).into_iter().collect(),
            members: self.etcd_state.map_or(Members::Failed("nobody listens".into()), Members::Read),
            handshakes: [].into(),
        }
    }

    fn pvc(&mut self) -> &mut Pvc {
        let Lookup::Found(pvcs) = &mut self.pvcs else { panic!("the claims were not read") };
        &mut pvcs[0]
    }

    fn record(&mut self) -> &mut RecordedMember {
        self.journal.members.get_mut(NAME).unwrap()
    }

    fn pod(&mut self) -> &mut Pod {
        self.pod.as_mut().unwrap()
    }

    fn etcd_state(&mut self) -> &mut EtcdState {
        self.etcd_state.as_mut().unwrap()
    }

    fn make_unresponsive(&mut self) -> &mut Self {
        self.etcd_state().statuses.insert(NAME.into(), Err("nobody listens".into()));
        self.pod().ready = false;
        self
    }

    fn block_pod_deletion(&mut self) -> &mut Self {
        (self.pod().terminating, self.pod().finalizers) = (true, vec!["mesh".into()]);
        self
    }

    /// Sets the pod's status to show that etcd exited with this code and output.
    fn set_exit_status(&mut self, code: i64, words: &str) -> &mut Self {
        let reason = "Error".into();
        let message = String::new();
        let log_tail = Some(words.into());
        self.pod().problem = Some(PodProblem { reason, message, log_tail, exit_code: Some(code) });
        self
    }

    fn crash_with(&mut self, code: i64, words: &str) {
        self.make_unresponsive().set_exit_status(code, words);
    }

    /// Makes the pod unschedulable, with this message from the scheduler.
    fn make_unschedulable(&mut self, message: &str, node_of_volume: &'static str) {
        self.node_of_volume = node_of_volume;
        let pod = self.make_unresponsive().pod();
        (pod.node, pod.phase) = (None, "Pending".into());
        pod.problem = from_json(json!({ "reason": "Unschedulable", "message": message }));
    }
}
