package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.codec.RangePartEncoder;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.RangeStreamResponse;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@RealTime
@SafetyVerdict
class RangeStreamTest {
    private static final int KEYS = 30;
    private static final int VALUE_BYTES = 100_000;

    @TempDir
    static Path directory;

    private static MemberStore store;
    private static RunningServer server;
    private static ManagedChannel channel;

    @BeforeAll
    static void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .flowControlWindow(65_535)
                .build();
        for (int i = 0; i < KEYS; i++) {
            put("k" + i, VALUE_BYTES);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        server.stop();
        store.close();
    }

    private static KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(50, TimeUnit.SECONDS);
    }

    private static void put(String key, int valueBytes) {
        var unused = kv().put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build());
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l"));
    }

    private static RangeResponse merged(List<RangeStreamResponse> parts) {
        RangeResponse.Builder all = RangeResponse.newBuilder();
        parts.forEach(part -> all.mergeFrom(part.getRangeResponse()));
        return all.build();
    }

    @Test
    void mergedPartsEqualUnaryRangeResponse() {
        RangeResponse past = kv().range(all().setLimit(1).build());
        for (RangeRequest request : List.of(
                all().build(),
                all().setLimit(15).build(),
                all().setLimit(KEYS).build(),
                all().setLimit(KEYS + 1).build(),
                all().setRevision(past.getHeader().getRevision() - 3).build(),
                all().setKeysOnly(true).build(),
                all().setCountOnly(true).build(),
                all().setSerializable(true).build(),
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k7")).build(),
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k7"))
                        .setRangeEnd(ByteString.copyFrom(new byte[1]))
                        .build(),
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("none"))
                        .build())) {
            List<RangeStreamResponse> parts = ImmutableList.copyOf(kv().rangeStream(request));

            assertThat(merged(parts)).isEqualTo(kv().range(request));
            assertThat(parts.subList(0, parts.size() - 1))
                    .noneMatch(part -> part.getRangeResponse().hasHeader());
            assertThat(parts)
                    .allMatch(part -> part.getSerializedSize() < RangePartEncoder.PART_BYTES + 2 * VALUE_BYTES);
        }
        assertThat(ImmutableList.copyOf(kv().rangeStream(all().build()))).hasSize(3);
    }

    @Test
    void sortTargetWithoutOrderReturnsWholeRangeInAscendingOrder() {
        for (long limit : new long[] {0, 15}) {
            RangeRequest request = all().setSortTarget(RangeRequest.SortTarget.CREATE)
                    .setLimit(limit)
                    .build();

            RangeResponse streamed = merged(ImmutableList.copyOf(kv().rangeStream(request)));

            assertThat(streamed).isEqualTo(kv().range(request));
            assertThat(streamed.getKvsList().stream().map(kv -> kv.getCreateRevision()))
                    .hasSizeGreaterThanOrEqualTo(15)
                    .isSorted();
        }
    }

    /** Unread parts must not be buffered in memory, and must still come from the original revision. */
    @Test
    void slowClientReadsAllPartsAtOneRevision() throws Exception {
        RangeResponse before = kv().range(all().build());
        Iterator<RangeStreamResponse> parts = kv().rangeStream(all().build());
        RangeResponse.Builder read =
                RangeResponse.newBuilder().mergeFrom(parts.next().getRangeResponse());
        put("k999", 1);
        put("k9", VALUE_BYTES);
        assertThat(server.unreadBytes()).isLessThan(2L * RangePartEncoder.PART_BYTES + 4 * VALUE_BYTES);
        parts.forEachRemaining(part -> read.mergeFrom(part.getRangeResponse()));

        assertThat(read.build()).isEqualTo(before);
    }

    @Test
    void rejectsInvalidRequestsLikeEtcd() {
        assertThatThrownBy(() ->
                        kv().rangeStream(RangeRequest.getDefaultInstance()).next())
                .hasMessage("INVALID_ARGUMENT: etcdserver: key is not provided");
        assertThatThrownBy(() -> kv().rangeStream(all().setSortOrder(RangeRequest.SortOrder.DESCEND)
                                .build())
                        .next())
                .hasMessage("UNIMPLEMENTED: RangeStream does not support custom sort orders");
        assertThatThrownBy(() ->
                        kv().rangeStream(all().setMinModRevision(2).build()).next())
                .hasMessage("UNIMPLEMENTED: RangeStream does not support revision filters");
        assertThatThrownBy(() ->
                        kv().rangeStream(all().setRevision(1_000_000).build()).next())
                .hasMessage("OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
        var unused = kv().compact(CompactionRequest.newBuilder().setRevision(5).build());
        assertThatThrownBy(() -> kv().rangeStream(all().setRevision(4).build()).next())
                .hasMessage("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted");
    }
}
