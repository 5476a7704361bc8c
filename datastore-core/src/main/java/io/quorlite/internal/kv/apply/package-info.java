/** Applies a batch of committed log entries to the key-value store, and collects their results and watch events. */
@NullMarked
package io.quorlite.internal.kv.apply;

import org.jspecify.annotations.NullMarked;
