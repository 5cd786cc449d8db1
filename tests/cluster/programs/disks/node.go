package main

import (
	"context"
	"net"
	"os"
	"path/filepath"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	registration "k8s.io/kubelet/pkg/apis/pluginregistration/v1"
)

// nodeService serves one kubelet. https://github.com/container-storage-interface/spec/blob/master/spec.md
type nodeService struct {
	csi.UnimplementedNodeServer
	registration.UnimplementedRegistrationServer
	cloud  *cloud
	node   string
	socket string
}

// serveNode listens in the directory that the kubelet watches for plugins. It only returns with an error.
func serveNode(disks *cloud, node, kubeletDirectory string) error {
	socket := filepath.Join(kubeletDirectory, "plugins_registry", disks.name+".sock")
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	service := &nodeService{cloud: disks, node: node, socket: socket}
	server := grpc.NewServer()
	csi.RegisterNodeServer(server, service)
	registration.RegisterRegistrationServer(server, service)
	return server.Serve(listener)
}

func (n *nodeService) GetInfo(context.Context, *registration.InfoRequest) (*registration.PluginInfo, error) {
	return &registration.PluginInfo{
		Type: registration.CSIPlugin, Name: n.cloud.name, Endpoint: n.socket, SupportedVersions: []string{"1.0.0"},
	}, nil
}

func (n *nodeService) NotifyRegistrationStatus(
	context.Context, *registration.RegistrationStatus,
) (*registration.RegistrationStatusResponse, error) {
	return &registration.RegistrationStatusResponse{}, nil
}

func (n *nodeService) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	return &csi.NodeGetInfoResponse{NodeId: n.node}, nil
}

func (n *nodeService) NodeGetCapabilities(
	context.Context, *csi.NodeGetCapabilitiesRequest,
) (*csi.NodeGetCapabilitiesResponse, error) {
	capability := func(kind csi.NodeServiceCapability_RPC_Type) *csi.NodeServiceCapability {
		return &csi.NodeServiceCapability{Type: &csi.NodeServiceCapability_Rpc{Rpc: &csi.NodeServiceCapability_RPC{Type: kind}}}
	}
	return &csi.NodeGetCapabilitiesResponse{Capabilities: []*csi.NodeServiceCapability{
		capability(csi.NodeServiceCapability_RPC_STAGE_UNSTAGE_VOLUME),
		capability(csi.NodeServiceCapability_RPC_EXPAND_VOLUME),
		capability(csi.NodeServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER),
	}}, nil
}

// withAttached calls `action` on a disk, provided that the disk is attached to this node.
func (n *nodeService) withAttached(id string, action func(*disk) error) error {
	return n.cloud.with(id, func(d *disk) error {
		if d.node != n.node {
			return status.Errorf(codes.NotFound, "disk %s is not attached to %s", id, n.node)
		}
		return action(d)
	})
}

func (n *nodeService) NodeStageVolume(
	_ context.Context, request *csi.NodeStageVolumeRequest,
) (*csi.NodeStageVolumeResponse, error) {
	return &csi.NodeStageVolumeResponse{}, n.withAttached(request.VolumeId, func(d *disk) error {
		if d.stagingPath != "" {
			return nil
		}
		// A forced detach leaves a dead mount behind.
		if err := unmount(request.StagingTargetPath); err != nil {
			return err
		}
		if err := d.fitFileSystem(); err != nil {
			return err
		}
		return d.mount(request.StagingTargetPath)
	})
}

// NodeUnstageVolume also works if the disk has been detached or deleted, as it may be while a node is cut off.
func (n *nodeService) NodeUnstageVolume(
	_ context.Context, request *csi.NodeUnstageVolumeRequest,
) (*csi.NodeUnstageVolumeResponse, error) {
	n.cloud.Lock()
	defer n.cloud.Unlock()
	if err := unmount(request.StagingTargetPath); err != nil {
		return nil, err
	}
	if d := n.cloud.disks[request.VolumeId]; d != nil && d.node == n.node {
		d.stagingPath, d.device = "", ""
	}
	return &csi.NodeUnstageVolumeResponse{}, nil
}

func (n *nodeService) NodePublishVolume(
	_ context.Context, request *csi.NodePublishVolumeRequest,
) (*csi.NodePublishVolumeResponse, error) {
	return &csi.NodePublishVolumeResponse{}, n.withAttached(request.VolumeId, func(d *disk) error {
		if d.stagingPath == "" {
			return status.Errorf(codes.FailedPrecondition, "disk %s is not staged", request.VolumeId)
		}
		if isMountPoint(request.TargetPath) {
			return nil
		}
		if err := os.MkdirAll(request.TargetPath, 0o750); err != nil {
			return err
		}
		access := "--rw"
		if request.Readonly {
			access = "--read-only"
		}
		return run("mount", "--bind", access, d.stagingPath, request.TargetPath)
	})
}

func (n *nodeService) NodeUnpublishVolume(
	_ context.Context, request *csi.NodeUnpublishVolumeRequest,
) (*csi.NodeUnpublishVolumeResponse, error) {
	if err := unmount(request.TargetPath); err != nil {
		return nil, err
	}
	if err := unix.Rmdir(request.TargetPath); err != nil && !os.IsNotExist(err) {
		return nil, err
	}
	return &csi.NodeUnpublishVolumeResponse{}, nil
}

func (n *nodeService) NodeExpandVolume(
	_ context.Context, request *csi.NodeExpandVolumeRequest,
) (*csi.NodeExpandVolumeResponse, error) {
	return &csi.NodeExpandVolumeResponse{}, n.withAttached(request.VolumeId, func(d *disk) error {
		if d.fileSystemSize == d.size {
			return nil
		}
		if n.cloud.expansion != online {
			return status.Error(codes.FailedPrecondition, "a mounted file system cannot grow")
		}
		return d.growMountedFileSystem()
	})
}
