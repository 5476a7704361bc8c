package io.quorlite.remote.internal.wire;

import io.quorlite.jdbc.session.internal.SessionStream;
import io.quorlite.remote.internal.wire.GrpcStatus.Code;
import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The client's state of an HTTP/2 connection that carries one gRPC call at a time. Does no I/O. Not thread-safe. */
final class Http2Codec {
    static final int FRAME_HEADER_BYTES = 9;

    /** The payload size of the largest frame in either direction, which is HTTP/2's default. */
    static final int FRAME_BYTES_MAX = 16 << 10;

    static final int MESSAGE_BYTES_MAX = 4 << 20;
    static final int HEADER_BYTES_MAX = 64 << 10;

    /**
     * The maximum number of queued control frames (frames other than data). Without it, a server could make the queue
     * grow by sending pings without reading the replies.
     */
    static final int CONTROL_FRAMES_MAX = 1_000;

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int DEFAULT_WINDOW_BYTES = 65_535;
    private static final int RECEIVE_WINDOW_BYTES = 4 << 20;

    // Frame types.
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int CONTINUATION = 9;

    // Frame flags.
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int PADDED = 8;
    private static final int PRIORITY = 0x20;

    // Settings.
    private static final int HEADER_TABLE_SIZE = 1;
    private static final int ENABLE_PUSH = 2;
    private static final int INITIAL_WINDOW_SIZE = 4;

    private final Queue<ByteBuffer> control = new ArrayDeque<>();
    private final ByteArrayOutputStream headerBlock = new ByteArrayOutputStream();
    private boolean headersEndStream;
    private boolean established;
    private String goAwayReason = "";
    private long sendWindow = DEFAULT_WINDOW_BYTES;
    private int initialSendWindow = DEFAULT_WINDOW_BYTES;
    private int unacknowledgedBytes;
    private int nextStream = 1;
    private @Nullable Call call;

    /** The stream of the call in progress. */
    private static final class Call {
        final int stream;
        final ResponseListener listener;
        final Queue<ByteBuffer> unsent = new ArrayDeque<>();
        final ByteBuffer prefix = ByteBuffer.allocate(GrpcConnection.PREFIX_BYTES);

        @Nullable ByteBuffer message;

        long sendWindow;
        int unacknowledgedBytes;
        boolean accepted;
        boolean halfClosing;
        boolean halfClosed;

        Call(int stream, ResponseListener listener, long sendWindow) {
            this.stream = stream;
            this.listener = listener;
            this.sendWindow = sendWindow;
        }
    }

    Http2Codec() {
        control.add(ByteBuffer.wrap(PREFACE));
        ByteBuffer settings = ByteBuffer.allocate(4 * (Short.BYTES + Integer.BYTES));
        settings.putShort((short) SessionStream.SESSION_SETTING).putInt(1);
        settings.putShort((short) HEADER_TABLE_SIZE).putInt(0);
        settings.putShort((short) ENABLE_PUSH).putInt(0);
        settings.putShort((short) INITIAL_WINDOW_SIZE).putInt(RECEIVE_WINDOW_BYTES);
        queue(SETTINGS, 0, 0, settings.flip());
        queueWindowUpdate(0, RECEIVE_WINDOW_BYTES - DEFAULT_WINDOW_BYTES);
    }

    /** Returns whether the server has sent its settings, and so speaks HTTP/2. */
    boolean isEstablished() {
        return established;
    }

    /** Returns the reason that the server gave for closing the connection; empty if it gave none. */
    String goAwayReason() {
        return goAwayReason;
    }

    /** Starts a call. The previous call must have ended. */
    void start(Map<String, String> headers, ResponseListener listener) {
        Call started = new Call(nextStream, listener, initialSendWindow);
        call = started;
        nextStream += 2;
        byte[] block = Hpack.encode(headers);
        for (int from = 0; from < block.length; from += FRAME_BYTES_MAX) {
            int length = Math.min(FRAME_BYTES_MAX, block.length - from);
            queue(
                    from == 0 ? HEADERS : CONTINUATION,
                    from + length == block.length ? END_HEADERS : 0,
                    started.stream,
                    ByteBuffer.wrap(block, from, length));
        }
    }

    /** Queues messages with their gRPC prefixes. Returns false if no call accepts messages. */
    boolean send(ByteBuffer messages) {
        return call != null && !call.halfClosing && call.unsent.add(messages);
    }

    /** Ends the client's side of the call after the queued messages. */
    void halfClose() {
        if (call != null) {
            call.halfClosing = true;
        }
    }

    /** Queues a frame that the server must acknowledge. Unlike a ping, a gRPC server accepts it at any rate. */
    void requestAcknowledgement() {
        queue(SETTINGS, 0, 0, ByteBuffer.allocate(0));
    }

    void ping() {
        queue(PING, 0, 0, ByteBuffer.allocate(Long.BYTES));
    }

    /** Ends the call in progress, if there is one, and notifies its listener. */
    void end(GrpcStatus status) {
        Call ended = call;
        call = null;
        if (ended != null) {
            ended.listener.onClose(status);
        }
    }

    private void queueWindowUpdate(int stream, int bytes) {
        queue(WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes));
    }

    private void queue(int type, int flags, int stream, ByteBuffer payload) {
        ByteBuffer frame = ByteBuffer.allocate(FRAME_HEADER_BYTES + payload.remaining());
        control.add(putHeader(frame, payload.remaining(), type, flags, stream)
                .put(payload)
                .flip());
    }

    private static ByteBuffer putHeader(ByteBuffer out, int length, int type, int flags, int stream) {
        return out.putInt((length << Byte.SIZE) | type).put((byte) flags).putInt(stream);
    }

    /** Moves as many queued frames into {@code out} as fit and as the server's flow control allows. */
    void write(ByteBuffer out) {
        for (ByteBuffer frame = control.peek(); frame != null; frame = control.peek()) {
            if (frame.remaining() > out.remaining()) {
                return;
            }
            out.put(control.remove());
        }
        Call open = call;
        if (open == null) {
            return;
        }
        for (ByteBuffer data = open.unsent.peek(); data != null; data = open.unsent.peek()) {
            int space = Math.min(FRAME_BYTES_MAX, out.remaining() - FRAME_HEADER_BYTES);
            int length = (int) Math.min(Math.min(space, data.remaining()), Math.min(sendWindow, open.sendWindow));
            if (length <= 0) {
                return;
            }
            transfer(data, putHeader(out, length, DATA, 0, open.stream), length);
            sendWindow -= length;
            open.sendWindow -= length;
            if (!data.hasRemaining()) {
                open.unsent.remove();
            }
        }
        if (open.halfClosing && !open.halfClosed && out.remaining() >= FRAME_HEADER_BYTES) {
            putHeader(out, 0, DATA, END_STREAM, open.stream);
            open.halfClosed = true;
        }
    }

    private static void transfer(ByteBuffer from, ByteBuffer to, int length) {
        to.put(to.position(), from, from.position(), length).position(to.position() + length);
        from.position(from.position() + length);
    }

    /**
     * Consumes the complete frames in {@code in}, and leaves an incomplete one.
     *
     * @throws ProtocolException if the connection is unusable
     */
    void read(ByteBuffer in) throws ProtocolException {
        while (in.remaining() >= FRAME_HEADER_BYTES) {
            int at = in.position();
            int length = in.getInt(at) >>> Byte.SIZE;
            int type = in.get(at + 3);
            if (!established && type != SETTINGS) {
                throw new ProtocolException("the server does not speak HTTP/2, which gRPC needs");
            }
            if (length > FRAME_BYTES_MAX) {
                throw tooLarge("an HTTP/2 frame", length, FRAME_BYTES_MAX);
            }
            if (in.remaining() < FRAME_HEADER_BYTES + length) {
                return;
            }
            in.position(at + FRAME_HEADER_BYTES + length);
            try {
                int stream = in.getInt(at + 5) & Integer.MAX_VALUE;
                onFrame(type, in.get(at + 4), stream, in.slice(at + FRAME_HEADER_BYTES, length));
            } catch (BufferUnderflowException e) {
                throw new ProtocolException("an HTTP/2 frame of type " + type + " is truncated");
            }
            if (control.size() > CONTROL_FRAMES_MAX) {
                throw new ProtocolException("the server does not read the replies to its HTTP/2 frames");
            }
        }
    }

    private static ProtocolException tooLarge(String what, long bytes, int bytesMax) {
        return new ProtocolException("the server sent " + what + " of " + bytes + " bytes; the limit is " + bytesMax);
    }

    private void onFrame(int type, int flags, int stream, ByteBuffer payload) throws ProtocolException {
        Call open = call != null && call.stream == stream ? call : null; // frames of earlier calls may still arrive
        switch (type) {
            case DATA -> onData(open, flags, payload);
            case HEADERS -> {
                headersEndStream = (flags & END_STREAM) != 0;
                removePadding(flags, payload);
                if ((flags & PRIORITY) != 0) {
                    payload.get(new byte[Integer.BYTES + 1]);
                }
                onHeaderPart(open, flags, payload);
            }
            case CONTINUATION -> onHeaderPart(open, flags, payload);
            case RST_STREAM -> {
                if (open != null) {
                    end(new GrpcStatus(
                            Code.UNAVAILABLE, "the server reset the stream with HTTP/2 error " + payload.getInt()));
                }
            }
            case SETTINGS -> onSettings(flags, payload);
            case PING -> {
                if ((flags & ACK) == 0) {
                    queue(PING, ACK, 0, ByteBuffer.allocate(Long.BYTES).putLong(0, payload.getLong()));
                }
            }
            case GOAWAY -> onGoAway(payload);
            case WINDOW_UPDATE -> {
                int bytes = payload.getInt() & Integer.MAX_VALUE;
                if (stream == 0) {
                    sendWindow += bytes;
                } else if (open != null) {
                    open.sendWindow += bytes;
                }
            }
            default -> {} // HTTP/2 requires that unknown frames are ignored
        }
    }

    private static void removePadding(int flags, ByteBuffer payload) {
        if ((flags & PADDED) != 0) {
            int padding = payload.get() & 0xff;
            if (padding > payload.remaining()) {
                throw new BufferUnderflowException();
            }
            payload.limit(payload.limit() - padding);
        }
    }

    private void onSettings(int flags, ByteBuffer payload) {
        established = true;
        if ((flags & ACK) != 0) {
            return;
        }
        while (payload.hasRemaining()) {
            int id = payload.getShort();
            int value = payload.getInt();
            if (id == INITIAL_WINDOW_SIZE) {
                if (call != null) {
                    call.sendWindow += (long) value - initialSendWindow;
                }
                initialSendWindow = value;
            }
        }
        queue(SETTINGS, ACK, 0, payload);
    }

    /** Ends the call only if the server will not process it. An accepted call continues until the connection closes. */
    private void onGoAway(ByteBuffer payload) {
        int lastStream = payload.getInt() & Integer.MAX_VALUE;
        int error = payload.getInt();
        String reason = StandardCharsets.UTF_8.decode(payload).toString();
        goAwayReason = error == 0 ? reason : (reason + " (HTTP/2 error " + error + ")").strip();
        if (call != null && call.stream > lastStream) {
            end(new GrpcStatus(Code.UNAVAILABLE, ("the server accepts no more calls " + goAwayReason).strip()));
        }
    }

    private void onHeaderPart(@Nullable Call open, int flags, ByteBuffer payload) throws ProtocolException {
        byte[] part = new byte[payload.remaining()];
        payload.get(part);
        headerBlock.writeBytes(part);
        if (headerBlock.size() > HEADER_BYTES_MAX) {
            throw tooLarge("headers", headerBlock.size(), HEADER_BYTES_MAX);
        }
        if ((flags & END_HEADERS) == 0) {
            return;
        }
        Map<String, String> headers = Hpack.decode(ByteBuffer.wrap(headerBlock.toByteArray()));
        headerBlock.reset();
        String status = headers.getOrDefault(Hpack.STATUS, "");
        if (open == null || status.startsWith("1")) { // an interim response precedes the real one
            return;
        }
        if (headersEndStream
                || !status.equals("200")
                || !headers.getOrDefault(Hpack.CONTENT_TYPE, "").startsWith(GrpcConnection.CONTENT_TYPE)) {
            end(GrpcStatus.of(headers));
        } else if (!open.accepted) {
            open.accepted = true;
            open.listener.onHeaders(headers);
        }
    }

    private void onData(@Nullable Call open, int flags, ByteBuffer payload) throws ProtocolException {
        unacknowledgedBytes = acknowledge(0, unacknowledgedBytes + payload.remaining());
        if (open == null) {
            return;
        }
        open.unacknowledgedBytes = acknowledge(open.stream, open.unacknowledgedBytes + payload.remaining());
        removePadding(flags, payload);
        while (payload.hasRemaining()) {
            readMessage(open, payload);
        }
        if ((flags & END_STREAM) != 0) {
            end(new GrpcStatus(Code.INTERNAL, "the response ended without a gRPC status"));
        }
    }

    /** Renews a receive window after half of it is used. Returns the bytes that remain unacknowledged. */
    private int acknowledge(int stream, int bytes) {
        if (bytes < RECEIVE_WINDOW_BYTES / 2) {
            return bytes;
        }
        queueWindowUpdate(stream, bytes);
        return 0;
    }

    /** Adds bytes to the message in progress, and delivers the message if it is complete. */
    private static void readMessage(Call open, ByteBuffer data) throws ProtocolException {
        ByteBuffer message = open.message;
        if (message == null) {
            transfer(data, open.prefix, Math.min(data.remaining(), open.prefix.remaining()));
            if (open.prefix.hasRemaining()) {
                return;
            }
            if (open.prefix.get(0) != 0) {
                throw new ProtocolException(
                        "the server sent a compressed gRPC message, which the driver did not offer");
            }
            long length = Integer.toUnsignedLong(open.prefix.clear().getInt(1));
            if (length > MESSAGE_BYTES_MAX) {
                throw tooLarge("a gRPC message", length, MESSAGE_BYTES_MAX);
            }
            message = ByteBuffer.allocate((int) length);
        }
        transfer(data, message, Math.min(data.remaining(), message.remaining()));
        open.message = message.hasRemaining() ? message : null;
        if (!message.hasRemaining()) {
            open.listener.onMessage(message.array());
        }
    }
}
