/**
 * Distributed locks and elections that are compatible with etcd's concurrency recipes. {@link io.quorlite.turns.Turn}
 * waits to acquire one, and {@link io.quorlite.turns.Holders} reports who holds it. The package uses only the store's
 * public API and is independent of gRPC.
 */
@NullMarked
package io.quorlite.turns;

import org.jspecify.annotations.NullMarked;
