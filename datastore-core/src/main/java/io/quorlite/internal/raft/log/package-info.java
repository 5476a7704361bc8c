/**
 * A member's durable Raft state: the log ({@link io.quorlite.internal.raft.log.SegmentedLogStorage}) and the term and
 * vote ({@link io.quorlite.internal.raft.log.VoteStore}), implementing SOFAJRaft's storage interfaces.
 *
 * <p>All I/O goes through {@link io.quorlite.internal.raft.log.Disk}, so that a simulation can lose, tear and fail
 * writes. All classes follow these rules:
 *
 * <ul>
 *   <li>Nothing is acknowledged before it is synced, and nothing is retried after an I/O error.
 *   <li>Data read at open is rewritten and synced before it is trusted, because it may come from a page cache that
 *       never reached the disk.
 *   <li>States that a crash can cause are repaired. Any other inconsistency is a
 *       {@link io.quorlite.replication.CorruptLogException}.
 * </ul>
 */
@NullMarked
package io.quorlite.internal.raft.log;

import org.jspecify.annotations.NullMarked;
