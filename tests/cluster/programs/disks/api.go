package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"
)

// api is a minimal client of the Kubernetes API. client-go would take minutes to compile.
type api struct{ client http.Client }

// object is JSON that is sent to the API server.
type object = map[string]any

// The types below have only the fields that the sidecars read.

type metadata struct {
	Name, Namespace, UID, ResourceVersion string
	DeletionTimestamp                     string
	Labels, Annotations                   map[string]string
	Finalizers                            []string
}

type storage struct{ Storage size }

type claim struct {
	Metadata metadata
	Spec     struct {
		StorageClassName, VolumeName string
		AccessModes                  []string
		Resources                    struct{ Requests storage }
	}
	Status struct {
		Phase                        string
		Capacity, AllocatedResources storage
		AllocatedResourceStatuses    struct{ Storage string }
	}
}

type volume struct {
	Metadata metadata
	Spec     struct{ PersistentVolumeReclaimPolicy string }
	Status   struct{ Phase string }
}

type attachment struct {
	Metadata metadata
	Spec     struct {
		Attacher, NodeName string
		Source             struct{ PersistentVolumeName string }
	}
	Status struct{ Attached bool }
}

type pod struct {
	Spec struct {
		Volumes []struct{ PersistentVolumeClaim struct{ ClaimName string } }
	}
	Status struct{ Phase string }
}

func newAPI(socket string) *api {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}
	return &api{http.Client{Transport: &http.Transport{DialContext: dial}, Timeout: 20 * time.Second}}
}

// send makes a request, and decodes the response into `result` unless that is nil. A PATCH is a merge patch.
func (a *api) send(method, path string, body object, result any) error {
	var content bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return err
		}
	}
	request, err := http.NewRequest(method, "http://localhost"+path, &content)
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := a.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %s", method, path, text)
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(text, result)
}

func (a *api) patch(path string, change object) error {
	return a.send(http.MethodPatch, path, change, nil)
}

func list[T any](a *api, path string) ([]T, error) {
	var result struct{ Items []T }
	err := a.send(http.MethodGet, path, nil, &result)
	return result.Items, err
}
