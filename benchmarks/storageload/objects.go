package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	prefix         = "/registry/pods/benchmark/"
	objectCount    = 2048
	objectBytes    = 2048
	pageSize       = 500
	creators       = 16
	requestTimeout = 30 * time.Second
)

// objects are the stored objects and their last known revisions. Concurrent calls must use different objects.
type objects struct {
	client    *clientv3.Client
	revisions [objectCount]int64
}

func keyOf(object int) string {
	return fmt.Sprintf("%spod-%04d", prefix, object)
}

func createObjects(ctx context.Context, client *clientv3.Client) (*objects, error) {
	all := &objects{client: client}
	failures := make([]error, creators)
	var running sync.WaitGroup
	for creator := range creators {
		running.Go(func() {
			for object := creator; object < objectCount && failures[creator] == nil; object += creators {
				failures[creator] = withTimeout(ctx, all.update, object)
			}
		})
	}
	running.Wait()
	if err := errors.Join(failures...); err != nil {
		return nil, fmt.Errorf("cannot create the objects; the cluster must be running and empty: %w", err)
	}
	return all, nil
}

// A request reads or writes the object with the given number.
type request func(ctx context.Context, object int) error

func withTimeout(ctx context.Context, send request, object int) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return send(ctx, object)
}

// revision returns the revision of the latest acknowledged write. No update may be in flight.
func (o *objects) revision() int64 {
	return slices.Max(o.revisions[:])
}

// update creates or replaces an object, on the condition that the object has its last known revision.
func (o *objects) update(ctx context.Context, object int) error {
	key, known := keyOf(object), o.revisions[object]
	value := make([]byte, objectBytes)
	rand.Read(value)
	txn := o.client.Txn(ctx).
		If(clientv3.Compare(clientv3.ModRevision(key), "=", known)).
		Then(clientv3.OpPut(key, string(value)))
	if known != 0 {
		txn = txn.Else(clientv3.OpGet(key))
	}
	response, err := txn.Commit()
	if err != nil {
		return err
	}
	if response.Succeeded {
		o.revisions[object] = response.Header.Revision
		return nil
	}
	// An earlier update may have failed with an unknown outcome, and committed nevertheless.
	for _, read := range response.Responses {
		for _, current := range read.GetResponseRange().Kvs {
			o.revisions[object] = current.ModRevision
		}
	}
	return fmt.Errorf("%s no longer has revision %d", key, known)
}

// get reads an object linearizably.
func (o *objects) get(ctx context.Context, object int) error {
	response, err := o.client.Get(ctx, keyOf(object))
	if err == nil && (len(response.Kvs) != 1 || response.Kvs[0].ModRevision < o.revisions[object]) {
		return fmt.Errorf("%s is missing or older than revision %d", keyOf(object), o.revisions[object])
	}
	return err
}

// list reads the first page of all objects linearizably.
func (o *objects) list(ctx context.Context, _ int) error {
	response, err := o.client.Get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithLimit(pageSize))
	if err == nil && (len(response.Kvs) != pageSize || response.Count != objectCount) {
		return fmt.Errorf("a list returned %d of %d objects, expected %d of %d",
			len(response.Kvs), response.Count, pageSize, objectCount)
	}
	return err
}
