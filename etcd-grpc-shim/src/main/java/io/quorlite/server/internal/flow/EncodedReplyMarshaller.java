package io.quorlite.server.internal.flow;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A marshaller that writes an {@link EncodedReply} without encoding it again. */
public final class EncodedReplyMarshaller implements MethodDescriptor.Marshaller<EncodedReply> {
    public static final EncodedReplyMarshaller INSTANCE = new EncodedReplyMarshaller();

    private EncodedReplyMarshaller() {}

    /**
     * Builds a gRPC service definition from {@code methods}, some of which send pre-encoded responses.
     *
     * @param generated the protoc-generated descriptor that supplies the service's name and schema
     */
    public static ServerServiceDefinition service(
            ServiceDescriptor generated, List<ServerMethodDefinition<?, ?>> methods) {
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(generated.getName()).setSchemaDescriptor(generated.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(service::addMethod);
        return service.build();
    }

    @Override
    public InputStream stream(EncodedReply frame) {
        return new FrameStream(frame);
    }

    @Override
    public EncodedReply parse(InputStream stream) {
        try {
            return EncodedReply.of(stream.readAllBytes(), List.of());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read a gRPC message", e);
        }
    }

    /**
     * An input stream over the bytes of an {@link EncodedReply}. gRPC's network transport uses {@code drainTo}; only
     * in-process transports use {@code read}.
     */
    private static final class FrameStream extends InputStream implements Drainable, KnownLength {
        private final EncodedReply frame;
        private int remaining;
        private int part;
        private @Nullable InputStream current;

        FrameStream(EncodedReply frame) {
            this.frame = frame;
            this.remaining = frame.sizeBytes();
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            if (remaining != frame.sizeBytes()) {
                return (int) transferTo(target);
            }
            target.write(frame.head());
            for (int i = 0; i < frame.parts().size(); i++) {
                target.write(frame.parts().get(i), 0, frame.length(i));
            }
            remaining = 0;
            part = frame.parts().size() + 1;
            frame.written(); // the target has copied the bytes
            return frame.sizeBytes();
        }

        @Override
        public int available() {
            return remaining;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            while (remaining > 0) {
                if (current == null) {
                    current = part == 0
                            ? new ByteArrayInputStream(frame.head())
                            : new ByteArrayInputStream(frame.parts().get(part - 1), 0, frame.length(part - 1));
                    part++;
                }
                int count = current.read(target, offset, length);
                if (count >= 0) {
                    remaining -= count;
                    return count;
                }
                current = null;
            }
            return -1;
        }
    }
}
