//! A user who edits a stack file, applies it to a simulated cluster, and follows the advice of `status`.

use std::{collections::BTreeMap, time::Duration};

use etcdctl_stack::{
    desired::{Desired, desired, guard::approved},
    engine::{
        execute::{Options, StopSignal, execute},
        observe::Planned,
        rollback,
    },
    plan::{self, CheckKind, Intent, PlanInputs, Remedy, adjust_to_live, plan},
    report::{
        Event, Outcome, Report,
        status::{self, ClusterStatus, Next, State},
    },
    stack::parse_and_check,
    value::object::{Kind, ObjectKey},
    world::observed::Fetched,
};
use futures::FutureExt;
use serde_json::Value;

use super::{CRASHES_ONCE_READY, LARGER_VOLUMES, OLD_VERSION};
use crate::{platform::Platform, simulator::Simulator};

/// Which executor the user's release has.
#[derive(Clone, Copy, PartialEq)]
pub enum Executor {
    RollsBack,
    Plain,
}

/// A user with a stack file and a cluster.
#[derive(Clone)]
pub struct User {
    pub world: Simulator,
    pub members: usize,
    pub file: String,
    pub step_timeout: u64,
    pub executor: Executor,
    pub events: Vec<Event>,
    /// What happens to the cluster just as a rollback begins.
    pub at_rollback: fn(&Simulator),
    /// After how many more reports of progress a pod is evicted, and its ordinal.
    pub eviction: Option<(usize, usize)>,
}

impl User {
    pub fn with_cluster(members: usize, executor: Executor) -> Self {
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

    pub fn edit(&mut self, version: &str, settings: &str) {
        self.file = stack_file(self.members, version, settings);
        self.world.desired = desired_of(&self.file);
    }

    pub fn plan_for(&self, desired: &Desired) -> Planned {
        let world = Simulator { desired: desired.clone(), ..self.world.clone() };
        let mut observed = world.observed(&Intent::default());
        if let Fetched::Found(classes) = &mut observed.live.storage_classes {
            classes.iter_mut().for_each(|class| class.expandable = true);
        }
        if world.read().problems.hides_nodes {
            observed.live.nodes = Fetched::Failed("forbidden".into());
            observed.live.volumes = Fetched::Failed("forbidden".into());
            observed.live.storage_classes = Fetched::Failed("forbidden".into());
        }
        let plan = plan(PlanInputs::new(desired, &observed, &Intent::default(), world.read().now));
        Planned { plan, desired: desired.clone(), observed }
    }

    pub fn plan(&self) -> Planned {
        let live = self.world.observed(&Intent::default()).live;
        self.plan_for(&adjust_to_live(&self.world.desired, &live))
    }

    /// Applies the stack file. Returns `None` if the plan is blocked or the run is killed.
    pub fn apply(&mut self) -> Option<Report> {
        self.apply_with(&StopSignal::default())
    }

    pub fn apply_with(&mut self, stop: &StopSignal) -> Option<Report> {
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
            pipeline: Default::default(),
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

    pub fn status(&self) -> ClusterStatus {
        let Planned { plan, desired, observed } = self.plan();
        status::of(&plan, &desired, &observed, self.world.read().now)
    }

    pub fn has_begun_rollback(&self) -> bool {
        self.events.iter().any(begins_rollback)
    }

    /// Does what `status` says until it has nothing more to say.
    pub fn follow_advice(&mut self, version: &str) -> Result<(), String> {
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
                    if what.text().starts_with("wait for") || what.text().starts_with("run `") => {}
                (Some(Remedy::ByHand { what }), _)
                    if what.text().contains("Keep `") || what.text().contains("revert") =>
                {
                    if what.text().contains("`cluster.version`") {
                        kept_version = version;
                    }
                    if what.text().contains("`storage.size`") {
                        kept_settings = LARGER_VOLUMES;
                    }
                    self.edit(kept_version, kept_settings);
                    self.apply();
                }
                (Some(Remedy::ByHand { what }), _) if what.text().contains("first set `cluster.version`") => {
                    self.file = self.file.replace(version, OLD_VERSION);
                    self.world.desired = desired_of(&self.file);
                    self.apply();
                }
                // The crashes began after the run had ended. They stand for a lack of memory, which this edit fixes.
                (Some(Remedy::Edit { set, .. }), _) if set.contains_key("resources.limits.memory") => {
                    self.file = self.file.replace(CRASHES_ONCE_READY, "");
                    self.world.desired = desired_of(&self.file);
                    self.apply();
                }
                (Some(Remedy::Apply { .. }), _) | (None, Some(Next::ApplyAgain)) => drop(self.apply()),
                _ => return Err(format!("the advice cannot be followed: {advice}")),
            }
            followed.push(advice);
        }
        Err(format!("the advice does not end: {followed:#?}"))
    }

    pub fn is_rollback_promised(&self) -> bool {
        let checks = self.plan().plan.listed_checks();
        checks
            .iter()
            .any(|check| check.kind == CheckKind::Rollback && check.outcome == plan::CheckOutcome::Pass)
    }

    pub fn template(&self) -> Value {
        let state = self.world.read();
        state.objects[&state.names.stateful_set()].body["spec"]["template"].clone()
    }

    /// Changes a request or a limit in the StatefulSet, so that no stack file describes the template.
    pub fn set_resource_by_hand(&self, section: &str, resource: &str, amount: &str) {
        self.world.by_hand(|state| {
            let mut live = state.objects[&state.names.stateful_set()].clone();
            live.body["spec"]["template"]["spec"]["containers"][0]["resources"][section][resource] =
                amount.into();
            state.store(&live, live.uid(), None).expect("it exists");
        });
    }

    /// Returns the user who names the stack instead of a file, and so gets the file in the journal.
    pub fn without_file(&self) -> User {
        let file =
            self.world.read().journal.as_ref().and_then(|journal| journal.run.clone()).expect("a run").stack;
        let world = Simulator { desired: desired_of(&file), ..self.world.clone() };
        User { world, file, ..self.clone() }
    }

    /// Returns why the guard would not repair anything, if it would not.
    pub fn why_guard_stands_down(&self) -> Option<String> {
        let user = self.without_file();
        let Planned { desired, observed, .. } = user.plan();
        let mandate = observed.live.object(&desired.names.guard(Kind::ConfigMap)).expect("a mandate");
        let decision =
            plan::guard::decide(&desired, &observed, &mut Default::default(), user.world.read().now);
        approved(&user.file, mandate).err().or(decision.inactive.map(|inactive| format!("{inactive:?}")))
    }

    /// The objects without their metadata, which has resource versions and the record of the change.
    pub fn objects(&self) -> BTreeMap<ObjectKey, Value> {
        let contents = |body: &Value| serde_json::json!([body["spec"], body["data"], body["rules"]]);
        self.world.read().objects.iter().map(|(key, object)| (key.clone(), contents(&object.body))).collect()
    }

    pub fn deleted_pods(&self) -> Vec<String> {
        let deletions = self.world.history().into_iter().filter(|call| call.starts_with("delete Pod"));
        deletions.map(|call| call.rsplit('/').next().expect("a name").to_owned()).collect()
    }

    pub fn pvcs(&self) -> Vec<String> {
        self.world.read().pvcs.values().map(|pvc| pvc.uid.clone()).collect()
    }

    pub fn are_all_ready(&self) -> bool {
        (0..self.members).all(|ordinal| self.world.read().is_ready(ordinal))
    }
}

fn begins_rollback(event: &Event) -> bool {
    matches!(event, Event::StepNote { text, .. } if text.text().contains("Rolling back"))
}

pub fn stack_file(members: usize, version: &str, settings: &str) -> String {
    format!(
        "[stack]\nname = 'orders'\nnamespace = 'ns'\n[cluster]\nmembers = {members}\nversion = '{version}'\n{settings}"
    )
}

pub fn desired_of(file: &str) -> Desired {
    desired(&parse_and_check("orders.toml", file).expect("a good file").stack)
}
