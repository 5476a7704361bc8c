package io.quorlite.sql;

import io.quorlite.command.CommandCodec;
import io.quorlite.command.Proposal;
import io.quorlite.command.SqlRound;
import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.sql.SqlDatabase.Surroundings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The databases of a member that does not run take what is left for them in its log, which is about to be given up. For one thread.
 */
public final class LastRounds implements AutoCloseable {
    private final Map<Long, Long> counted;
    private final SqlDatabases databases;
    private final long completeIndex;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /**
     * @param directory of the databases
     * @param counted how many rounds each has had at {@code index}, by id
     */
    public LastRounds(Path directory, Map<Long, Long> counted, long index) throws IOException {
        this.counted = counted;
        databases = new SqlDatabases(
                directory,
                new Surroundings(
                        (round, term, lost) -> lost.run(),
                        1,
                        1,
                        () -> 0,
                        () -> 0,
                        () -> null,
                        Runnable::run,
                        failure::set));
        completeIndex = databases.begin(counted, index);
    }

    /** Behind which entry databases lack something; that of the constructor where none does. */
    public long completeIndex() {
        return completeIndex;
    }

    /** Does what an entry has for the databases. In the log's order. */
    public void apply(long index, long term, byte[] entry) throws IOException {
        for (Proposal proposal : CommandCodec.decode(entry)) {
            SqlRound round = SqlRound.in(proposal.command(), term);
            if (round != null) {
                LargeStack.run(() -> databases.apply(round, entry.length, index, term));
            }
        }
        databases.passed(index);
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IOException("an SQL database cannot take what the log has", failed);
        }
        if (!databases.lackingRoom().isEmpty()) {
            throw new IOException(
                    "cannot apply log entry " + index + " to an SQL database; see the error logged before");
        }
    }

    /** How many rounds each has had where that is not what was counted, by id; without those of which nothing is there. */
    public SortedMap<Long, Long> miscounted() {
        SortedMap<Long, Long> miscounted = new TreeMap<>();
        counted.forEach((id, count) -> {
            SqlDatabase database = databases.get(id);
            long had = database == null ? 0 : database.rounds();
            if (had > 0 && had != count) {
                miscounted.put(id, had);
            }
        });
        return miscounted;
    }

    /** What was done is on the disk when this returns. */
    @Override
    public void close() {
        databases.close();
    }
}
