package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	pods       = "/pods/"
	podBytes   = 4000
	namespaces = 100
)

// shapes are fixed amounts of work, such as restarts and deployments cause. The shapes that read pods must run
// between "fill" and "delete".
var shapes = map[string]func(*bursts, context.Context){
	"fill":         (*bursts).fill,
	"gets":         (*bursts).gets,
	"lists":        func(b *bursts, ctx context.Context) { b.list(ctx, 9, 9, b.keys) },
	"keys-only":    func(b *bursts, ctx context.Context) { b.list(ctx, 30, 3, b.keys, clientv3.WithKeysOnly()) },
	"counts":       func(b *bursts, ctx context.Context) { b.list(ctx, b.keys/50, 4, 0, clientv3.WithCountOnly()) },
	"newest":       (*bursts).newest,
	"catch-up":     (*bursts).catchUp,
	"snapshot":     (*bursts).snapshot,
	"hash":         func(b *bursts, ctx context.Context) { b.record(failure(b.HashKV(ctx, b.Endpoints()[0], 0))) },
	"delete":       (*bursts).deleteAll,
	"compact":      (*bursts).compact,
	"defragment":   (*bursts).defragment,
	"large-values": (*bursts).largeValues,
	"fan-out":      (*bursts).fanOut,
	"lease-expiry": (*bursts).leaseExpiry,
	"locks":        (*bursts).locks,
	"connections":  (*bursts).connections,
}

func failure[T any](_ T, err error) error { return err }

func randomBytes(length int) string {
	value := make([]byte, length)
	rand.Read(value)
	return string(value)
}

func namespace(number int) string { return fmt.Sprintf("%sns-%03d/", pods, number%namespaces) }

// pod returns a key. The prime scatters consecutive numbers over the key space.
func (b *bursts) pod(number int) string {
	scattered := number * 7919 % b.keys
	return fmt.Sprintf("%spod-%06d", namespace(scattered), scattered)
}

func (b *bursts) revision(ctx context.Context) int64 {
	response, err := b.Get(ctx, pods)
	if err != nil {
		b.record(err)
		return 0
	}
	return response.Header.Revision
}

func (b *bursts) fill(ctx context.Context) {
	b.filledFrom = b.revision(ctx)
	b.spread(b.keys, 64, func(number int) error { return failure(b.Put(ctx, b.pod(number), randomBytes(podBytes))) })
}

func (b *bursts) expect(ctx context.Context, key string, rows, count int, options ...clientv3.OpOption) error {
	response, err := b.Get(ctx, key, options...)
	if err == nil && (len(response.Kvs) != rows || response.Count != int64(count)) {
		return fmt.Errorf("%s has %d of %d keys instead of %d of %d", key, len(response.Kvs), response.Count, rows, count)
	}
	return err
}

func (b *bursts) gets(ctx context.Context) {
	b.spread(b.keys, 64, func(number int) error { return b.expect(ctx, b.pod(31*number), 1, 1) })
}

func (b *bursts) list(ctx context.Context, count, clients, rows int, options ...clientv3.OpOption) {
	options = append(options, clientv3.WithPrefix())
	b.spread(count, clients, func(int) error { return b.expect(ctx, pods, rows, b.keys, options...) })
}

func (b *bursts) newest(ctx context.Context) {
	b.list(ctx, 10, 2, 1, clientv3.WithSort(clientv3.SortByModRevision, clientv3.SortDescend), clientv3.WithLimit(1))
}

func (b *bursts) catchUp(ctx context.Context) {
	b.spread(namespaces, namespaces, func(number int) error {
		responses := b.Watch(ctx, namespace(number), clientv3.WithPrefix(), clientv3.WithRev(b.filledFrom))
		return awaitEvents(responses, b.keys/namespaces)
	})
}

func (b *bursts) snapshot(ctx context.Context) {
	file, err := b.Snapshot(ctx)
	if err == nil {
		defer file.Close()
		err = failure(io.Copy(io.Discard, file))
	}
	b.record(err)
}

func (b *bursts) deleteAll(ctx context.Context) {
	b.underWatches(ctx, pods, 1, b.keys, func() { b.record(failure(b.Delete(ctx, pods, clientv3.WithPrefix()))) })
}

func (b *bursts) compact(ctx context.Context) {
	b.record(failure(b.Compact(ctx, b.revision(ctx), clientv3.WithCompactPhysical())))
}

func (b *bursts) defragment(ctx context.Context) {
	for _, endpoint := range b.Endpoints() {
		b.record(failure(b.Defragment(ctx, endpoint)))
	}
}

func (b *bursts) largeValues(ctx context.Context) {
	value, puts := randomBytes(1<<20), b.keys/250
	b.underWatches(ctx, "/large/", 1, puts, func() {
		b.spread(puts, 100, func(number int) error { return failure(b.Put(ctx, fmt.Sprint("/large/", number%20), value)) })
	})
}

func (b *bursts) fanOut(ctx context.Context) {
	b.underWatches(ctx, "/fan/", b.keys/50, 300, func() {
		b.spread(300, 4, func(number int) error { return failure(b.Put(ctx, fmt.Sprint("/fan/", number), randomBytes(256))) })
	})
}

func (b *bursts) leaseExpiry(ctx context.Context) {
	leases := b.keys / 5
	b.underWatches(ctx, "/leased/", 1, 2*leases, func() {
		b.spread(leases, 64, func(number int) error {
			lease, err := b.Grant(ctx, 3)
			if err != nil {
				return err
			}
			return failure(b.Put(ctx, fmt.Sprint("/leased/", number), "v", clientv3.WithLease(lease.ID)))
		})
	})
}

func (b *bursts) locks(ctx context.Context) {
	b.spread(b.keys/500, b.keys/500, func(int) error {
		session, err := concurrency.NewSession(b.Client, concurrency.WithContext(ctx))
		if err != nil {
			return err
		}
		for turn := 0; turn < 10 && err == nil; turn++ {
			mutex := concurrency.NewMutex(session, "/lock")
			err = errors.Join(mutex.Lock(ctx), mutex.Unlock(ctx))
		}
		return errors.Join(err, session.Close())
	})
}

func (b *bursts) connections(ctx context.Context) {
	b.spread(b.keys*3/100, 200, func(number int) error {
		config := b.config
		config.Endpoints = []string{config.Endpoints[number%len(config.Endpoints)]}
		client, err := clientv3.New(config)
		if err != nil {
			return err
		}
		defer client.Close()
		return failure(client.Get(ctx, pods))
	})
}
