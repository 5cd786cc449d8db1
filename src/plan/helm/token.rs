//! The token in `tool.allow.once`, which approves one change of a Helm release.
//!
//! A token names its kinds of grant, and ends with one hash for each safeguard and for each other kind. For example,
//! `plan -` cannot read a Secret, and so prints a token for a safeguard and for downtime. The Job can read the Secret,
//! and only needs downtime. That hash is in the token, so the token approves the Job's plan.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::matches_stack_file;
use crate::{
    plan::{Draft, Flag, Grant, model::grant::Binding, rollback, vanished},
    stack::{
        Stack,
        helm::{Allow, Release},
    },
    value::{
        canonical::sha256,
        object::{Kind, Named, Object, ObjectKey},
    },
    world::observed::Live,
};

/// The number of hexadecimal digits in each hash of a token.
const HASH_LENGTH: usize = 12;

/// Returns the flags that a plan needs and that a token can give, or `None` if it needs none of them.
///
/// The `once` field holds the token. It is derived from the stack, and from what each grant is bound to. It therefore
/// cannot approve a different change, or the same change twice.
pub fn required_helm_allowances(stack: &Stack, plan: &Draft, live: &Live) -> Option<Allow> {
    let mut allow = Allow::default();
    let mut kinds = Vec::new();
    let mut groups: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for grant in plan.grants().0 {
        let Some(binding) = grant.binding() else { continue };
        let kind = match grant.flag() {
            Flag::DataLoss(pvc) => {
                allow.data_loss.push(pvc);
                "data-loss"
            }
            Flag::Delete(object) => {
                allow.delete.push(object.to_string());
                "delete"
            }
            Flag::Downtime => {
                allow.downtime = true;
                "downtime"
            }
            Flag::Rollback => {
                allow.empty_cluster = true;
                "empty"
            }
        };
        kinds.push(kind);
        let safeguard = if let Grant::GiveUp(safeguard) = grant { Some(safeguard) } else { None };
        let identity = json!([grant.flag().to_string(), identify(&binding, stack, plan, live)]);
        groups.entry((kind, safeguard)).or_default().insert(identity.to_string());
    }
    kinds.dedup();
    let hashes = groups.values().map(|group| sha256(&json!([stack, group]))[..HASH_LENGTH].to_owned());
    allow.once = format!("{}-{}", kinds.join("-"), String::from_iter(hashes));
    (!kinds.is_empty()).then_some(allow)
}

/// Returns the live state that a token is bound to.
fn identify(binding: &Binding<'_>, stack: &Stack, plan: &Draft, live: &Live) -> Value {
    match *binding {
        Binding::Pvc(name) => json!(live.pvc(name).map(|pvc| &pvc.uid)),
        Binding::Pod(name) => json!(live.pod(name).map(|pod| &pod.uid)),
        Binding::Object(named) => {
            let objects = live.objects.iter().filter(|(key, _)| Named::from(*key) == *named);
            objects.filter_map(|(_, object)| object.found()?.uid()).collect()
        }
        Binding::Client(name) => {
            let own = plan.revoked_certificates().filter(|certificate| certificate.client() == name);
            own.map(|certificate| certificate.serial.to_string()).collect()
        }
        Binding::Settings => json!(safeguarded_object_versions(live)),
        Binding::SettingsAndPods => {
            let pods = live.pods.found().into_iter().flatten().map(|pod| pod.uid.clone());
            pods.chain(safeguarded_object_versions(live)).collect()
        }
        Binding::Loss => identify_loss(stack, live),
    }
}

/// Identifies one loss of a cluster by the namespace's UID and the newest backup. A later loss differs in at least one
/// of them, unless no backup was made in between.
fn identify_loss(stack: &Stack, live: &Live) -> Value {
    let namespace = live.object(&ObjectKey::cluster_wide(Kind::Namespace, &stack.namespace));
    let newest = vanished::newest_backup_of_lost_data(live);
    json!([
        namespace.and_then(Object::uid),
        newest.map(|backup| (backup.cluster_id, backup.revision, backup.saved_at))
    ])
}

/// Returns the UID and generation of each CronJob and NetworkPolicy. A safeguard has no UID, so without these, a token
/// that once ended the backups would end them again after they were brought back.
fn safeguarded_object_versions(live: &Live) -> Vec<String> {
    let objects =
        live.objects.iter().filter(|(key, _)| [Kind::CronJob, Kind::NetworkPolicy].contains(&key.kind));
    let metadata = objects.filter_map(|(_, object)| Some(&object.found()?.body["metadata"]));
    metadata.map(|metadata| format!("{}/{}", metadata["uid"], metadata["generation"])).collect()
}

/// Returns the allowances that the token in `tool.allow.once` grants. A token is valid if it covers this plan. It is
/// also valid if it approved an unfinished run with the same stack configuration.
pub fn allowances_granted_by_token(once: &str, stack: &Stack, plan: &Draft, live: &Live) -> Option<Allow> {
    let resumed = || {
        let run = live.journal.found()?.unfinished().filter(|run| matches_stack_file(stack, &run.stack))?;
        // An earlier release leaves a rollback unfinished, with the file and the spent token of an earlier run.
        if rollback::is_rollback(run, live) { None } else { Release::of(&run.stack)?.settings?.granted }
    };
    let covered = required_helm_allowances(stack, plan, live)
        .filter(|required| hashes_in(&required.once).is_subset(&hashes_in(once)))
        .map(|required| Allow { once: once.to_owned(), ..required });
    covered.into_iter().chain(resumed()).find(|allow| allow.once == once)
}

fn hashes_in(token: &str) -> BTreeSet<&[u8]> {
    token.rsplit('-').next().unwrap_or_default().as_bytes().chunks(HASH_LENGTH).collect()
}
