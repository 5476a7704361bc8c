package io.quorlite.raft;

import io.quorlite.raft.transport.MemberIds;
import io.quorlite.raft.transport.PeerTransport;
import io.quorlite.raft.transport.PeerUnavailableException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads another member's snapshot into the staging directory on a dedicated thread. Each chunk is checksummed. The
 * download resumes after a broken connection, and skips blocks that an earlier download left in the file. Finally the
 * file is synced, read back and verified.
 */
final class CopyDownload {
    /** The dependencies that all downloads of a member share. */
    record Context(PeerTransport transport, MemberRegistry registry, StagedCopy staged) {}

    /**
     * A completely downloaded snapshot.
     *
     * @param appliedIndex the highest index that the snapshot is known to contain
     * @param exact whether the sender reported that index; otherwise the snapshot may contain later entries
     * @param members as in {@link CopyMessages.Opened}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Received(Path file, long appliedIndex, boolean exact, byte[] members) {}

    private static final Logger LOG = LoggerFactory.getLogger(CopyDownload.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final long PAUSE_MILLIS = 100;
    /**
     * The backoff after a failed download. The leader would retry at once and each failure is logged, while a disk
     * problem on either side takes longer to fix.
     */
    private static final long FAILURE_PAUSE_MILLIS = 10_000;

    private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    /** The shorter stall timeout that applies if another member also offers a snapshot. */
    private static final long RIVALLED_STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Thrown if the download was cancelled, was rejected by the sender, or stalled. */
    private static final class GaveUp extends Exception {
        private static final long serialVersionUID = 1;

        GaveUp(String message) {
            super(message, null, false, false);
        }
    }

    private final SnapshotUri offered;
    private final long source;
    private final long leastIndex;
    private final Context context;
    private final Consumer<@Nullable Received> ended;
    private final Thread thread;
    private final CompletableFuture<byte[]> cancelled = new CompletableFuture<>();
    private volatile boolean rivalled;
    private long progressNanos = System.nanoTime();
    private long receivedBytes;
    private boolean hashesKnown = true;

    /**
     * @param offered identifies the sender, and carries the members' addresses, which a joining member may not know
     * @param leastIndex the log index that the snapshot must contain
     * @param ended called on the download thread with the snapshot, or with null on failure
     */
    CopyDownload(SnapshotUri offered, long leastIndex, Context context, Consumer<@Nullable Received> ended) {
        this.offered = offered;
        this.source = offered.source();
        this.leastIndex = leastIndex;
        this.context = context;
        this.ended = ended;
        this.thread = new Thread(this::run, "raft-copy-" + Long.toHexString(leastIndex));
        this.thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /**
     * Records which member offered a snapshot last. If it is not this download's sender, the shorter stall timeout
     * applies.
     */
    void offeredBy(long memberId) {
        rivalled = memberId != source;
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
            context.registry().learn(offered.members());
            received = fetch();
        } catch (GaveUp e) {
            LOG.warn("aborted the snapshot download from member {}: {}", MemberIds.text(source), e.getMessage());
        } catch (IOException | RuntimeException e) {
            context.staged().distrust();
            LOG.warn("the snapshot download from member {} failed: {}", MemberIds.text(source), e.toString());
            LOG.debug("stack trace of the failed snapshot download", e);
            pauseAfterFailure();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.accept(received);
        }
    }

    private Received fetch() throws GaveUp, IOException, InterruptedException {
        StagedCopy staged = context.staged();
        while (true) {
            CopyMessages.Opened opened = open();
            if (!receive(opened)) {
                continue; // the sender has deleted that snapshot, so open a new one
            }
            if (Files.size(staged.file()) != opened.length() || CopySource.crcOf(staged.file()) != opened.crc()) {
                throw new IOException("the downloaded snapshot has the wrong size or checksum");
            }
            context.transport().send(source, CopyMessages.DONE, CopyMessages.longRequest(opened.copyId()));
            LOG.info(
                    "downloaded a snapshot from member {}: {} bytes, of which {} were reused from an earlier download",
                    MemberIds.text(source),
                    opened.length(),
                    Math.max(0, opened.length() - receivedBytes));
            boolean exact = opened.appliedIndex() >= leastIndex;
            return new Received(staged.file(), exact ? opened.appliedIndex() : leastIndex, exact, opened.members());
        }
    }

    private CopyMessages.Opened open() throws GaveUp, InterruptedException {
        byte[] request = CopyMessages.longRequest(leastIndex);
        while (true) {
            Answer answer = ask(CopyMessages.OPEN, request);
            if (answer != null && answer.outcome() == Answer.Outcome.DONE) {
                progressNanos = System.nanoTime(); // the sender creating the snapshot counts as progress
                if (answer.value().length > 0) {
                    return CopyMessages.Opened.decode(answer.value());
                }
            } else if (answer != null) {
                pause(FAILURE_PAUSE_MILLIS);
                throw new GaveUp(String.valueOf(answer.reason().getMessage()));
            }
            pause(PAUSE_MILLIS);
        }
    }

    /** Downloads and syncs the whole snapshot. Returns false if the sender has deleted it. */
    private boolean receive(CopyMessages.Opened opened) throws GaveUp, IOException, InterruptedException {
        long offset = context.staged().begin(source, opened.copyId());
        context.staged().requireRoom(opened.length());
        context.staged().announce(opened.length());
        try (FileChannel channel = context.staged().open()) {
            while (offset < opened.length()) {
                long end = Math.min(opened.length(), offset + CopyMessages.HASHED_BYTES_MAX);
                if (!receive(channel, opened.copyId(), offset, end)) {
                    return false;
                }
                offset = end;
            }
            context.staged().finish(channel, opened.length());
        }
        return true;
    }

    private boolean receive(FileChannel channel, long copyId, long offset, long end)
            throws GaveUp, IOException, InterruptedException {
        BitSet here = offset < channel.size() ? compare(channel, copyId, offset, end) : new BitSet();
        long at = offset;
        while (at < end) {
            int block = (int) ((at - offset) / BlockHashes.BLOCK_BYTES);
            int next = here.get(block) ? here.nextClearBit(block) : here.nextSetBit(block);
            long until = next < 0 ? end : Math.min(end, offset + (long) next * BlockHashes.BLOCK_BYTES);
            if (!here.get(block)) {
                until = Math.min(until, at + CopyMessages.CHUNK_BYTES_MAX);
                if (!fetch(channel, copyId, at, (int) (until - at))) {
                    return false;
                }
            }
            at = until;
            context.staged().fetchedTo(at);
        }
        return true;
    }

    /**
     * Returns the blocks of the local file that already match this snapshot. The set is empty if the sender cannot
     * provide hashes.
     */
    private BitSet compare(FileChannel channel, long copyId, long offset, long end)
            throws GaveUp, IOException, InterruptedException {
        while (hashesKnown) {
            Answer answer = ask(CopyMessages.HASHES, CopyMessages.partRequest(copyId, offset, (int) (end - offset)));
            if (answer != null && answer.outcome() == Answer.Outcome.DONE) {
                progressNanos = System.nanoTime();
                return StagedCopy.same(channel, offset, end, answer.value());
            }
            if (answer != null) {
                break; // the snapshot is gone, which the next read will report
            }
            if (hashesKnown) {
                pause(PAUSE_MILLIS);
            }
        }
        return new BitSet();
    }

    private boolean fetch(FileChannel channel, long copyId, long offset, int length)
            throws GaveUp, IOException, InterruptedException {
        byte[] request = CopyMessages.partRequest(copyId, offset, length);
        while (true) {
            Answer answer = ask(CopyMessages.READ, request);
            if (answer != null && answer.outcome() == Answer.Outcome.REFUSED) {
                return false;
            }
            ByteBuffer chunk = answer == null || answer.outcome() != Answer.Outcome.DONE
                    ? null
                    : CopyMessages.checkedChunk(answer.value());
            if (chunk != null && chunk.remaining() == length) {
                StagedCopy.write(channel, chunk, offset);
                receivedBytes += length;
                progressNanos = System.nanoTime();
                return true;
            }
            pause(PAUSE_MILLIS);
        }
    }

    /**
     * Sends a request to the snapshot's sender. Returns null if no response arrived, in which case the request can be
     * retried.
     */
    private @Nullable Answer ask(int kind, byte[] request) throws GaveUp, InterruptedException {
        if (cancelled.isDone()) {
            throw new GaveUp("cancelled");
        }
        long stall = rivalled ? RIVALLED_STALL_NANOS_MAX : STALL_NANOS_MAX;
        if (System.nanoTime() - progressNanos > stall) {
            throw new GaveUp("no progress for " + TimeUnit.NANOSECONDS.toSeconds(stall) + " s");
        }
        CompletableFuture<byte[]> reply = context.transport().call(source, kind, request, CALL_TIMEOUT);
        try {
            CompletableFuture.anyOf(reply, cancelled).get();
            if (cancelled.isDone()) {
                throw new GaveUp("cancelled");
            }
            return Answer.decode(reply.join());
        } catch (ExecutionException e) {
            if (kind == CopyMessages.HASHES
                    && e.getCause() instanceof PeerUnavailableException unavailable
                    && unavailable.reason() == PeerUnavailableException.Reason.UNHANDLED) {
                hashesKnown = false; // the sender runs release 0.1
            }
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
