# Every table of a stack file is a value, with the same keys and defaults: see docs/stack-file.md.
#
#   cluster:
#     members: 5
#   storage:
#     size: 20Gi
#   guard:
#     repairs: [lost-volume, certificates, space]
#
# The stack is called RELEASE-etcd, unless you set `stack.name`.

# The Jobs that apply those values.
tool:
  # An image with etcdctl-stack in it. Also the default of `guard.image` and `backup.image`.
  image: ""
  # What this upgrade may do. Without these, a plan that needs one fails the upgrade.
  allow:
    # The PVCs whose data may be deleted.
    data_loss: []
    # The objects that may be deleted, as KIND/NAME.
    delete: []
    downtime: false
  # The PVC for the snapshots that plans save, unless `backup.bucket` is set. Neither key can change later.
  snapshots:
    # Defaults to 8Gi, and to `none` if the members have no volumes.
    size: ""
    # Defaults to `storage.class`.
    class: ""
  resources:
    requests: { cpu: 50m, memory: 64Mi }
    limits: { memory: 512Mi }
  # The group that can write to that PVC. On OpenShift, set it to null.
  fs_group: 65532
