//! Checks that the stack file still points to the location of the members' data.
//!
//! The location cannot change once the members have data. If the stack file pointed elsewhere, the data would appear
//! to be lost, and the advice for recovering lost data would be harmful. So the plan reports the changed key and
//! draws no conclusions about the data. Without a journal, `compare` and `destroy` fall back on the StatefulSet and
//! the bootstrap list.
//!
//! `data_dir_prefix` is the value of `cluster.data_folder`: a directory with one subdirectory per member, named after
//! the member's pod.
//!
//! For example, the journal records that the members keep their data on volumes, and someone changes `storage.kind`
//! to keep the data in the pods instead. The plan is blocked, and says to set the key back to `"volume"`.

use super::data_dirs::has_unrecorded_cluster;
use crate::{
    desired::{Desired, VOLUME_RECORD},
    plan::{Blocked, Code},
    value::{
        data_directory,
        member::DataPlace,
        object::{DATA_MOUNT, items},
    },
    world::observed::Live,
};

/// Blocks the plan if the stack file no longer points to the members' data, and names the key to revert. Returns
/// `None` if the location is unchanged or unknown.
///
/// If the journal does not record where the data is, only `cluster.data_folder` is checked. Its current value comes
/// from the StatefulSet, the journal of an interrupted bootstrap, or a PVC annotated with a cluster ID, in that
/// order.
pub fn check_location_unchanged(desired: &Desired, live: &Live) -> Option<Blocked> {
    let journal = live.journal.found().filter(|journal| journal.has_data());
    let Some(recorded) = journal.and_then(|journal| journal.place.as_ref()) else {
        let Some(set) = live.object(&desired.names.stateful_set()) else {
            if has_unrecorded_cluster(desired, live) {
                return check_data_folder(
                    desired,
                    parse_data_folder(&live.journal.found()?.place.as_ref()?.data_dir),
                );
            }
            let annotated_pvc = live.pvcs.found()?.iter().find(|pvc| pvc.cluster_id.is_some())?;
            return check_data_folder(desired, annotated_pvc.data_dir_prefix.as_deref());
        };
        let etcd = set.etcd()?;
        let flag_prefix = format!("--data-dir={DATA_MOUNT}/");
        let path = items(&etcd["args"]).find_map(|argument| argument.as_str()?.strip_prefix(&flag_prefix));
        return check_data_folder(desired, path.and_then(parse_data_folder));
    };
    let mut blocked = check_recorded_location(desired, recorded, journal?.data_dir.as_ref())?;
    if !live.has_journal_or_lock() {
        blocked.reason.push(format!(", according to the annotation `{VOLUME_RECORD}` of their PVCs"));
    }
    Some(blocked)
}

/// Compares the stack file with the data location in the journal. `active` is the data directory in use, unless that
/// is the default.
fn check_recorded_location(
    desired: &Desired,
    recorded: &DataPlace,
    active: Option<&String>,
) -> Option<Blocked> {
    let wanted = desired.names.data_place();
    if recorded.pvc_template == wanted.pvc_template
        && let Some(reason) = check_data_folder(desired, parse_data_folder(&recorded.data_dir))
    {
        return Some(reason);
    }
    let quoted = |value: &str| Some(format!("\"{value}\""));
    let (key, place, old) = match (&recorded.pvc_template, &wanted.pvc_template) {
        (None, Some(_)) => ("storage.kind", "in their pods".to_owned(), Some("its old value".to_owned())),
        (Some(_), None) => ("storage.kind", "on volumes".to_owned(), quoted("volume")),
        (Some(pvc), Some(wanted_pvc)) if pvc != wanted_pvc => {
            ("inherited.claim", format!("on the PVCs `{pvc}-{}-*`", desired.names.stack), quoted(pvc))
        }
        _ if recorded.data_dir != wanted.data_dir => {
            let place = match active {
                Some(named) if data_directory::is_named(named) => format!("in the directory `{named}`"),
                Some(restored) if *restored != recorded.data_dir => format!(
                    "in the directory `{restored}`, which a restore created to replace `{}`",
                    recorded.data_dir
                ),
                _ => format!("in the directory `{}`", recorded.data_dir),
            };
            ("inherited.data_dir", place, quoted(&recorded.data_dir))
        }
        _ if recorded.wal_dir != wanted.wal_dir => match &recorded.wal_dir {
            Some(wal_dir) => (
                "inherited.wal_dir",
                format!("with the write-ahead log in the directory `{wal_dir}`"),
                quoted(wal_dir),
            ),
            None => {
                ("inherited.wal_dir", "with the write-ahead log in its default location".to_owned(), None)
            }
        },
        _ => return None,
    };
    Some(immutable_key_error(key, &place, old))
}

/// Extracts the value of `cluster.data_folder` from the members' data path. Returns `None` if the path has no
/// per-member subdirectory.
fn parse_data_folder(path: &str) -> Option<&str> {
    path.split_once("/$(POD_NAME)/").map(|(own, _)| own)
}

/// Blocks the plan if `cluster.data_folder` differs from `actual`, the value that the members use.
fn check_data_folder(desired: &Desired, actual: Option<&str>) -> Option<Blocked> {
    (actual != desired.names.data_dir_prefix.as_deref()).then(|| match actual {
        Some(own) => immutable_key_error(
            "cluster.data_folder",
            &format!("below the directory `{own}`"),
            Some(format!("\"{own}\"")),
        ),
        None => immutable_key_error("cluster.data_folder", "in the same place on every volume", None),
    })
}

/// Builds the error for a change to the immutable `key`. `place` describes where the data is. `old` is the key's
/// previous value, or `None` if it was not set.
fn immutable_key_error(key: &str, place: &str, old: Option<String>) -> Blocked {
    let undo = old.map_or_else(|| format!("remove `{key}`"), |old| format!("set `{key}` back to {old}"));
    Blocked::because(
        Code::Immutable,
        format!("`{key}` cannot change: the members keep their data {place}"),
        format!("{undo}. To move the data, restore a snapshot into a new stack"),
    )
    .with_stack_key(key)
}
