//! The bootstrap ConfigMap, which holds etcd's initial member list and the name of the data directory.
//!
//! The data directory is a subdirectory of the volume. etcd creates it with mode 0700, and it has neither the
//! volume's `lost+found` nor its group permissions. Members read its name at startup, so we can switch them to
//! another directory without changing the pod template.
//!
//! The member list is normally **sealed**, meaning that it names no pod. A member with data ignores the list. A member
//! that has lost its data exits immediately with "couldn't find local name". Without the seal, that member could form
//! an empty cluster, or rejoin under its old ID without remembering its vote.
//!
//! To bootstrap the cluster or add a member, we open a **window**, in which the list names that member only. The
//! others are listed as `sealed.<ordinal>`, which is never the name of a StatefulSet's pod. etcd accepts these
//! placeholder names because it matches members by URL. A voter that loses its data while the window is open therefore
//! still cannot start.

use serde_json::{Value, json};

use super::{Names, labels};
use crate::{
    stack::Stack,
    value::{
        data_directory,
        object::{DATA_MOUNT, Object},
    },
};

/// The ConfigMap key for the WAL path. Only present if the stack sets `inherited.wal_dir`.
pub(crate) const WAL_DIR: &str = "wal-dir";

/// The member list of a sealed cluster.
const SEALED: &str = "sealed=https://sealed.invalid:2380";

/// Which members can start without data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Window {
    /// No member can start without data.
    Sealed,
    /// Ordinal 0, as the first and only member.
    Bootstrapping,
    /// One member, which joins the cluster as a learner.
    Joining {
        /// The member that joins.
        ordinal: usize,
        /// All members that etcd lists, including the one that joins, by ordinal.
        members: Vec<usize>,
    },
}

/// Builds the bootstrap ConfigMap for a window. It only has a cluster token if the stack file sets one.
pub fn window(stack: &Stack, names: &Names, window: &Window) -> Object {
    let (list, state) = match window {
        Window::Sealed => (SEALED.to_owned(), "existing"),
        Window::Bootstrapping => (format!("{}={}", names.member(0), names.peer_url(0)), "new"),
        Window::Joining { ordinal, members } => (member_list_for_join(names, *ordinal, members), "existing"),
    };
    let mut data = json!({ "initial-cluster": list, "initial-cluster-state": state });
    set_data_dir(&mut data, names, names.default_data_dir());
    labels::set_unless_empty(&mut data, "initial-cluster-token", &stack.token);
    labels::object(stack, names, names.bootstrap(), json!({ "data": data }))
}

/// Sets the data directory in the ConfigMap's `data`, along with the WAL path if the stack sets
/// `inherited.wal_dir`. If `data` has an open window, a named directory is given by its checked path, so that no
/// member starts empty beside data in the shared directory.
pub(crate) fn set_data_dir(data: &mut Value, names: &Names, data_dir: &str) {
    let is_open = data["initial-cluster"].as_str().is_some_and(|list| list != SEALED);
    data["data-folder"] = if is_open && data_directory::is_named(data_dir) {
        json!(data_directory::checked_path(data_dir))
    } else {
        json!(data_dir)
    };
    if names.inherited.wal_dir.is_some() {
        data[WAL_DIR] = json!(wal_path_for(names, data_dir));
    }
}

/// Returns the WAL path for a data directory. Only an adopted cluster's original directory can have a custom path,
/// because a restore writes the WAL to the default location.
pub(crate) fn wal_path_for(names: &Names, data_dir: &str) -> String {
    match &names.inherited.wal_dir {
        Some(log) if data_dir == names.default_data_dir() => format!("{DATA_MOUNT}/{log}"),
        _ => default_wal_path(data_dir),
    }
}

/// Returns the WAL path that a live bootstrap ConfigMap sets or implies.
pub(crate) fn wal_path_in_config_map(object: &Object) -> Option<String> {
    object.body["data"][WAL_DIR]
        .as_str()
        .map(str::to_owned)
        .or(bootstrap_data_dir(object).map(default_wal_path))
}

fn default_wal_path(data_dir: &str) -> String {
    format!("{DATA_MOUNT}/{data_dir}/member/wal")
}

impl Window {
    /// Parses the window in a live ConfigMap. Returns `None` if the member list is not in a format that any release of
    /// the tool writes.
    pub fn read(names: &Names, object: &Object) -> Option<Window> {
        let data = object.body.get("data")?;
        let list = data.get("initial-cluster")?.as_str()?;
        let state = data.get("initial-cluster-state")?.as_str()?;
        if state == "existing" && list == SEALED {
            return Some(Window::Sealed);
        }
        if state == "new" && list == format!("{}={}", names.member(0), names.peer_url(0)) {
            return Some(Window::Bootstrapping);
        }
        let entries: Vec<(&str, &str)> =
            list.split(',').map(|entry| entry.split_once('=')).collect::<Option<_>>()?;
        let members: Vec<usize> =
            entries.iter().map(|(_, url)| names.ordinal_of(url)).collect::<Option<_>>()?;
        let is_joining = |ordinal: &&usize| entries.iter().any(|(name, _)| *name == names.member(**ordinal));
        let ordinal = *members.iter().find(is_joining)?;
        (state == "existing" && list == member_list_for_join(names, ordinal, &members))
            .then_some(Window::Joining { ordinal, members })
    }
}

/// Returns the data directory named in a bootstrap ConfigMap.
pub fn bootstrap_data_dir(object: &Object) -> Option<&str> {
    let path = object.body.pointer("/data/data-folder")?.as_str()?;
    Some(data_directory::split_checked_path(path).map_or(path, |(_, data_dir)| data_dir))
}

/// Returns the `initial-cluster-token` of a bootstrap ConfigMap.
pub fn token(object: &Object) -> Option<&str> {
    object.body.pointer("/data/initial-cluster-token")?.as_str()
}

fn member_list_for_join(names: &Names, joiner: usize, members: &[usize]) -> String {
    let entry = |ordinal: &usize| {
        let name = if *ordinal == joiner { names.member(joiner) } else { format!("sealed.{ordinal}") };
        format!("{name}={}", names.peer_url(*ordinal))
    };
    members.iter().map(entry).collect::<Vec<_>>().join(",")
}
