package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.Backup;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.BackupMembers;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Base;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Progress;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tests the continuous backup: restores the member's current state from the backup target into a temporary directory,
 * and compares the hash of the restored keys with that of the live store. The work yields to clients' writes.
 * {@link #tick} is confined to the thread of the {@link UploadLoop}; {@link #run} is thread-safe.
 */
public final class RestoreDrill {
    private static final Logger log = Loggers.getLogger(RestoreDrill.class);

    private static final Duration RETRY_MAX = Duration.ofHours(1);
    private static final Duration UPLOAD_WAIT = Duration.ofMinutes(1);
    private static final int HASH_ATTEMPTS_MAX = 5;

    /**
     * The disk space that a drill needs, as a multiple of the data's size: for the replayed databases, the backup file
     * that is made from them, and their growth.
     */
    private static final int COPIES = 3;

    private static final long SPARE_BYTES = 1L << 30;

    /**
     * A successful drill, as the admin API returns it.
     *
     * @param hash the hash of the key history, which the restored backup and the live store share
     */
    public record Proof(
            String target,
            int timeline,
            String node,
            long revision,
            long hash,
            int segments,
            List<String> databases,
            long millis) {}

    private final BackupContext context;
    private final MemberStore store;
    private final ForkWatch forks;
    private final ExecutorService threads;
    private final Semaphore idle = new Semaphore(1);
    private long seenVersion = -1;
    private int seenTimeline;
    private long startedSteadyMillis;

    RestoreDrill(BackupContext context, ForkWatch forks, ExecutorService threads) {
        this.forks = forks;
        this.context = context;
        this.store = context.store();
        this.threads = threads;
    }

    /**
     * Starts a drill if one is due and this member is a follower, or the only member that makes backups. The first
     * member to record its start runs the drill.
     */
    void tick(UploadState shared) {
        Duration interval = context.settings().drill();
        if (interval == null) {
            return;
        }
        Optional<SystemRecord> stored = store.system().get(DrillState.RECORD);
        DrillState state = state(stored);
        long version = stored.map(SystemRecord::version).orElse(0L);
        long steady = context.clock().steadyMillis();
        if (version != seenVersion || state.timeline() != seenTimeline) {
            // use the wall clock for the last drill's age only at startup; otherwise clock skew between members could
            // trigger one drill after another
            boolean live = seenVersion >= 0 && state.startedMillis() != 0;
            startedSteadyMillis =
                    steady - (live ? 0 : Math.max(0, context.clock().millis() - state.startedMillis()));
            seenVersion = version;
            seenTimeline = state.timeline();
        }
        long pause = state.provenMillis() == state.startedMillis()
                ? interval.toMillis()
                : Math.min(interval.toMillis(), RETRY_MAX.toMillis());
        boolean eligible = !BackupMembers.isExempt(store)
                && (!store.recentReplication().isLeader()
                        || BackupMembers.of(store).size() == 1);
        if (eligible
                && steady - startedSteadyMillis >= pause
                && shared.base() != null
                && lack(shared.base()) == null
                && idle.tryAcquire()) {
            startedSteadyMillis = steady;
            threads.execute(() -> runScheduled(state, version));
        }
    }

    private void runScheduled(DrillState before, long version) {
        try {
            DrillState started = before.started(context.clock().millis(), context.node());
            SystemTxn claim = new SystemTxn(
                    List.of(new SystemTxn.Condition(DrillState.RECORD, version)),
                    List.of(new SystemTxn.Change(DrillState.RECORD, RecordJson.write(started))));
            if (DatastoreWaits.awaitResult(store.system().commit(claim), "starting the restore drill")) {
                var unused = runAndRecord(started);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            log.debug("the restore drill did not succeed", e);
        } finally {
            idle.release();
        }
    }

    /**
     * Runs a drill now.
     *
     * @throws AgentException if the drill cannot start or fails
     */
    Proof run() throws IOException, InterruptedException {
        if (BackupMembers.isExempt(store)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "ARBITER",
                    "Cannot run a drill on " + context.node() + ": it is an arbiter.",
                    "Run it on another node.");
        }
        DatastoreWaits.awaitResult(store.system().sync(), "reading the state of the backup");
        var unused = DatastoreWaits.waitUntil(() -> progress().base() != null, UPLOAD_WAIT);
        Base base = progress().base();
        if (base == null) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "NO_BASE_BACKUP",
                    "The continuous backup has no base backup yet.",
                    Advice.of("See: ", Step.of("status")));
        }
        String lack = lack(base);
        if (lack != null) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "Cannot run a drill on " + context.node() + ": " + lack + ".",
                    "Run it on another node.");
        }
        if (!idle.tryAcquire()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "DRILL_IN_PROGRESS",
                    "A drill is already running on " + context.node() + ".",
                    "Wait until that drill has ended, and run the command again.");
        }
        try {
            return runAndRecord(state(store.system().get(DrillState.RECORD))
                    .started(context.clock().millis(), context.node()));
        } finally {
            idle.release();
        }
    }

    private DrillState state(Optional<SystemRecord> stored) {
        return DrillState.of(
                stored, context.target().location(""), progress().knownUpkeep().timeline());
    }

    /**
     * Returns a message that names the resource that this node lacks for a restore drill, or null if the drill can run.
     */
    private @Nullable String lack(Base base) {
        File disk = context.staging().toFile();
        long needed = COPIES * (base.bytes() + base.laterBytes()) + Math.min(SPARE_BYTES, disk.getTotalSpace() / 10);
        if (disk.getUsableSpace() < needed) {
            return "it needs " + Sizes.format(needed) + " of free disk space, and has "
                    + Sizes.format(disk.getUsableSpace());
        }
        IndexMemory index = store.indexMemory();
        return 2 * index.usedBytes() > index.limitBytes()
                ? "its heap cannot hold a second key index of " + Sizes.format(index.usedBytes())
                : null;
    }

    private Proof runAndRecord(DrillState started) throws IOException, InterruptedException {
        Proof proof;
        try {
            proof = prove();
        } catch (IOException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted() && !(e instanceof InterruptedIOException)) {
                String problem = UploadJob.describe(e);
                log.warn("the restore drill failed: {}", problem);
                record(started.failed(problem));
            }
            throw e;
        }
        log.info("restore drill passed revision={} millis={}", proof.revision, proof.millis);
        record(started.proven(proof.revision));
        return proof;
    }

    private void record(DrillState state) throws InterruptedException {
        var unused = DatastoreWaits.awaitResult(
                store.system().commit(SystemTxn.put(DrillState.RECORD, RecordJson.write(state))),
                "recording the restore drill");
    }

    private Proof prove() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        ForkWatch.Dispute fork = forks.check();
        if (fork != null) {
            throw ClockRuns.uncertain("The backup is not proven: " + fork.finding() + ".", fork.advice());
        }
        requireOnlyOwnChanges();
        Base base = progress().base();
        Live live = live();
        if (!DatastoreWaits.waitUntil(
                () -> context.feed()
                                .firstChangeAfter(progress().uploadedIndex())
                                .orElse(Long.MAX_VALUE)
                        > live.index,
                UPLOAD_WAIT)) {
            throw new IOException("the changes up to revision " + live.revision + " were not uploaded within "
                    + DurationText.format(UPLOAD_WAIT));
        }
        // The uploaded segments may end before the live store's log index if the entries in between changed nothing.
        // Replay only the uploaded entries: once the target has a newer base backup, the replay would report the others
        // as a gap.
        long index = Math.max(
                base == null ? 0 : base.index(), Math.min(live.index, progress().uploadedIndex()));
        int timeline = progress().knownUpkeep().timeline();
        Path directory = context.staging().resolve("restore-drill");
        FileTrees.delete(directory);
        DurableFile.makePrivateDirectory(directory);
        try {
            Path passphraseFile = context.settings().passphraseFile();
            Throttle throttle = Throttle.whileWriting(context.feed()::appliedIndex);
            // as in a plain restore, the passphrase comes from the file, and no timeline is named
            Recovery recovery = new Recovery(
                    context.target(),
                    passphraseFile == null ? null : BackupKey.read(passphraseFile),
                    new FailOnWarning(),
                    new Recovery.Options(0, false, throttle, InstantSource.system()));
            Path file = directory.resolve("backup.db");
            Recovery.Result result = recovery.rebuild(RecoveryPoint.LATEST.within(0, index), file);
            Backup backup = BackupFiles.verify(file, throttle).backup();
            if (context.settings().includeCa() && recovery.clusterCa() == null) {
                throw failed("The backup lacks the cluster's CA.");
            }
            if (backup.revision() != live.revision || backup.hash() != live.hash.hash()) {
                throw failed("The restored data differs from that of " + context.node() + ": revision "
                        + backup.revision() + " with the hash "
                        + Integer.toUnsignedString(backup.hash()) + ", instead of revision " + live.revision
                        + " with the hash "
                        + Integer.toUnsignedString(live.hash.hash()) + ".");
            }
            return new Proof(
                    context.target().location(""),
                    timeline,
                    context.node(),
                    backup.revision(),
                    Integer.toUnsignedLong(backup.hash()),
                    result.segments(),
                    backup.databases(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        } finally {
            FileTrees.delete(directory);
        }
    }

    /** Fails if a plain restore would replay another log's changes, which the drill's own replay stops short of. */
    private void requireOnlyOwnChanges() throws IOException {
        UploadState state = UploadState.of(store.system().get(UploadState.RECORD));
        TimelineClaim.Own own = state == null ? null : context.claim().check(state);
        if (state != null
                && own != null
                && new TimelineComparison(context).ofEnd(own, state, List.of()).proven()) {
            throw ClockRuns.uncertain(
                    "The backup is not proven: timeline " + own.timeline().number()
                            + " has changes that this cluster lacks, as after a rollback or a copy of its disks.",
                    Advice.of(
                            "Stop any copy of this cluster. The choices appear within two minutes in: ",
                            Step.of("status")));
        }
    }

    /** The hash of the member's keys after a log entry. */
    private record Live(long index, long revision, HashResult hash) {}

    private Live live() throws IOException {
        for (int attempt = 0; attempt < HASH_ATTEMPTS_MAX; attempt++) {
            StorePosition position = context.feed().position();
            try {
                HashResult hash = store.hash(position.revision()).join();
                if (hash.compactRevision() == position.compactRevision()) {
                    return new Live(position.appliedIndex(), position.revision(), hash);
                }
            } catch (CompletionException e) {
                log.debug("cannot hash revision {}; retrying with the next one", position.revision(), e);
            }
        }
        throw new IOException("cannot hash the live store, or compactions keep changing its hash");
    }

    private Progress progress() {
        UploadState state = UploadState.of(store.system().get(UploadState.RECORD));
        Progress progress = state == null ? null : state.progress();
        return progress == null ? Progress.startingAfter("", 1, 0, null) : progress;
    }

    private static AgentException failed(String message) {
        return new AgentException(ErrorKind.CORRUPTION, "DAMAGED_BACKUP", message, "");
    }

    /**
     * A listener that fails the drill if the restore has to work around a problem, and cancels the drill if the node is
     * stopping.
     */
    private static final class FailOnWarning implements Recovery.Listener {
        @Override
        public void step(String text, long done, long total) {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("the node is stopping");
            }
        }

        @Override
        public void warning(String text) {
            throw failed(text.replace(" Trying an older base backup.", ""));
        }
    }
}
