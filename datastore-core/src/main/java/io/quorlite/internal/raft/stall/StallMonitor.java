package io.quorlite.internal.raft.stall;

import io.quorlite.internal.metrics.OperationCounter;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.replication.Impairment;
import io.quorlite.replication.Impairment.Kind;
import io.quorlite.replication.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes this member's disk, apply thread, commit index and links, and reports their impairments. Thread-safe. */
public final class StallMonitor {
    /**
     * The time after which an unfinished Raft log write counts as a stall. A healthy disk needs milliseconds, and a
     * busy one under a second.
     */
    private static final long DISK_MILLIS = 2_000;

    /**
     * The time after which an unfinished apply or commit counts as a stall. Client requests have timed out by then.
     */
    private static final long APPLY_MILLIS = 5_000;

    /**
     * The duration from which a log write or apply counts as slow. A slow member would be no better as the leader than
     * a stalled one.
     */
    private static final long SLOW_MILLIS = 1_000;

    /**
     * How long this member is excluded as a successor to the leader after one of its log writes or applies was slow.
     */
    private static final long SLOW_REMEMBERED_MILLIS = 5_000;

    /** The time without a log write after which a sync tests the disk, so that an idle member notices a stall. */
    private static final long PROBE_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);

    /**
     * The operations that can stall.
     *
     * @param log the changes of the Raft log
     * @param votes the writes of the vote file
     * @param batches the batches that are applied to the replica
     */
    public record Operations(OperationCounter log, OperationCounter votes, OperationCounter batches) {}

    private final RaftConfig config;
    private final Operations operations;
    private final Replica replica;
    private final EngineNode engine;
    private final Leadership leadership;
    private final @Nullable LinkMonitor links;
    private final Executor diskThread;
    private final OperationCounter probes = new OperationCounter();
    private final AtomicBoolean probing = new AtomicBoolean();

    // The StallClock fields and sinceSlowMillis are used only by the thread that runs the periodic observations.
    private final StallClock logClock = new StallClock();
    private final StallClock voteClock = new StallClock();
    private final StallClock probeClock = new StallClock();
    private final StallClock applyClock = new StallClock();
    private final StallClock commitClock = new StallClock();
    private final StallClock idleClock = new StallClock();
    private long sinceSlowMillis = SLOW_REMEMBERED_MILLIS;

    private volatile boolean prompt = true;
    private volatile List<Impairment> impairments = List.of();

    /**
     * Creates the monitor of one member.
     *
     * @param links null if the member has no peer networking
     * @param diskThread runs the syncs that test an idle disk
     */
    public StallMonitor(
            RaftConfig config,
            Operations operations,
            Replica replica,
            EngineNode engine,
            Leadership leadership,
            @Nullable LinkMonitor links,
            Executor diskThread) {
        this.config = config;
        this.operations = operations;
        this.replica = replica;
        this.engine = engine;
        this.leadership = leadership;
        this.links = links;
        this.diskThread = diskThread;
    }

    /** Starts observing on {@code thread}, and runs {@code then} after each observation. */
    public void start(ScheduledExecutorService thread, Runnable then) {
        var unused = thread.scheduleWithFixedDelay(
                () -> {
                    try {
                        tick();
                        then.run();
                    } catch (RejectedExecutionException e) {
                        LOG.debug("{} is stopping", config.self().name(), e);
                    } catch (RuntimeException e) { // an exception would cancel all later observations
                        LOG.error("{} could not check for stalls", config.self().name(), e);
                    }
                },
                StallClock.TICK_MILLIS,
                StallClock.TICK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    public List<Impairment> impairments() {
        return impairments;
    }

    /** Returns whether an impairment of this kind is currently reported. */
    public boolean has(Kind kind) {
        return impairments.stream().anyMatch(each -> each.kind() == kind);
    }

    /** Returns whether this member's recent log writes and applies all finished quickly. */
    boolean isPrompt() {
        return prompt;
    }

    /** Returns whether a write to the Raft directory is in progress, even if it has only just begun. */
    boolean isWriting() {
        return operations.log().running() != 0 || operations.votes().running() != 0 || probes.running() != 0;
    }

    private void tick() {
        long diskMillis = Math.max(
                logClock.observe(operations.log().running()),
                Math.max(voteClock.observe(operations.votes().running()), probeClock.observe(probes.running())));
        boolean loading = replica.isLoading();
        long applyMillis = applyClock.observe(loading ? 0 : operations.batches().running());
        long committed = engine.committedIndex();
        long last = engine.lastIndex();
        long commitMillis = commitClock.observe(leadership.view().leaderId() != 0 && last > committed ? committed : 0);
        boolean slow = loading || Math.max(diskMillis, applyMillis) >= SLOW_MILLIS;
        sinceSlowMillis = slow ? 0 : sinceSlowMillis + StallClock.TICK_MILLIS;
        prompt = sinceSlowMillis >= SLOW_REMEMBERED_MILLIS;

        List<Impairment> found = new ArrayList<>();
        if (diskMillis >= DISK_MILLIS) {
            found.add(stall(
                    Kind.DISK_STALLED,
                    diskMillis,
                    "its disk is stalled: a write in " + config.directory() + " has not returned"));
        }
        if (applyMillis >= APPLY_MILLIS) {
            found.add(stall(
                    Kind.APPLY_STALLED,
                    applyMillis,
                    "its apply thread is stalled: a batch of log entries has not finished"));
        }
        if (commitMillis >= APPLY_MILLIS && found.isEmpty()) {
            found.add(stall(
                    Kind.COMMIT_STALLED,
                    commitMillis,
                    "its log is stalled: entry " + (committed + 1) + " has waited for "
                            + (engine.leadsNow() ? "a quorum" : "the leader's commit")));
        }
        if (links != null) {
            links.observe(found);
            probeIfIdle(last);
        }
        publish(List.copyOf(found));
    }

    private static Impairment stall(Kind kind, long millis, String what) {
        return new Impairment(kind, 0, Duration.ofMillis(millis), what + " for " + millis / 1_000 + " s");
    }

    /** Syncs the Raft directory if the log has been idle. That writes no data, but hangs if the disk hangs. */
    private void probeIfIdle(long lastIndex) {
        if (idleClock.observe(lastIndex) < PROBE_MILLIS || !probing.compareAndSet(false, true)) {
            return;
        }
        idleClock.observe(0);
        diskThread.execute(() -> {
            probes.begin();
            try {
                DurableFile.syncDirectory(config.directory());
            } catch (IOException e) {
                LOG.debug("cannot sync {}; the next log write reports a lasting error", config.directory(), e);
            } finally {
                probes.end();
                probing.set(false);
            }
        });
    }

    /** Publishes the impairments, and logs the changes. The transport logs unreachable and rejected peers itself. */
    private void publish(List<Impairment> now) {
        List<Impairment> before = impairments;
        impairments = now;
        for (Impairment each : now) {
            if (isLogged(each) && !contains(before, each)) {
                LOG.warn("{}: {}", config.self().name(), each.description());
            }
        }
        for (Impairment each : before) {
            if (isLogged(each) && !contains(now, each)) {
                LOG.info("{}: no longer true: {}", config.self().name(), each.description());
            }
        }
    }

    private static boolean isLogged(Impairment impairment) {
        return impairment.kind().isStall() || impairment.kind() == Kind.PORT_BLOCKED;
    }

    private static boolean contains(List<Impairment> all, Impairment one) {
        return all.stream().anyMatch(each -> each.kind() == one.kind() && each.peerId() == one.peerId());
    }
}
