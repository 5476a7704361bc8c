package io.quorlite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.testing.SafetyVerdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Assertions about a cluster that has recovered. */
@SafetyVerdict
final class ClusterAssertions {
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[] {0});

    private ClusterAssertions() {}

    /** Waits for a leader and returns its index. */
    static int awaitLeader(ProcessCluster cluster) throws InterruptedException {
        AtomicInteger leader = new AtomicInteger(-1); // keep the polled value: the leader may change at any time
        Waiting.until("a leader", Duration.ofSeconds(60), () -> {
            leader.set(cluster.leader());
            return leader.get() >= 0;
        });
        return leader.get();
    }

    /** Waits until every member is at the same revision and returns it. */
    static long awaitSameRevision(ProcessCluster cluster) throws InterruptedException {
        AtomicLong found = new AtomicLong();
        Waiting.until("the newest revision", Duration.ofSeconds(60), () -> {
            found.set(
                    everything(cluster, awaitLeader(cluster), false).getHeader().getRevision());
            return true;
        });
        long newest = found.get();
        for (int i = 0; i < cluster.size(); i++) {
            int member = i;
            Waiting.until(
                    cluster.node(i).name() + " at revision " + newest,
                    Duration.ofSeconds(60),
                    () -> cluster.status(member).getHeader().getRevision() >= newest);
        }
        return newest;
    }

    static void allHashesAgree(ProcessCluster cluster, long revision) {
        List<Integer> hashes = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            hashes.add(cluster.hash(i, revision).getHash());
        }
        assertThat(hashes).as("hash of each member at revision " + revision).containsOnly(hashes.get(0));
    }

    /** Asserts that every member has every acknowledged write, at the acknowledged revision. */
    static void nothingAcknowledgedIsLost(ProcessCluster cluster, Map<String, Long> acknowledged) {
        for (int i = 0; i < cluster.size(); i++) {
            Map<String, Long> stored = modRevisions(cluster, i);
            Map<String, Long> lost = new TreeMap<>(acknowledged);
            lost.entrySet().removeIf(write -> write.getValue().equals(stored.get(write.getKey())));
            assertThat(lost)
                    .as("acknowledged writes that " + cluster.node(i).name() + " does not have")
                    .isEmpty();
        }
    }

    /**
     * Asserts that each revision from 2 to {@code newest} belongs to exactly one key. Requires that each write puts one
     * unique key.
     */
    static void revisionsHaveNoGap(ProcessCluster cluster, long newest) {
        for (int i = 0; i < cluster.size(); i++) {
            List<Long> revisions =
                    modRevisions(cluster, i).values().stream().sorted().toList();
            for (int at = 0; at < revisions.size(); at++) {
                assertThat(revisions.get(at)).as("revision in place " + at).isEqualTo(at + 2L);
            }
            assertThat(revisions).hasSize((int) newest - 1);
        }
    }

    private static Map<String, Long> modRevisions(ProcessCluster cluster, int member) {
        Map<String, Long> found = new TreeMap<>();
        for (KeyValue kv : everything(cluster, member, true).getKvsList()) {
            found.put(kv.getKey().toStringUtf8(), kv.getModRevision());
        }
        return found;
    }

    private static RangeResponse everything(ProcessCluster cluster, int member, boolean serializable) {
        return cluster.kv(member)
                .range(RangeRequest.newBuilder()
                        .setKey(EVERYTHING)
                        .setRangeEnd(EVERYTHING)
                        .setKeysOnly(true)
                        .setSerializable(serializable)
                        .build());
    }
}
