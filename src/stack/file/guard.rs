//! The `[guard]` section before validation.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use crate::{stack::GuardMode, value::repair::Repair};

/// A pod next to the members that repairs them while nobody runs `apply`. It makes only the
/// repairs that are named here, and only on proof. It can read all of the stack's data.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::stack) struct GuardSection {
    /// An image with this tool in it: `etcdctl-stack image` writes one. The tag defaults to the
    /// version of the tool that applies the file.
    #[schemars(required, length(min = 1), extend("examples" = ["registry.example.com/etcdctl-stack"]))]
    pub image: Option<String>,
    /// What the guard may do without asking: `lost-pod`, `lost-volume`, `lost-node`, `certificates`,
    /// `space`, `history` and `replicas`. It reports the others. By default, it repairs nothing.
    #[schemars(extend("examples" = [["certificates", "space"]]))]
    pub repairs: Option<Vec<Repair>>,
    /// With `report`, the guard only says what it would do, and can write nothing but Events.
    /// Defaults to `repair`.
    #[schemars(extend("default" = "repair"))]
    pub mode: Option<GuardMode>,
    /// The sizes that `kubectl scale` can choose from, instead of `cluster.members`. A new cluster
    /// starts with the smallest. Any other number of replicas is undone.
    #[schemars(inner(range(min = 3, max = 7)), extend("examples" = [[3, 5]]))]
    pub sizes: Option<Vec<u8>>,
    /// How many PVCs the guard may give up within 24 hours, for `lost-volume`, `lost-node` and
    /// `sizes` together. Defaults to twice the number of members.
    #[schemars(range(min = 1, max = 100))]
    pub max_replacements: Option<u32>,
    /// How long the proof must hold before `lost-volume`, `lost-node` and `history` begin. `space`
    /// waits for at most `1m` of it, and `replicas` for at most `30s`. Defaults to `5m`.
    #[schemars(extend("default" = "5m"))]
    pub wait: Option<String>,
    /// Whether the guard deletes PVCs and history without saving a snapshot in `backup.bucket`
    /// first. Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub skip_snapshot: Option<bool>,
    /// Annotations for the guard's ServiceAccount, `NAME-guard`, with which the cloud gives it access to
    /// `backup.bucket`. The guard never runs as `backup.service_account`.
    #[schemars(extend("examples" = [{ "eks.amazonaws.com/role-arn": "arn:aws:iam::111122223333:role/etcd-backups" }]))]
    pub service_account_annotations: Option<BTreeMap<String, String>>,
}
