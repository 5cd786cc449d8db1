//! A restore copies (stages) the snapshot into Kubernetes before it stops the members. These tests
//! cover staging, and the resources that restore, drill and backup pods request.

use etcdctl_stack::{
    desired::{drill_pod, holder_pod_key, restore_pod, restorer, with_disk},
    plan::{Action, Plan, Restore},
    value::{
        object::{Kind, Object, ObjectKey},
        quantity::Quantity,
    },
    world::observed::{DryRun, Event},
};
use jiff::SignedDuration;
use serde_json::{Value, json};

use crate::{
    harness::worlds::{NOW, World, codes, titles},
    texts::Texts as _,
};

const GIB: u64 = 1 << 30;

pub fn restoring(mut world: World, bytes: u64) -> World {
    let (path, sha256) = ("monday.db".into(), "5a".into());
    world.intent.restore = Some(Restore::Snapshot { path, sha256, bytes, contents: Default::default() });
    world
}

fn staged(plan: &Plan) -> Option<&Object> {
    plan.steps.iter().flat_map(|step| &step.actions).find_map(|action| match action {
        Action::StageSnapshot { pod, .. } => Some(pod),
        _ => None,
    })
}

fn disk(spec: &Value) -> u64 {
    let resources = &spec["containers"][0]["resources"];
    assert_eq!(resources["requests"]["ephemeral-storage"], resources["limits"]["ephemeral-storage"]);
    let amount = resources["requests"]["ephemeral-storage"].as_str().expect("a request");
    amount.parse::<Quantity>().expect("an amount").bytes()
}

fn rejected(message: &str) -> DryRun {
    DryRun::Rejected { message: message.into(), fields: Vec::new() }
}

#[test]
fn restore_downtime_is_estimated_from_the_snapshot_size() {
    let stop = |bytes: u64, stop_first: bool| {
        let mut world = restoring(World::bootstrapped(), bytes);
        world.intent.stop_first = stop_first;
        let plan = world.plan();
        assert_eq!(staged(&plan).is_none(), stop_first);
        titles(&plan)
            .iter()
            .find_map(|title| title.split_once("unavailable for "))
            .expect("a stop")
            .1
            .to_owned()
    };
    assert_eq!([stop(GIB, false), stop(3 * GIB, false)], ["about 30 s", "about 70 s"]);
    assert_eq!(stop(GIB, true), "about 30 s, plus the time to send the snapshot");
}

#[test]
fn staging_pod_runs_beside_the_first_member_and_its_init_containers_mount_no_data() {
    let world = restoring(World::bootstrapped(), GIB);
    let plan = world.plan();
    let pod = staged(&plan).expect("a pod");
    let spec = &pod.body["spec"];
    assert_eq!(pod.key, restorer(&world.desired.names));
    assert!(spec["affinity"]["podAffinity"].to_string().contains("\"orders-0\""), "{spec}");
    assert!(!spec["initContainers"].to_string().contains("/var/lib/etcd"), "{spec}");
    assert!(spec["containers"].to_string().contains("/var/lib/etcd"), "{spec}");
}

#[test]
fn snapshot_is_staged_on_an_ephemeral_pvc_if_the_data_volume_is_exclusive() {
    let mut world = restoring(World::bootstrapped(), GIB);
    world.pvcs()[0].is_exclusive = true;
    let plan = world.plan();
    let pod = with_disk(staged(&plan).expect("a pod").clone(), GIB);
    assert_eq!(pod.key, holder_pod_key(&world.desired.names));
    let volumes = &pod.body["spec"]["volumes"];
    assert!(!volumes.to_string().contains("data-orders-0"), "{volumes}");
    assert_eq!(
        volumes[0]["ephemeral"]["volumeClaimTemplate"]["spec"]["resources"]["requests"]["storage"],
        "8Gi"
    );

    let pvc =
        ObjectKey { kind: Kind::PersistentVolumeClaim, name: "orders-incoming-incoming".into(), ..pod.key };
    world.dry_runs.insert(pvc, rejected("exceeded quota: team, requested: requests.storage=3Gi"));
    assert_eq!(codes(&world.plan()), ["plan::claim_refused"]);
}

#[test]
fn restore_suggests_the_stop_first_flag_if_the_staging_pod_is_rejected() {
    let full = "exceeded quota: team, requested: pods=1, used: pods=3, limited: pods=3";
    let no_disk = "exceeded quota: team, requested: requests.ephemeral-storage=2Gi";
    let too_large = "maximum ephemeral-storage usage per Container is 1Gi, but limit is 2196Mi";
    for (message, members_free_it) in [(full, true), (no_disk, false), (too_large, false)] {
        let mut world = restoring(World::bootstrapped(), GIB);
        world.dry_runs.insert(restorer(&world.desired.names), rejected(message));
        let plan = world.plan();
        assert_eq!(codes(&plan), ["plan::pod_refused"]);
        assert!(
            plan.blocked[0].help.as_ref().is_some_and(|help| help.text().contains("`--stop-first`")),
            "{message}"
        );
        world.intent.stop_first = true;
        assert_eq!(world.plan().blocked.is_empty(), members_free_it, "{message}");
    }
}

#[test]
fn restore_pod_requests_the_same_resources_as_a_member() {
    let desired = World::bootstrapped().desired;
    let spec = restore_pod(&desired.stack, &desired.names, 0).body["spec"].clone();
    for (name, of_member) in &desired.stack.resources.requests {
        let amount =
            |list: &str| spec[list][0]["resources"]["requests"][name].as_str()?.parse::<Quantity>().ok();
        assert_eq!(
            amount("initContainers").zip(amount("containers")).map(|(one, other)| one + other),
            Some(*of_member)
        );
    }
}

#[test]
fn drill_pod_requests_about_twice_the_snapshot_size_in_disk() {
    let desired = World::bootstrapped().desired;
    let pod = with_disk(drill_pod(&desired.stack, &desired.names, "1"), GIB);
    assert!((2 * GIB..=22 * GIB / 10).contains(&disk(&pod.body["spec"])));
}

#[test]
fn default_disk_limit_of_the_backup_job_is_enough_for_a_full_database() {
    let scheduled = |more: &str| {
        let backup = "[backup]\nbucket = \"az://backups\"\nschedule = \"@daily\"\nimage = \"tool:1\"\n";
        World::wanting(&format!("{backup}{more}"))
    };
    let template = |world: &World| {
        let job =
            world.desired.objects().into_iter().find(|object| object.key == world.desired.names.backup());
        job.expect("a CronJob").body["spec"]["jobTemplate"]["spec"]["template"].clone()
    };
    let mut world = scheduled("");
    let resources = &template(&world)["spec"]["containers"][0]["resources"];
    assert_eq!(
        [&resources["requests"]["ephemeral-storage"], &resources["limits"]["ephemeral-storage"]],
        ["0", "7632Mi"]
    );
    assert_eq!(disk(&template(&scheduled("disk = \"2Gi\"\n"))["spec"]), 2 * GIB);
    let identity = template(&scheduled("service_account = \"backups\"\n"));
    assert_eq!(identity["metadata"]["labels"]["azure.workload.identity/use"], "true");

    let pod = ObjectKey { kind: Kind::Pod, ..world.desired.names.backup() };
    world.dry_runs.insert(pod, rejected("maximum ephemeral-storage usage per Container is 1Gi"));
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::pod_refused"]);
    assert!(plan.blocked[0].help.as_ref().is_some_and(|help| help.text().contains("`backup.disk`")));
}

#[test]
fn status_reports_a_helper_pod_that_has_waited_for_its_volume() {
    let mut world = World::bootstrapped();
    let key = ObjectKey::new(Kind::Pod, "etcd-orders", "orders-incoming");
    let event = Event {
        pvc: Some("incoming".into()),
        reason: "ProvisioningFailed".into(),
        message: "no".into(),
        at: None,
    };
    world.live.jobs.start_events.insert(key.name.clone(), vec![event]);
    let mut attention_after = |seconds: i64| {
        let body = json!({ "metadata": { "creationTimestamp": NOW - SignedDuration::from_secs(seconds) } });
        world.live.jobs.pods = vec![Object { key: key.clone(), body }];
        world.report().attention.texts()
    };
    assert_eq!(attention_after(5), [""; 0]);
    assert_eq!(
        attention_after(60),
        ["pod `orders-incoming` is waiting for a volume: PVC incoming: ProvisioningFailed: no"]
    );
}

#[test]
fn ephemeral_pvc_is_as_large_as_the_snapshot_needs_and_no_smaller_than_the_data_volume() {
    let request = |world: &World, bytes: u64| {
        let pod = with_disk(staged(&world.plan()).expect("a pod").clone(), bytes);
        pod.body["spec"]["volumes"][0]["ephemeral"]["volumeClaimTemplate"]["spec"]["resources"]["requests"]["storage"].clone()
    };
    let mut world = restoring(World::bootstrapped(), GIB);
    world.pvcs()[0].is_exclusive = true;
    assert_eq!([request(&world, 1), request(&world, 4 * GIB)], ["8Gi", "9Gi"]);
    // The class has not accepted a request that its driver has yet to meet.
    world.pvcs()[0].requested = "80Gi".parse().ok();
    assert_eq!(request(&world, 1), "8Gi");
}
