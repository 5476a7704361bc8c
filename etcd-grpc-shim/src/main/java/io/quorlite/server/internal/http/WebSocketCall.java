package io.quorlite.server.internal.http;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.util.ByteProcessor;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Connects the incoming side of a WebSocket to its one {@link HttpCall}. Each message holds requests in the method's
 * encoding. Reading pauses while the service has not taken the earlier requests, and the connection closes with the
 * call. Confined to the connection's event loop.
 */
final class WebSocketCall implements WebSocketSession.Receiver {
    private static final ByteProcessor SKIP_WHITESPACE = octet -> octet >= 0 && octet <= ' ';

    private final WebSocketSession socket;
    private final HttpCall call;
    private final Consumer<Runnable> starter;
    private final Function<ByteBuf, List<byte[]>> parser;
    private final ResponseMemoryLimiter memory;

    /** The size of the requests that the service has not taken yet, which counts against the memory limit. */
    private long undeliveredBytes;

    /**
     * Creates the receiver for a call that has not started.
     *
     * @param starter starts the call, given the callback for its end
     * @param parser converts a message to encoded requests; throws {@code StatusRuntimeException} if the message is
     *     invalid, and {@code DatastoreException} if memory is exhausted
     */
    WebSocketCall(
            WebSocketSession socket,
            HttpCall call,
            Consumer<Runnable> starter,
            Function<ByteBuf, List<byte[]>> parser,
            ResponseMemoryLimiter memory) {
        this.socket = socket;
        this.call = call;
        this.starter = starter;
        this.parser = parser;
        this.memory = memory;
    }

    @Override
    public void start() {
        call.expectRequests(this::resumeReading);
        starter.accept(() -> {
            resumeReading();
            socket.awaitClose();
        });
    }

    @Override
    public void receive(byte[] bytes) {
        ByteBuf message = Unpooled.wrappedBuffer(bytes);
        if (!call.acceptsRequests() || message.forEachByte(SKIP_WHITESPACE) < 0) {
            return;
        }
        List<byte[]> requests;
        try {
            requests = parser.apply(message);
        } catch (StatusRuntimeException invalid) {
            call.abandon(invalid.getStatus());
            return;
        } catch (DatastoreException full) {
            call.abandon(Status.UNAVAILABLE.withDescription(full.getMessage()));
            return;
        }
        long size = requests.stream().mapToLong(request -> request.length).sum();
        undeliveredBytes += size;
        memory.count(size);
        socket.setReading(false);
        call.receive(requests);
    }

    private void resumeReading() {
        memory.count(-undeliveredBytes);
        undeliveredBytes = 0;
        socket.setReading(true);
    }

    @Override
    public void outOfMemory() {
        call.abandon(Status.UNAVAILABLE.withDescription(ResponseMemoryLimiter.REJECTION_MESSAGE));
    }

    @Override
    public void disconnected() {
        call.cancel();
    }
}
