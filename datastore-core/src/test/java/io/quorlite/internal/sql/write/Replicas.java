package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.storage.InMemoryMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives an {@link WritableReplica} without a scheduler or a log. A commit group is represented by the list of its log
 * entries.
 */
public final class Replicas {
    static final long NOW = 1_790_000_000_000L;

    private Replicas() {}

    public static WritableReplica open(Path file) throws IOException {
        return open(file, ApplySpace.UNLIMITED);
    }

    static WritableReplica open(Path file, ApplySpace space) throws IOException {
        return open(file, space, () -> ConversionPermit.UNCHECKED);
    }

    static WritableReplica open(Path file, ApplySpace space, Supplier<ConversionPermit> permit) throws IOException {
        ReplicaSettings settings = new ReplicaSettings(
                SqlExtensions.NONE, TimeUnit.SECONDS.toNanos(30), new SqlQuota(List.of()), space, permit);
        return WritableReplica.open(
                file, 1, settings, new PageChecksums(), InMemoryMember.THREADS, InMemoryMember::fail);
    }

    static OpenCommitGroup begin(WritableReplica replica) throws SQLException {
        return replica.begin(NOW, false, new DedicatedConnection());
    }

    static TransactionTranscript transcript(long seed) {
        return new TransactionTranscript(seed, new SessionState(0, 0));
    }

    /** Builds and seals a commit group with one transaction. The seed is also the group's id. */
    public static List<SqlEntry> build(WritableReplica replica, long seed, String... statements)
            throws IOException, SQLException, SqlFailure {
        OpenCommitGroup group = begin(replica);
        LeaderTransaction transaction = group.begin(transcript(seed));
        for (String sql : statements) {
            transaction.transcript().executeAndRecord(transaction, sql, List.of(), NOW);
        }
        group.finish();
        return seal(replica);
    }

    /** Seals the open commit group, and returns all its log entries. */
    static List<SqlEntry> seal(WritableReplica replica) throws IOException, SQLException {
        SealedGroup sealed = replica.seal();
        List<SqlEntry> entries = new ArrayList<>();
        do {
            entries.add(sealed.nextEntry());
        } while (!last(entries).isLast());
        return entries;
    }

    /**
     * Applies a commit group unless the replica already has its sequence number. Returns the error of a rejected
     * commit, or null.
     */
    public static @Nullable SqliteError apply(WritableReplica replica, List<SqlEntry> group, long index) {
        return replica.follows(last(group))
                ? replica.applyCommitted(last(group), earlierChunks(group), index, 1)
                : null;
    }

    static SqlEntry last(List<SqlEntry> group) {
        return group.get(group.size() - 1);
    }

    static Chunks earlierChunks(List<SqlEntry> group) {
        Iterator<SqlEntry> earlier = group.subList(0, group.size() - 1).iterator();
        return () -> earlier.hasNext() ? ((PageChunk) earlier.next()).pages().unsafeArray() : null;
    }

    /** Returns the bytes of the committed database, using a temporary file in {@code directory}. */
    static byte[] bytes(WritableReplica replica, Path directory) throws IOException {
        Path copy = directory.resolve("bytes");
        replica.copyTo(copy);
        try {
            return Files.readAllBytes(copy);
        } finally {
            Files.delete(copy);
        }
    }
}
