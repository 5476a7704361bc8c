package io.quorlite.etcd.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.Accounts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.internal.codec.NodeIdentity;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.metrics.RequestMetrics;
import io.quorlite.etcd.internal.service.KvService;
import io.quorlite.etcd.internal.service.LeaseService;
import io.quorlite.etcd.internal.service.RequestLimits;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.PutResponse;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.grpc.ServedService;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests calls with a token that another member has just issued: the call waits until this member has resolved the
 * token.
 */
@RealTime
@SafetyVerdict
class AuthInterceptorTest {
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    /** A token store whose lookups stay pending until the test completes them. */
    private static final class LateTokens implements CallerTokens {
        final BlockingQueue<CompletableFuture<Optional<Caller>>> asked = new LinkedBlockingQueue<>();
        final BlockingQueue<String> used = new LinkedBlockingQueue<>();

        @Override
        public CompletableFuture<String> issue(String user, long revision) {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<Optional<Caller>> find(String token) {
            CompletableFuture<Optional<Caller>> found = new CompletableFuture<>();
            asked.add(found);
            return found;
        }

        @Override
        public void renew(String token) {
            used.add(token);
        }

        CompletableFuture<Optional<Caller>> next() throws InterruptedException {
            CompletableFuture<Optional<Caller>> next = asked.poll(30, TimeUnit.SECONDS);
            assertThat(next).isNotNull();
            return next;
        }
    }

    @Test
    void callWaitsUntilItsTokenIsResolved(@TempDir Path directory) throws Exception {
        LateTokens tokens = new LateTokens();
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(directory))) {
            AuthInterceptor gate = new AuthInterceptor(store, AccessConfig.DEFAULT, tokens);
            KvService service = new KvService(
                    gate,
                    new ProtoMapper(new NodeIdentity(1, 2, () -> 3), new ResponseMemoryLimiter(Long.MAX_VALUE)),
                    new RequestLimits(1_000_000),
                    new ResponseMemoryLimiter(Long.MAX_VALUE),
                    new RequestMetrics());
            try (ServedService server =
                    new ServedService(gate.wrap(service::definition), Map.of(), () -> true, Status.UNAVAILABLE)) {
                ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                        .usePlaintext()
                        .build();
                try {
                    enableUsers(with(channel, "token"), tokens, store);
                    check(with(channel, "token"), tokens, store);
                    assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).put(PUT))
                            .hasMessageContaining("user name is empty");
                } finally {
                    channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
                }
            }
        }
    }

    /**
     * Enables authentication while a call with a token is waiting. A client can have a token before this member has
     * applied the change that enables authentication.
     */
    private static void enableUsers(Channel client, LateTokens tokens, MemberStore store) throws Exception {
        Accounts accounts = store.client(Caller.HOST).accounts();
        accounts.change(AuthChange.addUser("root", null)).get(30, TimeUnit.SECONDS);
        accounts.change(AuthChange.grantRole("root", "root")).get(30, TimeUnit.SECONDS);
        Future<PutResponse> before = put(client);
        tokens.next().complete(Optional.empty());
        before.get(30, TimeUnit.SECONDS);

        Future<PutResponse> during = put(client);
        CompletableFuture<Optional<Caller>> found = tokens.next();
        accounts.change(AuthChange.enable()).get(30, TimeUnit.SECONDS);
        found.complete(Optional.of(new Caller.User("root", Long.MAX_VALUE)));
        during.get(30, TimeUnit.SECONDS);
    }

    private static final class IgnoringObserver implements StreamObserver<LeaseKeepAliveResponse> {
        @Override
        public void onNext(LeaseKeepAliveResponse answer) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }

    @Test
    void eachKeepAliveUsesTheTokenOfItsStream(@TempDir Path directory) throws Exception {
        LateTokens tokens = new LateTokens();
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(directory))) {
            AuthInterceptor gate = new AuthInterceptor(store, AccessConfig.DEFAULT, tokens);
            ProtoMapper mapper =
                    new ProtoMapper(new NodeIdentity(1, 2, () -> 3), new ResponseMemoryLimiter(Long.MAX_VALUE));
            try (ServedService server = new ServedService(
                    gate.wrap(new LeaseService(store, gate, mapper)), Map.of(), () -> true, Status.UNAVAILABLE)) {
                ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                        .usePlaintext()
                        .build();
                try {
                    StreamObserver<LeaseKeepAliveRequest> client =
                            LeaseGrpc.newStub(with(channel, "token")).leaseKeepAlive(new IgnoringObserver());
                    tokens.next().complete(Optional.empty());
                    for (int i = 0; i < 2; i++) {
                        client.onNext(LeaseKeepAliveRequest.getDefaultInstance());
                        assertThat(tokens.used.poll(30, TimeUnit.SECONDS)).isEqualTo("token");
                    }
                } finally {
                    channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
                }
            }
        }
    }

    private static void check(Channel client, LateTokens tokens, MemberStore store) throws Exception {
        Future<PutResponse> known = put(client);
        Future<PutResponse> unknown = put(client);
        Future<PutResponse> cancelled = put(client);
        CompletableFuture<Optional<Caller>> first = tokens.next();
        CompletableFuture<Optional<Caller>> second = tokens.next();
        CompletableFuture<Optional<Caller>> third = tokens.next();
        long before = store.revision();

        cancelled.cancel(true);
        first.complete(Optional.of(new Caller.User("root", Long.MAX_VALUE)));
        second.complete(Optional.empty());

        assertThat(known.get(30, TimeUnit.SECONDS).getHeader().getRevision()).isEqualTo(before + 1);
        assertThatThrownBy(() -> unknown.get(30, TimeUnit.SECONDS))
                .cause()
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED))
                .hasMessageContaining("etcdserver: invalid auth token");
        assertThat(put(client)).isNotDone();
        tokens.next().complete(Optional.empty()); // this call follows the cancellation on the same connection
        third.complete(Optional.of(new Caller.User("root", Long.MAX_VALUE)));
        // a put that the cancelled call had started would be applied before this one
        Future<PutResponse> later = put(client);
        tokens.next().complete(Optional.of(new Caller.User("root", Long.MAX_VALUE)));
        assertThat(later.get(30, TimeUnit.SECONDS).getHeader().getRevision()).isEqualTo(before + 2);
        assertThat(store.revision()).isEqualTo(before + 2);
    }

    private static Future<PutResponse> put(Channel client) {
        return ClientCalls.futureUnaryCall(client.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT), PUT);
    }

    private static Channel with(Channel channel, String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
