package io.quorlite.internal.sql.changes;

import io.quorlite.jdbc.session.ChangeNotification;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last change of each table of a database on this member. A listener has only a {@link Cursor}, so a slow listener
 * takes no more memory, and the apply thread's work does not depend on the number of listeners. Thread-safe.
 */
public final class TableChanges {
    private final Executor threads;
    private final Set<Cursor> cursors = ConcurrentHashMap.newKeySet();

    // guarded by this; a version counts the published commits
    private final Map<String, Long> tableVersions = new HashMap<>();
    private long version;
    private long versionOfAll;
    private long position;
    private boolean waking;
    private boolean closed;

    /** @param threads wakes the listeners */
    public TableChanges(Executor threads) {
        this.threads = threads;
    }

    public boolean hasListeners() {
        return !cursors.isEmpty();
    }

    /**
     * Records a commit that is readable.
     *
     * @param tables the changed tables; empty if anything may have changed
     */
    public void publish(long index, Set<String> tables) {
        synchronized (this) {
            version++;
            position = index;
            if (tables.isEmpty()) {
                versionOfAll = version;
                tableVersions.clear();
            }
            tables.forEach(table -> tableVersions.put(table, version));
            if (waking || !hasListeners()) {
                return;
            }
            waking = true;
        }
        try {
            threads.execute(this::wake);
        } catch (RejectedExecutionException stopping) {
            wake();
        }
    }

    private void wake() {
        for (long woken = -1; ; ) {
            synchronized (this) {
                if (woken == version) {
                    waking = false;
                    return;
                }
                woken = version;
            }
            cursors.forEach(Cursor::wakeIfChanged);
        }
    }

    /** Wakes all listeners, because the database was dropped, replaced or closed. */
    public void close() {
        synchronized (this) {
            closed = true;
        }
        cursors.forEach(Cursor::wakeIfChanged);
    }

    /** Adds a listener of these lower-case tables, or of all if there is none. */
    public Cursor follow(Set<String> tables) {
        Cursor cursor = new Cursor(tables);
        cursors.add(cursor);
        return cursor;
    }

    /** The version that one listener has seen. */
    public final class Cursor implements AutoCloseable {
        private final Set<String> filter;
        private long seen = -1; // guarded by the enclosing object
        private volatile CompletableFuture<Void> waiter = CompletableFuture.completedFuture(null);

        private Cursor(Set<String> filter) {
            this.filter = filter;
        }

        public Set<String> filter() {
            return filter;
        }

        private Stream<String> changedTables() {
            return (filter.isEmpty() ? tableVersions.keySet() : filter)
                    .stream().filter(table -> tableVersions.getOrDefault(table, 0L) > seen);
        }

        /**
         * Returns a future that completes when {@link #take} should be called. It replaces the previous future. Its
         * stages must not block.
         */
        public CompletableFuture<Void> changed() {
            CompletableFuture<Void> next = new CompletableFuture<>();
            waiter = next;
            wakeIfChanged();
            return next;
        }

        private void wakeIfChanged() {
            CompletableFuture<Void> waiting = waiter;
            if (!waiting.isDone() && isDue()) {
                waiting.complete(null);
            }
        }

        private boolean isDue() {
            synchronized (TableChanges.this) {
                return closed
                        || versionOfAll > seen
                        || changedTables().findAny().isPresent();
            }
        }

        /** Returns the changes since the last call, or null if there are none or the database is closed. */
        public @Nullable ChangeNotification take() {
            synchronized (TableChanges.this) {
                if (closed || !isDue()) {
                    return null;
                }
                boolean all = versionOfAll > seen;
                var change = new ChangeNotification(
                        position, all, all ? Set.of() : changedTables().collect(Collectors.toSet()));
                seen = version;
                return change;
            }
        }

        @Override
        public void close() {
            cursors.remove(this);
        }
    }
}
