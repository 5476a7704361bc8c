package io.quorlite.datastore.releases;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.datastore.TestSqlClient.values;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatabasesTest;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.testing.JdkSensitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The directory of a member that release 0.5 restored opens with all its data. {@code golden/v5/README.md} describes
 * the fixtures.
 */
@Timeout(60)
@JdkSensitive
class DirectoryOfVersion05Test {
    private static final long RESTORED_REVISION = 158_306_955_525L;
    private static final long STOPPED_REVISION = RESTORED_REVISION + 10;
    private static final String ITEMS = "SELECT substr(name, -5) || ' ' || length(name) FROM item ORDER BY rowid";

    private static final long RESTORED_GROUPS = 1;

    @TempDir
    Path directory;

    @ParameterizedTest(name = "WAL lost: {0}")
    @ValueSource(booleans = {false, true})
    void killedMemberHasTheFirstWriteToARestoredDatabase(boolean walLost) throws Exception {
        Fixtures.unzip("v5/killed.zip", directory);
        if (walLost) { // as after a power loss, the write then exists only in the Raft log
            Files.delete(directory.resolve("db/sql/2.db-wal"));
            Files.delete(directory.resolve("db/sql/2.db-shm"));
        }

        try (MemberStore store = open()) {
            assertKeys(store, 190_261_725, STOPPED_REVISION + 1);
            assertThat(values(store, "written", ITEMS)).containsExactly("Grüße 5", "tbolt 800000", "first 5");
            assertThat(values(store, "unwritten", ITEMS)).containsExactly("Grüße 5", "tbolt 800000");
        }
    }

    @Test
    void restoredDatabasesAcceptTheirFirstWriteBeforeAndAfterFinalizingUpgrade() throws Exception {
        Fixtures.unzip("v5/stopped.zip", directory);

        try (MemberStore store = open()) {
            assertKeys(store, -36_144_201, STOPPED_REVISION);
            assertThat(store.version().current()).isEqualTo(Release.FLOOR);
            DatabasesTest.run(store, "written", "INSERT INTO item VALUES ('early')");
            get(store.finalizeUpgrade());
            DatabasesTest.run(store, "unwritten", "INSERT INTO item VALUES ('late')");
        }
        try (MemberStore again = open()) {
            assertThat(put(again, "a", "2")).isEqualTo(STOPPED_REVISION + 1);
            assertThat(again.version().current()).isEqualTo(Release.THIS);
            assertThat(values(again, "written", ITEMS)).containsExactly("Grüße 5", "tbolt 800000", "early 5");
            assertThat(values(again, "unwritten", ITEMS)).containsExactly("Grüße 5", "tbolt 800000", "late 4");
        }
    }

    @Test
    void finalizingUpgradeGivesRestoredDatabasesChecksumsWithoutSendingTheirPages() throws Exception {
        Fixtures.unzip("v5/stopped.zip", directory);
        try (MemberStore store = open()) {
            get(store.finalizeUpgrade());
            for (String name : store.databases().names()) {
                await(
                        "a conversion",
                        () -> Objects.requireNonNull(DatastoreAccess.database(store, name))
                                        .commitGroupCount()
                                > RESTORED_GROUPS);
            }
            assertThat(Files.size(directory.resolve("db/sql/1.db-wal"))).isLessThan(100_000);
        }
        assertThat(DatabaseHeader.positionOf(directory.resolve("db/sql/1.db"))).isNotNull();
    }

    @ParameterizedTest(name = "salvage: {0}")
    @ValueSource(booleans = {false, true})
    void recoveryGivesRestoredDatabasesChecksumsAtOnce(boolean salvage, @TempDir Path old) throws Exception {
        Fixtures.unzip("v5/killed.zip", salvage ? old : directory);
        if (salvage) {
            assertThat(new Salvage(old).into(directory, 42).databases()).isEmpty();
        } else {
            Files.delete(directory.resolve("db/sql/2.db-wal")); // leaves the conversion of "written" to the log
            QuorumLoss.forceNewGroup(directory, 42);
        }

        assertThat(DatabaseHeader.positionOf(directory.resolve("db/sql/1.db"))).isNotNull();
        try (MemberStore store = open()) {
            DatabasesTest.run(store, "unwritten", "INSERT INTO item VALUES ('late')");
            assertThat(Files.size(directory.resolve("db/sql/1.db-wal"))).isLessThan(100_000);
            assertThat(values(store, "unwritten", ITEMS)).containsExactly("Grüße 5", "tbolt 800000", "late 4");
            assertThat(values(store, "written", ITEMS)).containsExactly("Grüße 5", "tbolt 800000", "first 5");
        }
    }

    /** {@code golden/v6/README.md} describes the fixture. */
    @Test
    void replaysConversionInPlace() throws Exception {
        Fixtures.unzip("v6/converted.zip", directory);
        try (MemberStore store = open()) {
            assertThat(values(store, "written", ITEMS)).containsExactly("Grüße 5", "tbolt 800000", "first 5");
        }
    }

    /** Compares the keys with the hash that release 0.5 computed. */
    private static void assertKeys(MemberStore store, int hash, long revision) throws Exception {
        get(store.checkLinearizable());
        assertThat(get(store.hash(0))).isEqualTo(new HashResult(hash, revision, RESTORED_REVISION, revision));
        assertThat(get(store.leaseTimeToLive(7, true)).keys()).containsExactly(Bytes.utf8("leased"));
    }

    private MemberStore open() throws IOException {
        return MemberStore.open(DatastoreConfig.builder(directory)
                .name("n1")
                .clusterToken("golden")
                .build());
    }
}
