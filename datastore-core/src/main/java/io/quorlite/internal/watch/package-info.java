/**
 * In-memory watches. Watches that are up to date receive new events from the apply thread, and lagging watches read
 * past events from the key-value history. Each stream delivers its messages in FIFO order.
 */
@NullMarked
package io.quorlite.internal.watch;

import org.jspecify.annotations.NullMarked;
