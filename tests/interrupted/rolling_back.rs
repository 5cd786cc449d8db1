//! Tests edits of the pod template with which a member cannot start, or only starts slowly. The run may be killed at any
//! call, including those of its rollback. The user then follows the advice of `status`.

mod migrating;
mod scenarios;
mod user;

use user::{Executor, User};

use crate::{
    drive::{Goal, nothing_wrong, stride},
    histories::dice::Dice,
    simulator::Fault,
};

const OLD_VERSION: &str = "3.6.16";

const TOO_MUCH_CPU: &str = "[resources]\nrequests = { cpu = '64' }\n";
const TOO_MUCH_CPU_FOR_ONE_NODE: &str = "[resources]\nrequests = { cpu = '32' }\n";
const MISSING_IMAGE: &str = "[image]\nrepository = 'missing.invalid/etcd'\n";
const REJECTED_FLAG: &str = "[etcd.extra_args]\ncipher-suites = 'unknown'\n";
const SLOW_START: &str = "[etcd.extra_env]\nSLOW_START = '250'\n";
/// The delay that `SLOW_START` sets.
const SLOW_START_SECONDS: u64 = 250;
const HARMLESS: &str = "[etcd]\nlog_level = 'warn'\n";
const CRASHES_ONCE_READY: &str = "[etcd.extra_env]\nCRASH_AFTER = '2'\n";
const MISSING_SECRET: &str = "[pod]\nextra_volumes = [{ name = 'x', secret = { secretName = 'nope' } }]\n\
                              extra_volume_mounts = [{ name = 'x', mountPath = '/x' }]\n";
const LARGER_VOLUMES: &str = "[storage]\nsize = '16Gi'\n";

/// The settings to draw from. An edit has at most one from each group.
const SETTINGS: [&[&str]; 7] = [
    &[TOO_MUCH_CPU, TOO_MUCH_CPU_FOR_ONE_NODE, "[resources]\nlimits = { memory = '20Gi' }\n"],
    &[MISSING_IMAGE, "[image]\nrepository = 'mirror.example/etcd'\n"],
    &[REJECTED_FLAG, "[etcd.extra_args]\nmax-txn-ops = '256'\n"],
    &[SLOW_START, CRASHES_ONCE_READY, "[etcd.extra_env]\nGOGC = '80'\n"],
    &[MISSING_SECRET],
    &[LARGER_VOLUMES],
    &[HARMLESS],
];

/// The result of one edit.
struct History {
    /// What was drawn.
    name: String,
    promise: Promise,
    /// Whether following the advice has led to a sound cluster.
    advice: Result<(), String>,
}

impl History {
    /// Applies the user's edit, and then follows the advice.
    fn play(mut user: User, version: &str) -> Self {
        let pvcs = user.pvcs();
        let promise = apply_and_check_promise(&mut user, version);
        History { name: String::new(), promise, advice: check_advice(user, version, &pvcs) }
    }

    fn problems(&self) -> impl Iterator<Item = String> {
        let broken = match &self.promise {
            Promise::Broken(report) => Some(format!("the promised rollback did not happen: {report}")),
            Promise::NotDue | Promise::Kept => None,
        };
        broken.into_iter().chain(self.advice.clone().err()).map(|why| format!("{}: {why}", self.name))
    }
}

/// Draws an edit of several settings, hand edits before it, permissions, an eviction and a kill, and checks the whole
/// history.
fn history(seed: usize, clusters: &[User]) -> History {
    let mut dice = Dice::with(seed);
    let mut user = dice.one_of(clusters).expect("a cluster");
    let mut name = format!("seed {seed}: {} members", user.members);
    if dice.percent(25) {
        user.set_resource_by_hand("limits", "memory", "24Gi");
        name += ", a limit raised by hand";
    }
    if dice.percent(25) {
        user.world.add_variable("BY_HAND");
        name += ", a variable added by hand";
    }
    user.world.let_time_pass(2);
    if dice.percent(30) {
        user.world.state.borrow_mut().problems.hides_nodes = true;
        name += ", the permissions of the chart";
    }
    if dice.percent(20) {
        user.world.state.borrow_mut().problems.hides_events = true;
        name += ", no permission to list Events";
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
    History { name, ..History::play(user, version) }
}

/// What became of a plan's promise to roll back.
#[derive(Clone, Debug, PartialEq)]
enum Promise {
    /// There was no promise, the run was killed, or all members could start.
    NotDue,
    Kept,
    /// Holds the run's report.
    Broken(String),
}

/// Applies the edit, and checks that the run rolls back if its plan says so and a member cannot start.
fn apply_and_check_promise(user: &mut User, version: &str) -> Promise {
    let template = user.template();
    let is_promised = user.is_rollback_promised();
    let Some(report) = user.apply() else { return Promise::NotDue };
    let state = user.world.read();
    let cannot_start = |ordinal: usize| {
        let is_held = state.platform_problem(ordinal).is_some() || state.mount_event(ordinal).is_some();
        let crashes = state.has_rejected_flag(ordinal) || user.file.contains(CRASHES_ONCE_READY);
        is_held || crashes && state.pods[&ordinal].restarts > 0
    };
    let has_new_version_run = version != OLD_VERSION
        && state.format.started.values().any(|versions| versions.first() != versions.last());
    let is_due = user.has_begun_rollback() || state.pods.keys().copied().any(cannot_start);
    if !is_promised || !is_due || has_new_version_run {
        return Promise::NotDue;
    }
    // A slow member keeps its pod, and may still be starting.
    let is_back =
        |ordinal| state.is_ready(ordinal) || user.file.contains(SLOW_START) && !cannot_start(ordinal);
    if (0..user.members).all(is_back) && user.template() == template {
        Promise::Kept
    } else {
        Promise::Broken(format!("{report:?}"))
    }
}

/// Applies the edit, follows the advice, and returns the first thing that is wrong.
fn check_history(user: User, version: &str) -> Result<(), String> {
    History::play(user, version).problems().next().map_or(Ok(()), Err)
}

/// Follows the advice after a run. `pvcs` are the UIDs of the PVCs before the run.
fn check_advice(mut user: User, version: &str, pvcs: &[String]) -> Result<(), String> {
    let is_slow = user.file.contains(SLOW_START);
    let faults =
        [TOO_MUCH_CPU, TOO_MUCH_CPU_FOR_ONE_NODE, MISSING_IMAGE, REJECTED_FLAG, MISSING_SECRET, ".99"];
    let is_only_slow = is_slow && !faults.iter().any(|fault| user.file.contains(fault));
    user.follow_advice(version)?;
    Goal { members: user.members, ..Goal::default() }.is_sound(&user.world)?;
    if user.pvcs() != pvcs {
        return Err("a PVC was deleted".to_owned());
    }
    // A member that has not answered by the timeout, while the others do, counts as unable to start.
    let outlasts_timeout = user.step_timeout < SLOW_START_SECONDS && user.members > 1;
    if is_only_slow && !outlasts_timeout && user.has_begun_rollback() {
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

fn histories(executor: Executor, count: usize) -> Vec<History> {
    let clusters = [1, 2, 3, 3].map(|members| User::with_cluster(members, executor));
    (0..count).map(|seed| history(seed, &clusters)).collect()
}

#[test]
fn every_failed_restart_ends_with_healthy_members_and_all_data() {
    let histories = histories(Executor::RollsBack, stride("EDITS", 60));
    nothing_wrong(&Vec::from_iter(histories.iter().flat_map(History::problems)));
    // A tool that blocked every edit, or promised nothing, would have no problems either.
    let kept = histories.iter().filter(|history| history.promise == Promise::Kept).count();
    assert!(kept * 5 >= histories.len(), "only {kept} of {} runs were rolled back", histories.len());
}

/// Shows that both halves of the property can fail.
#[test]
fn executor_without_a_rollback_breaks_the_promise_and_leads_to_harmful_advice() {
    let wrong = Vec::from_iter(histories(Executor::Plain, 12).iter().flat_map(History::problems));
    for problem in ["the promised rollback did not happen", "the advice deletes something"] {
        assert!(wrong.iter().any(|why| why.contains(problem)), "{problem}: {wrong:#?}");
    }
}
