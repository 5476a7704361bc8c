package main

import (
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"
)

// A phase is a period of uniform load.
type phase struct {
	Request string  `json:"request"` // a key of the target's requests
	Clients int     `json:"clients"` // each has at most one request in flight
	Seconds float64 `json:"seconds"`
	// PerSecond is the total request rate. A latency then counts from the time at which the request was due.
	// With 0, each client sends its next request as soon as it has a response.
	PerSecond float64 `json:"perSecond"`
}

// A result describes a finished phase. Only Errors includes the failed requests.
type result struct {
	Operations int `json:"operations"`
	Errors     int `json:"errors"`
	// Seconds lasts until the watch has received the phase's last write, so a server gains nothing by deferring events.
	Seconds   float64 `json:"seconds"`
	P50Millis float64 `json:"p50Millis"`
	P99Millis float64 `json:"p99Millis"`
	MaxMillis float64 `json:"maxMillis"`
}

// A tally holds the outcomes of one client's requests.
type tally struct {
	latencies []time.Duration
	errors    int
}

func (p phase) run(ctx context.Context, server target) (result, error) {
	if server.bursts != nil {
		return server.bursts.run(ctx, p.Request)
	}
	send := server.requests[p.Request]
	if send == nil || p.Clients < 1 || p.Clients > server.objects || p.Seconds <= 0 || p.PerSecond < 0 {
		return result{}, fmt.Errorf("invalid phase %+v: it needs one of the requests %v, 1 to %d clients,"+
			" a positive duration, and a rate of 0 or more", p, slices.Sorted(maps.Keys(server.requests)), server.objects)
	}
	// Each phase has its own order, so that it does not find a large data set's objects in the server's cache.
	order := rand.Perm(server.objects)
	tallies := make([]tally, p.Clients)
	start := time.Now()
	var running sync.WaitGroup
	for client := range tallies {
		running.Go(func() { tallies[client] = p.runClient(ctx, client, start, send, order) })
	}
	running.Wait()
	if err := server.settle(); err != nil {
		return result{}, err
	}
	return summarize(tallies, time.Since(start)), nil
}

// runClient sends one client's requests. The client uses only the positions in order that equal its number
// modulo Clients.
func (p phase) runClient(ctx context.Context, client int, start time.Time, send request, order []int) tally {
	var outcomes tally
	end := start.Add(duration(p.Seconds))
	usable := len(order) - len(order)%p.Clients
	for number := client; ; number += p.Clients {
		due := time.Now()
		if p.PerSecond > 0 {
			due = start.Add(duration(float64(number) / p.PerSecond))
		}
		if !due.Before(end) {
			return outcomes
		}
		time.Sleep(time.Until(due))
		if err := withTimeout(ctx, send, order[number%usable]); err == nil {
			outcomes.latencies = append(outcomes.latencies, time.Since(due))
		} else if outcomes.errors++; outcomes.errors == 1 {
			fmt.Fprintf(os.Stderr, "storageload: first failed %s of client %d: %v\n", p.Request, client, err)
		}
		if time.Since(end) > requestTimeout { // the server is far slower than the requested rate
			return outcomes
		}
	}
}

func duration(seconds float64) time.Duration {
	return time.Duration(seconds * float64(time.Second))
}

func summarize(tallies []tally, elapsed time.Duration) result {
	total := result{Seconds: elapsed.Seconds()}
	var latencies []time.Duration
	for _, each := range tallies {
		latencies = append(latencies, each.latencies...)
		total.Errors += each.errors
	}
	if total.Operations = len(latencies); total.Operations > 0 {
		slices.Sort(latencies)
		total.P50Millis, total.P99Millis = percentileMillis(latencies, 50), percentileMillis(latencies, 99)
		total.MaxMillis = percentileMillis(latencies, 100)
	}
	return total
}

func percentileMillis(sorted []time.Duration, percent float64) float64 {
	rank := int(math.Ceil(percent * float64(len(sorted)) / 100))
	return float64(sorted[rank-1]) / float64(time.Millisecond)
}
