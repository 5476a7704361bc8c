/**
 * Serves key-value reads. A linearizable read first obtains a read index from the leader and waits until this member
 * has applied it. Start with {@link io.quorlite.internal.kv.read.ReadPath}.
 */
@NullMarked
package io.quorlite.internal.kv.read;

import org.jspecify.annotations.NullMarked;
