package io.quorlite.server.internal.http;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.quorlite.internal.support.Loggers;
import io.quorlite.server.internal.flow.ClientConnection;
import io.quorlite.server.internal.flow.ResponseMeter;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Adapts an HTTP/1.1 request, a WebSocket or a call of the JDBC driver to a gRPC {@code ServerCall}, so that services
 * treat it like a call over HTTP/2, including flow control and cancellation. Responses are converted to the request's
 * encoding, such as JSON. The {@code ServerCall} methods may be called from any thread; all others are confined to the
 * connection's event loop.
 */
final class HttpCall extends ServerCall<InputStream, InputStream> {
    private static final Logger LOG = Loggers.getLogger(HttpCall.class);

    /** The unsent bytes at which {@link #isReady} becomes false. gRPC uses the same threshold. */
    private static final int UNSENT_BYTES_MAX = 32 << 10;

    private final MethodDescriptor<InputStream, InputStream> method;
    private final ResponseEncoding encoding;
    private final CallOutput response;
    private final Channel channel;
    private final Attributes attributes;
    private final ClientConnection connection;
    private final ServerStreamTracer tracer;
    private Runnable onEnd = () -> {};
    private final Queue<byte[]> requests;
    private final AtomicLong unsentBytes = new AtomicLong();
    private volatile boolean cancelled;

    private ServerCall.@Nullable Listener<InputStream> listener;
    private int requested;
    private int received;
    /** Whether the client may send further requests, which HTTP/1.1 does not allow. */
    private boolean expectsRequests;

    private Runnable onRequestsDelivered = () -> {};
    private boolean halfClosed;
    private boolean delivering;
    /** Whether the service has closed the call or the client has disconnected. */
    private boolean closed;

    private boolean ended;
    private boolean begun;
    private int sent;
    /**
     * The JSON size minus the protobuf size of the unsent responses, in bytes. {@link ResponseMeter} counts only the
     * protobuf size against the memory limit, so this class adds the difference to the connection's unread bytes.
     */
    private long uncounted;

    private @Nullable BodyBuffers unaryResponse; // the response of a unary method

    /**
     * Creates the gRPC call for one HTTP/1.1 request.
     *
     * @param attributes the gRPC attributes of the call, which must include {@code connection}
     */
    HttpCall(
            MethodDescriptor<InputStream, InputStream> method,
            ResponseEncoding encoding,
            List<byte[]> requests,
            CallOutput response,
            Channel channel,
            Attributes attributes,
            ClientConnection connection,
            ServerStreamTracer tracer) {
        this.method = method;
        this.encoding = encoding;
        this.requests = new ArrayDeque<>(requests);
        this.response = response;
        this.channel = channel;
        this.attributes = attributes;
        this.connection = connection;
        this.tracer = tracer;
    }

    /**
     * Sets the callback that runs after the response has been sent or the call was aborted. Must be called before
     * {@link #start}.
     */
    void onEnd(Runnable onEnd) {
        this.onEnd = onEnd;
    }

    /**
     * Keeps the call open for requests that arrive through {@link #receive}. Must be called before {@link #start}.
     *
     * @param onRequestsDelivered runs whenever the service has taken all requests received so far
     */
    void expectRequests(Runnable onRequestsDelivered) {
        this.expectsRequests = true;
        this.onRequestsDelivered = onRequestsDelivered;
    }

    /** Returns whether {@link #receive} may be called. A method with a single request accepts only the first. */
    boolean acceptsRequests() {
        return expectsRequests && !closed;
    }

    /** Passes further requests to the service as soon as it asks for them. */
    void receive(List<byte[]> more) {
        expectsRequests = !method.getType().clientSendsOneMessage();
        more.forEach(this::trace);
        requests.addAll(more);
        deliver();
    }

    /** Ends the client's side of the call, after the requests that it has sent. */
    void endRequests() {
        expectsRequests = false;
        deliver();
    }

    boolean hasUndeliveredRequests() {
        return !requests.isEmpty();
    }

    private void trace(byte[] request) {
        tracer.inboundMessage(received++);
        tracer.inboundUncompressedSize(request.length);
    }

    void start(ServerCallHandler<InputStream, InputStream> service, Metadata headers) {
        requests.forEach(this::trace);
        listener = service.startCall(this, headers);
        invokeListener(listener::onReady);
        deliver();
    }

    /** Cancels the call because the client has disconnected. */
    void cancel() {
        closed = true;
        cancelled = true;
        end(Status.CANCELLED);
    }

    void expire() {
        abandon(Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded"));
    }

    /**
     * Aborts the call from outside the gRPC service, for example at its deadline: sends the error to the client, and
     * the service sees the call as cancelled.
     */
    void abandon(Status status) {
        if (!closed) {
            closed = true;
            cancelled = true;
            sendError(status);
        }
    }

    // ServerCall methods, called by the service

    @Override
    public void request(int count) {
        channel.eventLoop().execute(() -> {
            requested += count;
            deliver();
        });
    }

    @Override
    public void sendHeaders(Metadata headers) {
        channel.eventLoop().execute(() -> {
            if (!closed) {
                response.headers(headers);
            }
        });
    }

    @Override
    public void sendMessage(InputStream message) {
        BodyBuffers parts = new BodyBuffers(channel.alloc());
        long extraBytes;
        try {
            int size = message.available();
            encoding.writeResponse(message, parts);
            extraBytes = Math.max(0, parts.bytes() - size);
            tracer.outboundMessage(sent++);
            tracer.outboundUncompressedSize(size);
        } catch (Throwable failure) { // Netty throws an Error if it is out of memory
            parts.release();
            LOG.warn("cannot encode the response of {}", method.getFullMethodName(), failure);
            channel.eventLoop().execute(() -> abandon(encodingFailure(failure)));
            return;
        }
        unsentBytes.addAndGet(parts.bytes());
        channel.eventLoop().execute(() -> send(parts, extraBytes));
    }

    private static Status encodingFailure(Throwable failure) {
        Status status = failure instanceof OutOfMemoryError ? Status.RESOURCE_EXHAUSTED : Status.INTERNAL;
        return status.withDescription("the server could not encode the response; the request may have been applied");
    }

    @Override
    public void close(Status status, Metadata trailers) {
        channel.eventLoop().execute(() -> {
            if (!closed) {
                closed = true;
                finish(status);
            }
        });
    }

    @Override
    public boolean isReady() {
        return !cancelled && unsentBytes.get() < UNSENT_BYTES_MAX;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
        return method;
    }

    // Methods that run on the event loop

    private void deliver() {
        ServerCall.Listener<InputStream> service = listener;
        if (service == null || delivering) {
            return; // the enclosing deliver() call, or start(), delivers the requested messages
        }
        delivering = true;
        while (!closed && requested > 0 && !requests.isEmpty()) {
            requested--;
            InputStream request = new ByteArrayInputStream(requests.remove());
            invokeListener(() -> service.onMessage(request));
        }
        if (!closed && !halfClosed && !expectsRequests && requests.isEmpty()) {
            halfClosed = true;
            invokeListener(service::onHalfClose);
        }
        delivering = false;
        if (requests.isEmpty()) {
            onRequestsDelivered.run();
        }
    }

    private void invokeListener(Runnable event) {
        try {
            event.run();
        } catch (RuntimeException broken) {
            LOG.warn("the handler of {} failed", method.getFullMethodName(), broken);
            close(Status.UNKNOWN, new Metadata());
        }
    }

    private void send(BodyBuffers parts, long extraBytes) {
        if (closed) {
            parts.release();
            return;
        }
        uncounted += extraBytes;
        connection.sent(extraBytes);
        if (method.getType().serverSendsOneMessage()) {
            unaryResponse = parts;
        } else {
            if (!begun) {
                begun = true;
                response.begin(encoding.contentType());
            }
            write(parts);
            response.flush();
        }
    }

    private void write(BodyBuffers parts) {
        int remaining = parts.parts().size();
        for (ByteBuf part : parts.parts()) {
            int bytes = part.readableBytes();
            var unused = response.part(part, --remaining == 0).addListener(left -> onWritten(bytes));
        }
    }

    private void onWritten(int bytes) {
        connection.recordProgress(ClientConnection.ONLY_STREAM);
        long before = unsentBytes.getAndAdd(-bytes);
        if (before == bytes) {
            releaseMemory();
        }
        if (before >= UNSENT_BYTES_MAX && before - bytes < UNSENT_BYTES_MAX && !closed && listener != null) {
            invokeListener(listener::onReady);
        }
    }

    private void releaseMemory() {
        connection.taken(uncounted);
        uncounted = 0;
    }

    private void finish(Status status) {
        if (!status.isOk()) {
            sendError(status);
            return;
        }
        if (unaryResponse != null) {
            response.begin(encoding.contentType(), unaryResponse.bytes());
            write(unaryResponse);
            unaryResponse = null;
        } else if (!begun) {
            response.begin(encoding.contentType());
        }
        endAfter(response.end(), status);
    }

    private void sendError(Status status) {
        HttpReply errorReply = encoding.errorReply(status);
        if (!begun || response.endsWithStatus()) {
            endAfter(response.send(errorReply), status);
            return;
        }
        BodyBuffers last = new BodyBuffers(channel.alloc());
        byte[] text = errorReply.body().getBytes(StandardCharsets.UTF_8);
        last.write(text, 0, text.length);
        unsentBytes.addAndGet(last.bytes());
        write(last);
        endAfter(response.end(), status);
    }

    private void endAfter(ChannelFuture last, Status status) {
        var unused = last.addListener(left -> {
            if (left.isSuccess()) {
                end(status);
            } else {
                cancel();
            }
        });
    }

    private void end(Status status) {
        if (ended) {
            return;
        }
        ended = true;
        if (unaryResponse != null) {
            unaryResponse.release();
            unaryResponse = null;
        }
        releaseMemory();
        tracer.streamClosed(status);
        if (listener != null) {
            invokeListener(cancelled ? listener::onCancel : listener::onComplete);
        }
        onEnd.run();
    }
}
