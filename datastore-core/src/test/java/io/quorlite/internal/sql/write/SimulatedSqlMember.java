package io.quorlite.internal.sql.write;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.internal.simulation.Simulation;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.write.StatementGenerator.Generated;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A member of an {@link SqlSimulation}. */
final class SimulatedSqlMember implements Replica {
    /**
     * How a member handled a committed group: as its own, as another member's, or not at all because its sequence
     * number was taken.
     */
    enum ApplyResult {
        OWN,
        OTHER,
        STALE
    }

    private final MemoryGroup group;
    private final long id;
    private final Path file;
    private final Simulation random;
    private final StatementGenerator statements;
    private final ArrayDeque<Runnable> mailbox = new ArrayDeque<>();
    private final Map<ApplyResult, Integer> applyResults = new EnumMap<>(ApplyResult.class);
    private WritableReplica replica;
    private MemoryReplication log;
    private List<SqlEntry> proposed = List.of(); // its commit group, until the log has decided
    private SessionState memory = new SessionState(0, 0);
    private @Nullable Throwable fatal;

    SimulatedSqlMember(MemoryGroup group, long id, Path file, Simulation random) throws IOException {
        this.group = group;
        this.id = id;
        this.file = file;
        this.random = random;
        this.statements = new StatementGenerator(random);
        replica = Replicas.open(file);
        log = group.member(id, mailbox::add);
        log.start(this);
    }

    long id() {
        return id;
    }

    WritableReplica replica() {
        return replica;
    }

    /** Returns the number of commit groups applied on this member, by result. */
    Map<ApplyResult, Integer> applyResults() {
        return applyResults;
    }

    /** Returns the fatal error that stopped this member, or null if there was none. */
    @Nullable Throwable fatal() {
        return fatal;
    }

    void makeSchema(Function<List<SqlEntry>, byte[]> entry) throws IOException, SqlFailure, SQLException {
        propose(
                entry,
                Replicas.build(replica, random.random().nextLong(), StatementGenerator.SCHEMA.toArray(String[]::new)));
    }

    /** Runs a few random transactions, and usually proposes them as a commit group. */
    void buildGroup(Function<List<SqlEntry>, byte[]> entry) throws IOException, SQLException {
        if (!proposed.isEmpty()) {
            return;
        }
        long now = 1_790_000_000_000L + random.random().nextInt(1_000_000_000);
        OpenCommitGroup round = replica.begin(now, false, new DedicatedConnection());
        for (long i = random.between(1, 4); i > 0; i--) {
            makeTransaction(round, now);
            if (random.chance(0.1)) {
                round.rebuild();
            }
        }
        if (round.size() == 0 || random.chance(0.1)) {
            replica.undo();
        } else {
            propose(entry, Replicas.seal(replica));
        }
    }

    private void makeTransaction(OpenCommitGroup round, long now) throws SQLException {
        LeaderTransaction transaction;
        try {
            transaction = round.begin(new TransactionTranscript(random.random().nextLong(), memory));
        } catch (SqlFailure e) {
            throw new AssertionError("begin", e);
        }
        for (long i = random.between(1, 5); i > 0 && !transaction.isRolledBack(); i--) {
            if (random.chance(0.3)) {
                run(transaction, statements.query(), now);
            } else if (random.chance(0.1)) {
                for (Generated each : statements.savepoint()) {
                    run(transaction, each, now);
                }
            } else {
                run(transaction, statements.change(), now + i);
            }
            if (random.chance(0.03)) {
                round.rebuild();
            }
        }
        memory = transaction.sessionState();
        if (transaction.isRolledBack() || random.chance(0.2)) {
            round.abandon();
        } else {
            try {
                transaction.flush();
            } catch (SqlFailure e) {
                throw new AssertionError("flush", e);
            }
            round.finish();
        }
    }

    private void run(LeaderTransaction transaction, Generated drawn, long now) {
        if (transaction.isRolledBack()) {
            return;
        }
        try {
            List<SqlValue> parameters =
                    Arrays.stream(drawn.parameters()).map(SqlValue::of).toList();
            transaction.transcript().executeAndRecord(transaction, drawn.sql(), parameters, now);
        } catch (SqlFailure expected) {
            boolean rejected =
                    expected.kind() == SqlFailure.Kind.REFUSED && StatementGenerator.HOSTILE.contains(drawn.sql());
            if (expected.kind() != SqlFailure.Kind.STATEMENT && !rejected) {
                throw new AssertionError(drawn.sql(), expected);
            }
        }
    }

    private void propose(Function<List<SqlEntry>, byte[]> entry, List<SqlEntry> round) {
        proposed = round;
        log.propose(entry.apply(round), new ProposalListener() {
            @Override
            public void sent(long term) {}

            @Override
            public void refused(ReplicationException reason) {
                discardGroup();
            }

            @Override
            public void unknown(ReplicationException reason) {}
        });
    }

    /** Rolls back this member's commit group, although it may already be in the log. */
    void discardGroup() {
        proposed = List.of();
        replica.undo();
    }

    /** Applies all pending log entries. */
    void catchUp() {
        while (!mailbox.isEmpty()) {
            mailbox.remove().run();
        }
    }

    void stop() {
        log.close();
        replica.close();
    }

    void restart() throws IOException {
        stop();
        mailbox.clear();
        proposed = List.of();
        memory = new SessionState(0, 0);
        replica = Replicas.open(file);
        log = group.member(id, mailbox::add);
        log.start(this);
    }

    @Override
    public void apply(List<CommittedEntry> entries) {
        for (CommittedEntry entry : entries) {
            if (entry.data().length > 0) {
                List<SqlEntry> commands = CommandCodec.decode(entry.data()).stream()
                        .map(proposal -> (SqlEntry) proposal.command())
                        .toList();
                applyResults.merge(applyGroup(commands, entry.index()), 1, Integer::sum);
            }
        }
    }

    private ApplyResult applyGroup(List<SqlEntry> commands, long index) {
        if (!replica.follows(Replicas.last(commands))) {
            return ApplyResult.STALE;
        }
        boolean own = commands.equals(proposed);
        proposed = List.of();
        Replicas.apply(replica, commands, index);
        if (random.chance(0.1)) {
            replica.checkpoint();
        }
        return own ? ApplyResult.OWN : ApplyResult.OTHER;
    }

    @Override
    public long appliedIndex() {
        return replica.position().appliedIndex();
    }

    @Override
    public long appliedTerm() {
        return replica.position().appliedTerm();
    }

    @Override
    public void leadershipGained(long term) {}

    @Override
    public void leadershipLost() {}

    @Override
    public void leaderChanged(long leaderId, long term) {}

    @Override
    public void membersChanged(List<Member> members) {}

    @Override
    public long persist() {
        return appliedIndex();
    }

    @Override
    public DatabaseCopy copyTo(Path target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void install(Path copy) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<byte[]> answer(byte[] question) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void fatal(Throwable cause) {
        fatal = cause;
    }
}
