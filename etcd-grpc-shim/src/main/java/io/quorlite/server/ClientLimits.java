package io.quorlite.server;

import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.quorlite.datastore.HeapLimits;

/**
 * What all clients of a {@link GrpcServer} together may take of the process, so that the store always has what it
 * needs. The defaults follow from the heap, the memory outside of it and the descriptors that the process may have;
 * {@code docs/limits.md} lists them with all others.
 *
 * @param connectionsMax connections that are served at once, where there are Unix sockets beside TCP half of them each;
 *     more wait in the system's queue until others end
 * @param streamsMax open watches' and keep-alives' streams; more are refused
 * @param answerBytesMax answers that clients have yet to read, and lists in the making; beyond them new lists are
 *     refused, and the slowest clients lose their connections
 * @param watchBytesMax events that wait for their watches' clients; beyond them streams that took nothing end, and
 *     resume where they were
 */
public record ClientLimits(int connectionsMax, int streamsMax, long answerBytesMax, long watchBytesMax) {
    /**
     * Descriptors that are the store's: files it opens later, connections of its peers, the admin port's. etcd keeps
     * 150.
     */
    static final int STORE_DESCRIPTORS = 150;

    /** Even where a process has next to no descriptors, somebody must be able to ask it. */
    static final int CONNECTIONS_MIN = 16;

    /** More than an idle connection takes of the heap: 5 KiB, and some times that with TLS. */
    static final int CONNECTION_BYTES = 32 << 10;

    /** More than an idle stream with a watch takes: 1.5 KiB, and what it has just sent. */
    static final int STREAM_BYTES = 4 << 10;

    private static final int STREAMS_MIN = 1_000;

    public ClientLimits {
        requirePositive("connectionsMax", connectionsMax);
        requirePositive("streamsMax", streamsMax);
        requirePositive("answerBytesMax", answerBytesMax);
        requirePositive("watchBytesMax", watchBytesMax);
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive: " + value);
        }
    }

    /** What suits this process as it stands; asked for when a server starts, when the store has its files open. */
    public static ClientLimits ofThisProcess() {
        return of(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory(), Descriptors.ofThisProcess());
    }

    /**
     * A quarter of the heap for connections, an eighth each for streams and their events; for answers half of the usable heap or of direct memory.
     */
    static ClientLimits of(long heapBytes, long directBytes, Descriptors descriptors) {
        long forClients = descriptors.max() - descriptors.open() - STORE_DESCRIPTORS;
        long connections = Math.min(forClients, heapBytes / 4 / CONNECTION_BYTES);
        long streams = heapBytes / 8 / STREAM_BYTES;
        return new ClientLimits(
                (int) Math.min(Integer.MAX_VALUE, Math.max(CONNECTIONS_MIN, connections)),
                (int) Math.min(Integer.MAX_VALUE, Math.max(STREAMS_MIN, streams)),
                Math.max(1, Math.min(new HeapLimits(heapBytes).usableBytes(), directBytes) / 2),
                Math.max(1, heapBytes / 8));
    }
}
