package main

import (
	"context"
	"fmt"
	"sync"
	"time"
)

const (
	pageSize       = 500
	objectsMax     = 10_000_000 // keys have seven digits, and count from 0
	creators       = 16
	requestTimeout = 30 * time.Second
)

// A dataSet describes the objects and watches that exist before the first phase.
type dataSet struct {
	count   int
	bytes   int // of each object
	batch   int // objects that one transaction creates
	watches int // in addition to the watch on all objects
}

var headlineData = dataSet{count: 2048, bytes: 2048, batch: 1}

func (d dataSet) validate() error {
	if d.count < pageSize || d.count > objectsMax || d.bytes < 1 || d.batch < 1 || d.watches < 0 || d.watches > d.count {
		return fmt.Errorf("invalid data set %+v: it needs %d to %d objects, a positive size and batch,"+
			" and at most one watch per object", d, pageSize, objectsMax)
	}
	return nil
}

// A target is a server on which the objects have been created.
type target struct {
	objects  int
	requests map[string]request
	// settle waits until the watches have received all acknowledged writes. No request may be in flight.
	settle func() error
	// bursts replaces the other fields if the phases are shapes.
	bursts *bursts
}

// A request reads or writes the object with the given number.
type request func(ctx context.Context, object int) error

func withTimeout(ctx context.Context, send request, object int) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return send(ctx, object)
}

// createAll calls create concurrently for every multiple of step below count, and stops at the first failure.
func createAll(ctx context.Context, count, step int, create request) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var running sync.WaitGroup
	for creator := range creators {
		running.Go(func() {
			for object := creator * step; object < count && ctx.Err() == nil; object += creators * step {
				if err := withTimeout(ctx, create, object); err != nil {
					fail(fmt.Errorf("cannot create object %d; the cluster must be running and empty: %w", object, err))
				}
			}
		})
	}
	running.Wait()
	return context.Cause(ctx)
}
