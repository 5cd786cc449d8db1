module etcdctl-stack.test/pause

go 1.27.0
