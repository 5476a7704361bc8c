package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.KeyState;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** A store with shorthand methods for writing. Each transaction is its own batch, at the next log index. */
public final class StoreFixture implements AutoCloseable {
    public final Path file;
    public final List<Throwable> fatal = Collections.synchronizedList(new ArrayList<>());
    public SqliteStore store;

    private final long rowCacheBytes;
    private final long savedIndexFromBytes;

    public StoreFixture(Path file) {
        this(file, 4L << 20, SavedIndex.DATABASE_BYTES_MIN);
    }

    private StoreFixture(Path file, long rowCacheBytes, long savedIndexFromBytes) {
        this.file = file;
        this.rowCacheBytes = rowCacheBytes;
        this.savedIndexFromBytes = savedIndexFromBytes;
        this.store = open();
    }

    /** Creates a fixture without a row cache, so that every row is read from the database. */
    public static StoreFixture withoutRowCache(Path file) {
        return new StoreFixture(file, 0, SavedIndex.DATABASE_BYTES_MIN);
    }

    /** Creates a fixture whose database has a saved index from {@code databaseBytes} in use. */
    static StoreFixture withSavedIndexFrom(Path file, long databaseBytes) {
        return new StoreFixture(file, 0, databaseBytes);
    }

    SqliteStore open() {
        try {
            return SqliteStore.open(file, 2, rowCacheBytes, savedIndexFromBytes, fatal::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void reopen() {
        store.close();
        store = open();
    }

    /** Runs {@code changes} as one batch and commits it. */
    public void batch(Runnable changes) {
        store.begin();
        changes.run();
        commit();
    }

    public void commit() {
        long index = store.position().appliedIndex() + 1;
        store.commit(index, 1, stateHashAt(index));
    }

    static long stateHashAt(long index) {
        return index * 0x9e37_79b9_7f4a_7c15L;
    }

    /**
     * Runs one transaction in its own batch and returns its revision. {@code key=value} is a put and {@code -key} a
     * deletion.
     */
    public long txn(String... changes) {
        batch(() -> change(changes));
        return store.position().revision();
    }

    /** Runs one transaction in the open batch. */
    void change(String... changes) {
        KeySpace keys = store.keySpace();
        long main = keys.currentRevision() + 1;
        for (int sub = 0; sub < changes.length; sub++) {
            String change = changes[sub];
            int equals = change.indexOf('=');
            KeyValue kv = change.startsWith("-")
                    ? KeyValue.tombstone(Bytes.utf8(change.substring(1)), main)
                    : put(keys, Bytes.utf8(change.substring(0, equals)), Bytes.utf8(change.substring(equals + 1)), 0);
            keys.append(new Revision(main, sub), kv);
        }
        keys.complete(main);
    }

    /** Returns the version that a put of {@code key} creates in the next main revision. */
    public static KeyValue put(KeySpace keys, Bytes key, Bytes value, long lease) {
        long main = keys.currentRevision() + 1;
        KeyState state = keys.latest(key);
        return state == null
                ? new KeyValue(key, value, main, main, 1, lease)
                : new KeyValue(key, value, state.createRevision(), main, state.version() + 1, lease);
    }

    public void compact(long revision) {
        batch(() -> store.keySpace().compact(revision));
    }

    public void sweep() {
        while (!store.compactStep(3)) {
            // run to completion
        }
    }

    /** Returns the keys at {@code revision} as space-separated {@code key=value@modRevision} items. */
    public static String dump(KeySpace keys, long revision) {
        List<String> rows = new ArrayList<>();
        keys.scan(KeyRange.all(), revision, true, kv -> rows.add(text(kv)));
        return String.join(" ", rows);
    }

    public String dump(long revision) {
        return store.read(keys -> dump(keys, revision));
    }

    public String events(long from, long to) {
        return store.history(from, to, key -> true, true, 1000, Long.MAX_VALUE).events().stream()
                .map(event -> (event.isDelete()
                                ? "-" + event.kv().key() + "@" + event.kv().modRevision()
                                : text(event.kv()))
                        + (event.prevKv() == null ? "" : "<" + text(event.prevKv())))
                .collect(Collectors.joining(" "));
    }

    static String text(KeyValue kv) {
        return kv.key() + "=" + kv.value() + "@" + kv.modRevision();
    }

    @Override
    public void close() {
        store.close();
    }
}
