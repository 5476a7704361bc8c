package io.quorlite.internal.watch;

import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchEvent;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads the previous key-value pairs ({@code prevKv}) for the watch events of one revision, up to a memory limit. The
 * limit is needed because one small range deletion can remove more data than fits in the heap. Not thread-safe.
 */
final class LimitedPrevious implements PreviousVersions {
    private final PreviousVersions source;
    private final long bytesMax;
    private Map<Bytes, KeyValue> preloaded = Map.of();
    private long bytes;
    private boolean exceeded;

    LimitedPrevious(PreviousVersions source, long bytesMax) {
        this.source = source;
        this.bytesMax = bytesMax;
    }

    /** Loads the previous versions of many keys at once. Call it at most once, before any lookup. */
    void preload(List<Bytes> keys, long mainRevision) {
        preloaded = source.beforeAll(keys, mainRevision, bytesMax);
        preloaded.values().forEach(this::count);
    }

    private void count(KeyValue loaded) {
        bytes += ResultMemory.bytesOf(1, loaded.value().length());
    }

    @Override
    public @Nullable KeyValue before(Bytes key, long mainRevision) {
        KeyValue known = preloaded.isEmpty() ? null : preloaded.get(key);
        if (known != null) {
            return known;
        }
        if (bytes > bytesMax) {
            exceeded = true;
            return null;
        }
        KeyValue before = source.before(key, mainRevision);
        if (before != null) {
            count(before);
        }
        return before;
    }

    /** Returns whether an event's previous key-value pair was not loaded because the memory limit was reached. */
    boolean isExceeded() {
        return exceeded;
    }

    /**
     * Returns whether the watcher requested {@code prevKv}, but one of its events at {@code mainRevision} lacks that
     * value. An event that creates a key has no previous value, and does not count.
     */
    static boolean isIncomplete(Watcher watcher, List<WatchEvent> events, long mainRevision) {
        return watcher.request.prevKv()
                && events.stream()
                        .map(WatchEvent::event)
                        .anyMatch(event -> event.kv().modRevision() == mainRevision
                                && event.prevKv() == null
                                && !EventMatcher.isCreate(event));
    }
}
