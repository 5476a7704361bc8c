package io.quorlite.node.internal.observe.activity;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.observe.activity.Event.Kind;
import io.quorlite.server.internal.metrics.CallCounts;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Samples a node's metrics every two seconds (one step) and keeps ten minutes of samples and the last 100 events. Does
 * no other work until it is queried. Thread-safe.
 */
public final class ActivityLog implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(ActivityLog.class);
    static final int STEP_MILLIS = 2_000;
    static final int SAMPLES_MAX = 300;
    static final int EVENTS_MAX = 100;

    private final String name;
    private final String dataDirectory;
    private final String started = Instant.now().toString();
    private final MemberStore store;
    private final CallCounts calls;
    private final Certificates certificates;
    private final ScheduledExecutorService steps =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("activity"));

    private volatile @Nullable Fsyncs fsyncs;

    private final Deque<Sample> samples = new ArrayDeque<>(); // guarded by this, as are all fields below
    private final Deque<Event> events = new ArrayDeque<>();
    private final FsyncWindow fsyncWindow = new FsyncWindow();
    private final ContinuousBackupEvents backupEvents = new ContinuousBackupEvents();
    private int step;
    private @Nullable Counters counters;
    private @Nullable ClusterView view;

    /** Suppliers of the expiry time of the node's certificate and of the set of trusted CAs. */
    public record Certificates(Supplier<@Nullable Instant> end, Supplier<Set<String>> authorities) {
        /** The certificate information of a node without TLS: no expiry time and no trusted CAs. */
        public static final Certificates NONE = new Certificates(() -> null, Set::of);
    }

    ActivityLog(String name, String dataDirectory, MemberStore store, CallCounts calls, Certificates certificates) {
        this.name = name;
        this.dataDirectory = dataDirectory;
        this.store = store;
        this.calls = calls;
        this.certificates = certificates;
        record(Kind.STARTED, name + " started");
    }

    /** Creates an activity log and starts sampling. Close the log before closing the store. */
    public static ActivityLog start(
            String name, String dataDirectory, MemberStore store, CallCounts calls, Certificates certificates) {
        ActivityLog log = new ActivityLog(name, dataDirectory, store, calls, certificates);
        var unused = log.steps.scheduleAtFixedRate(() -> runSafely(log::step), 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
        return log;
    }

    /** Logs an event and stores it, so that {@link #since} returns it after the next sampling step. */
    public void record(Kind kind, String text) {
        record(kind, text, Map.of());
    }

    private synchronized void record(Kind kind, String text, Map<String, Object> logFields) {
        Level level = kind == Kind.TROUBLE || kind == Kind.LOST ? Level.WARN : Level.INFO;
        LoggingEventBuilder line =
                LOG.atLevel(level).addKeyValue("event", kind.name().toLowerCase(Locale.ROOT));
        for (Map.Entry<String, Object> fact : logFields.entrySet()) {
            line = line.addKeyValue(fact.getKey(), fact.getValue());
        }
        line.log(text);
        events.addLast(Event.of(step + 1, Instant.now(), kind, text));
        while (events.size() > EVENTS_MAX) {
            events.removeFirst();
        }
    }

    /** Also runs {@code task} on the sampling thread, once in each step. A failure affects only that run. */
    public void repeat(Runnable task) {
        var unused = steps.scheduleAtFixedRate(() -> runSafely(task), STEP_MILLIS, STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.debug("cannot sample the node's activity", e); // for example while a snapshot is being installed
        }
    }

    synchronized void step() {
        ClusterView before = view;
        Counters earlier = counters;
        view = ClusterView.read(
                store,
                before == null ? Map.of() : before.members(),
                certificates.end().get(),
                certificates.authorities().get());
        counters = Counters.read(store, calls);
        fsyncs = fsyncWindow.add(store.counts().replication().syncs());
        List<ClusterView.Change> changes = new ArrayList<>(before == null ? List.of() : view.since(before));
        changes.addAll(backupEvents.next(ContinuousStatus.of(store.system(), Instant.now())));
        changes.forEach(change -> record(change.kind(), change.text(), change.facts()));
        step++;
        if (earlier != null) {
            samples.addLast(counters.since(earlier, step));
            if (samples.size() > SAMPLES_MAX) {
                samples.removeFirst();
            }
        }
    }

    /**
     * Returns the metric samples and events that are newer than the given step (sampling interval).
     *
     * @param after the number of the last step that the caller has seen; 0 for none
     */
    public synchronized Activity since(long after) {
        List<Sample> newer = new ArrayList<>(samples);
        newer.removeIf(sample -> sample.number() <= after);
        List<Event> newerEvents = new ArrayList<>(events);
        newerEvents.removeIf(event -> event.number() <= after || event.number() > step);
        return new Activity(name, dataDirectory, started, step, STEP_MILLIS, newer, newerEvents);
    }

    /**
     * Returns the counts of total and slow Raft log fsyncs in the last ten minutes, or null before the first sample.
     * Does not block.
     */
    public @Nullable Fsyncs fsyncs() {
        return fsyncs;
    }

    @Override
    public void close() {
        steps.shutdownNow();
        try {
            steps.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
