apiVersion: v2
name: etcd
description: An etcd cluster that etcdctl-stack plans, changes and repairs
type: application
version: 0.1.0
appVersion: 0.1.0
keywords: [etcd]
