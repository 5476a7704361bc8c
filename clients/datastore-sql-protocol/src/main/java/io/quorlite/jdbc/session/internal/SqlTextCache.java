package io.quorlite.jdbc.session.internal;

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

    SqlTextCache(Function<String, List<SqlText>> splitting) {
        this.splitting = splitting;
    }

    /** Returns the statements of an SQL string. The list is shared and must not be modified. */
    List<SqlText> statements(String text) {
        if (text.length() > LENGTH_MAX) {
            return splitting.apply(text);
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
}
