package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const prefix = "/registry/pods/benchmark/"

// objects are the stored objects and their last known revisions. Concurrent calls must use different objects.
type objects struct {
	dataSet
	client    *clientv3.Client
	revisions []int64
}

func keyOf(object int) string {
	return fmt.Sprintf("%spod-%07d", prefix, object)
}

// prepareStore creates the objects in an etcd v3 server, and opens the watches.
func prepareStore(ctx context.Context, client *clientv3.Client, data dataSet) (target, error) {
	all, err := createObjects(ctx, client, data)
	if err != nil {
		return target{}, err
	}
	watches := []*watch{startWatch(ctx, client, all.revision())}
	if data.watches > 0 {
		watches = append(watches, startRangeWatches(ctx, client, all.revision(), data))
	}
	return target{
		objects:  data.count,
		requests: map[string]request{"update": all.update, "get": all.get, "list": all.list},
		settle: func() error {
			for _, each := range watches {
				if err := each.await(all.revision()); err != nil {
					return err
				}
			}
			return nil
		},
	}, nil
}

func createObjects(ctx context.Context, client *clientv3.Client, data dataSet) (*objects, error) {
	all := &objects{dataSet: data, client: client, revisions: make([]int64, data.count)}
	create := all.update // kine accepts only the transactions that Kubernetes sends
	if data.batch > 1 {
		create = all.putBatch
	}
	return all, createAll(ctx, data.count, data.batch, create)
}

// putBatch writes a batch of consecutive objects in one transaction. Filling a store with gigabytes can stall its disk
// long enough for an election, so a failed transaction is retried until the context expires.
func (o *objects) putBatch(ctx context.Context, first int) error {
	var puts []clientv3.Op
	for object := first; object < min(first+o.batch, o.count); object++ {
		puts = append(puts, clientv3.OpPut(keyOf(object), o.randomValue()))
	}
	for {
		response, err := o.client.Txn(ctx).Then(puts...).Commit()
		if err == nil {
			for i := range puts {
				o.revisions[first+i] = response.Header.Revision
			}
			return nil
		}
		fmt.Fprintf(os.Stderr, "storageload: failed to create object %d: %v\n", first, err)
		select {
		case <-ctx.Done():
			return err
		case <-time.After(time.Second):
		}
	}
}

func (o *objects) randomValue() string {
	value := make([]byte, o.bytes)
	rand.Read(value)
	return string(value)
}

// revision returns the revision of the latest acknowledged write. No update may be in flight.
func (o *objects) revision() int64 {
	return slices.Max(o.revisions)
}

// update creates or replaces an object, on the condition that the object has its last known revision.
func (o *objects) update(ctx context.Context, object int) error {
	key, known := keyOf(object), o.revisions[object]
	txn := o.client.Txn(ctx).
		If(clientv3.Compare(clientv3.ModRevision(key), "=", known)).
		Then(clientv3.OpPut(key, o.randomValue()))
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
	if err == nil && (len(response.Kvs) != pageSize || response.Count != int64(o.count)) {
		return fmt.Errorf("a list returned %d of %d objects, expected %d of %d",
			len(response.Kvs), response.Count, pageSize, o.count)
	}
	return err
}
