/**
 * Detection of partial failures. A <em>stall</em> is a log write, an apply or a commit that has not finished for
 * seconds while the process still runs and sends heartbeats.
 *
 * <p>The code in this package runs on a thread of its own. It must not wait for the disk, the apply thread or
 * SOFAJRaft's lock.
 */
@NullMarked
package io.quorlite.internal.raft.stall;

import org.jspecify.annotations.NullMarked;
