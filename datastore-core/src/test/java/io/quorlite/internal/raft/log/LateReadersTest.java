package io.quorlite.internal.raft.log;

import static io.quorlite.internal.raft.log.TestEntries.data;
import static io.quorlite.internal.raft.log.TestEntries.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.sofajraft.FSMCaller;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.conf.ConfigurationManager;
import io.quorlite.sofajraft.core.NodeMetrics;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.LogId;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import io.quorlite.sofajraft.entity.codec.v2.LogEntryV2CodecFactory;
import io.quorlite.sofajraft.option.LogManagerOptions;
import io.quorlite.sofajraft.option.RaftOptions;
import io.quorlite.sofajraft.storage.LogManager;
import io.quorlite.sofajraft.storage.LogStorage;
import io.quorlite.sofajraft.storage.impl.LogManagerImpl;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests SOFAJRaft's log manager on top of our log. The manager treats an entry that vanishes during a read as
 * corruption, and stops.
 */
@Timeout(180)
@RealTime
@SafetyVerdict
@JdkSensitive
class LateReadersTest {
    private static final LogOptions SMALL = new LogOptions(1 << 16, 1 << 14, 16, 1 << 12);

    @TempDir
    Path directory;

    private final Queue<Object> errors = new ConcurrentLinkedQueue<>();
    private LogManager manager;
    private SegmentedLogStorage log;
    private volatile @Nullable Gate gate;

    /** Blocks the next reader after SOFAJRaft has checked the log's bounds and before it reads from our log. */
    private static final class Gate {
        final CountDownLatch reached = new CountDownLatch(1);
        final CountDownLatch open = new CountDownLatch(1);
    }

    @BeforeEach
    void start() throws Exception {
        manager = new LogManagerImpl();
        log = SegmentedLogStorage.open(directory, SMALL, errors::add);
        LogManagerOptions options = new LogManagerOptions();
        options.setGroupId("test");
        options.setLogStorage(gated(log));
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        options.setNodeMetrics(new NodeMetrics(false));
        options.setRaftOptions(new RaftOptions());
        options.setDisruptorBufferSize(1024);
        options.setFsmCaller((FSMCaller) Proxy.newProxyInstance(
                FSMCaller.class.getClassLoader(), new Class<?>[] {FSMCaller.class}, (self, method, arguments) -> {
                    if (method.getName().equals("onError")) {
                        errors.add(arguments[0]);
                    }
                    return method.getReturnType() == boolean.class ? true : null;
                }));
        assertThat(manager.init(options)).isTrue();
    }

    @AfterEach
    void stop() throws Exception {
        manager.shutdown();
        manager.join();
        log.shutdown();
    }

    @Test
    @SuppressWarnings("deprecation") // see Entries.assertHolds
    void compactionKeepsEntryForInFlightReader() throws Exception {
        append(run(1, 1000, 1, 200));
        Gate late = new Gate();
        CompletableFuture<LogEntry> read = read(5, late);

        cutBefore(501);
        cutBefore(701);
        assertThat(log.getFirstLogIndex()).as("kept for the reader").isEqualTo(1);
        late.open.countDown();

        assertThat(read.get(60, TimeUnit.SECONDS)).isEqualTo(data(5, 1, 200));
        cutBefore(901);
        assertThat(log.getFirstLogIndex()).isEqualTo(901);
        assertThat(log.getEntry(900)).isNull();
        assertThat(log.getTerm(900)).isZero();
        assertThat(segments()).isLessThanOrEqualTo(2);
        assertThat(errors).isEmpty();
    }

    /**
     * Without the term, SOFAJRaft would send the follower a snapshot, or fail because it expects the entry to exist.
     */
    @Test
    void compactionKeepsTermForInFlightReader() throws Exception {
        append(run(1, 1000, 1, 200));
        Gate late = new Gate();
        gate = late;
        CompletableFuture<Long> term = CompletableFuture.supplyAsync(() -> manager.getTerm(5));
        assertThat(late.reached.await(60, TimeUnit.SECONDS)).isTrue();

        cutBefore(501);
        late.open.countDown();

        assertThat(term.get(60, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(errors).isEmpty();
    }

    @Test
    void truncationWaitsForInFlightReader() throws Exception {
        append(run(1, 100, 1, 200));
        stop();
        start(); // restart, because the manager would serve unapplied entries from memory
        Gate late = new Gate();
        CompletableFuture<LogEntry> read = read(80, late);

        CompletableFuture<Status> appended = appendLater(run(71, 110, 2, 100)); // conflicting entries from a new leader
        awaitWaitingCut();
        late.open.countDown();

        assertThat(read.get(60, TimeUnit.SECONDS)).isEqualTo(data(80, 1, 200));
        assertThat(appended.get(60, TimeUnit.SECONDS).isOk()).isTrue();
        assertThat(log.getEntry(80)).isEqualTo(data(80, 2, 100));
        assertThat(errors).isEmpty();
    }

    @Test
    void resetAfterSnapshotWaitsForInFlightReader() throws Exception {
        append(run(1, 100, 1, 200));
        Gate late = new Gate();
        CompletableFuture<LogEntry> read = read(80, late);

        manager.setSnapshot(record(5000));
        awaitWaitingCut();
        late.open.countDown();

        assertThat(read.get(60, TimeUnit.SECONDS)).isEqualTo(data(80, 1, 200));
        append(run(5001, 5010, 1, 200));
        assertThat(log.getFirstLogIndex()).isEqualTo(5001);
        assertThat(errors).isEmpty();
    }

    /** Without {@code LateReaders}, this test fails within about 32 compactions. */
    @Test
    @Full
    void laggingReaderFindsAllEntriesDuringConcurrentCompaction() throws Exception {
        int cuts = 60;
        int interval = 2000;
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Long> reader = CompletableFuture.supplyAsync(() -> {
            long found = 0;
            while (!over.get() && errors.isEmpty()) {
                long first = manager.getFirstLogIndex(); // reads like a follower that is about to fall off the log
                for (long index = first; index < first + 50; index++) {
                    found += manager.getEntry(index) == null ? 0 : 1;
                }
            }
            return found;
        });

        int segmentsMax = 0;
        for (int cut = 1; cut <= cuts && errors.isEmpty(); cut++) {
            append(run((long) (cut - 1) * interval + 1, (long) cut * interval, 1, 40));
            cutBefore((long) (cut - 1) * interval + 1);
            segmentsMax = Math.max(segmentsMax, segments());
        }
        over.set(true);

        assertThat(reader.get(60, TimeUnit.SECONDS)).isPositive();
        assertThat(errors).isEmpty();
        assertThat(segmentsMax)
                .as("segments of 64 KiB, of which two intervals fill six")
                .isLessThan(20);
    }

    private LogStorage gated(LogStorage real) {
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (self, method, arguments) -> {
                    Gate shut = gate;
                    if (shut != null && method.getName().equals("getEntry")) {
                        gate = null;
                        shut.reached.countDown();
                        shut.open.await();
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private CompletableFuture<LogEntry> read(long index, Gate late) throws InterruptedException {
        gate = late;
        CompletableFuture<LogEntry> read = CompletableFuture.supplyAsync(() -> manager.getEntry(index));
        assertThat(late.reached.await(60, TimeUnit.SECONDS)).isTrue();
        return read;
    }

    /** Appends entries and waits until they are durable, applied and evicted from the manager's memory. */
    private void append(List<LogEntry> entries) throws Exception {
        LogId last = entries.get(entries.size() - 1).getId().copy();
        assertThat(appendLater(entries).get(60, TimeUnit.SECONDS).isOk()).isTrue();
        manager.setAppliedId(last);
        manager.getLastLogIndex(true);
    }

    private CompletableFuture<Status> appendLater(List<LogEntry> entries) {
        CompletableFuture<Status> done = new CompletableFuture<>();
        manager.appendEntries(new ArrayList<>(entries), new LogManager.StableClosure() {
            @Override
            public void run(Status status) {
                done.complete(status);
            }
        });
        return done;
    }

    /** Compacts the log before {@code first}. Sets two snapshots, because SOFAJRaft compacts up to the previous one. */
    private void cutBefore(long first) throws ExecutionException, InterruptedException {
        manager.setSnapshot(record(first - 1));
        manager.setSnapshot(record(first));
        manager.getLastLogIndex(true); // waits until the log thread has processed the compaction
    }

    private static SnapshotMeta record(long index) {
        return SnapshotMeta.newBuilder()
                .setLastIncludedIndex(index)
                .setLastIncludedTerm(1)
                .addPeers("a:1")
                .build();
    }

    private static void awaitWaitingCut() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .noneMatch(frame -> frame.getMethodName().equals("awaitLast"))) {
            assertThat(System.nanoTime()).as("no cut waits for the reader").isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    private int segments() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return (int) files.filter(file -> Segment.isName(file.getFileName().toString()))
                    .count();
        }
    }
}
