//! Generates the disruptions in a history other than killed runs: failed calls, lost volumes, manual edits,
//! and runs by an earlier release or the chart's Job.

use etcdctl_stack::{desired::bootstrap_data_dir, value::object::Object};

use super::{
    dice::Dice,
    person::{Act, Person},
};
use crate::simulator::{Blow, Fault, State};

/// Who runs a command.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Caller {
    /// Gives every allowance that the plan asks for.
    #[default]
    Person,
    /// Gives every allowance too, but runs a release that neither reads nor updates the record on the PVCs.
    EarlierRelease,
    /// Cannot give `--allow-rollback`.
    ChartJob,
}

/// What is in store for the next run. Calls are counted from the start of that run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Hazards {
    pub caller: Caller,
    /// The call that fails, and how.
    pub failure: Option<(usize, Fault)>,
    /// The call before which a volume is lost, and the ordinal of that volume.
    pub lost_volume: Option<(usize, usize)>,
}

impl Hazards {
    fn draw(dice: &mut Dice, act: Act, may_lose_volume: bool) -> Self {
        let mut hazards = Hazards::default();
        let span = if act == Act::Move { 80 } else { 48 };
        if dice.percent(12) {
            hazards.caller = Caller::EarlierRelease;
        } else if matches!(act, Act::Apply | Act::Scale | Act::Upgrade | Act::Hibernate) && dice.percent(30) {
            hazards.caller = Caller::ChartJob;
        }
        if dice.percent(15) {
            let fault = if dice.percent(70) { Fault::Refused } else { Fault::RefusedForGood };
            hazards.failure = Some((dice.below(span), fault));
        }
        let changes_data = matches!(act, Act::Restore | Act::Previous | Act::Recover | Act::Move);
        if may_lose_volume && changes_data && dice.percent(30) {
            let ordinal = if dice.percent(60) { 0 } else { 1 + dice.below(2) };
            hazards.lost_volume = Some((dice.below(span), ordinal));
        }
        hazards
    }

    /// Schedules the failure and the loss for the run that is about to begin.
    pub fn schedule(self, state: &mut State) {
        let first = state.calls;
        state.faults.extend(self.failure.map(|(call, fault)| (first + call, fault)));
        state.blow = self.lost_volume.map(|(call, ordinal)| (first + call, Blow::LoseVolume, ordinal));
    }
}

impl Person {
    /// Draws the hazards of the next run, unless this history only has kills.
    pub fn draw_hazards(&mut self, act: Act) {
        let may_lose_volume = !self.file.is_in_memory && !self.has_lost_a_volume;
        if let Some(dice) = &mut self.hazard_dice {
            self.hazards = Hazards::draw(dice, act, may_lose_volume);
        }
    }

    /// Now and then does one of the edits by hand that are possible at the moment.
    pub fn may_interfere(&mut self) -> Result<(), String> {
        let acts = [
            (Act::DisarmCopy, self.has_fenced_copy(), 50),
            (Act::StopByHand, self.can_stop_by_hand(), 15),
            (Act::RestoreConfigMap, !self.outdated_config_maps().is_empty(), 25),
        ];
        for (act, is_possible, percent) in acts {
            if is_possible && self.hazard_dice.as_mut().is_some_and(|dice| dice.percent(percent)) {
                self.does(act, None)?;
            }
        }
        Ok(())
    }

    /// Whether a member runs on the copy of a move, with the alarm that it has from the stopped source.
    fn has_fenced_copy(&self) -> bool {
        let state = self.world.read();
        let is_source_stopped = state.source.as_ref().is_some_and(|source| source.is_stopped);
        is_source_stopped && !state.alarms.is_empty() && state.replicas() > 0
    }

    pub fn disarms_the_copy(&mut self) {
        self.world.let_time_pass(5);
        if self.has_fenced_copy() && self.world.leader().is_some() {
            self.world.by_hand(|state| state.alarms.clear());
        }
    }

    fn can_stop_by_hand(&self) -> bool {
        let state = self.world.read();
        // A voter that was promoted but not recorded is not started again, and only `--recover` gets past that.
        let recorded = state.journal.as_ref().map_or(0, |journal| journal.members.len());
        let lacks_second_voter = self.world.voters() == 2 && recorded < 2;
        self.has_changed_data && !self.file.is_in_memory && state.replicas() > 0 && !lacks_second_voter
    }

    pub fn stops_the_members(&mut self) {
        if self.can_stop_by_hand() {
            self.world.scale(0);
            self.world.let_time_pass(3);
        }
    }

    /// Keeps a copy of the sealed bootstrap ConfigMap, as a backup of the namespace would.
    pub fn backs_up_the_config_map(&mut self) {
        let state = self.world.read();
        if state.pvcs.is_empty() {
            self.config_maps.clear();
        } else if self.world.is_sealed() {
            let config_map = &state.objects[&state.names.bootstrap()];
            self.config_maps.entry(state.data_dirs.in_use.clone()).or_insert_with(|| config_map.clone());
        }
    }

    fn outdated_config_maps(&self) -> Vec<Object> {
        let state = self.world.read();
        let is_outdated = |copy: &&Object| bootstrap_data_dir(copy) != Some(&state.data_dirs.in_use);
        self.config_maps.values().filter(is_outdated).cloned().collect()
    }

    /// Only while the members are stopped, because all simulated members share one data directory.
    pub fn puts_back_a_config_map(&mut self) {
        let Some(copy) = self.dice.one_of(&self.outdated_config_maps()) else { return };
        let mut state = self.world.state.borrow_mut();
        if state.replicas() > 0 || !state.pods.is_empty() {
            return;
        }
        self.diary.push(format!("  it names {:?}", bootstrap_data_dir(&copy)));
        state.clients.allowed_start = None;
        state.use_data_dir(&copy);
        let data = copy.body["data"].clone();
        state.objects.entry(copy.key.clone()).or_insert(copy).body["data"] = data;
    }
}
