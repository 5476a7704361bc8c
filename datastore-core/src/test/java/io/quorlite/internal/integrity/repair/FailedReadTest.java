package io.quorlite.internal.integrity.repair;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.RecordingSink;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.MissingRowException;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.watch.WatchRequest;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An unexplained failure of a read fails only that read; the check that follows decides whether the member is corrupt.
 */
@Timeout(120)
@RealTime
@SafetyVerdict
class FailedReadTest {
    @TempDir
    Path temp;

    private static CompletableFuture<Void> readThrowing(MemberStore store, RuntimeException thrown) {
        return store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE, () -> {
            throw thrown;
        });
    }

    @Test
    void memberKeepsServingIfItsDataIsIntact() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp))) {
            put(store, "a", "1");

            for (RuntimeException thrown :
                    List.of(new MissingRowException("a row is missing"), new IllegalStateException("a bug"))) {
                assertThatThrownBy(() -> get(readThrowing(store, thrown))).hasMessageContaining("is checking its data");
            }

            get(store.hash(0)); // runs after the check, on the same thread
            put(store, "a", "2");
            assertThat(store.status().alarms()).isEmpty();
        }
    }

    @Test
    void checkRaisesCorruptAlarmIfRowIsMissing() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp))) {
            put(store, "a", "1");
            put(store, "a", "2");
            DatastoreAccess.node(store).state().persist();
            try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + temp.resolve("db/quorlite.db"));
                    Statement statement = connection.createStatement()) {
                statement.executeUpdate("DELETE FROM history WHERE revision = " + Revision.firstOf(2));
            }
            RecordingSink sink = new RecordingSink();

            store.watch(sink).create(WatchRequest.of(KeyRange.all(), 2));

            await("the end of the watch", sink::hasFailed);
            await("the alarm", () -> store.status().alarms().contains("CORRUPT"));
        }
    }
}
