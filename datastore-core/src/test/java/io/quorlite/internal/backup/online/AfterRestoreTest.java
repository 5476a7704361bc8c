package io.quorlite.internal.backup.online;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.RestoreOptions;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.RecordingSink;
import io.quorlite.datastore.internal.Accounts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The state of a store right after a restore, before any write. */
@Timeout(120)
@RealTime
@SafetyVerdict
class AfterRestoreTest {
    @TempDir
    Path temp;

    private MemberStore open(String name) throws Exception {
        return MemberStore.open(DatastoreConfig.inDirectory(temp.resolve(name)));
    }

    private Path backupOfOneKey(MemberStore store) throws Exception {
        put(store, "a", "1");
        store.backup(temp.resolve("backup.db"));
        return temp.resolve("backup.db");
    }

    @Test
    void watchesReadsAndHashesWorkAtTheRestoredRevision() throws Exception {
        try (MemberStore store = open("running")) {
            store.restoreCluster(backupOfOneKey(store), false, bytes -> {});
            assertServesAtItsRevision(store);
        }
        MemberStore.restore(temp.resolve("backup.db"), DatastoreConfig.inDirectory(temp.resolve("new")));
        try (MemberStore store = open("new")) {
            assertServesAtItsRevision(store);
        }
    }

    private static void assertServesAtItsRevision(MemberStore store) throws Exception {
        long restored = store.revision();
        RecordingSink beforeWrite = watch(store, restored);
        await(
                "the end of the catch-up",
                () -> beforeWrite.hasFailed()
                        || DatastoreAccess.node(store).hub().stats().slowWatchers() == 0);
        assertThat(get(store.range(Op.Range.of(KeyRange.all(), restored, 0), ReadLevel.LINEARIZABLE))
                        .count())
                .isOne();
        assertThat(get(store.hash(restored)).compactRevision()).isEqualTo(restored);
        watch(store, restored - 1).await(all -> all.stream().anyMatch(WatchMessage.Compacted.class::isInstance));

        put(store, "a", "2");

        for (RecordingSink sink : List.of(beforeWrite, watch(store, restored))) {
            assertThat(sink.awaitEvents(1))
                    .extracting(event -> event.kv().modRevision())
                    .containsExactly(restored + 1);
        }
        assertThat(store.status().alarms()).isEmpty();
    }

    private static RecordingSink watch(MemberStore store, long revision) {
        RecordingSink sink = new RecordingSink();
        store.watch(sink).create(WatchRequest.of(KeyRange.all(), revision));
        return sink;
    }

    @Test
    void undoingARestoreTurnsAuthenticationOffOnlyOnRequest() throws Exception {
        Path backup;
        try (MemberStore other = open("other")) {
            Accounts accounts = other.client(Caller.HOST).accounts();
            get(accounts.change(AuthChange.addUser("root", null)));
            get(accounts.change(AuthChange.grantRole("root", "root")));
            get(accounts.change(AuthChange.enable()));
            backup = backupOfOneKey(other);
        }
        try (MemberStore store = open("store")) {
            assertThatThrownBy(
                            () -> store.restoreCluster(backup, new RestoreOptions(false, true, 0, false), bytes -> {}))
                    .hasMessageContaining("another cluster");
            long restored =
                    store.restoreCluster(backup, new RestoreOptions(true, false, 5_000_000, false), bytes -> {});
            assertThat(restored).isEqualTo(5_000_002);
            assertThat(DatastoreAccess.node(store).state().auth().isEnabled()).isTrue();

            Path before = temp.resolve("store/db/before-" + restored + ".db");
            await("the backup of the former data", () -> Files.exists(before));
            store.restoreCluster(before, RestoreOptions.NONE, bytes -> {});
            assertThat(DatastoreAccess.node(store).state().auth().isEnabled()).isTrue();
            store.restoreCluster(before, new RestoreOptions(false, false, 0, true), bytes -> {});

            assertThat(DatastoreAccess.node(store).state().auth().isEnabled()).isFalse();
            assertThat(DatastoreAccess.node(store).state().auth().users()).isEmpty();
        }
    }
}
