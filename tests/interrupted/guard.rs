//! The harness for the guard tests in the submodules. It runs the guard's real decision and repair code
//! against the simulator. The lock, the mandate (the ConfigMap that records the approved settings) and
//! Events are tested on a real Kubernetes cluster.

use etcdctl_stack::{
    desired::{Desired, desired},
    engine::{
        execute::StopSignal,
        guard::{Ended, carry_out},
    },
    plan::{
        Intent, adjust_to_live,
        guard::{Decision, Notice, Reason, Waits, decide},
        predict,
    },
    report::Event,
    stack::parse_and_check,
    value::{quantity::Quantity, repair::Repair},
    world::observed::{Fetched, Journal, Observed, Volume, guard::Pause},
};
use futures::FutureExt;
use jiff::SignedDuration;
use serde_json::json;

use crate::{
    drive::{goal, in_shared_directory},
    simulator::Simulator,
};

mod all_pods;
mod chaos;
mod evidence;
mod interrupting;
mod limits;
mod scaling;

const MEMORY: &str = "[storage]\nkind = \"memory\"\n";
const FIVE: &str = "[cluster]\nmembers = 5\n";

/// A stack with these sections, and these lines under `[guard]`.
fn stack(sections: &str, guard: &str) -> Desired {
    let text = format!(
        "[stack]\nname = \"orders\"\nnamespace = \"ns\"\n{sections}\
         [backup]\nbucket = \"s3://backups\"\n[guard]\nimage = \"tool\"\n{guard}\n"
    );
    let text = if sections.contains("members") || guard.contains("sizes") {
        text
    } else {
        format!("{text}[cluster]\nmembers = 3\n")
    };
    desired(&parse_and_check("orders.toml", &text).unwrap_or_else(|findings| panic!("{findings:?}")).stack)
}

/// The same, bootstrapped and idle. With `lost-volume`, the stack uses the shared directory, because only there does a
/// wiped volume count as lost.
fn guarded(sections: &str, guard: &str) -> Simulator {
    let new = if guard.contains("lost-volume") { in_shared_directory } else { Simulator::new };
    let world = new(stack(sections, guard));
    goal(world.desired.stack.members.into()).reached_from(&world).expect("a cluster");
    world.begin();
    world
}

fn journal(world: &Simulator) -> Journal {
    world.read().journal.clone().expect("a journal")
}

/// The proofs in the journal for this repair, the oldest first.
fn proofs(world: &Simulator, repair: Repair) -> Vec<String> {
    let Journal { history, run, .. } = journal(world);
    let all = history.into_iter().map(|run| run.repairs).chain(run.map(|run| run.resolved_intent.repairs));
    all.filter_map(|mut repairs| repairs.remove(&repair)).collect()
}

/// Moves the clock, for what takes longer than a test can count seconds.
fn later(world: &Simulator, hours: i64) {
    world.by_hand(|state| state.now += SignedDuration::from_hours(hours));
}

/// The node of a member is deleted, with its volume.
fn delete_node(world: &Simulator, ordinal: usize) {
    world.by_hand(|state| {
        state.pods.remove(&ordinal);
        state.problems.stranded.insert(state.pvcs[&ordinal].uid.clone());
    });
}

type Deed = fn(&Simulator);

#[derive(Clone, Default)]
struct Guard {
    waits: Waits,
    notices: Vec<Notice>,
    /// How each of its tasks has ended; `None` if it died.
    ended: Vec<Option<Ended>>,
    pause: Option<Pause>,
    /// The step of its next run during which a person asks for the lock.
    asked_at: Option<usize>,
    /// What someone does, and after how many more reports of its runs: one for each start, wait and end of a step.
    meanwhile: Option<(usize, Deed)>,
    /// What it cannot see.
    blind: Option<fn(&mut Observed)>,
}

impl Guard {
    fn decides(&mut self, world: &Simulator) -> (Desired, Decision) {
        let mut observed = world.observed(&Intent::default());
        (observed.live.volumes, observed.live.pause) = (Fetched::Found(volumes(world)), self.pause.clone());
        observed.live.rights.clear();
        self.blind.into_iter().for_each(|blind| blind(&mut observed));
        let desired = adjust_to_live(&world.desired, &observed.live);
        observed.dry_runs = predict(&desired, &observed.live, &Intent::default());
        let decision = decide(&desired, &observed, &mut self.waits, world.read().now);
        let new: Vec<Notice> =
            decision.notices.iter().filter(|one| !self.notices.contains(one)).cloned().collect();
        self.notices.extend(new);
        (desired, decision)
    }

    /// Looks once, does what is due, and lets a moment pass. Returns whether all is well.
    fn round(&mut self, world: &Simulator) -> bool {
        world.write_a_key();
        let (desired, decision) = self.decides(world);
        if let Some(task) = &decision.task {
            let (stop, asked_at) = (StopSignal::default(), self.asked_at.take());
            let mut events = |event| {
                if matches!(event, Event::StepStart { number, .. } if Some(number) == asked_at) {
                    stop.ask();
                }
                match self.meanwhile.take() {
                    Some((0, act)) => act(world),
                    other => self.meanwhile = other.map(|(reports, act)| (reports - 1, act)),
                }
            };
            world.state.borrow_mut().rules.by_guard = true;
            let run = carry_out(task, &desired.names, world, "etcdctl-stack-guard@pod", &stop, &mut events);
            let ended = run.now_or_never();
            world.state.borrow_mut().rules.by_guard = false;
            self.waits = if ended.is_some() { self.waits.clone() } else { Waits::default() };
            self.ended.push(ended);
        }
        world.let_time_pass(if decision.task.is_some() { 1 } else { 10 });
        decision.is_calm && decision.task.is_none()
    }

    /// Works for so many minutes.
    fn watches(&mut self, world: &Simulator, minutes: i64) -> &mut Self {
        let end = world.read().now + SignedDuration::from_mins(minutes);
        while world.read().now < end {
            self.round(world);
        }
        self
    }

    /// Works until all is well with so many members.
    fn mends(&mut self, world: &Simulator, members: usize) -> Result<(), String> {
        world.let_time_pass(2);
        let outcome = match (0..150).any(|_| self.round(world)) {
            true => goal(members).is_sound(world),
            false => Err("it never comes to rest".to_owned()),
        };
        let unfinished = journal(world).unfinished().map(|_| "a run is unfinished".to_owned());
        let wrong = outcome.err().or(unfinished);
        wrong.map_or(Ok(()), |why| Err(format!("{why}; {}", self.story(world))))
    }

    fn story(&self, world: &Simulator) -> String {
        let notices: Vec<String> = self.notices.iter().map(|notice| notice.message.text()).collect();
        format!("told {notices:?}; ended {:?}; calls {:?}", self.ended, world.history())
    }

    /// Fails unless it has told this.
    #[track_caller]
    fn says(&self, reason: Reason, words: &str) {
        let is_it = |notice: &Notice| notice.reason == reason && notice.message.text().contains(words);
        assert!(self.notices.iter().any(is_it), "no {reason} says `{words}`: {:#?}", self.notices);
    }

    /// Fails if anything was written since the world began to count.
    #[track_caller]
    fn has_only_reported(&self, world: &Simulator, reason: Reason, words: &str) {
        assert_eq!(world.calls(), 0, "{}", self.story(world));
        self.says(reason, words);
    }
}

/// Checks that a guard that watches for so many minutes changes nothing, and gives this reason for not repairing.
#[track_caller]
fn repair_stays_blocked(world: &Simulator, minutes: i64, words: &str) {
    Guard::default().watches(world, minutes).has_only_reported(world, Reason::RepairBlocked, words);
}

/// For each moment of the guard's work on this world: the world and the guard after the round in which
/// `act` was done at that moment.
fn at_every_moment(world: &Simulator, act: fn(&Simulator)) -> Vec<(Simulator, Guard)> {
    let one = |moment| {
        let (world, mut guard) =
            (world.clone(), Guard { meanwhile: Some((moment, act)), ..Guard::default() });
        world.let_time_pass(2);
        (0..150).find(|_| guard.round(&world) || guard.meanwhile.is_none()).expect("it comes to rest");
        guard.meanwhile.is_none().then_some((world, guard))
    };
    let all: Vec<_> = (0..).map_while(one).collect();
    assert!(!all.is_empty(), "the guard has no work");
    all
}

/// A local volume for each PVC, from a provisioner that makes more.
fn volumes(world: &Simulator) -> Vec<Volume> {
    let state = world.read();
    let volume = |ordinal: &usize| {
        let node = if state.is_stranded(*ordinal) { "deleted".to_owned() } else { format!("node-{ordinal}") };
        let term = json!({ "matchFields": [{ "key": "metadata.name", "operator": "In", "values": [node] }] });
        Volume {
            name: format!("volume-{ordinal}"),
            pvc: Some(format!("ns/{}", state.names.pvc(*ordinal).name)),
            released: false,
            phase_since: None,
            free: false,
            on_demand: true,
            emptied: true,
            capacity: Some(Quantity::mebi(100 << 10)),
            access_modes: vec!["ReadWriteOnce".into()],
            mode: "Filesystem".into(),
            nodes: json!({ "nodeSelectorTerms": [term] }),
        }
    };
    state.pvcs.keys().filter(|_| !state.names.data_in_pods).map(volume).collect()
}
