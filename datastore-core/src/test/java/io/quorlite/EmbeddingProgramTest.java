package io.quorlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application written against the API of release 0.1. Never change it to make it compile or pass: it stands for
 * existing applications, which must keep working unchanged.
 */
@JdkSensitive
class EmbeddingProgramTest {
    private static final Bytes KEY = Bytes.utf8("key");

    /**
     * Switches over all kinds of release 0.1 without a default, so that adding a kind breaks this test as it would
     * break such applications.
     */
    private static boolean isWorthAnotherTry(DatastoreException.Kind kind) {
        return switch (kind) {
            case NO_LEADER, LEADER_CHANGED, OVERLOADED, TIMEOUT, OUTCOME_UNKNOWN -> true;
            case COMPACTED,
                    CORRUPT,
                    DUPLICATE_KEY,
                    EMPTY_KEY,
                    FUTURE_REVISION,
                    INVALID_SORT,
                    KEY_NOT_FOUND,
                    LEARNER,
                    LEASE_EXISTS,
                    LEASE_NOT_FOUND,
                    LEASE_PROVIDED,
                    LEASE_TTL_TOO_LARGE,
                    MEMBERSHIP,
                    NO_SPACE,
                    REQUEST_TOO_LARGE,
                    STOPPED,
                    TOO_MANY_OPERATIONS,
                    VALUE_PROVIDED -> false;
        };
    }

    private static final class Messages implements WatchSink {
        private final BlockingQueue<WatchMessage> queue = new LinkedBlockingQueue<>();

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void deliver(WatchMessage message) {
            queue.add(message);
        }

        @Override
        public void fail(Throwable cause) {
            throw new AssertionError(cause);
        }
    }

    @Test
    void applicationWrittenForFirstReleaseStillWorks(@TempDir Path directory) throws Exception {
        DatastoreConfig config =
                DatastoreConfig.builder(directory).name("n").readThreads(2).build();
        Datastore store = Datastore.open(config);
        CompletableFuture<Void> terminated = store.terminated();
        Messages messages = new Messages();
        try (WatchStream watch = store.watch(messages)) {
            watch.create(WatchRequest.of(KeyRange.all(), 0));
            assertThat(messages.queue.poll(30, TimeUnit.SECONDS)).isInstanceOf(WatchMessage.Created.class);

            OpResult.Put put = store.put(Op.Put.of(KEY, Bytes.utf8("1"))).join();

            WatchMessage.Events told = (WatchMessage.Events) messages.queue.poll(30, TimeUnit.SECONDS);
            assertThat(told.revision()).isEqualTo(put.revision());
            assertThat(told.events().get(0).event().kv().key()).isEqualTo(KEY);
        }

        long first = store.revision();
        TxnResult changed = store.txn(
                        new Txn(
                                List.of(Compare.modRevision(KEY, first)),
                                List.of(Op.Put.of(KEY, Bytes.utf8("2"))),
                                List.of(Op.Range.of(KeyRange.single(KEY)))),
                        ReadLevel.LINEARIZABLE)
                .join();
        assertThat(changed.succeeded()).isTrue();

        LeaseStatus lease = store.grantLease(0, 60).join();
        assertThat(store.keepLeaseAlive(lease.id()).join()).isEqualTo(lease.grantedTtlSeconds());
        assertThat(store.leaseTimeToLive(lease.id(), true).join().keys()).isEmpty();
        store.revokeLease(lease.id()).join();
        assertThat(store.leases().join()).isEmpty();

        store.compact(store.revision(), true).join();
        assertThat(kindOf(store.range(Op.Range.of(KeyRange.all(), first, 0), ReadLevel.SERIALIZABLE)))
                .isEqualTo(DatastoreException.Kind.COMPACTED);

        DatastoreStatus status = store.status();
        assertThat(status.revision()).isEqualTo(changed.revision());
        assertThat(status.alarms()).isEmpty();
        assertThat(status.replication().isLeader()).isTrue();

        store.close();
        store.close();
        assertThat(terminated).isCompletedWithValue(null);
        assertThat(isWorthAnotherTry(kindOf(store.put(Op.Put.of(KEY, KEY))))).isFalse();

        try (Datastore again = Datastore.open(config)) {
            RangeResult found = again.range(Op.Range.of(KeyRange.prefix(KEY)), ReadLevel.LINEARIZABLE)
                    .join();
            assertThat(found.kvs()).extracting(KeyValue::value).containsExactly(Bytes.utf8("2"));
        }
    }

    private static DatastoreException.Kind kindOf(CompletableFuture<?> refused) {
        try {
            refused.join();
            throw new AssertionError("taken");
        } catch (CompletionException e) {
            return ((DatastoreException) e.getCause()).kind();
        }
    }
}
