//! Reclaims database space: compacts the history, then defragments one member at a time, the leader last.

use super::state::{Maintenance, Move, Space, State};
use crate::{
    plan::{Action, Cost, Precondition, Step, actions::Inputs},
    value::member::can_lose,
};

#[derive(Debug)]
enum Maintain {
    /// Delete the old revisions of all keys.
    Compact,
    /// Rewrite a member's database file without its free pages.
    Defragment(usize),
}

pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let Maintenance { is_compacted, members } = state.maintain.as_ref()?;
    let follows = |ordinal: &&usize| Some(**ordinal) != state.leader;
    Some(Box::new(match members.iter().rev().find(follows).or(members.first()) {
        _ if !is_compacted => Maintain::Compact,
        Some(ordinal) => Maintain::Defragment(*ordinal),
        None => return None,
    }))
}

impl Move for Maintain {
    fn change(&self, state: &mut State) {
        let Some(Maintenance { is_compacted, members }) = &mut state.maintain else { return };
        match self {
            Maintain::Compact => *is_compacted = true,
            Maintain::Defragment(ordinal) => {
                members.remove(ordinal);
                if members.is_empty() && state.space == Space::Full {
                    // Assume that maintenance has freed enough space. An active alarm must still be cleared.
                    state.space = if state.has_alarm { Space::Regained } else { Space::Free };
                }
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        let Maintain::Defragment(ordinal) = self else {
            let title = "compact the history: old values of all keys are deleted and current values are \
                kept. Clients that watch from an earlier revision must list the keys again";
            return Step::new(title, vec![Action::Compact]);
        };
        let name = inputs.desired.names.member(*ordinal);
        let leads = before.leader == Some(*ordinal) && before.voters() > 1;
        let first = if leads { ", which transfers leadership first" } else { "" };
        let hand_over = before.leader_candidates(*ordinal);
        let downtime = (can_lose(before.voters()) == 0).then(|| Cost::Downtime { member: name.clone() });
        let title = format!("defragment {name}{first}: the member is unavailable in the meantime");
        let step = Step::new(title, vec![Action::Defragment { ordinal: *ordinal, name, hand_over }])
            .requires([Precondition::MayPause { ordinal: *ordinal }])
            .costing(downtime);
        Step { tally: Some(before.tally_with_one_voter_down()), ..step }
    }
}
