package io.quorlite.datastore.releases;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.datastore.TestSqlClient.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatabasesTest;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.JdkSensitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The directory of a killed member with a saved key index and quotas opens with all its data.
 * {@code golden/v4/README.md} describes the fixture.
 */
@Timeout(60)
@JdkSensitive
class DirectoryOfVersion04Test {
    @TempDir
    Path directory;

    @BeforeEach
    void unzipFixture() throws IOException {
        Fixtures.unzip("v4/release.zip", directory);
    }

    @Test
    void hasEveryKeyLeaseAndRow() throws Exception {
        try (MemberStore store = open()) {
            assertThat(get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                            .kvs())
                    .hasSize(511)
                    .contains(
                            new KeyValue(Bytes.utf8("/a/0"), Bytes.utf8("last"), 12, 613, 3, 0),
                            new KeyValue(Bytes.utf8("/a/499"), Bytes.utf8("499"), 511, 511, 1, 0));
            assertThat(get(store.hash(0))).isEqualTo(new HashResult(2_090_471_037, 613, 561, 613));
            assertThat(get(store.leaseTimeToLive(7, true)).keys()).containsExactly(Bytes.utf8("leased"));
            assertThat(store.databases().names()).containsExactlyInAnyOrder("blank", "shop");
            assertThat(values(store, "shop", "SELECT name FROM item")).containsExactly("Grüße");
        }
    }

    /**
     * A start that scans the history table fails at a corrupt row, so a start that succeeds has used the saved index.
     */
    @Test
    void loadsTheSavedKeyIndex() throws Exception {
        try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("db/quorlite.db"))) {
            database.createStatement().execute("UPDATE history SET version = 7 WHERE key = CAST('/a/200' AS BLOB)");
        }

        try (MemberStore store = open()) {
            assertThat(put(store, "a", "1")).isEqualTo(614);
        }
        Files.delete(directory.resolve("db/quorlite.db.keys"));
        assertThatThrownBy(() -> open().close()).hasStackTraceContaining("checksum");
    }

    @Test
    void keepsQuotasAndForeignKeySettingBeforeAndAfterFinalizingUpgrade() throws Exception {
        try (MemberStore store = open()) {
            assertThat(put(store, "/a/1", "before")).isEqualTo(614);
            assertThat(store.version().current()).isEqualTo(Release.FLOOR);
            assertQuotas(store);
            DatabasesTest.run(store, "blank", "CREATE TABLE note AS SELECT 'first' AS body");

            get(store.finalizeUpgrade());
        }
        try (MemberStore again = open()) {
            assertThat(put(again, "/a/1", "after")).isEqualTo(615);
            assertThat(again.version().current()).isEqualTo(Release.THIS);
            assertQuotas(again);
            try (Connection shop = again.databases().dataSource("shop").getConnection()) {
                assertThat(shop.createStatement().executeUpdate("INSERT INTO item VALUES ('orphan', 'no such item')"))
                        .isOne();
            }
            assertThat(values(again, "blank", "SELECT body FROM note")).containsExactly("first");
        }
    }

    private static void assertQuotas(MemberStore store) {
        assertThatThrownBy(() -> put(store, "/a/500", "")).hasMessageContaining("quota of 500 keys");
        assertThatThrownBy(() -> put(store, "/b/1", "v".repeat(900))).hasMessageContaining("quota of 1000 bytes");
    }

    private MemberStore open() throws IOException {
        return MemberStore.open(DatastoreConfig.builder(directory)
                .name("n1")
                .clusterToken("golden")
                .build());
    }
}
