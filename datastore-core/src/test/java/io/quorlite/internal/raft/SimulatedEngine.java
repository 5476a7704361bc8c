package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.raft.SimulationHistory.Outcome;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.log.SimulatedDisk;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.FaultyNetwork;
import io.quorlite.internal.raft.transport.FaultyTransport;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A real SOFAJRaft member whose log and vote are on an in-memory disk that loses unsynced writes. */
final class SimulatedEngine {
    private static final long CLOSE_SECONDS_MAX = 60;

    private final SimulationHistory record;
    private final FaultyNetwork network;
    private final Member self;
    private final List<Member> initial;
    private final Path directory;
    private final UnaryOperator<Disk> harm;
    private final Random timing;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final SimulatedState state = new SimulatedState();
    private volatile @Nullable ProcessRun run;
    private volatile boolean syncFails;

    SimulatedEngine(
            SimulationHistory record,
            FaultyNetwork network,
            Member self,
            List<Member> initial,
            Path directory,
            UnaryOperator<Disk> harm,
            Random timing) {
        this.record = record;
        this.network = network;
        this.self = self;
        this.initial = initial;
        this.directory = directory;
        this.harm = harm;
        this.timing = timing;
    }

    long id() {
        return self.id();
    }

    Member self() {
        return self;
    }

    SimulatedState state() {
        return state;
    }

    boolean isRunning() {
        return run != null;
    }

    /** Returns whether the member was started and has since hit a power failure or fatal error. */
    boolean isDead() {
        ProcessRun now = run;
        return now != null && now.dead;
    }

    RaftReplication raft() {
        ProcessRun now = run;
        if (now == null) {
            throw new IllegalStateException("n" + id() + " does not run");
        }
        return now.raft;
    }

    /** Starts the member. It is marked dead if the power fails during startup. */
    void start() {
        RaftConfig config = RaftConfig.builder(directory, 77, self)
                .initialMembers(initial)
                .networked(true)
                .electionTimeout(Duration.ofMillis(250))
                .forwardTimeout(Duration.ofSeconds(2))
                .logSegmentBytes(1 << 14)
                .logTailEntries(20)
                .snapshotEntries(60)
                .build();
        ProcessRun made = new ProcessRun(new RaftReplication(
                config,
                new RaftEnvironment(
                        harm.apply(disk),
                        (transport, book, admission) -> new FaultyTransport(network, transport, book, admission),
                        timer -> new FaultyTimer(timer, timing))));
        run = made;
        try {
            made.raft.start(made);
        } catch (IOException e) {
            if (disk.hasPower() && !syncFails) {
                record.violation("n" + id() + " does not start: " + e + ", " + e.getCause());
            }
            made.dead = true;
        }
    }

    /** Schedules a power failure at the {@code changes}-th disk change from now. */
    void losePowerIn(long changes) {
        disk.losePowerIn(changes);
    }

    /** Makes the next sync of the log or vote fail, after which the member must stop. */
    void failNextSync() {
        syncFails = true;
        disk.failNextForce();
    }

    /** Kills the member without letting it write to disk, then restores power. */
    void crash(Random random) {
        ProcessRun ending = run;
        if (ending == null) {
            return;
        }
        ending.dead = true;
        disk.losePowerIn(0);
        closeWithin(ending.raft);
        run = null;
        disk.restartAfterPowerLoss(random);
        syncFails = false;
        state.losePower(random);
    }

    void stop() {
        ProcessRun ending = run;
        if (ending != null) {
            closeWithin(ending.raft);
            run = null;
        }
    }

    private void closeWithin(RaftReplication raft) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Thread closing = new Thread(() -> {
            raft.close();
            closed.complete(null);
        });
        closing.setDaemon(true);
        closing.start();
        try {
            closed.get(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            record.violation("n" + id() + " does not end");
        } catch (ExecutionException e) {
            throw new CompletionException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void propose(String text) {
        ProcessRun now = run;
        if (now == null || now.dead) {
            return;
        }
        AtomicReference<Outcome> told = record.proposed(text);
        now.raft.propose(text.getBytes(StandardCharsets.UTF_8), new ProposalListener() {
            @Override
            public void sent(long term) {}

            @Override
            public void refused(ReplicationException reason) {
                if (!told.compareAndSet(Outcome.NOTHING, Outcome.REFUSED)) {
                    record.violation("refused after " + told.get() + ": " + text);
                }
            }

            @Override
            public void unknown(ReplicationException reason) {
                told.compareAndSet(Outcome.NOTHING, Outcome.UNKNOWN);
            }
        });
    }

    /** Requests a read index and checks that it covers all previously acknowledged writes. */
    void read() {
        ProcessRun now = run;
        if (now == null || now.dead) {
            return;
        }
        long floor = record.acknowledgedIndex();
        var unused = now.raft.readBarrier().whenComplete((index, failure) -> {
            if (failure == null && index < floor) {
                record.violation("stale read at n" + id() + ": barrier " + index + ", acknowledged " + floor);
            }
        });
    }

    /** The replica of one process run, from start to crash or stop. */
    private final class ProcessRun implements Replica {
        private final RaftReplication raft;
        private volatile boolean dead;

        ProcessRun(RaftReplication raft) {
            this.raft = raft;
        }

        private void requireAlive() {
            if (dead) {
                throw new IllegalStateException("no power");
            }
        }

        @Override
        public long appliedIndex() {
            return state.index();
        }

        @Override
        public long appliedTerm() {
            return state.term();
        }

        @Override
        public void apply(List<CommittedEntry> entries) {
            for (CommittedEntry entry : entries) {
                requireAlive();
                if (entry.index() <= state.index()) {
                    continue;
                }
                record.applied(id(), entry);
                state.append(entry);
                String text = SimulationHistory.text(entry);
                if (text.startsWith("n" + id() + "-")) { // a proposal is acknowledged when its own member applies it
                    record.acknowledged(text, entry.index());
                }
            }
        }

        @Override
        public void leadershipGained(long term) {
            record.leads(id(), term);
        }

        @Override
        public void leadershipLost() {}

        @Override
        public void leaderChanged(long leaderId, long term) {
            if (leaderId != 0) {
                record.leads(leaderId, term);
            }
        }

        @Override
        public void membersChanged(List<Member> members) {}

        @Override
        public long persist() {
            requireAlive();
            return state.persist();
        }

        @Override
        public DatabaseCopy copyTo(Path target) throws IOException {
            return state.copyTo(target);
        }

        @Override
        public void install(Path copy) throws IOException {
            requireAlive();
            state.install(copy);
        }

        @Override
        public CompletableFuture<byte[]> answer(byte[] question) {
            return CompletableFuture.completedFuture(question);
        }

        @Override
        public void fatal(Throwable cause) {
            if (disk.hasPower() && !dead && !syncFails) {
                record.violation("n" + id() + " stopped: " + cause);
            }
            dead = true;
        }
    }
}
