package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Downloads another member's snapshot into the staging directory on a dedicated thread. Each chunk is checksummed. The
 * download resumes after a broken connection, and skips blocks that an earlier download left in the file.
 *
 * <p>A snapshot that the sender has verified is finally read back and compared with the sender's CRC. A live snapshot
 * has no such CRC. Instead each of its blocks either arrives in this download, or is compared with the sender's by
 * hash.
 */
public final class SnapshotDownload {
    /** The dependencies that all downloads of a member share. */
    public record Context(PeerTransport transport, MemberRegistry registry, SnapshotStagingFile staged) {}

    /**
     * A completely downloaded snapshot.
     *
     * @param appliedIndex the index of the snapshot's last log entry
     * @param members the sender's encoded {@link MemberRegistry}
     * @param source the sender's member ID
     * @param senderVerified whether the sender has verified the snapshot's content
     */
    @SuppressWarnings("ArrayRecordComponent") // equals() is never called
    public record Received(Path file, long appliedIndex, byte[] members, long source, boolean senderVerified) {}

    /** The open staging file, and the snapshot that is being written to it. */
    private record Target(long snapshotId, FileChannel channel, BackgroundSync sync) {}

    /** A chunk that was requested and has not been written to the file yet. */
    private record Chunk(long offset, int length, long requestedNanos, CompletableFuture<byte[]> reply) {}

    private static final Logger LOG = Loggers.getLogger(SnapshotDownload.class);
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final long PAUSE_MILLIS = 100;

    /**
     * The pause after a failed snapshot download. Without it the leader would trigger a new download at once and flood
     * the log with failures, although a disk problem on either side takes longer to fix.
     */
    private static final long FAILURE_PAUSE_MILLIS = 10_000;

    private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    /**
     * The time without progress after which a download is aborted if another member has meanwhile offered a snapshot.
     * Shorter than the normal stall timeout.
     */
    private static final long SHORT_STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Thrown if the download was cancelled, was rejected by the sender, or stalled. */
    private static final class AbortedException extends Exception {
        private static final long serialVersionUID = 1;

        AbortedException(String message) {
            super(message, null, false, false);
        }
    }

    private final SnapshotUri offered;
    private final long source;
    private final long minIndex;
    private final Context context;
    private final Runnable beginning;
    private final Consumer<@Nullable Received> ended;
    private final Thread thread;
    private final CompletableFuture<byte[]> cancelled = new CompletableFuture<>();
    private volatile boolean otherSenderAvailable;
    private long progressNanos = System.nanoTime();
    private long receivedBytes;
    private final ChunkWindow window = new ChunkWindow();
    private final Queue<Chunk> inFlight = new ArrayDeque<>();
    private long arrivedNanos = System.nanoTime(); // when the last chunk arrived
    private final boolean live;

    /**
     * Prepares a snapshot download, which {@link #start} begins.
     *
     * @param offered identifies the sender, and carries the members' addresses, which a joining member may not know
     * @param minIndex the log index that the snapshot must contain
     * @param live whether to request a snapshot that the sender does not verify
     * @param beginning called on the download thread before the staging file is changed
     * @param ended called on the download thread with the snapshot, or with null on failure
     */
    SnapshotDownload(
            SnapshotUri offered,
            long minIndex,
            boolean live,
            Context context,
            Runnable beginning,
            Consumer<@Nullable Received> ended) {
        this.offered = offered;
        this.source = offered.source();
        this.minIndex = minIndex;
        this.live = live;
        this.context = context;
        this.beginning = beginning;
        this.ended = ended;
        this.thread = DaemonThreads.create("raft-copy-" + Long.toHexString(minIndex), this::run);
    }

    void start() {
        thread.start();
    }

    /**
     * Records which member most recently offered a snapshot. If that is not the member that this download reads from, a
     * stalled download is aborted sooner.
     */
    void offeredBy(long memberId) {
        otherSenderAvailable = memberId != source;
    }

    /**
     * Makes the download stop soon. Does not interrupt the thread, because an interrupt would close its file channel.
     */
    void cancel() {
        cancelled.complete(new byte[0]);
    }

    void join(long millis) {
        try {
            thread.join(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        Received received = null;
        try {
            beginning.run();
            context.registry().merge(offered.members());
            received = fetch();
        } catch (AbortedException e) {
            LOG.warn("aborted the snapshot download from member {}: {}", MemberIds.text(source), e.getMessage());
        } catch (IOException | RuntimeException e) {
            context.staged().resetProgress();
            LOG.warn("the snapshot download from member {} failed: {}", MemberIds.text(source), e.toString());
            LOG.debug("stack trace of the failed snapshot download", e);
            pauseAfterFailure();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.accept(received);
        }
    }

    private Received fetch() throws AbortedException, IOException, InterruptedException {
        SnapshotStagingFile staged = context.staged();
        while (true) {
            SnapshotMessages.Opened opened = open();
            if (!receive(opened)) {
                continue; // the sender has deleted that snapshot, so open a new one
            }
            if (Files.size(staged.file()) != opened.length()
                    || (!live && SnapshotSender.crcOf(staged.file()) != opened.crc())) {
                throw new IOException("the downloaded snapshot has the wrong size or checksum");
            }
            context.transport().send(source, SnapshotMessages.DONE, SnapshotMessages.longRequest(opened.snapshotId()));
            LOG.info(
                    "downloaded a snapshot from member {}: {} bytes, of which {} were reused from an earlier download",
                    MemberIds.text(source),
                    opened.length(),
                    Math.max(0, opened.length() - receivedBytes));

            return new Received(staged.file(), opened.appliedIndex(), opened.members(), source, !live);
        }
    }

    private SnapshotMessages.Opened open() throws AbortedException, InterruptedException {
        byte[] request = SnapshotMessages.longRequest(minIndex);
        while (true) {
            PeerResponse response = request(live ? SnapshotMessages.LIVE : SnapshotMessages.OPEN, request);
            if (response != null && response.outcome() == PeerResponse.Outcome.DONE) {
                progressNanos = System.nanoTime(); // the sender creating the snapshot counts as progress
                if (response.value().length > 0) {
                    return SnapshotMessages.Opened.decode(response.value());
                }
            } else if (response != null) {
                pause(FAILURE_PAUSE_MILLIS);
                throw new AbortedException(String.valueOf(response.reason().getMessage()));
            }
            pause(PAUSE_MILLIS);
        }
    }

    /** Downloads and syncs the whole snapshot. Returns false if the sender has deleted it. */
    private boolean receive(SnapshotMessages.Opened opened) throws AbortedException, IOException, InterruptedException {
        long resumed = context.staged().begin(source, opened.snapshotId());
        context.staged().requireFreeSpace(opened.length());
        context.staged().publishLength(opened.length());
        inFlight.clear();
        try (FileChannel channel = context.staged().open()) {
            try (BackgroundSync sync = new BackgroundSync(() -> channel.force(false))) {
                Target target = new Target(opened.snapshotId(), channel, sync);
                if (!receive(target, resumed, opened.length()) || (live && !receive(target, 0, resumed))) {
                    return false;
                }
            }
            context.staged().finish(channel, opened.length());
        }
        return true;
    }

    /** Makes the file match the snapshot from {@code offset} to {@code end}. */
    private boolean receive(Target target, long offset, long end)
            throws AbortedException, IOException, InterruptedException {
        for (long at = offset; at < end; at += SnapshotMessages.HASHED_BYTES_MAX) {
            if (!requestMissing(target, at, Math.min(end, at + SnapshotMessages.HASHED_BYTES_MAX))) {
                return false;
            }
        }
        while (!inFlight.isEmpty()) {
            if (!writeOldest(target)) {
                return false;
            }
        }
        return true;
    }

    private boolean requestMissing(Target target, long offset, long end)
            throws AbortedException, IOException, InterruptedException {
        BitSet presentBlocks = offset < target.channel().size()
                ? compare(target.channel(), target.snapshotId(), offset, end)
                : new BitSet();
        long at = offset;
        while (at < end) {
            int block = (int) ((at - offset) / BlockHashes.BLOCK_BYTES);
            int next = presentBlocks.get(block) ? presentBlocks.nextClearBit(block) : presentBlocks.nextSetBit(block);
            long until = next < 0 ? end : Math.min(end, offset + (long) next * BlockHashes.BLOCK_BYTES);
            if (!presentBlocks.get(block)) {
                until = Math.min(until, at + window.bytes());
                int length = (int) (until - at);
                inFlight.add(new Chunk(at, length, System.nanoTime(), requestChunk(target.snapshotId(), at, length)));
            }
            while (inFlight.size() >= window.chunks()) {
                if (!writeOldest(target)) {
                    return false;
                }
            }
            at = until;
            context.staged()
                    .fetchedTo(inFlight.isEmpty() ? at : inFlight.element().offset());
        }
        return true;
    }

    /**
     * Returns the blocks of the local file that already match this snapshot. The set is empty if the sender has deleted
     * the snapshot.
     */
    private BitSet compare(FileChannel channel, long snapshotId, long offset, long end)
            throws AbortedException, IOException, InterruptedException {
        while (true) {
            PeerResponse response = request(
                    SnapshotMessages.HASHES, SnapshotMessages.rangeRequest(snapshotId, offset, (int) (end - offset)));
            if (response != null && response.outcome() == PeerResponse.Outcome.DONE) {
                progressNanos = System.nanoTime();
                return SnapshotStagingFile.matchingBlocks(channel, offset, end, response.value());
            }
            if (response != null) {
                return new BitSet(); // the snapshot is gone, which the next read will report
            }
            pause(PAUSE_MILLIS);
        }
    }

    private CompletableFuture<byte[]> requestChunk(long snapshotId, long offset, int length) throws AbortedException {
        return send(SnapshotMessages.READ, SnapshotMessages.rangeRequest(snapshotId, offset, length));
    }

    /**
     * Waits for the oldest chunk in flight, retrying it if necessary. Returns false if the sender has deleted the
     * snapshot.
     */
    private boolean writeOldest(Target target) throws AbortedException, IOException, InterruptedException {
        Chunk oldest = inFlight.remove();
        int length = oldest.length();
        for (CompletableFuture<byte[]> reply = oldest.reply();
                ;
                reply = requestChunk(target.snapshotId(), oldest.offset(), length)) {
            PeerResponse response = await(SnapshotMessages.READ, reply);
            if (response != null && response.outcome() == PeerResponse.Outcome.REFUSED) {
                return false;
            }
            ByteBuffer chunk = response == null || response.outcome() != PeerResponse.Outcome.DONE
                    ? null
                    : SnapshotMessages.checkedChunk(response);
            if (chunk != null && chunk.remaining() == length) {
                SnapshotStagingFile.write(target.channel(), chunk, oldest.offset());
                target.sync().written(length);
                receivedBytes += length;
                progressNanos = System.nanoTime();
                window.arrived(length, Math.min(progressNanos - oldest.requestedNanos(), progressNanos - arrivedNanos));
                arrivedNanos = progressNanos;
                return true;
            }
            pause(PAUSE_MILLIS);
        }
    }

    /**
     * Sends a request to the snapshot's sender. Returns null if no response arrived, in which case the request can be
     * retried.
     */
    private @Nullable PeerResponse request(int kind, byte[] request) throws AbortedException, InterruptedException {
        return await(kind, send(kind, request));
    }

    private CompletableFuture<byte[]> send(int kind, byte[] request) throws AbortedException {
        if (cancelled.isDone()) {
            throw new AbortedException("cancelled");
        }
        long stall = otherSenderAvailable ? SHORT_STALL_NANOS_MAX : STALL_NANOS_MAX;
        if (System.nanoTime() - progressNanos > stall) {
            throw new AbortedException("no progress for " + TimeUnit.NANOSECONDS.toSeconds(stall) + " s");
        }
        return context.transport().call(source, kind, request, CALL_TIMEOUT);
    }

    private @Nullable PeerResponse await(int kind, CompletableFuture<byte[]> reply)
            throws AbortedException, InterruptedException {
        try {
            CompletableFuture.anyOf(reply, cancelled).get();
            if (cancelled.isDone()) {
                throw new AbortedException("cancelled");
            }
            return PeerResponse.decode(reply.join());
        } catch (ExecutionException e) {

            LOG.debug("no response to a snapshot request of kind {}", kind, e);
            return null;
        }
    }

    private void pauseAfterFailure() {
        try {
            pause(FAILURE_PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pause(long millis) throws InterruptedException {
        try {
            cancelled.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // The pause is over. The next request checks for cancellation.
        }
    }
}
