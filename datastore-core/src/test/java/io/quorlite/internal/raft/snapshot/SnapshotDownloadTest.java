package io.quorlite.internal.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.internal.membership.IdleReplica;
import io.quorlite.internal.raft.Trio;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.snapshot.SnapshotDownload.Received;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.replication.Member;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a download from a real {@link SnapshotSender}, whose replica has fixed bytes. */
@Timeout(120)
@RealTime
@Full
class SnapshotDownloadTest {
    private static final int LENGTH = (8 << 20) + 1234;
    private static final int HOLD_AT = 4 << 20;
    private static final long INDEX = 7;

    @TempDir
    Path directory;

    private final byte[] content = new byte[LENGTH];
    private final Source source = new Source();
    private final ScheduledExecutorService owner = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledExecutorService maker = Executors.newSingleThreadScheduledExecutor();
    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
    private final AtomicLong requestedBytes = new AtomicLong();
    private final AtomicInteger heldChunks = new AtomicInteger();

    /** Chunks from {@link #HOLD_AT} onward are requested only after this future completes. */
    private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

    @SuppressWarnings("NullAway.Init") // each test calls connect()
    private SnapshotDownload.Context context;

    @SuppressWarnings("NullAway.Init") // set by start()
    private SnapshotDownload download;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        owner.shutdownNow();
        maker.shutdownNow();
    }

    @Test
    void liveSnapshotIsReadOnceAndReleased() throws Exception {
        connect();

        assertThat(complete(start(true)).senderVerified()).isFalse();

        assertThat(source.readBytes).hasValue(LENGTH);
        assertThat(source.copies).hasValue(0);
        Polling.await("the release", () -> source.pins.get(0).closed);
    }

    @Test
    void keepsSeveralChunksInFlight() throws Exception {
        connect();
        CompletableFuture<@Nullable Received> result = startHeld();

        Polling.await("a second request", () -> heldChunks.get() > 1);
        gate.complete(true);

        complete(result);
    }

    @Test
    void copyReplacesLiveSnapshotWithoutRepeatingChunks() throws Exception {
        connect();
        CompletableFuture<@Nullable Received> result = startHeld();

        source.pins.get(0).walShare = 1;
        Polling.await("the release", () -> source.pins.get(0).closed);
        gate.complete(true);

        complete(result);
        assertThat(requestedBytes).hasValue(LENGTH);
        assertThat(source.pins).hasSize(1);
        Polling.await("the copy's deletion", () -> {
            try (var files = Files.list(directory.resolve("sender"))) {
                return files.findAny().isEmpty();
            }
        });
    }

    @Test
    void continuesFromNewSnapshotAfterPinIsLost() throws Exception {
        connect();
        CompletableFuture<@Nullable Received> result = startHeld();

        source.pins.get(0).close(); // as if the sender's database were replaced
        content[100] ^= 1;
        gate.complete(true);

        complete(result);
        assertThat(source.pins).hasSize(2);
    }

    @Test
    void resumedDownloadRepairsItsEarlierPart() throws Exception {
        connect();
        CompletableFuture<@Nullable Received> cancelled = startHeld();
        download.cancel();
        assertThat(cancelled.get(60, TimeUnit.SECONDS)).isNull();
        try (RandomAccessFile file =
                new RandomAccessFile(context.staged().file().toFile(), "rw")) {
            file.write(content[0] ^ 1);
        }
        gate = CompletableFuture.completedFuture(true);
        requestedBytes.set(0);

        complete(start(true));

        assertThat(source.pins).hasSize(1);
        assertThat(requestedBytes).hasValueLessThan(LENGTH - (HOLD_AT / 2));
    }

    @Test
    void senderThatCannotPinSendsUnverifiedCopy() throws Exception {
        connect();
        source.pinnable = false;

        assertThat(complete(start(true)).senderVerified()).isFalse();

        assertThat(source.copies).hasValue(0);
    }

    @Test
    void receiverGetsVerifiedCopyWhileLiveSnapshotIsOpen() throws Exception {
        connect();
        startHeld();
        download.cancel();
        download.join(60_000);
        gate = CompletableFuture.completedFuture(true);

        assertThat(complete(start(false)).senderVerified()).isTrue();

        assertThat(source.copies).hasValue(1);
    }

    private CompletableFuture<@Nullable Received> startHeld() {
        gate = new CompletableFuture<>();
        CompletableFuture<@Nullable Received> result = start(true);
        Polling.await("a held chunk", () -> heldChunks.get() > 0);
        return result;
    }

    private CompletableFuture<@Nullable Received> start(boolean live) {
        CompletableFuture<@Nullable Received> result = new CompletableFuture<>();
        SnapshotUri offered = new SnapshotUri(1, new byte[0], context.registry().encoded());
        download = new SnapshotDownload(offered, INDEX, live, context, () -> {}, result::complete);
        download.start();
        return result;
    }

    private Received complete(CompletableFuture<@Nullable Received> result) throws Exception {
        Received received = Objects.requireNonNull(result.get(60, TimeUnit.SECONDS));
        assertThat(ByteBuffer.wrap(Files.readAllBytes(received.file())).mismatch(ByteBuffer.wrap(content)))
                .as("the first wrong byte")
                .isEqualTo(-1);
        return received;
    }

    private void connect() throws IOException {
        new Random(1).nextBytes(content);
        List<Member> members = List.of(Trio.newMember(1), Trio.newMember(2));
        AddressBook book = new AddressBook();
        PeerTransport sending =
                new PeerTransport(PeerTransportConfig.of(77, 1, members.get(0).peerAddress()), book);
        PeerTransport receiving =
                new PeerTransport(PeerTransportConfig.of(77, 2, members.get(1).peerAddress()), book) {
                    @Override
                    public CompletableFuture<byte[]> call(long memberId, int kind, byte[] payload, Duration timeout) {
                        if (kind == SnapshotMessages.READ) {
                            ByteBuffer range = ByteBuffer.wrap(payload);
                            requestedBytes.addAndGet(range.getInt(2 * Long.BYTES));
                            if (range.getLong(Long.BYTES) >= HOLD_AT) {
                                CompletableFuture<Boolean> opening = gate;
                                heldChunks.incrementAndGet();
                                return opening.thenCompose(open -> super.call(memberId, kind, payload, timeout));
                            }
                        }
                        return super.call(memberId, kind, payload, timeout);
                    }
                };
        opened.addAll(List.of(sending, receiving));
        MemberRegistry registry = MemberRegistry.open(directory.resolve("members"), book, members.get(0), members);
        Path staging = Files.createDirectory(directory.resolve("sender"));
        new SnapshotSender(source, registry, staging, owner, maker, new FatalFailures(source, "n1")).serve(sending);
        sending.start();
        receiving.start();
        context = new SnapshotDownload.Context(receiving, registry, new SnapshotStagingFile(directory));
    }

    private final class Source extends IdleReplica implements LiveSnapshots {
        final List<Pin> pins = new CopyOnWriteArrayList<>();
        final AtomicLong readBytes = new AtomicLong();
        final AtomicInteger copies = new AtomicInteger(); // verified ones
        volatile boolean pinnable = true;

        @Override
        public @Nullable LiveSnapshot pin(Path scratch) {
            if (!pinnable) {
                return null;
            }
            Pin pin = new Pin();
            pins.add(pin);
            return pin;
        }

        @Override
        public DatabaseCopy copyTo(Path target) {
            copies.incrementAndGet();
            return copyUnverified(target);
        }

        @Override
        public DatabaseCopy copyUnverified(Path target) {
            try {
                Files.write(target, content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new DatabaseCopy(INDEX, 1, LENGTH);
        }

        @Override
        public void verify(Path copy) {}

        @Override
        public void discardVerified() {}
    }

    private final class Pin implements LiveSnapshot {
        private final byte[] pinned = content.clone();
        volatile double walShare;
        volatile boolean closed;

        @Override
        public void read(ByteBuffer target, long offset) throws IOException {
            if (closed) {
                throw new IOException("released");
            }
            source.readBytes.addAndGet(target.remaining());
            target.put(pinned, (int) offset, target.remaining());
        }

        @Override
        public long appliedIndex() {
            return INDEX;
        }

        @Override
        public long length() {
            return LENGTH;
        }

        @Override
        public double walShare() {
            return walShare;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
