package io.quorlite.server.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.quorlite.server.internal.flow.ClientConnection;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Tests an HTTP call between a fake service and an embedded channel. */
class HttpCallTest {
    private static final int MESSAGE_BYTES = 100;

    private final ResponseMemoryLimiter answers = new ResponseMemoryLimiter(1 << 20);
    private final UnpooledByteBufAllocator buffers = new UnpooledByteBufAllocator(false);
    private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private final List<String> heard = new ArrayList<>();

    /** A form that writes each message twice. If {@code full} is set, it runs out of memory after the first write. */
    private record Twice(boolean full) implements HttpEncoding {
        @Override
        public List<byte[]> parseRequests(InputStream body, LongConsumer memory) {
            return List.of();
        }

        @Override
        public String contentType() {
            return "text/plain";
        }

        @Override
        public void writeResponse(InputStream message, OutputStream body) throws IOException {
            byte[] once = message.readAllBytes();
            body.write(once);
            if (full) {
                throw new OutOfMemoryError("as Netty throws it");
            }
            body.write(once);
        }

        @Override
        public HttpReply errorReply(Status status) {
            return HttpReply.error(429, status.getCode().name());
        }
    }

    private HttpCall start(HttpEncoding form) {
        channel.config().setAllocator(buffers);
        MethodDescriptor.Marshaller<InputStream> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(InputStream message) {
                return message;
            }

            @Override
            public InputStream parse(InputStream message) {
                return message;
            }
        };
        HttpCall call = new HttpCall(
                MethodDescriptor.newBuilder(bytes, bytes)
                        .setFullMethodName("any/Get")
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .build(),
                form,
                List.of(),
                new HttpResponseWriter(
                        channel.pipeline().firstContext(),
                        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/"),
                        new CorsPolicy(Set.of())),
                channel,
                Attributes.EMPTY,
                ClientConnection.open(channel, null, answers),
                new ServerStreamTracer() {});
        call.onEnd(() -> heard.add("end"));
        call.start(
                (started, headers) -> new ServerCall.Listener<>() {
                    @Override
                    public void onCancel() {
                        heard.add("cancel");
                    }

                    @Override
                    public void onComplete() {
                        heard.add("complete");
                    }
                },
                new Metadata());
        return call;
    }

    @Test
    void rejectsCallIfEncodingResponseRunsOutOfMemory() {
        HttpCall call = start(new Twice(true));

        call.sendMessage(new ByteArrayInputStream(new byte[MESSAGE_BYTES]));
        call.close(Status.OK, new Metadata());
        channel.runPendingTasks();

        FullHttpResponse refusal = channel.readOutbound();
        assertThat(refusal.status().code()).isEqualTo(429);
        refusal.release();
        assertThat(heard).containsExactly("cancel", "end");
        assertThat(buffers.metric().usedHeapMemory()).isZero();
    }

    @Test
    void countsBytesByWhichEncodedResponseExceedsMessage() {
        HttpCall call = start(new Twice(false));

        call.sendMessage(new ByteArrayInputStream(new byte[MESSAGE_BYTES]));
        channel.runPendingTasks();
        assertThat(answers.bytes()).isEqualTo(MESSAGE_BYTES);

        call.close(Status.OK, new Metadata());
        channel.runPendingTasks();
        assertThat(heard).containsExactly("complete", "end");
        assertThat(answers.bytes()).isZero();
        channel.finishAndReleaseAll();
    }
}
