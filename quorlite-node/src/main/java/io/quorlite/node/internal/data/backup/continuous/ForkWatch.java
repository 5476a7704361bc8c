package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Publishes a warning while the cluster's timeline has not replaced all others in the target, as after a boot from an
 * old image or a trial restore. Records in each later timeline that this cluster has outlived the fork, so that no
 * restore guesses. {@link #tick} is confined to the thread of the {@link UploadLoop}; {@link #check} is thread-safe.
 */
final class ForkWatch {
    static final String RECORD = "backup/fork";

    private static final Logger log = Loggers.getLogger(ForkWatch.class);

    /** @param targetId the ID of the cluster's timeline, so that the warning ends with that timeline */
    record Fork(String targetId, String problem) {}

    /** A conflict between timelines, and the commands that end it. */
    record Dispute(String finding, Advice advice) {}

    private final BackupContext context;
    private final ExecutorService threads;
    private final Runnable continued;
    private Future<?> running = CompletableFuture.completedFuture(null);
    private long probeNanos = System.nanoTime();
    private volatile long checkNanos = System.nanoTime();
    private volatile int newestSeen;
    private String probedTargetId = "";

    /** @param continued is called if another uploader may have continued the cluster's own timeline */
    ForkWatch(BackupContext context, ExecutorService threads, Runnable continued) {
        this.continued = continued;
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

    /**
     * Starts a probe if one is due. The leader probes too, because an idle cluster replaces no lost uploader, and so
     * does a node that has to record its {@link BootstrapChoice} as spent.
     */
    void tick(UploadState shared, boolean uploading, long nanos) {
        UploadState.Progress progress = shared.progress();
        if (progress == null
                || !running.isDone()
                || !(uploading
                        || BootstrapChoice.needsRecord(context.settings().bootstrap())
                        || context.store().recentReplication().isLeader())) {
            return;
        }
        boolean newTimeline = !progress.targetId().equals(probedTargetId);
        if (newTimeline
                || nanos - probeNanos >= context.timing().forkProbe(uploading).toNanos()) {
            checkNanos = newTimeline ? nanos : checkNanos;
            probedTargetId = progress.targetId();
            probeNanos = nanos;
            running = threads.submit(() -> probe(progress, uploading));
        }
    }

    /**
     * Requests only the next timeline's marker and the head that a clone's first segment would have, unless a full
     * check is due, because listings cost ten times more.
     */
    private void probe(UploadState.Progress progress, boolean uploading) {
        int own = progress.knownUpkeep().timeline();
        BackupTimeline next = new BackupTimeline(context.target(), Math.max(own, newestSeen) + 1);
        try {
            if (System.nanoTime() - checkNanos >= 0
                    || context.target().find(next.key(TargetMarker.NAME)).isPresent()) {
                var unused = check();
            }
            if (uploading && new BackupTimeline(context.target(), own).hasHead(progress.uploadedIndex() + 1)) {
                continued.run();
            }
        } catch (IOException | RuntimeException e) {
            log.debug("cannot check the target for another cluster's timeline", e);
        }
    }

    /** Checks the target now, and returns the conflict, or null if a restore would choose this cluster's timeline. */
    synchronized @Nullable Dispute check() throws IOException {
        SystemRecords records = context.store().system();
        List<BackupTimeline> folders = BackupTimeline.allIn(context.target());
        List<Branch> all = folders.size() == 1 ? List.of() : Branch.allIn(context.target());
        // After the listing, the barrier proves that the cluster has a quorum, and reveals a timeline of its own.
        DatastoreWaits.awaitOrThrowIo(records.sync(), "reading the state of the backup");
        UploadState state = UploadState.of(records.get(UploadState.RECORD));
        TimelineClaim.Own own = state == null ? null : context.claim().check(state);
        // without progress, the timeline's coverage may be incomplete
        if (state == null || own == null || own.progressIn(state) == null) {
            return null;
        }
        int number = own.timeline().number();
        Branch mine =
                all.stream().filter(one -> one.number() == number).findFirst().orElse(null);
        if (mine == null && number > 1) {
            return null; // the timeline began after the listing
        }
        Dispute dispute = mine == null ? null : disputeOf(mine, all);
        try {
            for (Branch other : all) {
                if (other.number() > number) {
                    other.timeline().putOutlivedBy(number);
                }
            }
        } finally {
            publish(own, dispute == null ? null : dispute.finding + ". " + dispute.advice);
        }
        own.timeline().putBootstrap(context.settings().bootstrap());
        newestSeen = all.isEmpty() ? number : all.get(all.size() - 1).number();
        // the advice names the other timelines' last changes, so it must follow them
        Duration pause = dispute == null
                ? context.timing().forkCheck()
                : context.timing().headInterval();
        checkNanos = System.nanoTime() + pause.toNanos();
        return dispute;
    }

    private @Nullable Dispute disputeOf(Branch mine, List<Branch> all) throws IOException {
        List<String> findings = new ArrayList<>();
        List<Branch> rivals = new ArrayList<>();
        for (Branch other : all) {
            String finding = other.number() > mine.number()
                    ? "another cluster has begun " + other.describe()
                    : mine.rivalry(other);
            if (finding != null) {
                findings.add(finding);
                rivals.add(other);
            }
        }
        if (rivals.isEmpty()) {
            return null;
        }
        String target = context.target().location("");
        Advice advice = Advice.of("Stop any other cluster that uses the target. ");
        for (Branch other : Branch.candidates(rivals)) {
            advice = Advice.of(
                    advice,
                    "To take timeline " + other.number() + " in place of this cluster's data: ",
                    Step.of("restore", Step.quoted(target), "--timeline " + other.number(), "--other-cluster"),
                    "\n");
        }
        Branch newest = all.get(all.size() - 1);
        TargetMarker marker = newest.marker(context.key().envelope());
        advice = Advice.of(
                advice,
                "To keep this cluster's data and drop the other changes: ",
                marker == null
                        ? "delete timeline " + newest.number()
                        : Step.of(
                                "config set",
                                "backup.continuous.continues="
                                        + new Predecessors(marker.history(), Branch.ends(rivals)).text()));
        return new Dispute(
                "this cluster has timeline " + mine.number() + " of the backup in " + target + ", but "
                        + String.join("; ", findings),
                advice);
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
