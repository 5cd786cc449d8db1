//! The test driver. It repeats plan and apply as a user would, and checks the result against a [`Goal`].
//! [`interrupted`] reruns an operation with a fault injected at each call.

use etcdctl_stack::{
    desired::{Desired, desired},
    plan::{Intent, Plan, action_hashes, is_left_of, resumes},
    report::{Outcome, Report},
    stack::parse_and_check,
    world::observed::ResolvedIntent,
};

use crate::simulator::{Ended, Fault, Simulator};

/// The desired state of a stack with this many members, with more lines of TOML.
pub fn stack(members: usize, more: &str) -> Desired {
    let text =
        format!("[stack]\nname = \"orders\"\nnamespace = \"ns\"\n[cluster]\nmembers = {members}\n{more}");
    desired(&parse_and_check("orders.toml", &text).expect("a good file").stack)
}

/// The goal of running this many members, and nothing else.
pub fn goal(members: usize) -> Goal {
    Goal { members, ..Goal::default() }
}

/// A cluster with this many members, bootstrapped and idle.
#[track_caller]
pub fn bootstrapped(members: usize) -> Simulator {
    let world = Simulator::new(stack(members, ""));
    goal(members).reached_from(&world).unwrap_or_else(|why| panic!("founding {members}: {why}"));
    world
}

/// A stack whose bootstrap an earlier release has begun, so that its members use the shared directory.
pub fn in_shared_directory(desired: Desired) -> Simulator {
    let world = Simulator::new(desired);
    let mut bootstrap = world.desired.bootstrap.clone();
    bootstrap.body["metadata"]["uid"] = "earlier".into();
    bootstrap.body["metadata"]["resourceVersion"] = "0".into();
    world.state.borrow_mut().use_data_dir(&bootstrap);
    world.state.borrow_mut().objects.insert(bootstrap.key.clone(), bootstrap);
    world
}

/// How plans and runs ended.
#[derive(Debug)]
pub enum End {
    /// Nothing is left.
    Empty,
    /// The plan is blocked.
    Blocked,
    /// A run stops, and so does the next one.
    Stopped(String),
}

/// What is requested, and what must be the result.
#[derive(Clone, Debug, Default)]
pub struct Goal {
    /// Voters at the end.
    pub members: usize,
    /// Replicas at the end, if they are not as many.
    pub replicas: Option<usize>,
    /// The one-time operations that are requested.
    pub intent: Intent,
    /// Whether data may be deleted.
    pub data_loss: bool,
    /// Whether objects that cannot be recreated may be deleted.
    pub deletes: bool,
    /// Whether downtime is allowed.
    pub downtime: bool,
    /// Whether clients may see older data.
    pub rollback: bool,
    /// The code of the reason why the last plan is blocked; `None` if any will do.
    pub ends_blocked: Option<&'static str>,
    /// The pods that must exist at the end: uids, and how often they started.
    pub pods: Option<Vec<(String, i32)>>,
    /// Whether only the runs change the world, so that the approval of an interrupted run
    /// also covers the runs that finish it.
    pub undisturbed: bool,
}

impl Goal {
    /// Plans and applies until nothing is left.
    pub fn reached_from(&self, world: &Simulator) -> Result<(), String> {
        let what = |text: String| format!("{text}; calls: {:?}", world.history());
        match self.until_it_ends(world).map_err(what)? {
            End::Stopped(why) => Err(what(why)),
            End::Empty | End::Blocked => self.is_sound(world).map_err(what),
        }
    }

    /// Plans and applies until nothing is left, or nothing changes any more.
    pub fn until_it_ends(&self, world: &Simulator) -> Result<End, String> {
        world.state.borrow_mut().rules.downtime = self.downtime;
        world.state.borrow_mut().rules.restores = self.rollback;
        let end = self.go(world);
        world.state.borrow_mut().rules.downtime = false;
        end
    }

    fn go(&self, world: &Simulator) -> Result<End, String> {
        let mut asked = Intent::default() == self.intent;
        let mut stopped = Vec::new();
        for _ in 0..12 {
            world.let_time_pass(10);
            world.write_a_key();
            let intent = if asked { Intent::default() } else { self.intent.clone() };
            let plan = world.plan_with(&intent);
            if !plan.is_applicable() {
                return self.blocked(&plan).map(|()| End::Blocked);
            }
            if plan.is_empty() {
                return Ok(End::Empty);
            }
            self.is_allowed(&plan)?;
            self.is_approved(&plan, world)?;
            match world.run(&plan) {
                Ended::Report(Report { outcome: Outcome::Stopped { reason, .. }, .. }) => {
                    stopped.push(reason)
                }
                Ended::Report(Report { outcome: Outcome::Completed, .. }) | Ended::Crashed => {}
                Ended::Report(report) => return Err(format!("ended with {report:?}")),
            }
            // Once it is in the journal, it need not be requested again.
            let journal = world.read().journal.clone();
            asked = asked
                || journal.and_then(|journal| journal.run).is_some_and(|run| {
                    // That has progressed since.
                    let maintained = plan.resolved_intent.maintained.clone();
                    let ResolvedIntent { read, keys_restored, .. } = plan.resolved_intent.clone();
                    // A cluster that is forgotten leaves only the keys of its restore.
                    let forgotten =
                        run.resolved_intent.key_restore.as_ref().and(plan.resolved_intent.restore.clone());
                    let restore = run.resolved_intent.restore.clone().or(forgotten);
                    ResolvedIntent { maintained, read, keys_restored, restore, ..run.resolved_intent }
                        == plan.resolved_intent
                });
        }
        stopped.dedup();
        let left = titles(&world.plan()).join(", ");
        Ok(End::Stopped(format!(
            "not at an end after twelve runs, which stopped with {stopped:?}; left: {left}"
        )))
    }

    fn blocked(&self, plan: &Plan) -> Result<(), String> {
        let named = |code: &str| self.ends_blocked.is_none() || self.ends_blocked == Some(code);
        match plan.blocked.iter().find(|blocked| !named(&blocked.code)) {
            Some(other) => Err(format!("blocked: {} {}", other.code, other.reason.text())),
            None if plan.blocked.is_empty() && self.ends_blocked.is_some() => {
                Err(format!("could not read: {:?}", plan.failed_reads))
            }
            None => Ok(()),
        }
    }

    fn is_allowed(&self, plan: &Plan) -> Result<(), String> {
        let needs = plan.needs();
        if !needs.data_loss.is_empty() && !self.data_loss {
            return Err(format!("asks for the loss of {:?}: {:?}", needs.data_loss, titles(plan)));
        }
        if !needs.delete.is_empty() && !self.deletes {
            return Err(format!("asks for the deletion of {:?}", needs.delete));
        }
        if !needs.downtime.is_empty() && !self.downtime {
            return Err(format!("asks for downtime: {:?}", needs.downtime));
        }
        if needs.rollback && !self.rollback {
            return Err("gives clients older data".to_owned());
        }
        Ok(())
    }

    /// Fails unless the plan is the rest of the interrupted run, if there was one.
    fn is_approved(&self, plan: &Plan, world: &Simulator) -> Result<(), String> {
        let journal = world.read().journal.clone();
        let Some(run) = journal.as_ref().and_then(|journal| journal.unfinished()) else { return Ok(()) };
        // A run moves between the phases of an undo by itself, but a new run needs an approval for that.
        let changes_phase = run.resolved_intent.owes_rebuild() && plan.resolved_intent.is_rebuild()
            || run.resolved_intent.is_rebuild() && plan.resolved_intent.owes_rebuild();
        if self.undisturbed
            && !changes_phase
            && !resumes(&run.actions, &action_hashes(&plan.steps))
            && !is_left_of(run, plan, false)
        {
            return Err(format!("the approval does not hold for the rest: {:?}", titles(plan)));
        }
        Ok(())
    }

    /// What must be true of every history.
    pub fn is_unharmed(&self, world: &Simulator) -> Result<(), String> {
        let mut wrong = world.violations();
        wrong.extend(world.read().history.harm());
        if world.bootstraps() != 1 {
            wrong.push(format!("{} bootstraps", world.bootstraps()));
        }
        if wrong.is_empty() { Ok(()) } else { Err(wrong.join("; ")) }
    }

    /// The same, and that the goal was reached.
    pub fn is_sound(&self, world: &Simulator) -> Result<(), String> {
        self.is_unharmed(world)?;
        let (voters, replicas) = (world.voters(), world.read().replicas());
        if voters != self.members || replicas != self.replicas.unwrap_or(self.members) {
            return Err(format!("{voters} voters and {replicas} replicas instead of {}", self.members));
        }
        if let Some(pods) = self.pods.as_ref().filter(|pods| **pods != world.pods()) {
            return Err(format!("the pods are {:?} instead of {pods:?}", world.pods()));
        }
        world.is_access_as_wanted()?;
        world.read().history.is_back()?;
        if !world.is_sealed() {
            return Err("the window is still open".to_owned());
        }
        Ok(())
    }
}

pub fn titles(plan: &Plan) -> Vec<&str> {
    plan.steps.iter().map(|step| step.title.as_str()).collect()
}

/// Runs every fault at every call of a run, each time from a fresh copy of the same
/// world. Returns the number of runs, and what went wrong.
pub fn interrupted(name: &str, world: &Simulator, goal: &Goal, stride: usize) -> (usize, Vec<String>) {
    world.begin();
    let goal = &Goal { undisturbed: true, ..goal.clone() };
    let whole = world.clone();
    let mut wrong = Vec::new();
    if let Err(why) = goal.reached_from(&whole) {
        return (1, vec![format!("{name}, without faults: {why}")]);
    }
    let all = (0..whole.calls()).flat_map(|call| Fault::ALL.map(|fault| (call, fault)));
    let mut count = 1;
    for (call, fault) in all.skip(stride_start(name, stride)).step_by(stride) {
        let copy = world.clone();
        copy.fault(call, fault);
        if let Err(why) = goal.reached_from(&copy) {
            let called = whole.history().get(call).cloned().unwrap_or_default();
            wrong.push(format!("{name}, {fault:?} at call {call} ({called}): {why}"));
        }
        count += 1;
    }
    (count, wrong)
}

/// Fails unless the goal is reached despite each fault of [`interrupted`], and prints how many there were.
#[track_caller]
pub fn survives_faults(name: &str, world: &Simulator, goal: &Goal, usual_stride: usize) {
    let (count, wrong) = interrupted(name, world, goal, fault_stride(usual_stride));
    println!("{name}: {count} interleavings");
    nothing_wrong(&wrong);
}

/// A different start for each name, so that no call is always skipped.
fn stride_start(name: &str, stride: usize) -> usize {
    name.bytes().map(usize::from).sum::<usize>() % stride
}

/// The stride from the environment. The usual one is for all but `make soak`.
pub fn stride(variable: &str, usual: usize) -> usize {
    std::env::var(variable).ok().and_then(|text| text.parse().ok()).unwrap_or(usual)
}

/// The stride among all faults at all calls, which `THINNER` multiplies. It is odd, because an even one would
/// never meet two of the four faults.
pub fn fault_stride(usual: usize) -> usize {
    stride("FAULTS", (usual * stride("THINNER", 1)) | 1)
}

/// Panics with the first few things that went wrong, if any.
#[track_caller]
pub fn nothing_wrong(wrong: &[String]) {
    let first: Vec<&String> = wrong.iter().take(6).collect();
    assert!(wrong.is_empty(), "{} went wrong, among them: {first:#?}", wrong.len());
}
