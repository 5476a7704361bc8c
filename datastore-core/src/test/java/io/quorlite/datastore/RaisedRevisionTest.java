package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
@SafetyVerdict
class RaisedRevisionTest {
    private static final long RAISED = 1_000_000_000;

    @TempDir
    Path folder;

    private static long raise(MemberStore store, long revision) throws Exception {
        return LoopbackCluster.get(store.client(Caller.HOST).raiseRevision(revision));
    }

    @Test
    void membersContinueAboveTheRevisionAndCancelOlderWatches() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(folder, config -> {}).startAll()) {
            int lagging = cluster.follower();
            MemberStore store = cluster.member(cluster.leader());
            LoopbackCluster.put(store, "key", "old");
            long written = LoopbackCluster.put(store, "key", "kept");
            cluster.stop(lagging);
            RecordingSink ofAnotherStore = new RecordingSink();
            store.watch(ofAnotherStore).create(WatchRequest.of(KeyRange.all(), 5_000));

            // Sent together, so that they are likely to share a log entry.
            var before = store.put(Op.Put.of(Bytes.utf8("before"), Bytes.EMPTY));
            var raised = store.client(Caller.HOST).raiseRevision(RAISED);
            var after = store.put(Op.Put.of(Bytes.utf8("after"), Bytes.EMPTY));
            CompletableFuture.allOf(before, raised, after).join();

            assertThat(raised).isCompletedWithValue(RAISED);
            ofAnotherStore.await(messages -> messages.stream().anyMatch(WatchMessage.Compacted.class::isInstance));
            RecordingSink relisted = new RecordingSink();
            long next = store.revision() + 1;
            store.watch(relisted).create(WatchRequest.of(KeyRange.all(), next));
            assertThat(LoopbackCluster.put(store, "next", "")).isEqualTo(next).isGreaterThan(RAISED);
            assertThat(relisted.awaitEvents(1)).hasSize(1);
            assertThat(raise(store, 7)).as("a lower revision only compacts").isEqualTo(next);
            assertThat(raise(store, 2 * RAISED)).isEqualTo(2 * RAISED);

            cluster.start(lagging);
            cluster.awaitEqual();
            cluster.stop(lagging);
            MemberStore restarted = cluster.start(lagging);
            assertThat(LoopbackCluster.put(restarted, "last", "")).isEqualTo(2 * RAISED + 1);
            assertThat(LoopbackCluster.get(restarted.range(
                                    Op.Range.of(KeyRange.single(Bytes.utf8("key"))), ReadLevel.LINEARIZABLE))
                            .kvs())
                    .extracting(KeyValue::modRevision)
                    .containsExactly(written);
        }
    }

    @Test
    void backupOfARaisedStoreRestores() throws Exception {
        Path backup = folder.resolve("backup");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("first")))) {
            LoopbackCluster.put(store, "key", "value");
            raise(store, RAISED);
            assertThat(store.backup(backup).revision()).isEqualTo(RAISED);
            assertThatThrownBy(() -> raise(store, Long.MAX_VALUE)).hasMessageContaining("must be 1 to");
        }

        assertThat(MemberStore.restore(backup, DatastoreConfig.inDirectory(folder.resolve("second")))
                        .revision())
                .isEqualTo(RAISED);
    }
}
