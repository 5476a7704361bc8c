package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.PeerReply;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.DatabaseCopy;
import io.quorlite.replication.Replica;
import io.quorlite.replication.ReplicationException;
import io.quorlite.replication.ReplicationException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Creates database snapshots for members that lag too far to catch up from the log, and serves them in chunks. Members
 * share an existing snapshot. It is deleted when all of them are done, or after a minute without reads.
 *
 * <p>All state is confined to the single thread {@code owner}. Snapshots are created on {@code maker}.
 */
public final class SnapshotSender {
    private static final long UNUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** The backoff after creating a snapshot failed, which usually means that the disk is full. */
    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final class Snapshot {
        final long id;
        final Path file;
        final Set<Long> users = new HashSet<>();
        boolean ready;
        long appliedIndex;
        long length;
        int crc;
        byte[] members = new byte[0];
        long usedNanos = System.nanoTime();

        Snapshot(long id, Path file) {
            this.id = id;
            this.file = file;
        }

        byte[] opened() {
            return new SnapshotMessages.Opened(id, length, crc, appliedIndex, members).encode();
        }
    }

    private final Replica replica;
    private final MemberRegistry registry;
    private final Path staging;
    private final ScheduledExecutorService owner;
    private final ScheduledExecutorService maker;
    private final FatalFailures failures;
    private final TreeMap<Long, Snapshot> snapshots = new TreeMap<>();
    private @Nullable String lastFailure;
    private long failedNanos;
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
        transport.handle(SnapshotMessages.OPEN, this::open, owner);
        transport.handle(SnapshotMessages.READ, this::read, owner);
        transport.handle(SnapshotMessages.DONE, this::done, owner);
        transport.handle(SnapshotMessages.HASHES, this::hashes, owner);
        owner.scheduleWithFixedDelay(this::deleteUnused, 10, 10, TimeUnit.SECONDS);
    }

    private void open(long from, byte[] request, PeerReply reply) {
        if (request.length != Long.BYTES) {
            reply.fail("malformed request to open a snapshot");
            return;
        }
        long leastIndex = ByteBuffer.wrap(request).getLong();
        String failure = lastFailure;
        if (failure != null && System.nanoTime() - failedNanos < FAILURE_NANOS) {
            reply.send(PeerResponse.failed(new ReplicationException(Kind.OVERLOADED, failure)));
            return;
        }
        Snapshot snapshot = suitableSnapshot(leastIndex);
        releaseOtherSnapshots(from, snapshot);
        snapshot.users.add(from);
        snapshot.usedNanos = System.nanoTime();
        reply.send(PeerResponse.done(snapshot.ready ? snapshot.opened() : new byte[0]));
    }

    /**
     * Unregisters {@code member} as a reader of all snapshots except {@code snapshot}, and deletes those that become
     * unused. A member downloads one snapshot at a time.
     */
    private void releaseOtherSnapshots(long member, Snapshot snapshot) {
        for (Snapshot other : List.copyOf(snapshots.values())) {
            if (other != snapshot && other.users.remove(member) && other.users.isEmpty() && other.ready) {
                delete(other);
            }
        }
    }

    private Snapshot suitableSnapshot(long leastIndex) {
        for (Snapshot snapshot : snapshots.values()) {
            // A snapshot that is still being created will reach the requested index, because the database is never
            // behind the index that an InstallSnapshot request names.
            if (!snapshot.ready || snapshot.appliedIndex >= leastIndex) {
                return snapshot;
            }
        }
        Snapshot made = new Snapshot(nextId, staging.resolve("copy-" + Long.toHexString(nextId)));
        nextId++;
        snapshots.put(made.id, made);
        maker.execute(() -> make(made));
        return made;
    }

    private void make(Snapshot snapshot) {
        try {
            DatabaseCopy info = replica.copyTo(snapshot.file);
            long length = Files.size(snapshot.file);
            int crc = crcOf(snapshot.file);
            // The member list is at least as new as the snapshot, because entries are applied to it before the
            // database.
            byte[] members = registry.encoded();
            owner.execute(() -> {
                lastFailure = null;
                snapshot.members = members;
                snapshot.appliedIndex = info.appliedIndex();
                snapshot.length = length;
                snapshot.crc = crc;
                snapshot.usedNanos = System.nanoTime();
                snapshot.ready = true;
            });
        } catch (IOException | RuntimeException e) {
            failures.log("cannot create a snapshot of the database", e);
            owner.execute(() -> {
                lastFailure = "cannot create a snapshot of the database: " + e.getMessage();
                failedNanos = System.nanoTime();
                delete(snapshot);
            });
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
        respondWithRange(from, request, reply, SnapshotMessages.CHUNK_BYTES_MAX, (channel, offset, end) -> {
            return SnapshotMessages.chunk(BlockHashes.read(channel, offset, (int) (end - offset)));
        });
    }

    private void hashes(long from, byte[] request, PeerReply reply) {
        respondWithRange(from, request, reply, SnapshotMessages.HASHED_BYTES_MAX, BlockHashes::of);
    }

    /** Computes the response for a byte range of a snapshot. */
    private interface RangeReader {
        byte[] read(FileChannel channel, long offset, long end) throws IOException;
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
        Snapshot snapshot = snapshots.get(snapshotId);
        if (snapshot == null || !snapshot.ready || offset < 0 || offset >= snapshot.length || wanted < 1) {
            reply.send(PeerResponse.failed(new ReplicationException(
                    Kind.NOT_LEADER, "snapshot " + snapshotId + " is unavailable or has no data at offset " + offset)));
            return;
        }
        snapshot.users.add(from);
        snapshot.usedNanos = System.nanoTime();
        try (FileChannel channel = FileChannel.open(snapshot.file, StandardOpenOption.READ)) {
            reply.send(PeerResponse.done(part.read(channel, offset, Math.min(snapshot.length, offset + wanted))));
        } catch (IOException e) {
            failures.log("cannot read " + snapshot.file, e);
            delete(snapshot);
            reply.fail("cannot read the snapshot file");
        }
    }

    private void done(long from, byte[] request, PeerReply reply) {
        if (request.length == Long.BYTES) {
            Snapshot snapshot = snapshots.get(ByteBuffer.wrap(request).getLong());
            if (snapshot != null && snapshot.users.remove(from) && snapshot.users.isEmpty()) {
                delete(snapshot);
            }
        }
        reply.send(PeerResponse.done(new byte[0]));
    }

    private void deleteUnused() {
        long now = System.nanoTime();
        for (Iterator<Snapshot> all = snapshots.values().iterator(); all.hasNext(); ) {
            Snapshot snapshot = all.next();
            if (snapshot.ready && now - snapshot.usedNanos > UNUSED_NANOS_MAX) {
                all.remove();
                deleteFile(snapshot);
            }
        }
    }

    private void delete(Snapshot snapshot) {
        snapshots.remove(snapshot.id);
        deleteFile(snapshot);
    }

    private void deleteFile(Snapshot snapshot) {
        try {
            Files.deleteIfExists(snapshot.file);
        } catch (IOException e) {
            failures.log("cannot delete " + snapshot.file, e);
        }
    }
}
