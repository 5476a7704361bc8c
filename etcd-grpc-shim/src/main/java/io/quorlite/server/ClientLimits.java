package io.quorlite.server;

import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.quorlite.common.internal.HeapBudget;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.server.internal.metrics.Descriptors;

/**
 * The resource limits that all clients of a {@code GrpcServer} share, so that clients cannot use up the memory and file
 * descriptors that the store needs. The defaults are derived from the process's heap, direct memory and file descriptor
 * limit; see {@code docs/reference/limits.md}. All values must be positive.
 *
 * @param connectionsMax the limit of open connections, of which up to 256 each are reserved for TCP and for Unix
 *     sockets; further connections wait in the kernel's backlog
 * @param streamsMax the limit of open streams, such as watches and keep-alives; further streams are rejected
 * @param answerBytesMax the memory in bytes for responses that clients have not read yet and for range responses that
 *     are being encoded; above this limit, new range requests wait, and clients that have stopped reading are
 *     disconnected
 * @param watchBytesMax the memory in bytes for queued watch events; when it runs low, the streams of clients that have
 *     stopped reading are closed, and those clients resume where they stopped
 */
public record ClientLimits(int connectionsMax, int streamsMax, long answerBytesMax, long watchBytesMax) {
    /**
     * The file descriptors that client connections may not use. They are reserved for files that the store opens later,
     * peer connections and the admin port. etcd also reserves 150.
     */
    static final int STORE_DESCRIPTORS = 150;

    /** The file descriptors that are left for the event loops of JDBC connections, once other clients have enough. */
    private static final int LOOP_DESCRIPTORS = 512;

    private static final int CONNECTIONS_BEFORE_LOOPS = 4_096;

    /** The lowest connection limit, so that a process with almost no file descriptors is still reachable. */
    static final int CONNECTIONS_MIN = 16;

    /** The heap budget per connection. An idle connection uses 5 KiB, and several times that with TLS. */
    static final int CONNECTION_BYTES = 32 << 10;

    /** The heap budget per stream. An idle stream with one watch uses 1.5 KiB, plus the data it has just sent. */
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

    /**
     * Returns the default limits for this process's current resources. Call it after the store has opened its files.
     */
    public static ClientLimits ofThisProcess() {
        return of(HeapBudget.bytes(), PlatformDependent.maxDirectMemory(), Descriptors.ofThisProcess());
    }

    /**
     * Computes the default client limits. Connections get a quarter of the heap, and streams and watch events an eighth
     * each. Responses get half of {@code HeapLimits.usableBytes()} or half of direct memory, whichever is smaller.
     */
    static ClientLimits of(long heapBytes, long directBytes, Descriptors descriptors) {
        long forClients = descriptors.max() - descriptors.open() - STORE_DESCRIPTORS;
        forClients -= Math.min(LOOP_DESCRIPTORS, Math.max(0, forClients - CONNECTIONS_BEFORE_LOOPS));
        long connections = Math.min(forClients, heapBytes / 4 / CONNECTION_BYTES);
        long streams = heapBytes / 8 / STREAM_BYTES;
        return new ClientLimits(
                (int) Math.min(Integer.MAX_VALUE, Math.max(CONNECTIONS_MIN, connections)),
                (int) Math.min(Integer.MAX_VALUE, Math.max(STREAMS_MIN, streams)),
                Math.max(1, Math.min(new HeapLimits(heapBytes).usableBytes(), directBytes) / 2),
                Math.max(1, heapBytes / 8));
    }
}
