//! Text and JSON output of `status`, rendered from fixed `ClusterStatus` values.

use etcdctl_stack::{
    output::render::{self, Style},
    report::status::{CertificateStatus, ClusterStatus, MemberStatus, Pending, PendingState, State},
    value::{
        command::Target,
        member::{Alarm, Id, Role},
    },
};
use jiff::Timestamp;

use crate::{NARROW, WIDE, fits, shows};

fn member(ordinal: u64) -> MemberStatus {
    MemberStatus {
        name: format!("orders-{ordinal}"),
        id: Some(Id(0xb31c + ordinal)),
        role: Some(Role::Voter),
        leader: Some(ordinal == 1),
        listed: Some(true),
        healthy: Some(true),
        problem: None,
        cause: None,
        likely: None,
        performance: None,
        evidence: Vec::new(),
        version: Some("3.6.18".into()),
        node: Some(format!("worker-{ordinal}")),
        zone: Some("eu-1a".into()),
        db_size: Some(1_288_490_189),
        db_size_in_use: Some(20_480),
        quota: Some(6 << 30),
        killed_for_memory: None,
        restarts: Some(0),
        tls: Default::default(),
    }
}

pub fn healthy() -> ClusterStatus {
    let certificate = |secret: &str, days_left| CertificateStatus {
        secret: secret.into(),
        subject: secret.into(),
        not_after: Timestamp::constant(1_800_000_000, 0),
        days_left,
    };
    ClusterStatus {
        stored_backups: None,
        continuous_backup: None,
        guard_repairs: None,
        stack: "orders".into(),
        namespace: "etcd-orders".into(),
        cluster_id: Some(Id(0x9f1e)),
        state: State::Healthy,
        healthy: Some(true),
        quorum: Some(2),
        voters_up: Some(3),
        can_lose: Some(1),
        has_quorum: Some(true),
        members: (0..3).map(member).collect(),
        restarting: Vec::new(),
        problems: Vec::new(),
        path: Vec::new(),
        changed: Vec::new(),
        notes: Vec::new(),
        alarms: Vec::new(),
        certificates: vec![certificate("orders-peer-ca", 3650), certificate("orders-server", 365)],
        address: None,
        application_secrets: [].into(),
        last_backup: None,
        auth: Some(true),
        pending: Pending { state: PendingState::None, summary: "the cluster matches it".into() },
        changed_by_others: Some(0),
        attention: Vec::new(),
        failed_reads: Vec::new(),
        next: None,
        remedy: None,
        last_resort: None,
        snapshot: None,
        against: None,
    }
}

pub fn ill() -> ClusterStatus {
    let mut status = healthy();
    status.members[2] = MemberStatus {
        healthy: Some(false),
        problem: Some("is not running: CrashLoopBackOff: exit code 1".into()),
        version: None,
        db_size: None,
        zone: None,
        ..member(2)
    };
    status.certificates[1].days_left = -1;
    status.alarms = vec![Alarm { member_id: Id(0xb31c), name: "NOSPACE".into() }];
    let summary = "only 2 of 3 voters are healthy (run plan for details)".into();
    let pending = Pending { state: PendingState::Blocked, summary };
    ClusterStatus {
        state: State::Unhealthy,
        healthy: Some(false),
        voters_up: Some(2),
        can_lose: Some(0),
        auth: None,
        pending,
        changed_by_others: Some(2),
        ..status
    }
}

#[test]
fn status_prints_a_healthy_cluster_as_a_member_table() {
    shows(
        &render::status(&healthy(), &Target::file("orders.toml"), render::Metrics::Hidden, WIDE),
        r#"orders  ·  namespace etcd-orders  ·  cluster 9f1e  ·  healthy  ·  quorum 2, can lose 1

MEMBER    ROLE    HEALTH  VERSION  DATABASE          NODE      ZONE   ID
orders-0  voter   ok      3.6.18   1.2 GiB of 6 GiB  worker-0  eu-1a  b31c
orders-1  leader  ok      3.6.18   1.2 GiB of 6 GiB  worker-1  eu-1a  b31d
orders-2  voter   ok      3.6.18   1.2 GiB of 6 GiB  worker-2  eu-1a  b31e

certificates  2, the next to expire is orders-server in 365 days
auth          on
stack file    applied: the cluster matches it
drift         none
"#,
    );
}

#[test]
fn status_lists_problems_below_the_member_table() {
    shows(
        &render::status(&ill(), &Target::file("orders.toml"), render::Metrics::Hidden, WIDE),
        r#"orders  ·  namespace etcd-orders  ·  cluster 9f1e  ·  UNHEALTHY  ·  quorum 2, can lose 0

MEMBER    ROLE    HEALTH  VERSION  DATABASE          NODE      ZONE   ID
orders-0  voter   ok      3.6.18   1.2 GiB of 6 GiB  worker-0  eu-1a  b31c
orders-1  leader  ok      3.6.18   1.2 GiB of 6 GiB  worker-1  eu-1a  b31d
orders-2  voter   NOT OK  -        -                 worker-2  -      b31e
✗ orders-2 is not running: CrashLoopBackOff: exit code 1
✗ NOSPACE alarm on orders-0: etcd refuses every write until the alarm is cleared

certificates  ✗ 2, orders-server EXPIRED within the last day
stack file    ✗ only 2 of 3 voters are healthy (run plan for details)
drift         ! 2 changes outside this tool: see plan --drift
"#,
    );
}

#[test]
fn status_keeps_all_member_details_at_forty_columns() {
    let text = render::status(&ill(), &Target::file("orders.toml"), render::Metrics::Hidden, NARROW);
    fits(&text, 40);
    shows(
        &text,
        r#"orders  ·  namespace etcd-orders
  cluster 9f1e  ·  UNHEALTHY
  quorum 2, can lose 0

orders-0  voter, ok
    version 3.6.18
    database 1.2 GiB of 6 GiB
    node worker-0  ·  zone eu-1a
    id b31c
orders-1  leader, ok
    version 3.6.18
    database 1.2 GiB of 6 GiB
    node worker-1  ·  zone eu-1a
    id b31d
orders-2  voter, NOT OK
    node worker-2  ·  id b31e
✗ orders-2 is not running:
  CrashLoopBackOff: exit code 1
✗ NOSPACE alarm on orders-0: etcd
  refuses every write until the alarm is
  cleared

certificates  ✗ 2, orders-server EXPIRED
              within the last day
stack file    ✗ only 2 of 3 voters are
              healthy (run plan for
              details)
drift         ! 2 changes outside this
              tool: see plan --drift
"#,
    );
}

#[test]
fn status_text_is_identical_with_and_without_colour() {
    for width in [40, 100] {
        let colored = render::status(
            &ill(),
            &Target::file("orders.toml"),
            render::Metrics::Hidden,
            Style { color: true, width },
        );
        shows(
            &anstream::adapter::strip_str(&colored).to_string(),
            &render::status(
                &ill(),
                &Target::file("orders.toml"),
                render::Metrics::Hidden,
                Style { color: false, width },
            ),
        );
    }
}

#[test]
fn status_json_describes_members_and_pending_changes_and_certificates() {
    let json = serde_json::to_value(healthy()).expect("JSON");
    assert_eq!(json["members"][1]["role"], "voter");
    assert_eq!(json["members"][1]["leader"], true);
    assert_eq!(json["pending"]["state"], "none");
    assert_eq!(json["certificates"][0]["secret"], "orders-peer-ca");
}
