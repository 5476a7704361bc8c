package io.quorlite.internal.kv.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.Disks;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.simulation.MapStores;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeCountTest {
    private static final Op PUT = Op.Put.of(Bytes.utf8("a"), Bytes.EMPTY);
    private static final Op DELETE_ONE = new Op.DeleteRange(KeyRange.single(Bytes.utf8("b")), false);
    private static final Op DELETE_ALL = new Op.DeleteRange(KeyRange.all(), false);

    private static long changes(Op... ops) {
        return changes(100, ops);
    }

    private static long changes(long alive, Op... ops) {
        return ChangeCount.atMost(new Txn(List.of(), List.of(ops), List.of()), range -> alive);
    }

    @Test
    void countsUpperBoundOfChanges() {
        assertThat(changes(PUT)).isEqualTo(1);
        assertThat(changes(DELETE_ONE, PUT)).isEqualTo(2);
        assertThat(changes(DELETE_ALL)).isEqualTo(100);
        assertThat(changes(new Op.Nested(new Txn(List.of(), List.of(PUT), List.of(DELETE_ALL, PUT)))))
                .isEqualTo(101); // either branch may be taken
    }

    @Test
    void countsNoKeyAsDeletedTwice() {
        int many = Revision.SUB_LIMIT - 10;
        assertThat(changes(many, DELETE_ALL, DELETE_ALL, DELETE_ALL)).isEqualTo(many);
        assertThat(changes(many, PUT, DELETE_ALL, DELETE_ALL)).isEqualTo(many + 2);
    }

    /** Counting all keys would make a single-key deletion slower as the store grows. */
    @Test
    void doesNotCountKeysForSingleKeyDeletion() {
        Txn deletion = new Txn(List.of(), List.of(DELETE_ONE), List.of());

        assertThat(ChangeCount.atMost(deletion, range -> {
                    throw new AssertionError("counted " + range);
                }))
                .isEqualTo(1);
    }

    /** The rejected request must not reach the Raft log. */
    @Test
    void rejectsTransactionWithMoreChangesThanOneRevisionHolds(@TempDir Path directory) throws IOException {
        ScriptedReplication log = new ScriptedReplication();
        try (MemberStore store = DatastoreAccess.open(
                DatastoreConfig.builder(directory).build(),
                (settings, identity, data) -> log,
                Disks.unlimited(
                        MemberEnvironment.REAL.nanoClock(),
                        MemberEnvironment.REAL.random(),
                        MemberEnvironment.REAL.threads(),
                        new MapStores(ChangeCountTest::full)))) {
            log.sent.clear();

            var deleted = store.delete(new Op.DeleteRange(KeyRange.all(), false));

            assertThat(FailureKinds.kindOf(deleted)).isEqualTo(DatastoreException.Kind.REQUEST_TOO_LARGE);
            assertThat(log.sent).isEmpty();
            var put = store.put(Op.Put.of(Bytes.utf8("a"), Bytes.EMPTY));
            Objects.requireNonNull(log.replica)
                    .apply(List.of(new CommittedEntry(1, 1, log.take().entry())));
            assertThat(put).isCompleted();
        }
    }

    /** Returns a proxy of the store that reports more keys than one revision can change. */
    private static Store full(Store real) {
        return (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("count")) {
                        return Revision.SUB_LIMIT + 1L;
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
