apiVersion: v2
name: etcd
description: An etcd cluster that etcdctl-stack plans, changes and repairs
home: https://github.com/OWNER/etcdctl-stack
type: application
version: 0.1.0
appVersion: 0.1.0
keywords: [etcd]
