/** Decides the fate of writes, lease requests and SQL calls that are in flight when the leader changes. */
@NullMarked
package io.quorlite.internal.kv.failover;

import org.jspecify.annotations.NullMarked;
