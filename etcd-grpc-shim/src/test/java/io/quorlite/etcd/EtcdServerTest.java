package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.ProbeReply;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.DowngradeRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantResponse;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.Member;
import io.quorlite.etcd.proto.rpc.MemberListRequest;
import io.quorlite.etcd.proto.rpc.MemberListResponse;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.server.internal.flow.EncodedReplyMarshaller;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
@SafetyVerdict
class EtcdServerTest {
    @TempDir
    Path directory;

    private MemberStore store;
    private RunningServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.builder(directory.resolve("data"))
                .clientUrls(List.of("http://example:2379"))
                .build());
        store.checkLinearizable().get(30, TimeUnit.SECONDS); // health probes fail until there is a leader
        server = RunningServer.start(store, config().build());
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        server.stop();
        store.close();
    }

    @Test
    void responsesHaveCompleteHeader() {
        ResponseHeader put = kv().put(put("k", 10)).getHeader();
        ResponseHeader range =
                kv().range(RangeRequest.newBuilder().setKey(utf8("k")).build()).getHeader();

        assertThat(put.getRevision()).isEqualTo(2);
        assertThat(put.getClusterId()).isNotZero();
        assertThat(put.getMemberId()).isNotZero();
        assertThat(put.getRaftTerm()).isNotZero();
        assertThat(range).isEqualTo(put);
    }

    @Test
    void statusAgreesWithMemberList() {
        kv().put(put("k", 10));

        StatusResponse status = MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
        MemberListResponse members = ClusterGrpc.newBlockingStub(channel)
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());

        assertThat(status.getVersion()).startsWith("3.7.");
        assertThat(status.getDbSize()).isPositive();
        assertThat(status.getLeader()).isEqualTo(status.getHeader().getMemberId());
        assertThat(status.getRaftAppliedIndex()).isPositive();
        assertThat(status.getErrorsList()).isEmpty();
        assertThat(members.getHeader().getRevision()).isZero();
        assertThat(members.getMembersList())
                .extracting(Member::getID, Member::getName, Member::getClientURLsList)
                .containsExactly(org.assertj.core.groups.Tuple.tuple(
                        status.getHeader().getMemberId(), "default", List.of("http://example:2379")));
    }

    @Test
    void servesTheProbesOnTheSamePort() throws Exception {
        HttpClient client = HttpClient.newHttpClient();

        assertThat(get(client, "/health")).isEqualTo("200 {\"health\":\"true\",\"reason\":\"\"}");
        assertThat(get(client, "/readyz")).isEqualTo("200 ok\n");
        assertThat(get(client, "/livez/serializable_read?verbose")).isEqualTo("200 [+]serializable_read ok\nok\n");
        assertThat(get(client, "/v2/keys")).isEqualTo("404 404 page not found\n");
    }

    @Test
    void probesAcceptOnlyGet() {
        for (String path : List.of("/health", "/livez", "/readyz", "/readyz/non_learner", "/version")) {
            assertThat(server.probe("GET", path).join().status()).isEqualTo(200);
            assertThat(server.probe("POST", path).join())
                    .isEqualTo(new ProbeReply(405, "text/plain; charset=utf-8", "Method Not Allowed\n", true, "GET"));
        }
    }

    @Test
    void keepAliveRespondsInOrderWithZeroTtlForUnknownLease() throws InterruptedException {
        LeaseGrantResponse lease = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build());
        BlockingQueue<LeaseKeepAliveResponse> answers = new LinkedBlockingQueue<>();
        StreamObserver<LeaseKeepAliveRequest> requests = LeaseGrpc.newStub(channel)
                .leaseKeepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(LeaseKeepAliveResponse response) {
                        answers.add(response);
                    }

                    @Override
                    public void onError(Throwable cause) {
                        answers.add(
                                LeaseKeepAliveResponse.newBuilder().setTTL(-99).build());
                    }

                    @Override
                    public void onCompleted() {
                        answers.add(LeaseKeepAliveResponse.getDefaultInstance());
                    }
                });

        requests.onNext(keepAlive(lease.getID()));
        requests.onNext(keepAlive(12345));
        requests.onCompleted();

        assertThat(answers.poll(60, TimeUnit.SECONDS))
                .extracting(LeaseKeepAliveResponse::getID, LeaseKeepAliveResponse::getTTL)
                .containsExactly(lease.getID(), 60L);
        assertThat(answers.poll(60, TimeUnit.SECONDS))
                .extracting(LeaseKeepAliveResponse::getID, LeaseKeepAliveResponse::getTTL)
                .containsExactly(12345L, 0L);
        assertThat(answers.poll(60, TimeUnit.SECONDS)).isEqualTo(LeaseKeepAliveResponse.getDefaultInstance());
    }

    @Test
    void sendsProgressToIdleWatchesAtConfiguredInterval() throws Exception {
        EtcdServerConfig often =
                config().watchProgressInterval(Duration.ofMillis(100)).build();
        try (RunningServer second = RunningServer.start(store, often)) {
            BlockingQueue<WatchResponse> answers = new LinkedBlockingQueue<>();
            StreamObserver<WatchRequest> requests = WatchGrpc.newStub(channel).watch(new StreamObserver<>() {
                @Override
                public void onNext(WatchResponse response) {
                    answers.add(response);
                }

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {}
            });
            requests.onNext(WatchRequest.newBuilder()
                    .setCreateRequest(
                            WatchCreateRequest.newBuilder().setKey(utf8("k")).setProgressNotify(true))
                    .build());
            kv().put(put("beside", 1));

            assertThat(second.port()).isPositive();
            assertThat(answers.poll(60, TimeUnit.SECONDS)).matches(created -> created != null && created.getCreated());
            WatchResponse progress = answers.poll(60, TimeUnit.SECONDS);
            while (progress != null && progress.getHeader().getRevision() < 2) {
                progress = answers.poll(60, TimeUnit.SECONDS);
            }
            assertThat(progress)
                    .as("the revision to resume from")
                    .matches(told -> told != null && told.getEventsCount() == 0 && told.getWatchId() == 0);
        }
    }

    @Test
    void rejectsOversizedWriteWithEtcdError() {
        assertThatThrownBy(() -> kv().put(put("k", 1_600_000)))
                .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
        assertThat(kv().put(put("k", 1_500_000)).getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void rejectsMessageAboveGrpcLimitAsResourceExhausted() {
        assertThatThrownBy(() -> kv().put(put("k", 3_000_000)))
                .extracting(e -> ((StatusRuntimeException) e).getStatus().getCode())
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void rejectsMalformedProtobuf() {
        MethodDescriptor<EncodedReply, io.quorlite.etcd.proto.rpc.PutResponse> method = KVGrpc.getPutMethod().toBuilder(
                        EncodedReplyMarshaller.INSTANCE, KVGrpc.getPutMethod().getResponseMarshaller())
                .build();

        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                        channel,
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS),
                        EncodedReply.of(new byte[] {(byte) 0xff, (byte) 0xff}, List.of())))
                .hasMessageStartingWith("INTERNAL: grpc: error unmarshalling request: ");
    }

    /** Uses server reflection as grpcurl does. Older versions use the v1alpha service name. */
    @Test
    void servesSchemaThroughReflection() {
        for (MethodDescriptor<ServerReflectionRequest, ServerReflectionResponse> method : List.of(
                ServerReflectionGrpc.getServerReflectionInfoMethod(),
                ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                        .setFullMethodName("grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo")
                        .build())) {
            ServerReflectionResponse services =
                    reflected(method, ServerReflectionRequest.newBuilder().setListServices("*"));
            assertThat(services.getListServicesResponse().getServiceList())
                    .extracting(ServiceResponse::getName)
                    .contains("etcdserverpb.KV", "etcdserverpb.Watch", "grpc.health.v1.Health");
            ServerReflectionResponse file =
                    reflected(method, ServerReflectionRequest.newBuilder().setFileContainingSymbol("etcdserverpb.KV"));
            assertThat(file.getFileDescriptorResponse().getFileDescriptorProtoCount())
                    .isPositive();
            assertThatThrownBy(() -> reflected(
                            method, ServerReflectionRequest.newBuilder().setListServices("*".repeat(4_096))))
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "4099 bytes, but the limit is 4096");
        }
    }

    private ServerReflectionResponse reflected(
            MethodDescriptor<ServerReflectionRequest, ServerReflectionResponse> method,
            ServerReflectionRequest.Builder request) {
        return ClientCalls.blockingServerStreamingCall(
                        channel,
                        method.toBuilder()
                                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                                .build(),
                        CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS),
                        request.build())
                .next();
    }

    @Test
    void rejectsDowngradeWithoutTargetVersion() {
        assertThatThrownBy(
                        () -> MaintenanceGrpc.newBlockingStub(channel).downgrade(DowngradeRequest.getDefaultInstance()))
                .hasMessage("INVALID_ARGUMENT: etcdserver: wrong downgrade target version format");
    }

    @Test
    void bindFailureNamesPortInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0)) {
            assertThatThrownBy(() -> RunningServer.start(
                            store,
                            EtcdServerConfig.builder()
                                    .listen("0.0.0.0", taken.getLocalPort())
                                    .build()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(String.valueOf(taken.getLocalPort()));
        }
    }

    @Test
    void servesUnixSocketAndTcpTogether() throws Exception {
        org.junit.jupiter.api.Assumptions.assumeTrue(Epoll.isAvailable(), "needs epoll");
        Path socket = directory.resolve("etcd.sock");
        @SuppressWarnings("deprecation") // as in EventLoops
        EpollEventLoopGroup group = new EpollEventLoopGroup(1);
        try (RunningServer both = RunningServer.start(
                store, config().listen(UnixDomainSocketAddress.of(socket)).build())) {
            ManagedChannel unix = NettyChannelBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
                    .channelType(EpollDomainSocketChannel.class)
                    .eventLoopGroup(group)
                    .usePlaintext()
                    .build();

            assertThat(KVGrpc.newBlockingStub(unix).put(put("k", 1)).getHeader().getRevision())
                    .isEqualTo(2);
            assertThat(both.port()).isPositive();
            unix.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        } finally {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void stopIsIdempotentAndLeavesStoreOpen() {
        server.stop();
        server.stop();

        assertThat(store.revision()).isEqualTo(1);
    }

    private EtcdServerConfig.Builder config() {
        return EtcdServerConfig.builder().listen("127.0.0.1", 0);
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private String get(HttpClient client, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static PutRequest put(String key, int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(utf8(key))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    private static LeaseKeepAliveRequest keepAlive(long id) {
        return LeaseKeepAliveRequest.newBuilder().setID(id).build();
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
