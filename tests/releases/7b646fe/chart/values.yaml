# You can set any table of a stack file here, with the same keys and defaults. See docs/stack-file.md.
#
#   cluster:
#     members: 5
#   storage:
#     size: 20Gi
#   guard:
#     repairs: [lost-volume, certificates, space]
#
# The stack is called RELEASE-etcd, unless you set `stack.name`.

# Settings for the Jobs that run etcdctl-stack.
tool:
  # An image with etcdctl-stack in it. Also the default of `guard.image` and `backup.image`.
  image: ""
  # The digest that `plan -` prints. If set, the Jobs refuse any other plan, unless there is nothing to do.
  expect: ""
  # Whether every install, upgrade and rollback needs `expect`. The stack remembers this, so it also holds for a
  # rollback to an earlier revision. Turning it on or off needs a reviewed plan.
  require_expect: false
  # A plan that deletes data or makes the cluster unavailable fails the upgrade, unless it is allowed here.
  allow:
    # The token printed by a refused upgrade or by `plan -`. It approves only that change, so it is safe to leave
    # here.
    once: ""
    # The next three settings also approve later upgrades, until you remove them. `data_loss` lists the PVCs whose
    # data may be deleted, `delete` lists the objects that may be deleted (as KIND/NAME), and `downtime` lets the
    # cluster become unavailable.
    data_loss: []
    delete: []
    downtime: false
  # Whether `helm uninstall` also stops members without volumes, which deletes their data.
  uninstall_deletes_data: false
  # The PVC for the snapshots that plans save, unless `backup.bucket` is set. Neither key can change later.
  snapshots:
    # Defaults to 8Gi, and to `none` if the members have no volumes.
    size: ""
    # Defaults to `storage.class`.
    class: ""
  # Overrides the Jobs' node selector. By default, they use `placement.node_selector` until the snapshot PVC is
  # bound. Under Argo CD the chart cannot look up the PVC, so they keep using it unless you set this.
  # node_selector: {}
  resources:
    requests: { cpu: 50m, memory: 64Mi }
    limits: { memory: 512Mi }
  # The group that can write to the snapshot PVC. Not used with `pod.platform_ids`.
  fs_group: 65532
