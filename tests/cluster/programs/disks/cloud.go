package main

import (
	"log"
	"os"
	"path/filepath"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// cloud holds the disks, and enforces the limits in its options. Its errors have the codes of the CSI specification.
type cloud struct {
	options
	directory string
	// Guards the map and its disks. The node services hold the lock for a whole call.
	sync.Mutex
	disks map[string]*disk
}

type disk struct {
	file string
	size size
	// Zero until the disk is formatted.
	fileSystemSize size
	// The node that the disk is attached to, if any.
	node string
	// Where that node has mounted the disk, and from which loop device. Both are empty if it has not.
	stagingPath string
	device      string
}

func (c *cloud) requireSupported(wanted size) error {
	if wanted < c.minimum || wanted > c.maximum {
		return status.Errorf(codes.OutOfRange, "disks have %s to %s, not %s", c.minimum, c.maximum, wanted)
	}
	return nil
}

func (c *cloud) create(id string, wanted size) error {
	c.Lock()
	defer c.Unlock()
	if c.disks[id] != nil {
		return nil
	}
	if err := c.requireSupported(wanted); err != nil {
		return err
	}
	if len(c.disks) >= c.maxDisks {
		return status.Errorf(codes.ResourceExhausted, "the quota of %d disks is used up", c.maxDisks)
	}
	file := filepath.Join(c.directory, id)
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		return err
	}
	if err := os.Truncate(file, int64(wanted)); err != nil {
		return err
	}
	c.disks[id] = &disk{file: file, size: wanted}
	return nil
}

func (c *cloud) delete(id string) error {
	c.Lock()
	defer c.Unlock()
	delete(c.disks, id)
	return os.RemoveAll(filepath.Join(c.directory, id))
}

// with calls `action` on a disk while it holds the lock.
func (c *cloud) with(id string, action func(*disk) error) error {
	c.Lock()
	defer c.Unlock()
	found := c.disks[id]
	if found == nil {
		return status.Errorf(codes.NotFound, "there is no disk %s", id)
	}
	return action(found)
}

func (c *cloud) expand(id string, wanted size) error {
	return c.with(id, func(d *disk) error {
		if wanted <= d.size {
			return nil
		}
		if err := c.requireSupported(wanted); err != nil {
			return err
		}
		if c.expansion == detached && d.node != "" {
			return status.Errorf(codes.FailedPrecondition, "detach the disk from %s first", d.node)
		}
		d.size = wanted
		return os.Truncate(d.file, int64(wanted))
	})
}

func (c *cloud) attach(id, node string) error {
	return c.with(id, func(d *disk) error {
		if d.node != "" && d.node != node {
			return status.Errorf(codes.FailedPrecondition, "the disk is attached to %s", d.node)
		}
		d.node = node
		return nil
	})
}

// detach takes a disk from a node. If the node has not unmounted the disk, its processes get I/O errors from now on.
func (c *cloud) detach(id, node string) error {
	return c.with(id, func(d *disk) error {
		if d.node != node {
			return nil
		}
		if d.stagingPath != "" {
			log.Printf("disk %s is detached from %s while it is mounted", id, node)
			if err := shutDownFileSystem(d.stagingPath); err != nil {
				return err
			}
		}
		d.node, d.stagingPath, d.device = "", "", ""
		return nil
	})
}
