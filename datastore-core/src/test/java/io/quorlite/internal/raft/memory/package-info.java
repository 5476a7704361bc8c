/**
 * An in-memory implementation of {@code Replication} for tests and simulation. It persists nothing, uses no network or
 * clock, and loses no entry while one of its members is running.
 */
@NullMarked
package io.quorlite.internal.raft.memory;

import org.jspecify.annotations.NullMarked;
