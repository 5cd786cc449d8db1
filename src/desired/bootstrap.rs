//! The bootstrap ConfigMap: the member list for an etcd process without data, and the
//! folder on each volume in which that process looks for data. etcd creates the folder with
//! mode 0700, without `lost+found` and the group of the volume. Members read its name when
//! they start, so that all of them can move to another one without a new template.
//!
//! Normally it is **sealed**: no pod finds its own name in the list. A pod with
//! data never reads it. A pod that lost its volume exits immediately with
//! "couldn't find local name", instead of forming an empty cluster or returning
//! under its old ID without remembering its vote.
//!
//! The only other state is an open **window**: a single member, the first one or
//! one that joins, finds its own name in the list. All others are listed as
//! `sealed.<ordinal>`. etcd accepts that, because it matches members by URL, and
//! no pod of a StatefulSet has such a name. So a voter that loses its volume
//! while the window is open cannot start either.

use serde_json::{Value, json};

use super::{Names, labels};
use crate::{
    stack::Stack,
    value::object::{DATA_MOUNT, Object},
};

/// The key with the path of the write-ahead log, if the stack has `inherited.wal_dir`.
pub(crate) const LOG_FOLDER: &str = "wal-dir";

/// The list of a sealed cluster.
const SEALED: &str = "sealed=https://sealed.invalid:2380";

/// Which members can start without data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Window {
    /// None.
    Sealed,
    /// Ordinal 0, as the first and only member.
    Founding,
    /// One ordinal, as a learner of a cluster whose members are these.
    Joining {
        /// The member that joins.
        ordinal: usize,
        /// All members that etcd lists, including the one that joins, by ordinal.
        members: Vec<usize>,
    },
}

/// The ConfigMap for a window, without a generated token.
pub fn window(stack: &Stack, names: &Names, window: &Window) -> Object {
    let (list, state) = match window {
        Window::Sealed => (SEALED.to_owned(), "existing"),
        Window::Founding => (format!("{}={}", names.member(0), names.peer_url(0)), "new"),
        Window::Joining { ordinal, members } => (join_list(names, *ordinal, members), "existing"),
    };
    let mut data = json!({ "initial-cluster": list, "initial-cluster-state": state });
    set_folder(&mut data, names, names.data_folder());
    labels::set_if_any(&mut data, "initial-cluster-token", &stack.token);
    labels::object(stack, names, names.bootstrap(), json!({ "data": data }))
}

/// Makes the `data` of the ConfigMap name this folder. Only the folder that a cluster came with has its
/// log elsewhere: a restore writes the log to the usual place.
pub(crate) fn set_folder(data: &mut Value, names: &Names, folder: &str) {
    data["data-folder"] = json!(folder);
    if names.inherited.wal_dir.is_some() {
        data[LOG_FOLDER] = json!(log_path(names, folder));
    }
}

/// Where members have the log for the data in this folder.
pub(crate) fn log_path(names: &Names, folder: &str) -> String {
    match &names.inherited.wal_dir {
        Some(log) if folder == names.data_folder() => format!("{DATA_MOUNT}/{log}"),
        _ => usual_log_path(folder),
    }
}

/// The same as a live ConfigMap has it.
pub(crate) fn log_path_in(object: &Object) -> Option<String> {
    object.body["data"][LOG_FOLDER].as_str().map(str::to_owned).or(data_folder(object).map(usual_log_path))
}

fn usual_log_path(folder: &str) -> String {
    format!("{DATA_MOUNT}/{folder}/member/wal")
}

/// The sealed ConfigMap.
pub fn sealed(stack: &Stack, names: &Names) -> Object {
    window(stack, names, &Window::Sealed)
}

impl Window {
    /// Returns which window a live ConfigMap has open; `None` for a list that no
    /// version of the tool writes.
    pub fn read(names: &Names, object: &Object) -> Option<Window> {
        let data = object.body.get("data")?;
        let list = data.get("initial-cluster")?.as_str()?;
        let state = data.get("initial-cluster-state")?.as_str()?;
        if state == "existing" && list == SEALED {
            return Some(Window::Sealed);
        }
        if state == "new" && list == format!("{}={}", names.member(0), names.peer_url(0)) {
            return Some(Window::Founding);
        }
        let entries: Vec<(&str, &str)> =
            list.split(',').map(|entry| entry.split_once('=')).collect::<Option<_>>()?;
        let members: Vec<usize> =
            entries.iter().map(|(_, url)| names.ordinal_of(url)).collect::<Option<_>>()?;
        let joins = |ordinal: &&usize| entries.iter().any(|(name, _)| *name == names.member(**ordinal));
        let ordinal = *members.iter().find(joins)?;
        (state == "existing" && list == join_list(names, ordinal, &members))
            .then_some(Window::Joining { ordinal, members })
    }
}

/// The folder with data that a bootstrap ConfigMap names.
pub fn data_folder(object: &Object) -> Option<&str> {
    object.body.pointer("/data/data-folder")?.as_str()
}

/// The token that a bootstrap ConfigMap has.
pub fn token(object: &Object) -> Option<&str> {
    object.body.pointer("/data/initial-cluster-token")?.as_str()
}

fn join_list(names: &Names, joiner: usize, members: &[usize]) -> String {
    let entry = |ordinal: &usize| {
        let name = if *ordinal == joiner { names.member(joiner) } else { format!("sealed.{ordinal}") };
        format!("{name}={}", names.peer_url(*ordinal))
    };
    members.iter().map(entry).collect::<Vec<_>>().join(",")
}
