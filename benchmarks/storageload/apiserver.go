package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	namespacePath  = "/api/v1/namespaces/default"
	configMapsPath = namespacePath + "/configmaps"
	readyTimeout   = 3 * time.Minute
)

// configMaps are the objects in a kube-apiserver and their last known resource versions. Concurrent updates must use
// different objects.
type configMaps struct {
	client   *http.Client
	url      string
	bytes    int
	versions []string
	created  atomic.Int64 // by the request "create"
}

type objectMeta struct {
	Name            string `json:"name"`
	ResourceVersion string `json:"resourceVersion,omitempty"`
}

// prepareAPIServer waits until the kube-apiserver at url is ready, and creates the objects as ConfigMaps.
func prepareAPIServer(ctx context.Context, client *http.Client, url string, data dataSet) (target, error) {
	all := &configMaps{client: client, url: url, bytes: data.bytes, versions: make([]string, data.count)}
	if err := all.awaitReady(ctx); err != nil {
		return target{}, err
	}
	return target{
		objects:  data.count,
		requests: map[string]request{"create": all.create, "update": all.update, "list": all.list},
		// A consistent list waits until the API server's watch cache is up to date.
		settle: func() error { return withTimeout(ctx, all.list, 0) },
	}, createAll(ctx, data.count, 1, all.update)
}

func (c *configMaps) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for _, path := range []string{"/readyz", namespacePath} {
		for {
			_, err := c.call(ctx, http.MethodGet, path, nil)
			if err == nil {
				break
			}
			select {
			case <-ctx.Done():
				return fmt.Errorf("the API server is not ready after %s: %w", readyTimeout, err)
			case <-time.After(250 * time.Millisecond):
			}
		}
	}
	return nil
}

// create adds an object that no other request uses.
func (c *configMaps) create(ctx context.Context, _ int) error {
	_, err := c.write(ctx, objectMeta{Name: fmt.Sprintf("new-%d", c.created.Add(1))})
	return err
}

// update creates or replaces an object, on the condition that the object has its last known resource version.
func (c *configMaps) update(ctx context.Context, object int) error {
	version, err := c.write(ctx, objectMeta{fmt.Sprintf("map-%d", object), c.versions[object]})
	if err == nil {
		c.versions[object] = version
	}
	return err
}

// write stores new random data, because the API server does not pass an unchanged object to its store. It returns the
// new resource version.
func (c *configMaps) write(ctx context.Context, meta objectMeta) (string, error) {
	method, path := http.MethodPost, configMapsPath
	if meta.ResourceVersion != "" {
		method, path = http.MethodPut, path+"/"+meta.Name
	}
	value := make([]byte, c.bytes)
	rand.Read(value)
	body, err := json.Marshal(map[string]any{"metadata": meta, "binaryData": map[string][]byte{"value": value}})
	if err != nil {
		return "", err
	}
	if body, err = c.call(ctx, method, path, body); err != nil {
		return "", err
	}
	var stored struct{ Metadata objectMeta }
	if err := json.Unmarshal(body, &stored); err != nil {
		return "", err
	}
	if stored.Metadata.ResourceVersion == meta.ResourceVersion {
		return "", fmt.Errorf("%s %s left the resource version at %q", method, path, meta.ResourceVersion)
	}
	return stored.Metadata.ResourceVersion, nil
}

// list reads the first page of all objects consistently. Parsing the page would cost more than serving it.
func (c *configMaps) list(ctx context.Context, _ int) error {
	body, err := c.call(ctx, http.MethodGet, fmt.Sprintf("%s?limit=%d", configMapsPath, pageSize), nil)
	if items := bytes.Count(body, []byte(`"binaryData"`)); err == nil && items != pageSize {
		return fmt.Errorf("a list returned %d objects, expected %d", items, pageSize)
	}
	return err
}

// call returns the body of a successful response.
func (c *configMaps) call(ctx context.Context, method, path string, body []byte) ([]byte, error) {
	message, err := http.NewRequestWithContext(ctx, method, c.url+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	message.Header.Set("Content-Type", "application/json")
	response, err := c.client.Do(message)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	if err == nil && response.StatusCode/100 != 2 {
		return nil, fmt.Errorf("%s %s returned %s: %.300s", method, path, response.Status, body)
	}
	return body, err
}
