//! Draws histories of a stack file in Git, whose `[once]` table is written, given its token, edited and reverted, while
//! runs are killed and the journal is lost. Every history must satisfy these properties:
//!
//! - No table starts its operations twice, and no PVC is deleted but for a table that asked for it.
//! - A token only allows the change that it was printed for.
//! - A table that has been applied never blocks a plan.
//!
//! `HISTORIES=n` runs n histories, starting at the seed in `SEEDS`.

use std::collections::{BTreeMap, BTreeSet};

use etcdctl_stack::{
    desired::desired,
    plan::{Allowances, Caller, Intent, Plan, PlanInputs, PlannedFile, plan},
    stack::parse_and_check,
};

use crate::{
    drive::{nothing_wrong, stack, stride},
    histories::dice::Dice,
    simulator::{Fault, Simulator},
};

const OPERATIONS: [&str; 4] =
    ["restart = true", "replace = ['orders-1']", "replace = ['orders-2']", "maintain = true"];

#[derive(Clone, Debug, Default)]
struct Commit {
    /// A setting that has nothing to do with the table.
    label: usize,
    table: String,
}

impl Commit {
    fn text(&self) -> String {
        let Commit { label, table } = self;
        format!("[stack]\nname = 'orders'\nnamespace = 'ns'\n[service]\nannotations.a = '{label}'\n{table}\n")
    }
}

struct History {
    dice: Dice,
    world: Simulator,
    commits: Vec<Commit>,
    installs: usize,
    /// The change that each token was printed for.
    printed: BTreeMap<String, BTreeSet<String>>,
    /// The tables whose operations have begun.
    begun: BTreeSet<String>,
    /// The UIDs of the PVCs that a begun table may delete.
    doomed: BTreeSet<String>,
    events: Vec<String>,
}

#[test]
fn no_order_of_commits_reverts_kills_and_lost_journals_repeats_an_operation() {
    let first = stride("SEEDS", 0);
    let founded = Simulator::new(stack(3, ""));
    founded.run(&founded.plan());
    let mut begun = 0;
    let wrong = Vec::from_iter((first..first + stride("HISTORIES", 30)).filter_map(|seed| {
        let mut history = History::new(seed, founded.clone());
        let played = history.play();
        begun += history.begun.len();
        Some(format!("seed {seed}: {}, after {:?}", played.err()?, history.events))
    }));
    nothing_wrong(&wrong);
    assert!(begun > 0, "no history has applied a table");
}

impl History {
    fn new(seed: usize, world: Simulator) -> Self {
        History {
            dice: Dice::with(seed),
            world,
            commits: vec![Commit::default()],
            installs: 0,
            printed: BTreeMap::new(),
            begun: BTreeSet::new(),
            doomed: BTreeSet::new(),
            events: Vec::new(),
        }
    }

    fn play(&mut self) -> Result<(), String> {
        for _ in 0..14 {
            let head = self.head();
            match self.dice.below(12) {
                0..3 => {
                    let table = format!("[once]\n{}", self.dice.one_of(&OPERATIONS).unwrap());
                    self.commit(Commit { table, ..head });
                    self.commit_token();
                }
                3 => self.commit_token(),
                4 => self.edit_operation(),
                5 => self.commit(Commit { label: self.events.len(), ..head }),
                6..9 => {
                    let earlier = self.dice.one_of(&self.commits).unwrap();
                    self.commit(earlier);
                }
                9 => self.lose_journal(),
                _ => {}
            }
            if self.dice.percent(80) {
                self.apply()?;
            }
        }
        Ok(())
    }

    fn head(&self) -> Commit {
        self.commits.last().unwrap().clone()
    }

    fn commit(&mut self, commit: Commit) {
        self.events.push(format!("{commit:?}"));
        self.world.desired = desired(&parse_and_check("orders.toml", &commit.text()).unwrap().stack);
        self.commits.push(commit);
    }

    /// Requests another operation, but leaves the token as it is.
    fn edit_operation(&mut self) {
        let head = self.head();
        let token = head.table.lines().find(|line| line.starts_with("allow")).unwrap_or_default();
        let table = format!("[once]\n{}\n{token}", self.dice.one_of(&OPERATIONS).unwrap());
        self.commit(Commit { table, ..head.clone() });
    }

    fn commit_token(&mut self) {
        let plan = self.plan();
        let Some(needed) = &plan.once.needed else { return };
        self.printed.insert(needed.token.clone(), self.describe_change(&plan));
        self.commit(Commit { table: needed.toml.clone(), ..self.head() });
    }

    fn lose_journal(&mut self) {
        if self.world.read().journal.as_ref().is_some_and(|journal| journal.unfinished().is_none()) {
            self.events.push("lose the journal".to_owned());
            self.world.state.borrow_mut().journal = None;
            self.installs += 1;
        }
    }

    /// Returns the request, the allowances that it needs, and the UIDs of the PVCs that it deletes.
    fn describe_change(&self, plan: &Plan) -> BTreeSet<String> {
        let request = format!("{} {} {:?}", self.installs, self.head().label, plan.once.operations);
        [request].into_iter().chain(plan.grants().flags()).chain(self.deleted_uids(plan)).collect()
    }

    fn deleted_uids(&self, plan: &Plan) -> Vec<String> {
        let pvcs = (0..3).filter_map(|ordinal| self.world.pvc_of(ordinal));
        pvcs.filter(|pvc| plan.needs().data_loss.contains(&pvc.name)).map(|pvc| pvc.uid).collect()
    }

    /// Plans as the command line does.
    fn plan(&self) -> Plan {
        let text = self.head().text();
        let checked = parse_and_check("orders.toml", &text).unwrap();
        let caller = Caller { offers_token: true, ..Caller::default() };
        let plan_with = |intent: &Intent| {
            let mut observed = self.world.observed(intent);
            observed.live.install_id =
                self.world.read().journal.as_ref().map(|_| format!("install {}", self.installs));
            let file =
                PlannedFile { path: "orders.toml", text: &text, checked: &checked, sibling_stacks: None };
            let inputs = PlanInputs::new(&self.world.desired, &observed, intent, self.world.read().now);
            plan(PlanInputs { file: Some(file), caller: Some(&caller), ..inputs })
        };
        let plain = plan_with(&Intent::default());
        if plain.once.is_waiting { plan_with(&checked.once.intent) } else { plain }
    }

    fn apply(&mut self) -> Result<(), String> {
        self.world.let_time_pass(20);
        let plan = self.plan();
        let table = self.head().table;
        if self.begun.contains(&table) && !plan.once.operations.is_empty() {
            return Err("a table that has been applied requests its operations again".to_owned());
        }
        if !plan.is_applicable() || !Allowances::default().missing(&plan).is_empty() {
            return Ok(());
        }
        if !plan.once.operations.is_empty() {
            let token = parse_and_check("orders.toml", &self.head().text()).unwrap().once.token;
            // The plan may need less by now, if a PVC of an interrupted run has been deleted in the meantime.
            let change = self.describe_change(&plan);
            if !self.printed.get(&token).is_some_and(|printed| change.is_subset(printed)) {
                return Err(format!("`{token}` allows another change: {change:?}"));
            }
            self.doomed.extend(self.deleted_uids(&plan));
        }
        if let Some(uid) = self.deleted_uids(&plan).into_iter().find(|uid| !self.doomed.contains(uid)) {
            return Err(format!("the PVC {uid} is deleted without a table"));
        }
        let spent =
            |world: &Simulator| world.read().journal.as_ref().map_or(0, |journal| journal.spent_tables.len());
        let last_run = |world: &Simulator| world.read().journal.clone().and_then(|journal| journal.run);
        let spent_before = spent(&self.world);
        let run_before = last_run(&self.world);
        if self.dice.percent(40) {
            let fault = self.dice.one_of(&[Fault::CrashBefore, Fault::CrashAfter]).unwrap();
            self.world.fault(self.world.calls() + self.dice.below(12), fault);
        }
        self.events.push(format!("apply {:?}", plan.once.operations));
        self.world.run(&plan);
        self.world.state.borrow_mut().faults.clear();
        if !plan.once.operations.is_empty() && last_run(&self.world) != run_before {
            self.begun.insert(table);
            if spent(&self.world) != spent_before + 1 {
                return Err("a run has begun without spending its table".to_owned());
            }
        }
        let violations = self.world.violations();
        if violations.is_empty() { Ok(()) } else { Err(violations.join("; ")) }
    }
}

#[test]
fn killed_replacement_resumes_with_the_same_table_and_deletes_one_pvc() {
    let founded = Simulator::new(stack(3, ""));
    founded.run(&founded.plan());
    let mut start = History::new(0, founded);
    start.commit(Commit { label: 0, table: "[once]\nreplace = ['orders-1']".to_owned() });
    start.commit_token();
    let whole = start.world.clone();
    whole.run(&start.plan());
    for call in start.world.calls()..whole.calls() {
        let killed = History { commits: start.commits.clone(), ..History::new(0, start.world.clone()) };
        killed.world.fault(call, Fault::CrashAfter);
        let mut uids = BTreeSet::new();
        for _ in 0..4 {
            uids.extend(killed.world.pvc_of(1).map(|pvc| pvc.uid));
            let plan = killed.plan();
            assert!(
                plan.is_applicable() && plan.flags_to_pass().is_empty(),
                "call {call}: {:?}",
                plan.blocked
            );
            killed.world.run(&plan);
            killed.world.let_time_pass(20);
        }
        assert_eq!((uids.len(), killed.plan().is_empty()), (2, true), "call {call}");
    }
}
