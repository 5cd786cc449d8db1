//! Tests what the `[once]` table requests, and which plans its token allows.

use etcdctl_stack::{
    desired::desired,
    output::plan_file::{Content, PlanFile, StoredPlan},
    plan::{Caller, Intent, Plan, PlanInputs, PlannedFile, WarningCode, adjust_to_live, plan},
    stack::{IN_SYNC_JOB, parse_and_check},
    world::observed::{ResolvedIntent, journal::SpentToken},
};
use serde_json::json;

use crate::harness::{
    records::{run, snapshot_at},
    worlds::{NOW, World, codes, stack_file},
};

const REPLACE: &str = "[once]\nreplace = ['orders-1']\n";
const BUCKET: &str = "[backup]\nbucket = 's3://backups/etcd'\n";

fn running() -> World {
    let mut world = World::bootstrapped();
    world.live.install_id = Some("first".to_owned());
    world
}

/// Plans as a pipeline does. `world.intent.restore` stands for the snapshot that the table's value resolves to.
fn plan_file(world: &mut World, path: &str, text: &str) -> Plan {
    let checked = parse_and_check(path, text).expect("a valid file");
    world.desired = adjust_to_live(&desired(&checked.stack), &world.live);
    let found = world.intent.restore.take();
    let mut plan_with = |intent: Intent| {
        world.intent = intent;
        let observed = world.observed();
        let file = PlannedFile { path, text, checked: &checked, sibling_stacks: None };
        let caller = Caller { offers_token: true, ..Caller::default() };
        let inputs = PlanInputs::new(&world.desired, &observed, &world.intent, NOW);
        plan(PlanInputs { file: Some(file), caller: Some(&caller), ..inputs })
    };
    let mut planned = plan_with(Intent::default());
    if planned.once.is_waiting {
        let restore = found.clone().or(checked.once.intent.restore.clone());
        planned = plan_with(Intent { restore, ..checked.once.intent.clone() });
    }
    world.intent = Intent { restore: found, ..Intent::default() };
    planned
}

fn planned(world: &mut World, rest: &str) -> Plan {
    plan_file(world, "orders.toml", &stack_file(rest))
}

fn printed_table(world: &mut World, rest: &str) -> String {
    planned(world, rest).once.needed.clone().expect("a table").toml
}

fn is_allowed(plan: &Plan) -> bool {
    plan.is_applicable() && plan.flags_to_pass().is_empty()
}

fn spend(world: &mut World, rest: &str) -> SpentToken {
    let token = planned(world, rest).once.spent.clone().expect("a valid token");
    world.journal().spent_tables.push(token.table.clone());
    token
}

#[test]
fn operation_needs_its_token_even_without_an_allowance() {
    let mut world = running();
    let plan = planned(&mut world, "[once]\nrestart = true\n");
    assert_eq!((codes(&plan), plan.restarts().len()), (vec!["plan::once"], 3));
    let table = plan.once.needed.clone().unwrap().toml;
    assert!(table.starts_with("[once]\nrestart = true\nallow = \"once-"), "{table}");
    assert!(is_allowed(&planned(&mut world, &table)));
}

#[test]
fn table_does_not_change_the_digest_of_the_same_plan() {
    let mut world = running();
    let table = printed_table(&mut world, REPLACE);
    let with_table = planned(&mut world, &table).digest.clone();
    world.intent.replace = ["orders-1".to_owned()].into();
    assert_eq!(world.plan().digest, with_table);
}

#[test]
fn token_survives_a_drain_but_no_change_of_the_stack_the_operation_or_the_pvc() {
    let table = printed_table(&mut running(), REPLACE);
    let mut drained = running();
    drained.pods().iter_mut().for_each(|pod| pod.uid += " again");
    assert!(is_allowed(&planned(&mut drained, &table)));

    let mut after_another_token = running();
    after_another_token.journal().spent_tables.push("other".to_owned());
    let mut with_new_pvc = running();
    with_new_pvc.pvcs()[1].uid = "new".to_owned();
    with_new_pvc.journal().members.get_mut("orders-1").unwrap().pvc_uid = "new".to_owned();
    for (mut world, rest) in [
        (running(), format!("[service]\nannotations.a = 'b'\n{table}")),
        (running(), table.replace("orders-1", "orders-2")),
        (running(), format!("{table}restart = true\n")),
        (after_another_token, table.clone()),
        (with_new_pvc, table.clone()),
    ] {
        assert_eq!(codes(&planned(&mut world, &rest)), ["plan::once"], "{rest}");
    }
}

#[test]
fn spent_table_does_nothing_and_is_replaced_whole_by_the_next() {
    let mut world = running();
    let table = printed_table(&mut world, REPLACE);
    spend(&mut world, &table);
    let plan = planned(&mut world, &table);
    assert!(plan.is_empty() && plan.warnings.is_empty(), "{:?}", plan.warnings);

    let hibernating = "[cluster]\nhibernate = true\n";
    let needed = planned(&mut world, &format!("{hibernating}{table}")).once.needed.clone().unwrap();
    assert!(needed.drops_operations && needed.toml.starts_with("[once]\nallow = \"downtime-"), "{needed:?}");
    assert!(is_allowed(&planned(&mut world, &format!("{hibernating}{}", needed.toml))));
}

#[test]
fn unfinished_run_keeps_its_allowances_only_for_the_same_settings() {
    let mut world = running();
    let file = |table: &str| format!("[cluster]\nhibernate = true\n{table}");
    let table = printed_table(&mut world, &file(""));
    let mut unfinished = run(ResolvedIntent::default(), None);
    unfinished.token = Some(spend(&mut world, &file(&table)));
    world.journal().run = Some(unfinished);
    assert!(is_allowed(&planned(&mut world, &file(&table))));
    assert!(!is_allowed(&planned(&mut world, &format!("[service]\nannotations.a = 'b'\n{}", file(&table)))));
}

#[test]
fn table_of_another_install_neither_blocks_nor_requests_anything() {
    let table = printed_table(&mut running(), REPLACE);
    let mut recovered = running();
    recovered.live.install_id = Some("second".to_owned());
    let mut without_namespace = World::with_namespace();
    without_namespace.delete(&without_namespace.desired.namespace.key.clone());
    for mut world in [recovered, World::with_namespace(), without_namespace] {
        let plan = planned(&mut world, &table);
        assert!(plan.is_applicable() && plan.resolved_intent.replace.is_empty(), "{:?}", plan.blocked);
        assert!(plan.warnings.iter().any(|warning| warning.code == WarningCode::TokenOfOtherInstall));
    }
}

#[test]
fn token_of_a_preview_also_allows_a_run_that_needs_less() {
    let mut world = running();
    let file = "[cluster]\nhibernate = true\n";
    let token = planned(&mut world, file).once.needed.clone().unwrap().token;
    assert!(is_allowed(&planned(&mut world, &format!("{file}[once]\nallow = 'delete-{token}5b17a0c3'"))));
}

#[test]
fn latest_is_blocked_and_the_plan_prints_the_table_that_pins_it() {
    let address = "s3://backups/etcd/monday.db";
    let mut world = running();
    world.intent.restore = snapshot_at(address, &"5a".repeat(32), 1 << 20);
    let table = printed_table(&mut world, &format!("{BUCKET}[once]\nrestore = 'latest'"));
    assert!(table.contains(&format!("restore = \"{address}\"")), "{table}");
    assert!(is_allowed(&planned(&mut world, &format!("{BUCKET}{table}"))));
    assert_eq!(
        codes(&planned(&mut world, &format!("{BUCKET}{}", table.replace(address, "latest")))),
        ["plan::once"]
    );
}

#[test]
fn restore_only_accepts_data_in_the_stacks_own_store() {
    let is_valid = |data: &str| {
        parse_and_check("orders.toml", &stack_file(&format!("{BUCKET}[once]\nrestore = '{data}'"))).is_ok()
    };
    let own = ["previous", "latest", "@end", "@7", "@2027-01-09T10:00:00Z", "s3://backups/etcd/a.db@7"];
    assert_eq!(own.map(is_valid), [true; 6]);
    let others =
        ["a.db", "/etc/passwd@7", "", "s3://backups/a.db", "s3://backups/etcd/../a.db", "pvc://data/a.db"];
    assert_eq!(others.map(is_valid), [false; 6]);
}

#[test]
fn helm_and_the_sync_job_refuse_a_restore_and_a_recovery() {
    for path in ["/values/stack.toml", IN_SYNC_JOB] {
        for operation in ["restore = 'previous'", "recover = true"] {
            let plan = plan_file(&mut running(), path, &stack_file(&format!("[once]\n{operation}")));
            assert_eq!((codes(&plan), &plan.once.needed), (vec!["plan::once"], &None));
        }
    }
}

#[test]
fn helm_value_supplies_the_token_unless_the_values_have_operations() {
    let mut world = running();
    for (rest, is_supplied) in [("[cluster]\nhibernate = true\n", true), (REPLACE, false)] {
        let file = |token: &str| {
            let header =
                format!("# Applied by the Helm release shop.\n# {}", json!({ "allow": { "once": token } }));
            format!("{header}\n{}", stack_file(rest))
        };
        let token = plan_file(&mut world, "/values/stack.toml", &file("")).once.needed.clone().unwrap().token;
        assert_eq!(is_allowed(&plan_file(&mut world, "/values/stack.toml", &file(&token))), is_supplied);
    }
}

#[test]
fn unfinished_run_gives_its_allowances_to_no_other_operation_and_resumes_its_deletions() {
    let mut world = running();
    let table = "[once]\ndelete = ['User/leaked']\nrestart = true\n";
    let table = printed_table(&mut world, table);
    let mut unfinished = run(ResolvedIntent::default(), None);
    unfinished.token = Some(spend(&mut world, &table));
    world.journal().run = Some(unfinished);
    let text = stack_file(&table);
    let checked = parse_and_check("orders.toml", &text).unwrap();
    let once_of = |intent: Intent| {
        let file = PlannedFile { path: "orders.toml", text: &text, checked: &checked, sibling_stacks: None };
        let observed = world.observed();
        plan(PlanInputs { file: Some(file), ..PlanInputs::new(&world.desired, &observed, &intent, NOW) })
            .once
            .clone()
    };
    let resumed = once_of(Intent::default());
    assert!(resumed.spent.is_some() && resumed.is_waiting);
    assert_eq!(once_of(Intent { abandon: true, ..Intent::default() }).spent, None);
    assert_eq!(once_of(Intent { maintain: true, ..Intent::default() }).spent, None);
}

#[test]
fn saved_plan_keeps_what_its_token_allows() {
    let mut world = running();
    let table = printed_table(&mut world, REPLACE);
    let plan = planned(&mut world, &table);
    let stored =
        StoredPlan { stack: table, intent: Intent::default(), plan, unfinished: None, last_run: None };
    let content = Content::Plan(Box::new(stored));
    let saved =
        PlanFile { tool_version: "0".to_owned(), made_at: NOW, file: "orders.toml".to_owned(), content };
    assert!(is_allowed(&PlanFile::read(&saved.text()).unwrap().stored_plan().unwrap().plan));
}
