//! Tests that `status` only vouches for the backups that it has seen.

use etcdctl_stack::{
    plan::adjust_to_live,
    value::member::Id,
    world::observed::{Effort, KnownSnapshot},
};
use serde_json::json;

use super::retention::{after_applying, file};
use crate::harness::worlds::{NOW, World, stack};

/// The last backup Job has succeeded, and the listing of the bucket is empty.
fn with_empty_bucket() -> World {
    let mut world = after_applying(&file(""));
    let cron_job = world.desired.names.backup();
    world.body(&cron_job)["status"] = json!({ "lastSuccessfulTime": NOW, "lastScheduleTime": NOW });
    world.live.snapshots.effort = Some(Effort::Quick);
    world
}

fn reports_loss(world: &World) -> bool {
    world.report().attention.iter().any(|warning| warning.text().contains("no backup can be restored"))
}

fn is_checked(world: &World) -> bool {
    world.report().stored_backups.expect("a Job has succeeded").checked
}

#[test]
fn successful_job_does_not_hide_an_empty_bucket() {
    let mut world = with_empty_bucket();
    assert!(is_checked(&world) && reports_loss(&world));

    let path = "s3://backups/etcd-orders/orders/1.db".to_owned();
    world.live.snapshots.found.push(KnownSnapshot {
        path,
        cluster_id: Id(1),
        revision: 9,
        saved_at: NOW,
        bytes: 1,
    });
    assert!(is_checked(&world) && !reports_loss(&world));
}

#[test]
fn bucket_that_cannot_be_listed_is_unknown() {
    let mut world = with_empty_bucket();
    world.live.snapshots.unread = Some("there are no credentials".into());
    assert!(!is_checked(&world) && !reports_loss(&world));
}

#[test]
fn bucket_of_an_unapplied_edit_says_nothing_about_the_backups() {
    for edited in [String::new(), file("bucket = 's3://other'")] {
        let mut world = with_empty_bucket();
        world.desired = adjust_to_live(&stack(&edited), &world.live);
        assert!(!is_checked(&world) && !reports_loss(&world), "{edited}");
    }
}
