package io.quorlite.jdbc.session.internal.grpc;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorlite.jdbc.session.internal.SessionStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * A message on the gRPC stream of a remote SQL session, or one chunk of a large message. Only the server uses this
 * class; the driver writes the same bytes without gRPC's classes.
 *
 * @param number the request number that the client assigns; the response has the same number
 * @param more whether another chunk of the same message follows
 */
@SuppressWarnings("ArrayRecordComponent") // frames are never compared
public record SessionFrame(int number, boolean more, byte[] message) {
    private static final int MORE = SessionStream.MORE;

    public static final MethodDescriptor<SessionFrame, SessionFrame> CONVERSE =
            MethodDescriptor.<SessionFrame, SessionFrame>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(SessionStream.METHOD)
                    .setRequestMarshaller(new FrameMarshaller())
                    .setResponseMarshaller(new FrameMarshaller())
                    .build();

    private static final class FrameMarshaller implements MethodDescriptor.Marshaller<SessionFrame> {
        @Override
        public InputStream stream(SessionFrame frame) {
            return new Encoded(ByteBuffer.allocate(Integer.BYTES + frame.message.length)
                    .putInt(frame.more ? frame.number | MORE : frame.number)
                    .put(frame.message)
                    .array());
        }

        @Override
        public SessionFrame parse(InputStream stream) {
            try {
                byte[] number = stream.readNBytes(Integer.BYTES);
                if (number.length < Integer.BYTES) {
                    throw Status.INTERNAL
                            .withDescription("malformed SQL session frame: the request number is missing")
                            .asRuntimeException();
                }
                int sent = ByteBuffer.wrap(number).getInt();
                return new SessionFrame(sent & ~MORE, sent < 0, rest(stream));
            } catch (IOException e) {
                throw Status.INTERNAL
                        .withDescription("cannot read an SQL session frame")
                        .withCause(e)
                        .asRuntimeException();
            }
        }

        /** Reads the remaining bytes into an array of their size. {@code readAllBytes} would allocate 8 KiB or more. */
        private static byte[] rest(InputStream stream) throws IOException {
            if (!(stream instanceof KnownLength)) { // a compressed message
                return stream.readAllBytes();
            }
            byte[] bytes = new byte[stream.available()];
            if (stream.readNBytes(bytes, 0, bytes.length) < bytes.length) {
                throw new EOFException("the frame is shorter than its declared length");
            }
            return bytes;
        }
    }

    /** An encoded frame. Without {@link Drainable}, gRPC would copy each frame through a new buffer of 8 KiB. */
    private static final class Encoded extends ByteArrayInputStream implements KnownLength, Drainable {
        Encoded(byte[] bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            return (int) transferTo(target);
        }
    }
}
