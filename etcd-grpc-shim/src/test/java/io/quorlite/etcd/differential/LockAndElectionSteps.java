package io.quorlite.etcd.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorlite.etcd.proto.election.CampaignRequest;
import io.quorlite.etcd.proto.election.LeaderKey;
import io.quorlite.etcd.proto.election.LeaderRequest;
import io.quorlite.etcd.proto.election.ProclaimRequest;
import io.quorlite.etcd.proto.election.ResignRequest;
import io.quorlite.etcd.proto.lock.LockRequest;
import io.quorlite.etcd.proto.lock.UnlockRequest;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Generates lock and election calls. Each lease uses its own names, so no call blocks. The lease may or may not exist.
 */
final class LockAndElectionSteps {
    private static final int STEPS = 6;

    private final Random random;
    private final long lease;
    private final String suffix;

    LockAndElectionSteps(Random random) {
        this.random = random;
        this.lease = 1 + random.nextInt(4);
        this.suffix = lease + "/" + lease;
    }

    List<Step> steps() {
        return Stream.generate(this::next)
                .limit(STEPS)
                .<Step>map(Step.Call::new)
                .toList();
    }

    private LongFunction<Message> next() {
        int draw = random.nextInt(8);
        boolean given = random.nextInt(8) != 0;
        long back = random.nextInt(3);
        ByteString value = Steps.key("v" + random.nextInt(2));
        return revision -> switch (draw) {
            case 0 ->
                LockRequest.newBuilder()
                        .setName(Steps.key("lock" + lease))
                        .setLease(lease)
                        .build();
            case 1 ->
                UnlockRequest.newBuilder()
                        .setKey(given ? Steps.key("lock" + suffix) : ByteString.EMPTY)
                        .build();
            case 2, 3 ->
                CampaignRequest.newBuilder()
                        .setName(Steps.key("office" + lease))
                        .setLease(lease)
                        .setValue(value)
                        .build();
            case 4 -> {
                ProclaimRequest.Builder proclaim = ProclaimRequest.newBuilder().setValue(value);
                yield given ? proclaim.setLeader(leader(revision - back)).build() : proclaim.build();
            }
            case 5 ->
                given
                        ? ResignRequest.newBuilder()
                                .setLeader(leader(revision - back))
                                .build()
                        : ResignRequest.getDefaultInstance();
            default ->
                LeaderRequest.newBuilder().setName(Steps.key("office" + lease)).build();
        };
    }

    private LeaderKey leader(long revision) {
        return LeaderKey.newBuilder()
                .setName(Steps.key("office" + lease))
                .setKey(Steps.key("office" + suffix))
                .setRev(revision)
                .setLease(lease)
                .build();
    }
}
