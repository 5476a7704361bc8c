package main

import (
	"context"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"
)

const (
	catchUpTimeout = time.Minute
	rangeStreams   = 30
)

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

// startRangeWatches divides the objects among data.watches watches, and returns them as one. Each later revision has
// one event in one range, so the combined revision advances by counting the events.
func startRangeWatches(ctx context.Context, client *clientv3.Client, after int64, data dataSet) *watch {
	w := &watch{failure: make(chan error, data.watches)}
	w.revision.Store(after)
	for i := range data.watches {
		// The range ends right after its last key, because the next object's number may need another digit.
		from, to := keyOf(i*data.count/data.watches), keyOf((i+1)*data.count/data.watches-1)+"\x00"
		// The client opens a stream for each distinct metadata, which spreads the watches over the nodes.
		stream := metadata.AppendToOutgoingContext(ctx, "stream", strconv.Itoa(i%rangeStreams))
		responses := client.Watch(stream, from, clientv3.WithRange(to), clientv3.WithPrevKV(), clientv3.WithRev(after+1))
		go func() { w.failure <- w.count(responses, after) }()
	}
	return w
}

func (w *watch) count(responses clientv3.WatchChan, last int64) error {
	for response := range responses {
		if err := response.Err(); err != nil {
			return fmt.Errorf("the watch of a range failed: %w", err)
		}
		for _, event := range response.Events {
			if event.Kv.ModRevision <= last {
				return fmt.Errorf("the watch of a range received revision %d after %d", event.Kv.ModRevision, last)
			}
			last = event.Kv.ModRevision
			w.revision.Add(1)
		}
	}
	return fmt.Errorf("the watch of a range was closed after revision %d", last)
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
