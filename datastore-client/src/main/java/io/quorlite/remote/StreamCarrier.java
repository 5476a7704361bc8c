package io.quorlite.remote;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.quorlite.jdbc.remote.Carrier;
import io.quorlite.jdbc.remote.CarrierException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The transport of one session: a gRPC stream on its own connection. Thread-safe. */
final class StreamCarrier extends ClientCall.Listener<Frame> implements Carrier {
    /**
     * The interval at which the client polls for the result of a slow statement. Polling also keeps the connection from
     * appearing idle.
     */
    private static final int WAIT_MILLIS = 20_000;

    /** The size of the parts of a split message, which every server accepts. */
    private static final int PART_BYTES = 1 << 20;

    private final String address;
    private final Connection connection;
    private final ClientCall<Frame, Frame> call;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final Map<Integer, CompletableFuture<byte[]>> waiting = new HashMap<>(); // also guards the fields below
    private int last;
    private @Nullable String over;

    /**
     * Creates the transport without starting its stream.
     *
     * @param connection closed when the stream closes
     */
    StreamCarrier(String address, Connection connection) {
        this.address = address;
        this.connection = connection;
        this.call = connection.channel().newCall(Frame.CONVERSE, CallOptions.DEFAULT);
    }

    /**
     * Starts the stream. The future completes when the server accepts the client, or fails with a
     * {@link StatusException}.
     */
    CompletableFuture<Void> begin(Metadata headers) {
        call.start(this, headers);
        call.request(1);
        return begun;
    }

    @Override
    public void onHeaders(Metadata headers) {
        begun.complete(null);
    }

    @Override
    public void onMessage(Frame reply) {
        CompletableFuture<byte[]> asked;
        synchronized (waiting) {
            asked = waiting.remove(reply.number());
        }
        call.request(1);
        if (asked != null) {
            asked.complete(reply.message());
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        String why = "the connection to " + address + " was closed: " + Refusals.words(status);
        List<CompletableFuture<byte[]>> lost;
        synchronized (waiting) {
            over = why;
            lost = List.copyOf(waiting.values());
            waiting.clear();
        }
        begun.completeExceptionally(new StatusException(status));
        lost.forEach(asked -> asked.completeExceptionally(new CarrierException(true, why)));
        connection.close();
    }

    @Override
    public CompletableFuture<byte[]> ask(byte[] message) {
        synchronized (waiting) {
            if (over != null) {
                return CompletableFuture.failedFuture(new CarrierException(false, over));
            }
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            last = last + 1 & Integer.MAX_VALUE;
            waiting.put(last, reply);
            int from = 0;
            for (; message.length - from > PART_BYTES; from += PART_BYTES) {
                call.sendMessage(new Frame(last, true, Arrays.copyOfRange(message, from, from + PART_BYTES)));
            }
            call.sendMessage(
                    new Frame(last, false, from == 0 ? message : Arrays.copyOfRange(message, from, message.length)));
            return reply;
        }
    }

    @Override
    public int patienceMillis() {
        return 0;
    }

    @Override
    public int waitMillis() {
        return WAIT_MILLIS;
    }

    @Override
    public int messageBytesMax() {
        return Frame.MESSAGE_BYTES_MAX;
    }

    @Override
    public boolean isClosed() {
        synchronized (waiting) {
            return over != null;
        }
    }

    /** Cancels a stream that the server has not accepted. */
    void cancel() {
        call.cancel("the server did not accept the session", null);
    }

    /** Half-closes the stream. The connection is closed after the server has closed its side. */
    @Override
    public void close() {
        synchronized (waiting) {
            if (over == null) {
                over = "the session is closed";
                call.halfClose();
            }
        }
    }
}
