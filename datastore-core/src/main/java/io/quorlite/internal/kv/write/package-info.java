/**
 * Checks a key-value write against limits and quotas before it is proposed to the Raft log. Start with
 * {@link io.quorlite.internal.kv.write.WritePath}.
 */
@NullMarked
package io.quorlite.internal.kv.write;

import org.jspecify.annotations.NullMarked;
