package io.quorlite.jdbc.session.internal;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A direct-mapped cache from an SQL string to the statements that it splits into. Applications run the same few strings
 * repeatedly, and several layers of the driver and server split each string. A hash collision evicts the older entry.
 * Thread-safe and lock-free.
 */
final class SqlTextCache {
    /** The number of slots; must be a power of two. */
    private static final int COUNT = 256;

    private static final int LENGTH_MAX = 2 << 10;

    private record Entry(String text, List<SqlText> statements) {}

    private final AtomicReferenceArray<@Nullable Entry> slots = new AtomicReferenceArray<>(COUNT);
    private final Function<String, List<SqlText>> splitting;

    /** The last string that is too long for a slot. Each layer splits the same object, and none may keep it alive. */
    private volatile WeakReference<Entry> lastLong = new WeakReference<>(null);

    SqlTextCache(Function<String, List<SqlText>> splitting) {
        this.splitting = splitting;
    }

    /** Returns the statements of an SQL string. The list is shared and must not be modified. */
    List<SqlText> statements(String text) {
        if (text.length() > LENGTH_MAX) {
            return ofLongText(text);
        }
        int hash = text.hashCode();
        int slot = (hash ^ hash >>> 16) & COUNT - 1;
        Entry cached = slots.get(slot);
        if (cached == null || !cached.text.equals(text)) {
            cached = new Entry(text, splitting.apply(text));
            slots.set(slot, cached);
        }
        return cached.statements;
    }

    private List<SqlText> ofLongText(String text) {
        Entry last = lastLong.get();
        if (last == null || !last.text.equals(text)) {
            last = new Entry(text, splitting.apply(text));
            lastLong = new WeakReference<>(last);
        }
        return last.statements;
    }
}
