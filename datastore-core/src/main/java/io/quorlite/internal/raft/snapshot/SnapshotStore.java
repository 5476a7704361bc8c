package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.snapshot.SnapshotDownload.Received;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import io.quorlite.sofajraft.error.RaftError;
import io.quorlite.sofajraft.option.SnapshotCopierOptions;
import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.storage.SnapshotStorage;
import io.quorlite.sofajraft.storage.SnapshotThrottle;
import io.quorlite.sofajraft.storage.snapshot.SnapshotCopier;
import io.quorlite.sofajraft.storage.snapshot.SnapshotReader;
import io.quorlite.sofajraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * SOFAJRaft's snapshot storage. It stores only the snapshot's metadata ({@link SnapshotRecord}); the data is the
 * database, which another member downloads using a URI {@code quorlite:<member>:<SnapshotMeta in hex>:<list of members
 * in hex>}. Thread-safe.
 *
 * <p>The URI includes the members because a joining member may not know the sender's address yet.
 */
public final class SnapshotStore implements SnapshotStorage {
    /** Provides the snapshots that have been downloaded from other members. */
    public interface Downloads {
        /**
         * Returns the downloaded database to install for a Raft snapshot at the log index {@code index}, or null if the
         * local database has already applied that index.
         */
        @Nullable Received received(long index);
    }

    private final Path file;
    private final long memberId;
    private final MemberRegistry registry;
    private final Downloads downloads;
    private final FatalFailures failures;
    private volatile @Nullable SnapshotMeta latest;

    public SnapshotStore(
            Path file,
            @Nullable SnapshotMeta latest,
            long memberId,
            MemberRegistry registry,
            Downloads downloads,
            FatalFailures failures) {
        this.file = file;
        this.latest = latest;
        this.memberId = memberId;
        this.registry = registry;
        this.downloads = downloads;
        this.failures = failures;
    }

    /** Returns the last log index that the newest Raft snapshot includes, or 0 if there is no snapshot. */
    public long lastIndex() {
        SnapshotMeta meta = latest;
        return meta == null ? 0 : meta.getLastIncludedIndex();
    }

    /**
     * Durably stores the metadata of a new Raft snapshot. The database must already be durable up to the snapshot's
     * index.
     */
    public void save(SnapshotMeta meta) throws IOException {
        SnapshotRecord.write(file, meta);
        latest = meta;
    }

    @Override
    public boolean init(@Nullable Void options) {
        return true;
    }

    @Override
    public void shutdown() {}

    @Override
    public boolean setFilterBeforeCopyRemote() {
        return false;
    }

    @Override
    // SOFAJRaft copies only the snapshot's metadata, so there is nothing to throttle.
    public void setSnapshotThrottle(@Nullable SnapshotThrottle throttle) {}

    @Override
    public SnapshotWriter create() {
        return new RecordWriter();
    }

    @Override
    public @Nullable SnapshotReader open() {
        SnapshotMeta meta = latest;
        return meta == null ? null : new RecordReader(meta, null);
    }

    @Override
    public @Nullable SnapshotReader copyFrom(String uri, SnapshotCopierOptions options) {
        SnapshotCopier copier = startToCopyFrom(uri, options);
        if (copier == null) {
            return null;
        }
        try {
            copier.join();
        } catch (InterruptedException e) {
            copier.cancel();
            Thread.currentThread().interrupt();
        }
        return copier.getReader();
    }

    @Override
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
        try {
            SnapshotUri offered = SnapshotUri.parse(uri);
            SnapshotMeta meta = SnapshotMeta.parseFrom(offered.record());
            Received copy = downloads.received(meta.getLastIncludedIndex());
            if (copy != null) {
                // merge the sender's member list, because the log entries that changed it up to the snapshot's index
                // will not be replayed
                registry.merge(copy.members());
            }
            registry.merge(offered.members());
            return new FinishedCopier(new RecordReader(meta, copy == null ? null : copy.file()));
        } catch (IOException | RuntimeException e) {
            failures.log("cannot install a snapshot from '" + uri + "'", e);
            return null;
        }
    }

    /**
     * A copier with nothing to do, because SOFAJRaft receives an install request only after the download has finished.
     */
    private static final class FinishedCopier extends SnapshotCopier {
        private final SnapshotReader reader;

        FinishedCopier(SnapshotReader reader) {
            this.reader = reader;
        }

        @Override
        public void start() {}

        @Override
        public void cancel() {}

        @Override
        public void join() {}

        @Override
        public void close() {}

        @Override
        public SnapshotReader getReader() {
            return reader;
        }
    }

    /**
     * SOFAJRaft's view of a snapshot: its metadata and, if it came from another member, the downloaded database file.
     */
    public final class RecordReader extends SnapshotReader {
        private final SnapshotMeta meta;
        private final @Nullable Path copy;

        RecordReader(SnapshotMeta meta, @Nullable Path copy) {
            this.meta = meta;
            this.copy = copy;
        }

        /** Returns the downloaded database to install, or null if the local database already covers the snapshot. */
        public @Nullable Path received() {
            return copy;
        }

        @Override
        public boolean init(@Nullable Void options) {
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public SnapshotMeta load() {
            return meta;
        }

        @Override
        public String generateURIForCopy() {
            return SnapshotUri.of(memberId, meta, registry.encoded()).toString();
        }

        @Override
        public String getPath() {
            return file.toString();
        }

        @Override
        public Set<String> listFiles() {
            return Set.of();
        }

        @Override
        public @Nullable Message getFileMeta(String fileName) {
            return null;
        }

        @Override
        public void close() {}
    }

    /**
     * Writes a snapshot's metadata when SOFAJRaft requests it, which is after the database has been made durable. There
     * are no data files to write.
     */
    private final class RecordWriter extends SnapshotWriter {
        @Override
        public boolean init(@Nullable Void options) {
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public boolean saveMeta(SnapshotMeta meta) {
            try {
                save(meta);
                return true;
            } catch (IOException e) {
                failures.fatal(e);
                setError(
                        RaftError.EIO, "cannot write the snapshot record (Raft snapshot metadata): %s", e.getMessage());
                return false;
            }
        }

        @Override
        public boolean addFile(String fileName, @Nullable Message fileMeta) {
            return true;
        }

        @Override
        public boolean removeFile(String fileName) {
            return true;
        }

        @Override
        public void close(boolean keepDataOnError) {}

        @Override
        public void close() {}

        @Override
        public String getPath() {
            return file.toString();
        }

        @Override
        public Set<String> listFiles() {
            return Set.of();
        }

        @Override
        public @Nullable Message getFileMeta(String fileName) {
            return null;
        }
    }
}
