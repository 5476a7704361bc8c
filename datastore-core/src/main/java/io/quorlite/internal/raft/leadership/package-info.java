/**
 * The one owner of leadership transfers (ADR 0022). A member is <em>fenced</em> while it rejects all of SOFAJRaft's
 * requests, after it has given up its leadership because of a stalled disk.
 *
 * <p>The code in this package runs on the watchdog thread. It must not wait for the disk, the apply thread or
 * SOFAJRaft's locks.
 */
@NullMarked
package io.quorlite.internal.raft.leadership;

import org.jspecify.annotations.NullMarked;
