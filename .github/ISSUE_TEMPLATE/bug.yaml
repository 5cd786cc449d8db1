name: Something is wrong
description: The tool did something other than it said, or than you expected
body:
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: The command and its output
      description: Plans and recordings contain no secrets, but they do contain the names of your objects and nodes.
      render: text
    validations:
      required: true
  - type: textarea
    id: recording
    attributes:
      label: The state of the cluster, if you can share it
      description: "`etcdctl-stack record FILE --out state.json` writes it. With it, we can see the same plan."
  - type: input
    id: versions
    attributes:
      label: Versions
      placeholder: etcdctl-stack 0.1.0, Kubernetes 1.34, etcd 3.6.18
    validations:
      required: true
