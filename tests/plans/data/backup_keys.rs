//! Plans that stop encrypting backups, or rely on backups which the private keys in the bucket's Secret cannot decrypt.

use etcdctl_stack::{
    plan::{Intent, Plan, adjust_to_live},
    value::{recipient::PrivateKeyFacts, safeguard::Safeguard},
    world::observed::{Lookup, ResolvedIntent},
};

use super::{
    ending::{DELETES_DATA, destroyed},
    retention::{after_applying, begin_run, file},
};
use crate::harness::{
    records::snapshot,
    worlds::{NOW, World, stack},
};

const PUBLIC: &str = "age12rygkjpq83pe48zmu82k9vx89hyws50dctlkx0dzffsygvs9dqtsd5ng3g";

fn unencrypted() -> String {
    file("secret = 'keys'")
}

fn encrypted() -> String {
    file(&format!("secret = 'keys'; encrypt_to = ['{PUBLIC}']"))
}

fn secret_with(public: &[&str]) -> Lookup<PrivateKeyFacts> {
    Lookup::Found(PrivateKeyFacts {
        count: public.len(),
        public: public.iter().map(ToString::to_string).collect(),
    })
}

fn plan_to(mut world: World, keys: Lookup<PrivateKeyFacts>, file: &str) -> Plan {
    world.live.backup_keys = keys.into();
    world.desired = adjust_to_live(&stack(file), &world.live);
    world.applicable_plan()
}

fn needs_consent(plan: &Plan) -> bool {
    plan.grants().safeguards() == [Safeguard::BackupKeyCheck]
}

#[test]
fn new_public_key_needs_consent_unless_the_secret_has_its_private_key_or_none() {
    let mut digests = Vec::new();
    for (keys, is_needed) in [
        (secret_with(&["age1other"]), true),
        (Lookup::Found(PrivateKeyFacts { count: 1, public: Vec::new() }), true),
        (Lookup::Failed("the server is busy".into()), true),
        (secret_with(&["age1other", PUBLIC]), false),
        (secret_with(&[]), false),
        (Lookup::Absent, false),
    ] {
        let plan = plan_to(after_applying(&unencrypted()), keys.clone(), &encrypted());
        assert_eq!(needs_consent(&plan), is_needed, "{keys:?}");
        digests.push(plan.digest.clone());
    }
    digests.dedup();
    assert_eq!(digests.len(), 1);
}

#[test]
fn with_a_wrong_key_only_plans_that_delete_data_need_consent() {
    let asking = |intent: Intent, file: &str| {
        let world = World { intent, ..after_applying(&encrypted()) };
        needs_consent(&plan_to(world, secret_with(&["age1other"]), file))
    };
    assert!(asking(Intent { replace: ["orders-1".to_owned()].into(), ..Intent::default() }, &encrypted()));
    assert!(!asking(Intent { restart: true, ..Intent::default() }, &encrypted()));
    assert!(!asking(Intent::default(), &format!("[cluster]\nmembers = 5\n{}", encrypted())));

    for (storage, is_needed) in [("", false), (DELETES_DATA, true)] {
        let file = format!("{storage}{}", encrypted());
        let plan = plan_to(destroyed(after_applying(&file), &[]), secret_with(&["age1other"]), &file);
        assert_eq!(needs_consent(&plan), is_needed, "{storage}");
    }
}

#[test]
fn restore_goes_ahead_with_a_wrong_key() {
    let intent = Intent { restore: snapshot(), ..Intent::default() };
    let world = World { intent, ..after_applying(&unencrypted()) };
    assert!(!needs_consent(&plan_to(world, secret_with(&["age1other"]), &encrypted())));
}

#[test]
fn public_key_that_the_cron_job_still_has_needs_no_consent_after_a_failed_run() {
    let mut world = after_applying(&encrypted());
    begin_run(&mut world, &unencrypted(), ResolvedIntent::default());
    let plan =
        plan_to(world, secret_with(&["age1other"]), &format!("[cluster]\nmembers = 5\n{}", encrypted()));
    assert!(!plan.is_empty() && !needs_consent(&plan));
}

fn plan_with_right_key(world: World, file: &str) -> Plan {
    plan_to(world, secret_with(&[PUBLIC]), file)
}

fn stops_encrypting(plan: &Plan) -> bool {
    plan.grants().safeguards() == [Safeguard::BackupEncryption]
}

#[test]
fn removing_the_public_key_needs_consent_and_so_does_removing_the_table() {
    assert!(stops_encrypting(&plan_with_right_key(after_applying(&encrypted()), &unencrypted())));
    assert_eq!(
        plan_with_right_key(after_applying(&encrypted()), "").grants().safeguards(),
        [Safeguard::Backups, Safeguard::BackupEncryption]
    );
    assert!(plan_with_right_key(after_applying(&encrypted()), &encrypted()).is_empty());
}

#[test]
fn removing_the_public_key_needs_consent_even_if_no_object_changes() {
    let without_key = "[backup]\nbucket = 's3://backups'\n";
    let with_key = format!("{without_key}encrypt_to = ['{PUBLIC}']\n");
    let mut world = after_applying(&with_key);
    world.desired = adjust_to_live(&stack(without_key), &world.live);
    let plan = world.plan();
    assert!(plan.changes.is_empty() && stops_encrypting(&plan));

    // The run checks that nothing is left to do.
    begin_run(&mut world, without_key, ResolvedIntent::default()).finished_at = Some(NOW);
    assert!(plan_with_right_key(world, without_key).is_empty());
}

#[test]
fn destroy_without_the_public_key_needs_consent_only_if_it_saves_a_snapshot() {
    for skip_snapshot in [false, true] {
        let mut world = destroyed(after_applying(&encrypted()), &[]);
        world.intent.skip_snapshot = skip_snapshot;
        assert_eq!(stops_encrypting(&plan_with_right_key(world, &unencrypted())), !skip_snapshot);
    }
}

#[test]
fn reverting_a_failed_run_needs_consent_only_if_its_public_key_has_reached_the_cron_job() {
    for has_reached in [false, true] {
        let mut world = after_applying(&unencrypted());
        begin_run(&mut world, &encrypted(), ResolvedIntent::default());
        if has_reached {
            world.store(stack(&encrypted()).schedules.remove(0));
        }
        assert_eq!(stops_encrypting(&plan_with_right_key(world, &unencrypted())), has_reached);
    }
}
