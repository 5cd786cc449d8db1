//! Tests edits of the pod template with which a member cannot start, or only starts slowly. The run may be killed at any
//! call, including those of its rollback. The user then follows the advice of `status`.

use std::time::Duration;

use etcdctl_stack::{
    desired::{Desired, desired},
    engine::{
        execute::{Options, Stop, execute},
        observe::Planned,
        rollback,
    },
    plan::{Intent, PlanInputs, Remedy, plan, settle},
    report::{
        Event, Outcome, Report,
        status::{self, ClusterStatus, Next, State},
    },
    stack::parse_and_check,
    world::observed::Lookup,
};
use futures::FutureExt;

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
        };
        assert_eq!(user.apply().map(|report| report.outcome), Some(Outcome::Completed));
        user.world.let_time_pass(60);
        user.world.begin();
        user.world.state.borrow_mut().rules.downtime = members == 1;
        user
    }

    fn edit(&mut self, version: &str, settings: &str) {
        self.file = stack_file(self.members, version, settings);
        self.world.desired = desired_of(&self.file);
    }

    fn plan_for(&self, desired: &Desired) -> Planned {
        let world = Simulator { desired: desired.clone(), ..self.world.clone() };
        let observed = world.observed(&Intent::default());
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
        let mut listen = |event| {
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
                (Some(Remedy::ByHand { what }), _) if what.contains("Keep `cluster.version`") => {
                    self.edit(version, "");
                    self.apply();
                }
                (Some(Remedy::ByHand { what }), _) if what.contains("revert") => {
                    self.edit(OLD_VERSION, "");
                    self.apply();
                }
                (Some(Remedy::Apply { .. }), _) | (None, Some(Next::ApplyAgain)) => drop(self.apply()),
                _ => return Err(format!("the advice cannot be followed: {advice}")),
            }
            followed.push(advice);
        }
        Err(format!("the advice does not end: {followed:#?}"))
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

/// Draws an edit, a timeout and the moment of a kill, and checks the whole history.
fn history(seed: usize, clusters: &[User]) -> Result<(), String> {
    let mut dice = Dice::with(seed);
    let mut user = dice.one_of(clusters).expect("a cluster");
    let edits = [TOO_MUCH_CPU, TOO_MUCH_CPU_FOR_ONE_NODE, MISSING_IMAGE, REJECTED_FLAG, SLOW_START, HARMLESS];
    let edit = dice.one_of(&edits).expect("an edit");
    let version = dice
        .one_of(&[OLD_VERSION, OLD_VERSION, OLD_VERSION, "3.6.17", "3.6.99", "3.7.3"])
        .expect("a version");
    user.step_timeout = dice.one_of(&[60, 300]).expect("a timeout");
    user.edit(version, edit);
    let mut name = format!("seed {seed}: {} members, {version}, {edit:?}", user.members);
    if dice.percent(75) {
        let mut whole = user.clone();
        whole.apply();
        let call = dice.below(whole.world.calls());
        let fault = dice.one_of(&Fault::ALL).expect("a fault");
        user.world.fault(call, fault);
        name += &format!(", {fault:?} at call {call} ({})", whole.world.history()[call]);
    }
    let is_only_slow = edit == SLOW_START && !version.ends_with(".99");
    check_history(user, version, is_only_slow).map_err(|why| format!("{name}: {why}"))
}

fn check_history(mut user: User, version: &str, is_only_slow: bool) -> Result<(), String> {
    let pvcs = user.pvcs();
    user.apply();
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
        user.world.let_time_pass(if is_only_slow { 270 } else { 15 });
        if !user.are_all_ready() {
            return Err(format!("the deleted pod of orders-{ordinal} did not come back"));
        }
    }
    Ok(())
}

fn failed_histories(executor: Executor, count: usize) -> Vec<String> {
    let clusters = [1, 3, 3].map(|members| User::with_cluster(members, executor));
    (0..count).filter_map(|seed| history(seed, &clusters).err()).collect()
}

#[test]
fn every_failed_restart_ends_with_healthy_members_and_all_data() {
    nothing_wrong(&failed_histories(Executor::RollsBack, stride("EDITS", 40)));
}

/// Shows that the property can fail.
#[test]
fn failed_restart_without_the_record_leads_to_harmful_advice() {
    let wrong = failed_histories(Executor::Plain, 6);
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
    let deletions = user.world.history().into_iter().filter(|call| call.starts_with("delete"));
    let deleted = Vec::from_iter(deletions.map(|call| call.rsplit('/').next().expect("a name").to_owned()));
    assert_eq!(deleted, ["orders-2", "orders-1", "orders-1"]);
    assert_eq!(user.status().next, Some(Next::Plan));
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
        let is_announced = made.rollback.is_some();
        // Without the previous stack file, there is nothing to roll back to.
        let Lookup::Found(journal) = &mut observed.live.journal else { panic!("there is no journal") };
        journal.run.as_mut().expect("a run").stack.clear();
        let plain = plan(PlanInputs::new(&desired, &observed, &Intent::default(), user.world.read().now));
        assert_eq!(made.digest != plain.digest, is_announced);
        is_announced
    };
    assert!(announces(3, OLD_VERSION, HARMLESS));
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
        assert_eq!(check_history(killed, "3.6.17", false), Ok(()), "killed after call {call}");
    }
}
