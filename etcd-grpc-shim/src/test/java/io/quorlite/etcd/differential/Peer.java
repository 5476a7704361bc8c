package io.quorlite.etcd.differential;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorlite.etcd.proto.election.ElectionGrpc;
import io.quorlite.etcd.proto.lock.LockGrpc;
import io.quorlite.etcd.proto.rpc.AuthGrpc;
import io.quorlite.etcd.proto.rpc.AuthenticateRequest;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A raw gRPC client of one of the two servers. It returns responses and errors as comparable text. */
final class Peer implements AutoCloseable {
    private static final long CALL_SECONDS = 60;

    private static final Map<Class<?>, MethodDescriptor<Message, Message>> METHODS = methods();

    private final String name;
    private final ManagedChannel channel;
    private final Channel calls;

    Peer(String name, int port) {
        this.name = name;
        this.channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        this.calls = channel;
    }

    private Peer(String name, ManagedChannel channel, Channel calls) {
        this.name = name;
        this.channel = channel;
        this.calls = calls;
    }

    /** Returns a client of the same server that sends {@code token} with each call. */
    Peer with(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return new Peer(
                name,
                channel,
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    /**
     * Authenticates and returns the token.
     *
     * @throws StatusRuntimeException if authentication fails
     */
    String login(String user, String password) {
        return auth().authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Sends a request, and returns the normalized response or the error as text. */
    String call(Message request) {
        try {
            return Normalizer.text(send(request));
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
        }
    }

    /** Returns the store's current revision. */
    long revision() {
        return kv().range(RangeRequest.newBuilder().setKey(Steps.key("none")).build())
                .getHeader()
                .getRevision();
    }

    void awaitReady(long seconds) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + SECONDS.toNanos(seconds);
        while (true) {
            try {
                revision();
                return;
            } catch (StatusRuntimeException e) {
                if (System.nanoTime() > deadlineNanos) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(20);
                channel.resetConnectBackoff();
            }
        }
    }

    private Message send(Message request) {
        MethodDescriptor<Message, Message> method = METHODS.get(request.getClass());
        return ClientCalls.blockingUnaryCall(
                calls, method, CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, SECONDS), request);
    }

    /** Returns the unary methods by request class. */
    @SuppressWarnings("unchecked") // each request is sent only to the method for its class
    private static Map<Class<?>, MethodDescriptor<Message, Message>> methods() {
        return Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
                .collect(Collectors.toMap(
                        method -> ((MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller())
                                .getMessageClass(),
                        method -> (MethodDescriptor<Message, Message>) method));
    }

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(calls).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(calls).withDeadlineAfter(CALL_SECONDS, SECONDS);
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
