package io.quorlite.internal.sql.storage;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.session.TransactionRunner;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A test member with one database, whose clients, log and apply thread run concurrently. */
public final class InMemoryMember implements Replica, AutoCloseable {
    /** A proposed command that may be in the log of {@code term}. */
    private record Sent(SqlEntry command, long term, Runnable lost) {}

    public static final Executor THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "sql");
        thread.setDaemon(true);
        return thread;
    });

    private final DispatchedIndex passed = new DispatchedIndex();
    private final SqlDatabase database;
    private final MemoryReplication log;
    private final AtomicReference<@Nullable Sent> sent = new AtomicReference<>();
    private volatile long appliedIndex;
    private volatile @Nullable Throwable fatal;

    public InMemoryMember(MemoryGroup group, long id, Path file) throws IOException {
        log = group.member(id);
        Environment surroundings = new Environment(
                this::propose,
                TimeUnit.SECONDS.toNanos(10),
                TimeUnit.SECONDS.toNanos(30),
                System::currentTimeMillis,
                () -> ThreadLocalRandom.current().nextLong(),
                () -> null,
                THREADS,
                this::fatal);
        database = new SqlDatabase(file, 1, passed, surroundings, new SqlQuota(List.of()), () -> {});
        log.start(this);
    }

    public void limitSessions(SessionMemory memory) {
        database.sessions().setMemory(memory);
    }

    public TransactionRunner session() {
        return database.session(this::awaitApplied);
    }

    /** Opens a session as the JDBC driver does. */
    public Session client(ScheduledExecutorService timer) throws SessionException {
        return database.open(this::awaitApplied, () -> false, timer);
    }

    /** Waits until the database has applied all committed entries. Closing the member discards unapplied entries. */
    public void awaitApplied() throws SqlFailure {
        long index;
        try {
            index = log.readBarrier().join();
        } catch (CompletionException e) {
            throw SqlFailure.conflict("no leader");
        }
        while (appliedIndex < index && fatal == null) {
            LockSupport.parkNanos(50_000);
        }
        database.awaitApplied(index);
    }

    /** Waits until the session's member accepts writes. */
    public static void awaitLeading(TransactionRunner session) throws SqlFailure {
        while (true) {
            try {
                session.begin(true);
                session.rollback();
                return;
            } catch (SqlFailure e) {
                if (e.kind() != SqlFailure.Kind.CONFLICT) {
                    throw e;
                }
                LockSupport.parkNanos(50_000);
            }
        }
    }

    public @Nullable Throwable fatal() {
        return fatal;
    }

    private void propose(SqlEntry command, long madeIn, Runnable lost) {
        Command bound = new Command.InTerm(madeIn, command);
        byte[] entry = CommandCodec.encode(List.of(new Proposal(new RequestId(1, 1), bound)), 100);
        log.propose(entry, new ProposalListener() {
            @Override
            public void sent(long term) {
                sent.set(new Sent(command, term, lost));
            }

            @Override
            public void refused(ReplicationException reason) {
                sent.set(null);
                lost.run();
            }

            @Override
            public void unknown(ReplicationException reason) {}
        });
    }

    @Override
    public void apply(List<CommittedEntry> entries) {
        for (CommittedEntry entry : entries) {
            database.termBegan(entry.term());
            Sent waiting = sent.get();
            if (waiting != null && waiting.term < entry.term() && sent.compareAndSet(waiting, null)) {
                waiting.lost.run();
            }
            for (Proposal proposal :
                    entry.data().length == 0 ? List.<Proposal>of() : CommandCodec.decode(entry.data())) {
                Command.InTerm bound = (Command.InTerm) proposal.command();
                if (bound.term() != entry.term()) {
                    continue;
                }
                SqlEntry command = (SqlEntry) bound.command();
                if (waiting != null && waiting.command.equals(command)) {
                    sent.compareAndSet(waiting, null);
                }
                database.apply(command, entry.data().length, entry.index(), entry.term());
            }
            passed.set(entry.index());
            appliedIndex = entry.index();
        }
    }

    /** An error handler that fails the test, for databases without a member. */
    public static void fail(Throwable cause) {
        throw new AssertionError(cause);
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public long appliedTerm() {
        return 0;
    }

    @Override
    public void leadershipGained(long term) {
        database.leadershipGained(term);
    }

    @Override
    public void leadershipLost() {
        database.leadershipLost();
    }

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

    @Override
    public void close() {
        log.close();
        database.close();
    }
}
