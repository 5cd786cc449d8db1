//! Checks the etcd options that the members run with. The adoption is refused if those options are unknown, if they
//! put data where the stack would not find it, or if they reject certificates that the stack would accept.

use serde_json::Value;

use super::{data_dir_of, new_stack_advice};
use crate::{
    desired::Desired,
    value::{
        message::message,
        object::{NOT_SHOWN, Object},
        options::{
            LIMITS_ON_ACCESS, Refusal, data_path, option, separate_log, sources_elsewhere, unseen,
            wal_directory_on_volume,
        },
    },
    world::observed::{Live, Lookup},
};

/// Refuses members whose options could not be read. A member that is not running is refused by the health
/// check instead.
pub fn unread_options_refusals(desired: &Desired, live: &Live, set: &Object) -> Vec<Refusal> {
    match &live.previous_owner {
        Lookup::Found(owner) if !owner.starts.is_empty() => unseen(&desired.names.namespace, &owner.starts),
        // Other checks report these two cases.
        Lookup::Failed(_) => Vec::new(),
        _ if live.pods.found().is_none_or(Vec::is_empty) => Vec::new(),
        _ => unrecorded_options_refusal(set).into_iter().collect(),
    }
}

/// Refuses the adoption if the StatefulSet might not show all etcd options, and the running options were not read.
/// Older recordings contain only the StatefulSet.
fn unrecorded_options_refusal(set: &Object) -> Option<Refusal> {
    let source = sources_elsewhere(set.etcd()?).into_iter().next()?;
    Some(Refusal {
        why: format!(
            "`{source}` may set etcd options that the StatefulSet does not show. Checking them requires \
             the configuration of the running members, and it was not read"
        ),
        help: "plan against the cluster, or against a new recording".into(),
    })
}

/// Returns the options that make the members reject valid certificates now, but that the stack does not set.
pub fn dropped_access_limits(desired: &Desired, set: &Object) -> Vec<&'static str> {
    let value = |set: &Object, name: &str| option(set.etcd()?, name);
    let is_dropped = |name: &&str| {
        value(set, name).is_some_and(|old| !old.is_empty()) && value(&desired.stateful_set, name).is_none()
    };
    LIMITS_ON_ACCESS.into_iter().filter(is_dropped).collect()
}

/// Refuses an adoption that keeps trusting a CA, but drops a limit on its certificates, such as a revocation list.
pub fn dropped_access_limit_refusals(desired: &Desired, set: &Object) -> Vec<Refusal> {
    let keeps_ca = |name: &&str| {
        if name.starts_with("peer-") {
            desired.names.peer_tls && desired.stack.tls.existing.peer.is_some()
        } else {
            desired.checks_certificates()
        }
    };
    let refusal = |name: &str| Refusal {
        why: format!(
            "its members reject some certificates because of `--{name}`, and would accept them after the \
             adoption"
        ),
        help: format!(
            "set `{name}` under `[etcd.extra_args]`, and mount any file that it names. If you no longer need \
             the option, set it to \"\", or first remove it with the tool that deployed the cluster"
        )
        .into(),
    };
    dropped_access_limits(desired, set).into_iter().filter(keeps_ca).map(refusal).collect()
}

/// Refuses the adoption if a member would not find all of its data after a restart. Every member is checked,
/// because their options can differ.
pub fn misplaced_data_refusals(desired: &Desired, live: &Live, set: &Object) -> Vec<Refusal> {
    let members = live.as_each_started(set);
    let mut containers = members.iter().map(|(_, set)| set).chain([set]).filter_map(Object::etcd);
    let log = containers.find_map(|etcd| misplaced_wal_refusal(desired, etcd, set.pvc_template()));
    let path =
        |set: &Object| set.etcd().and_then(data_path).unwrap_or_else(|| "its default folder".to_owned());
    let other = members.iter().find(|(_, member_set)| data_dir_of(member_set) != data_dir_of(set));
    let data_dir_mismatch = members.first().zip(other).map(|((first, _), (pod, member_set))| Refusal {
        why: format!(
            "{first} keeps its data in `{}` but {pod} uses `{}`. All members of a stack must use the same \
             data directory path",
            path(set),
            path(member_set)
        ),
        help: new_stack_advice(),
    });
    log.into_iter().chain(data_dir_mismatch).collect()
}

/// Checks that `inherited.wal_dir` matches the location of a member's write-ahead log.
fn misplaced_wal_refusal(desired: &Desired, etcd: &Value, pvc: Option<&str>) -> Option<Refusal> {
    let wanted = desired.names.inherited.wal_dir.as_ref();
    let Some(path) = separate_log(etcd) else {
        return wanted.map(|wanted| Refusal {
            why: format!("a member has its write-ahead log in the default location instead of `{wanted}`"),
            help: "remove `inherited.wal_dir`, but first check that no other member keeps its write-ahead \
                 log in that directory"
                .into(),
        });
    };
    let why = match path.as_str() {
        NOT_SHOWN => "its write-ahead log is in a separate folder whose path is set in a Secret".to_owned(),
        path => format!("its write-ahead log is in a separate folder, `{path}`"),
    };
    match pvc.and_then(|pvc| wal_directory_on_volume(etcd, pvc)) {
        Some(wal_dir) if Some(&wal_dir) == wanted => None,
        Some(wal_dir) => {
            Some(Refusal { why, help: format!("set `inherited.wal_dir` to \"{wal_dir}\"").into() })
        }
        None => Some(Refusal {
            why: format!(
                "{why}, but a stack requires the log to be next to the data directory, on the same volume"
            ),
            help: message!(
                "do not just remove `wal-dir`: a member cannot work without its log. Instead, {new_stack}",
                new_stack = new_stack_advice()
            ),
        }),
    }
}
