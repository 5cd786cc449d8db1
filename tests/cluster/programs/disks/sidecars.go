package main

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"
)

const (
	volumesPath     = "/api/v1/persistentvolumes"
	attachmentsPath = "/apis/storage.k8s.io/v1/volumeattachments"
	zoneLabel       = "topology.kubernetes.io/zone"
	// The label on each PersistentVolume that names its driver.
	driverLabel = "etcdctl-stack.test/driver"
	// Keeps a VolumeAttachment until its disk is detached.
	attacherFinalizer = "etcdctl-stack.test/attacher"
)

// sidecars imitates the external provisioner, attacher and resizer. Unlike them, it polls and does not back off.
type sidecars struct {
	api   *api
	cloud *cloud
	// When each attach or detach began.
	began map[string]time.Time
	// The Events that have been reported. Each is reported only once.
	reported map[string]bool
	// The UIDs of the PVCs whose last expansion failed because the disk was attached.
	failedInUse map[string]bool
}

func newSidecars(api *api, disks *cloud) *sidecars {
	return &sidecars{api, disks, map[string]time.Time{}, map[string]bool{}, map[string]bool{}}
}

// reconcile looks at each of the driver's PVCs, VolumeAttachments and PersistentVolumes once.
func (s *sidecars) reconcile() error {
	claims, claimsErr := list[claim](s.api, "/api/v1/persistentvolumeclaims")
	volumes, volumesErr := list[volume](s.api, volumesPath+"?labelSelector="+driverLabel+"%3D"+s.cloud.name)
	attachments, attachmentsErr := list[attachment](s.api, attachmentsPath)
	if err := errors.Join(claimsErr, volumesErr, attachmentsErr); err != nil {
		return err
	}
	var failures []error
	for _, pvc := range claims {
		if pvc.Spec.StorageClassName != s.cloud.name || pvc.Metadata.DeletionTimestamp != "" {
			continue
		}
		if pvc.Status.Phase == "Bound" {
			failures = append(failures, s.resize(pvc))
		} else if !slices.ContainsFunc(volumes, func(pv volume) bool { return pv.Metadata.Name == volumeName(pvc) }) {
			failures = append(failures, s.provision(pvc))
		}
	}
	isAttached := map[string]bool{}
	for _, wanted := range attachments {
		if wanted.Spec.Attacher == s.cloud.name {
			isAttached[wanted.Spec.Source.PersistentVolumeName] = true
			failures = append(failures, s.attachOrDetach(wanted))
		}
	}
	for _, pv := range volumes {
		isUnwanted := pv.Status.Phase == "Released" && pv.Spec.PersistentVolumeReclaimPolicy == "Delete"
		if name := pv.Metadata.Name; isUnwanted && !isAttached[name] {
			failures = append(failures, s.cloud.delete(name), s.api.send(http.MethodDelete, volumesPath+"/"+name, nil, nil))
		}
	}
	return errors.Join(failures...)
}

func volumeName(pvc claim) string {
	return "pvc-" + pvc.Metadata.UID
}

func reference(pvc claim) object {
	return object{
		"apiVersion": "v1", "kind": "PersistentVolumeClaim",
		"namespace": pvc.Metadata.Namespace, "name": pvc.Metadata.Name, "uid": pvc.Metadata.UID,
	}
}

// warn reports a warning Event about a PVC.
func (s *sidecars) warn(pvc claim, reason, message string) error {
	key := pvc.Metadata.UID + reason + message
	if s.reported[key] {
		return nil
	}
	now := time.Now().UTC().Format(time.RFC3339)
	err := s.api.send(http.MethodPost, "/api/v1/namespaces/"+pvc.Metadata.Namespace+"/events", object{
		"metadata": object{"generateName": pvc.Metadata.Name + "."}, "involvedObject": reference(pvc),
		"type": "Warning", "reason": reason, "message": message, "source": object{"component": s.cloud.name},
		"count": 1, "firstTimestamp": now, "lastTimestamp": now,
	}, nil)
	s.reported[key] = err == nil
	return err
}

// provision creates a PVC's disk and PersistentVolume, once the scheduler has chosen a node for the PVC's first pod.
func (s *sidecars) provision(pvc claim) error {
	nodeName := pvc.Metadata.Annotations["volume.kubernetes.io/selected-node"]
	if nodeName == "" {
		return nil
	}
	name := volumeName(pvc)
	capacity := pvc.Spec.Resources.Requests.Storage.roundedUp()
	if err := s.cloud.create(name, capacity); err != nil {
		return s.warn(pvc, "ProvisioningFailed", fmt.Sprintf("failed to provision volume with StorageClass %q: %v", s.cloud.name, err))
	}
	spec := object{
		"storageClassName": s.cloud.name, "claimRef": reference(pvc), "accessModes": pvc.Spec.AccessModes,
		"capacity": object{"storage": capacity}, "persistentVolumeReclaimPolicy": "Delete",
		"csi": object{"driver": s.cloud.name, "volumeHandle": name, "fsType": "ext4"},
	}
	if s.cloud.isZonal {
		var node struct{ Metadata metadata }
		if err := s.api.send(http.MethodGet, "/api/v1/nodes/"+nodeName, nil, &node); err != nil {
			return err
		}
		inZone := object{"key": zoneLabel, "operator": "In", "values": []string{node.Metadata.Labels[zoneLabel]}}
		spec["nodeAffinity"] = object{"required": object{"nodeSelectorTerms": []object{{"matchExpressions": []object{inZone}}}}}
	}
	return s.api.send(http.MethodPost, volumesPath, object{"spec": spec, "metadata": object{
		"name":        name,
		"labels":      object{driverLabel: s.cloud.name},
		"annotations": object{"pv.kubernetes.io/provisioned-by": s.cloud.name},
	}}, nil)
}

// hasDelayPassed returns true once an operation has taken as long as -delay says. The first call starts the clock.
func (s *sidecars) hasDelayPassed(operation string) bool {
	if s.began[operation].IsZero() {
		s.began[operation] = time.Now()
	}
	return time.Since(s.began[operation]) >= s.cloud.delay
}

func (s *sidecars) attachOrDetach(wanted attachment) error {
	path := attachmentsPath + "/" + wanted.Metadata.Name
	id := wanted.Spec.Source.PersistentVolumeName
	setFinalizers := func(finalizers ...string) error {
		return s.api.patch(path, object{"metadata": object{"finalizers": finalizers}})
	}
	if wanted.Metadata.DeletionTimestamp != "" {
		if !s.hasDelayPassed("detach " + wanted.Metadata.UID) {
			return nil
		}
		if err := s.cloud.detach(id, wanted.Spec.NodeName); err != nil {
			return err
		}
		return setFinalizers()
	}
	if wanted.Status.Attached || !s.hasDelayPassed("attach "+wanted.Metadata.UID) {
		return nil
	}
	if err := setFinalizers(attacherFinalizer); err != nil {
		return err
	}
	if err := s.cloud.attach(id, wanted.Spec.NodeName); err != nil {
		return err
	}
	return s.api.patch(path+"/status", object{"status": object{"attached": true}})
}
