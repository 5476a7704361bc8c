/**
 * In-memory watches. The apply thread feeds live events, lagging watches catch up from the history, and each stream
 * delivers its messages in FIFO order.
 */
@NullMarked
package io.quorlite.internal.watch;

import org.jspecify.annotations.NullMarked;
