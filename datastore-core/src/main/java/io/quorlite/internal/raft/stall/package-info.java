/**
 * Detection of partial failures, and the leader's reaction to them. A <em>stall</em> is a log write, an apply or a
 * commit that has not finished for seconds while the process still runs and sends heartbeats. A member is
 * <em>fenced</em> while it rejects all of SOFAJRaft's requests, after it has given up its leadership because of a stall.
 *
 * <p>The code in this package runs on a thread of its own. It must not wait for the disk, the apply thread or
 * SOFAJRaft's lock.
 */
@NullMarked
package io.quorlite.internal.raft.stall;

import org.jspecify.annotations.NullMarked;
