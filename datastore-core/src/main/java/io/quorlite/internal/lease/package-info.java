/**
 * Leases: the replicated table of granted leases and attached keys, and the expiry deadlines that only the leader
 * tracks. Does no I/O.
 */
@NullMarked
package io.quorlite.internal.lease;

import org.jspecify.annotations.NullMarked;
