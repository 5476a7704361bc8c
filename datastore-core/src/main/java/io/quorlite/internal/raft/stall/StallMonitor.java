package io.quorlite.internal.raft.stall;

import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.datastore.internal.replication.Impairment.Kind;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.membership.roles.Responsiveness;
import io.quorlite.internal.metrics.OperationCounter;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Observes this member's disk, apply thread, commit index and links, and reports their impairments. Thread-safe. */
public final class StallMonitor {

    /** The time without a log write after which a sync tests the disk, so that an idle member notices a stall. */
    private static final long PROBE_MILLIS = 5_000;

    private static final Logger LOG = Loggers.getLogger(StallMonitor.class);

    /**
     * The operations that can stall.
     *
     * @param log the changes of the Raft log
     * @param votes the writes of the vote file
     * @param batches the batches that are applied to the replica
     * @param durableIndex supplies the last durable index of the Raft log
     * @param applyWaits tests whether the apply thread is parked or waits for a monitor
     */
    public record Operations(
            OperationCounter log,
            OperationCounter votes,
            OperationCounter batches,
            LongSupplier durableIndex,
            BooleanSupplier applyWaits) {}

    private final RaftConfig config;
    private final Operations operations;
    private final Replica replica;
    private final EngineNode engine;
    private final Leadership leadership;
    private final @Nullable LinkMonitor links;
    private final Executor diskThread;
    private final OperationCounter probes = new OperationCounter();
    private final AtomicBoolean probing = new AtomicBoolean();

    // The StallClock fields and the detector are used only by the thread that runs the periodic observations.
    private final StallClock logClock = new StallClock();
    private final StallClock voteClock = new StallClock();
    private final StallClock probeClock = new StallClock();
    private final StallClock idleClock = new StallClock();
    private final StallDetector detector;

    private volatile Responsiveness responsiveness = Responsiveness.PROMPT;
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
        this.detector = new StallDetector(config.directory());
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

    /** Returns the age of the reported stall of this kind in milliseconds, or 0 if there is none. */
    public long millisOf(Kind kind) {
        return impairments.stream()
                .filter(each -> each.kind() == kind)
                .mapToLong(each -> each.age().toMillis())
                .sum();
    }

    /** Returns whether the apply thread hangs, as opposed to lagging. Only the observing thread may call this. */
    public boolean applyHangs() {
        return detector.applyHangs();
    }

    public Responsiveness responsiveness() {
        return responsiveness;
    }

    /** Returns whether a write to the Raft directory is in progress, even if it has only just begun. */
    public boolean isWriting() {
        return operations.log().running() != 0 || operations.votes().running() != 0 || probes.running() != 0;
    }

    private void tick() {
        long diskMillis = Math.max(
                logClock.observe(operations.log().running()),
                Math.max(voteClock.observe(operations.votes().running()), probeClock.observe(probes.running())));
        long last = engine.lastIndex();
        var log = new StallDetector.LogSample(
                last, operations.durableIndex().getAsLong(), engine.committedIndex(), diskMillis, engine.isLocked());
        var apply = new StallDetector.ApplySample(
                engine.applyGoalIndex(),
                Math.max(engine.appliedIndex(), replica.appliedIndex()),
                operations.batches().running(),
                replica.isLoading(),
                operations.applyWaits().getAsBoolean());
        List<Impairment> found = detector.observe(
                log, apply, engine.leadsNow(), leadership.view().leaderId() != 0);
        responsiveness = detector.responsiveness();
        if (links != null) {
            links.observe(found);
            probeIfIdle(last);
        }
        publish(List.copyOf(found));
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
