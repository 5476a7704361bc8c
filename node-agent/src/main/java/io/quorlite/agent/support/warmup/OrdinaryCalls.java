package io.quorlite.agent.support.warmup;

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
import io.quorlite.etcd.proto.rpc.RangeResponse;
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
 * A workload with kube-apiserver's requests, from which the JVM records the method profiles in a node's AOT cache.
 *
 * <p>C2 omits every branch that a profile has not seen, and a node that takes such a branch must compile the method
 * again. The workload therefore alternates between one client and many, varies the size of the values, and includes
 * conflicts and missing keys.
 */
public final class OrdinaryCalls {
    private static final int CLIENTS = 32;
    private static final int KEYS = 300;
    private static final int PAGE_KEYS = 250;

    /** The rounds of one cycle. A single client sends the first {@link #SEQUENTIAL_ROUNDS} of each cycle. */
    private static final int CYCLE_ROUNDS = 250;

    private static final int SEQUENTIAL_ROUNDS = 25;

    // These intervals are primes, so that the rare requests reach every key and node.
    private static final int ROUNDS_PER_CONFLICT = 11;
    private static final int ROUNDS_PER_DELETE = 13;
    private static final int ROUNDS_PER_LIST = 17;
    private static final int ROUNDS_PER_PUT = 19;

    /** Some rounds may fail, because an election or a timeout on a busy build host does not spoil the profiles. */
    private static final int ROUNDS_PER_TOLERATED_FAILURE = 50;

    private static final int[] VALUE_BYTES = {100, 500, 1_000, 2_000, 2_000, 4_000, 9_000};
    private static final long CALL_SECONDS = 30;
    private static final ByteString PREFIX = ByteString.copyFromUtf8("/registry/rehearsal/");
    private static final ByteString END = ByteString.copyFromUtf8("/registry/rehearsal0");

    private OrdinaryCalls() {}

    /**
     * Runs the workload, round-robin over the nodes of one cluster.
     *
     * @param pki a node's certificate directory; null if the nodes do not use TLS
     * @param rounds the number of times that an object is read and then updated
     * @throws ExecutionException if more than a few rounds fail
     */
    public static void make(String host, List<Integer> ports, @Nullable Path pki, int rounds)
            throws IOException, InterruptedException, ExecutionException {
        List<ManagedChannel> channels = new ArrayList<>();
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try {
            for (int port : ports) {
                channels.add(NettyChannelBuilder.forAddress(host, port, credentials(pki))
                        .directExecutor()
                        .build());
            }
            watch(channels.get(0));
            List<Future<?>> inFlight = new ArrayList<>();
            int failuresLeft = rounds / ROUNDS_PER_TOLERATED_FAILURE;
            for (int round = 0; round < rounds; round++) {
                int number = round;
                inFlight.add(clients.submit(() -> round(channels.get(number % channels.size()), number)));
                if (round % CYCLE_ROUNDS < SEQUENTIAL_ROUNDS || round == rounds - 1) {
                    failuresLeft = await(inFlight, failuresLeft);
                    inFlight.clear();
                }
            }
        } finally {
            clients.shutdownNow();
            for (ManagedChannel channel : channels) {
                channel.shutdownNow().awaitTermination(CALL_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    /** Waits for the rounds, and returns how many more rounds may fail. */
    private static int await(List<Future<?>> rounds, int failuresLeft) throws InterruptedException, ExecutionException {
        int left = failuresLeft;
        for (Future<?> round : rounds) {
            try {
                round.get();
            } catch (ExecutionException e) {
                if (--left < 0) {
                    throw e;
                }
            }
        }
        return left;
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

    private static void watch(ManagedChannel channel) {
        WatchGrpc.newStub(channel)
                .watch(EtcdCalls.counting(new CountDownLatch(0)))
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(PREFIX)
                                .setRangeEnd(END)
                                .setPrevKv(true))
                        .build());
    }

    private static void round(ManagedChannel channel, int round) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
        ByteString key = PREFIX.concat(ByteString.copyFromUtf8(Integer.toString(round % KEYS)));
        PutRequest put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(new byte[VALUE_BYTES[round % VALUE_BYTES.length]]))
                .build();
        RangeResponse read = kv.range(RangeRequest.newBuilder().setKey(key).build());
        long revision = read.getKvsCount() == 0 ? 0 : read.getKvs(0).getModRevision();
        kv.txn(EtcdCalls.update(put, revision));
        if (round % ROUNDS_PER_CONFLICT == 0) {
            kv.txn(EtcdCalls.update(put, revision));
        }
        if (round % ROUNDS_PER_PUT == 0) {
            kv.put(put);
        }
        if (round % ROUNDS_PER_DELETE == 0) {
            kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
        }
        if (round % ROUNDS_PER_LIST == 0) {
            kv.range(RangeRequest.newBuilder()
                    .setKey(PREFIX)
                    .setRangeEnd(END)
                    .setLimit(PAGE_KEYS)
                    .build());
        }
    }
}
