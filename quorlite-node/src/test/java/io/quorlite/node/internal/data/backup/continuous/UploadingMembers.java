package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The upload loops of some members, which share a directory as their target, and a clock that only the test moves. */
final class UploadingMembers implements AutoCloseable {
    static final byte[] CA = "the cluster's CA".getBytes(StandardCharsets.UTF_8);

    private static final Duration INTERVAL = Duration.ofMillis(100);

    final Path directory;
    final List<String> warnings = new ArrayList<>();
    Duration retention = Duration.ofDays(300);

    @Nullable Path passphraseFile;

    @Nullable Duration drill;

    @Nullable Supplier<BackupTarget> opener; // replaces the directory

    String continues = "";
    String bootstrap = BootstrapChoice.DEFAULT;
    Recovery.@Nullable Result result; // of the latest restore
    int timeline;
    boolean firstStart;
    boolean pastMismatch;
    volatile byte[] ca = CA;

    private final Map<String, AtomicLong> clockErrors = new TreeMap<>();
    private final Map<String, BackupContext> contexts = new TreeMap<>();
    private final Path temp;
    private final S3Settings s3;
    private final AtomicLong millis =
            new AtomicLong(Instant.parse("2027-01-05T14:00:00Z").toEpochMilli());
    private final Map<String, UploadLoop> loops = new TreeMap<>();
    private final Map<String, FaultyTarget> targets = new TreeMap<>();

    UploadingMembers(Path temp) throws IOException {
        this.temp = temp;
        this.directory = Files.createDirectories(temp.resolve("target"));
        this.s3 = S3Settings.of(Configuration.load(Map.of(), Map.of(), temp.resolve("none.yaml")), temp);
    }

    /** Returns the sentences with which a listing announces the restores that are refused. */
    List<String> caveats() throws IOException {
        try (BackupTarget target = open()) {
            return RestorableSpan.in(target).stream()
                    .flatMap(span -> span.caveats().stream())
                    .toList();
        }
    }

    /** Restores the latest state as a new cluster in {@code data}. Loops that start later continue that history. */
    MemberStore refound(Path data) throws IOException {
        Path file = Files.createTempDirectory(temp, "refound").resolve("backup.db");
        try (BackupTarget target = open()) {
            Recovery recovery = recovery(target);
            continues = recovery.replacement(recovery.rebuild(RecoveryPoint.LATEST, file))
                    .continues()
                    .text();
        }
        var unused = MemberStore.restore(file, DatastoreConfig.inDirectory(data));
        return MemberStore.open(DatastoreConfig.inDirectory(data));
    }

    void start(String node, MemberStore store) throws IOException {
        start(node, store, FaultyTarget.Fault.NONE);
    }

    void start(String node, MemberStore store, FaultyTarget.Fault fault) throws IOException {
        FaultyTarget target = new FaultyTarget(open());
        target.set(fault);
        ContinuousSettings settings = new ContinuousSettings(
                directory.toString(),
                s3,
                INTERVAL,
                retention,
                passphraseFile,
                passphraseFile != null,
                drill,
                continues,
                bootstrap);
        AtomicLong error = clockError(node);
        BackupClock clock = new BackupClock() {
            @Override
            public long millis() {
                return millis.get() + error.get();
            }

            @Override
            public long steadyMillis() {
                return millis.get();
            }
        };
        BackupContext context =
                BackupContext.open(store, node, settings, target, Files.createDirectories(staging(node)), clock);
        UploadLoop loop = new UploadLoop(context, () -> ca, firstStart);
        contexts.put(node, context);
        targets.put(node, target);
        loops.put(node, loop);
        loop.start();
    }

    /** Returns the milliseconds by which a node's wall clock is ahead, for the test to set. */
    AtomicLong clockError(String node) {
        return clockErrors.computeIfAbsent(node, name -> new AtomicLong());
    }

    BackupContext context(String node) {
        return Objects.requireNonNull(contexts.get(node));
    }

    RestoreDrill drill(String node) {
        return Objects.requireNonNull(loops.get(node)).drill();
    }

    /**
     * Waits until the log has the times of all changes by the clock of {@code leader}, so that moving the clock cannot
     * affect them.
     */
    void awaitMarked(String leader) throws Exception {
        BackupContext context = Objects.requireNonNull(contexts.get(leader));
        // the member has stored and noted an entry once it has applied the next one
        get(context.store().system().commit(SystemTxn.put("barrier", Bytes.utf8(""))));
        await("the time mark", () -> {
            UploadState state = UploadState.of(context.store().system().get(UploadState.RECORD));
            return state != null && context.feed().clock().nextMark(state.history(), 0) == null;
        });
    }

    long now() {
        return millis.get();
    }

    Path staging(String node) {
        return temp.resolve("staging-" + node);
    }

    BackupTarget open() {
        return opener != null ? opener.get() : BackupTargets.open(directory.toString(), s3);
    }

    FaultyTarget target(String node) {
        return Objects.requireNonNull(targets.get(node));
    }

    boolean isPrepared(String node) {
        return Objects.requireNonNull(loops.get(node)).isPrepared();
    }

    void stop(String node) {
        Objects.requireNonNull(loops.remove(node)).stop();
    }

    /** Stops a node's loop without its last upload. */
    void kill(String node) {
        target(node).set(FaultyTarget.Fault.DOWN);
        stop(node);
    }

    /** Moves the clock, and returns the new time. */
    long advance(Duration by) {
        return millis.addAndGet(by.toMillis());
    }

    ContinuousStatus status(MemberStore store) {
        return Objects.requireNonNullElse(
                ContinuousStatus.of(store.system(), Instant.ofEpochMilli(millis.get())),
                new ContinuousStatus("", "", null, null, 0, 0, null, 0, null, null, null, null));
    }

    /**
     * Waits until everything that {@code store} has applied can be restored. The newest write must be a write of a key.
     */
    void awaitUploaded(MemberStore store) throws Exception {
        long revision = get(store.checkLinearizable());
        await("the upload of revision " + revision, () -> {
            ContinuousStatus status = status(store);
            return status.revision() >= revision && status.failure() == null;
        });
    }

    /** Returns the index of the newest base backup that the uploader has recorded in the cluster, or 0. */
    long recordedBaseIndex(MemberStore store) {
        UploadState state = UploadState.of(store.system().get(UploadState.RECORD));
        UploadState.Base base = state == null ? null : state.base();
        return base == null ? 0 : base.index();
    }

    String awaitFailure(MemberStore store) {
        await("a failure", () -> status(store).failure() != null);
        return String.valueOf(status(store).failure());
    }

    Chains chains() throws IOException {
        try (BackupTarget target = open()) {
            BackupTimeline first = new BackupTimeline(target, 1);
            return new Chains(Stream.concat(first.bases().stream(), first.segments(0, Long.MAX_VALUE).stream())
                    .toList());
        }
    }

    Recovery recovery(BackupTarget target) throws IOException {
        return new Recovery(
                target,
                passphraseFile == null ? null : Passphrase.in(passphraseFile),
                new Recovery.Listener() {
                    @Override
                    public void step(String text, long done, long total) {}

                    @Override
                    public void warning(String text) {
                        warnings.add(text);
                    }
                },
                new Recovery.Options(
                        timeline, pastMismatch, Throttle.none(), () -> Instant.ofEpochMilli(millis.get())));
    }

    /** Restores a new cluster to {@code point}, and returns its data. */
    ClientData restore(RecoveryPoint point) throws Exception {
        Path work = Files.createTempDirectory(temp, "restore");
        try (BackupTarget target = open()) {
            Path file = work.resolve("backup.db");
            result = recovery(target).rebuild(point, file);
            DatastoreConfig config = DatastoreConfig.inDirectory(work.resolve("data"));
            var unusedBackup = MemberStore.restore(file, config);
            try (MemberStore restored = MemberStore.open(config)) {
                return ClientData.of(restored);
            }
        } finally {
            FileTrees.delete(work);
        }
    }

    @Override
    public void close() {
        List.copyOf(loops.keySet()).forEach(this::kill);
    }
}
