package io.quorlite.internal.raft.snapshot;

import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication.Installation;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.raft.jraft.InstallGate;
import io.quorlite.internal.raft.snapshot.SnapshotDownload.Received;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a snapshot when the leader sends InstallSnapshot, and lets SOFAJRaft install it once it is complete.
 * Thread-safe.
 *
 * <p>The leader's request waits without blocking a thread, and may be repeated or come from a new leader. The download
 * continues in either case, even from a former leader, because everything that member applied is committed. If the
 * leader has meanwhile compacted its log past the snapshot, its next request shows that. A newer snapshot is then
 * downloaded, skipping the blocks that both have in common.
 *
 * <p>A snapshot that its sender has not verified is verified before SOFAJRaft sees it, because a failed installation
 * stops the member. If the snapshot is rejected, the next download from that sender is a copy that the sender verifies.
 * A corrupt sender thus detects its corruption, and is repaired.
 */
public final class SnapshotReceiver implements InstallGate, SnapshotStore.Downloads {
    private static final long CLOSE_MILLIS_MAX = 5_000;
    private static final long POLL_SECONDS = 60;
    /** How long an unused, partly downloaded snapshot file is kept, so that a later download can resume from it. */
    private static final long LEFTOVER_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /**
     * A pending request to install a snapshot, from a leader or from this member itself.
     *
     * @param localDatabaseSuffices whether no download is needed if the local database has already applied
     *     {@code index}
     */
    private record PendingRequest(
            SnapshotUri offered, long index, boolean localDatabaseSuffices, PendingInstall pendingInstall) {}

    private final Replica replica;
    private final SnapshotDownload.Context context;
    private final FatalFailures failures;
    private @Nullable PendingRequest waiting; // this and the following fields are guarded by this object's lock
    private @Nullable SnapshotDownload download;
    private @Nullable Received ready;
    private boolean readyVerified; // whether this member has verified and unpacked the download
    private long suspect; // the member whose last snapshot was rejected, or 0
    private boolean installing; // whether a snapshot is being verified or installed
    private @Nullable Thread verifying;
    private boolean closed;
    private long usedNanos = System.nanoTime();
    private CompletableFuture<Void> deletion =
            // the deletion of the partly downloaded file; no download starts until it completes
            CompletableFuture.completedFuture(null);

    public SnapshotReceiver(Replica replica, SnapshotDownload.Context context, FatalFailures failures) {
        this.replica = replica;
        this.context = context;
        this.failures = failures;
    }

    public void deleteLeftovers(ScheduledExecutorService timer) {
        var unused = timer.scheduleWithFixedDelay(
                () -> deleteUnusedFor(LEFTOVER_NANOS_MAX), POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void requested(InstallSnapshotRequest request, PendingInstall pendingInstall) {
        SnapshotUri offered;
        try {
            offered = SnapshotUri.parse(request.getUri());
        } catch (IllegalArgumentException e) {
            failures.log("received a malformed InstallSnapshot request", e);
            pendingInstall.requestRetry();
            return;
        }
        await(new PendingRequest(offered, request.getMeta().getLastIncludedIndex(), true, pendingInstall));
    }

    /**
     * Downloads a snapshot and passes it to {@code installation}, even if this member has already applied the
     * snapshot's entries.
     *
     * @param offered identifies the member to download from
     * @param leastIndex the log index that the snapshot must include
     */
    public CompletableFuture<Void> fetch(SnapshotUri offered, long leastIndex, Installation installation) {
        LocalInstall pendingInstall = new LocalInstall(installation);
        await(new PendingRequest(offered, leastIndex, false, pendingInstall));
        return pendingInstall.done;
    }

    private void await(PendingRequest next) {
        PendingRequest replaced;
        synchronized (this) {
            replaced = waiting;
            waiting = next;
            if (download != null) {
                download.offeredBy(next.offered().source());
            }
        }
        if (replaced != null) {
            replaced.pendingInstall().requestRetry(); // the new install request supersedes the one that was waiting
        }
        proceed();
    }

    private void proceed() {
        PendingInstall pendingInstall;
        synchronized (this) {
            usedNanos = System.nanoTime();
            PendingRequest next = waiting;
            if (next == null || installing || download != null || !deletion.isDone() || closed) {
                return;
            }
            if (!isSatisfied(next)) {
                boolean live =
                        replica instanceof LiveSnapshots && next.offered().source() != suspect;
                ready = null;
                SnapshotDownload begun = new SnapshotDownload(
                        next.offered(), next.index(), live, context, this::discardVerified, this::ended);
                // start before assigning the field, so that the next request retries if no thread can be created
                begun.start();
                download = begun;
                suspect = 0; // request a verified copy only once: a sender without space for it can still send a live
                // snapshot
                return;
            }
            Received received = ready;
            if (received != null && needsVerification(received, next) && replica instanceof LiveSnapshots verifier) {
                verifying = DaemonThreads.create("raft-copy-check", () -> verify(verifier, received));
                verifying.start();
                installing = true;
                return;
            }
            waiting = null;
            installing = true;
            pendingInstall = next.pendingInstall();
        }
        pendingInstall.install(this::installed);
    }

    private boolean isSatisfied(PendingRequest next) {
        return (next.localDatabaseSuffices() && replica.appliedIndex() >= next.index())
                || (ready != null
                        && ready.appliedIndex() >= next.index()
                        // A request from this member itself (LocalInstall) needs the file as downloaded, so it cannot
                        // use a snapshot that verification has unpacked.
                        && (next.localDatabaseSuffices() || !readyVerified));
    }

    /**
     * Returns whether this member must verify the downloaded snapshot before installing it. Always false for a
     * {@link LocalInstall}, which itself verifies the parts that it uses, and whose failure does not stop the member.
     */
    private boolean needsVerification(Received received, PendingRequest next) {
        return !received.senderVerified()
                && !readyVerified
                && next.localDatabaseSuffices()
                && replica.appliedIndex() < next.index();
    }

    private void verify(LiveSnapshots verifier, Received received) {
        boolean accepted = false;
        try {
            verifier.verify(received.file());
            accepted = true;
        } catch (IOException | RuntimeException e) {
            failures.log(
                    "rejected the snapshot from member " + MemberIds.text(received.source())
                            + ", and asks that member to verify its database",
                    e);
        } finally {
            if (!accepted) {
                rejected(received);
            }
            synchronized (this) {
                context.staged().resetProgress();
                ready = accepted ? received : null;
                readyVerified = accepted;
                installing = false;
            }
            proceed();
        }
    }

    /**
     * Handles a snapshot that failed verification here. If the sender had not verified the snapshot, requests a
     * verified one, which forces the sender to check its own database for corruption. That check then runs even if
     * another member becomes the leader and sends the next snapshot.
     */
    private void rejected(Received received) {
        if (received.senderVerified()) {
            return;
        }
        synchronized (this) {
            suspect = received.source();
        }
        byte[] request = SnapshotMessages.longRequest(received.appliedIndex());
        var unused = context.transport()
                .call(received.source(), SnapshotMessages.OPEN, request, SnapshotDownload.CALL_TIMEOUT);
    }

    /** Deletes the files that were unpacked from an unused snapshot. Slow, so the caller must not hold the lock. */
    private void discardVerified() {
        try {
            if (replica instanceof LiveSnapshots verifier) {
                verifier.discardVerified();
            }
        } catch (IOException e) {
            failures.log("cannot delete the files of an unused snapshot", e);
        }
    }

    private void ended(@Nullable Received received) {
        PendingRequest toRetry = null;
        synchronized (this) {
            download = null;
            ready = received;
            readyVerified = false;
            if (received == null || (waiting != null && waiting.localDatabaseSuffices())) {
                // Make the leader resend its InstallSnapshot request, which may be stale: the leader may have compacted
                // its log past the downloaded snapshot meanwhile.
                toRetry = waiting;
                waiting = null;
            }
        }
        if (toRetry != null) {
            toRetry.pendingInstall().requestRetry();
        }
        proceed();
    }

    @Override
    public synchronized @Nullable Received received(long index) {
        return replica.appliedIndex() >= index ? null : ready;
    }

    private synchronized @Nullable Received downloaded() {
        return ready;
    }

    private void installed() {
        synchronized (this) {
            installing = false;
            if (ready != null && !Files.exists(ready.file())) {
                ready = null; // the downloaded file was renamed and is now the database
                context.staged().resetProgress();
            }
        }
        proceed();
    }

    /**
     * Deletes the downloaded snapshot file if it has been unused for {@code nanos}. Deletes outside this object's lock,
     * because deleting a large file is slow and the network event loop also takes that lock.
     */
    void deleteUnusedFor(long nanos) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        synchronized (this) {
            boolean unused = download == null && waiting == null && !installing && !closed;
            if (!unused || System.nanoTime() - usedNanos < nanos) {
                return;
            }
            ready = null;
            deletion = begun;
        }
        try {
            discardVerified();
            context.staged().delete();
        } catch (IOException e) {
            failures.log("cannot delete " + context.staged().file(), e);
        } finally {
            begun.complete(null);
        }
        proceed();
    }

    /**
     * A snapshot installation that this member, rather than the leader, requested. The installation bypasses SOFAJRaft.
     */
    private final class LocalInstall implements PendingInstall {
        private final Installation installation;
        final CompletableFuture<Void> done = new CompletableFuture<>();

        LocalInstall(Installation installation) {
            this.installation = installation;
        }

        @Override
        public void install(Runnable finished) {
            DaemonThreads.start("raft-fetched-database", () -> run(finished));
        }

        private void run(Runnable finished) {
            Path copy = context.staged().file();
            try {
                installation.install(copy);
                finished.run();
                done.complete(null);
            } catch (IOException | RuntimeException e) {
                Received received = downloaded();
                if (received != null) {
                    rejected(received);
                }
                discard(copy);
                finished.run();
                done.completeExceptionally(e);
            }
        }

        private void discard(Path copy) {
            try {
                Files.deleteIfExists(copy);
            } catch (IOException e) {
                failures.log("cannot delete " + copy, e);
            }
        }

        @Override
        public void requestRetry() {
            done.completeExceptionally(new ReplicationException(
                    ReplicationException.Kind.TIMEOUT,
                    "the snapshot download failed or was superseded; the request must be retried"));
        }
    }

    public void close() {
        SnapshotDownload running;
        CompletableFuture<Void> deleting;
        Thread verifier;
        synchronized (this) {
            closed = true;
            running = download;
            deleting = deletion;
            verifier = verifying;
        }
        deleting.join(); // wait for the deletion, because another process may own the directory after close
        if (running != null) {
            running.cancel();
            running.join(CLOSE_MILLIS_MAX);
        }
        if (verifier != null) {
            try {
                verifier.join(); // the verification thread also writes to the staging directory
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
