//! Defines the simulator's state, its clock, and the faults that tests can inject.

use std::{
    cell::{Ref, RefCell},
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
    time::Duration,
};

use etcdctl_stack::{
    desired::{Desired, Names, ORDINALS},
    engine::execute::{Options, StopSignal, World, execute},
    plan::Plan,
    report::{Event, Report},
    value::{
        access::Auth,
        certificate::{Ca, Side},
        member::{Alarm, Id, Role},
        object::{Object, ObjectKey},
        quantity::Quantity,
    },
    world::observed::{Journal, LastExit, Neighbours, Password, PreviousOwner, SecretFacts},
};
use futures::FutureExt;
use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

/// What goes wrong with a call that changes something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// It has no effect, and the answer is lost.
    EffectLost,
    /// It has its effect, but the answer is lost.
    ResponseLost,
    /// The run dies before it.
    CrashBefore,
    /// The run dies right after it.
    CrashAfter,
    /// The server refuses it.
    Refused,
    /// The server refuses it, and every later call with the same name.
    RefusedForGood,
}

impl Fault {
    /// The faults that a run, or the next one, must get past without help.
    pub const ALL: [Fault; 4] =
        [Fault::EffectLost, Fault::ResponseLost, Fault::CrashBefore, Fault::CrashAfter];
}

/// What happens to a member during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Blow {
    /// Its volume is emptied and its process killed.
    Wipe,
    /// Its process ends, and its pod cannot be scheduled.
    Hold,
    /// Its peer traffic is cut.
    Cut,
    /// Its pod is deleted.
    Evict,
    /// Its PVC and its pod are deleted.
    LoseVolume,
}

/// How a run ended.
#[derive(Debug, PartialEq, Eq)]
pub enum Ended {
    Crashed,
    Report(Report),
}

/// A member as it is in a log. An unknown member has no ordinal.
#[derive(Clone, Debug, PartialEq)]
pub struct Listed {
    pub id: Id,
    pub urls: Vec<String>,
    pub ordinal: Option<usize>,
    pub name: String,
    pub role: Role,
}

/// What a member has in its log: acknowledged keys and the member list.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Log {
    pub term: u64,
    pub index: u64,
    pub keys: Vec<u64>,
    pub members: Vec<Listed>,
    pub removed: BTreeSet<Id>,
    /// Users and roles. A user that has a password has the version of its Secret.
    pub auth: Auth,
}

/// What etcd wrote to a volume.
#[derive(Clone, Debug)]
pub struct Data {
    pub id: Id,
    pub cluster: Id,
    pub log: Rc<Log>,
}

/// A PVC, and its volume.
#[derive(Clone, Debug)]
pub struct Pvc {
    pub uid: String,
    pub data: Option<Data>,
    /// The cluster ID in its annotation.
    pub recorded: Option<Id>,
    /// The data directory in its annotation.
    pub data_dir: Option<String>,
    pub data_dir_prefix: Option<String>,
    /// The labels and annotations that were patched onto it.
    pub patched: Value,
    pub terminating: bool,
    /// Whether it is from the template of an earlier release, and nobody has annotated it.
    pub prunable: bool,
    /// The requested size, and the size of its volume.
    pub requested: Quantity,
    pub capacity: Quantity,
    /// When the volume has grown.
    pub grows: Timestamp,
    /// Why the volume has not grown, once the driver has tried.
    pub expansion_cause: Option<etcdctl_stack::world::observed::ExpansionCause>,
    pub class: String,
    pub is_bound: bool,
}

/// The environment that a container was started with.
#[derive(Clone, Debug, PartialEq)]
pub struct Env {
    pub list: String,
    pub state: String,
    pub token: String,
    pub data_dir: String,
}

/// The state of a pod's container.
#[derive(Clone, Debug)]
pub enum Phase {
    /// It will start at this time, after scheduling or a back-off.
    Waiting(Timestamp),
    /// It was started with this environment, and etcd will run at this time.
    Booting(Timestamp, Env),
    /// etcd runs.
    Running,
}

/// A pod.
#[derive(Clone, Debug)]
pub struct Pod {
    pub uid: String,
    pub created: Timestamp,
    /// The StatefulSet that owns it.
    pub owner: Option<String>,
    pub revision: String,
    pub phase: Phase,
    /// Whether it has known a leader since its start: before that, it does not answer.
    pub served: bool,
    /// Since when it has not been Ready.
    pub unready_since: Option<Timestamp>,
    /// Since when it has been connected to the others that are.
    pub linked: Timestamp,
    pub restarts: i32,
    /// When etcd was started, if it runs.
    pub started_at: Option<Timestamp>,
    /// When and how etcd last exited.
    pub last_exit: Option<(Timestamp, LastExit)>,
    /// What etcd said when it died.
    pub words: Option<String>,
    /// When it will be gone, if it is being deleted.
    pub leaves: Option<Timestamp>,
    /// Whether its process connects to other members without TLS.
    pub plain: bool,
    /// Whether it takes its member out of the cluster and empties its volume when it stops.
    pub armed: bool,
    /// Whether its data is in the pod, and gone with it.
    pub without_volume: bool,
    /// The CAs that its process has loaded.
    pub loaded: BTreeMap<Side, Vec<Ca>>,
    /// Who signed the certificates that it presents.
    pub presents: BTreeMap<Side, String>,
}

/// The leader, and what it remembers about the others.
#[derive(Clone, Debug)]
pub struct Leader {
    pub ordinal: usize,
    pub id: Id,
    pub matched: BTreeMap<Id, u64>,
}

/// Something that a test does to the world.
pub type Happening = fn(&mut State);

/// Everything, as it is now.
#[derive(Clone)]
pub struct State {
    pub now: Timestamp,
    pub names: Rc<Names>,
    /// The peer URL of each ordinal.
    pub urls: Rc<[String]>,
    pub objects: BTreeMap<ObjectKey, Object>,
    pub secrets: BTreeMap<ObjectKey, SecretFacts>,
    /// When the kubelets bring a changed Secret into running pods.
    pub projected: BTreeMap<ObjectKey, Timestamp>,
    /// The Secrets with passwords of etcd's users.
    pub passwords: BTreeMap<String, Password>,
    /// The other manager that set `spec.replicas`.
    pub scaled_by: Option<String>,
    /// What another manager added to the environment of etcd.
    pub edited: Option<Value>,
    /// All pod templates so far, by the name of their revision, the newest last.
    pub revisions: Vec<(String, Value)>,
    /// When the StatefulSet's status will be updated.
    pub status_due: Timestamp,
    /// When a StatefulSet that is deleted without its pods will be gone.
    pub orphaned_at: Option<Timestamp>,
    /// The bootstrap ConfigMap before its last change, and when that was.
    pub window_before: Option<(Object, Timestamp)>,
    /// How long containers are still started with that one.
    pub stale: SignedDuration,
    pub counter: u64,
    pub format: crate::versions::Format,
    pub data_dirs: crate::data_dirs::DataDirs,
    pub source: Option<crate::source::Source>,
    pub problems: crate::problems::SimulatedProblems,
    /// `None` if every PVC is bound at once and every pod template works.
    pub platform: Option<crate::platform::Platform>,
    pub obstacles: crate::obstacles::Obstacles,
    /// What happens as the step with this number begins.
    pub before_step: Option<(usize, Happening)>,
    pub journal: Option<Journal>,
    /// Whether a run has deleted the journal and is continuing.
    pub over: bool,
    pub neighbours: Neighbours,
    pub pvcs: BTreeMap<usize, Pvc>,
    pub pods: BTreeMap<usize, Pod>,
    /// Pods that cannot be scheduled.
    pub held: BTreeSet<usize>,
    /// Members without peer traffic.
    pub cut: BTreeSet<usize>,
    /// Members that refuse all new connections, and since when.
    pub refusing: BTreeMap<usize, Timestamp>,
    pub leader: Option<Leader>,
    /// Since when there has been no leader.
    pub leaderless: Timestamp,
    pub alarms: Vec<Alarm>,
    pub acknowledged: Vec<u64>,
    pub history: crate::keys::History,
    pub clients: crate::clients::Clients,
    /// The Secrets of applications that have been written.
    pub bound: BTreeSet<ObjectKey>,
    /// What another tool still has around the cluster.
    pub previous_owner: Option<PreviousOwner>,
    pub bootstraps: usize,
    /// Whether clients have ever found the cluster.
    pub found_by_clients: bool,
    /// When auth was last enabled while clients could have watches open.
    pub enabled_at: Option<Timestamp>,
    /// When a user last lost read access or a password.
    pub revoked_at: Option<Timestamp>,
    /// The snapshots on this machine, by path, with their keys.
    pub snapshots: BTreeMap<String, Vec<u64>>,
    pub backups: crate::recovering::Backups,
    pub calls: usize,
    pub log: Vec<String>,
    pub faults: BTreeMap<usize, Fault>,
    /// The names of the calls that fail until someone fixes the cause.
    pub refused: BTreeSet<String>,
    /// Whether the tool neither sees nor writes the record on the PVCs, like a release from before that record.
    pub hides_record: bool,
    /// What happens to which member, and just before which call.
    pub blow: Option<(usize, Blow, usize)>,
    pub rules: crate::rules::Rules,
}

/// A world with one stack in it.
#[derive(Clone)]
pub struct Simulator {
    pub desired: Desired,
    pub state: RefCell<State>,
}

impl Simulator {
    pub fn new(desired: Desired) -> Self {
        let now = Timestamp::constant(1_800_000_000, 0);
        let names = desired.names.clone();
        let state = State {
            now,
            urls: (0..ORDINALS).map(|ordinal| names.peer_url(ordinal)).collect(),
            names: Rc::new(names),
            objects: BTreeMap::new(),
            secrets: BTreeMap::new(),
            projected: BTreeMap::new(),
            passwords: BTreeMap::new(),
            scaled_by: None,
            edited: None,
            revisions: Vec::new(),
            status_due: now,
            orphaned_at: None,
            window_before: None,
            stale: SignedDuration::ZERO,
            counter: 0,
            format: Default::default(),
            data_dirs: Default::default(),
            source: None,
            history: Default::default(),
            clients: Default::default(),
            bound: BTreeSet::new(),
            previous_owner: None,
            problems: Default::default(),
            platform: None,
            obstacles: Default::default(),
            before_step: None,
            journal: None,
            over: false,
            neighbours: Neighbours::default(),
            pvcs: BTreeMap::new(),
            pods: BTreeMap::new(),
            held: BTreeSet::new(),
            cut: BTreeSet::new(),
            refusing: BTreeMap::new(),
            leader: None,
            leaderless: now,
            alarms: Vec::new(),
            acknowledged: Vec::new(),
            bootstraps: 0,
            found_by_clients: false,
            enabled_at: None,
            revoked_at: None,
            snapshots: BTreeMap::new(),
            backups: Default::default(),
            calls: 0,
            log: Vec::new(),
            faults: BTreeMap::new(),
            refused: BTreeSet::new(),
            hides_record: false,
            blow: None,
            rules: crate::rules::Rules::at(now),
        };
        Simulator { desired, state: RefCell::new(state) }
    }

    /// Carries out a plan, until it ends or crashes.
    pub fn run(&self, plan: &Plan) -> Ended {
        // The rest of an interrupted destroy is approved with its own digest.
        let own = plan.resolved_intent.end.and(plan.digest.as_ref()).map(|digest| digest.0.clone());
        self.run_as(plan, own.unwrap_or_else(|| "test".into()))
    }

    /// The same under the approval with this digest.
    pub fn run_as(&self, plan: &Plan, approved: String) -> Ended {
        let options = Options {
            approved,
            steps_before: 0,
            made_namespace: false,
            who: "test".into(),
            tool_version: "test".into(),
            stack: String::new(),
            commit: None,
            pipeline: Default::default(),
            step_timeout: Duration::from_secs(120),
        };
        self.state.borrow_mut().over = false;
        let stop = StopSignal::default();
        let mut listen = |event| {
            let mut state = self.state.borrow_mut();
            let begins = |(step, _): &mut (usize, _)| matches!(event, Event::StepStart { number, .. } if number == *step);
            state.before_step.take_if(begins).into_iter().for_each(|(_, happen)| happen(&mut state));
        };
        // Nothing here really waits, so a future that is not done when first
        // polled has crashed.
        let run = execute(plan, &self.desired.names, self, &options, &stop, &mut listen).now_or_never();
        run.map_or(Ended::Crashed, Ended::Report)
    }

    /// Adds a fault to one call, counted over all runs.
    pub fn fault(&self, call: usize, fault: Fault) {
        self.state.borrow_mut().faults.insert(call, fault);
    }

    pub fn let_time_pass(&self, seconds: u64) {
        for _ in 0..seconds {
            self.sleep(Duration::from_secs(1)).now_or_never();
        }
    }

    pub fn calls(&self) -> usize {
        self.read().calls
    }

    /// The names of the calls that changed something.
    pub fn history(&self) -> Vec<String> {
        self.read().log.clone()
    }

    pub fn read(&self) -> Ref<'_, State> {
        self.state.borrow()
    }

    /// Does everything that is due.
    pub fn turn(&self) {
        self.state.borrow_mut().turn();
    }
}

impl State {
    /// A number that was never used before.
    pub fn fresh(&mut self) -> u64 {
        self.counter += 1;
        self.counter
    }

    /// Does everything that is due.
    pub fn turn(&mut self) {
        self.control();
        self.restore();
        self.start_containers();
        self.kill_periodically();
        self.kill_short_lived();
        self.elect();
        self.replicate();
        self.change_format();
        self.judge_quorum();
        self.probe();
    }
}
