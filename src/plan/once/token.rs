//! Computes the token that allows one change.
//!
//! ```text
//! data-loss-downtime-7f3a91c2d04e5b17a0c36
//! └ kinds of grant ┘ └─┬─┘└ 8 digits each┘
//!                   install
//! ```
//!
//! There is one hash for the operations, one for each safeguard, and one for each other kind of grant. For example, `plan -` cannot read a Secret,
//! and so prints a token for a safeguard and for downtime. Helm's Job can read the Secret, and only needs downtime. That
//! hash is in the token, so the token covers the Job's plan.
//!
//! A token is no secret, and no approval. It only guards against repeating a change, or allowing another one.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::{
    desired::Names,
    plan::{Draft, Grant, vanished},
    stack::{Once, Stack},
    value::{
        canonical::sha256,
        object::{Kind, Named, Object},
    },
    world::observed::{Live, Lookup},
};

const INSTALL_DIGITS: usize = 5;
const HASH_DIGITS: usize = 8;

/// One lifetime of a stack, or the time before it has a journal.
pub(super) struct Install<'a> {
    stack: &'a Stack,
    live: &'a Live,
    id: Value,
}

impl<'a> Install<'a> {
    /// Returns `None` if nothing tells this install from a later one, as when the namespace does not exist.
    pub fn of(stack: &'a Stack, live: &'a Live) -> Option<Self> {
        let id = if live.has_stored_journal() {
            json!(live.install_id.as_ref()?)
        } else {
            let names = Names::of(stack);
            let set = live.object(&names.stateful_set()).map(|set| &set.body["metadata"]);
            let namespace = live.object(&names.namespace_key())?.uid()?;
            // A `destroy` leaves the CA behind, which tells the time after it from the time before a recovery.
            let ca = live.object(&names.client_ca()).map(Object::resource_version);
            json!([namespace, ca, set.map(|metadata| [&metadata["uid"], &metadata["generation"]])])
        };
        Some(Install { stack, live, id })
    }

    /// An operation such as a restart leaves no trace but in the journal. If a running stack lost its journal twice,
    /// a token from the first time would therefore be valid again.
    pub fn can_remember_operations(&self) -> bool {
        self.live.has_stored_journal() || self.live.object(&Names::of(self.stack).stateful_set()).is_none()
    }

    fn digits(&self) -> String {
        sha256(&self.id)[..INSTALL_DIGITS].to_owned()
    }

    /// Returns the token for the operations in `once`, and for these grants of `plan`.
    pub fn token_for(&self, once: &Once, grants: &[Grant], plan: &Draft) -> String {
        let mut groups: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
        for grant in grants {
            let safeguard = if let Grant::GiveUp(safeguard) = grant { Some(*safeguard) } else { None };
            let identity = json!([grant.flag().to_string(), self.identify(grant, plan)]);
            groups.entry((kind(grant), safeguard)).or_default().insert(identity.to_string());
        }
        let mut kinds = Vec::from_iter(groups.keys().map(|(kind, _)| *kind));
        kinds.dedup();
        let kinds = if kinds.is_empty() { "once".to_owned() } else { kinds.join("-") };
        if !once.operations.is_empty() {
            groups.insert(("once", None), BTreeSet::new());
        }
        let journal = self.live.journal.found().filter(|_| self.live.has_stored_journal());
        let last_spent = journal.and_then(|journal| journal.spent_tables.last());
        let abandoned = journal.and_then(|journal| journal.unfinished()).filter(|_| once.intent.abandon);
        let change =
            json!([self.stack, once.operations, self.id, last_spent, abandoned.map(|run| &run.digest)]);
        let hashes = groups.values().map(|group| sha256(&json!([change, group]))[..HASH_DIGITS].to_owned());
        format!("{kinds}-{}{}", self.digits(), String::from_iter(hashes))
    }

    /// Returns what tells the target of a grant from a later one with the same name. That is never a pod, which a drain
    /// can recreate between the review and the merge.
    fn identify(&self, grant: &Grant, plan: &Draft) -> Value {
        match grant {
            Grant::DataLoss(pvc) | Grant::DataAtRisk(pvc) => json!(self.live.pvc(pvc).map(|pvc| &pvc.uid)),
            Grant::Delete(Named { kind: Kind::Client, name }) => {
                let own = plan.revoked_certificates().filter(|certificate| certificate.client() == name);
                own.map(|certificate| certificate.serial.to_string()).collect()
            }
            Grant::Delete(named) => {
                let objects = self.live.objects.iter().filter(|(key, _)| Named::from(*key) == *named);
                objects.filter_map(|(_, object)| object.found().and_then(Object::uid)).collect()
            }
            Grant::EmptyCluster => self.identify_loss(),
            Grant::Rollback => json!(plan.recorded),
            Grant::GiveUp(_) | Grant::Downtime(_) => Value::Null,
        }
    }

    /// Identifies one loss of a cluster by its newest backup.
    fn identify_loss(&self) -> Value {
        let newest = vanished::newest_backup_of_lost_data(self.live);
        json!(newest.map(|backup| (backup.cluster_id, backup.revision, backup.saved_at)))
    }
}

/// Whether `token` is well formed, and shows another install. No token is made while the namespace is missing.
pub(super) fn is_of_other_install(token: &str, stack: &Stack, live: &Live) -> bool {
    let Some((shown, _)) = split(token) else { return false };
    match Install::of(stack, live) {
        Some(install) => shown != install.digits(),
        None => live.objects.get(&Names::of(stack).namespace_key()).is_some_and(Lookup::is_absent),
    }
}

fn kind(grant: &Grant) -> &'static str {
    match grant {
        Grant::DataLoss(_) | Grant::DataAtRisk(_) => "data-loss",
        Grant::Delete(_) | Grant::GiveUp(_) => "delete",
        Grant::Downtime(_) => "downtime",
        Grant::Rollback => "rollback",
        Grant::EmptyCluster => "empty",
    }
}

/// Whether the token `given` has every hash of the token `needed`.
pub(super) fn covers(given: &str, needed: &str) -> bool {
    split(given).zip(split(needed)).is_some_and(|((_, given), (_, needed))| needed.is_subset(&given))
}

/// Returns a token's install and its hashes, or `None` if it is malformed.
fn split(token: &str) -> Option<(&str, BTreeSet<&[u8]>)> {
    let (_, digits) = token.rsplit_once('-')?;
    let (install, hashes) = digits.split_at_checked(INSTALL_DIGITS)?;
    let is_well_formed = digits.bytes().all(|digit| digit.is_ascii_hexdigit())
        && !hashes.is_empty()
        && hashes.len() % HASH_DIGITS == 0;
    is_well_formed.then(|| (install, hashes.as_bytes().chunks(HASH_DIGITS).collect()))
}
