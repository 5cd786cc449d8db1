// CoreDNS with only the plugin for etcd. It is built with the modules of ./kubernetes.
package main

import (
	"github.com/coredns/coredns/coremain"
	_ "github.com/coredns/coredns/plugin/etcd"
)

func main() { coremain.Run() }
