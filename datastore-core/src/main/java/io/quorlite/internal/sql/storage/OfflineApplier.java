package io.quorlite.internal.sql.storage;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Applies the remaining commit groups in a stopped member's Raft log to its SQL databases, before the log is discarded.
 * Not thread-safe.
 */
public final class OfflineApplier implements AutoCloseable {
    private final Map<Long, Long> expectedCounts;
    private final SqlDatabases databases;
    private final long completeIndex;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /**
     * Opens the SQL databases of a stopped member.
     *
     * @param directory the directory that contains the databases
     * @param expectedCounts the number of commit groups that each database should have applied at log index
     *     {@code index}, by database id
     */
    public OfflineApplier(Path directory, Map<Long, Long> expectedCounts, long index) throws IOException {
        this.expectedCounts = expectedCounts;
        databases = new SqlDatabases(directory, Environment.offline(failure::set));
        completeIndex = databases.begin(expectedCounts, Set.of(), index);
    }

    /**
     * Returns the log index up to which all SQL databases were up to date when they were opened. The caller must pass
     * all later entries to {@link #apply}.
     */
    public long completeIndex() {
        return completeIndex;
    }

    /** Applies the commit groups in a log entry. Must be called in log order. */
    public void apply(long index, long term, byte[] entry) throws IOException {
        for (Proposal proposal : entry.length == 0 ? List.<Proposal>of() : CommandCodec.decode(entry)) {
            SqlEntry group = SqlEntry.in(proposal.command(), term);
            if (group != null) {
                LargeStack.run(() -> databases.apply(group, entry.length, index, term));
            }
        }
        databases.dispatched(index);
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IOException("cannot apply the Raft log to an SQL database", failed);
        }
        if (!databases.paused().isEmpty()) {
            throw new IOException(
                    "cannot apply log entry " + index + " to an SQL database; see the previous error in the log");
        }
    }

    /**
     * Returns the databases whose number of applied commit groups differs from the count expected in the constructor,
     * as a map from database id to actual count. Omits databases that have applied none.
     */
    public SortedMap<Long, Long> mismatchedCounts() {
        SortedMap<Long, Long> miscounted = new TreeMap<>();
        expectedCounts.forEach((id, count) -> {
            long applied = commitGroupCount(id);
            if (applied > 0 && applied != count) {
                miscounted.put(id, applied);
            }
        });
        return miscounted;
    }

    /** Returns the number of commit groups that a database has applied. */
    public long commitGroupCount(long id) {
        SqlDatabase database = databases.get(id);
        return database == null ? 0 : database.commitGroupCount();
    }

    /** Returns the last commit group that a database has applied. */
    public CommitGroupPosition position(long id) {
        return Objects.requireNonNull(databases.get(id)).position();
    }

    /** Closes the databases. All applied changes are durable when this method returns. */
    @Override
    public void close() {
        databases.close();
    }
}
