package io.quorlite.internal.sql.pages;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Page-level access to a database that SQLite has open in WAL mode. It captures the pages that a transaction changes,
 * and writes committed transactions to the WAL.
 *
 * <p>SQLite's own commit on the leader is <i>hidden</i>, in two ways:
 *
 * <ul>
 *   <li>From readers: {@link #capture} restores the previous wal-index header before any reader can begin a
 *       transaction.
 *   <li>From crash recovery: the wal-index header carries an inverted salt, so the frames that SQLite writes are
 *       invalid.
 * </ul>
 *
 * After the Raft log has committed the transaction, every member, including the leader, writes it with a
 * {@link PageUpdate}. The files therefore never contain an uncommitted transaction, and losing leadership needs no
 * undo.
 *
 * <p>One thread at a time may write or checkpoint, through this class or through SQLite. Every reader must begin its
 * transactions under {@link #readGate}.
 */
public final class PageStore implements Closeable {
    private static final int COPY_BUFFER_BYTES = 1 << 20;
    private static final long COPY_SYNC_BYTES = 8 << 20;

    /** An SQLite operation that writes. */
    public interface SqliteWrite {
        void run() throws SQLException;
    }

    private final PositionalFile database;
    private final PositionalFile wal;
    private final WalIndex index;
    private final PageChecksums checksums;
    private final int pageBytes;
    private final ReadWriteLock gate = new ReentrantReadWriteLock();

    /** Held shared during a copy and exclusively during a checkpoint, which would overwrite the pages being copied. */
    private final ReadWriteLock checkpointing = new ReentrantReadWriteLock();

    /**
     * The committed state, with the WAL's real salt, while SQLite's commits are hidden; null while SQLite manages the
     * wal-index header.
     */
    private @Nullable WalState committed;

    private long hiddenBytes;
    private volatile long freePages;
    private volatile boolean stopped;

    private PageStore(PositionalFile database, PositionalFile wal, PositionalFile index, PageChecksums checksums)
            throws IOException {
        this.database = database;
        this.wal = wal;
        this.index = new WalIndex(index);
        this.checksums = checksums;
        this.pageBytes = DatabaseHeader.pageBytes(DatabaseHeader.read(database));
        noteFreePages(firstPage(version(this.index.state())));
    }

    /**
     * Opens the files of a database on which an SQLite connection has already run a transaction. The caller must close
     * all SQLite connections before it closes the returned store.
     *
     * @param checksums the page checksums from the last time that the file was open, or an empty table
     */
    public static PageStore open(Path file, PageChecksums checksums) throws IOException {
        List<PositionalFile> files = new ArrayList<>();
        try {
            files.add(PositionalFile.openForWriting(file)); // Windows cannot sync a read-only handle
            files.add(PositionalFile.openForWriting(DatabaseFiles.sibling(file, "-wal")));
            files.add(PositionalFile.openForWriting(DatabaseFiles.sibling(file, "-shm")));
            return new PageStore(files.get(0), files.get(1), files.get(2), checksums);
        } catch (IOException | RuntimeException e) {
            for (PositionalFile opened : files) {
                opened.close();
            }
            throw e;
        }
    }

    public int pageBytes() {
        return pageBytes;
    }

    /** Returns the lock that a reader holds while it opens a connection or begins a transaction. */
    public Lock readGate() {
        return gate.readLock();
    }

    /** Returns the lock whose holder keeps readers from opening a connection or beginning a transaction. */
    Lock readerExclusion() {
        return gate.writeLock();
    }

    /** A view of the database that consists of the database file plus the first {@code frames} frames of the WAL. */
    private final class Version implements PageImage {
        private final int frames;
        private final int pageCount;

        Version(int frames, int pageCount) throws IOException {
            this.frames = frames;
            this.pageCount = frames == 0 ? (int) (database.length() / pageBytes) : pageCount;
        }

        @Override
        public int pageCount() {
            return pageCount;
        }

        @Override
        public void read(int page, byte[] target) throws IOException {
            int frame = index.find(page, frames);
            if (frame == 0) {
                database.read((page - 1L) * pageBytes, target, pageBytes);
            } else {
                wal.read(WalWriter.pageAt(frame, pageBytes), target, pageBytes);
            }
        }
    }

    private Version version(WalState state) throws IOException {
        return new Version(state.frames(), state.pageCount());
    }

    /** Returns the committed size of the database in pages. */
    public int pageCount() throws IOException {
        return version(index.state()).pageCount();
    }

    /** Returns the committed number of free pages. May be called from any thread. */
    public long freePages() {
        return freePages;
    }

    void noteFreePages(byte[] firstPage) {
        freePages = DatabaseHeader.freePages(firstPage);
    }

    /** Returns the position stamped into the database, or null if the database is not replicated by pages yet. */
    public @Nullable CommitGroupPosition position() throws IOException {
        return DatabaseHeader.position(firstPage(version(index.state())));
    }

    private byte[] firstPage(PageImage image) throws IOException {
        byte[] content = new byte[pageBytes];
        image.read(1, content);
        return content;
    }

    /**
     * Returns the WAL's committed state. If SQLite has been managing the wal-index header, this class takes over its
     * management.
     */
    private WalState control() throws IOException {
        WalState live = index.state();
        WalState known = committed;
        if (known == null) {
            if (live.frames() == 0) {
                return WalWriter.start(wal, live.change(), pageBytes);
            }
            return live.salt() == WalWriter.salt(wal) ? live : live.withInvertedSalt();
        }
        if (!live.equals(known.withInvertedSalt())) {
            publish(known, () -> {});
            throw new IllegalStateException(
                    "an SQLite connection committed to the database outside replication; the commit was discarded");
        }
        return known;
    }

    void publish(WalState state, Runnable published) throws IOException {
        gate.writeLock().lock();
        try {
            index.publish(state.withInvertedSalt());
            committed = state;
            published.run();
        } finally {
            gate.writeLock().unlock();
        }
    }

    /**
     * Prepares for an SQLite write transaction whose commit {@link #capture} will hide. Call it before the transaction
     * begins.
     */
    public void hideSqliteCommits() throws IOException {
        WalState state = control();
        if (state.frames() == index.backfilled()) {
            // SQLite would restart a fully checkpointed WAL with a valid salt, so crash recovery would accept the
            // hidden commit. Append a frame that changes nothing to prevent the restart.
            Version current = version(state);
            publish(new WalWriter(wal, index, state).commit(1, firstPage(current), current.pageCount()), () -> {});
        } else if (committed == null) {
            publish(state, () -> {});
        }
    }

    /**
     * Prepares for an SQLite write transaction that commits in the ordinary way, with {@link #commitInSqlite}. Call it
     * before the transaction begins.
     */
    public void exposeSqliteCommits() throws IOException {
        WalState state = committed;
        if (state != null) {
            publish(state.withInvertedSalt(), () -> committed = null);
        }
    }

    /** Runs an ordinary SQLite commit while no reader can begin a transaction. */
    public <T> T commitInSqlite(LargeStack.Task<T, SQLException> commit) throws SQLException {
        gate.writeLock().lock();
        try {
            return commit.run();
        } finally {
            gate.writeLock().unlock();
        }
    }

    /**
     * Runs the commit of an SQLite transaction, hides it, and returns its changes.
     *
     * @param base the database's position, or null to capture all pages, for members whose files may differ from this
     *     one
     */
    public PageCapture capture(SqliteWrite commit, @Nullable CommitGroupPosition base)
            throws IOException, SQLException {
        WalState before = Objects.requireNonNull(committed, "hideSqliteCommits was not called");
        WalState after;
        gate.writeLock().lock();
        try {
            commit.run();
            after = index.state();
        } finally {
            try {
                index.publish(before.withInvertedSalt());
            } finally {
                gate.writeLock().unlock();
            }
        }
        if (after.salt() != before.withInvertedSalt().salt()) {
            throw new IOException(
                    "SQLite restarted the WAL during a replicated transaction; no other program may open the database file");
        }
        hiddenBytes = (long) (after.frames() - before.frames()) * pageBytes;
        PageImage old = new BaseImage(version(before));
        return new PageCapture(
                old, checksumsAt(base, old), version(after), writtenPages(before.frames(), after.frames()), pageBytes);
    }

    /** Returns the size of the pages that the commit of the last {@link #capture} wrote to the WAL. */
    public long hiddenBytes() {
        return hiddenBytes;
    }

    /**
     * Returns the numbers of the pages written in the WAL frames after {@code before}, up to and including
     * {@code after}. Each page is returned once.
     */
    private PageCapture.Candidates writtenPages(int before, int after) {
        PrimitiveIterator.OfInt frames =
                IntStream.rangeClosed(before + 1, after).iterator();
        return () -> {
            while (frames.hasNext()) {
                int frame = frames.nextInt();
                int page = index.pageOf(frame);
                if (index.find(page, after) == frame) {
                    return page;
                }
            }
            return 0;
        };
    }

    /**
     * Returns the changes that turn the database into {@code replacement}, which must have the same page size.
     *
     * @param base the database's position, or null to capture all pages
     */
    public PageCapture captureReplacement(PageImage replacement, @Nullable CommitGroupPosition base)
            throws IOException {
        Version before = version(index.state());
        int cookie = DatabaseHeader.schemaCookie(firstPage(before));
        PageImage adapted = new PageImage() {
            @Override
            public int pageCount() {
                return replacement.pageCount();
            }

            @Override
            public void read(int page, byte[] target) throws IOException {
                replacement.read(page, target);
                if (page == 1) {
                    DatabaseHeader.adapt(target, cookie);
                }
            }
        };
        PrimitiveIterator.OfInt all = IntStream.rangeClosed(1, before.pageCount).iterator();
        return new PageCapture(
                before, checksumsAt(base, before), adapted, () -> all.hasNext() ? all.nextInt() : 0, pageBytes);
    }

    /** Returns the page checksums of the committed version. Reads the whole database if they are not known. */
    private PageChecksums checksumsAt(@Nullable CommitGroupPosition base, PageImage current) throws IOException {
        if (base == null) {
            return new PageChecksums();
        }
        checksums.building.lock();
        try {
            if (!checksums.describes(base, current.pageCount())) {
                checksums.resize(current.pageCount());
                byte[] content = new byte[pageBytes];
                for (int page = 1; page <= current.pageCount(); page++) {
                    current.readUnstamped(page, content);
                    checksums.set(page, PageChecksums.crc(content));
                }
                PageChecksums.requireEqual(checksums.checksum(), base.hash());
            }
        } finally {
            checksums.building.unlock();
        }
        return checksums;
    }

    /**
     * Reads all committed pages, and returns their checksum; see {@link BaseImage}. Postpones checkpoints. May be
     * called from any thread.
     */
    public long computeChecksum() throws IOException {
        checkpointing.readLock().lock();
        try {
            requireRunning();
            return PageChecksums.ofPages(new BaseImage(committedVersion()), pageBytes, this::requireRunning);
        } finally {
            checkpointing.readLock().unlock();
        }
    }

    /** Verifies the next committed pages; see {@link PageScrub#slice}. Must not overlap an update or a checkpoint. */
    public boolean scrub(PageScrub pass, long bytesMax) throws IOException {
        return pass.slice(committedVersion(), pageBytes, checksums, bytesMax);
    }

    /**
     * Begins to write a committed transaction. No SQLite write transaction may be open.
     *
     * @param base the database's position, or null if the transaction replaces all pages
     * @param pageCount the size of the database after the transaction
     */
    public PageUpdate update(@Nullable CommitGroupPosition base, int pageCount) throws IOException {
        WalState state = control();
        PageImage before = new BaseImage(version(state));
        if (base == null) {
            checksums.resize(0);
        } else {
            checksumsAt(base, before);
        }
        return new PageUpdate(this, before, checksums, new WalWriter(wal, index, state), pageCount);
    }

    /** Runs an SQLite checkpoint, unless the database is being copied. Invalidates any {@link PageCapture}. */
    public void checkpoint(SqliteWrite checkpoint) throws IOException, SQLException {
        if (!checkpointing.writeLock().tryLock()) {
            return;
        }
        try {
            checkpoint.run();
        } finally {
            checkpointing.writeLock().unlock();
            if (index.state().frames() == 0) {
                committed = null; // SQLite has reset the WAL
            }
        }
    }

    /**
     * Returns the root pages of the b-trees that the newest commit has changed, or none if they are unknown. Must not
     * overlap an update or a checkpoint.
     *
     * @param chunk the commit's only chunk
     */
    public Set<Integer> changedRoots(byte[] chunk) throws IOException {
        return new PointerMap(committedVersion(), pageBytes).roots(PageDelta.pageNumbers(chunk, pageBytes));
    }

    /** Returns the bytes that a checkpoint would add to the database file. */
    long checkpointGrowth() throws IOException {
        return Math.max(0, (long) pageCount() * pageBytes - database.length());
    }

    /**
     * Returns the bytes by which the WAL file must grow to hold {@code frames} more committed frames. Those frames
     * overwrite a hidden commit.
     */
    public long walGrowth(int frames) throws IOException {
        return Math.max(0, WalWriter.length(index.state().frames() + frames, pageBytes) - wal.length());
    }

    /** Returns the length of the WAL file. */
    public long walBytes() throws IOException {
        return wal.length();
    }

    /**
     * Releases the disk space of uncommitted frames if there are at least {@code bytesMin}. No SQLite write transaction
     * may be open.
     */
    public void trimWal(long bytesMin) throws IOException {
        long needed = WalWriter.length(index.state().frames(), pageBytes);
        if (wal.length() >= needed + bytesMin) {
            wal.truncate(needed);
        }
    }

    /** Syncs the WAL. May be called from any thread. */
    public void syncWal() throws IOException {
        wal.sync();
    }

    /** Syncs the database file. May be called from any thread. */
    public void syncDatabase() throws IOException {
        database.sync();
    }

    /**
     * Writes a synced copy of the committed database to {@code target}, which must not exist. SQLite's backup API is
     * not used, because it changes the copy's header. Does not block writes, but postpones checkpoints. May be called
     * from any thread.
     */
    public void copyTo(Path target) throws IOException {
        checkpointing.readLock().lock();
        try {
            requireRunning();
            Version version = committedVersion();
            DatabaseCopies.requireSpace(
                    (long) version.pageCount * pageBytes,
                    target.toAbsolutePath().resolveSibling(""));
            Files.createFile(target, FileModes.of(DurableFile.OWNER_ONLY));
            try {
                copy(version, target);
            } catch (IOException | RuntimeException e) {
                Files.deleteIfExists(target);
                throw e;
            }
        } finally {
            checkpointing.readLock().unlock();
        }
        DatabaseFiles.syncDirectory(target);
    }

    private Version committedVersion() throws IOException {
        gate.readLock().lock();
        try {
            int backfilled = index.backfilled();
            WalState state = index.state();
            // Do not read a fully checkpointed WAL, because an ordinary SQLite commit would restart it.
            return state.frames() <= backfilled ? new Version(0, 0) : version(state);
        } finally {
            gate.readLock().unlock();
        }
    }

    private void copy(Version version, Path target) throws IOException {
        try (PositionalFile copy = PositionalFile.openForWriting(target)) {
            ByteBuffer buffer =
                    ByteBuffer.allocate((int) Math.min(COPY_BUFFER_BYTES, (long) version.pageCount * pageBytes));
            byte[] content = new byte[pageBytes];
            for (int page = 1; page <= version.pageCount; page++) {
                version.read(page, content);
                if (!buffer.put(content).hasRemaining() || page == version.pageCount) {
                    long end = (long) page * pageBytes;
                    copy.write(end - buffer.position(), buffer.array(), buffer.position());
                    buffer.clear();
                    requireRunning();
                    if (end % COPY_SYNC_BYTES == 0) {
                        copy.sync();
                    }
                }
            }
            copy.sync();
        }
    }

    /** Returns whether {@link #stop} was called. */
    public boolean isStopped() {
        return stopped;
    }

    private void requireRunning() {
        if (stopped) {
            throw new StorageException("the database was closed on this member while it was being copied");
        }
    }

    /**
     * Aborts running copies and waits for them. Call it before closing the last SQLite connection, which checkpoints.
     */
    public void stop() {
        stopped = true;
        checkpointing.writeLock().lock();
        checkpointing.writeLock().unlock();
    }

    @Override
    public void close() throws IOException {
        try (database;
                wal) {
            index.close();
        }
    }
}
