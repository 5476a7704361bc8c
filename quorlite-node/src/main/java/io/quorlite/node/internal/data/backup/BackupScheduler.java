package io.quorlite.node.internal.data.backup;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.BackupState.Failure;
import io.quorlite.node.internal.data.backup.BackupState.Made;
import io.quorlite.node.internal.data.backup.BackupState.UnderWay;
import io.quorlite.node.internal.data.backup.BackupTiming.AgeTracker;
import io.quorlite.node.internal.data.backup.BackupTiming.Elapsed;
import io.quorlite.node.internal.data.backup.BackupTiming.Priority;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.server.internal.grpc.AuditLog;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes the cluster's scheduled backups on a background thread. If it is this member's turn to take a backup, the
 * thread first records a claim in the replicated {@link BackupState}, so that no other member starts one. It then
 * writes and verifies the file, records the result and deletes the oldest backups.
 */
public final class BackupScheduler implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(BackupScheduler.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL_MIN = Duration.ofSeconds(1);
    private static final long CALL_SECONDS = 10;

    /** The maximum number of attempts to record a backup's result; the cluster may be without a leader for a while. */
    private static final int REPORT_ATTEMPTS_MAX = 30;

    private static final long CLOSE_MILLIS = 5_000;
    private static final int PROBLEM_CHARS_MAX = 500;

    private final MemberStore store;
    private final SystemRecords records;
    private final String node;
    private final Path staging;
    private final CaExport clusterCa;
    private final Thread thread = DaemonThreads.create("backups", this::run);
    private final long startNanos = System.nanoTime();
    private final AgeTracker success = new AgeTracker();
    private final AgeTracker failure = new AgeTracker();
    private final AgeTracker othersStart = new AgeTracker();
    private final Supplier<BackupSettings> source;
    private volatile BackupSettings settings;
    private volatile boolean closed;
    private String lastProblem = "";
    private final ForeignBackups foreign = new ForeignBackups();

    /** The source of the cluster's CA, for backups that include it. */
    @FunctionalInterface
    public interface CaExport {
        byte[] export() throws IOException;
    }

    private BackupScheduler(
            MemberStore store, String node, Path staging, Supplier<BackupSettings> source, CaExport clusterCa) {
        this.clusterCa = clusterCa;
        this.store = store;
        this.records = store.system();
        this.node = node;
        this.staging = staging;
        this.source = source;
        this.settings = source.get();
    }

    /**
     * Starts the backup thread.
     *
     * @param node this node's name
     * @param staging a local directory for temporary files, which the node cleans at startup
     * @param source supplies the settings in effect
     */
    public static BackupScheduler start(
            MemberStore store, String node, Path staging, Supplier<BackupSettings> source, CaExport clusterCa) {
        BackupScheduler scheduler = new BackupScheduler(store, node, staging, source, clusterCa);
        scheduler.thread.start();
        // a change to the replicated schedule or backup state may make the next backup due earlier
        store.system().listen(() -> LockSupport.unpark(scheduler.thread));
        return scheduler;
    }

    public BackupSettings settings() {
        return settings;
    }

    /** Returns whether the schedule in effect and this node's settings allow this node to take backups. */
    public boolean isOn() {
        BackupSettings own = settings;
        return own.on() && schedule(own).on();
    }

    private ClusterSchedule schedule(BackupSettings own) {
        return ClusterSchedule.of(records.get(ClusterSchedule.RECORD)).orElseGet(own::schedule);
    }

    /** Reads the settings again. */
    public void reload() {
        settings = source.get();
        LockSupport.unpark(thread);
    }

    private void run() {
        boolean current = false;
        while (!closed && !store.terminated().isDone()) {
            Duration left = POLL_INTERVAL_MIN;
            try {
                if (!current) {
                    // catch up with the cluster, so that the first check does not see a stale backup state
                    records.sync().get(CALL_SECONDS, TimeUnit.SECONDS);
                    current = true;
                }
                surveyIfDue();
                left = backUpIfDue();
            } catch (ExecutionException | TimeoutException | DatastoreException e) {
                LOG.debug("cannot read the cluster's backup state", e);
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                LOG.error("the backup scheduler failed", e);
                left = POLL_INTERVAL;
            }
            Duration pause = left.compareTo(POLL_INTERVAL) > 0
                    ? POLL_INTERVAL
                    : left.compareTo(POLL_INTERVAL_MIN) < 0 ? POLL_INTERVAL_MIN : left;
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    /** Takes a backup if one is due on this member. Returns the time until the next check. */
    private Duration backUpIfDue() throws ExecutionException, TimeoutException, InterruptedException {
        BackupSettings own = settings;
        ClusterSchedule schedule = schedule(own);
        Optional<SystemRecord> stored = records.get(BackupState.RECORD);
        BackupState state = BackupState.of(stored);
        ReplicationStatus raftStatus = store.status().replication();
        String self = hex(raftStatus.memberId());
        List<String> members =
                BackupMembers.of(store).stream().map(BackupScheduler::hex).toList();
        Duration every = Duration.ofMillis(schedule.everyMillis());
        int failures = state.failure() == null ? 0 : state.failure().count();
        Elapsed times = times(state, self, members);
        Priority priority = BackupTiming.priority(self, hex(raftStatus.leaderId()), members, state);
        Duration left = BackupTiming.timeUntilDue(every, times, failures, priority);
        if (!own.on() || !schedule.on() || raftStatus.leaderId() == 0 || !members.contains(self)) {
            return POLL_INTERVAL;
        }
        if (left.isNegative() || left.isZero()) {
            BackupState begun = new BackupState(
                    state.last(),
                    state.failure(),
                    new UnderWay(self, Instant.now().toEpochMilli()));
            if (commit(stored, begun)) {
                // a member that has just joined may not have been notified of the passphrase yet
                takeBackup(self, source.get(), schedule);
            }
        }
        return left;
    }

    private Elapsed times(BackupState state, String self, List<String> members) {
        long now = Instant.now().toEpochMilli();
        long nanos = System.nanoTime();
        Made made = state.last();
        Failure failed = state.failure();
        UnderWay other = state.underWay();
        if (other != null && (other.member().equals(self) || !members.contains(other.member()))) {
            // ignore a backup in progress that was started by this member before a restart, or by a removed member
            other = null;
        }
        return new Elapsed(
                Duration.ofNanos(nanos - startNanos),
                success.age(made, made == null ? 0 : made.atMillis(), now, nanos),
                failure.age(failed, failed == null ? 0 : failed.atMillis(), now, nanos),
                othersStart.age(other, other == null ? 0 : other.sinceMillis(), now, nanos));
    }

    private void takeBackup(String self, BackupSettings own, ClusterSchedule schedule) throws InterruptedException {
        try (BackupCatalog catalog = BackupCatalog.open(own.directory(), own::s3)) {
            if (own.createsDirectory() && Files.notExists(Path.of(own.directory()), LinkOption.NOFOLLOW_LINKS)) {
                DurableFile.makePrivateDirectory(Path.of(own.directory()));
            }
            ScheduledWriter writer = new ScheduledWriter(store, staging, catalog);
            ScheduledWriter.Written written = writer.write(packing(own));
            String file = catalog.target().location(written.name());
            long atMillis = Instant.now().toEpochMilli();
            Made made =
                    new Made(self, node, file, written.bytes(), written.revision(), atMillis, schedule.everyMillis());
            report(state -> new BackupState(made, null, null));
            LOG.info("backup created file={} revision={} bytes={}", file, made.revision(), made.bytes());
            AuditLog.ofNode("scheduled-backup", file);
            lastProblem = "";
            writer.prune(schedule.keep(), written, survey -> foreign.found(own.directory(), survey));
        } catch (IOException | RuntimeException e) {
            if (closed) {
                releaseClaim(self);
                return;
            }
            failed(self, own, e);
        } catch (InterruptedException e) {
            releaseClaim(self);
            throw e;
        }
    }

    /** Looks for the backups of another history, so that a node reports its rollback before its next backup is due. */
    private void surveyIfDue() {
        BackupSettings own = settings;
        if (!foreign.isSurveyDue(own.directory())) {
            return;
        }
        try (BackupCatalog catalog = BackupCatalog.open(own.directory(), own::s3)) {
            foreign.found(
                    own.directory(),
                    own.createsDirectory() && Files.notExists(Path.of(own.directory()))
                            ? ScheduledFiles.Survey.EMPTY
                            : new ScheduledWriter(store, staging, catalog).survey());
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot list the scheduled backups; retrying", e);
        }
    }

    /** Returns the warning about backups that may have writes which the cluster lacks, or null if there are none. */
    public @Nullable CharSequence divergedBackups() {
        return foreign.warning();
    }

    private Packing packing(BackupSettings own) throws IOException {
        return new Packing(
                own.compress() || BackupTargets.isS3(own.directory()),
                own.passphraseFile() == null ? null : Passphrase.in(own.passphraseFile()),
                own.includeCa() ? clusterCa.export() : null);
    }

    /**
     * Records a failed backup attempt in the replicated {@link BackupState}. Logs a warning only if the error differs
     * from that of the previous attempt.
     */
    private void failed(String self, BackupSettings own, Exception e) throws InterruptedException {
        String described = ErrorTranslator.describe(e).replaceAll("\\p{Cntrl}", "?");
        String problem = described.substring(0, Math.min(PROBLEM_CHARS_MAX, described.length()));
        if (!problem.equals(lastProblem)) {
            LOG.warn(
                    "scheduled backup to {} failed: {}. It is retried with backoff. To use another directory:" + " "
                            + Step.of("config set", "backup.directory=DIR"),
                    own.directory(),
                    problem);
            lastProblem = problem;
        }
        long now = Instant.now().toEpochMilli();
        report(state -> new BackupState(
                state.last(),
                new Failure(
                        self,
                        node,
                        problem,
                        state.failure() == null ? 1 : state.failure().count() + 1,
                        now),
                null));
    }

    /**
     * Clears this member's "backup in progress" marker in the replicated {@link BackupState} at shutdown, so that other
     * members need not wait for the marker to time out before they take a backup.
     */
    private void releaseClaim(String self) throws InterruptedException {
        var unusedFlag = Thread.interrupted();
        Optional<SystemRecord> stored = records.get(BackupState.RECORD);
        BackupState state = BackupState.of(stored);
        try {
            if (state.underWay() != null && state.underWay().member().equals(self)) {
                var unused = commit(stored, new BackupState(state.last(), state.failure(), null));
            }
        } catch (ExecutionException | TimeoutException | DatastoreException e) {
            LOG.debug("cannot release this node's claim to create the scheduled backup; the claim will time out", e);
        }
    }

    /**
     * Applies {@code change} to the replicated backup state, with retries. If all attempts fail, logs a warning; the
     * next backup then updates the state.
     */
    private void report(UnaryOperator<BackupState> change) throws InterruptedException {
        for (int attempt = 0; attempt < REPORT_ATTEMPTS_MAX && !closed; attempt++) {
            try {
                Optional<SystemRecord> stored = records.get(BackupState.RECORD);
                if (commit(stored, change.apply(BackupState.of(stored)))) {
                    return;
                }
            } catch (ExecutionException | TimeoutException | DatastoreException e) {
                LOG.debug("cannot record the backup result in the cluster; retrying", e);
                TimeUnit.SECONDS.sleep(1);
            }
        }
        LOG.warn("gave up recording the backup result in the cluster");
    }

    private boolean commit(Optional<SystemRecord> stored, BackupState state)
            throws ExecutionException, TimeoutException, InterruptedException {
        SystemTxn.Condition asKnown = new SystemTxn.Condition(
                BackupState.RECORD, stored.map(SystemRecord::version).orElse(0L));
        SystemTxn.Change change = new SystemTxn.Change(BackupState.RECORD, state.encode());
        return records.commit(new SystemTxn(List.of(asKnown), List.of(change))).get(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private static String hex(long memberId) {
        return String.format(Locale.ROOT, "%016x", memberId);
    }

    /** Interrupts any backup in progress and waits up to five seconds for the thread to exit. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
