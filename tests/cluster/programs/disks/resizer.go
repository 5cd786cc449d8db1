package main

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// resize expands a PVC's disk, and reports the result with the statuses, conditions and Events of
// https://github.com/kubernetes-csi/external-resizer. The kubelet then grows the file system and updates the capacity.
func (s *sidecars) resize(pvc claim) error {
	wanted := pvc.Spec.Resources.Requests.Storage
	state := pvc.Status.AllocatedResourceStatuses.Storage
	if wanted <= pvc.Status.Capacity.Storage || strings.HasPrefix(state, "NodeResize") {
		return nil
	}
	if wanted != pvc.Status.AllocatedResources.Storage {
		return s.setStatus(pvc, "ControllerResizeInProgress")
	}
	if state == "ControllerResizeInfeasible" {
		return nil
	}
	if s.failedInUse[pvc.Metadata.UID] {
		isUsed, err := s.isUsedByPod(pvc)
		if err != nil {
			return err
		}
		if isUsed {
			return s.warn(pvc, "VolumeResizeFailed", fmt.Sprintf(
				"Unable to expand %s/%s because CSI driver %s only supports offline expansion and volume is currently in-use",
				pvc.Metadata.Namespace, pvc.Metadata.Name, s.cloud.name))
		}
	}
	if err := s.cloud.expand(pvc.Spec.VolumeName, wanted.roundedUp()); err != nil {
		return s.reportFailedExpansion(pvc, err)
	}
	delete(s.failedInUse, pvc.Metadata.UID)
	capacity := object{"spec": object{"capacity": object{"storage": wanted.roundedUp()}}}
	if err := s.api.patch(volumesPath+"/"+pvc.Spec.VolumeName, capacity); err != nil {
		return err
	}
	return s.setStatus(pvc, "NodeResizePending", condition("FileSystemResizePending", ""))
}

func (s *sidecars) reportFailedExpansion(pvc claim, failure error) error {
	state := "ControllerResizeInProgress"
	if status.Code(failure) == codes.OutOfRange {
		state = "ControllerResizeInfeasible"
	}
	err := s.setStatus(pvc, state, condition("ControllerResizeError", fmt.Sprint("failed to expand pvc with ", failure)))
	s.failedInUse[pvc.Metadata.UID] = err == nil && status.Code(failure) == codes.FailedPrecondition
	message := fmt.Sprintf("resize volume %q by resizer %q failed: %v", pvc.Spec.VolumeName, s.cloud.name, failure)
	return errors.Join(err, s.warn(pvc, "VolumeResizeFailed", message))
}

func condition(kind, message string) object {
	return object{"type": kind, "status": "True", "message": message, "lastTransitionTime": time.Now().UTC().Format(time.RFC3339)}
}

// setStatus records the state of an expansion. The condition `Resizing` stays until the whole expansion has finished.
func (s *sidecars) setStatus(pvc claim, state string, conditions ...object) error {
	path := fmt.Sprintf("/api/v1/namespaces/%s/persistentvolumeclaims/%s/status", pvc.Metadata.Namespace, pvc.Metadata.Name)
	return s.api.patch(path, object{
		"metadata": object{"resourceVersion": pvc.Metadata.ResourceVersion},
		"status": object{
			"conditions":                append([]object{condition("Resizing", "")}, conditions...),
			"allocatedResources":        object{"storage": pvc.Spec.Resources.Requests.Storage},
			"allocatedResourceStatuses": object{"storage": state},
		},
	})
}

func (s *sidecars) isUsedByPod(pvc claim) (bool, error) {
	pods, err := list[pod](s.api, "/api/v1/namespaces/"+pvc.Metadata.Namespace+"/pods")
	for _, user := range pods {
		hasExited := user.Status.Phase == "Succeeded" || user.Status.Phase == "Failed"
		for _, mounted := range user.Spec.Volumes {
			if !hasExited && mounted.PersistentVolumeClaim.ClaimName == pvc.Metadata.Name {
				return true, nil
			}
		}
	}
	return false, err
}
