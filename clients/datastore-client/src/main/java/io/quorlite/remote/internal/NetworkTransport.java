package io.quorlite.remote.internal;

import io.quorlite.jdbc.session.internal.Frames;
import io.quorlite.jdbc.session.internal.SessionStream;
import io.quorlite.jdbc.session.internal.remote.SqlTransport;
import io.quorlite.jdbc.session.internal.remote.SqlTransportException;
import io.quorlite.remote.internal.wire.FrameConnection;
import io.quorlite.remote.internal.wire.GrpcStatus;
import io.quorlite.remote.internal.wire.ResponseListener;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The client's transport for one remote SQL session: one call on a dedicated connection. Thread-safe. */
final class NetworkTransport implements SqlTransport, ResponseListener {
    /**
     * The interval at which the client polls for the result of a slow statement. Polling also keeps the connection from
     * appearing idle.
     */
    private static final int WAIT_MILLIS = 20_000;

    /** The size of the parts of a large request. */
    private static final int PART_BYTES = Frames.CLIENT_BYTES_MAX - Integer.BYTES;

    private final String address;
    private final FrameConnection connection;
    private final CompletableFuture<GrpcStatus> begun = new CompletableFuture<>();
    private final Map<Integer, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();
    private final AtomicInteger lastRequestNumber = new AtomicInteger();
    private final AtomicReference<@Nullable String> closeReason = new AtomicReference<>();
    private volatile Map<String, String> responseHeaders = Map.of();

    /**
     * Creates the transport without starting its stream.
     *
     * @param connection closed when the stream closes
     */
    NetworkTransport(String address, FrameConnection connection) {
        this.address = address;
        this.connection = connection;
    }

    /** Starts the session's stream. Returns {@code OK} if the server accepts the stream, or else its error. */
    GrpcStatus begin(Map<String, String> headers, long timeoutNanos) throws InterruptedException, TimeoutException {
        connection.start(SessionStream.METHOD, headers, this);
        connection.await(begun, timeoutNanos);
        return begun.join();
    }

    /** Returns whether the member reported that it is the leader. The report may be out of date. */
    boolean isLeader() {
        return "true".equals(responseHeaders.get(SessionStream.IS_LEADER));
    }

    /** Returns whether the member reported that it is not the leader. */
    boolean isFollower() {
        return responseHeaders.containsKey(SessionStream.IS_LEADER) && !isLeader();
    }

    @Override
    public void onHeaders(Map<String, String> headers) {
        responseHeaders = headers;
        begun.complete(new GrpcStatus(GrpcStatus.Code.OK, ""));
    }

    @Override
    public void onMessage(byte[] frame) {
        CompletableFuture<byte[]> reply = pending.remove(ByteBuffer.wrap(frame).getInt());
        if (reply != null) {
            reply.complete(Arrays.copyOfRange(frame, Integer.BYTES, frame.length));
        }
    }

    @Override
    public void onClose(GrpcStatus status) {
        String reason = "the connection to " + address + " was closed: " + status.text();
        closeReason.compareAndSet(null, reason);
        begun.complete(
                status.code() == GrpcStatus.Code.OK
                        ? new GrpcStatus(GrpcStatus.Code.UNAVAILABLE, "the server ended the stream")
                        : status);
        SqlTransportException lost = isDeliberate(status)
                ? SqlTransportException.ofDeliberateClose(reason)
                : new SqlTransportException(true, reason);
        pending.values().forEach(reply -> reply.completeExceptionally(lost));
        connection.close();
    }

    /** Returns whether a working member has sent the status. */
    private static boolean isDeliberate(GrpcStatus status) {
        return switch (status.code()) {
            case UNAUTHENTICATED, PERMISSION_DENIED, RESOURCE_EXHAUSTED -> true;
            default ->
                status.description().equals(SessionStream.STOPPING)
                        || status.description().equals(SessionStream.MEMORY_LIMIT);
        };
    }

    @Override
    public CompletableFuture<byte[]> send(byte[] message) {
        // If the connection closed while it was idle, send nothing, so that the caller learns that the server certainly
        // did not receive the message.
        if (!isClosed()) {
            int number = lastRequestNumber.incrementAndGet() & ~SessionStream.MORE;
            byte[] frames = frames(number, message);
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            pending.put(number, reply);
            if (connection.send(frames)) {
                return reply;
            }
            pending.remove(number);
        }
        return CompletableFuture.failedFuture(new SqlTransportException(false, String.valueOf(closeReason.get())));
    }

    private static byte[] frames(int number, byte[] message) {
        int parts = Math.max(1, (message.length + PART_BYTES - 1) / PART_BYTES);
        ByteBuffer frames = ByteBuffer.allocate(message.length + parts * (Frames.HEADER_BYTES + Integer.BYTES));
        for (int part = 0; part < parts; part++) {
            int from = part * PART_BYTES;
            int length = Math.min(PART_BYTES, message.length - from);
            Frames.header(frames, Frames.MESSAGE, Integer.BYTES + length)
                    .putInt(part < parts - 1 ? number | SessionStream.MORE : number)
                    .put(message, from, length);
        }
        return frames.array();
    }

    @Override
    public byte[] await(CompletableFuture<byte[]> reply, long timeoutNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        connection.await(reply, timeoutNanos);
        return reply.get();
    }

    @Override
    public int retryMillis() {
        return 0;
    }

    @Override
    public int waitMillis() {
        return WAIT_MILLIS;
    }

    @Override
    public int messageBytesMax() {
        return SessionStream.MESSAGE_BYTES_MAX;
    }

    @Override
    public boolean isClosed() {
        connection.poll();
        return closeReason.get() != null;
    }

    /** Ends the stream and closes the connection, without waiting for the server. The server then ends the session. */
    @Override
    public void close() {
        closeReason.compareAndSet(null, "the session is closed");
        connection.halfClose();
        connection.close();
    }
}
