//! Tests each guard repair under three kinds of interruption: a fault at each call, a user who takes over
//! at each step, and a second guard that alternates with the first.

use etcdctl_stack::{
    engine::guard::Ended,
    plan::{Intent, adjust_to_live},
    value::repair::Repair,
};

use super::{FIVE, Guard, MEMORY, delete_node, goal, guarded, journal, later, proofs};
use crate::{
    drive::{Goal, fault_stride, nothing_wrong},
    incidents::Incident,
    simulator::{Fault, Simulator},
};

/// A world that needs a repair, and how many members it has after that.
struct Case {
    name: &'static str,
    repair: Repair,
    world: Simulator,
    members: usize,
}

const SIZES: &str = "sizes = [3, 5]";

fn case(
    name: &'static str,
    repair: Repair,
    sections: &str,
    members: usize,
    harm: impl Fn(&Simulator),
) -> Case {
    let named = match repair {
        Repair::Sizes => SIZES.to_owned(),
        Repair::Replicas if sections.contains(MEMORY) => "repairs = [\"replicas\", \"lost-pod\"]".to_owned(),
        _ => format!("repairs = [\"{repair}\"]"),
    };
    let world = guarded(sections, &format!("{named}\nwait = \"20s\""));
    harm(&world);
    world.begin();
    Case { name, repair, world, members }
}

fn scaled(world: &Simulator, sizes: &[usize]) {
    let (last, earlier) = sizes.split_last().expect("a size");
    for size in earlier {
        world.scale(*size);
        Guard::default().mends(world, *size).expect("the size");
        later(world, 2);
    }
    world.scale(*last);
}

fn of_members() -> Vec<Case> {
    vec![
        case("a follower's pod", Repair::LostPod, MEMORY, 3, |world| world.lose_pod(2)),
        case("the leader's pod", Repair::LostPod, MEMORY, 3, |world| {
            world.lose_pod(world.leader().expect("a leader"))
        }),
        case("two pods of five", Repair::LostPod, &format!("{MEMORY}{FIVE}"), 5, |world| {
            world.lose_pod(1);
            world.lose_pod(3);
        }),
        case("a wiped volume", Repair::LostVolume, "", 3, |world| world.wipe(1)),
        case("a new claim", Repair::LostVolume, "", 3, |world| world.replace_pvc(2)),
        case("a deleted node", Repair::LostNode, "", 3, |world| delete_node(world, 1)),
    ]
}

fn of_the_cluster() -> Vec<Case> {
    vec![
        case("leaves that are due", Repair::Certificates, "", 3, |world| later(world, 24 * 350)),
        case("free pages", Repair::Space, "", 3, |world| Incident::Bloated.befalls(world)),
        case("old values", Repair::History, "", 3, |world| {
            Incident::Full.befalls(world);
            world.by_hand(|state| state.problems.history = state.problems.size.1 / 2);
        }),
        case("scaled to 1", Repair::Replicas, "", 3, |world| world.scale(1)),
        case("scaled to 4", Repair::Replicas, "", 3, |world| world.scale(4)),
        case("scaled to 2 in memory", Repair::Replicas, MEMORY, 3, |world| world.scale(2)),
    ]
}

fn of_sizes() -> Vec<Case> {
    vec![
        case("3 to 5", Repair::Sizes, "", 5, |world| scaled(world, &[5])),
        case("5 to 3", Repair::Sizes, "", 3, |world| scaled(world, &[5, 3])),
        case("3 to 5 on old claims", Repair::Sizes, "", 5, |world| scaled(world, &[5, 3, 5])),
        case("3 to 5 in memory", Repair::Sizes, MEMORY, 5, |world| scaled(world, &[5])),
        case("5 to 3 in memory", Repair::Sizes, MEMORY, 3, |world| scaled(world, &[5, 3])),
    ]
}

/// What shows that a repair was made once: how many members have left, and what counts against a limit.
fn traces(world: &Simulator) -> (usize, usize) {
    (world.read().furthest().expect("a log").removed.len(), journal(world).guard.counted.len())
}

impl Case {
    /// Repairs a copy of the world without injecting a fault.
    fn undisturbed(&self) -> Result<Simulator, String> {
        let whole = self.world.clone();
        Guard::default().mends(&whole, self.members)?;
        match proofs(&whole, self.repair).is_empty() || !whole.read().alarms.is_empty() {
            true => Err(format!("no proof in the journal, or an alarm; calls {:?}", whole.history())),
            false => Ok(whole),
        }
    }

    fn is_repaired_once(&self, world: &Simulator, whole: &Simulator) -> Result<(), String> {
        let is_stopped = !journal(world).guard.breakers.is_empty();
        match traces(world) != traces(whole) || is_stopped || proofs(world, self.repair).is_empty() {
            true => Err(format!(
                "{:?} instead of {:?}; calls {:?}",
                traces(world),
                traces(whole),
                world.history()
            )),
            false => Ok(()),
        }
    }

    fn with_every_fault(&self, whole: &Simulator) -> Vec<Result<(), String>> {
        let all = (0..whole.calls()).flat_map(|call| Fault::ALL.map(|fault| (call, fault)));
        let one = |(call, fault)| {
            let world = self.world.clone();
            world.fault(call, fault);
            let mended = Guard::default().mends(&world, self.members);
            let outcome = mended.and_then(|()| self.is_repaired_once(&world, whole));
            outcome.map_err(|why| format!("{fault:?} at call {call}: {why}"))
        };
        all.step_by(fault_stride(23)).map(one).collect()
    }

    /// The world after a guard was asked for the lock in this step of its longest run.
    fn yielded_at(&self, step: usize) -> Option<Simulator> {
        let (world, mut guard) = (self.world.clone(), Guard::default());
        world.let_time_pass(2);
        for _ in 0..150 {
            guard.asked_at = Some(step);
            let is_calm = guard.round(&world);
            if is_calm || guard.ended.last() == Some(&Some(Ended::Yielded)) {
                return (!is_calm).then_some(world);
            }
        }
        panic!("{}: it never comes to rest; {}", self.name, guard.story(&world))
    }

    fn with_a_person_at_every_step(&self) -> Vec<Result<(), String>> {
        let one = |(step, mut world): (usize, Simulator)| {
            if !world.is_sealed() {
                return Err(format!("the bootstrap list is open after step {step}"));
            }
            world.desired = adjust_to_live(&world.desired, &world.observed(&Intent::default()).live);
            let person = Goal { data_loss: true, ends_blocked: Some("nothing"), ..goal(self.members) };
            person.reached_from(&world).map_err(|why| format!("a person after step {step}: {why}"))?;
            world.begin();
            let mut guard = Guard::default();
            guard.mends(&world, self.members).map_err(|why| format!("after a person at step {step}: {why}"))
        };
        (1..).map_while(|step| Some((step, self.yielded_at(step)?))).map(one).collect()
    }

    /// Two guards take turns, and each stops after one step.
    fn with_two_guards(&self, whole: &Simulator) -> Result<(), String> {
        let (world, mut guards) = (self.world.clone(), [Guard::default(), Guard::default()]);
        world.let_time_pass(2);
        for turn in 0..40 {
            guards[turn % 2].asked_at = Some(2);
            guards[turn % 2].round(&world);
        }
        guards[0].asked_at = None;
        let mended = guards[0].mends(&world, self.members);
        mended.and_then(|()| self.is_repaired_once(&world, whole)).map_err(|why| format!("two guards: {why}"))
    }
}

fn all(cases: Vec<Case>) {
    let mut wrong = Vec::new();
    for case in cases {
        let outcomes = match case.undisturbed() {
            Ok(whole) => {
                let (faults, people) = (case.with_every_fault(&whole), case.with_a_person_at_every_step());
                println!("guard, {}: {} faults, a person at {} steps", case.name, faults.len(), people.len());
                [faults, people, vec![case.with_two_guards(&whole)]].concat()
            }
            Err(why) => vec![Err(why)],
        };
        let errors = outcomes.into_iter().filter_map(Result::err);
        wrong.extend(errors.take(2).map(|why| format!("{}: {why}", case.name)));
    }
    nothing_wrong(&wrong);
}

#[test]
fn interrupted_guard_replaces_a_lost_member_exactly_once() {
    all(of_members());
}

#[test]
fn interrupted_guard_makes_each_cluster_wide_repair_only_once() {
    all(of_the_cluster());
}

#[test]
fn interrupted_guard_resizes_the_cluster_to_match_the_replicas() {
    all(of_sizes());
}
