/**
 * Locks and elections that are compatible with etcd's concurrency recipes, shared by {@link io.quorlite.locks.Locks}
 * and by etcd's Lock and Election services. The <em>holder</em> is the client whose key is first in a
 * {@link io.quorlite.locks.internal.WaitQueue}: it holds the lock or leads the election.
 * {@link io.quorlite.locks.internal.Waiter} waits to become the holder, and
 * {@link io.quorlite.locks.internal.HolderObserver} reports each holder. The package uses only the store's public API.
 */
@NullMarked
package io.quorlite.locks.internal;

import org.jspecify.annotations.NullMarked;
