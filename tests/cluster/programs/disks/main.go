// A CSI driver whose disks are sparse files with ext4. It gives the test cluster what a cloud gives its users: disks
// that are created on demand, attached to one node at a time, and expanded.
//
// Only the node service speaks CSI, to the real kubelets. There is no controller service. Instead, this program writes
// to the Kubernetes API what the provisioner, attacher and resizer sidecars would write.
//
//	disks [FLAGS] NODE=KUBELET_DIRECTORY...
package main

import (
	"flag"
	"log"
	"strings"
	"time"
)

// The values of -expansion.
const (
	online   = "online"
	remount  = "remount"
	detached = "detached"
)

// options describe the kind of disk that the driver imitates.
type options struct {
	name      string
	expansion string
	isZonal   bool
	delay     time.Duration
	minimum   size
	maximum   size
	maxDisks  int
}

func main() {
	chosen := options{maximum: 16 << 40}
	flag.StringVar(&chosen.name, "name", "", "the name of the driver and of its StorageClass")
	flag.StringVar(&chosen.expansion, "expansion", online, "when a disk can grow: online, remount or detached")
	flag.BoolVar(&chosen.isZonal, "zonal", true, "keep each disk in the zone of its first node")
	flag.DurationVar(&chosen.delay, "delay", 0, "how long it takes to attach or detach a disk")
	flag.TextVar(&chosen.minimum, "minimum", chosen.minimum, "the size of the smallest disk")
	flag.TextVar(&chosen.maximum, "maximum", chosen.maximum, "the size of the largest disk")
	flag.IntVar(&chosen.maxDisks, "max-disks", 100, "how many disks may exist, like the quota of a cloud account")
	socket := flag.String("api", "", "the Unix socket of `kubectl proxy`")
	directory := flag.String("directory", "", "the directory for the disks' files")
	flag.Parse()
	if chosen.expansion != online && chosen.expansion != remount && chosen.expansion != detached {
		log.Fatalf("-expansion cannot be %q", chosen.expansion)
	}

	disks := &cloud{options: chosen, directory: *directory, disks: map[string]*disk{}}
	for _, argument := range flag.Args() {
		node, kubeletDirectory, _ := strings.Cut(argument, "=")
		go func() { log.Fatal(serveNode(disks, node, kubeletDirectory)) }()
	}
	controller := newSidecars(newAPI(*socket), disks)
	for range time.Tick(time.Second) {
		// The API server may be away, or an object may have changed since it was listed. The next round tries again.
		if err := controller.reconcile(); err != nil {
			log.Print(err)
		}
	}
}
