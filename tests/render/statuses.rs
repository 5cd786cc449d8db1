//! What `status` reports for a given observed state. Most tests start from a healthy three-member
//! cluster and introduce one fault.

use std::collections::BTreeMap;

use etcdctl_stack::{
    desired::{CLUSTER_ID, Desired, desired},
    output::render,
    plan::{Intent, PlanInputs, plan},
    report::status::{ClusterStatus, Next, State, of},
    stack::parse_and_check,
    value::{
        command::Target,
        member::{Alarm, Id, Member, Membership, Role, Status},
    },
    world::observed::{
        EtcdState, Fetched, LeaseHolder, Live, Lookup, Members, Observed, Permission, Pod, PodProblem,
        Target as ClusterTarget, each_once,
        journal::{Ending, Journal, RunRecord},
    },
};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::{WIDE, finished, shows, texts::Texts as _};

const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);
const CLUSTER: Id = Id(0x9f1e);

fn stack() -> Desired {
    let text = "[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n[cluster]\nmembers = 3\n";
    desired(&parse_and_check("orders.toml", text).expect("a good file").stack)
}

/// Nothing of the stack is there.
fn empty() -> Observed {
    let keys = stack().objects().into_iter().map(|object| object.key.clone()).collect::<Vec<_>>();
    let target = ClusterTarget { context: "test".into(), cluster_uid: Lookup::Found("u".into()) };
    let live = Live {
        target,
        objects: keys.into_iter().map(|key| (key, Lookup::Absent)).collect(),
        pods: Lookup::Found(Vec::new()),
        revisions: Fetched::Found(Vec::new()),
        pvcs: Lookup::Found(Vec::new()),
        storage_classes: Fetched::Failed("not asked".into()),
        nodes: Fetched::Absent,
        volumes: Fetched::Absent,
        quotas: Fetched::Absent,
        journal: Lookup::Absent,
        lease: Lookup::Absent,
        previous_owner: Lookup::Absent,
        ..Live::default()
    };
    Observed { live, dry_runs: BTreeMap::new(), members: Members::NotRunning, handshakes: BTreeMap::new() }
}

/// Three voters that are well; the second leads.
fn running() -> Observed {
    let desired = stack();
    let mut observed = empty();
    for object in desired.objects() {
        let mut object = object.clone();
        if object.key == desired.names.stateful_set() {
            object.body["metadata"]["annotations"][CLUSTER_ID] = json!(CLUSTER);
        }
        observed.live.objects.insert(object.key.clone(), Lookup::Found(object));
    }
    observed.live.pods = Lookup::Found((0..3).map(pod).collect());
    let statuses = (0..3).map(|ordinal| (name(ordinal), Ok(status(ordinal)))).collect();
    observed.members = Members::Read(EtcdState {
        metrics: BTreeMap::new(),
        membership: Membership { cluster_id: CLUSTER, members: (0..3).map(listed).collect() },
        linearizable: true,
        statuses,
        alarms: Vec::new(),
        damage: Default::default(),
        due: 9,
        auth: Fetched::NotRead,
    });
    observed
}

fn name(ordinal: usize) -> String {
    format!("orders-{ordinal}")
}

fn id(ordinal: usize) -> Id {
    Id(0xa0 + ordinal as u64)
}

fn pod(ordinal: usize) -> Pod {
    Pod {
        name: name(ordinal),
        node: Some(format!("node-{ordinal}")),
        phase: "Running".into(),
        ready: true,
        ..Pod::default()
    }
}

fn listed(ordinal: usize) -> Member {
    Member {
        id: id(ordinal),
        name: name(ordinal),
        peer_urls: vec![stack().names.peer_url(ordinal)],
        client_urls: Vec::new(),
        role: Role::Voter,
    }
}

fn status(ordinal: usize) -> Status {
    Status {
        cluster_id: CLUSTER,
        member_id: id(ordinal),
        leader: id(1),
        role: Role::Voter,
        version: "3.6.18".into(),
        storage_version: String::new(),
        downgrade: None,
        db_size: 20_480,
        db_size_in_use: 20_480,
        db_size_quota: 4 << 30,
        raft_index: 9,
        raft_applied_index: 9,
        raft_term: 2,
        revision: 1,
        errors: Vec::new(),
    }
}

fn etcd_state(observed: &mut Observed) -> &mut EtcdState {
    match &mut observed.members {
        Members::Read(etcd_state) => etcd_state,
        Members::NotRunning | Members::Failed(_) => panic!("nobody was asked"),
    }
}

fn pods(observed: &mut Observed) -> &mut Vec<Pod> {
    match &mut observed.live.pods {
        Lookup::Found(pods) => pods,
        Lookup::Absent | Lookup::Failed(_) => panic!("no pods"),
    }
}

/// The third is a learner that has caught up, as an interrupted apply leaves it.
fn with_learner() -> Observed {
    let mut observed = running();
    let etcd_state = etcd_state(&mut observed);
    etcd_state.membership.members[2].role = Role::Learner;
    etcd_state.statuses.insert(name(2), Ok(Status { role: Role::Learner, ..status(2) }));
    observed
}

/// Of all reasons, only missing permissions count here: these worlds have no
/// certificates.
fn status_of(observed: &Observed) -> ClusterStatus {
    let desired = stack();
    let mut plan = plan(PlanInputs::new(&desired, observed, &Intent::default(), NOW)).into_draft();
    plan.blocked.retain(|blocked| blocked.code == "plan::missing_rights");
    of(&finished(&plan), &desired, observed, NOW)
}

/// What `status` prints, without the line about the stack file, which comes from
/// the plan.
fn text(observed: &Observed) -> String {
    let text =
        render::status(&status_of(observed), &Target::file("orders.toml"), render::Metrics::Hidden, WIDE);
    text.lines().filter(|line| !line.starts_with("stack file")).map(|line| format!("{line}\n")).collect()
}

#[test]
fn three_voters_that_agree_are_healthy() {
    shows(
        &text(&running()),
        r#"orders  ·  namespace etcd-orders  ·  cluster 9f1e  ·  healthy  ·  quorum 2, can lose 1

MEMBER    ROLE    HEALTH  VERSION  DATABASE         NODE    ZONE  ID
orders-0  voter   ok      3.6.18   20 KiB of 4 GiB  node-0  -     a0
orders-1  leader  ok      3.6.18   20 KiB of 4 GiB  node-1  -     a1
orders-2  voter   ok      3.6.18   20 KiB of 4 GiB  node-2  -     a2

address       https://orders.etcd-orders.svc:2379
links passed  Service, members, quorum
not checked   name, connection, TLS, login: see `etcdctl-stack probe FILE --from etcd-orders`
not checked   endpoints: no EndpointSlice was read
"#,
    );
}

#[test]
fn stack_list_labels_its_voter_count_as_healthy_voters() {
    let mut observed = running();
    etcd_state(&mut observed).statuses.insert(name(2), Err("connection refused".to_owned()));
    let list = render::statuses(&[("orders.toml", Ok(&status_of(&observed)))], WIDE);
    assert!(list.contains("2 healthy voters"), "{list}");
}

#[test]
fn status_of_an_absent_stack_suggests_apply() {
    shows(
        &text(&empty()),
        "orders  ·  namespace etcd-orders  ·  not created yet\n\nNext: etcdctl-stack apply orders.toml\n      to create it\n",
    );
    let json = json!(status_of(&empty()));
    assert_eq!(
        [&json["state"], &json["healthy"], &json["quorum"], &json["voters_up"], &json["next"]],
        [&json!("absent"), &json!(false), &Value::Null, &Value::Null, &json!("apply")]
    );
}

#[test]
fn status_reports_unreachable_members_as_unknown_instead_of_unhealthy() {
    let mut observed = running();
    let refused = |i: usize| {
        (format!("orders-{i}"), format!("cannot be reached: `Pod/etcd-orders/orders-{i}`: refused"))
    };
    observed.members = Members::Failed(each_once((0..3).map(refused).collect()));
    shows(
        &text(&observed),
        r#"orders  ·  namespace etcd-orders  ·  cluster 9f1e  ·  unknown: could not be checked

MEMBER    ROLE     HEALTH   VERSION  DATABASE  NODE    ZONE  ID
orders-0  unknown  unknown  -        -         node-0  -     -
orders-1  unknown  unknown  -        -         node-1  -     -
orders-2  unknown  unknown  -        -         node-2  -     -

address       https://orders.etcd-orders.svc:2379
links passed  Service
not checked   name, connection, TLS, login: see `etcdctl-stack probe FILE --from etcd-orders`
not checked   endpoints: no EndpointSlice was read
not checked   members, quorum: this tool cannot reach enough members
✗ the members cannot be queried: orders-0: cannot be reached: `Pod/etcd-orders/orders-0`: refused;
  same for orders-1, orders-2
Next: etcdctl-stack plan orders.toml
      to see what is wrong
"#,
    );
    let json = json!(status_of(&observed));
    assert_eq!(json["state"], "unknown");
    let member = &json["members"][0];
    let whole = ["healthy", "quorum", "voters_up"].map(|key| &json[key]);
    let one = ["listed", "role", "leader", "healthy"].map(|key| &member[key]);
    assert_eq!((whole, one), ([&Value::Null; 3], [&Value::Null; 4]));
}

#[test]
fn status_merges_forbidden_reads_into_one_error_and_suggests_plan() {
    let mut observed = empty();
    let forbidden = |verb: &str, resource: &str, group: &str| {
        format!(
            r#"{resource} is forbidden: User "x" cannot {verb} resource "{resource}" in API group "{group}" in the namespace "n""#
        )
    };
    for (key, found) in &mut observed.live.objects {
        *found = Lookup::Failed(forbidden("get", &format!("{}s", key.kind).to_lowercase(), ""));
    }
    observed.live.pods = Lookup::Failed(forbidden("list", "pods", ""));
    observed.members = Members::Failed(forbidden("list", "pods", ""));
    observed.live.rights = vec![Permission {
        verb: "get".into(),
        group: String::new(),
        resource: "secrets".into(),
        namespace: Some("n".into()),
        allowed: false,
    }];
    shows(
        &text(&observed),
        r#"orders  ·  namespace etcd-orders  ·  unknown: could not be checked

✗ 12 reads are forbidden: user "x" is not allowed to get namespaces, get secrets, get services, get
  poddisruptionbudgets, get configmaps, get statefulsets, list pods in namespace "n"
Next: etcdctl-stack plan orders.toml
      to list the missing permissions
"#,
    );
}

#[test]
fn status_reports_crash_looping_pods_as_down_when_etcd_is_unreachable() {
    let mut observed = running();
    observed.members = Members::Failed("orders-0: cannot be reached: refused".into());
    for pod in pods(&mut observed) {
        pod.problem = Some(PodProblem {
            reason: "CrashLoopBackOff".into(),
            message: "back-off".into(),
            log_tail: None,
            exit_code: None,
        });
    }
    let status = status_of(&observed);
    assert_eq!(
        (status.state, status.problems.texts()),
        (State::Unhealthy, vec!["no member is running".to_owned()])
    );
    assert_eq!(status.members[2].problem.as_deref(), Some("is not running: CrashLoopBackOff: back-off"));
}

#[test]
fn status_with_a_leftover_learner_is_healthy_and_suggests_apply() {
    let text = text(&with_learner());
    shows(
        &text,
        r#"orders  ·  namespace etcd-orders  ·  cluster 9f1e  ·  healthy  ·  quorum 2, can lose 0

MEMBER    ROLE     HEALTH  VERSION  DATABASE         NODE    ZONE  ID
orders-0  voter    ok      3.6.18   20 KiB of 4 GiB  node-0  -     a0
orders-1  leader   ok      3.6.18   20 KiB of 4 GiB  node-1  -     a1
orders-2  learner  ok      3.6.18   20 KiB of 4 GiB  node-2  -     a2
! a learner is left over from an unfinished apply: apply again

address       https://orders.etcd-orders.svc:2379
links passed  Service, members, quorum
not checked   name, connection, TLS, login: see `etcdctl-stack probe FILE --from etcd-orders`
not checked   endpoints: no EndpointSlice was read
Next: etcdctl-stack apply orders.toml
      to resume
"#,
    );
}

#[test]
fn status_reports_a_learner_as_joining_while_an_apply_holds_the_lock() {
    let mut observed = with_learner();
    let until = NOW + SignedDuration::from_secs(9);
    observed.live.lease = Lookup::Found(LeaseHolder { identity: "ci@run".into(), until });
    assert_eq!(status_of(&observed).notes.texts(), ["a learner is joining: ci@run holds the lock"]);
    observed.live.lease = Lookup::Found(LeaseHolder { identity: "ci@run".into(), until: NOW });
    assert_eq!(
        status_of(&observed).notes.texts(),
        ["a learner is left over from an unfinished apply: apply again"]
    );
}

#[test]
fn a_pod_that_is_not_a_member_is_reported() {
    let mut observed = running();
    etcd_state(&mut observed).membership.members.pop();
    let status = status_of(&observed);
    assert_eq!(
        (status.state, status.problems),
        (State::Unhealthy, vec!["orders-2 is not in etcd's member list".into()])
    );
}

#[test]
fn status_explains_why_each_member_is_unhealthy() {
    let why = |change: fn(&mut EtcdState)| {
        let mut observed = running();
        change(etcd_state(&mut observed));
        let status = status_of(&observed);
        assert_eq!(status.state, State::Unhealthy);
        let problems =
            status.members.iter().filter_map(|one| Some(format!("{} {}", one.name, one.problem.as_ref()?)));
        problems.chain(status.problems.texts()).collect::<Vec<_>>()
    };
    let unresponsive = why(|etcd_state| drop(etcd_state.statuses.insert(name(0), Err("refused".into()))));
    assert_eq!(unresponsive, ["orders-0 does not answer this tool, although its pod is Ready: refused"]);
    let corrupt = why(|etcd_state| {
        let errors = vec!["etcdserver: corrupt".to_owned()];
        etcd_state.statuses.insert(name(0), Ok(Status { errors, ..status(0) }));
    });
    assert_eq!(corrupt, ["orders-0 reports etcdserver: corrupt"]);
    let slow = why(|etcd_state| {
        etcd_state.statuses.insert(name(0), Ok(Status { raft_applied_index: 2, ..status(0) }));
    });
    assert_eq!(slow, ["orders-0 is not keeping up with the leader: it is 7 entries behind"]);
    let apart = why(|etcd_state| {
        drop(etcd_state.statuses.insert(name(0), Ok(Status { leader: id(2), ..status(0) })))
    });
    assert_eq!(apart, ["orders-0 reports a different leader than the other members"]);
    let other = why(|etcd_state| {
        drop(etcd_state.statuses.insert(name(0), Ok(Status { member_id: Id(7), ..status(0) })))
    });
    assert_eq!(other, ["orders-0 reports the ID 7, but is listed as a0"]);
    let alarm = why(|etcd_state| etcd_state.alarms.push(Alarm { member_id: id(0), name: "NOSPACE".into() }));
    assert_eq!(alarm, [""; 0], "the alarm is told by itself");
}

#[test]
fn nospace_alarms_and_slow_members_are_not_reported_as_lost_quorum() {
    let mut observed = running();
    let etcd_state = etcd_state(&mut observed);
    etcd_state.alarms = [1, 2].map(|one| Alarm { member_id: id(one), name: "NOSPACE".into() }).into();
    for status in etcd_state.statuses.values_mut().flatten() {
        status.errors = vec!["memberID:162 alarm:NOSPACE ".to_owned()];
        status.db_size_quota = status.db_size;
    }
    let text = text(&observed);
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(
        (lines[0], lines[6]),
        (
            "orders  ·  namespace etcd-orders  ·  cluster 9f1e  ·  UNHEALTHY  ·  quorum 2, can lose 1",
            "✗ NOSPACE alarm on orders-1, orders-2: the database is full, and etcd refuses every write",
        )
    );
    // Whoever is slow or in doubt still votes.
    let mut observed = running();
    for ordinal in [0, 2] {
        self::etcd_state(&mut observed).statuses.insert(name(ordinal), Err("timed out".into()));
    }
    let text =
        render::status(&status_of(&observed), &Target::file("orders.toml"), render::Metrics::Hidden, WIDE);
    assert!(text.contains("links passed  Service, quorum") && !text.contains("no quorum"), "{text}");
}

#[test]
fn status_shows_no_leader_after_the_leader_and_quorum_are_lost() {
    let mut observed = running();
    pods(&mut observed).drain(1..);
    let etcd_state = etcd_state(&mut observed);
    etcd_state.linearizable = false;
    etcd_state.statuses = BTreeMap::from([(name(0), Ok(status(0)))]);
    // Without PVCs, the other two would be lost.
    observed.live.pvcs = Lookup::Failed("not asked".into());
    let text = text(&observed);
    shows(
        &text,
        r#"orders  ·  namespace etcd-orders  ·  cluster 9f1e  ·  UNHEALTHY  ·  no quorum

MEMBER    ROLE   HEALTH  VERSION  DATABASE         NODE    ZONE  ID
orders-0  voter  NOT OK  3.6.18   20 KiB of 4 GiB  node-0  -     a0
orders-1  voter  NOT OK  -        -                -       -     a1
orders-2  voter  NOT OK  -        -                -       -     a2
✗ orders-0 reports a leader that is not confirmed by a quorum
✗ orders-1 has no pod; the StatefulSet has not created one yet
✗ orders-2 has no pod; the StatefulSet has not created one yet
✗ there is no quorum: 0 of 3 voters healthy, 2 needed

address       https://orders.etcd-orders.svc:2379
links passed  Service
links failed  members, quorum
not checked   name, connection, TLS, login: see `etcdctl-stack probe FILE --from etcd-orders`
not checked   endpoints: no EndpointSlice was read
✗ PVCs cannot be read: not asked
Next: run `etcdctl-stack status orders.toml` again at 08:00:45 UTC: members may still be starting or
      catching up. If nothing has changed by then, fix what is shown above
"#,
    );
}

#[test]
fn status_says_whether_a_pod_has_exited_or_is_terminating_or_is_pending() {
    let problem = |change: fn(&mut Pod)| {
        let mut observed = running();
        change(&mut pods(&mut observed)[0]);
        etcd_state(&mut observed).statuses.insert(name(0), Err("refused".into()));
        status_of(&observed).members[0].problem.clone().unwrap_or_default()
    };
    let completed = |pod: &mut Pod| {
        let (reason, message) = ("Completed".into(), "exit code 0".into());
        pod.problem = Some(PodProblem { reason, message, log_tail: None, exit_code: None });
    };
    assert_eq!(problem(completed), "has exited and is being restarted");
    let deleted = problem(|pod| {
        let (reason, message) = ("Completed".into(), "exit code 0".into());
        pod.problem = Some(PodProblem { reason, message, log_tail: None, exit_code: None });
        pod.terminating = true;
    });
    assert_eq!(deleted, "is being deleted");
    assert_eq!(problem(|pod| pod.phase = "Pending".into()), "has not started");
}

#[test]
fn status_reports_a_cluster_without_pods_as_unhealthy() {
    let mut observed = running();
    pods(&mut observed).clear();
    observed.members = Members::NotRunning;
    let status = status_of(&observed);
    assert_eq!(
        (status.state, status.cluster_id, status.problems.texts(), status.next),
        (State::Unhealthy, Some(CLUSTER), vec!["it has no pods".to_owned()], Some(Next::Plan))
    );
    let mut run = RunRecord { finished_at: Some(NOW), ..crate::histories::run() };
    run.resolved_intent.end = Some(Ending::Destroy);
    observed.live.journal = Lookup::Found(Journal { run: Some(run), ..Journal::default() });
    assert!(self::status_of(&observed).problems[0].text().starts_with("it was destroyed by"));
}

#[test]
fn status_falls_back_to_the_configured_quota_before_etcd_3_6() {
    let mut observed = running();
    etcd_state(&mut observed).statuses.insert(name(0), Ok(Status { db_size_quota: 0, ..status(0) }));
    let status = status_of(&observed);
    assert_eq!(status.members[0].quota, Some(stack().stack.etcd.quota));
    assert_eq!(status.next, None::<Next>);
}
