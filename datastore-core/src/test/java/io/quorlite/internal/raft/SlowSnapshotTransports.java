package io.quorlite.internal.raft;

import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.snapshot.SnapshotMessages;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.Admission;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates transports that delay each snapshot chunk and count the requested bytes. */
final class SlowSnapshotTransports implements RaftEnvironment.Transports {
    final AtomicInteger requestedBytes = new AtomicInteger();
    private final Executor later;

    SlowSnapshotTransports(long chunkMillis) {
        this.later = CompletableFuture.delayedExecutor(chunkMillis, TimeUnit.MILLISECONDS);
    }

    RaftEnvironment ports() {
        return new RaftEnvironment(Disk.local(), this, RaftEnvironment.REAL.timers());
    }

    @Override
    public PeerTransport create(PeerTransportConfig config, AddressBook book, Admission admission) {
        return new PeerTransport(config, book, admission) {
            @Override
            public CompletableFuture<byte[]> call(long memberId, int kind, byte[] payload, Duration timeout) {
                if (kind != SnapshotMessages.READ) {
                    return super.call(memberId, kind, payload, timeout);
                }
                requestedBytes.addAndGet(ByteBuffer.wrap(payload).getInt(payload.length - Integer.BYTES));
                return CompletableFuture.supplyAsync(() -> super.call(memberId, kind, payload, timeout), later)
                        .thenCompose(answer -> answer);
            }
        };
    }
}
