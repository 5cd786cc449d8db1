//! Tests edits of the pod template with which a member cannot start, or only starts slowly. The run may be killed at any
//! call, including those of its rollback. The user then follows the advice of `status`.

use std::{collections::BTreeMap, time::Duration};

use etcdctl_stack::{
    desired::{Desired, desired, guard::approved},
    engine::{
        execute::{Options, Stop, execute},
        observe::Planned,
        rollback,
    },
    plan::{self, Intent, PlanInputs, Remedy, plan, settle},
    report::{
        Event, Outcome, Report,
        status::{self, ClusterStatus, Next, State},
    },
    stack::parse_and_check,
    value::object::{Kind, ObjectKey},
    world::observed::Lookup,
};
use futures::FutureExt;
use serde_json::Value;

use crate::{
    drive::{Goal, nothing_wrong, stride},
    histories::dice::Dice,
    platform::Platform,
    simulator::{Fault, Simulator},
};

const OLD_VERSION: &str = "3.6.16";

const TOO_MUCH_CPU: &str = "[resources]\nrequests = { cpu = '64' }\n";
const TOO_MUCH_CPU_FOR_ONE_NODE: &str = "[resources]\nrequests = { cpu = '32' }\n";
const MISSING_IMAGE: &str = "[image]\nrepository = 'missing.invalid/etcd'\n";
const REJECTED_FLAG: &str = "[etcd.extra_args]\ncipher-suites = 'unknown'\n";
const SLOW_START: &str = "[etcd.extra_env]\nSLOW_START = '250'\n";
const HARMLESS: &str = "[etcd]\nlog_level = 'warn'\n";
const CRASHES_ONCE_READY: &str = "[etcd.extra_env]\nCRASH_AFTER = '2'\n";
const MISSING_SECRET: &str = "[pod]\nextra_volumes = [{ name = 'x', secret = { secretName = 'nope' } }]\n\
                              extra_volume_mounts = [{ name = 'x', mountPath = '/x' }]\n";
const LARGER_VOLUMES: &str = "[storage]\nsize = '16Gi'\n";
const GUARD: &str = "[guard]\nimage = 'tool'\nrepairs = ['replicas']\n";

/// The settings to draw from. An edit has at most one from each group.
const SETTINGS: [&[&str]; 7] = [
    &[TOO_MUCH_CPU, TOO_MUCH_CPU_FOR_ONE_NODE, "[resources]\nlimits = { memory = '20Gi' }\n"],
    &[MISSING_IMAGE, "[image]\nrepository = 'mirror.example/etcd'\n"],
    &[REJECTED_FLAG, "[etcd.extra_args]\nmax-txn-ops = '256'\n"],
    &[SLOW_START, "[etcd.extra_env]\nGOGC = '80'\n"],
    &[MISSING_SECRET],
    &[LARGER_VOLUMES],
    &[HARMLESS],
];

/// Which executor the user's release has.
#[derive(Clone, Copy, PartialEq)]
enum Executor {
    RollsBack,
    Plain,
}

/// A user with a stack file and a cluster.
#[derive(Clone)]
struct User {
    world: Simulator,
    members: usize,
    file: String,
    step_timeout: u64,
    executor: Executor,
    events: Vec<Event>,
    /// What happens to the cluster just as a rollback begins.
    at_rollback: fn(&Simulator),
    /// After how many more reports of progress a pod is evicted, and its ordinal.
    eviction: Option<(usize, usize)>,
}

impl User {
    fn with_cluster(members: usize, executor: Executor) -> Self {
        let file = stack_file(members, OLD_VERSION, "");
        let world = Simulator::new(desired_of(&file));
        world.state.borrow_mut().platform = Some(Platform { default_class: "local", has_add_on: false });
        world.state.borrow_mut().rules.downtime = true;
        let mut user = User {
            world,
            members,
            file,
            step_timeout: 600,
            executor,
            events: Vec::new(),
            at_rollback: |_| (),
            eviction: None,
        };
        assert_eq!(user.apply().map(|report| report.outcome), Some(Outcome::Completed));
        user.world.let_time_pass(60);
        user.world.begin();
        user.world.state.borrow_mut().rules.downtime = members < 3;
        user
    }

    fn edit(&mut self, version: &str, settings: &str) {
        self.file = stack_file(self.members, version, settings);
        self.world.desired = desired_of(&self.file);
    }

    fn plan_for(&self, desired: &Desired) -> Planned {
        let world = Simulator { desired: desired.clone(), ..self.world.clone() };
        let mut observed = world.observed(&Intent::default());
        if let Lookup::Found(classes) = &mut observed.live.storage_classes {
            classes.iter_mut().for_each(|class| class.expandable = true);
        }
        if world.read().ailments.hides_nodes {
            observed.live.nodes = Lookup::Failed("forbidden".into());
            observed.live.volumes = Lookup::Failed("forbidden".into());
            observed.live.storage_classes = Lookup::Failed("forbidden".into());
        }
        let plan = plan(PlanInputs::new(desired, &observed, &Intent::default(), world.read().now));
        Planned { plan, desired: desired.clone(), observed }
    }

    fn plan(&self) -> Planned {
        let live = self.world.observed(&Intent::default()).live;
        self.plan_for(&settle(&self.world.desired, &live))
    }

    /// Applies the stack file. Returns `None` if the plan is blocked or the run is killed.
    fn apply(&mut self) -> Option<Report> {
        self.apply_with(&Stop::default())
    }

    fn apply_with(&mut self, stop: &Stop) -> Option<Report> {
        let planned = self.plan();
        if !planned.plan.is_applicable() {
            return None;
        }
        let options = Options {
            approved: planned.plan.digest.clone()?.0,
            steps_before: 0,
            made_namespace: false,
            who: "test".into(),
            tool_version: "test".into(),
            stack: self.file.clone(),
            commit: None,
            step_timeout: Duration::from_secs(self.step_timeout),
        };
        let mut events = Vec::new();
        let mut eviction = self.eviction.take();
        let mut listen = |event| {
            if let (Event::StepProgress { .. }, Some((reports, ordinal))) = (&event, eviction) {
                eviction = reports.checked_sub(1).map(|reports| (reports, ordinal));
                if eviction.is_none() {
                    self.world.delete_pod(ordinal);
                }
            }
            if begins_rollback(&event) {
                (self.at_rollback)(&self.world);
            }
            events.push(event);
        };
        let replan = async |desired: &Desired| Ok(self.plan_for(desired));
        let report = match self.executor {
            Executor::RollsBack => {
                rollback::execute(&planned, &self.world, &options, stop, replan, &mut listen).now_or_never()
            }
            Executor::Plain => {
                execute(&planned.plan, &planned.desired.names, &self.world, &options, stop, &mut listen)
                    .now_or_never()
            }
        };
        self.events.extend(events);
        report
    }

    fn status(&self) -> ClusterStatus {
        let Planned { plan, desired, observed } = self.plan();
        status::of(&plan, &desired, &observed, self.world.read().now)
    }

    fn has_begun_rollback(&self) -> bool {
        self.events.iter().any(begins_rollback)
    }

    /// Does what `status` says until it has nothing more to say.
    fn follow_advice(&mut self, version: &str) -> Result<(), String> {
        let mut followed = Vec::new();
        let (mut kept_version, mut kept_settings) = (OLD_VERSION, "");
        for _ in 0..20 {
            self.world.let_time_pass(45);
            self.world.write_a_key();
            let status = self.status();
            let advice = format!("{:?} {:?} {:?}", status.remedy, status.last_resort, status.notes);
            if ["--replace", "--recover", "delete p"].iter().any(|words| advice.contains(words)) {
                return Err(format!("the advice deletes something: {advice}"));
            }
            match (&status.remedy, status.next) {
                (None, None) if status.state == State::Healthy => return Ok(()),
                (Some(Remedy::ByHand { what }), _)
                    if what.starts_with("wait for") || what.starts_with("run `") => {}
                (Some(Remedy::ByHand { what }), _) if what.contains("Keep `") || what.contains("revert") => {
                    if what.contains("`cluster.version`") {
                        kept_version = version;
                    }
                    if what.contains("`storage.size`") {
                        kept_settings = LARGER_VOLUMES;
                    }
                    self.edit(kept_version, kept_settings);
                    self.apply();
                }
                (Some(Remedy::Apply { .. }), _) | (None, Some(Next::ApplyAgain)) => drop(self.apply()),
                _ => return Err(format!("the advice cannot be followed: {advice}")),
            }
            followed.push(advice);
        }
        Err(format!("the advice does not end: {followed:#?}"))
    }

    fn is_rollback_promised(&self) -> bool {
        let checks = self.plan().plan.listed_checks();
        checks.iter().any(|check| check.name == "rollback" && check.outcome == plan::Outcome::Pass)
    }

    fn template(&self) -> Value {
        let state = self.world.read();
        state.objects[&state.names.stateful_set()].body["spec"]["template"].clone()
    }

    /// Changes the memory limit in the StatefulSet, so that no stack file describes the template.
    fn raise_limit_by_hand(&self) {
        self.world.by_hand(|state| {
            let mut live = state.objects[&state.names.stateful_set()].clone();
            live.body["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"]["memory"] =
                "24Gi".into();
            state.store(&live, live.uid(), None).expect("it exists");
        });
    }

    /// Returns the user who names the stack instead of a file, and so gets the file in the journal.
    fn without_file(&self) -> User {
        let file =
            self.world.read().journal.as_ref().and_then(|journal| journal.run.clone()).expect("a run").stack;
        let world = Simulator { desired: desired_of(&file), ..self.world.clone() };
        User { world, file, ..self.clone() }
    }

    /// Returns why the guard would not repair anything, if it would not.
    fn why_guard_stands_down(&self) -> Option<String> {
        let user = self.without_file();
        let Planned { desired, observed, .. } = user.plan();
        let mandate = observed.live.object(&desired.names.guard(Kind::ConfigMap)).expect("a mandate");
        let decision =
            plan::guard::decide(&desired, &observed, &mut Default::default(), user.world.read().now);
        approved(&user.file, mandate).err().or(decision.inactive.map(|inactive| format!("{inactive:?}")))
    }

    /// The objects without their metadata, which has resource versions and the record of the change.
    fn objects(&self) -> BTreeMap<ObjectKey, Value> {
        let contents = |body: &Value| serde_json::json!([body["spec"], body["data"], body["rules"]]);
        self.world.read().objects.iter().map(|(key, object)| (key.clone(), contents(&object.body))).collect()
    }

    fn deleted_pods(&self) -> Vec<String> {
        let deletions = self.world.history().into_iter().filter(|call| call.starts_with("delete Pod"));
        deletions.map(|call| call.rsplit('/').next().expect("a name").to_owned()).collect()
    }

    fn pvcs(&self) -> Vec<String> {
        self.world.read().claims.values().map(|claim| claim.uid.clone()).collect()
    }

    fn are_all_ready(&self) -> bool {
        (0..self.members).all(|ordinal| self.world.read().is_ready(ordinal))
    }
}

fn begins_rollback(event: &Event) -> bool {
    matches!(event, Event::StepNote { text, .. } if text.contains("Rolling back"))
}

fn stack_file(members: usize, version: &str, settings: &str) -> String {
    format!(
        "[stack]\nname = 'orders'\nnamespace = 'ns'\n[cluster]\nmembers = {members}\nversion = '{version}'\n{settings}"
    )
}

fn desired_of(file: &str) -> Desired {
    desired(&parse_and_check("orders.toml", file).expect("a good file").stack)
}

/// Draws an edit of several settings, hand edits before it, permissions, an eviction and a kill, and checks the whole
/// history.
fn history(seed: usize, clusters: &[User]) -> Result<(), String> {
    let mut dice = Dice::with(seed);
    let mut user = dice.one_of(clusters).expect("a cluster");
    let mut name = format!("seed {seed}: {} members", user.members);
    if dice.percent(25) {
        user.raise_limit_by_hand();
        name += ", a limit raised by hand";
    }
    if dice.percent(25) {
        user.world.add_variable("BY_HAND");
        name += ", a variable added by hand";
    }
    user.world.let_time_pass(2);
    if dice.percent(30) {
        user.world.state.borrow_mut().ailments.hides_nodes = true;
        name += ", the permissions of the chart";
    }
    let mut groups = SETTINGS.to_vec();
    let mut edit = String::new();
    for _ in 0..2 + dice.below(2) {
        let group = groups.remove(dice.below(groups.len()));
        edit += dice.one_of(group).expect("a setting");
    }
    let version = dice
        .one_of(&[OLD_VERSION, OLD_VERSION, OLD_VERSION, OLD_VERSION, "3.6.17", "3.6.99", "3.7.3"])
        .expect("a version");
    user.step_timeout = dice.one_of(&[60, 300]).expect("a timeout");
    user.edit(version, &edit);
    name += &format!(", {version}, {edit:?}, {} s", user.step_timeout);
    if dice.percent(30) {
        user.eviction = Some((dice.below(4), dice.below(user.members)));
        name += &format!(", eviction {:?}", user.eviction);
    }
    if dice.percent(50) {
        let mut whole = user.clone();
        whole.apply();
        let call = dice.below(whole.world.calls());
        let fault = dice.one_of(&Fault::ALL).expect("a fault");
        user.world.fault(call, fault);
        name += &format!(", {fault:?} at call {call} ({})", whole.world.history()[call]);
    }
    check_history(user, version).map_err(|why| format!("{name}: {why}"))
}

/// Applies the edit. Fails if its plan promises a rollback, a member cannot start, and the run ends without one.
fn check_promise(user: &mut User, version: &str) -> Result<(), String> {
    let template = user.template();
    let is_promised = user.executor == Executor::RollsBack && user.is_rollback_promised();
    let Some(report) = user.apply() else { return Ok(()) };
    let state = user.world.read();
    let cannot_start = |ordinal: usize| {
        let is_held = state.platform_trouble(ordinal).is_some() || state.mount_event(ordinal).is_some();
        is_held || state.has_rejected_flag(ordinal) && state.pods[&ordinal].restarts > 0
    };
    let has_new_version_run = version != OLD_VERSION
        && state.format.started.values().any(|versions| versions.first() != versions.last());
    let is_due = user.has_begun_rollback() || state.pods.keys().copied().any(cannot_start);
    // A slow member keeps its pod, and may still be starting.
    let is_back =
        |ordinal| state.is_ready(ordinal) || user.file.contains(SLOW_START) && !cannot_start(ordinal);
    let is_kept = (0..user.members).all(is_back) && user.template() == template;
    if is_promised && is_due && !has_new_version_run && !is_kept {
        return Err(format!("the promised rollback did not happen: {report:?}"));
    }
    Ok(())
}

fn check_history(mut user: User, version: &str) -> Result<(), String> {
    let pvcs = user.pvcs();
    let is_slow = user.file.contains(SLOW_START);
    let faults =
        [TOO_MUCH_CPU, TOO_MUCH_CPU_FOR_ONE_NODE, MISSING_IMAGE, REJECTED_FLAG, MISSING_SECRET, ".99"];
    let is_only_slow = is_slow && !faults.iter().any(|fault| user.file.contains(fault));
    check_promise(&mut user, version)?;
    user.follow_advice(version)?;
    Goal { members: user.members, ..Goal::default() }.is_sound(&user.world)?;
    if user.pvcs() != pvcs {
        return Err("a PVC was deleted".to_owned());
    }
    if is_only_slow && user.has_begun_rollback() {
        return Err("a slow member was rolled back".to_owned());
    }
    if let Some(versions) = user.world.read().format.started.values().find(|versions| !versions.is_sorted()) {
        return Err(format!("a member started an older version after a newer one: {versions:?}"));
    }
    for ordinal in 0..user.members {
        user.world.delete_pod(ordinal);
        user.world.let_time_pass(if is_slow { 270 } else { 15 });
        if !user.are_all_ready() {
            return Err(format!("the deleted pod of orders-{ordinal} did not come back"));
        }
    }
    Ok(())
}

fn failed_histories(executor: Executor, count: usize) -> Vec<String> {
    let clusters = [1, 2, 3, 3].map(|members| User::with_cluster(members, executor));
    (0..count).filter_map(|seed| history(seed, &clusters).err()).collect()
}

#[test]
fn every_failed_restart_ends_with_healthy_members_and_all_data() {
    nothing_wrong(&failed_histories(Executor::RollsBack, stride("EDITS", 60)));
}

/// Shows that the property can fail.
#[test]
fn failed_restart_without_the_record_leads_to_harmful_advice() {
    let wrong = failed_histories(Executor::Plain, 12);
    assert!(wrong.iter().any(|why| why.contains("the advice deletes something")), "{wrong:#?}");
}

#[test]
fn rollback_restarts_only_the_member_that_is_down() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(0);
    user.edit(OLD_VERSION, TOO_MUCH_CPU_FOR_ONE_NODE);
    let began = user.world.read().now;
    let report = user.apply().expect("a report");

    assert!(matches!(report.outcome, Outcome::Stopped { number: 3, .. }), "{report:?}");
    assert!(user.are_all_ready());
    assert!((180..240).contains(&user.world.read().now.duration_since(began).as_secs()));
    assert_eq!(user.deleted_pods(), ["orders-2", "orders-1", "orders-1"]);
    assert!(format!("{:?}", user.status().remedy).contains("The last run was rolled back"));
    assert!(
        user.plan().plan.warnings[0].message.starts_with("orders-1 could not start with this pod template")
    );
}

#[test]
fn second_bad_edit_after_a_rollback_is_rolled_back_too() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    for edit in [TOO_MUCH_CPU, REJECTED_FLAG, MISSING_IMAGE] {
        user.edit(OLD_VERSION, edit);
        let report = user.apply().expect("a report");
        assert!(user.are_all_ready(), "{edit}: {report:?}");
    }
}

#[test]
fn rollback_waits_for_the_step_timeout_if_an_autoscaler_may_add_a_node() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, &format!("{TOO_MUCH_CPU}[placement]\nautoscaler = true\n"));
    let began = user.world.read().now;
    user.apply();
    assert!(user.are_all_ready());
    assert!(user.world.read().now.duration_since(began).as_secs() >= 600);
}

#[test]
fn plan_announces_a_rollback_only_where_one_is_safe() {
    let announces = |members: usize, version: &str, edit: &str| {
        let mut user = User::with_cluster(members, Executor::RollsBack);
        user.edit(version, edit);
        let Planned { plan: made, desired, mut observed } = user.plan();
        assert!(made.is_applicable(), "{:?}", made.blocked);
        assert!(made.rollback.is_some(), "the plan says nothing about a rollback");
        let is_announced = user.is_rollback_promised();
        // Without the previous stack file, there is nothing to roll back to.
        let Lookup::Found(journal) = &mut observed.live.journal else { panic!("there is no journal") };
        journal.run.as_mut().expect("a run").stack.clear();
        let plain = plan(PlanInputs::new(&desired, &observed, &Intent::default(), user.world.read().now));
        assert_eq!(made.digest != plain.digest, is_announced);
        is_announced
    };
    assert!(announces(3, OLD_VERSION, HARMLESS));
    assert!(announces(3, OLD_VERSION, LARGER_VOLUMES));
    assert!(announces(3, "3.7.3", ""));
    assert!(announces(1, "3.6.17", ""));
    assert!(!announces(1, "3.7.3", ""));
    assert!(!announces(3, OLD_VERSION, "[tls.client]\naccept_plain = true\n"));
}

#[test]
fn resumed_run_is_not_rolled_back() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let stop = Stop::default();
    stop.ask();
    assert_eq!(user.apply_with(&stop).map(|report| report.outcome), Some(Outcome::Interrupted));

    let Some(Report { outcome: Outcome::Stopped { details, .. }, .. }) = user.apply() else {
        panic!("it did not stop")
    };
    assert!(!user.has_begun_rollback());
    assert!(details.last().expect("details").starts_with("help: revert or correct the edit"), "{details:?}");
}

#[test]
fn member_that_starts_the_new_version_during_the_rollback_keeps_that_version() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.at_rollback = |world| {
        world.state.borrow_mut().ailments.has_late_image = true;
        world.let_time_pass(20);
    };
    user.edit("3.6.99", "");
    let report = user.apply().expect("a report");
    assert!(format!("{report:?}").contains("keeps the new pod template"), "{report:?}");

    for ordinal in 0..3 {
        user.world.delete_pod(ordinal);
        user.world.let_time_pass(15);
    }
    let started = user.world.read().format.started.clone();
    assert!(started.values().all(|versions| versions.is_sorted()), "{started:?}");
}

#[test]
fn crash_after_a_change_of_the_image_digest_is_not_rolled_back() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, &format!("{REJECTED_FLAG}[image]\ndigest = 'sha256:{}'\n", "a".repeat(64)));
    let report = user.apply().expect("a report");
    assert!(!user.has_begun_rollback());
    assert!(format!("{report:?}").contains("may have opened the data"), "{report:?}");
}

#[test]
fn failed_fix_for_a_member_that_was_already_down_is_not_blamed_for_the_fault() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.state.borrow_mut().ailments.hungry.insert(1, "64Gi".parse().expect("a quantity"));
    user.world.delete_pod(1);
    user.world.let_time_pass(60);
    user.edit(OLD_VERSION, "[resources]\nlimits = { memory = '32Gi' }\n");
    user.apply().expect("a report");

    let advice = format!("{:?}", user.status().remedy);
    assert!(advice.contains("orders-1 runs out of memory"), "{advice}");
}

#[test]
fn upgrade_that_is_killed_before_its_first_step_is_never_reverted_to_the_older_version() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.step_timeout = 60;
    user.edit("3.6.17", TOO_MUCH_CPU_FOR_ONE_NODE);
    for call in 0..4 {
        let killed = user.clone();
        killed.world.fault(call, Fault::CrashAfter);
        assert_eq!(check_history(killed, "3.6.17"), Ok(()), "killed after call {call}");
    }
}

/// Applies an edit that is rolled back, and returns the last lines of the run.
fn roll_back(user: &mut User, settings: &str) -> Vec<String> {
    user.edit(OLD_VERSION, settings);
    let report = user.apply().expect("a report");
    assert!(user.has_begun_rollback() && user.are_all_ready(), "{report:?}");
    assert_eq!(user.world.violations(), [""; 0]);
    let Outcome::Stopped { details, .. } = report.outcome else { panic!("{report:?}") };
    details
}

#[test]
fn members_that_were_ready_once_and_keep_crashing_are_rolled_back() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(0);
    let template = user.template();
    roll_back(&mut user, CRASHES_ONCE_READY);
    assert_eq!(user.template(), template);
    assert!(!user.deleted_pods().contains(&"orders-0".to_owned()), "{:?}", user.deleted_pods());
    user.world.let_time_pass(30);
    assert!(user.world.read().pods.values().all(|pod| pod.restarts == 0));
}

#[test]
fn no_member_is_stopped_while_a_restarted_one_keeps_crashing_even_without_a_rollback() {
    let mut user = User::with_cluster(5, Executor::Plain);
    user.world.let_lead(0);
    user.edit(OLD_VERSION, CRASHES_ONCE_READY);
    let report = user.apply().expect("a report");
    assert!(matches!(report.outcome, Outcome::Stopped { .. }), "{report:?}");
    assert!(user.deleted_pods().len() <= 2, "{:?}", user.deleted_pods());
}

#[test]
fn rollback_recreates_a_pod_that_was_evicted_during_the_run_and_counts_the_voters() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(1);
    user.eviction = Some((2, 0));
    let details = roll_back(&mut user, TOO_MUCH_CPU);
    assert_eq!(
        details[details.len() - 2..],
        [
            "rolled back: orders-0 and orders-2 are healthy again, with the previous pod template",
            "cluster: 3 of 3 voters up, quorum 2: serving"
        ]
    );
}

fn backups_to(bucket: &str) -> String {
    format!("[backup]\nbucket = 's3://{bucket}'\nschedule = '0 * * * *'\nimage = 'tool'\nsecret = 'keys'\n")
}

#[test]
fn rollback_restores_the_backups_and_the_guard_and_records_the_previous_file() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, &format!("{}{GUARD}", backups_to("old")));
    assert_eq!(user.apply().map(|report| report.outcome), Some(Outcome::Completed));
    let (file, objects) = (user.file.clone(), user.objects());

    let details = roll_back(&mut user, &format!("{}{GUARD}{TOO_MUCH_CPU}", backups_to("new")));
    assert_eq!(user.objects(), objects);
    assert_eq!(user.without_file().file, file);
    assert!(user.without_file().plan().plan.is_empty());
    assert_eq!(user.why_guard_stands_down(), None);
    assert!(details.iter().any(|line| line.contains("the new `[backup]` settings")), "{details:?}");
}

#[test]
fn rollback_deletes_the_objects_that_only_the_edit_asks_for() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    let objects = user.objects();
    roll_back(&mut user, &format!("{}{GUARD}{TOO_MUCH_CPU}", backups_to("new")));
    assert_eq!(user.objects(), objects);
    assert!(user.without_file().plan().plan.is_empty());
}

#[test]
fn volumes_stay_grown_and_the_journal_records_their_size() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, GUARD);
    user.apply();
    let template = user.template();
    let details = roll_back(&mut user, &format!("{GUARD}{LARGER_VOLUMES}{TOO_MUCH_CPU}"));

    assert_eq!(user.template(), template);
    let remains = "still applied: `storage.size` is 16Gi, because a volume can never shrink".to_owned();
    assert!(details.contains(&remains), "{details:?}");
    assert!(format!("{:?}", user.status().remedy).contains("Keep `storage.size`"));
    assert!(format!("{:?}", user.without_file().status().remedy).contains("Keep `storage.size`"));
    let plan = user.without_file().plan().plan;
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    assert_eq!(user.why_guard_stands_down(), None);
}

#[test]
fn plan_that_revokes_a_certificate_promises_no_rollback() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, "[[tls.users]]\nname = 'api'\n");
    user.apply();
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let sentence = user.plan().plan.rollback.expect("a sentence").describe();
    assert!(sentence.ends_with("that would undo the revocation of a certificate"), "{sentence}");
    user.apply();
    assert!(!user.has_begun_rollback());
    assert!(user.template()["metadata"]["annotations"]["etcdctl-stack/revocations"].is_string());
}

#[test]
fn plan_promises_no_rollback_without_access_to_revisions() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let Planned { desired, mut observed, .. } = user.plan();
    observed.live.revisions = Lookup::Failed("forbidden".into());
    let made = plan(PlanInputs::new(&desired, &observed, &Intent::default(), user.world.read().now));
    let sentence = made.rollback.expect("a sentence").describe();
    assert!(sentence.ends_with("ControllerRevision of the StatefulSet cannot be read"), "{sentence}");
}

#[test]
fn promise_covers_the_restarts_but_not_the_members_that_join_afterwards() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    let template = user.template();
    user.file = stack_file(5, OLD_VERSION, TOO_MUCH_CPU);
    user.world.desired = desired_of(&user.file);
    let sentence = user.plan().plan.rollback.expect("a sentence").describe();
    assert!(
        sentence.ends_with("rolled back, unless the run has begun to add or remove members"),
        "{sentence}"
    );
    user.apply();
    assert!(user.are_all_ready());
    assert_eq!(user.template(), template);
    assert!(user.without_file().plan().plan.is_empty());
}

#[test]
fn reverted_file_restores_the_quorum_without_access_to_nodes() {
    for edit in [REJECTED_FLAG, MISSING_SECRET] {
        let mut user = User::with_cluster(2, Executor::Plain);
        user.world.state.borrow_mut().ailments.hides_nodes = true;
        user.step_timeout = 60;
        user.edit(OLD_VERSION, edit);
        user.apply();
        assert!(!user.are_all_ready());
        user.edit(OLD_VERSION, "");
        assert_eq!(user.apply().map(|report| report.outcome), Some(Outcome::Completed), "{edit}");
    }
}

#[test]
fn advice_finishes_a_rollback_that_is_killed_at_any_call() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.step_timeout = 60;
    user.eviction = Some((2, 0));
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let mut whole = user.clone();
    whole.apply();
    let last_of_run =
        whole.world.history().iter().position(|call| call.starts_with("delete")).expect("a call");
    for call in last_of_run..whole.world.calls() {
        let killed = user.clone();
        killed.world.fault(call, Fault::CrashAfter);
        assert_eq!(
            check_history(killed, OLD_VERSION),
            Ok(()),
            "killed after {}",
            whole.world.history()[call]
        );
    }
}

#[test]
fn resumed_run_stops_no_member_while_one_that_the_first_run_restarted_keeps_crashing() {
    let mut user = User::with_cluster(5, Executor::RollsBack);
    user.world.let_lead(0);
    user.edit(OLD_VERSION, CRASHES_ONCE_READY);
    let mut whole = user.clone();
    whole.apply();
    let first_deletion = whole.world.history().iter().position(|call| call.starts_with("delete Pod"));
    user.world.fault(first_deletion.expect("a deletion"), Fault::CrashAfter);
    assert!(user.apply().is_none());

    let is_between_crashes =
        |user: &User| user.are_all_ready() && user.world.read().pods.values().any(|pod| pod.restarts > 0);
    for _ in 0..120 {
        if !is_between_crashes(&user) {
            user.world.let_time_pass(1);
        }
    }
    assert!(is_between_crashes(&user));
    let report = user.apply().expect("a report");
    assert!(matches!(report.outcome, Outcome::Stopped { .. }), "{report:?}");
    assert_eq!(user.deleted_pods(), ["orders-4"]);
}

#[test]
fn rollback_keeps_the_pod_whose_pvc_is_terminating_and_recreates_the_other() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(1);
    user.eviction = Some((2, 0));
    user.at_rollback = |world| world.state.borrow_mut().claims.get_mut(&0).expect("a PVC").terminating = true;
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let report = format!("{:?}", user.apply().expect("a report"));

    assert!(report.contains("restarting `orders-0` could lose its data"), "{report}");
    assert!(user.world.read().is_ready(2), "{report}");
    assert_eq!(user.deleted_pods(), ["orders-2", "orders-2"]);
    assert!(format!("{:?}", user.events.last()).contains("the edit may not be the cause"));
}
