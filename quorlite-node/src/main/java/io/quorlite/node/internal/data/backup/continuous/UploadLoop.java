package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.BackupMembers;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Base;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Holder;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Progress;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Task;
import io.quorlite.system.SystemRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A member's part in the continuous backup. As the uploader, it starts the uploads that are due and publishes the
 * {@link UploadState}. Otherwise it retains the log that is not yet uploaded, prepares for a takeover, and takes over
 * if the published state stops changing while work remains. The loop also drives the tasks that every member has: the
 * {@link TimeMarker}, the {@link NodeCheck}, the {@link ForkWatch} and the {@link RestoreDrill}.
 *
 * <p>A member acts on its own copy of the state and never waits for the record to commit, so the last changes are
 * uploaded even without a quorum. The loop's thread does no network I/O, and the mutable fields belong to that thread.
 */
final class UploadLoop {
    private static final Logger log = Loggers.getLogger(UploadLoop.class);
    private static final long CALL_SECONDS = 10;

    /** How long a stopping node tries to upload its last changes. */
    private static final Duration FLUSH_MAX = Duration.ofSeconds(3);

    private final MemberStore store;
    private final BackupContext context;
    private final ChangeFeed feed;
    private final Uploader uploader;
    private final UploadTiming timing;
    private final Pruner pruner;
    private final Holder self;
    private final long foundedMillis;
    private final Thread thread = DaemonThreads.create("backup-continuous", this::run);
    private final ExecutorService uploads = Executors.newCachedThreadPool(DaemonThreads.named("backup-upload"));
    private final UploadJob segments;
    private final UploadJob bases;
    private final UploadJob ca;
    private final UploadJob pruning;
    private final TimeMarker marker;
    private final NodeCheck check;
    private final ForkWatch forks;
    private final RestoreDrill drill;
    private volatile boolean stopping;

    private volatile boolean caughtUp;
    private long seenVersion = -1;
    private long workNanos; // the time since which the published UploadState has not changed although work remains
    private long leaveToOthersNanos =
            System.nanoTime(); // after a failed upload, do not become the uploader before this time

    private volatile @Nullable UploadState own; // null unless this member is the uploader
    private long claimedOverVersion;
    private long pruneNanos; // when the target is next pruned
    private long caCheckNanos; // when to next check whether the cluster's CA needs an upload
    private long publishNanos;
    private CompletableFuture<?> marking = CompletableFuture.completedFuture(null);
    private CompletableFuture<Boolean> publishing = CompletableFuture.completedFuture(true);

    /**
     * Creates a loop that owns the context's target and feed.
     *
     * @param clusterCa exports the cluster's CA
     * @param firstStart whether this node has just founded an empty cluster, although it had this target
     */
    UploadLoop(BackupContext context, Callable<byte[]> clusterCa, boolean firstStart) {
        this.foundedMillis = firstStart ? context.clock().millis() : 0;
        this.context = context;
        this.store = context.store();
        this.feed = context.feed();
        this.uploader = new Uploader(context, clusterCa);
        this.pruner = new Pruner(context);
        this.timing = context.timing();
        this.self =
                new Holder(context.member(), context.node(), context.target().location(""));
        this.segments = job(Task.SEGMENT, timing::segmentBackoff);
        this.bases = job(Task.BASE, timing::baseBackoff);
        this.ca = job(Task.CA, timing::baseBackoff);
        this.pruning = job(Task.PRUNE, timing::baseBackoff);
        this.marker = new TimeMarker(context);
        this.check = new NodeCheck(context, uploads);
        this.forks = new ForkWatch(context, uploads, uploader::requestCheck);
        this.drill = new RestoreDrill(context, forks, uploads);
    }

    private UploadJob job(Task task, IntFunction<Duration> backoff) {
        return new UploadJob(task, "the continuous backup", uploads, () -> LockSupport.unpark(thread), backoff);
    }

    private List<UploadJob> jobs() {
        return List.of(segments, bases, ca, pruning);
    }

    void start() {
        retain(UploadState.of(store.system().get(UploadState.RECORD)));
        thread.start();
    }

    private void run() {
        try {
            while (!stopping && !store.terminated().isDone()) {
                var unused =
                        context.clock().steadyMillis(); // call regularly: this clock ignores long gaps between calls
                tryTick();
                LockSupport.parkNanos(timing.tick().toNanos());
            }
            flush();
        } catch (InterruptedException e) {
            log.debug("the continuous backup was interrupted");
        }
    }

    private void tryTick() throws InterruptedException {
        try {
            tick();
        } catch (ExecutionException | TimeoutException | DatastoreException e) {
            log.debug("cannot read or write the state of the continuous backup", e);
        } catch (RuntimeException e) {
            log.error("the continuous backup failed", e);
            LockSupport.parkNanos(timing.afterOwnFailure().toNanos());
        }
    }

    private void tick() throws ExecutionException, TimeoutException, InterruptedException {
        if (!caughtUp) {
            store.system().sync().get(CALL_SECONDS, TimeUnit.SECONDS);
            caughtUp = true;
            feed.clock().caughtUp();
        }
        Optional<SystemRecord> stored = store.system().get(UploadState.RECORD);
        long version = stored.map(SystemRecord::version).orElse(0L);
        UploadState shared = UploadState.of(stored);
        if (shared == null) {
            // the members must agree on the history ID before one of them writes it to the target
            boolean inherited =
                    Predecessors.parse(context.settings().continues()).isAfterFileRestore();
            var unused = UploadState.fresh(foundedMillis, inherited ? self.target() : null)
                    .commit(store.system(), version)
                    .get(CALL_SECONDS, TimeUnit.SECONDS);
            return;
        }
        long now = System.nanoTime();
        if (version != seenVersion) {
            seenVersion = version;
            workNanos = now;
        }
        if (own != null && version != claimedOverVersion && !shared.isUploadedBy(self.member())) {
            resign(now);
        }
        if (own == null && shouldTakeOver(shared, now)) {
            takeOver(shared, version, now);
        }
        marking = marker.tick(shared.history(), now, stopping);
        UploadState state = own;
        if (state != null) {
            upload(state, shared, version, now);
        }
        if (!stopping) {
            check.tick(shared, state != null, now);
            forks.tick(shared, state != null, now);
            drill.tick(shared);
        }
        retain(Objects.requireNonNullElse(own, shared));
    }

    /**
     * Returns whether this member has checked the backup target, and so can take over as the uploader without delay.
     */
    boolean isPrepared() {
        return check.isPrepared();
    }

    RestoreDrill drill() {
        return drill;
    }

    private void retain(@Nullable UploadState state) {
        Progress progress = state == null ? null : state.progress();
        feed.consumed(progress == null ? feed.appliedIndex() : progress.uploadedIndex());
    }

    private boolean shouldTakeOver(UploadState shared, long now) {
        List<String> candidates = candidates();
        if (stopping || !candidates.contains(self.member())) {
            return false;
        }
        Progress progress = shared.progress();
        Holder holder = shared.uploader();
        boolean vacant = holder == null || !candidates.contains(holder.member());
        boolean hasLog = progress == null || candidates.size() == 1 || feed.canContinueAfter(progress.uploadedIndex());
        if (hasLog && shared.isUploadedBy(self.member())) {
            return true; // the state still names this member as the uploader, so it resumes after a restart
        }
        boolean workRemains = vacant
                || progress == null
                || progress.base() == null
                || shared.failures().containsKey(Task.SEGMENT)
                || feed.firstChangeAfter(progress.uploadedIndex()).isPresent();
        if (!workRemains && !shared.isUploadedBy(self.member())) {
            workNanos = now;
            return false;
        }
        int rank = (int) candidates.stream()
                .takeWhile(member -> !member.equals(self.member()))
                .filter(member -> !shared.isUploadedBy(member))
                .count();
        Duration delay = vacant && hasLog ? timing.claim(rank) : timing.takeover(rank, hasLog);
        return now - workNanos >= delay.toNanos() && now - leaveToOthersNanos >= 0;
    }

    /**
     * Returns the members in the order in which they take over. The leader comes last, because it is the busiest
     * member.
     */
    private List<String> candidates() {
        long leader = store.recentReplication().leaderId();
        return BackupMembers.of(store).stream()
                .sorted(Comparator.<Long, Boolean>comparing(id -> id == leader).thenComparing(Long::compareUnsigned))
                .map(UploadLoop::hex)
                .toList();
    }

    private void takeOver(UploadState shared, long version, long now) {
        if (shared.failures().isEmpty()) {
            log.info("this node now uploads the continuous backup target={}", self.target());
        }
        // Clear the errors of the base backup, CA upload and pruning tasks; each task reports its error again if the
        // problem persists. Keep the error of the segment upload until a segment upload has succeeded.
        own = shared.withUploader(self)
                .withFailure(Task.BASE, null)
                .withFailure(Task.CA, null)
                .withFailure(Task.PRUNE, null);
        context.runningOffset().set(shared.runningMillis() - context.clock().steadyMillis());
        claimedOverVersion = version;
        pruneNanos = now;
        caCheckNanos = now;
    }

    private void resign(long now) {
        if (segments.hasFailed()) {
            leaveToOthersNanos = now + timing.afterOwnFailure().toNanos();
        }
        own = null;
        workNanos = now;
        jobs().forEach(UploadJob::abandon);
    }

    private void upload(UploadState before, UploadState shared, long version, long now) throws InterruptedException {
        UploadState state = before;
        for (UploadJob job : jobs()) {
            state = job.collect(state, now);
        }
        Progress progress = state.progress();
        OptionalLong pending =
                progress == null ? OptionalLong.empty() : feed.firstChangeAfter(progress.uploadedIndex());
        // the members must agree on a new history ID before one of them writes it to the target
        if (state.history().equals(shared.history())) {
            startSegment(state, pending.isPresent(), now);
        }
        if (progress != null && !stopping) {
            startUpkeep(state, progress, now);
        }
        // Publish a pending change only if its upload is overdue. Otherwise every change would cause one more write of
        // the state record.
        long since = pending.isPresent() ? feed.appliedMillis(pending.getAsLong()) : 0;
        boolean overdue = pending.isPresent()
                && context.clock().millis() - since > 2 * timing.interval().toMillis();
        state = state.withPendingSince(overdue ? since : 0);
        own = state;
        publish(state, shared, version, now);
    }

    private void startSegment(UploadState state, boolean changesPending, long now) {
        Progress progress = state.progress();
        Base base = state.base();
        // also upload a segment if the segments end before the newest base backup; otherwise the time just before that
        // backup would look like a gap
        boolean wanted =
                changesPending || (progress != null && base != null && base.index() > progress.uploadedIndex());
        boolean due = stopping
                || now - segments.startNanos()
                        >= timing.interval().minus(timing.tick()).toNanos();
        boolean last = stopping;
        boolean checkDue = last ? uploader.isHeadMissing() : !wanted && uploader.isCheckDue();
        if (segments.isReady(now) && (progress == null || !segments.hasSucceeded() || (wanted && due) || checkDue)) {
            segments.start(now, () -> uploader.uploadSegment(state, wanted, last));
        }
    }

    private void startUpkeep(UploadState state, Progress progress, long now) {
        if (segments.hasSucceeded() && ca.isReady(now) && now - caCheckNanos >= 0) {
            caCheckNanos = now + timing.interval().toNanos();
            if (uploader.isCaDue()) {
                ca.start(now, () -> uploader.uploadCa(state));
            }
        }
        if (bases.isRunning() || pruning.isRunning()) {
            return; // never run both at once: if pruning's listing missed the newest base backup, another base backup
            // would be taken
        }
        if (segments.hasSucceeded()
                && bases.isReady(now)
                && timing.isBaseDue(progress.base(), context.runningMillis())) {
            bases.start(now, () -> uploader.uploadBase(state));
            pruneNanos = now;
        } else if (pruning.isReady(now) && (now - pruneNanos >= 0 || pruning.hasFailed())) {
            long checkedIndex = uploader.checkedIndex();
            long expiredIndex = progress.knownUpkeep().expiredIndex(context.runningMillis(), timing.retention());
            if (checkedIndex < expiredIndex && !segments.hasFailed()) {
                uploader.requestCheck();
                return;
            }
            // pruning continues while uploads fail, because the target may be full
            pruneNanos = now + timing.pruneInterval().toNanos();
            uploader.recheckCa();
            pruning.start(now, () -> pruner.prune(state, progress, checkedIndex));
        }
    }

    /**
     * Commits the {@code UploadState} to its system record if the state has changed. During a slow upload, also commits
     * an unchanged state as a heartbeat.
     */
    private void publish(UploadState state, UploadState shared, long version, long now) {
        boolean heartbeat = isSlow(segments, now) || (state.base() == null && isSlow(bases, now));
        if (publishing.isDone() && (heartbeat || !state.equals(shared))) {
            publishNanos = now;
            publishing = state.commit(store.system(), version);
        }
    }

    /**
     * Returns whether a running upload has been slow enough that the uploader should publish a heartbeat. Returns false
     * if the job's previous upload failed, so that another member can take over.
     */
    private boolean isSlow(UploadJob job, long now) {
        long quietNanos = Math.min(now - job.startNanos(), now - publishNanos);
        return job.isRunning()
                && !job.hasFailed()
                && quietNanos >= timing.heartbeat().toNanos();
    }

    /** Records the times of the last changes of a stopping node, and uploads those changes. */
    private void flush() throws InterruptedException {
        long endNanos = System.nanoTime() + FLUSH_MAX.toNanos();
        while (caughtUp && !store.terminated().isDone() && System.nanoTime() - endNanos < 0) {
            tryTick();
            if (marking.isDone()
                    && (own == null || segments.hasFailed() || (!segments.isRunning() && publishing.isDone()))) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    /** Uploads the last changes if that is quick, aborts other uploads, and stops the threads. */
    void stop() {
        stopping = true;
        LockSupport.unpark(thread);
        try {
            if (caughtUp) {
                thread.join(FLUSH_MAX.toMillis());
            }
            thread.interrupt();
            thread.join(FLUSH_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            feed.close();
            uploads.shutdownNow();
            context.target().close();
        }
    }

    static String hex(long id) {
        return String.format(Locale.ROOT, "%016x", id);
    }
}
