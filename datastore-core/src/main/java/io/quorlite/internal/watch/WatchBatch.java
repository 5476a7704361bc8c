package io.quorlite.internal.watch;

import io.quorlite.mvcc.KeyEvent;
import java.util.List;

/**
 * The events of a contiguous span of the history.
 *
 * @param events in order of main and sub revision; a main revision is never split
 * @param throughMain the last main revision that this batch covers; the next batch starts after it
 */
public record WatchBatch(List<KeyEvent> events, long throughMain) {}
