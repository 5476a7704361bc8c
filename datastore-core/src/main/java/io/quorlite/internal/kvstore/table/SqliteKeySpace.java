package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.kvstore.SqliteStore;
import io.quorlite.internal.kvstore.index.KeyHistory;
import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.index.RowCache;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.KeyState;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The apply thread's view of the key space. It uses the write connection and includes that thread's uncommitted
 * changes. Changes require a batch opened with {@link SqliteStore#begin()}.
 */
public final class SqliteKeySpace implements KeySpace {
    private final Writer writer;
    private final KeyIndex index;
    private final RowCache cache;
    private final UnsavedRows unsaved;
    private final HeadScan.Visitor appended;
    private final KeyReads reads;
    private final PreparedStatement insert;
    private long lastPacked;
    private long writtenBytes;

    /** @param appended receives each new row */
    public SqliteKeySpace(Writer writer, KeyIndex index, RowCache cache, UnsavedRows unsaved, HeadScan.Visitor appended)
            throws SQLException {
        this.writer = writer;
        this.index = index;
        this.cache = cache;
        this.unsaved = unsaved;
        this.appended = appended;
        // No compaction check is needed: compactions run on this same thread.
        this.reads = new KeyReads(index, cache, new HistoryRowReader(writer.connection()), revision -> {});
        this.insert = prepareInsert(writer.connection());
        this.lastPacked = Revision.lastOf(writer.revision());
    }

    public static PreparedStatement prepareInsert(Connection connection) throws SQLException {
        return connection.prepareStatement(
                "INSERT INTO history (revision, key, create_revision, version, lease, checksum, value)"
                        + " VALUES (?, ?, ?, ?, ?, ?, ?)");
    }

    @Override
    public long currentRevision() {
        return writer.revision();
    }

    @Override
    public long compactRevision() {
        return writer.compactRevision();
    }

    @Override
    public long count(KeyRange range, long revision) {
        return reads.count(range, revision);
    }

    @Override
    public void scan(KeyRange range, long revision, boolean values, RowVisitor visitor) {
        reads.scan(range, revision, values, visitor);
    }

    @Override
    public @Nullable KeyValue get(Bytes key, long revision) {
        return reads.get(key, revision);
    }

    @Override
    public @Nullable KeyState latest(Bytes key) {
        return index.latest(key);
    }

    /** Uses only the index, so that a corrupt row can be deleted. */
    @Override
    public List<Bytes> latestKeys(KeyRange range) {
        List<Bytes> found = new ArrayList<>(1);
        index.scan(range, KeyIndex.limitOf(LATEST), (key, packed, history) -> found.add(key));
        return found;
    }

    /**
     * Appends a version. Main revisions must be consecutive, and so must the sub revisions within each, starting at 0.
     */
    @Override
    public void append(Revision revision, KeyValue kv) {
        writer.requireOpen();
        requireNext(revision);
        if (kv.modRevision() != revision.main()) {
            throw new IllegalArgumentException(
                    "the modification revision does not match revision " + revision + ": " + kv);
        }
        long packed = revision.packed();
        long checksum = writer.checksum().ofRow(packed, kv);
        insert(packed, kv, checksum);
        writer.added(checksum, kv.key().length() + kv.value().length());
        unsaved.add(packed, kv);
        appended.head(
                packed,
                kv.key(),
                kv.createRevision(),
                kv.version(),
                kv.lease(),
                kv.value().length(),
                checksum);
        KeyHistory history = index.append(
                kv.key(),
                packed,
                kv.isTombstone(),
                kv.createRevision(),
                kv.version(),
                kv.lease() != 0,
                kv.value().length());
        if (!kv.isTombstone()) {
            cache.put(history, packed, kv);
        }
        lastPacked = packed;
        writtenBytes += kv.key().length() + kv.value().length();
    }

    /** Returns the bytes of keys and values that were appended since the last call. */
    public long takeWrittenBytes() {
        long bytes = writtenBytes;
        writtenBytes = 0;
        return bytes;
    }

    /** Checks that revisions have no gaps. History readers rely on this to detect missing rows. */
    private void requireNext(Revision revision) {
        boolean next = revision.sub() == 0
                ? revision.main() == Revision.mainOf(lastPacked) + 1
                : revision.packed() == lastPacked + 1 && revision.main() > writer.revision();
        if (!next) {
            throw new IllegalArgumentException(revision + " does not follow " + Revision.unpack(lastPacked)
                    + " in a store at revision " + writer.revision());
        }
    }

    private void insert(long packed, KeyValue kv, long checksum) {
        try {
            insert(insert, packed, kv, checksum);
        } catch (SQLException e) {
            throw StorageException.of("appending to the history", e);
        }
    }

    public static void insert(PreparedStatement insert, long packed, KeyValue kv, long checksum) throws SQLException {
        insert.setLong(1, packed);
        insert.setBytes(2, kv.key().unsafeArray());
        insert.setLong(3, kv.createRevision());
        insert.setLong(4, kv.version());
        insert.setLong(5, kv.lease());
        insert.setLong(6, checksum);
        insert.setBytes(7, kv.value().unsafeArray());
        insert.executeUpdate();
    }

    @Override
    public void complete(long main) {
        writer.requireOpen();
        if (main != Revision.mainOf(lastPacked) || main <= writer.revision()) {
            throw new IllegalArgumentException("cannot complete revision " + main + ": the last change is at revision "
                    + Revision.unpack(lastPacked) + ", and the store is at revision " + writer.revision());
        }
        writer.revision(main);
    }

    @Override
    public void skipTo(long revision) {
        writer.requireOpen();
        lastPacked = Revision.lastOf(revision);
        writer.revision(revision);
    }

    @Override
    public void compact(long revision) {
        writer.requireOpen();
        if (revision <= writer.compactRevision() || revision > writer.revision()) {
            throw new IllegalArgumentException("cannot compact to revision " + revision + ": the compacted revision is "
                    + writer.compactRevision() + ", and the current revision is " + writer.revision());
        }
        writer.compactRevision(revision);
    }

    /**
     * Returns the version of {@code key} just before main revision {@code main}, or null if the key did not exist.
     * {@code main} must be above the compacted revision as of the start of the most recent batch of log entries. A
     * compaction within that batch does not affect the result, because its rows are deleted only later.
     */
    public @Nullable KeyValue previous(Bytes key, long main) {
        return reads.get(key, main - 1);
    }

    /** Returns the previous versions of many keys, as {@link KeyReads#getAll} does. */
    public Map<Bytes, KeyValue> previous(List<Bytes> keys, long main, long bytesMax) {
        return reads.getAll(keys, main - 1, bytesMax);
    }
}
