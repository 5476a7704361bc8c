package io.quorlite.agent.warmup;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A sample workload for building the JVM's AOT cache: puts, updates, gets and lists while a watch is open, repeated
 * often enough that the JIT compiler compiles the node's hot paths.
 */
public final class OrdinaryCalls {
    /** The number of concurrent clients. There are several so that writes are batched into shared log entries. */
    private static final int CLIENTS = 4;

    private static final int KEYS = 50;
    private static final long CALL_SECONDS = 30;
    private static final ByteString PREFIX = ByteString.copyFromUtf8("/rehearsal/");
    private static final ByteString END = ByteString.copyFromUtf8("/rehearsal0");
    private static final ByteString VALUE = ByteString.copyFrom(new byte[1_024]);

    private OrdinaryCalls() {}

    /**
     * Runs the workload.
     *
     * @param pki the node's certificate directory; null if the node does not use TLS
     * @param rounds the number of times that each call is made
     * @throws ExecutionException if a call fails
     */
    public static void make(String host, int port, @Nullable Path pki, int rounds)
            throws IOException, InterruptedException, ExecutionException {
        ManagedChannel channel = NettyChannelBuilder.forAddress(host, port, credentials(pki))
                .directExecutor()
                .build();
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try {
            WatchGrpc.newStub(channel)
                    .watch(EtcdCalls.counting(new CountDownLatch(0)))
                    .onNext(WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder()
                                    .setKey(PREFIX)
                                    .setRangeEnd(END)
                                    .setPrevKv(true))
                            .build());
            List<Future<?>> made = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                ByteString key = PREFIX.concat(ByteString.copyFromUtf8(Integer.toString(round % KEYS)));
                made.add(clients.submit(() -> round(channel, key)));
            }
            for (Future<?> round : made) {
                round.get();
            }
        } finally {
            clients.shutdownNow();
            channel.shutdownNow().awaitTermination(CALL_SECONDS, TimeUnit.SECONDS);
        }
    }

    private static ChannelCredentials credentials(@Nullable Path pki) throws IOException {
        return pki == null
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .trustManager(pki.resolve("ca.crt").toFile())
                        .keyManager(
                                pki.resolve("client.crt").toFile(),
                                pki.resolve("client.key").toFile())
                        .build();
    }

    private static void round(ManagedChannel channel, ByteString key) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
        PutRequest put = PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
        kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
        kv.txn(EtcdCalls.update(put, kv.put(put).getHeader().getRevision()));
        kv.range(RangeRequest.newBuilder().setKey(key).build());
        kv.range(RangeRequest.newBuilder()
                .setKey(PREFIX)
                .setRangeEnd(END)
                .setLimit(KEYS)
                .build());
    }
}
