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
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The directory of a killed member of release 0.2 opens with all its data. {@code golden/v2/README.md} describes the
 * fixture.
 */
@Timeout(60)
class DirectoryOfFormat2Test {
    /** The rows of {@code shop}. Two columns have a random value and a timestamp, which replay must reproduce. */
    static final String ITEMS = "SELECT concat_ws(' ', id, name, tag, added) FROM item WHERE id > 1 ORDER BY id";

    static final String BOLT = "2 bolt C40CC8D6 2026-12-26 06:42:07";
    static final String GREETINGS = "3 Grüße 33F2177B 2026-12-26 06:42:07";

    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        Fixtures.unzip("v2/directory.zip", directory);
    }

    @Test
    void keepsIdentityKeysLeasesAndUsers() throws Exception {
        try (MemberStore store = open()) {
            assertThat(store.status().clusterId()).isEqualTo(0x3d7e904f3fdd7af5L);
            assertThat(store.status().replication().memberId()).isEqualTo(0x132b49d14158be1bL);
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
    void replaysSqlTransactionsThatExistOnlyInTheLog() throws Exception {
        assertThat(namesInShopFile()).as("the fixture before replay").isEqualTo("nut");

        try (MemberStore store = open()) {
            assertThat(values(store, "shop", ITEMS)).containsExactly(BOLT, GREETINGS);
            assertThat(values(store, "shop", "SELECT count(*) FROM item")).containsExactly(2L);
            assertThat(values(store, "notes", "SELECT body FROM note('raft')")).containsExactly("raft and sqlite");
        }
    }

    @Test
    void acceptsWritesBeforeAndAfterFinalizingUpgrade() throws Exception {
        try (MemberStore store = open()) {
            assertThat(put(store, "a", "4")).isEqualTo(6);
            DatabasesTest.run(store, "shop", "INSERT INTO item (name) VALUES ('before')");
            assertThat(store.version().current()).isEqualTo(Release.FLOOR);

            get(store.finalizeUpgrade());
            DatabasesTest.run(store, "shop", "INSERT INTO item (name) VALUES ('after')");
        }
        try (MemberStore again = open()) {
            assertThat(put(again, "a", "5")).isEqualTo(7);
            assertThat(again.version().current()).isEqualTo(Release.THIS);
            assertThat(values(again, "shop", "SELECT id || name FROM item ORDER BY id"))
                    .containsExactly("2bolt", "3Grüße", "4before", "5after");
        }
    }

    private String namesInShopFile() throws SQLException {
        String url = "jdbc:sqlite:" + directory.resolve("db/sql/1.db").toUri() + "?immutable=1";
        try (Connection file = DriverManager.getConnection(url);
                ResultSet names = file.createStatement().executeQuery("SELECT group_concat(name) FROM item")) {
            return names.getString(1);
        }
    }

    private MemberStore open() throws IOException {
        return MemberStore.open(DatastoreConfig.builder(directory)
                .name("n1")
                .clusterToken("golden")
                .build());
    }
}
