//! For how long each proof has held. This is only kept in memory, so a guard that restarts waits again.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::{
    Scene,
    proofs::{Concern, Need},
};
use crate::{value::member::Id, world::roster::Known};

/// What a guard remembers from one observation to the next.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Waits {
    since: BTreeMap<String, Timestamp>,
    /// For each member that is down, the pod in which its volume first looked lost.
    first_pods: BTreeMap<Id, String>,
}

impl Waits {
    /// When something has lasted long enough. It begins with the first call.
    pub(super) fn until(&mut self, key: &str, wait: SignedDuration, now: Timestamp) -> Timestamp {
        let since = *self.since.entry(key.to_owned()).or_insert(now);
        since.saturating_add(wait).unwrap_or(Timestamp::MAX)
    }

    /// Whether a member's volume looked lost in an earlier pod than this one too.
    pub(super) fn is_second_pod(&mut self, member: Id, uid: &str) -> bool {
        self.first_pods.entry(member).or_insert_with(|| uid.to_owned()) != uid
    }

    /// Forgets what no longer holds. A pod that keeps crashing has no last words while it tries again, so
    /// what it has proven holds for as long as its member is down.
    pub(super) fn keep_only(&mut self, scene: Scene<'_>, needs: &[Need], concerns: &[Concern]) {
        let is_down = |known: &&Known<'_>| known.listed.is_some() && known.answer().is_none();
        let down: Vec<&Known<'_>> = scene.roster.members().filter(is_down).collect();
        self.first_pods.retain(|member, _| down.iter().any(|known| known.id() == Some(*member)));
        let crashing = down.iter().filter_map(|known| Some(Need::key_of_lost_volume(&known.pod?.uid)));
        let concerns = concerns.iter().map(|concern| concern.key.clone());
        let held: Vec<String> = needs.iter().map(Need::key).chain(concerns).chain(crashing).collect();
        self.since.retain(|key, _| held.contains(key));
    }
}
