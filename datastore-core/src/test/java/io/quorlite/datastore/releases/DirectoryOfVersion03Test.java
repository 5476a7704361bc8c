package io.quorlite.datastore.releases;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.datastore.TestSqlClient.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatabasesTest;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The directory of a killed member that replicated SQL by pages opens with all its data. {@code golden/v3/README.md}
 * describes the fixtures.
 */
@Timeout(60)
class DirectoryOfVersion03Test {
    private static final String ITEMS =
            "SELECT id || ' ' || substr(name, -5) || ' ' || length(name) FROM item ORDER BY id";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"v3/release.zip", "v3/directory.zip"})
    void replaysPagesFromTheLogAndRecoversTheWal(String fixture) throws Exception {
        Fixtures.unzip(fixture, directory);
        assertThat(SqlFile.verify(directory.resolve("db/sql/1.db"), Throttle.none()))
                .as("commit groups in the file before replay")
                .isOne();

        try (MemberStore store = open()) {
            DatabasesTest.run(store, "shop", "INSERT INTO item (name) VALUES ('later')");

            assertThat(values(store, "shop", ITEMS)).containsExactly("2 Grüße 5", "3 tbolt 800000", "4 later 5");
            assertThat(values(store, "notes", "SELECT body FROM note('raft')")).containsExactly("raft and sqlite");
        }
    }

    @Test
    void replaysKeysLeasesAndUsersFromTheLog() throws Exception {
        Fixtures.unzip("v3/release.zip", directory);

        try (MemberStore store = open()) {
            assertThat(store.status().clusterId()).isEqualTo(0x31171a7265f5ffe4L);
            assertThat(store.status().replication().memberId()).isEqualTo(0x4ff25a429b72891bL);
            assertThat(get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                            .kvs())
                    .containsExactly(
                            new KeyValue(Bytes.utf8("a"), Bytes.utf8("3"), 2, 5, 3, 0),
                            new KeyValue(Bytes.utf8("leased"), Bytes.utf8("x"), 4, 4, 1, 7));
            assertThat(get(store.hash(0))).isEqualTo(new HashResult(1_118_927_914, 5, 3, 5));
            assertThat(get(store.leaseTimeToLive(7, true)).keys()).containsExactly(Bytes.utf8("leased"));
            assertThat(get(store.client(Caller.HOST).accounts().rolesOf("alice")))
                    .containsExactly("reader");
        }
    }

    @Test
    void acceptsWritesBeforeAndAfterFinalizingUpgrade() throws Exception {
        Fixtures.unzip("v3/release.zip", directory);
        try (MemberStore store = open()) {
            assertThat(put(store, "a", "4")).isEqualTo(6);
            assertThat(store.version().current()).isEqualTo(Release.FLOOR);

            get(store.finalizeUpgrade());
            DatabasesTest.run(store, "shop", "INSERT INTO item (name) VALUES ('after')");
        }
        try (MemberStore again = open()) {
            assertThat(put(again, "a", "5")).isEqualTo(7);
            assertThat(again.version().current()).isEqualTo(Release.THIS);
            assertThat(values(again, "shop", ITEMS)).containsExactly("2 Grüße 5", "3 tbolt 800000", "4 after 5");
        }
    }

    private MemberStore open() throws IOException {
        return MemberStore.open(DatastoreConfig.builder(directory)
                .name("n1")
                .clusterToken("golden")
                .build());
    }
}
