package io.quorlite.internal.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@RealTime
@JdkSensitive
class PeerBuffersTest {
    private static final int CHUNKS = 3;
    private static final long SHARE = (long) CHUNKS * PeerBuffers.CHUNK_BYTES;

    /** Allocations within the share must need no further direct memory, because other users may have exhausted it. */
    @Test
    void servesAllocationsFromReservedShare() {
        try (PeerBuffers buffers = new PeerBuffers(SHARE)) {
            assertThat(buffers.usedBytes()).isEqualTo(SHARE);

            for (int round = 0; round < 3; round++) {
                List<ByteBuf> inUse = new ArrayList<>();
                for (int i = 0; i < 2 * CHUNKS; i++) {
                    inUse.add(buffers.allocator().ioBuffer(PeerBuffers.CHUNK_BYTES / 4 + i));
                }
                assertThat(inUse).allMatch(ByteBuf::isDirect);
                assertThat(buffers.usedBytes()).isEqualTo(SHARE);
                inUse.forEach(ByteBuf::release);
                assertThat(buffers.usedBytes()).isEqualTo(SHARE);
            }

            buffers.close();
            assertThat(buffers.usedBytes()).isLessThanOrEqualTo(PeerBuffers.CHUNK_BYTES); // Netty keeps the first chunk
        }
    }

    /** An application that repeatedly opens and closes stores must not run out of direct memory. */
    @Test
    void closedTransportsDoNotLeakDirectMemory() throws Exception {
        openAndClose();
        long before = PlatformDependent.usedDirectMemory();

        for (int round = 0; round < 10; round++) {
            openAndClose();
        }

        assertThat(PlatformDependent.usedDirectMemory()).isLessThan(before + 5L * PeerBuffers.CHUNK_BYTES);
    }

    private static void openAndClose() throws Exception {
        try (TransportCluster cluster = new TransportCluster()) {
            cluster.start(2);
            TransportCluster.connect(cluster.start(1), 2);
        }
    }

    @Test
    void peerConnectionsUseReservedAllocator() throws Exception {
        try (TransportCluster cluster = new TransportCluster()) {
            PeerTransport two = cluster.start(2);
            PeerTransport one = cluster.start(1);
            long before = allocations(one);
            long accepted = allocations(two);

            TransportCluster.connect(one, 2);

            assertThat(allocations(one)).isGreaterThan(before);
            assertThat(allocations(two)).isGreaterThan(accepted);
        }
    }

    private static long allocations(PeerTransport transport) {
        PooledByteBufAllocator allocator =
                (PooledByteBufAllocator) transport.buffers().allocator();
        return allocator.metric().directArenas().get(0).numAllocations();
    }
}
