//! Lets `helm rollback` undo the last upgrade without a token.
//!
//! A rollback cannot pass a token, and `--atomic` and Flux use it unattended. For example, an upgrade enables auth, the
//! application fails, and Helm rolls back five minutes later. The rollback's Job may then disable auth again. It may
//! never delete data.

use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use super::helm_revision;
use crate::{
    plan::{Cost, Draft, PlannedFile},
    stack::{helm::IN_JOBS, parse_stored},
    value::{
        canonical::sha256,
        object::{Kind, Named, Object},
        safeguard::Safeguard,
    },
    world::observed::{
        Journal, Live,
        journal::{HelmUpgrade, RunRecord},
    },
};

/// How long after an upgrade its rollback is exempt.
const EXEMPTION_TIME: SignedDuration = SignedDuration::from_hours(1);

/// Returns [`Journal::helm_upgrade`] for when `run` follows the journal's run.
pub fn last_upgrade(journal: &Journal, run: &RunRecord) -> Option<HelmUpgrade> {
    let revision = helm_revision(&run.stack)?.number?;
    let last = journal.run.as_ref()?;
    let is_recorded = journal.helm_upgrade.as_ref().is_some_and(|upgrade| upgrade.revision == revision);
    if is_recorded || revision <= helm_revision(&last.stack)?.number? {
        return journal.helm_upgrade.clone();
    }
    Some(HelmUpgrade { revision, at: run.started_at, earlier_settings: hash_of_settings(&last.stack)? })
}

/// If the plan is a rollback of the last upgrade, it needs no consent to give up safeguards, or to revoke and delete
/// the clients that the upgrade has added.
pub(crate) fn exempt(plan: &mut Draft, file: PlannedFile<'_>, live: &Live, now: Timestamp) {
    let Some(upgrade) = undone_upgrade(file, live, now) else { return };
    for step in &mut plan.steps {
        step.costs.retain(
            |cost| !matches!(cost, Cost::Deletion { object } if is_added_client(object, upgrade, live)),
        );
        for cost in &mut step.costs {
            if let Cost::Safeguard { safeguard, needs_consent } = cost
                && *safeguard != Safeguard::BackupHistory
            {
                *needs_consent = false;
            }
        }
    }
}

/// Returns the last upgrade, if it is recent and `file` is a Job's file with the settings from before it.
fn undone_upgrade<'a>(file: PlannedFile<'_>, live: &'a Live, now: Timestamp) -> Option<&'a HelmUpgrade> {
    let upgrade = live.journal.found()?.helm_upgrade.as_ref()?;
    let is_undone = file.path == IN_JOBS
        && helm_revision(file.text)?.number? < upgrade.revision
        && now < upgrade.at + EXEMPTION_TIME
        && hash_of_settings(file.text)? == upgrade.earlier_settings;
    is_undone.then_some(upgrade)
}

/// Returns true if `named` is a Secret that was created since the upgrade began, or a client. The settings from before
/// the upgrade only lack the clients that it has added.
fn is_added_client(named: &Named, upgrade: &HelmUpgrade, live: &Live) -> bool {
    if named.kind == Kind::Client {
        return true;
    }
    let found = live.objects.iter().find(|(key, _)| key.kind == Kind::Secret && named.is(key));
    // Kubernetes records the creation in whole seconds.
    let created = found.and_then(|(_, secret)| secret.found()).and_then(Object::created);
    created.is_some_and(|created| created.as_second() >= upgrade.at.as_second())
}

fn hash_of_settings(text: &str) -> Option<String> {
    Some(sha256(&json!(parse_stored("applied", text).ok()?.stack)))
}
