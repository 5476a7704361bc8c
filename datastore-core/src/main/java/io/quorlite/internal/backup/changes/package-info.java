/**
 * The member's side of a continuous backup. {@link io.quorlite.internal.backup.changes.ChangeFeed} writes two kinds of
 * stream, and {@link io.quorlite.internal.backup.changes.ChangeReplay} turns them into an ordinary backup of any
 * moment:
 *
 * <ul>
 *   <li>A <em>segment</em> is a run of committed Raft log entries, each with the time at which the leader applied it.
 *       The leader writes those times to the log in <em>time marks</em>.
 *   <li>A <em>base backup</em> is a snapshot, followed by the entries that were applied while the snapshot was taken.
 * </ul>
 *
 * <p>The caller compresses, encrypts and stores the streams, and must detect their corruption.
 */
@NullMarked
package io.quorlite.internal.backup.changes;

import org.jspecify.annotations.NullMarked;
