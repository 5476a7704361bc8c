package io.quorlite.internal.raft.snapshot;

import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.PeerReply;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates database snapshots for members that lag too far to catch up from the log, and serves them in chunks. Members
 * share an existing snapshot. It is deleted when all of them are done, or after a minute without reads.
 *
 * <p>A snapshot is normally a {@link LiveSnapshot}, which the receiver verifies. If its transfer takes so long that the
 * database's WAL grows large, a copy with the same bytes replaces it. A member requests a verified copy instead if it
 * has rejected a live snapshot. Verifying the copy is how a corrupt sender detects its corruption.
 *
 * <p>All state is confined to the single thread {@code owner}. Snapshots are created on {@code maker}.
 */
public final class SnapshotSender {
    private static final Logger LOG = Loggers.getLogger(SnapshotSender.class);
    private static final long UNUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** The minimum backoff after creating a snapshot failed, which usually means that the disk is full. */
    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The backoff as a multiple of the failed attempt's duration. A corrupt member that cannot be repaired would
     * otherwise spend most of its time on snapshots that fail verification.
     */
    private static final int FAILURE_FACTOR = 9;

    private static final long FAILURE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);
    private static final long WAL_POLL_MILLIS = 500;

    /**
     * The WAL size at which a live snapshot is dropped if it is still being copied to a file, as a multiple of the WAL
     * size that starts the copy ({@link LiveSnapshot#walShare}).
     */
    private static final int WAL_SHARE_MAX = 4;

    private final Replica replica;
    private final MemberRegistry registry;
    private final Path staging;
    private final ScheduledExecutorService owner;
    private final ScheduledExecutorService maker;
    private final FatalFailures failures;
    private final TreeMap<Long, OfferedSnapshot> snapshots = new TreeMap<>();
    private @Nullable String lastFailure;
    private byte[] chunkResponse = new byte[0]; // reusable, because the transport copies each response immediately
    private long retryNanos;
    private long nextId = System.nanoTime(); // must not collide with the IDs of an earlier process run

    public SnapshotSender(
            Replica replica,
            MemberRegistry registry,
            Path staging,
            ScheduledExecutorService owner,
            ScheduledExecutorService maker,
            FatalFailures failures) {
        this.replica = replica;
        this.registry = registry;
        this.staging = staging;
        this.owner = owner;
        this.maker = maker;
        this.failures = failures;
    }

    public void serve(PeerTransport transport) {
        transport.handle(SnapshotMessages.OPEN, (from, request, reply) -> open(from, request, reply, true), owner);
        transport.handle(SnapshotMessages.LIVE, (from, request, reply) -> open(from, request, reply, false), owner);
        transport.handle(SnapshotMessages.READ, this::read, owner);
        transport.handle(SnapshotMessages.DONE, this::done, owner);
        transport.handle(SnapshotMessages.HASHES, this::hashes, owner);
        owner.scheduleWithFixedDelay(this::deleteUnused, 10, 10, TimeUnit.SECONDS);
    }

    private void open(long from, byte[] request, PeerReply reply, boolean verified) {
        if (request.length != Long.BYTES) {
            reply.fail("malformed request to open a snapshot");
            return;
        }
        long leastIndex = ByteBuffer.wrap(request).getLong();
        String failure = lastFailure;
        if (failure != null && System.nanoTime() - retryNanos < 0) {
            reply.send(PeerResponse.failed(new ReplicationException(Kind.OVERLOADED, failure)));
            return;
        }
        OfferedSnapshot snapshot = suitableSnapshot(leastIndex, verified);
        releaseOtherSnapshots(from, snapshot);
        snapshot.users.add(from);
        snapshot.usedNanos = System.nanoTime();
        reply.send(PeerResponse.done(snapshot.opened == null ? new byte[0] : snapshot.opened.encode()));
    }

    /**
     * Unregisters {@code member} as a reader of all snapshots except {@code snapshot}, and deletes those that become
     * unused. A member downloads one snapshot at a time.
     */
    private void releaseOtherSnapshots(long member, OfferedSnapshot snapshot) {
        for (OfferedSnapshot other : List.copyOf(snapshots.values())) {
            if (other != snapshot && other.users.remove(member) && other.users.isEmpty() && other.opened != null) {
                delete(other);
            }
        }
    }

    private OfferedSnapshot suitableSnapshot(long leastIndex, boolean verified) {
        for (OfferedSnapshot snapshot : snapshots.values()) {
            // A snapshot that is still being created will reach the requested index, because the database is never
            // behind the index that an InstallSnapshot request names.
            if (snapshot.verified == verified
                    && (snapshot.opened == null || snapshot.opened.appliedIndex() >= leastIndex)) {
                return snapshot;
            }
        }
        OfferedSnapshot made =
                new OfferedSnapshot(nextId, staging.resolve("copy-" + Long.toHexString(nextId)), verified);
        nextId++;
        snapshots.put(made.id, made);
        maker.execute(() -> make(made));
        return made;
    }

    private void make(OfferedSnapshot snapshot) {
        long begunNanos = System.nanoTime();
        try {
            if (snapshot.verified || !(replica instanceof LiveSnapshots source)) {
                offerCopy(snapshot, replica.copyTo(snapshot.file));
                return;
            }
            LiveSnapshot live = source.pin(snapshot.file.resolveSibling(snapshot.file.getFileName() + "-rest"));
            if (live == null) {
                offerCopy(snapshot, source.copyUnverified(snapshot.file));
            } else {
                offer(snapshot, live, live.length(), 0, live.appliedIndex());
            }
        } catch (IOException | RuntimeException e) {
            failures.log("cannot create a snapshot of the database", e);
            long endNanos = System.nanoTime();
            owner.execute(() -> {
                lastFailure = "cannot create a snapshot of the database: " + e.getMessage();
                retryNanos = endNanos
                        + Math.max(
                                FAILURE_NANOS, Math.min(FAILURE_NANOS_MAX, FAILURE_FACTOR * (endNanos - begunNanos)));
                delete(snapshot);
            });
        }
    }

    private void offerCopy(OfferedSnapshot snapshot, DatabaseCopy copy) throws IOException {
        int crc = snapshot.verified ? crcOf(snapshot.file) : 0;
        offer(snapshot, null, Files.size(snapshot.file), crc, copy.appliedIndex());
    }

    private void offer(OfferedSnapshot snapshot, @Nullable LiveSnapshot live, long length, int crc, long appliedIndex) {
        // The member list is at least as new as the snapshot, because log entries are applied to the member list before
        // they are applied to the database.
        byte[] members = registry.encoded();
        owner.execute(() -> {
            lastFailure = null;
            snapshot.opened = new SnapshotMessages.Opened(snapshot.id, length, crc, appliedIndex, members);
            snapshot.usedNanos = System.nanoTime();
            snapshot.live = live;
            if (live != null) {
                snapshot.walWatch = owner.scheduleWithFixedDelay(
                        () -> watchWal(snapshot, live), WAL_POLL_MILLIS, WAL_POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void watchWal(OfferedSnapshot snapshot, LiveSnapshot live) {
        double share = live.walShare();
        if (share >= 1 && !snapshot.copying) {
            LOG.info("the WAL has grown during a snapshot transfer, so the rest is sent from a copy of the database");
            snapshot.copying = true;
            maker.execute(() -> replaceByCopy(snapshot, live));
        } else if (share >= WAL_SHARE_MAX) {
            LOG.warn(
                    "dropped a snapshot because the WAL grew faster than the copy; the transfer continues from a new one");
            delete(snapshot);
        }
    }

    /**
     * Copies a live snapshot to a file and serves it from there, which releases the database. If the copy fails, the
     * receivers open a new snapshot and fetch only the blocks that differ.
     */
    private void replaceByCopy(OfferedSnapshot snapshot, LiveSnapshot live) {
        try {
            snapshot.copyFrom(live);
            owner.execute(() -> copied(snapshot));
        } catch (IOException | RuntimeException e) {
            owner.execute(() -> {
                if (snapshots.containsKey(snapshot.id)) {
                    LOG.warn(
                            "dropped a snapshot that cannot be copied; the transfer continues from a new one: {}",
                            e.getMessage());
                }
                delete(snapshot);
            });
        }
    }

    private void copied(OfferedSnapshot snapshot) {
        try {
            snapshot.unpin();
        } catch (IOException e) {
            failures.log("cannot release the database after copying it", e);
        }
        if (!snapshots.containsKey(snapshot.id)) {
            delete(snapshot); // the transfer ended during the copy
        }
    }

    static int crcOf(Path file) throws IOException {
        CRC32C crc = new CRC32C();
        byte[] buffer = new byte[1 << 16];
        try (InputStream in = Files.newInputStream(file)) {
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                crc.update(buffer, 0, n);
            }
        }
        return (int) crc.getValue();
    }

    private void read(long from, byte[] request, PeerReply reply) {
        respondWithRange(from, request, reply, SnapshotMessages.CHUNK_BYTES_MAX, this::chunk);
    }

    private byte[] chunk(SnapshotBytes content, long offset, long end) throws IOException {
        int bytes = SnapshotMessages.chunkResponseBytes((int) (end - offset));
        if (chunkResponse.length != bytes) {
            chunkResponse = new byte[bytes];
        }
        SnapshotMessages.writeChunk(chunkResponse, content, offset);
        return chunkResponse;
    }

    private void hashes(long from, byte[] request, PeerReply reply) {
        respondWithRange(
                from,
                request,
                reply,
                SnapshotMessages.HASHED_BYTES_MAX,
                (content, offset, end) -> PeerResponse.done(BlockHashes.of(content, offset, end)));
    }

    /** Computes the response for a byte range of a snapshot. */
    private interface RangeReader {
        byte[] read(SnapshotBytes content, long offset, long end) throws IOException;
    }

    private void respondWithRange(long from, byte[] request, PeerReply reply, int bytesMax, RangeReader part) {
        if (request.length != 20) {
            reply.fail("malformed request to read a snapshot");
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(request);
        long snapshotId = in.getLong();
        long offset = in.getLong();
        int wanted = Math.min(in.getInt(), bytesMax);
        OfferedSnapshot snapshot = snapshots.get(snapshotId);
        long length = snapshot == null || snapshot.opened == null ? 0 : snapshot.opened.length();
        if (snapshot == null || offset < 0 || offset >= length || wanted < 1) {
            reply.send(PeerResponse.failed(new ReplicationException(
                    Kind.NOT_LEADER, "snapshot " + snapshotId + " is unavailable or has no data at offset " + offset)));
            return;
        }
        snapshot.users.add(from);
        snapshot.usedNanos = System.nanoTime();
        try {
            reply.send(part.read(snapshot, offset, Math.min(length, offset + wanted)));
        } catch (IOException e) {
            failures.log("cannot read the snapshot that is being sent", e);
            delete(snapshot);
            reply.fail("cannot read the snapshot file");
        }
    }

    private void done(long from, byte[] request, PeerReply reply) {
        if (request.length == Long.BYTES) {
            OfferedSnapshot snapshot = snapshots.get(ByteBuffer.wrap(request).getLong());
            if (snapshot != null && snapshot.users.remove(from) && snapshot.users.isEmpty()) {
                delete(snapshot);
            }
        }
        reply.send(PeerResponse.done(new byte[0]));
    }

    private void deleteUnused() {
        long now = System.nanoTime();
        for (OfferedSnapshot snapshot : List.copyOf(snapshots.values())) {
            if (snapshot.opened != null && now - snapshot.usedNanos > UNUSED_NANOS_MAX) {
                delete(snapshot);
            }
        }
    }

    private void delete(OfferedSnapshot snapshot) {
        snapshots.remove(snapshot.id);
        chunkResponse = new byte[0];
        try {
            snapshot.delete();
        } catch (IOException e) {
            failures.log("cannot delete " + snapshot.file, e);
        }
    }
}
