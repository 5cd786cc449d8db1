//! Tests the engine on its own, with concurrent runs in one process and no terminal.

use std::{cell::RefCell, fs, future::pending, rc::Rc, time::Duration};

use etcdctl_stack::{
    clients::kubernetes::{Clock, Connect, Error},
    engine::{
        apply::{Refused, Settings, Supervisor},
        execute::StopSignal,
        handle::{Handle, NotReady, PendingApply, Ready},
        stack_file::StackFile,
    },
    plan::{Allowances, Approval, Caller, Intent, Plan},
    report::{Event, Outcome, Report},
    stack::parse_and_check,
};
use jiff::Timestamp;
use tokio::task::{LocalSet, spawn_local};

use crate::harness::kubernetes::Place;

fn stack_file(place: &Place) -> StackFile {
    let text = fs::read_to_string(&place.file).expect("a readable file");
    let checked = parse_and_check("stack.toml", &text).expect("a good stack file");
    StackFile { file: "stack.toml".to_owned(), text, checked }
}

/// Supervises a run without a user, and notes the stack's name after each step.
struct StepLog<'a> {
    stack: &'a str,
    steps: &'a RefCell<Vec<String>>,
}

impl Supervisor for StepLog<'_> {
    type Abort = &'static str;

    fn on_lock_wait(&self, error: &Error) {
        panic!("the stacks share a lock: {error}");
    }

    async fn watch(&self, _: &StopSignal) -> Self::Abort {
        pending().await
    }

    fn approve_changed_plan<'a>(&self, _: PendingApply<'a>) -> Result<Ready<'a>, Self::Abort> {
        Err("the plan changed")
    }

    fn on_refusal(&self, _: &Refused, _: usize) -> Self::Abort {
        "the run was refused"
    }

    fn on_event(&self, event: Event) {
        if let Event::StepComplete { .. } = event {
            self.steps.borrow_mut().push(self.stack.to_owned());
        }
    }

    fn on_end(&self, _: &Report, _: &Plan) {}
}

/// Plans a stack and applies that plan, on a handle of its own.
#[expect(clippy::disallowed_methods, reason = "here the test is the program that has the clock")]
async fn create(file: StackFile, steps: Rc<RefCell<Vec<String>>>) {
    let handle = Handle::connect(&Connect::default(), Clock::new(Timestamp::now)).await.expect("a cluster");
    let intent = Intent::default();
    let caller = Caller::default();
    let plan = handle.plan(&file, &intent, &caller).await.expect("a plan").plan;

    let other = Approval { digest: "0".repeat(16), saved: None };
    let pending =
        handle.plan_to_apply(&file, intent.clone(), caller.clone(), Some(&other)).await.expect("a plan");
    assert!(matches!(pending.ready(), Err(NotReady::NotApproved(_))));

    let approval = Approval { digest: plan.into_draft().digest.expect("a digest").0, saved: None };
    let pending =
        handle.plan_to_apply(&file, intent.clone(), caller.clone(), Some(&approval)).await.expect("a plan");
    let ready = pending.ready().expect("an approved plan").expect("something to do");
    let settings = Settings {
        allowances: Allowances::default(),
        step_timeout: Duration::from_secs(300),
        lock_timeout: Duration::ZERO,
        commit: None,
        pipeline: Default::default(),
        is_file_from_journal: false,
        person: None,
    };
    let supervisor = StepLog { stack: &file.checked.stack.name, steps: &steps };
    let report = handle.apply(&ready, settings, &supervisor).await.expect("a report");
    assert_eq!(report.outcome, Outcome::Completed);
    assert!(handle.plan(&file, &intent, &caller).await.expect("a plan").plan.is_empty());
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn engine_applies_two_stacks_concurrently_in_one_process() {
    let places = ["left", "right"].map(|name| Place::new(name, "[cluster]\nmembers = 1\n"));
    let steps = Rc::<RefCell<Vec<String>>>::default();
    let both = async {
        for run in places.each_ref().map(|place| spawn_local(create(stack_file(place), steps.clone()))) {
            run.await.expect("the run ends");
        }
    };
    LocalSet::new().run_until(both).await;

    let mut turns = steps.take();
    turns.dedup();
    assert!(turns.len() > 2, "one run waited for the other: {turns:?}");
    for place in &places {
        place.etcdctl(&["put", "key", "value"]).expect(0);
    }
}
