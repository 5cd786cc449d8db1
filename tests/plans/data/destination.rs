//! What the destination of a plan's snapshot adds to the plan.

use etcdctl_stack::{
    plan::{
        Caller, Plan, PlanInputs,
        destination::{ChartPvc, Database, Destination, Obstacles},
        plan,
    },
    value::route::FolderFrom,
};

use crate::{
    harness::{
        warnings::warns_of,
        worlds::{NOW, reasons},
    },
    members::maintaining::emptied_nodes::on_volumes,
};

const BUCKET: &str = "[backup]\nbucket = 's3://backups'\nimage = 'etcdctl-stack:0.1.0'\n";

fn destination(from: FolderFrom, obstacles: Obstacles) -> Caller {
    let folder = Some("/snapshots".into());
    let destination = Destination { folder, from, obstacles: Some(obstacles), ..Destination::default() };
    Caller { destination: Some(destination), ..Caller::default() }
}

/// Plans a hibernation under an autoscaler, which saves a snapshot. No caller may change the digest.
fn hibernation(caller: &Caller) -> Plan {
    let file = format!("[cluster]\nhibernate = true\n[placement]\nautoscaler = true\n{BUCKET}");
    let world = on_volumes(&file, "kubernetes.io/hostname");
    let observed = world.observed();
    let inputs = PlanInputs::new(&world.desired, &observed, &world.intent, NOW);
    let made = plan(PlanInputs { caller: Some(caller), ..inputs });
    assert_eq!(made.digest, plan(inputs).digest);
    made
}

#[test]
fn local_snapshot_does_not_waive_the_consent_to_empty_nodes() {
    let in_bucket = hibernation(&destination(FolderFrom::Default, Obstacles::default()));
    warns_of(&in_bucket, "saved to `s3://backups`. If that fails, the run stops");
    assert!(in_bucket.needs().at_risk.is_empty());

    let local = hibernation(&destination(FolderFrom::Argument, Obstacles::default()));
    warns_of(&local, "saved to `/snapshots` on the machine that applies this plan");
    assert_eq!(local.needs().at_risk.len(), 3);
}

#[test]
fn only_an_obstacle_on_the_route_of_the_snapshot_blocks_the_plan() {
    let obstacles = Obstacles { folder: Some("read-only".into()), bucket: Some("unconfirmed server".into()) };
    for (from, reason) in [
        (FolderFrom::Default, "unconfirmed server"),
        (FolderFrom::Argument, "the snapshot cannot be saved in `/snapshots`: read-only"),
    ] {
        let plan = hibernation(&destination(from, obstacles.clone()));
        assert_eq!(reasons(&plan), [("plan::no_snapshot", reason)]);
    }
}

#[test]
fn full_pvc_of_the_chart_blocks_the_plan() {
    for (free, is_applicable) in [(0, false), (1 << 30, true)] {
        let chart_pvc = Some(ChartPvc { name: "snapshots".into(), free, must_fit: Database::Smallest });
        assert_eq!(hibernation(&Caller { chart_pvc, ..Caller::default() }).is_applicable(), is_applicable);
    }
}
