package io.quorlite.remote.internal;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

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

    static final MethodDescriptor<Login, String> AUTHENTICATE = MethodDescriptor.<Login, String>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(MethodDescriptor.generateFullMethodName("etcdserverpb.Auth", "Authenticate"))
            .setRequestMarshaller(new Request())
            .setResponseMarshaller(new Response())
            .build();

    private static final class Request implements MethodDescriptor.Marshaller<Login> {
        @Override
        public InputStream stream(Login login) {
            ByteArrayOutputStream message = new ByteArrayOutputStream();
            write(message, NAME, login.name);
            write(message, PASSWORD, login.password);
            return new ByteArrayInputStream(message.toByteArray());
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

        @Override
        public Login parse(InputStream stream) {
            throw new UnsupportedOperationException("the client does not parse Authenticate requests");
        }
    }

    private static final class Response implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String token) {
            throw new UnsupportedOperationException("the client does not serialize Authenticate responses");
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return token(ByteBuffer.wrap(stream.readAllBytes()));
            } catch (IOException | BufferUnderflowException | IllegalArgumentException e) {
                throw Status.INTERNAL
                        .withDescription("cannot parse the Authenticate response")
                        .withCause(e)
                        .asRuntimeException();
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
}
