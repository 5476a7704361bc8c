/**
 * Raft snapshots. Only a snapshot's metadata (the <em>snapshot record</em>) is stored. It holds the index up to which
 * the databases are durable, which allows the log to be compacted. A follower that needs compacted entries downloads
 * the databases instead.
 */
@NullMarked
package io.quorlite.internal.raft.snapshot;

import org.jspecify.annotations.NullMarked;
