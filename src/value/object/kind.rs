//! The table of object kinds that the tool works with.

use std::{fmt, str::FromStr};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Where the objects of a kind live.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    /// Cluster-scoped.
    Cluster,
    /// Namespaced, but not generated from the stack file.
    Namespace,
    /// In the stack's namespace, and created and pruned by `apply`.
    Stack,
    /// Stored in etcd instead of Kubernetes.
    Etcd,
    /// Not stored anywhere, and only named in `--allow-delete`.
    Allowance,
}

/// Defines `Kind` from a table that lists each kind's API group, version, resource name and scope.
macro_rules! kinds {
    ($($(#[$doc:meta])* $kind:ident: $group:literal, $version:literal, $plural:literal, $scope:ident;)*) => {
        /// A kind of object that the tool reads or writes.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
        pub enum Kind {
            $($(#[$doc])* $kind,)*
        }

        impl Kind {
            const ALL: &[Kind] = &[$(Kind::$kind),*];

            /// API group ("" for the core group) and version.
            pub fn group_version(self) -> (&'static str, &'static str) {
                match self { $(Kind::$kind => ($group, $version),)* }
            }

            /// The resource name in URLs and permissions.
            pub fn plural(self) -> &'static str {
                match self { $(Kind::$kind => $plural,)* }
            }

            pub(crate) fn scope(self) -> Scope {
                match self { $(Kind::$kind => Scope::$scope,)* }
            }
        }
    };
}

kinds! {
    /// `v1` Namespace.
    Namespace: "", "v1", "namespaces", Cluster;
    /// `v1` Secret.
    Secret: "", "v1", "secrets", Stack;
    /// `v1` ConfigMap.
    ConfigMap: "", "v1", "configmaps", Stack;
    /// `v1` Service.
    Service: "", "v1", "services", Stack;
    /// `policy/v1` PodDisruptionBudget.
    PodDisruptionBudget: "policy", "v1", "poddisruptionbudgets", Stack;
    /// `networking.k8s.io/v1` NetworkPolicy.
    NetworkPolicy: "networking.k8s.io", "v1", "networkpolicies", Stack;
    /// `monitoring.coreos.com/v1` PodMonitor, of the Prometheus operator.
    PodMonitor: "monitoring.coreos.com", "v1", "podmonitors", Stack;
    /// `monitoring.coreos.com/v1` PrometheusRule.
    PrometheusRule: "monitoring.coreos.com", "v1", "prometheusrules", Stack;
    /// `apps/v1` StatefulSet.
    StatefulSet: "apps", "v1", "statefulsets", Stack;
    /// `batch/v1` CronJob.
    CronJob: "batch", "v1", "cronjobs", Stack;
    /// `v1` PersistentVolumeClaim.
    PersistentVolumeClaim: "", "v1", "persistentvolumeclaims", Namespace;
    /// `v1` Pod.
    Pod: "", "v1", "pods", Namespace;
    /// `v1` Node.
    Node: "", "v1", "nodes", Cluster;
    /// `storage.k8s.io/v1` StorageClass.
    StorageClass: "storage.k8s.io", "v1", "storageclasses", Cluster;
    /// `coordination.k8s.io/v1` Lease.
    Lease: "coordination.k8s.io", "v1", "leases", Namespace;
    /// `apps/v1` Deployment.
    Deployment: "apps", "v1", "deployments", Stack;
    /// `v1` ServiceAccount.
    ServiceAccount: "", "v1", "serviceaccounts", Stack;
    /// `rbac.authorization.k8s.io/v1` Role. It is called `RbacRole` because `Role` means an etcd role.
    RbacRole: "rbac.authorization.k8s.io", "v1", "roles", Stack;
    /// `rbac.authorization.k8s.io/v1` RoleBinding.
    RoleBinding: "rbac.authorization.k8s.io", "v1", "rolebindings", Stack;
    /// An etcd user. This is not a Kubernetes object.
    User: "", "v1", "users", Etcd;
    /// An etcd role. This is not a Kubernetes object.
    Role: "", "v1", "roles", Etcd;
    /// A protection that a plan gives up, as `--allow-delete` names it. This is not a Kubernetes object.
    Safeguard: "", "v1", "safeguards", Allowance;
    /// A client whose certificates a plan revokes, as `--allow-delete` names it. This is not a Kubernetes object.
    Client: "", "v1", "clients", Allowance;
}

impl Kind {
    /// `apiVersion`, as written in an object.
    pub fn api_version(self) -> String {
        match self.group_version() {
            ("", version) => version.to_owned(),
            (group, version) => format!("{group}/{version}"),
        }
    }

    /// `kind`, as written in an object.
    pub fn api_kind(self) -> String {
        if self == Kind::RbacRole { Kind::Role } else { self }.to_string()
    }

    /// Whether objects of this kind belong to a namespace.
    pub fn namespaced(self) -> bool {
        matches!(self.scope(), Scope::Namespace | Scope::Stack)
    }
}

impl FromStr for Kind {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        Kind::ALL.iter().copied().find(|kind| kind.to_string().eq_ignore_ascii_case(text)).ok_or(())
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}
