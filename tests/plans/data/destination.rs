//! What the destination of a plan's snapshot adds to the plan.

use etcdctl_stack::{
    plan::{
        Caller, Ending, Intent, Plan, PlanInputs, action_hashes,
        destination::{ChartPvc, Database, Destination, Lifetime, Obstacles},
        plan,
    },
    value::route::{Fallback, Route, SnapshotDirOrigin},
    world::observed::{
        Members,
        journal::{RunRecord, Snapshot},
    },
};

use super::{
    ending::{DELETES_DATA, begun, destroyed, stop},
    vanished::planned_by_helm,
};
use crate::{
    harness::{
        records::{run, snapshot},
        warnings::warns_of,
        worlds::{NOW, World, reasons},
    },
    members::{maintaining::emptied_nodes::on_volumes, upgrading},
};

const BUCKET: &str = "[backup]\nbucket = 's3://backups'\nimage = 'etcdctl-stack:0.1.0'\n";

fn destination(from: SnapshotDirOrigin, obstacles: Obstacles) -> Caller {
    let snapshot_dir = Some("/snapshots".into());
    let destination =
        Destination { snapshot_dir, from, obstacles: Some(obstacles), ..Destination::default() };
    Caller { destination: Some(destination), ..Caller::default() }
}

/// Plans for a caller. No caller may change the digest.
fn planned(world: &World, caller: &Caller) -> Plan {
    let observed = world.observed();
    let inputs = PlanInputs::new(&world.desired, &observed, &world.intent, NOW);
    let made = plan(PlanInputs { caller: Some(caller), ..inputs });
    assert_eq!(made.digest, plan(inputs).digest);
    made
}

/// Plans a hibernation under an autoscaler, which saves a snapshot.
fn hibernation(caller: &Caller) -> Plan {
    let file = format!("[cluster]\nhibernate = true\n[placement]\nautoscaler = true\n{BUCKET}");
    planned(&on_volumes(&file, "kubernetes.io/hostname"), caller)
}

/// A run that uses the default folder of a CI runner.
fn runner() -> Destination {
    Destination {
        snapshot_dir: Some("/snapshots".into()),
        lifetime: Lifetime::CiRunner,
        obstacles: Some(Obstacles::default()),
        ..Destination::default()
    }
}

fn planned_for(world: &World, destination: Destination) -> Plan {
    planned(world, &Caller { destination: Some(destination), ..Caller::default() })
}

fn snapshot_on_runner() -> Option<Snapshot> {
    Some(Snapshot { path: "/snapshots/a.db".into(), revision: 7, sha256: "5a".into(), saved_at: NOW })
}

const SCALE_DOWN: &str = "[cluster]\nmembers = 3\n";
const ONLY_ON_RUNNER: &str =
    "the snapshot would be saved only to `/snapshots`, which is deleted together with this CI runner";

#[test]
fn ci_runner_blocks_a_run_that_deletes_data_or_changes_the_version_but_plan_only_warns() {
    let replace = Intent { replace: ["orders-1".to_owned()].into(), ..Intent::default() };
    for (mut world, command) in [
        (upgrading::world("3.5.37", "3.6.18"), "apply FILE"),
        (upgrading::world("3.7.3", "3.6.18"), "apply FILE"),
        (World::of(5, &format!("{SCALE_DOWN}[storage]\non_scale_down = 'delete'\n")), "apply FILE"),
        (World { intent: replace, ..World::bootstrapped() }, "apply FILE --replace orders-1"),
        (destroyed(World::wanting(DELETES_DATA), &[]), "destroy FILE"),
    ] {
        for is_strict in [false, true] {
            let refused = planned_for(&world, Destination { is_strict, ..runner() });
            assert_eq!(reasons(&refused), [("plan::no_snapshot", ONLY_ON_RUNNER)]);
            let help = format!(
                "set `backup.bucket` and `backup.image`, or choose a persistent folder with `--snapshot-dir` or \
                 ESTACK_SNAPSHOT_DIR. To continue without a snapshot, run `etcdctl-stack {command} --skip-snapshot`"
            );
            assert_eq!(refused.blocked[0].help_message().text(), help);
        }
        let shown = planned_for(&world, Destination { obstacles: None, ..runner() });
        assert_eq!(reasons(&shown), []);
        warns_of(&shown, ONLY_ON_RUNNER);

        world.intent.skip_snapshot = true;
        assert_eq!(reasons(&planned_for(&world, runner())), []);
    }
}

#[test]
fn ci_runner_allows_a_plan_that_keeps_every_pvc_and_the_version() {
    let restore = Intent { restore: snapshot(), ..Intent::default() };
    for world in [
        World::of(5, SCALE_DOWN),
        World { intent: restore, ..World::bootstrapped() },
        // `destroy` ignores the version in the stack file.
        destroyed(upgrading::world("3.5.37", "3.6.18"), &[]),
    ] {
        let plan = planned_for(&world, Destination { is_strict: true, ..runner() });
        assert_eq!(reasons(&plan), []);
        warns_of(&plan, "saved to `/snapshots`, which is deleted together with this CI runner");
    }
}

#[test]
fn no_default_directory_that_will_vanish_is_relied_on_but_a_named_one_is() {
    let world = destroyed(World::wanting(DELETES_DATA), &[]);
    for lifetime in [Lifetime::Temporary, Lifetime::Container] {
        let default = Destination { lifetime, ..runner() };
        assert_eq!(reasons(&planned_for(&world, default.clone()))[0].0, "plan::no_snapshot");
        let named = Destination { from: SnapshotDirOrigin::Variable, ..default };
        assert_eq!(reasons(&planned_for(&world, named)), []);
    }
}

#[test]
fn helm_preview_says_whether_the_snapshot_outlasts_the_job() {
    let world = World::of(5, SCALE_DOWN);
    for (pvc, place) in
        [("", "deleted with the Job"), ("orders-snapshots", "saved to PVC `orders-snapshots`")]
    {
        let header = format!("# Applied by the Helm release shop.\n# {{\"snapshot_pvc\":\"{pvc}\"}}\n");
        warns_of(&planned_by_helm(&world, &header), place);
    }
}

#[test]
fn restore_of_a_cluster_that_is_down_waits_for_no_bucket_even_if_strict() {
    let strict = Destination { is_strict: true, ..runner() };
    let route =
        |world: &World| strict.route(&planned_for(world, strict.clone()), &world.desired, &world.observed());
    let mut world = World::applied(BUCKET);
    world.intent.restore = snapshot();
    assert_eq!(route(&world), Route::ByPod(Fallback::Stop));

    world.members = Members::NotRunning;
    assert_eq!(route(&world), Route::AfterOutage);

    // The snapshot may be the only copy of that member's data, so the bucket is tried first.
    world.pvcs()[1].terminating = true;
    assert_eq!(route(&world), Route::ByPod(Fallback::KeepLocal));
}

#[test]
fn strict_scale_down_does_not_depend_on_an_upload_from_this_machine() {
    let world = World::of(5, &format!("{SCALE_DOWN}[backup]\nbucket = 's3://backups'\n"));
    let strict = Destination { is_strict: true, ..runner() };
    let plan = planned_for(&world, strict.clone());
    assert_eq!(
        strict.route(&plan, &world.desired, &world.observed()),
        Route::ThroughHere(Fallback::KeepLocal)
    );
}

#[test]
fn failed_upload_only_falls_back_to_the_disk_of_a_ci_runner_if_the_pvcs_are_kept() {
    let without_image = "[backup]\nbucket = 's3://backups'\n";
    for (file, route, must_upload) in [
        (format!("{DELETES_DATA}{BUCKET}"), Route::ByPod(Fallback::StopAsFolderVanishes), false),
        (format!("{DELETES_DATA}{without_image}"), Route::ThroughHere(Fallback::StopAsFolderVanishes), true),
        (BUCKET.to_owned(), Route::ByPod(Fallback::KeepLocal), false),
        (without_image.to_owned(), Route::ThroughHere(Fallback::KeepLocal), false),
    ] {
        let world = destroyed(World::wanting(&file), &[]);
        let plan = planned_for(&world, runner());
        assert_eq!(reasons(&plan), []);
        warns_of(&plan, "saved to `s3://backups`");
        assert_eq!(runner().route(&plan, &world.desired, &world.observed()), route);
        assert_eq!(runner().must_upload_from_here(&plan, &world.desired, &world.observed()), must_upload);
    }
}

#[test]
fn later_destroy_does_not_rely_on_a_final_snapshot_on_the_ci_runner() {
    for finished_at in [Some(NOW), None] {
        let keeping = destroyed(World::bootstrapped(), &[]).plan();
        let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
        world.journal().run =
            Some(RunRecord { finished_at, ..begun(Ending::Destroy, &keeping, snapshot_on_runner()) });
        world.live.has_snapshot = true;
        stop(&mut world);
        let reason = "the snapshot `/snapshots/a.db` is deleted together with this CI runner";
        assert_eq!(reasons(&planned_for(&world, runner())), [("plan::no_snapshot", reason)]);
        let named =
            Destination { from: SnapshotDirOrigin::Argument, lifetime: Lifetime::Persistent, ..runner() };
        assert_eq!(reasons(&planned_for(&world, named)), []);
        world.intent.skip_snapshot = true;
        assert_eq!(reasons(&planned_for(&world, runner())), []);
    }
}

#[test]
fn resumed_restore_is_not_blocked_once_its_members_have_stopped() {
    let mut world = World::applied("[backup]\nbucket = 's3://backups'\n");
    world.intent.restore = snapshot();
    let first = world.plan();
    let actions = action_hashes(&first.steps);
    world.journal().run =
        Some(RunRecord { actions, ..run(first.resolved_intent.clone(), snapshot_on_runner()) });
    world.intent.restore = None;
    world.stateful_set()["spec"]["replicas"] = 0.into();
    world.pods().clear();
    world.members = Members::NotRunning;
    let strict = || Destination { is_strict: true, ..runner() };
    assert_eq!(reasons(&planned_for(&world, strict())), []);

    world.live.has_snapshot = true;
    let plan = planned_for(&world, strict());
    assert_eq!(reasons(&plan), []);
    warns_of(&plan, "the snapshot of the unfinished run is not in the bucket");
}

#[test]
fn local_snapshot_does_not_waive_the_consent_to_empty_nodes() {
    let in_bucket = hibernation(&destination(SnapshotDirOrigin::Default, Obstacles::default()));
    warns_of(&in_bucket, "saved to `s3://backups`. If that fails, the run stops");
    assert!(in_bucket.needs().at_risk.is_empty());

    let local = hibernation(&destination(SnapshotDirOrigin::Argument, Obstacles::default()));
    warns_of(&local, "saved to `/snapshots` on the machine that applies this plan");
    assert_eq!(local.needs().at_risk.len(), 3);
}

#[test]
fn only_an_obstacle_on_the_route_of_the_snapshot_blocks_the_plan() {
    let obstacles = Obstacles {
        snapshot_dir: Some("read-only".into()),
        bucket: Some("unconfirmed server".into()),
        upload: None,
    };
    for (from, reason) in [
        (SnapshotDirOrigin::Default, "unconfirmed server"),
        (SnapshotDirOrigin::Argument, "the snapshot cannot be saved in `/snapshots`: read-only"),
    ] {
        let plan = hibernation(&destination(from, obstacles.clone()));
        assert_eq!(reasons(&plan), [("plan::no_snapshot", reason)]);
    }
}

#[test]
fn full_pvc_of_the_chart_blocks_the_plan() {
    for (free, is_applicable) in [(0, false), (1 << 30, true)] {
        let chart_pvc = Some(ChartPvc {
            name: "snapshots".into(),
            mount: "/snapshots".into(),
            free,
            must_fit: Database::Smallest,
        });
        assert_eq!(hibernation(&Caller { chart_pvc, ..Caller::default() }).is_applicable(), is_applicable);
    }
}
