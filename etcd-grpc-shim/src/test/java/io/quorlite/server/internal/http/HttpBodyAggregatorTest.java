package io.quorlite.server.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.metrics.CallCounts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HttpBodyAggregatorTest {
    private static final int PART_BYTES = 20_000;
    private static final long REQUEST_SECONDS = HttpBodyAggregator.REQUEST_TIMEOUT.toSeconds();

    private final ResponseMemoryLimiter memory = new ResponseMemoryLimiter(PART_BYTES);
    private final EmbeddedChannel connection = new EmbeddedChannel(new HttpBodyAggregator(memory, 10 * PART_BYTES));

    private void begin() {
        connection.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/"));
    }

    private void part() {
        connection.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[PART_BYTES])));
    }

    @Test
    void rejectedChunkIsCountedUntilConnectionCloses() {
        begin();
        part();
        assertThatThrownBy(this::part).hasRootCauseMessage(ResponseMemoryLimiter.REJECTION_MESSAGE);
        assertThat(memory.bytes()).isEqualTo(2 * PART_BYTES);

        var unused = connection.close();
        assertThat(memory.bytes()).isZero();
    }

    /** The end of a rejected request can arrive together with the chunk that exceeded the limit. */
    @Test
    void completedRequestIncludesRejectedChunkInBodyAndAccounting() {
        begin();
        part();
        assertThatThrownBy(this::part).hasRootCauseMessage(ResponseMemoryLimiter.REJECTION_MESSAGE);
        memory.count(-PART_BYTES); // another client has read its response
        connection.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);

        FullHttpRequest request = connection.readInbound();
        assertThat(request.content().readableBytes()).isEqualTo(2 * PART_BYTES);
        request.release();
        connection.finishAndReleaseAll();
        assertThat(memory.bytes()).isEqualTo(PART_BYTES);
    }

    @Test
    void closesConnectionIfRequestBodyTimesOut() {
        begin();
        part();
        connection.advanceTimeBy(REQUEST_SECONDS - 1, TimeUnit.SECONDS);
        connection.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
        begin();
        connection.advanceTimeBy(REQUEST_SECONDS - 1, TimeUnit.SECONDS);
        connection.runScheduledPendingTasks();
        assertThat(connection.isOpen()).isTrue();

        connection.advanceTimeBy(2, TimeUnit.SECONDS);
        connection.runScheduledPendingTasks();
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void closesConnectionIfRequestHeadersTimeOut() {
        EmbeddedChannel bytes = new EmbeddedChannel(new HttpServerCodec(), new HttpBodyAggregator(memory, PART_BYTES));
        send(bytes, "GET / HTTP/1.1\r\n\r\n");
        bytes.advanceTimeBy(2 * REQUEST_SECONDS, TimeUnit.SECONDS);
        bytes.runScheduledPendingTasks();
        assertThat(bytes.isOpen()).as("it may ask again some time").isTrue();

        send(bytes, "GET / HTTP/1.1\r\nHo");
        bytes.advanceTimeBy(REQUEST_SECONDS - 1, TimeUnit.SECONDS);
        send(bytes, "st");
        assertThat(bytes.isOpen()).isTrue();
        bytes.advanceTimeBy(2, TimeUnit.SECONDS);
        bytes.runScheduledPendingTasks();

        assertThat(bytes.isOpen()).isFalse();
        bytes.finishAndReleaseAll();
    }

    private static void send(EmbeddedChannel connection, String text) {
        connection.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }

    @Test
    void aRequestThatBeginsJustBeforeTheIdleTimeoutGetsTheRequestTimeout() {
        HttpServerContext shared = new HttpServerContext(
                new HttpPaths(Map.of()),
                new HttpMethods(List.of(), List.of()),
                new CorsPolicy(Set.of()),
                memory,
                new CallCounts(),
                PART_BYTES);
        connection.pipeline().addLast(new HttpHandler(shared, true));
        connection.freezeTime();
        begin();
        connection.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
        connection.advanceTimeBy(179, TimeUnit.SECONDS);

        begin();
        connection.advanceTimeBy(REQUEST_SECONDS - 1, TimeUnit.SECONDS);
        connection.runPendingTasks();
        assertThat(connection.isOpen()).isTrue();

        connection.advanceTimeBy(1, TimeUnit.SECONDS);
        connection.runPendingTasks();
        assertThat(connection.isOpen()).isFalse();
        connection.releaseOutbound();
    }
}
