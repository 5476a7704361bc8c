/**
 * Distributed locks and elections that are compatible with etcd's concurrency recipes. {@link io.quorlite.etcd.internal.concurrency.Waiter}
 * waits to acquire one, and {@link io.quorlite.etcd.internal.concurrency.HolderObserver} reports who holds it. The package uses only the store's
 * public API and is independent of gRPC.
 */
@NullMarked
package io.quorlite.etcd.internal.concurrency;

import org.jspecify.annotations.NullMarked;
