package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	burstTimeout      = 3 * time.Minute
	bystanderInterval = 50 * time.Millisecond
)

// bursts runs the [shapes] on an etcd v3 server, one at a time.
type bursts struct {
	*clientv3.Client
	config     clientv3.Config
	bystander  *clientv3.Client // has its own connections
	keys       int              // that the shape "fill" creates; the other amounts are fractions of it
	filledFrom int64
	succeeded  atomic.Int64
	failed     atomic.Int64
}

func prepareBursts(config clientv3.Config, keys int) (target, error) {
	client, err := clientv3.New(config)
	if err != nil {
		return target{}, err
	}
	bystander, err := clientv3.New(config)
	if err != nil {
		return target{}, err
	}
	return target{bursts: &bursts{Client: client, config: config, bystander: bystander, keys: keys}}, nil
}

// run measures one shape. The result's latencies are those of a bystander's small puts.
func (b *bursts) run(ctx context.Context, name string) (result, error) {
	shape := shapes[name]
	if shape == nil {
		return result{}, fmt.Errorf("there is no shape %q", name)
	}
	ctx, cancel := context.WithTimeout(ctx, burstTimeout)
	defer cancel()
	b.succeeded.Store(0)
	b.failed.Store(0)
	finished, puts := make(chan struct{}), make(chan tally)
	go func() { puts <- b.standBy(ctx, finished) }()
	start := time.Now()
	shape(b, ctx)
	elapsed := time.Since(start)
	close(finished)
	measured := summarize([]tally{<-puts}, elapsed)
	measured.Operations = int(b.succeeded.Load())
	measured.Errors += int(b.failed.Load())
	return measured, nil
}

func (b *bursts) standBy(ctx context.Context, finished <-chan struct{}) (puts tally) {
	for {
		start := time.Now()
		if _, err := b.bystander.Put(ctx, "/bystander", "v"); err != nil {
			puts.errors++
		}
		puts.latencies = append(puts.latencies, time.Since(start))
		select {
		case <-finished:
			return puts
		case <-time.After(bystanderInterval):
		}
	}
}

func (b *bursts) record(err error) {
	if err == nil {
		b.succeeded.Add(1)
	} else if b.failed.Add(1) == 1 {
		fmt.Fprintln(os.Stderr, "storageload: first failure of the shape:", err)
	}
}

// spread calls send for each number below count, with the given number of calls in flight.
func (b *bursts) spread(count, clients int, send func(number int) error) {
	var taken atomic.Int64
	var running sync.WaitGroup
	for range clients {
		running.Go(func() {
			for number := int(taken.Add(1)); number <= count; number = int(taken.Add(1)) {
				b.record(send(number - 1))
			}
		})
	}
	running.Wait()
}

// underWatches runs writes, and waits until each of the watches on the prefix has received the events.
func (b *bursts) underWatches(ctx context.Context, prefix string, watches, events int, writes func()) {
	var receiving sync.WaitGroup
	for range watches {
		responses := b.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithCreatedNotify())
		<-responses
		receiving.Go(func() { b.record(awaitEvents(responses, events)) })
	}
	writes()
	receiving.Wait()
}

func awaitEvents(responses clientv3.WatchChan, missing int) error {
	for response := range responses {
		if err := response.Err(); err != nil {
			return err
		}
		for _, event := range response.Events {
			if event.Type == clientv3.EventTypeDelete && event.PrevKv == nil {
				return fmt.Errorf("the deletion of %s lacks the previous value", event.Kv.Key)
			}
		}
		if missing -= len(response.Events); missing <= 0 {
			return nil
		}
	}
	return fmt.Errorf("a watch ended with %d events missing", missing)
}
