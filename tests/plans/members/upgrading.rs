//! Plans that upgrade or downgrade etcd by a minor version: the steps before and after the rolling
//! restart, and what blocks the change.

use std::assert_matches;

use etcdctl_stack::{
    plan::{Ending, Precondition, action_hashes, adjust_to_live},
    world::observed::{
        Members,
        journal::{RunRecord, Snapshot},
    },
};

use crate::{
    harness::{
        records,
        warnings::{WarningTexts, warns_of},
        worlds::{NOW, World, reasons, stack, titles},
    },
    ownership::adopting_clusters::INHERITED,
    texts::Texts as _,
};

/// Three members that run this version, and a stack file that wants another one.
pub fn world(runs: &str, wanted: &str) -> World {
    let mut world = World::applied(&format!("[cluster]\nversion = \"{runs}\"\n"));
    for member in ["orders-0", "orders-1", "orders-2"] {
        run(&mut world, member, runs);
    }
    want(&mut world, wanted);
    world
}

pub fn run(world: &mut World, member: &str, version: &str) {
    let status = world.status(member);
    version.clone_into(&mut status.version);
    let minor = &version[..3];
    status.storage_version = if minor <= "3.5" { String::new() } else { format!("{minor}.0") };
}

pub fn want(world: &mut World, version: &str) {
    world.desired = adjust_to_live(&stack(&format!("[cluster]\nversion = \"{version}\"\n")), &world.live);
}

/// Records that a change of version began with this one, and has not been finished.
pub fn unfinished_from(world: &mut World, version: &str) {
    world.journal().from_version = Some(version.to_owned());
}

const SAVE: &str = "save a snapshot and verify it";
const APPLY: &str = "apply StatefulSet/etcd-orders/orders";
const RESTARTS: [&str; 3] =
    ["restart orders-2", "restart orders-1", "restart orders-0, which transfers leadership first"];

#[test]
fn upgrade_clears_incompatible_log_entries_only_for_3_7_3_and_older() {
    let wait = |minor: &str| {
        format!(
            "wait until the data has the format of {minor}: from then on, going back requires a downgrade"
        )
    };
    let plan = world("3.5.37", "3.6.18").plan();
    assert_eq!(reasons(&plan), []);
    assert_eq!(titles(&plan), [&[SAVE, APPLY], &RESTARTS[..], &[&wait("3.6")]].concat());
    let plan = world("3.6.18", "3.7.3").plan();
    assert_eq!(reasons(&plan), []);
    let apply = format!(
        "switch the data format to 3.5 and back, which clears log entries that 3.7 cannot read, then {APPLY}"
    );
    assert_eq!(titles(&plan), [&[SAVE, &apply], &RESTARTS[..], &[&wait("3.7")]].concat());
    let plan = world("3.6.18", "3.7.4").plan();
    assert_eq!(titles(&plan), [&[SAVE, APPLY], &RESTARTS[..], &[&wait("3.7")]].concat());
}

#[test]
fn downgrade_changes_the_storage_format_before_restarting_members() {
    let plan = world("3.7.3", "3.6.18").plan();
    assert_eq!(reasons(&plan), []);
    let format = "convert the data to the 3.6 format, which both versions can read";
    let end = "wait until etcd has finished the downgrade";
    assert_eq!(titles(&plan), [&[SAVE, format, APPLY], &RESTARTS[..], &[end]].concat());
}

#[test]
fn interrupted_upgrade_resumes_and_rejects_a_third_minor_version() {
    let mut world = world("3.6.18", "3.7.3");
    let set = world.desired.stateful_set.clone();
    let template = set.body["spec"]["template"].clone();
    world.body(&set.key)["spec"]["template"] = template;
    world.keeps_template("orders-7d");
    run(&mut world, "orders-2", "3.7.3");
    // With one new member, etcd keeps the old format.
    world.status("orders-2").storage_version = "3.6.0".to_owned();
    world.pods()[2].revision = Some("orders-7d".to_owned());
    let plan = world.unblocked_plan();
    assert_eq!(plan.restarts(), ["orders-1", "orders-0"]);
    assert!(!titles(&plan).contains(&SAVE), "{:?}", titles(&plan));
    want(&mut world, "3.5.37");
    let reason = "etcd cannot change to 3.5.37 now: some members run 3.6 and others 3.7";
    assert!(reasons(&world.plan()).contains(&("plan::upgrade", reason)), "{:?}", reasons(&world.plan()));
}

#[test]
fn resumed_upgrade_replaces_a_lost_snapshot_until_the_last_member_is_upgraded() {
    for upgraded in 0..=3 {
        let mut world = world("3.5.37", "3.6.18");
        let actions = action_hashes(&world.plan().steps);
        let saved = records::saved().map(|saved| Snapshot { saved_at: NOW, ..saved });
        world.journal().run = Some(RunRecord { actions, ..records::run(Default::default(), saved) });
        let template = world.desired.stateful_set.body["spec"]["template"].clone();
        world.stateful_set()["spec"]["template"] = template;
        world.keeps_template("orders-7d");
        for ordinal in (0..3).rev().take(upgraded) {
            run(&mut world, &format!("orders-{ordinal}"), "3.6.18");
            world.status(&format!("orders-{ordinal}")).storage_version = "3.5.0".to_owned();
            world.pods()[ordinal].revision = Some("orders-7d".to_owned());
        }
        let [found, lost] = [true, false].map(|has_snapshot| {
            world.live.has_snapshot = has_snapshot;
            world.unchecked_plan()
        });
        let first: &[&str] = if upgraded < 3 { &[SAVE] } else { &[] };
        assert_eq!(titles(&lost), [first, &titles(&found)].concat(), "{upgraded}");
        assert!(lost.is_applicable(), "{:?}", lost.blocked);
        assert_eq!(lost.digest, found.digest);
    }
}

#[test]
fn upgrade_can_be_rolled_back_if_the_last_member_fails_to_start() {
    let mut world = world("3.7.3", "3.6.18");
    for member in ["orders-1", "orders-2"] {
        world.status(member).storage_version = "3.6.0".to_owned();
    }
    let mut early = titles(&world.plan()).into_iter().map(str::to_owned).collect::<Vec<_>>();
    early.truncate(3);
    assert!(early.iter().any(|title| title.starts_with("convert the data to the 3.6 format")), "{early:?}");
    world.etcd_state().statuses.insert("orders-0".to_owned(), Err("nobody listens".to_owned()));
    world.pods()[0].ready = false;
    let plan = world.unblocked_plan();
    assert_eq!(titles(&plan)[..2], [SAVE, APPLY]);
}

#[test]
fn unfinished_downgrade_is_completed_or_cancelled() {
    let mut world = world("3.6.18", "3.6.18");
    assert!(world.plan().is_empty());
    for member in ["orders-0", "orders-1", "orders-2"] {
        world.status(member).downgrade = Some("3.5.0".to_owned());
    }
    let plan = world.plan();
    assert_eq!(titles(&plan)[0], "cancel the unfinished downgrade");
    for member in ["orders-0", "orders-1", "orders-2"] {
        world.status(member).downgrade = Some("3.6.0".to_owned());
    }
    assert_eq!(titles(&world.plan()).len(), 1);
    // A silent voter is no reason to cancel.
    world.etcd_state().statuses.insert("orders-2".to_owned(), Err("connection refused".to_owned()));
    world.pods()[2].ready = false;
    assert!(!titles(&world.plan()).contains(&"cancel the unfinished downgrade"));
    // A learner cannot join until the downgrade ends, and the downgrade cannot end until it joins.
    world.listed()[2].role = etcdctl_stack::value::member::Role::Learner;
    let plan = world.unblocked_plan();
    assert_eq!(titles(&plan)[0], "cancel the unfinished downgrade");
    assert!(titles(&plan).iter().any(|title| title.starts_with("promote orders-2")), "{:?}", titles(&plan));
    // Once it is cancelled, other members can join in the same plan.
    world.desired = adjust_to_live(&stack("[cluster]\nversion = \"3.6.18\"\nmembers = 5\n"), &world.live);
    let plan = world.plan();
    assert_eq!((plan.complete, plan.voters.after), (true, 5), "{:?}", titles(&plan));
}

#[test]
fn downgrade_can_be_cancelled_if_the_first_or_last_member_fails_to_start() {
    for (others_run, cancel) in [("3.7.3", 0), ("3.6.18", 1)] {
        let mut world = world("3.6.18", "3.7.3");
        for member in ["orders-0", "orders-1"] {
            let status = world.status(member);
            (status.version, status.downgrade) = (others_run.to_owned(), Some("3.6.0".to_owned()));
        }
        world.etcd_state().statuses.insert("orders-2".to_owned(), Err("nobody listens".to_owned()));
        world.pods()[2].ready = false;
        let plan = world.plan();
        assert_eq!(reasons(&plan), [], "{others_run}");
        assert_eq!(
            [titles(&plan)[cancel], titles(&plan)[1 - cancel]],
            ["cancel the unfinished downgrade", APPLY]
        );
        assert_eq!(plan.steps[cancel].before, []);
    }
}

#[test]
fn version_change_is_blocked_when_its_preconditions_are_not_met() {
    let code = |world: &World| {
        let plan = world.plan();
        assert!(!titles(&plan).contains(&SAVE), "{:?}", titles(&plan));
        reasons(&plan).first().map_or_default(|(code, reason)| format!("{code} {reason}"))
    };
    // The images of the releases in between are unknown.
    let own_image = |runs: &str, wanted: &str| {
        let mut world = world(runs, wanted);
        let file = format!("[cluster]\nversion = '{wanted}'\n[image]\ntag = 'v{wanted}-own'\n");
        world.desired = adjust_to_live(&stack(&file), &world.live);
        world
    };
    let two = "plan::upgrade the members run etcd 3.5.37, and 3.7.3 is more than one minor version away";
    assert!(code(&own_image("3.5.37", "3.7.3")).starts_with(two));
    assert_eq!(own_image("3.5.37", "3.7.3").plan().blocked.len(), 1);
    let old = "plan::upgrade etcd cannot change from 3.5.21 to 3.6.18 now: that needs 3.5.32 or newer";
    assert_eq!(code(&own_image("3.5.21", "3.6.18")), old);
    let mut sick = world("3.5.37", "3.6.18");
    sick.etcd_state().statuses.insert("orders-1".to_owned(), Err("timed out".to_owned()));
    sick.pods()[1].ready = false;
    let what = "plan::upgrade etcd cannot change from 3.5.37 to 3.6.18 now: orders-1 ";
    assert!(code(&sick).starts_with(what), "{:?}", reasons(&sick.plan()));
    let mut grows = world("3.5.37", "3.6.18");
    grows.desired = adjust_to_live(&stack("[cluster]\nversion = \"3.6.18\"\nmembers = 5\n"), &grows.live);
    assert!(code(&grows).ends_with("this plan also adds or removes members"));
    let mut grows = world("3.7.3", "3.6.18");
    grows.desired = adjust_to_live(&stack("[cluster]\nversion = \"3.6.18\"\nmembers = 5\n"), &grows.live);
    assert!(code(&grows).ends_with("this plan also adds or removes members"));
}

#[test]
fn in_memory_cluster_cannot_be_downgraded() {
    let mut world = crate::members::in_pods::bootstrapped();
    let file = "[cluster]\nversion = \"3.5.37\"\n[storage]\nkind = \"memory\"\n";
    ["orders-0", "orders-1", "orders-2"].into_iter().for_each(|member| run(&mut world, member, "3.6.18"));
    world.desired = adjust_to_live(&stack(file), &world.live);
    assert_matches!(reasons(&world.plan())[..], [(_, reason)] if reason.contains("without PVCs"));
}

#[test]
fn downgrade_removes_a_member_with_a_terminating_pvc_and_defers_replacements() {
    let mut world = world("3.7.3", "3.6.18");
    world.intent.replace = ["orders-0", "orders-1"].map(str::to_owned).into();
    world.pvcs()[1].terminating = true;
    let plan = world.plan();
    let changes: Vec<&str> =
        titles(&plan).into_iter().filter(|one| one.starts_with("remove") || one.starts_with("add")).collect();
    assert_eq!(changes, ["remove orders-1, so that a new member can take its place"]);
    assert!(plan.is_applicable() && !plan.complete, "{:?}", plan.blocked);
}

#[test]
fn upgrade_is_blocked_while_no_member_can_be_queried() {
    let mut world = world("3.6.18", "3.7.3");
    world.members = Members::Failed("certificate has expired".into());
    let key = world.desired.names.operator_secret();
    world.certificate(&key).not_after = crate::harness::worlds::days(-3);
    assert!(reasons(&world.plan()).iter().any(|(code, _)| *code == "plan::upgrade"));
}

#[test]
fn unrelated_unfinished_run_does_not_allow_upgrading_unreachable_members() {
    let mut world = world("3.6.18", "3.7.3");
    world.members = Members::Failed("expired".into());
    world.pods().iter_mut().for_each(|pod| pod.ready = false);
    world.journal().run = Some(crate::harness::records::run(Default::default(), None));
    assert!(reasons(&world.plan()).iter().any(|(code, _)| *code == "plan::upgrade"));
}

/// The same for a cluster that was adopted, which may run older versions.
pub fn adopted(runs: &str, wanted: &str) -> World {
    let file = |version: &str| INHERITED.replace("3.5.37", version) + "[probes]\nliveness = false\n";
    let mut world = World::applied(&file(runs));
    for member in ["orders-0", "orders-1", "orders-2"] {
        run(&mut world, member, runs);
    }
    world.desired = adjust_to_live(&stack(&file(wanted)), &world.live);
    world
}

#[test]
fn upgrade_from_3_4_to_3_5_saves_a_snapshot_first() {
    let plan = adopted("3.4.35", "3.5.37").plan();
    assert_eq!(reasons(&plan), []);
    assert_eq!(titles(&plan), [&[SAVE, APPLY], &RESTARTS[..]].concat());
}

#[test]
fn upgrading_an_adopted_cluster_to_3_6_checks_for_members_marked_as_removed() {
    let is_checked = |world: World| {
        let plan = world.plan();
        plan.steps.iter().any(|step| step.before.contains(&Precondition::NobodyMarkedRemoved))
    };
    assert!(is_checked(adopted("3.5.37", "3.6.18")));
    assert!(!is_checked(adopted("3.6.18", "3.5.37")));
    assert!(!is_checked(world("3.5.37", "3.6.18")));
    let warnings = adopted("3.4.35", "3.5.37").plan().warning_texts();
    assert!(warnings.iter().any(|one| one.contains("write any key first")), "{warnings:?}");
}

#[test]
fn upgrade_does_not_wait_for_the_storage_format_while_restarts_are_deferred() {
    let mut world = world("3.5.37", "3.6.18");
    run(&mut world, "orders-2", "3.6.18");
    world.delete_stateful_set();
    let plan = world.plan();
    assert_eq!((reasons(&plan), plan.complete), (vec![], false));
    assert!(!titles(&plan).iter().any(|title| title.starts_with("wait until")), "{:?}", titles(&plan));
}

#[test]
fn upgrade_rollback_cannot_replace_the_last_member_on_the_old_version() {
    for (old, new) in [("3.5.37", "3.6.18"), ("3.4.35", "3.5.37")] {
        let mut world = adopted(new, old);
        run(&mut world, "orders-0", old);
        for member in ["orders-1", "orders-2"] {
            world.status(member).storage_version.clear();
        }
        assert_eq!(reasons(&world.plan()), []);
        world.intent.replace.insert("orders-0".into());
        let plan = world.plan();
        let is_expected = |reason: &str| reason.contains("orders-0 would leave the cluster");
        assert_matches!(reasons(&plan)[..], [(_, reason)] if is_expected(reason), "{:?}", reasons(&plan));
        // Another old member keeps the upgrade from finishing.
        run(&mut world, "orders-1", old);
        assert_eq!(reasons(&world.plan()), []);
    }
}

#[test]
fn unresponsive_learner_does_not_allow_a_rollback_to_3_4() {
    let mut world = adopted("3.5.37", "3.4.35");
    unfinished_from(&mut world, "3.4.35");
    world.listed()[2].role = etcdctl_stack::value::member::Role::Learner;
    world.etcd_state().statuses.insert("orders-2".to_owned(), Err("connection refused".to_owned()));
    assert!(reasons(&world.plan()).iter().any(|(_, reason)| reason.contains("cannot be downgraded")));
}

#[test]
fn upgrade_stalled_by_a_missing_pod_can_be_rolled_back_without_a_downgrade() {
    for (before, runs) in [("3.4.35", "3.5.37"), ("3.5.37", "3.6.18")] {
        let mut world = adopted(runs, before);
        unfinished_from(&mut world, before);
        world.etcd_state().statuses.values_mut().flatten().for_each(|status| status.storage_version.clear());
        world.pods().remove(0);
        world.etcd_state().statuses.remove("orders-0");
        let plan = world.plan();
        assert_eq!(reasons(&plan), [], "{runs}");
        assert_eq!(plan.warning_texts().concat().contains("has already run 3.5"), before == "3.4.35");
        assert!(!titles(&plan).iter().any(|title| title.contains("format")), "{:?}", titles(&plan));
    }
}

#[test]
fn replace_is_suggested_when_a_pvc_is_lost_during_a_stalled_upgrade() {
    let mut world = world("3.6.18", "3.5.37");
    unfinished_from(&mut world, "3.5.37");
    run(&mut world, "orders-0", "3.5.37");
    crate::harness::faults::losing(&mut world, &[1]);
    world.etcd_state().statuses.insert("orders-2".to_owned(), Err("connection refused".to_owned()));
    world.pods().iter_mut().for_each(|pod| pod.ready = false);
    let plan = world.plan();
    warns_of(&plan, "orders-1 cannot restart with its data");
    world.intent.replace.insert("orders-1".to_owned());
    let plan = world.unblocked_plan();
    assert!(titles(&plan).iter().any(|title| title.starts_with("restart orders-2")), "{:?}", titles(&plan));
}

#[test]
fn clients_cannot_be_moved_to_tls_before_3_5() {
    let file = INHERITED.replace("3.5.37", "3.4.35") + "[probes]\nliveness = false\n";
    let mut world = World::applied(&format!("{file}[tls.client]\naccept_plain = true\n"));
    world.desired = adjust_to_live(&stack(&file), &world.live);
    let help: String =
        world.plan().into_draft().blocked.into_iter().filter_map(|stop| Some(stop.help?.text())).collect();
    assert!(help.contains("first upgrade to etcd 3.5"), "{help}");
}

#[test]
fn unsetting_the_version_during_an_upgrade_warns_which_version_members_will_run() {
    let mut world = World::applied("[cluster]\nversion = \"3.7.3\"\n");
    world.members = Members::Failed("connection refused".into());
    unfinished_from(&mut world, "3.6.18");
    let names_both = |one: &String| {
        one.contains("with etcd 3.7.3") && one.ends_with("set `cluster.version` to \"3.6.18\"")
    };
    let has_warning = |world: &World| world.plan().warning_texts().iter().any(names_both);
    assert!(!has_warning(&world));
    world.desired = adjust_to_live(&stack(""), &world.live);
    assert!(has_warning(&world));
    unfinished_from(&mut world, "3.7.3");
    assert!(!world.plan().warning_texts().concat().contains("is not set"));
    // The first member failed, and the others still run the old version.
    let mut world = World::applied("[cluster]\nversion = \"3.7.3\"\n");
    unfinished_from(&mut world, "3.6.18");
    for member in ["orders-0", "orders-1"] {
        run(&mut world, member, "3.6.18");
    }
    world.etcd_state().statuses.insert("orders-2".to_owned(), Err("connection refused".to_owned()));
    world.desired = adjust_to_live(&stack(""), &world.live);
    assert!(has_warning(&world), "{:?}", world.plan().warnings);
}

#[test]
fn warning_about_v2_data_names_the_active_data_directory() {
    let mut world = adopted("3.5.37", "3.6.18");
    world.journal().data_dir = Some("restored".to_owned());
    let warnings = world.plan().warning_texts();
    assert!(warnings.iter().any(|one| one.contains("--data-dir=/var/lib/etcd/restored`")), "{warnings:?}");
}

#[test]
fn releasing_a_stack_warns_about_an_enabled_downgrade() {
    let mut world = world("3.6.18", "3.7.3");
    world.intent.end = Some(Ending::Release);
    let has_warning =
        |world: &World| world.plan().warning_texts().iter().any(|one| one.contains("downgrade cancel"));
    assert!(!has_warning(&world));
    world.status("orders-1").downgrade = Some("3.5.0".to_owned());
    assert!(has_warning(&world));
}

#[test]
fn there_is_no_downgrade_to_a_version_before_3_5() {
    let mut world = adopted("3.5.37", "3.4.35");
    let reason = "etcd cannot be downgraded from 3.5.37 to 3.4.35: 3.4 cannot read the newer data format";
    assert_eq!(reasons(&world.plan()), [("plan::upgrade", reason)]);
    world.etcd_state().statuses.insert("orders-0".to_owned(), Err("connection refused".to_owned()));
    world.pods()[0].ready = false;
    assert_eq!(reasons(&world.plan()), [("plan::upgrade", reason)]);
    // A run that began with 3.5, such as a failed `--replace`, was not the upgrade.
    unfinished_from(&mut world, "3.5.37");
    assert_eq!(reasons(&world.plan()), [("plan::upgrade", reason)]);
    // The last member did not start with 3.5, so the data is still that of 3.4.
    unfinished_from(&mut world, "3.4.35");
    let plan = world.unblocked_plan();
    assert!(!titles(&plan).iter().any(|title| title.contains("convert the data")), "{:?}", titles(&plan));
}

#[test]
fn upgrade_to_3_6_is_blocked_while_a_member_still_runs_3_4() {
    let mut world = adopted("3.5.37", "3.6.18");
    run(&mut world, "orders-0", "3.4.35");
    let reason = "etcd cannot change to 3.6.18 now: some members run 3.4 and others 3.5";
    assert_eq!(reasons(&world.plan()), [("plan::upgrade", reason)]);
}

#[test]
fn version_of_stopped_members_cannot_change_even_with_an_unversioned_image_tag() {
    let file = |version: &str| format!("[cluster]\nversion = \"{version}\"\n[image]\ntag = \"stable\"\n");
    let mut world = World::applied(&file("3.5.37"));
    world.journal().version = Some("3.5.37".to_owned());
    world.members = Members::NotRunning;
    world.pods().clear();
    world.desired = adjust_to_live(&stack(&file("3.7.3")), &world.live);
    let reason = "etcd cannot change from 3.5.37 to 3.7.3 while no member is running";
    assert!(reasons(&world.plan()).contains(&("plan::upgrade", reason)), "{:?}", reasons(&world.plan()));
}

#[test]
fn early_3_5_cluster_can_be_adopted_and_a_recent_patch_release_is_suggested() {
    let early = |mut world: World| {
        ["orders-0", "orders-1", "orders-2"].into_iter().for_each(|member| run(&mut world, member, "3.5.9"));
        world
    };
    assert_eq!(reasons(&early(crate::ownership::adopting_clusters::theirs()).plan()), []);

    let mut unpinned = World::bootstrapped();
    unpinned.delete(&unpinned.desired.names.stateful_set());
    unpinned.pods().iter_mut().for_each(|pod| pod.image = Some("etcd:v3.5.9".into()));
    assert_eq!(adjust_to_live(&stack(""), &unpinned.live).stack.version.to_string(), "3.5.37");

    let mut world = early(adopted("3.5.37", "3.5.37"));
    world.desired.stack.version = "3.6.18".parse().expect("a version");
    world.desired.stack.version_pinned = false;
    world.desired.stack.image.tag = "stable".to_owned();
    let help: Vec<String> =
        world.plan().into_draft().blocked.into_iter().filter_map(|stop| Some(stop.help?.text())).collect();
    assert!(help.contains(&"set `cluster.version` to \"3.5.37\"".to_owned()), "{help:?}");
}

#[test]
fn stack_with_an_earlier_default_version_keeps_it_and_status_names_the_faults_and_the_edit() {
    let mut world = world("3.6.16", "3.6.16");
    world.desired = adjust_to_live(&stack(""), &world.live);
    assert_eq!(titles(&world.plan()), [""; 0]);
    assert_eq!(
        world.report().attention.texts(),
        ["etcd 3.6.16 has known faults: with auth, a user can bypass their role and reach other keys \
          (etcd#22867); a crash just after a defragmentation can lose writes (etcd#23097). To upgrade, set \
          `cluster.version` to \"3.6.18\""]
    );

    want(&mut world, "3.6.18");
    assert_eq!(titles(&world.plan()), [&[APPLY], &RESTARTS[..]].concat());
    assert!(world.report().attention.texts().concat().ends_with("so run `etcdctl-stack apply FILE`"));
}

#[test]
fn advice_about_faults_keeps_the_minor_version_of_a_pending_upgrade() {
    for running in ["3.5.35", "3.6.16"] {
        let mut world = world(running, running);
        world.desired = adjust_to_live(&stack("[cluster]\nversion = '3.7.3'\n"), &world.live);
        let advice = world.report().attention.texts().remove(0);
        assert!(advice.ends_with("set `cluster.version` to \"3.7.5\""), "{advice}");
    }
}

#[test]
fn downgrade_to_a_3_7_that_cannot_read_old_log_entries_warns_of_the_crash() {
    let warns = |from, to| {
        world(from, to).plan().warnings.iter().any(|warning| warning.message.text().contains("etcd#22804"))
    };
    assert!(warns("3.7.5", "3.7.3"));
    assert!(!warns("3.7.5", "3.7.4"));
    assert!(!warns("3.7.3", "3.7.2"));
}
