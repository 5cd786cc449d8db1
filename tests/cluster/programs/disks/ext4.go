package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// From linux/ext4.h: EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_LOGFLUSH.
const (
	shutdownRequest = 0x8004587d
	flushJournal    = 1
)

func run(program string, arguments ...string) error {
	if output, err := exec.Command(program, arguments...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", program, err, output)
	}
	return nil
}

// fitFileSystem formats a disk that is not mounted, or grows its file system to the size of the disk.
func (d *disk) fitFileSystem() error {
	var err error
	switch {
	case d.fileSystemSize == 0:
		err = run("mkfs.ext4", "-q", "-F", "-m", "0", "-J", "size=4", d.file)
	case d.fileSystemSize < d.size:
		// resize2fs demands a check first, and fails if the check has left a problem.
		if err := run("e2fsck", "-f", "-y", d.file); err != nil {
			log.Print(err)
		}
		err = run("resize2fs", d.file)
	}
	if err == nil {
		d.fileSystemSize = d.size
	}
	return err
}

// growMountedFileSystem needs CAP_SYS_RESOURCE, which some containers lack. It then reports success all the same, and
// the file system grows when it is next mounted.
func (d *disk) growMountedFileSystem() error {
	if err := run("losetup", "--set-capacity", d.device); err != nil {
		return err
	}
	err := run("resize2fs", d.device)
	if err == nil {
		d.fileSystemSize = d.size
	} else if strings.Contains(err.Error(), "Permission denied") {
		log.Printf("only the device of %s has grown: %v", d.file, err)
		return nil
	}
	return err
}

// mount mounts a disk from a new loop device. The kernel frees that device with its last mount, so no device is left
// behind even if this program is killed.
func (d *disk) mount(path string) error {
	device, err := openLoopDevice(d.file)
	if err != nil {
		return err
	}
	defer device.Close()
	// With barriers, every sync of etcd would flush the machine's own disk.
	if err := unix.Mount(device.Name(), path, "ext4", 0, "nobarrier,noinit_itable"); err != nil {
		return fmt.Errorf("mounting %s: %w", device.Name(), err)
	}
	d.stagingPath, d.device = path, device.Name()
	return nil
}

func openLoopDevice(path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	control, err := os.Open("/dev/loop-control")
	if err != nil {
		return nil, err
	}
	defer control.Close()
	number, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
	if err != nil {
		return nil, err
	}
	device, err := os.OpenFile(fmt.Sprintf("/dev/loop%d", number), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	// This fails if another process has just taken the device. The kubelet then calls again.
	config := unix.LoopConfig{Fd: uint32(file.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
	if err := unix.IoctlLoopConfigure(int(device.Fd()), &config); err != nil {
		return nil, errors.Join(err, device.Close())
	}
	return device, nil
}

// isMountPoint returns true if `path` is on another device than its parent directory.
func isMountPoint(path string) bool {
	var own, parent unix.Stat_t
	return unix.Stat(path, &own) == nil && unix.Stat(filepath.Dir(path), &parent) == nil && own.Dev != parent.Dev
}

// unmount succeeds if nothing is mounted at `path`.
func unmount(path string) error {
	err := unix.Unmount(path, 0)
	if errors.Is(err, unix.EINVAL) || errors.Is(err, unix.ENOENT) {
		return nil
	}
	return err
}

// shutDownFileSystem makes every further access to the file system at `path` fail. What has been synced stays.
func shutDownFileSystem(path string) error {
	directory, err := os.Open(path)
	if err != nil {
		return err
	}
	defer directory.Close()
	// Ask about the open directory, so that an unmount cannot turn this against the machine's own file system.
	var own, parent unix.Stat_t
	err = errors.Join(unix.Fstat(int(directory.Fd()), &own), unix.Stat(filepath.Dir(path), &parent))
	if err != nil || own.Dev == parent.Dev {
		return err
	}
	return unix.IoctlSetPointerInt(int(directory.Fd()), shutdownRequest, flushJournal)
}
