//! A simulated user who edits a stack file, runs commands one at a time and reads their output.

use std::collections::BTreeMap;

use etcdctl_stack::{
    desired::{Desired, STACK_LABEL},
    plan::{Intent, Plan, Restore},
    report::{Outcome, Report, unfinished},
    value::{
        certificate::Side,
        key::Key,
        object::{Kind, Named, Object},
    },
    world::observed::journal::Ending,
};

use super::{
    dice::Dice,
    hazards::{Caller, Hazards},
};
use crate::{
    data_dirs::DATA_DIR_PREFIX,
    drive::{stack, titles},
    simulator::{Ended, Fault, Simulator},
    source::Source,
    writes::APPLICATION,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// Creates the stack, or resumes.
    Apply,
    Scale,
    /// To the next minor version, or back.
    Upgrade,
    /// Or wakes.
    Hibernate,
    /// Changes the file, and does not apply it.
    Edit,
    /// A whole snapshot, or an earlier revision in it.
    Restore,
    /// The keys with a prefix, from a revision or a snapshot.
    KeyRestore,
    Previous,
    /// After two of three volumes were lost, if the cluster is healthy.
    Recover,
    Move,
    Rotate,
    Abandon,
    Destroy,
    DestroyWithData,
    Release,
    Adopt,
    DeleteJournal,
    /// Types one of the commands that the tool last printed.
    AsAdvised,
    /// Starts the source, with its fence.
    StartSource,
    /// Starts the source and disarms its alarm, if the last command has said that this undoes the move.
    GoBackToSource,
    /// Disarms the alarm on the copy of a move, so that clients can write to it.
    DisarmCopy,
    /// Scales the StatefulSet to zero.
    StopByHand,
    /// Deletes the first member's PVC and pod.
    LoseFirstVolume,
    /// Puts back a copy of the bootstrap ConfigMap that names another data directory.
    RestoreConfigMap,
}

use Act::*;

/// How likely each act is. Those that begin or give up a change of data come more often.
const ACTS: [(Act, usize); 17] = [
    (Apply, 6),
    (Scale, 2),
    (Upgrade, 1),
    (Hibernate, 1),
    (Edit, 2),
    (Restore, 7),
    (KeyRestore, 1),
    (Previous, 4),
    (Recover, 2),
    (Rotate, 1),
    (Abandon, 5),
    (Destroy, 5),
    (DestroyWithData, 1),
    (Release, 2),
    (Adopt, 1),
    (DeleteJournal, 4),
    (AsAdvised, 5),
];
const WITH_A_SOURCE: [(Act, usize); 3] = [(Move, 12), (StartSource, 3), (GoBackToSource, 4)];

/// What the stack file says.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct File {
    members: usize,
    is_upgraded: bool,
    pub hibernates: bool,
    has_data_dir_prefix: bool,
    has_application: bool,
    pub is_in_memory: bool,
}

impl File {
    fn desired(self) -> Desired {
        let lines = [
            (self.is_upgraded, "version = \"3.7.3\"\n".to_owned()),
            (self.hibernates, "hibernate = true\n".to_owned()),
            (self.has_data_dir_prefix, format!("data_folder = \"{DATA_DIR_PREFIX}\"\n")),
            (self.has_application, APPLICATION.to_owned()),
            (self.is_in_memory, "[storage]\nkind = \"memory\"\n".to_owned()),
        ];
        stack(
            self.members,
            &lines.into_iter().filter(|(is_set, _)| *is_set).map(|it| it.1).collect::<String>(),
        )
    }
}

#[derive(Clone)]
pub struct Person {
    pub world: Simulator,
    pub dice: Dice,
    /// `None` if nothing but kills goes wrong. Hazards have their own dice, so that such a history keeps its seed.
    pub hazard_dice: Option<Dice>,
    pub hazards: Hazards,
    pub has_lost_a_volume: bool,
    /// Whether a restore, a recovery or a move has begun, or volumes were deleted, which may take one.
    pub has_changed_data: bool,
    /// Copies of the bootstrap ConfigMap, by the data directory that they name.
    pub config_maps: BTreeMap<String, Object>,
    pub file: File,
    /// The earlier versions of the file, the newest last.
    earlier_files: Vec<File>,
    /// What the last command printed besides its steps.
    pub printed: String,
    /// Whether a release has said that it cannot be taken back, and was applied all the same.
    pub has_released_half_a_stack: bool,
    /// Without its journal, an interrupted `destroy` looks like a lost stack.
    has_deleted_journal: bool,
    /// What has happened, for whoever reads a failure.
    pub diary: Vec<String>,
}

impl Person {
    /// Before a stack of any size, which may have a source.
    pub fn new(mut dice: Dice) -> Self {
        let (members, has_source) = (if dice.percent(50) { 1 } else { 3 }, dice.percent(40));
        Person { dice, ..Person::with(members, has_source) }
    }

    /// Like `new`, but more than kills goes wrong, and the stack may have no volumes.
    pub fn with_hazards(seed: usize) -> Self {
        let dice = Dice::with(seed);
        let mut hazard_dice = Dice::with(!seed);
        let person =
            if hazard_dice.percent(12) { Person { dice, ..Person::in_memory() } } else { Person::new(dice) };
        Person { hazard_dice: Some(hazard_dice), ..person }
    }

    /// Before a stack without volumes is created.
    pub fn in_memory() -> Self {
        let person = Person::of(File { members: 3, is_in_memory: true, ..File::default() }, false);
        person.world.by_hand(|state| state.history.start_empty());
        person
    }

    /// Moves the source in, or creates the stack.
    pub fn begins(&mut self) -> Result<(), String> {
        if self.world.read().source.is_some() {
            self.may_be_killed_in(Move)
        } else if self.file.is_in_memory && self.dice.percent(50) {
            self.may_be_killed_in(Restore)
        } else if self.dice.percent(20) {
            self.may_be_killed_in(Apply)
        } else {
            self.does(Apply, None)
        }
    }

    /// Before the stack is created.
    pub fn with(members: usize, has_source: bool) -> Self {
        Person::of(File { members, ..File::default() }, has_source)
    }

    fn of(file: File, has_source: bool) -> Self {
        let world = Simulator::new(file.desired());
        world.by_hand(|state| {
            state.source = has_source.then(Source::default);
            state.clients.are_watched = true;
            state.history.forget_a_key();
        });
        let diary = vec![format!("{file:?}")];
        Person {
            world,
            dice: Dice::with(0),
            hazard_dice: None,
            hazards: Hazards::default(),
            has_lost_a_volume: false,
            has_changed_data: false,
            config_maps: BTreeMap::new(),
            file,
            earlier_files: Vec::new(),
            printed: String::new(),
            has_released_half_a_stack: false,
            has_deleted_journal: false,
            diary,
        }
    }

    pub fn next_act(&mut self) -> Act {
        let of_moves = WITH_A_SOURCE.iter().filter(|_| self.world.read().source.is_some());
        let all: Vec<Act> =
            ACTS.iter().chain(of_moves).flat_map(|(act, weight)| vec![*act; *weight]).collect();
        self.dice.one_of(&all).expect("an act")
    }

    pub fn may_be_killed_in(&mut self, act: Act) -> Result<(), String> {
        let span = self.dice.one_of(&[12, 24, 24, 48, 72]).expect("a span");
        // The objects of a new stack come before anything that is about data.
        let objects = if self.world.read().objects.len() < 6 && self.dice.percent(80) { 20 } else { 0 };
        let kill = self.dice.percent(65).then(|| objects + self.dice.below(span));
        self.draw_hazards(act);
        self.does(act, kill)?;
        self.may_interfere()
    }

    /// `kill` is the call of its run after which that is killed.
    pub fn does(&mut self, act: Act, kill: Option<usize>) -> Result<(), String> {
        self.diary.push(format!("{act:?}"));
        if let Some(intent) = self.prepare(act) {
            self.world.state.borrow_mut().hides_record = self.hazards.caller == Caller::EarlierRelease;
            self.types(&intent, kill)?;
            self.world.state.borrow_mut().hides_record = false;
        }
        self.hazards = Hazards::default();
        self.backs_up_the_config_map();
        let pause = self.dice.one_of(&[0, 1, 2, 10]).expect("a pause");
        self.waits(pause)?;
        self.reads_status().map(drop)
    }

    /// Does what needs no command, and returns the flags of the command, if there is one.
    fn prepare(&mut self, act: Act) -> Option<Intent> {
        let (none, file) = (Intent::default(), self.file);
        let restore = |restore| Intent { restore: Some(restore), ..Intent::default() };
        match act {
            Apply => {}
            Scale => self.edits(File { members: 4 - file.members, ..file }),
            Upgrade => self.edits(File { is_upgraded: !file.is_upgraded, ..file }),
            Hibernate => self.edits(File { hibernates: !file.hibernates, ..file }),
            Edit => {
                let edits = [
                    File { members: 4 - file.members, ..file },
                    File { hibernates: !file.hibernates, ..file },
                    File { has_data_dir_prefix: !file.has_data_dir_prefix, ..file },
                    File { has_application: !file.has_application, ..file },
                ];
                let edited = self.dice.one_of(&edits)?;
                self.edits(edited);
                return None;
            }
            Restore => return Some(restore(self.some_snapshot())),
            KeyRestore => {
                let from = if self.dice.percent(50) { Restore::Revision(1) } else { self.some_snapshot() };
                let (prefix, overwrite) = (Some(Key(b"/app/".to_vec())), self.dice.percent(50));
                return Some(Intent { prefix, overwrite, ..restore(from) });
            }
            Previous => return Some(restore(Restore::Previous)),
            Recover => {
                self.loses_two_volumes();
                return Some(restore(Restore::Survivors));
            }
            Move => return Some(restore(Restore::Moved)),
            Rotate => return Some(Intent { rotate: [Side::Peer].into(), ..none }),
            Abandon => return Some(Intent { abandon: true, ..none }),
            Destroy => return Some(Intent { end: Some(Ending::Destroy), ..none }),
            DestroyWithData => {
                let state = self.world.read();
                let delete = state.pvcs.keys().map(|one| Named::from(&state.names.pvc(*one))).collect();
                return Some(Intent { end: Some(Ending::Destroy), delete, skip_snapshot: true, ..none });
            }
            // `--adopt` cannot take back a stack without volumes that was released half way through a run.
            Release if file.is_in_memory => return None,
            Release => {
                return Some(Intent { end: Some(Ending::Release), abandon: self.dice.percent(50), ..none });
            }
            Adopt => return Some(Intent { adopt: self.released(), ..none }),
            DeleteJournal => {
                self.world.by_hand(|state| state.journal = None);
                self.has_deleted_journal = true;
                return None;
            }
            AsAdvised => return self.one_printed_command(),
            StartSource => {
                self.starts_the_source();
                return None;
            }
            DisarmCopy => {
                self.disarms_the_copy();
                return None;
            }
            StopByHand => {
                self.stops_the_members();
                return None;
            }
            RestoreConfigMap => {
                self.puts_back_a_config_map();
                return None;
            }
            LoseFirstVolume => {
                self.world.by_hand(|state| state.lose_volume(0));
                return None;
            }
            GoBackToSource => {
                self.goes_back_to_the_source();
                return None;
            }
        }
        Some(none)
    }

    fn edits(&mut self, file: File) {
        let needs_volumes = file.members == 1 || file.hibernates || file.has_data_dir_prefix;
        if file.is_in_memory && needs_volumes {
            return;
        }
        self.earlier_files.push(self.file);
        self.uses(file);
    }

    fn uses(&mut self, file: File) {
        self.diary.push(format!("  {file:?}"));
        (self.file, self.world.desired) = (file, file.desired());
    }

    /// Whether the stack has volumes, is awake, and has always had the same etcd version and place for its data.
    pub fn has_plain_file(&self) -> bool {
        let mut files = self.earlier_files.iter().chain([&self.file]);
        !self.file.hibernates
            && files.all(|file| !file.is_in_memory && !file.is_upgraded && !file.has_data_dir_prefix)
    }

    /// Takes back the last edit, if there is one.
    pub fn reverts_the_file(&mut self) -> bool {
        self.earlier_files.pop().map(|file| self.uses(file)).is_some()
    }

    /// The objects that no longer have the stack's label.
    pub fn released(&self) -> std::collections::BTreeSet<Named> {
        let state = self.world.read();
        let wanted = self.world.desired.objects().into_iter().filter(|one| one.key.kind != Kind::Namespace);
        let found = wanted.filter_map(|one| state.objects.get(&one.key));
        found.filter(|one| one.label(STACK_LABEL).is_none()).map(|one| Named::from(&one.key)).collect()
    }

    /// A snapshot that a run has saved, or a revision of what clients were last served.
    pub fn some_snapshot(&mut self) -> Restore {
        let saved: Vec<String> =
            self.world.read().problems.known.iter().map(|one| one.path.clone()).collect();
        let path = self.dice.one_of(&saved).filter(|_| self.dice.percent(40)).unwrap_or_else(|| {
            let mut state = self.world.state.borrow_mut();
            let revision = self.dice.below(state.clients.last_served.len().max(1));
            let (path, keys) = (
                format!("/old/{}.db@{revision}", state.fresh()),
                state.clients.last_served[..revision].to_vec(),
            );
            state.snapshots.insert(path.clone(), keys);
            path
        });
        snapshot_at(path)
    }

    fn loses_two_volumes(&mut self) {
        let state = self.world.read();
        let is_healthy = state.pods.len() == 3 && (0..3).all(|ordinal| state.is_ready(ordinal));
        let is_at_rest = state.journal.as_ref().is_some_and(|journal| journal.unfinished().is_none());
        drop(state);
        if is_healthy && is_at_rest {
            self.has_changed_data = true;
            let left = self.dice.below(3);
            self.diary.push(format!("  only the volume of orders-{left} is left"));
            (0..3).filter(|ordinal| *ordinal != left).for_each(|ordinal| self.world.lose_pvc(ordinal));
            self.world.let_time_pass(20);
        }
    }

    pub fn starts_the_source(&mut self) {
        self.world.by_hand(|state| state.source.iter_mut().for_each(|source| source.is_stopped = false));
    }

    pub fn goes_back_to_the_source(&mut self) {
        if self.printed.contains("`etcdctl alarm disarm` against the source to allow writes again") {
            self.diary.push("  starts the source, and disarms its alarm".to_owned());
            self.starts_the_source();
            self.world.by_hand(|state| state.source.iter_mut().for_each(|source| source.alarms.clear()));
        }
    }

    /// Lets time pass, in which clients write.
    pub fn waits(&mut self, seconds: u64) -> Result<(), String> {
        for second in 0..=seconds {
            self.world.let_time_pass(second.min(1));
            self.world.write_a_key();
            self.world.state.borrow_mut().write_to_source();
        }
        if self.file.is_in_memory && self.world.read().pods.is_empty() {
            self.world.state.borrow_mut().history.start_empty();
        }
        self.world.read().clients.harm.clone().map_or(Ok(()), Err)
    }

    /// Runs a command with every allowance that the caller can give. `false` if the plan is blocked, or needs more.
    pub fn types(&mut self, intent: &Intent, kill: Option<usize>) -> Result<bool, String> {
        let plan = self.world.plan_with(intent);
        let helps = plan.blocked.iter().flat_map(|reason| &reason.help);
        // A blocked plan's advice for returning to the source begins with another command.
        self.printed =
            helps.map(|help| help.text()).collect::<Vec<_>>().join("\n").replace("to allow writes again", "");
        if !plan.is_applicable() {
            self.diary.push(format!(
                "  blocked: {:?} {:?}",
                plan.blocked.first().map(|it| (&it.reason, &it.help)),
                plan.failed_reads
            ));
            self.require_no_circle(intent, &plan)?;
            return Ok(false);
        }
        if self.hazards != Hazards::default() {
            self.diary.push(format!("  {:?}", self.hazards));
        }
        self.has_changed_data |= intent.restore.is_some();
        self.has_changed_data |= self.has_deleted_journal && plan.replaces_lost_cluster();
        if plan.needs().rollback && !self.has_changed_data {
            return Err("`--allow-rollback` is needed without a restore, a recovery or a move".to_owned());
        }
        if plan.needs().rollback && self.hazards.caller == Caller::ChartJob {
            self.diary.push("  refused: it needs --allow-rollback".to_owned());
            self.printed =
                Vec::from_iter(plan.warnings.iter().map(|warning| warning.message.text())).join("\n");
            return Ok(false);
        }
        self.has_released_half_a_stack |=
            plan.warnings.iter().any(|one| one.message.text().contains("`--adopt` would refuse"));
        let ended = self.runs(&plan, intent, kill);
        let rollback = if plan.needs().rollback { " --allow-rollback" } else { "" };
        let how = match &ended {
            Ended::Crashed => format!("killed after {}", self.world.read().last_call()),
            Ended::Report(Report { outcome: Outcome::Stopped { reason, .. }, .. }) => {
                format!("stopped: {}", reason.text())
            }
            Ended::Report(_) => "done".to_owned(),
        };
        self.diary.push(format!(
            "  {} steps{rollback}, ending with {:?}: {how}",
            plan.steps.len(),
            titles(&plan).last()
        ));
        if how == "done" {
            self.printed =
                Vec::from_iter(plan.warnings.iter().map(|warning| warning.message.text())).join("\n");
        }
        self.world.read().clients.harm.clone().map_or(Ok(true), Err)
    }

    fn runs(&mut self, plan: &Plan, intent: &Intent, kill: Option<usize>) -> Ended {
        let (world, now) = (&self.world, self.world.read().now);
        let resumed = unfinished(plan, &world.observed(intent).live, now).map(|run| run.digest);
        let mut state = world.state.borrow_mut();
        let last = state.journal.as_ref().and_then(|journal| journal.unfinished());
        let continues = last.is_some_and(|run| {
            run.resolved_intent.restore.is_some()
                && run.resolved_intent.restore == plan.resolved_intent.restore
        });
        let run_before = last.cloned();
        let was_allowed = state.clients.may_go_back;
        if !continues {
            state.end_allowance();
        }
        // This release cannot answer for the data that an earlier one starts.
        state.clients.may_go_back |= plan.needs().rollback || state.hides_record;
        state.clients.expects_snapshot &= plan.resolved_intent.end != Some(Ending::Destroy);
        self.hazards.schedule(&mut state);
        let (pvcs, first) = (state.pvcs.len(), state.calls);
        state.faults.extend(kill.map(|call| (first + call, Fault::CrashAfter)));
        drop(state);
        let ended = world.run_as(plan, resumed.or(plan.digest.clone().map(|it| it.0)).expect("a digest"));
        let mut state = world.state.borrow_mut();
        state.faults.clear();
        // A run that ends before it has recorded itself leaves the earlier run unfinished, with its allowance.
        if state.journal.as_ref().and_then(|journal| journal.unfinished()) == run_before.as_ref() {
            state.clients.may_go_back |= was_allowed;
        }
        if let Some((_, ordinal)) = self.hazards.lost_volume {
            // If the run has ended before that call, the volume is lost now.
            if state.blow.take().is_some() {
                state.lose_volume(ordinal);
            }
            self.has_lost_a_volume = true;
        }
        if state.journal.as_ref().is_none_or(|journal| journal.unfinished().is_none()) {
            state.end_allowance();
        }
        // `--allow-data-loss` has covered these.
        if plan.resolved_intent.end == Some(Ending::Destroy) && state.pvcs.len() < pvcs {
            self.has_changed_data |= !state.pvcs.is_empty();
            (state.clients.last_served, state.clients.have_left_the_source) = (Vec::new(), false);
            if state.pvcs.is_empty() {
                state.forget_deleted_data();
            }
        }
        ended
    }
}

/// Each snapshot has a hash of its own.
pub fn snapshot_at(path: String) -> Restore {
    Restore::Snapshot { sha256: path.clone(), path, bytes: 9, contents: Default::default() }
}
