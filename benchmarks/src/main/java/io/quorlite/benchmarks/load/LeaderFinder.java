package io.quorlite.benchmarks.load;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Finds a cluster's leader by querying the status of all members. */
public final class LeaderFinder implements AutoCloseable {
    private final List<ManagedChannel> channels;

    /**
     * Connects to the members.
     *
     * @param ports the members' client ports
     */
    public LeaderFinder(List<Integer> ports) {
        this.channels = ports.stream()
                .map(port -> NettyChannelBuilder.forAddress("127.0.0.1", port)
                        .usePlaintext()
                        .build())
                .toList();
    }

    /** Waits until all members report the same leader, and returns the leader's 0-based index. */
    public int await(long secondsMax) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
        while (System.nanoTime() < deadline) {
            int leader = leaderOfAll();
            if (leader >= 0) {
                return leader;
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        throw new IllegalStateException("the members did not agree on a leader within " + secondsMax + " s");
    }

    private int leaderOfAll() {
        int leader = -1;
        long leaderId = 0;
        for (int i = 0; i < channels.size(); i++) {
            channels.get(i).resetConnectBackoff();
            try {
                StatusResponse status = MaintenanceGrpc.newBlockingStub(channels.get(i))
                        .withDeadlineAfter(2, TimeUnit.SECONDS)
                        .status(StatusRequest.getDefaultInstance());
                if (status.getLeader() == 0 || leaderId != 0 && status.getLeader() != leaderId) {
                    return -1;
                }
                leaderId = status.getLeader();
                leader = status.getHeader().getMemberId() == leaderId ? i : leader;
            } catch (StatusRuntimeException e) {
                return -1; // the member is still starting
            }
        }
        return leader;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
