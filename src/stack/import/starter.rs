//! The template that `init` writes: a short, commented stack file that is valid without edits.

/// Returns a stack file for a stack called `name`, showing the most common options.
pub fn starter(name: &str) -> String {
    STARTER.replace("NAME", name)
}

const STARTER: &str = r#"#:schema ./stack.schema.json
# For completion in your editor: etcdctl-stack schema > stack.schema.json

[stack]
name = "NAME"
namespace = "etcd-NAME"
# context = "production"      # the kubeconfig context to use

[cluster]
members = 3                   # 3 tolerate 1 failure, 5 tolerate 2
# Members refuse volumes without this directory. Keep it unique; it cannot change.
data_folder = "etcd-NAME"
# version = "3.6.18"          # pin it before you rely on this cluster

# [storage]
# size = "8Gi"                # can be raised later, but not lowered
# class = "fast-ssd"          # omit it for the cluster's default class
# on_scale_down = "retain"    # or "delete": PVCs of removed members
# on_destroy = "retain"       # or "delete": all PVCs when the stack is destroyed

# [resources]
# requests = { cpu = "250m", memory = "512Mi" }
# limits = { memory = "16Gi" }

# [etcd]
# quota = "3Gi"               # at most 45% of storage.size
# auto_compaction = "1h"      # or "1000 revisions", or "off"

# [[tls.users]]               # a client certificate in Secret NAME-user-app
# name = "app"

# [guard]                     # a pod that repairs the cluster automatically
# image = "etcdctl-stack:TAG" # in your registry; `etcdctl-stack image` writes it
# repairs = ["certificates", "space"]
"#;
