/** Counts the key-value operations and log entries that a member executes. */
@NullMarked
package io.quorlite.internal.kv.metrics;

import org.jspecify.annotations.NullMarked;
