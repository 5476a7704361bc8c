/** Renews and expires leases. Only the leader tracks their deadlines, so followers forward renewals to it. */
@NullMarked
package io.quorlite.internal.kv.lease;

import org.jspecify.annotations.NullMarked;
