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
  # The digest that `plan -` prints. If set, the Jobs refuse any other plan, unless there is nothing to do.
  expect: ""
  # A plan that deletes data or makes the cluster unavailable fails the upgrade, unless it is allowed here.
  allow:
    # The word from the refusal or from `plan -`. It allows that one change, and may stay in the values.
    once: ""
    # These three stand until they are withdrawn: the PVCs whose data may be deleted, the objects that may be
    # deleted as KIND/NAME, and downtime.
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
  # The Jobs use `placement.node_selector` until that PVC is bound. Argo CD cannot see that; this replaces it.
  # node_selector: {}
  resources:
    requests: { cpu: 50m, memory: 64Mi }
    limits: { memory: 512Mi }
  # The group that can write to that PVC. Not used with `pod.platform_ids`.
  fs_group: 65532
