//! Detects a bootstrap ConfigMap that was pointed at another data directory while the members were running.
//!
//! Members only read the ConfigMap when they start, so nothing is lost yet. But each member that restarts would come
//! back with the other directory's data, so every plan is blocked until the ConfigMap has been corrected.

use serde_json::json;

use super::data_dirs;
use crate::{
    desired::{Desired, bootstrap_data_dir, set_data_dir},
    plan::{Blocked, Code, Command},
    value::message::message,
    world::{
        observed::Observed,
        roster::{MemberFacts, Roster},
    },
};

/// A mismatch between the data directory in the bootstrap ConfigMap and the one that the running members use.
pub struct Misdirected {
    pub reason: String,
    /// The arguments of the `kubectl` command that corrects the ConfigMap.
    pub patch: Vec<String>,
}

impl Misdirected {
    pub fn find(desired: &Desired, observed: &Observed) -> Option<Self> {
        let live = &observed.live;
        let journal = live.journal.found().filter(|journal| journal.unfinished_restore().is_none())?;
        let (running, cluster) = journal.previous()?;
        let roster = Roster::of(&desired.names, observed);
        let mut statuses = roster.members().filter_map(MemberFacts::response);
        let is_running = statuses.any(|status| Some(status.cluster_id) == cluster.cluster_id);
        if !is_running || !data_dirs::may_have_newer_directory(desired, live) {
            return None;
        }
        let bootstrap = desired.names.bootstrap();
        let named = live.object(&bootstrap).and_then(bootstrap_data_dir).filter(|named| *named != running)?;
        let mut patch = json!({ "data": {} });
        set_data_dir(&mut patch["data"], &desired.names, running);
        let patch = patch.to_string();
        let arguments = [
            "-n",
            &desired.names.namespace,
            "patch",
            "configmap",
            &bootstrap.name,
            "--type=merge",
            "-p",
            &patch,
        ];
        Some(Misdirected {
            reason: format!(
                "the members are using the data directory `{running}`, but `data-folder` in `{bootstrap}` \
                 names `{named}`: a member that restarts would load different data"
            ),
            patch: arguments.map(str::to_owned).into(),
        })
    }

    pub fn into_blocked(self) -> Blocked {
        let help = message!("{patch} corrects it", patch = Command::kubectl(self.patch));
        Blocked::because(Code::OtherDataDir, self.reason, help)
    }
}
