//! Plans that restore the keys under a prefix (`--restore` with `--prefix`): what an approval covers,
//! what blocks the plan, and whether the stored formats can still be read.

use etcdctl_stack::{
    output::plan_file::PlanFile,
    plan::{Intent, Plan, Restore},
    value::{
        key::Key,
        key_restore::{Fate, KeyChanges, NotCompared},
    },
    world::observed::Journal,
};
use serde_json::{Value, json};

use crate::harness::records::read_earlier_recording;
use crate::harness::{
    faults::losing,
    records::{run, saved},
    rendering::valid,
    worlds::{World, codes, stack, titles},
};

fn found(keys: &[(Fate, u64)]) -> Option<Result<KeyChanges, NotCompared>> {
    let mut found = KeyChanges::default();
    keys.iter().for_each(|(fate, size)| found.add(*fate, Key(b"/app/secret-name".to_vec()), *size));
    Some(Ok(found))
}

pub fn asking(rest: &str) -> World {
    let mut world = World::applied(rest);
    let (restore, prefix) = (Some(Restore::Revision(7)), Some(Key(b"/app/".to_vec())));
    world.intent = Intent { restore, prefix, planned_at: Some(9), ..Intent::default() };
    world.live.keys = found(&[(Fate::Create, 10), (Fate::Stays, 10)]);
    world
}

#[track_caller]
fn blocked(plan: &Plan) -> String {
    assert_eq!(plan.blocked.len(), 1, "{:?}", plan.blocked);
    format!("{}: {}", plan.blocked[0].reason.text(), plan.blocked[0].help_message().text())
}

#[test]
fn plan_digest_covers_the_options_and_both_revisions_of_a_prefix_restore() {
    let (plan, digest) = (asking("").plan(), |change: fn(&mut World)| {
        let mut world = asking("");
        change(&mut world);
        world.plan().into_draft().digest
    });
    valid(&plan);
    assert!(!plan.needs().rollback && titles(&plan)[1].starts_with("put back 1 key under `/app/`"));
    assert_eq!(digest(|world| world.status("orders-0").revision += 50), plan.digest);
    assert_ne!(digest(|world| world.intent.planned_at = Some(10)), plan.digest);
    assert_ne!(digest(|world| world.intent.restore = Some(Restore::Revision(8))), plan.digest);
    assert_ne!(digest(|world| world.intent.prefix = Some(Key(b"/ap".to_vec()))), plan.digest);
    assert_ne!(digest(|world| world.intent.overwrite = true), plan.digest);
    assert!(!format!("{}", json!(plan.keys)).contains("secret-name"));
}

#[test]
fn prefix_restore_that_overwrites_a_key_requires_the_rollback_allowance() {
    let mut world = asking("");
    (world.intent.overwrite, world.live.keys) = (true, found(&[(Fate::Reset, 10)]));
    assert!(world.plan().needs().rollback);
}

#[test]
fn prefix_restore_that_exceeds_a_size_limit_names_the_setting_to_raise() {
    let mut world = asking("[etcd]\nquota = \"100Mi\"\nmax_request = \"1Mi\"\n");
    world.live.keys = found(&[(Fate::Create, 1 << 20)]);
    assert!(blocked(&world.plan()).contains("`etcd.max_request` to 2Mi"));
    world.live.keys = found(&[(Fate::Create, 1 << 19); 200]);
    assert!(blocked(&world.plan()).contains("set `etcd.quota` above"));
    // The members would only get it after the keys.
    world.desired = stack("[etcd]\nquota = \"1Gi\"\nmax_request = \"1Mi\"\n");
    assert!(blocked(&world.plan()).contains("apply without `--restore`"));
}

#[test]
fn prefix_restore_is_blocked_without_quorum_or_before_etcd_3_5_18() {
    let mut world = asking("");
    losing(&mut world, &[1, 2]);
    assert!(codes(&world.plan()).contains(&"plan::cannot_restore") && !world.plan().is_applicable());
    let mut world = asking("");
    world.status("orders-1").version = "3.5.17".into();
    assert!(format!("{:?}", world.plan().blocked).contains("needs etcd 3.5.18"));
}

#[test]
fn resumed_prefix_restore_suggests_the_saved_snapshot_if_the_revision_was_compacted() {
    let mut world = asking("");
    world.journal().run = Some(run(world.plan().into_draft().resolved_intent, saved()));
    world.intent = Intent::default();
    world.live.keys = Some(Err(NotCompared::Compacted { oldest: 8, log: None }));
    let help = format!("--restore {}@7 --prefix /app/ --abandon`", saved().expect("one").path);
    assert!(blocked(&world.plan()).ends_with(&help), "{}", blocked(&world.plan()));
}

#[test]
fn resumed_prefix_restore_only_names_keys_if_the_command_is_repeated() {
    let mut world = asking("");
    world.journal().run = Some(run(world.plan().into_draft().resolved_intent, saved()));
    let repeated = world.plan();
    world.intent = Intent::default();
    let resumed = world.plan();
    let named = |plan: &Plan| plan.keys.as_ref().map(|keys| keys.listed.len());
    assert_eq!((named(&repeated), named(&resumed)), (Some(2), Some(0)));
    assert!(titles(&resumed).iter().any(|title| title.starts_with("put back 1 key")), "{resumed:?}");
    assert_eq!(resumed.digest, repeated.digest);
}

#[test]
fn oldest_file_formats_that_record_a_prefix_restore_are_read_without_loss() {
    let text = include_str!("../../fixtures/journals/1.4.json");
    let journal: Journal = serde_json::from_str(text).unwrap();
    assert_eq!(json!(journal), serde_json::from_str::<Value>(text).unwrap());
    assert_eq!(journal.run.unwrap().resolved_intent.key_restore.unwrap().planned_at, 10);
    let text = include_str!("../../fixtures/saved/1.6.json");
    assert_eq!(
        json!(PlanFile::read(text).unwrap())["content"],
        serde_json::from_str::<Value>(text).unwrap()["content"]
    );
    let text = include_str!("../../fixtures/recordings/1.6.json");
    read_earlier_recording(text);
}
