//! Plans that stop all members on local volumes. An autoscaler may then delete the empty nodes, and the
//! data with them.

use etcdctl_stack::{
    plan::{Allowances, CheckKind, CheckOutcome, Ending, Flag, Plan},
    world::observed::{
        Fetched, Lookup, ResolvedIntent, Volume,
        journal::{RestoreSource, Restored},
    },
};
use serde_json::json;

use crate::harness::{
    faults::losing,
    records::{run, snapshot},
    warnings::WarningTexts,
    worlds::{Change, World, reasons},
};

const AUTOSCALER: &str = "[placement]\nautoscaler = true\n";
const HIBERNATE: &str = "[cluster]\nhibernate = true\n";
const BUCKET: &str = "[backup]\nbucket = \"s3://backups/etcd\"\nimage = \"etcdctl-stack:0.1.0\"\n";
const HOST: &str = "kubernetes.io/hostname";
const PVCS: [&str; 3] = ["data-orders-0", "data-orders-1", "data-orders-2"];

/// Three members whose volumes are tied to a label of their nodes.
pub fn on_volumes(file: &str, label: &str) -> World {
    let volume = |(ordinal, pvc): (usize, &str)| -> Volume {
        let here = json!({ "key": label, "operator": "In", "values": [format!("node-{}", ordinal + 1)] });
        let body = json!({
            "name": format!("volume-{ordinal}"), "claim": format!("etcd-orders/{pvc}"), "free": false,
            "on_demand": true, "emptied": true, "access_modes": [], "mode": "Filesystem",
            "nodes": { "nodeSelectorTerms": [{ "matchExpressions": [here] }] },
        });
        serde_json::from_value(body).expect("a volume")
    };
    let mut world = World::wanting(file);
    world.live.volumes = Fetched::Found(PVCS.into_iter().enumerate().map(volume).collect());
    world
}

fn says_how_to_keep_nodes(plan: &Plan) -> bool {
    plan.warning_texts().concat().contains("kubectl annotate --overwrite node node-1 node-2 node-3 ")
}

#[test]
fn stopping_all_members_on_autoscaled_local_volumes_needs_an_allowance_or_a_bucket() {
    let recover = |world: &mut World| {
        losing(world, &[1, 2]);
        world.intent.restore = Some(etcdctl_stack::plan::Restore::Survivors);
    };
    let rebuild = |world: &mut World| {
        let restore = Some(Restored {
            source: RestoreSource::Rebuild,
            instead_of: Some("data".into()),
            old_version: None,
        });
        world.journal().run = Some(run(ResolvedIntent { restore, ..ResolvedIntent::default() }, None));
    };
    let table: [(&str, Change); 5] = [
        (HIBERNATE, &|_| {}),
        ("", &|world| world.intent.restore = snapshot()),
        ("", &recover),
        ("", &rebuild),
        ("", &|world| world.intent.end = Some(Ending::Destroy)),
    ];
    for (number, (file, change)) in table.into_iter().enumerate() {
        for (bucket, at_risk) in [("", &PVCS[..]), (BUCKET, &[])] {
            let mut world = on_volumes(&format!("{AUTOSCALER}{file}{bucket}"), HOST);
            change(&mut world);
            let plan = world.plan();
            assert_eq!(reasons(&plan), [], "{number}");
            assert!(says_how_to_keep_nodes(&plan) && plan.binds_volumes(), "{number}: {:?}", plan.warnings);
            assert_eq!(plan.grants().pvcs_at_risk(), at_risk, "{number}");
            assert!(plan.needs().data_loss.is_empty(), "{number}");
        }
    }
}

#[test]
fn skip_snapshot_on_autoscaled_local_volumes_needs_an_allowance_even_with_a_bucket() {
    let mut world = on_volumes(&format!("{AUTOSCALER}{HIBERNATE}{BUCKET}"), HOST);
    world.intent.skip_snapshot = true;
    let plan = world.plan();
    let mut given = Allowances::from_iter([Flag::Downtime]);
    assert_eq!(given.missing(&plan).flags(), [format!("--allow-data-loss {}", PVCS.join(","))]);
    given.flags.extend(PVCS.map(|pvc| Flag::DataLoss(pvc.to_owned())));
    assert!(given.missing(&plan).is_empty());
    assert_eq!(given.named_but_not_deleted(&plan), (vec![], vec![]));
}

#[test]
fn autoscaler_warning_applies_only_to_local_volumes_that_the_plan_keeps() {
    let mut deleted = on_volumes(&format!("{AUTOSCALER}[storage]\non_destroy = \"delete\"\n"), HOST);
    deleted.intent.end = Some(Ending::Destroy);
    let zonal = on_volumes(&format!("{AUTOSCALER}{HIBERNATE}"), "topology.kubernetes.io/zone");
    for world in [on_volumes(HIBERNATE, HOST), zonal, deleted] {
        let plan = world.plan();
        assert!(plan.needs().at_risk.is_empty() && !says_how_to_keep_nodes(&plan), "{:?}", plan.warnings);
    }
}

#[test]
fn karpenter_node_label_marks_a_local_volume_as_at_risk() {
    let mut world = on_volumes(HIBERNATE, HOST);
    let traits = world.nodes()[1].traits.as_mut().expect("known");
    traits.labels.insert("karpenter.sh/nodepool".into(), "etcd".into());
    let plan = world.unchecked_plan();
    assert_eq!(plan.grants().pvcs_at_risk(), ["data-orders-1"]);
}

/// An uninstall, planned with the permissions of the Helm chart's Job.
fn uninstalling(karpenter_api: Lookup<()>) -> World {
    let mut world = World::bootstrapped();
    world.intent.end = Some(Ending::Destroy);
    world.intent.skip_snapshot = true;
    world.live.nodes = Fetched::Failed("not allowed to list nodes".into());
    world.live.volumes = Fetched::Failed("not allowed to list volumes".into());
    world.live.karpenter_api = karpenter_api.into();
    world
}

#[test]
fn unreadable_nodes_count_as_autoscaled_unless_karpenter_is_known_to_be_absent() {
    for (karpenter_api, at_risk, check) in [
        (Lookup::Found(()), &PVCS[..], "whether Karpenter, which is installed, manages them"),
        (Lookup::Failed("the server is busy".into()), &PVCS[..], "installed: the server is busy"),
        (Lookup::Absent, &[][..], "whether an autoscaler may remove them"),
    ] {
        let plan = uninstalling(karpenter_api).applicable_plan();
        assert_eq!(plan.grants().pvcs_at_risk(), at_risk, "{check}");
        assert!(plan.checks.iter().any(|found| found.detail.text().contains(check)), "{:?}", plan.checks);
    }
}

#[test]
fn cloud_disks_need_no_allowance_under_karpenter_even_if_nodes_are_unreadable() {
    let mut world = uninstalling(Lookup::Found(()));
    world.live.provisioners = PVCS.map(|pvc| (pvc.to_owned(), "ebs.csi.aws.com".to_owned())).into();
    assert!(world.applicable_plan().grants().is_empty());
}

#[test]
fn unreadable_volumes_count_as_local_under_an_autoscaler() {
    let mut world = World::wanting(&format!("{AUTOSCALER}{HIBERNATE}"));
    world.live.volumes = Fetched::Failed("not allowed to list volumes".into());
    let plan = world.plan();
    assert!(
        plan.checks
            .iter()
            .any(|check| check.kind == CheckKind::Volumes && check.outcome == CheckOutcome::Unchecked)
    );
    assert!(says_how_to_keep_nodes(&plan), "{:?}", plan.warnings);
    assert_eq!(plan.grants().pvcs_at_risk(), PVCS);
}

#[test]
fn volumes_with_an_unrecognized_affinity_count_as_local_under_an_autoscaler() {
    let plan = on_volumes(&format!("{AUTOSCALER}{HIBERNATE}"), "example.com/rack").plan();
    assert_eq!(plan.grants().pvcs_at_risk(), PVCS);
}
