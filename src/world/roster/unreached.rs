//! Who cannot reach a member that seems to serve? "We could not reach it" is never "it is down".
//!
//! This tool reaches members through port-forwards, and the guard through the pod network. If only one of them gets
//! no answer, its own way is the suspect.
//!
//! For example, on an overloaded machine this tool's connections to all five members time out, while their pods are
//! Ready. The cluster's health is then unknown. If instead `orders-1` answers this tool and not the guard, the
//! member is healthy, and the connection from other pods has failed.

use jiff::Timestamp;

use super::{Known, Roster};
use crate::{
    value::member::quorum,
    world::{
        observed::{Live, guard::Unreached},
        rules::links,
    },
};

impl Known<'_> {
    /// Why the member did not answer this tool, if nothing else speaks against the member: its pod is Ready, on a
    /// node that is not known to be silent, and its log shows no fault.
    pub(crate) fn only_unreached(&self) -> Option<&str> {
        let seems_well = self.seems_to_serve()
            && self.pod?.runs()
            && self.silent_node().is_none()
            && self.mixup().is_none()
            && self.shown_cause().is_none();
        self.status?.as_ref().err().map(String::as_str).filter(|_| seems_well)
    }
}

impl Roster<'_> {
    /// Whether too few voters answer this tool to judge the cluster, while nothing else speaks against any voter.
    /// A member that had really lost the others says so after an election timeout: it has no leader.
    pub(crate) fn is_out_of_reach(&self) -> bool {
        let Some(reading) = self.reading else { return false };
        let mut silent = self.members().filter(|known| known.is_voter() && known.answer().is_none());
        links::answering(reading).count() < quorum(self.voters())
            && links::answering(reading).all(|(_, status)| status.leader.0 != 0)
            && self.unknown().next().is_none()
            && silent.all(|known| known.only_unreached().is_some())
    }

    /// The members that answer this tool and not the guard. A pod that has changed lately does not count, because
    /// the guard may not have looked again yet.
    pub(crate) fn unreached_by_guard<'l>(&self, live: &'l Live, now: Timestamp) -> Vec<&'l Unreached> {
        let is_up = |unreached: &&Unreached| {
            self.members().filter(|known| known.name == unreached.member).any(|known| {
                let is_same_pod = known.pod.is_some_and(|pod| pod.ip == Some(unreached.address.ip()));
                known.answer().is_some()
                    && is_same_pod
                    && known.pod.is_some_and(|pod| pod.ready && pod.is_settled(now))
            })
        };
        let obstacles = live.guard_obstacles.found().into_iter().flatten();
        obstacles.flat_map(|obstacle| &obstacle.unreached).filter(is_up).collect()
    }
}
