package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notices that another cluster writes to the same target, as after a trial restore. It records in the other cluster's
 * timeline that this cluster has outlived the fork, so that no restore guesses, and publishes a warning. {@link #tick}
 * is confined to the thread of the {@link UploadLoop}; {@link #check} is thread-safe.
 */
final class ForkWatch {
    static final String RECORD = "backup/fork";

    private static final Logger log = Loggers.getLogger(ForkWatch.class);

    /** @param targetId the ID of the cluster's timeline, so that the warning ends with that timeline */
    record Fork(String targetId, String problem) {}

    private final BackupContext context;
    private final ExecutorService threads;
    private Future<?> running = CompletableFuture.completedFuture(null);
    private long probeNanos = System.nanoTime();
    private volatile long checkNanos = System.nanoTime();
    private volatile int newestSeen;

    ForkWatch(BackupContext context, ExecutorService threads) {
        this.context = context;
        this.threads = threads;
    }

    /** Returns the published warning about the cluster's current timeline, or null. */
    static @Nullable String problem(SystemRecords records, UploadState.@Nullable Progress progress) {
        return RecordJson.readIfPossible(records.get(RECORD), Fork.class)
                .filter(fork -> progress != null && progress.targetId().equals(fork.targetId))
                .map(Fork::problem)
                .orElse(null);
    }

    /** Starts a probe if one is due. The leader probes too, because an idle cluster replaces no lost uploader. */
    void tick(UploadState shared, boolean uploading, long nanos) {
        UploadState.Progress progress = shared.progress();
        if (progress != null
                && running.isDone()
                && nanos - probeNanos >= context.timing().forkProbe(uploading).toNanos()
                && (uploading || context.store().recentReplication().isLeader())) {
            probeNanos = nanos;
            running = threads.submit(() -> probe(progress.knownUpkeep().timeline()));
        }
    }

    /** Requests only the next timeline's marker, unless a full check is due, because listings cost ten times more. */
    private void probe(int own) {
        BackupTimeline next = new BackupTimeline(context.target(), Math.max(own, newestSeen) + 1);
        try {
            if (System.nanoTime() - checkNanos >= 0
                    || context.target().find(next.key(TargetMarker.NAME)).isPresent()) {
                var unused = check();
            }
        } catch (IOException | RuntimeException e) {
            log.debug("cannot check the target for another cluster's timeline", e);
        }
    }

    /** Checks the target now, and returns the warning, or null if a restore would choose this cluster's timeline. */
    synchronized @Nullable String check() throws IOException {
        SystemRecords records = context.store().system();
        List<BackupTimeline> all = BackupTimeline.allIn(context.target());
        // After the listing, the barrier proves that the cluster has a quorum, and reveals a timeline of its own.
        DatastoreWaits.awaitOrThrowIo(records.sync(), "reading the state of the backup");
        UploadState state = UploadState.of(records.get(UploadState.RECORD));
        TimelineClaim.Own own = state == null ? null : context.claim().check(state);
        if (own == null) {
            return null;
        }
        int number = own.timeline().number();
        List<BackupTimeline> later = new ArrayList<>();
        for (BackupTimeline timeline : all) {
            if (timeline.number() > number && timeline.exists()) {
                later.add(timeline);
            }
        }
        BackupTimeline newest = later.isEmpty() ? own.timeline() : later.get(later.size() - 1);
        String finding =
                later.isEmpty() ? rivalryOfNewest(newest) : "another cluster has begun timeline " + newest.number();
        String problem = finding == null ? null : warning(finding, number, newest);
        try {
            for (BackupTimeline timeline : later) {
                timeline.putOutlivedBy(number);
            }
        } finally {
            publish(own, problem);
        }
        newestSeen = newest.number();
        checkNanos = System.nanoTime() + context.timing().forkCheck().toNanos();
        return problem;
    }

    private @Nullable String rivalryOfNewest(BackupTimeline own) throws IOException {
        List<Branch> all = own.number() == 1 || own.outlivedBy().isEmpty() ? List.of() : Branch.allIn(context.target());
        return all.isEmpty() ? null : all.get(all.size() - 1).rivalry(all);
    }

    private String warning(String finding, int own, BackupTimeline newest) throws IOException {
        TargetMarker marker;
        try {
            marker = TargetMarker.read(newest);
        } catch (DamagedBackupException e) {
            marker = null;
        }
        return "two clusters have written to " + context.target().location("") + ": " + finding
                + ". A restore of this cluster needs --timeline " + own
                + ". If this is the real cluster, stop the other one, and then "
                + (marker == null
                        ? "delete its timeline"
                        : "run: node-agent config set backup.continuous.continues=" + marker.history());
    }

    private void publish(TimelineClaim.Own own, @Nullable String problem) throws IOException {
        SystemRecords records = context.store().system();
        Bytes value =
                problem == null ? null : RecordJson.write(new Fork(own.marker().id(), problem));
        if (!Objects.equals(value, records.get(RECORD).map(SystemRecord::value).orElse(null))) {
            if (problem != null) {
                log.warn("{}", problem);
            }
            DatastoreWaits.commitAll(
                    records, List.of(new SystemTxn.Change(RECORD, value)), "recording the backup's fork");
        }
    }
}
