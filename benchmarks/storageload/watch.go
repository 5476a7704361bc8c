package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const catchUpTimeout = time.Minute

// A watch follows the objects as kube-apiserver's watch cache does, with previous values. It requires one event for
// each revision, so a server cannot improve its results by dropping events.
type watch struct {
	revision atomic.Int64 // of the latest event
	failure  chan error
}

func startWatch(ctx context.Context, client *clientv3.Client, after int64) *watch {
	w := &watch{failure: make(chan error, 1)}
	w.revision.Store(after)
	responses := client.Watch(clientv3.WithRequireLeader(ctx), prefix,
		clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithRev(after+1), clientv3.WithProgressNotify())
	go func() { w.failure <- w.follow(responses) }()
	return w
}

func (w *watch) follow(responses clientv3.WatchChan) error {
	for response := range responses {
		if err := response.Err(); err != nil {
			return fmt.Errorf("the watch failed: %w", err)
		}
		for _, event := range response.Events {
			expected := w.revision.Load() + 1
			if event.Kv.ModRevision != expected {
				return fmt.Errorf("the watch received revision %d, expected %d", event.Kv.ModRevision, expected)
			}
			if event.PrevKv == nil {
				return fmt.Errorf("the watch received revision %d without the previous value", expected)
			}
			w.revision.Store(expected)
		}
	}
	return fmt.Errorf("the watch was closed after revision %d", w.revision.Load())
}

// await waits until the watch has received the event of revision.
func (w *watch) await(revision int64) error {
	timeout := time.After(catchUpTimeout)
	for w.revision.Load() < revision {
		select {
		case err := <-w.failure:
			return err
		case <-timeout:
			return fmt.Errorf("the watch is at revision %d of %d after %s", w.revision.Load(), revision, catchUpTimeout)
		case <-time.After(time.Millisecond):
		}
	}
	return nil
}
