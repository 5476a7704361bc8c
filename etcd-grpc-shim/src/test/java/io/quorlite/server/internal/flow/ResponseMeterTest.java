package io.quorlite.server.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ChannelLogger;
import io.grpc.Drainable;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the accounting of response memory between a service and a fake gRPC transport. */
class ResponseMeterTest {
    private static final MethodDescriptor.Marshaller<InputStream> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    };

    private final ResponseMemoryLimiter answers = new ResponseMemoryLimiter(10L << 20);
    private final ResponseChunkPool chunks = new ResponseChunkPool(answers);
    private final List<Long> whileSent = new ArrayList<>();

    @Test
    void countsRangeResponseOnceFromEncodingUntilCallCompletes() {
        ServerCall.Listener<InputStream> listener = new ResponseMeter(1)
                .interceptor(new ErrorStatuses(Status::fromThrowable), method -> false)
                .interceptCall(new Transport(), new Metadata(), (call, headers) -> {
                    EncodedReply list = new EncodedReply(
                            new byte[0], List.of(chunks.take()), ResponseChunkPool.CHUNK_BYTES, chunks);
                    call.sendMessage(EncodedReplyMarshaller.INSTANCE.stream(list));
                    return new ServerCall.Listener<>() {};
                });

        assertThat(whileSent).containsExactly((long) ResponseChunkPool.CHUNK_BYTES);
        assertThat(answers.bytes()).isEqualTo(ResponseChunkPool.CHUNK_BYTES);
        listener.onComplete();
        assertThat(answers.bytes()).isZero();
    }

    private final class Transport extends ServerCall<InputStream, InputStream> {
        private final Attributes attributes = Attributes.newBuilder()
                .set(ClientConnection.KEY, ClientConnection.open(new EmbeddedChannel(), http2(), answers))
                .build();

        @Override
        public void sendMessage(InputStream message) {
            whileSent.add(answers.bytes());
            try {
                ((Drainable) message).drainTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
            return MethodDescriptor.newBuilder(BYTES, BYTES)
                    .setFullMethodName("any/List")
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .build();
        }
    }

    private static GrpcHttp2ConnectionHandler http2() {
        DefaultHttp2Connection connection = new DefaultHttp2Connection(true);
        Http2ConnectionEncoder encoder = new DefaultHttp2ConnectionEncoder(connection, new DefaultHttp2FrameWriter());
        return new GrpcHttp2ConnectionHandler(
                new EmbeddedChannel().newPromise(),
                new DefaultHttp2ConnectionDecoder(connection, encoder, new DefaultHttp2FrameReader()),
                encoder,
                new Http2Settings(),
                new ChannelLogger() {
                    @Override
                    public void log(ChannelLogLevel level, String message) {}

                    @Override
                    public void log(ChannelLogLevel level, String format, Object... args) {}
                }) {};
    }
}
