package io.quorlite.etcd;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.PutResponse;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.TxnResponse;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import io.quorlite.server.ClientLimits;
import io.quorlite.server.internal.flow.ReachedLimits;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limits on the memory that the server holds for clients that do not read their responses. */
@Timeout(120)
@Full
@RealTime
class SlowClientsTest {
    private static final int KEYS = 40;
    private static final int VALUE_BYTES = 50_000;
    private static final int LIST_BYTES = KEYS * VALUE_BYTES;
    private static final long ANSWER_BYTES_MAX = 5L * LIST_BYTES;
    private static final long WATCH_BYTES_MAX = 4L * LIST_BYTES;
    private static final int STREAMS_MAX = 30;

    private static final String REFUSAL =
            "etcdserver: too many requests: the memory limit for responses is reached, by this response or by others"
                    + " that clients have not read yet; request fewer keys with a limit, or retry later";
    private static final String FAREWELL = "this client has not read; reconnect and read responses promptly";

    @TempDir
    Path directory;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private MemberStore store;
    private RunningServer server;
    private KVGrpc.KVBlockingStub other;

    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        server = RunningServer.start(
                store,
                EtcdServerConfig.builder()
                        .listen("127.0.0.1", 0)
                        .clients(new ClientLimits(100, STREAMS_MAX, ANSWER_BYTES_MAX, WATCH_BYTES_MAX))
                        .build());
        other = KVGrpc.newBlockingStub(channel());
        for (int i = 0; i < KEYS; i++) {
            put("k" + i);
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (ManagedChannel channel : channels) {
            channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        }
        server.stop();
        store.close();
    }

    private ManagedChannel channel() {
        return channel(server.port());
    }

    private ManagedChannel channel(int port) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .flowControlWindow(65_535)
                .build();
        channels.add(channel);
        return channel;
    }

    private void put(String key) {
        var unused = other.withDeadlineAfter(30, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                        .build());
    }

    private static RangeRequest all() {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"))
                .build();
    }

    /** A range call for all keys that does not read its response until {@link #read} is called. */
    private static final class UnreadList extends ClientCall.Listener<RangeResponse> {
        final CompletableFuture<Status> end = new CompletableFuture<>();
        private final ClientCall<RangeRequest, RangeResponse> call;

        @SuppressWarnings("this-escape") // the call needs its listener
        UnreadList(ManagedChannel channel) {
            call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.sendMessage(all());
            call.halfClose();
        }

        Status read() throws Exception {
            call.request(1);
            return end.get(30, TimeUnit.SECONDS);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status);
        }
    }

    @Test
    void responseMemoryLimitDelaysNewRangesAndDisconnectsSlowestClient() throws Exception {
        ManagedChannel slow = channel();
        List<UnreadList> lists = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            lists.add(new UnreadList(slow));
        }
        await("the memory is taken", () -> server.unreadBytes() >= ANSWER_BYTES_MAX - 2L * LIST_BYTES);
        assertThat(server.unreadBytes()).isLessThanOrEqualTo(ANSWER_BYTES_MAX + LIST_BYTES);
        put("x"); // other clients can still write and read
        assertThat(other.range(RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("x"))
                                .build())
                        .getKvsCount())
                .isOne();

        await("the client is let go", () -> server.unreadBytes() == 0);
        assertThat(other.range(all()).getKvsCount()).isEqualTo(KEYS);

        List<Status> ends = new ArrayList<>();
        for (UnreadList list : lists) {
            ends.add(list.read());
        }

        assertThat(ends)
                .filteredOn(end -> end.getCode() != Status.Code.RESOURCE_EXHAUSTED)
                .isNotEmpty()
                .allMatch(end -> end.getCode() == Status.Code.UNAVAILABLE
                        && String.valueOf(end.getDescription()).contains(FAREWELL));
    }

    @Test
    void servesMoreListsAtOnceThanFitInMemory() throws Exception {
        KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel());
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(all()))
                .build();
        List<Future<RangeResponse>> lists = new ArrayList<>();
        List<Future<TxnResponse>> transactions = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
            lists.add(kv.range(all()));
            transactions.add(kv.txn(txn));
        }

        for (int i = 0; i < lists.size(); i++) {
            assertThat(lists.get(i).get().getKvsCount()).isEqualTo(KEYS);
            assertThat(transactions
                            .get(i)
                            .get()
                            .getResponses(0)
                            .getResponseRange()
                            .getKvsCount())
                    .isEqualTo(KEYS);
        }
        await("all memory is free", () -> server.unreadBytes() == 0);
    }

    /** The burst is larger than the store's queue of writes. Cancelled calls must leave the pacer's queue too. */
    @Test
    void servesABurstOfLargeWrites() throws Exception {
        KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel());
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("large"))
                .setValue(ByteString.copyFrom(new byte[1 << 20]))
                .build();
        List<Future<PutResponse>> puts = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
            puts.add(kv.put(put));
        }
        for (int i = 0; i < 10; i++) {
            puts.remove(10 * i).cancel(true);
        }

        Set<Long> revisions = new HashSet<>();
        for (Future<PutResponse> each : puts) {
            revisions.add(each.get().getHeader().getRevision());
        }
        assertThat(revisions).hasSameSizeAs(puts);
    }

    /**
     * An HTTP connection has only one response at a time, so this test uses several connections. Each response is
     * larger than the kernel's socket buffers.
     */
    @Test
    void responseMemoryLimitAppliesToJsonOverHttp() throws Exception {
        String list = "{\"request_range\":{\"key\":\"aw==\",\"range_end\":\"bA==\"}}";
        String txn = "{\"success\":[" + list + "," + list + "," + list + "]}";
        byte[] request = ("POST /v3/kv/txn HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + txn.length() + "\r\n\r\n"
                        + txn)
                .getBytes(StandardCharsets.US_ASCII);
        List<Socket> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                Socket client = new Socket();
                client.setReceiveBufferSize(4 << 10);
                client.connect(new InetSocketAddress("127.0.0.1", server.port()));
                client.getOutputStream().write(request);
                clients.add(client);
            }
            await("answers wait for their clients", () -> server.unreadBytes() >= 3L * LIST_BYTES);
            // The last admitted response may exceed the limit by three lists, plus a third for base64 and some
            // overhead.
            assertThat(server.unreadBytes()).isLessThanOrEqualTo(ANSWER_BYTES_MAX + 5L * LIST_BYTES);
            await("clients are let go until others find room", () -> {
                try {
                    return other.range(all()).getKvsCount() == KEYS;
                } catch (StatusRuntimeException refused) {
                    return false; // later clients have taken the freed memory
                }
            });
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
        await("all memory is free", () -> server.unreadBytes() == 0);
    }

    /** The slow client has not finished reading any of its responses by the time the stalled client is disconnected. */
    @Test
    void disconnectsStalledClientButNotSlowOne() throws Exception {
        try (SlowLink link = new SlowLink(server.port())) {
            ManagedChannel slow = channel(link.port());
            List<UnreadList> read = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                read.add(new UnreadList(slow));
                read.get(i).call.request(1);
            }
            await("its lists wait for it", () -> server.unreadBytes() >= 4L * LIST_BYTES);
            UnreadList unread = new UnreadList(channel());
            await("all memory is taken", () -> server.unreadBytes() >= ANSWER_BYTES_MAX);

            await("one client is let go", () -> server.unreadBytes() < ANSWER_BYTES_MAX);
            assertThat(read).noneMatch(list -> list.end.isDone());
            link.hurry();
            for (UnreadList list : read) {
                assertThat(list.end.get(30, TimeUnit.SECONDS)).matches(Status::isOk);
            }
            assertThat(unread.read().getDescription()).contains(FAREWELL);
        }
    }

    @Test
    void responseMemoryLimitAppliesToReadOnlyTransactions() throws Exception {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 6; i++) {
            txn.addSuccess(RequestOp.newBuilder().setRequestRange(all()));
        }

        assertThatThrownBy(() -> other.txn(txn.build()))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessage("RESOURCE_EXHAUSTED: " + REFUSAL);
        assertThat(server.reachedLimits().recent()).containsExactly(ReachedLimits.Limit.RESPONSE_MEMORY);
        assertThat(other.range(all()).getKvsCount()).isEqualTo(KEYS);
        await("all answers were taken", () -> server.unreadBytes() == 0);
    }

    /** A watch on all test keys whose client reads responses only when the test requests them. */
    private static final class SlowWatch implements ClientResponseObserver<WatchRequest, WatchResponse> {
        final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> end = new CompletableFuture<>();

        @SuppressWarnings("NullAway.Init") // set by beforeStart, which the stub calls before it returns
        private ClientCallStreamObserver<WatchRequest> requests;

        SlowWatch(ManagedChannel channel, long startRevision) {
            var unused = WatchGrpc.newStub(channel).watch(this);
            requests.onNext(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k"))
                            .setRangeEnd(ByteString.copyFromUtf8("l"))
                            .setStartRevision(startRevision))
                    .build());
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
            stream.disableAutoRequestWithInitial(0);
            requests = stream;
        }

        @Override
        public void onNext(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable cause) {
            end.complete(Status.fromThrowable(cause));
        }

        @Override
        public void onCompleted() {
            end.complete(Status.OK);
        }
    }

    @Test
    @SafetyVerdict
    void stalledWatchesAreLimitedInMemoryAndEndWithoutGaps() throws Exception {
        List<SlowWatch> stalled = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            stalled.add(new SlowWatch(channel(), 2));
        }
        await("events wait for their clients", () -> server.queuedWatchBytes() > WATCH_BYTES_MAX / 2);
        SlowWatch healthy = new SlowWatch(channel(), 2);
        healthy.requests.request(Integer.MAX_VALUE);

        assertThat(revisions(healthy, KEYS)).isEqualTo(revisionsOfTheKeys());
        assertThat(server.queuedWatchBytes()).isLessThanOrEqualTo(WATCH_BYTES_MAX + 2L * LIST_BYTES);

        for (SlowWatch watch : stalled) {
            watch.requests.request(Integer.MAX_VALUE);
        }
        for (SlowWatch watch : stalled) {
            // Expect either all events, or a prefix of them and an UNAVAILABLE status, after which the client can
            // resume.
            List<Long> heard = new ArrayList<>();
            await("all events or an end", () -> {
                WatchResponse response = watch.responses.poll();
                if (response != null) {
                    response.getEventsList()
                            .forEach(event -> heard.add(event.getKv().getModRevision()));
                }
                return heard.size() == KEYS || (response == null && watch.end.isDone() && watch.responses.isEmpty());
            });
            assertThat(heard).isEqualTo(revisionsOfTheKeys().subList(0, heard.size()));
            if (heard.size() < KEYS) {
                assertThat(watch.end.join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            }
        }
        await("the memory is free", () -> server.queuedWatchBytes() == 0);
    }

    private static List<Long> revisions(SlowWatch watch, int count) throws InterruptedException {
        List<Long> revisions = new ArrayList<>();
        while (revisions.size() < count) {
            WatchResponse response = watch.responses.poll(60, TimeUnit.SECONDS);
            assertThat(response)
                    .as("a response after " + revisions.size() + " events")
                    .isNotNull();
            response.getEventsList()
                    .forEach(event -> revisions.add(event.getKv().getModRevision()));
        }
        return revisions;
    }

    private static List<Long> revisionsOfTheKeys() {
        return java.util.stream.LongStream.range(2, KEYS + 2).boxed().toList();
    }

    @Test
    void limitsNumberOfOpenStreams() throws Exception {
        ManagedChannel channel = channel();
        List<SlowWatch> watches = new ArrayList<>();
        for (int i = 0; i < STREAMS_MAX; i++) {
            SlowWatch watch = new SlowWatch(channel, 0);
            watch.requests.request(Integer.MAX_VALUE);
            assertThat(watch.responses.poll(30, TimeUnit.SECONDS)).isNotNull();
            watches.add(watch);
        }

        await("idle streams leave nothing unread", () -> server.unreadBytes() == 0);
        Status refused = new SlowWatch(channel, 0).end.get(30, TimeUnit.SECONDS);
        assertThat(refused.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refused.getDescription()).startsWith("etcdserver: too many requests: the limit of 30 open streams");
        assertThat(server.reachedLimits().recent()).containsExactly(ReachedLimits.Limit.STREAMS);

        watches.get(0).requests.cancel("enough", null);
        await("there is room for another", () -> {
            SlowWatch next = new SlowWatch(channel, 0);
            next.requests.request(Integer.MAX_VALUE);
            try {
                return next.responses.poll(1, TimeUnit.SECONDS) != null;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
