package io.quorlite.internal.kvstore;

import io.quorlite.mvcc.KeyEvent;
import java.util.List;

/**
 * Events read from the history, in order. A main revision is never split across batches.
 *
 * @param nextRevision the first main revision that was not read
 */
public record HistoryBatch(List<KeyEvent> events, long nextRevision) {
    public HistoryBatch {
        events = List.copyOf(events);
    }
}
