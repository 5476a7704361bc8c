package io.quorlite.remote.internal;

import io.quorlite.jdbc.session.internal.Frames;
import io.quorlite.remote.internal.wire.FrameConnection;
import io.quorlite.remote.internal.wire.GrpcStatus;
import io.quorlite.remote.internal.wire.ResponseListener;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * A user name and password, which etcd's {@code Authenticate} RPC exchanges for a token. The request and response are
 * encoded by hand, because generated classes would add a protobuf dependency to users' applications, which often causes
 * version conflicts.
 */
record Login(String name, String password) {
    private static final int NAME = 1;
    private static final int PASSWORD = 2;
    private static final int TOKEN = 2;

    /** The protobuf wire type of a varint field. A field's wire type is stored in the lowest three bits of its tag. */
    private static final int VARINT = 0;

    private static final int EIGHT_BYTES = 1;
    private static final int LENGTH_AND_BYTES = 2;
    private static final int FOUR_BYTES = 5;

    /**
     * The outcome of a login.
     *
     * @param token the auth token; empty unless the status is {@code OK}
     */
    record Outcome(GrpcStatus status, String token) {}

    /** Calls {@code Authenticate}, and waits for the outcome. */
    Outcome call(FrameConnection connection, long timeoutNanos) throws InterruptedException, TimeoutException {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        connection.start(Frames.LOGIN, Map.of(), new ResponseListener() {
            private byte[] response = {};

            @Override
            public void onMessage(byte[] message) {
                response = message;
            }

            @Override
            public void onClose(GrpcStatus status) {
                outcome.complete(status.code() == GrpcStatus.Code.OK ? decode(response) : new Outcome(status, ""));
            }
        });
        connection.send(Frames.frame(Frames.MESSAGE, encode()));
        connection.halfClose();
        connection.await(outcome, timeoutNanos);
        return outcome.join();
    }

    byte[] encode() {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        write(message, NAME, name);
        write(message, PASSWORD, password);
        return message.toByteArray();
    }

    private static void write(ByteArrayOutputStream message, int field, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        message.write(field << 3 | LENGTH_AND_BYTES);
        int length = bytes.length;
        for (; length > 0x7f; length >>>= 7) {
            message.write(length | 0x80);
        }
        message.write(length);
        message.writeBytes(bytes);
    }

    static Outcome decode(byte[] response) {
        try {
            return new Outcome(new GrpcStatus(GrpcStatus.Code.OK, ""), token(ByteBuffer.wrap(response)));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return new Outcome(new GrpcStatus(GrpcStatus.Code.INTERNAL, "cannot parse the Authenticate response"), "");
        }
    }

    private static String token(ByteBuffer message) {
        String token = "";
        while (message.hasRemaining()) {
            int tag = varint(message);
            switch (tag & 7) {
                case VARINT -> varint(message);
                case EIGHT_BYTES -> message.getLong();
                case FOUR_BYTES -> message.getInt();
                case LENGTH_AND_BYTES -> {
                    ByteBuffer bytes = next(message, varint(message));
                    if (tag >>> 3 == TOKEN) {
                        token = StandardCharsets.UTF_8.decode(bytes).toString();
                    }
                }
                default -> throw new IllegalArgumentException("unsupported protobuf wire type in field tag " + tag);
            }
        }
        return token;
    }

    private static ByteBuffer next(ByteBuffer message, int length) {
        ByteBuffer bytes = message.slice().limit(length);
        message.position(message.position() + length);
        return bytes;
    }

    /** Reads a varint and returns its lowest 32 bits, which is enough for tags and lengths. */
    private static int varint(ByteBuffer message) {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = message.get();
            value |= shift < Integer.SIZE ? (next & 0x7f) << shift : 0;
            if (next >= 0) {
                return value;
            }
        }
    }
}
