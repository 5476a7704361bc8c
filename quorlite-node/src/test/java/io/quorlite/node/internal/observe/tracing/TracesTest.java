package io.quorlite.node.internal.observe.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@RealTime
@Full
class TracesTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String PARENT = "b7ad6b7169203331";
    private static final Map<String, String> ORIGIN = Map.of("service.name", "quorlite");
    private static final String PUT = "etcdserverpb.KV/Put";

    @TempDir
    Path folder;

    private static JsonObject next(MockCollector collector) throws InterruptedException {
        return Objects.requireNonNull(collector.spans.poll(60, TimeUnit.SECONDS), "no span came");
    }

    /** Tests end to end, from the client's {@code traceparent} header to the span at the collector. */
    @Test
    void spanJoinsClientsSampledTrace() throws Exception {
        try (MockCollector collector = new MockCollector();
                MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
                RunningServer server = RunningServer.start(
                        store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
                Traces traces = Traces.start(collector.address(), 0, ORIGIN)) {
            store.checkLinearizable().get(60, TimeUnit.SECONDS);
            server.calls().listener(traces);

            put(server, null);
            put(server, "00-" + TRACE + "-" + PARENT + "-00");
            put(server, "00-" + TRACE + "-" + PARENT + "-01");

            JsonObject span = next(collector);
            assertThat(span.get("name").getAsString()).isEqualTo(PUT);
            assertThat(span.get("traceId").getAsString()).isEqualTo(TRACE);
            assertThat(span.get("parentSpanId").getAsString()).isEqualTo(PARENT);
            assertThat(span.get("spanId").getAsString()).matches("[0-9a-f]{16}").isNotEqualTo(PARENT);
            assertThat(span.get("kind").getAsInt()).isEqualTo(2);
            assertThat(span.get("endTimeUnixNano").getAsLong())
                    .isGreaterThan(span.get("startTimeUnixNano").getAsLong());
            assertThat(span.getAsJsonArray("attributes").toString())
                    .contains("{\"key\":\"rpc.method\",\"value\":{\"stringValue\":\"Put\"}}")
                    .contains("{\"key\":\"rpc.grpc.status_code\",\"value\":{\"intValue\":\"0\"}}");
            assertThat(collector.resource)
                    .isEqualTo(
                            "{\"attributes\":[{\"key\":\"service.name\",\"value\":{\"stringValue\":\"quorlite\"}}]}");
            assertThat(collector.spans).as("what its client does not trace").isEmpty();
        }
    }

    private static void put(RunningServer server, @Nullable String traceParent) throws InterruptedException {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        Metadata headers = new Metadata();
        if (traceParent != null) {
            headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), traceParent);
        }
        try {
            KVGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("secret"))
                            .build());
        } finally {
            channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00-" + TRACE + "-" + PARENT,
                "00-" + TRACE + "-" + PARENT + "-01x",
                "00-" + TRACE + "-" + PARENT + "-0G",
                "00_" + TRACE + "-" + PARENT + "-01",
                "ff-" + TRACE + "-" + PARENT + "-01",
                "00-00000000000000000000000000000000-" + PARENT + "-01",
                "00-" + TRACE + "-0000000000000000-01",
                "00-" + TRACE + "\",\"-" + PARENT + "-01"
            })
    void ignoresMalformedTraceparent(String traceParent) {
        assertThat(TraceContext.parse(traceParent)).isNull();
    }

    @Test
    void acceptsExtraFieldsOfLaterTraceparentVersion() {
        assertThat(TraceContext.parse("01-" + TRACE + "-" + PARENT + "-03-more"))
                .isEqualTo(new TraceContext(TRACE, PARENT, true));
    }

    @Test
    void samplesCallWithoutTraceContextAsRootSpan() throws Exception {
        try (MockCollector collector = new MockCollector();
                Traces traces = Traces.start(collector.address(), 1_000_000, ORIGIN)) {
            traces.ended(PUT, null, 5, 14);

            JsonObject span = next(collector);
            assertThat(span.has("parentSpanId")).isFalse();
            assertThat(span.get("traceId").getAsString()).matches("[0-9a-f]{32}");
            assertThat(span.get("status").toString()).isEqualTo("{\"code\":2}");
        }
    }

    @Test
    void countsRejectedSpansAsDropped() throws Exception {
        try (MockCollector collector = new MockCollector()) {
            Traces traces = Traces.start(collector.address(), 1_000_000, ORIGIN);
            collector.answer = "{\"partialSuccess\":{\"rejectedSpans\":\"1\"}}";
            traces.ended(PUT, null, 5, 0);
            next(collector);
            collector.status = 503;
            traces.ended(PUT, null, 5, 0);
            next(collector);
            collector.status = 200;
            collector.answer = "";
            traces.ended(PUT, null, 5, 0);
            traces.close();

            assertThat(traces.dropped()).isEqualTo(2);
            assertThat(traces.sent()).isEqualTo(1);
        }
    }

    /** The collector starts its response and then stalls. */
    @Test
    void timesOutOnStalledResponse() throws Exception {
        try (MockCollector collector = new MockCollector()) {
            collector.stalls = true;
            Collector client = new Collector(collector.address(), ORIGIN, Duration.ofSeconds(1));

            assertThatThrownBy(() -> client.send(List.of(new Span(TRACE, PARENT, "", PUT, 1, 2, 0))))
                    .hasMessage("the trace collector did not respond within 1000 ms");
        }
    }

    /** The collector accepts connections but never responds. */
    @Test
    void unresponsiveCollectorDoesNotBlockCalls() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Traces traces = Traces.start(URI.create("http://127.0.0.1:" + silent.getLocalPort()), 1_000_000, ORIGIN);
            int calls = 3 * Traces.QUEUE_MAX;
            for (int i = 0; i < calls; i++) {
                traces.ended(PUT, null, 5, 0); // must not block, even if the span is dropped
            }
            assertThat(traces.dropped()).isGreaterThanOrEqualTo(calls - Traces.QUEUE_MAX - 2L * Traces.BATCH_MAX);

            traces.close();

            assertThat(traces.dropped()).isEqualTo(calls);
            assertThat(traces.sent()).isZero();
        }
    }
}
