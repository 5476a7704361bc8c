package io.quorlite.datastore.releases;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.TestSqlClient.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatabasesTest;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.testing.JdkSensitive;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The directory of a killed member of release 0.6 opens with all its data. {@code golden/v6/README.md} describes the
 * fixture.
 */
@Timeout(60)
@JdkSensitive
class DirectoryOfVersion06Test {
    private static final String ITEMS = "SELECT substr(name, -5) || ' ' || length(name) FROM item ORDER BY rowid";

    @ParameterizedTest(name = "WAL lost: {0}")
    @ValueSource(booleans = {false, true})
    void killedMemberHasTheCommitsWithReceipts(boolean walLost, @TempDir Path directory) throws Exception {
        Fixtures.unzip("v6/killed.zip", directory);
        if (walLost) { // as after a power loss, the commits then exist only in the Raft log
            Files.delete(directory.resolve("db/sql/1.db-wal"));
            Files.delete(directory.resolve("db/sql/1.db-shm"));
        }
        DatastoreConfig config = DatastoreConfig.builder(directory)
                .name("n1")
                .clusterToken("golden")
                .build();

        try (MemberStore store = MemberStore.open(config)) {
            get(store.checkLinearizable());
            assertThat(get(store.hash(0))).isEqualTo(new HashResult(-2_012_335_199, 4, -1, 4));
            assertThat(get(store.leaseTimeToLive(7, true)).keys()).containsExactly(Bytes.utf8("leased"));
            assertThat(store.version().current()).isEqualTo(new Release(0, 6));
            get(store.finalizeUpgrade());
            DatabasesTest.run(store, "shop", "INSERT INTO item VALUES ('new')");
            assertThat(values(store, "shop", ITEMS)).containsExactly("Grüße 5", "tbolt 800000", "last 4", "new 3");
        }
    }
}
