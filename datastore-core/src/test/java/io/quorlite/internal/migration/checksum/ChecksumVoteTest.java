package io.quorlite.internal.migration.checksum;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.TestSqlClient.awaitValues;
import static io.quorlite.datastore.TestSqlClient.repeat;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests three members whose database has the backup's format, as after a restore by release 0.5. */
@Timeout(60)
@RealTime
@SafetyVerdict
@Full
class ChecksumVoteTest {
    private static final String BALANCE = "SELECT balance FROM account";
    private static final String OTHER_WRITE = "CREATE TABLE IF NOT EXISTS other(a)";

    @TempDir
    Path temp;

    private LoopbackCluster cluster;

    @BeforeEach
    void restoreWithoutChecksum() throws Exception {
        cluster = new LoopbackCluster(temp, config -> {}).startAll();
        get(leader().databases().create("app"));
        repeat(this::leader, "app", "CREATE TABLE IF NOT EXISTS account AS SELECT 'EUR 1000' AS balance");
        assertBalances();
        cluster.close();
        for (int member = 0; member < LoopbackCluster.SIZE; member++) {
            SqlFile.detach(file(member));
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void corruptLeaderNeitherWinsATieNorKeepsItsValue() throws Exception {
        corrupt(0);
        MemberStore corrupt = cluster.start(0);
        cluster.start(1);
        GrowingCluster.retried(() -> get(leader().transferLeadership(GrowingCluster.id(corrupt))));
        await(
                "the tie",
                () -> cluster.members().stream()
                        .allMatch(store -> store.databases().status().get(0).needsCopy()));

        assertThatThrownBy(() -> repeat(this::leader, "app", OTHER_WRITE)).hasMessageContaining("start n2");

        cluster.start(2);
        assertConvertedAndIdentical();
    }

    @Test
    void replicasWithDifferentHeadersNeedNoRepair() throws Exception {
        try (RandomAccessFile file =
                new RandomAccessFile(file(1).toFile(), "rw")) { // SQLite's change counters may differ
            for (int offset : new int[] {24, 92}) {
                file.seek(offset);
                file.writeInt(77);
            }
        }
        List<MemberStore> members = cluster.startAll().members();

        assertConvertedAndIdentical();
        assertThat(members)
                .allMatch(store -> DatastoreAccess.node(store).sql().rebuild().done() == 0);
    }

    private void awaitConverted() throws Exception {
        for (MemberStore store : cluster.members()) {
            await(
                    "the conversion",
                    () -> !Objects.requireNonNull(DatastoreAccess.database(store, "app"))
                            .restored()
                            .lacksChecksum());
        }
    }

    private void assertConvertedAndIdentical() throws Exception {
        awaitConverted();
        repeat(this::leader, "app", OTHER_WRITE);
        assertBalances();
        await(
                "the deletion of the reports",
                () -> leader().system().list(ChecksumReports.PREFIX).isEmpty());
        cluster.close();
        assertThat(DatabaseHeader.positionOf(file(0))).isNotNull();
        assertThat(file(0)).hasSameBinaryContentAs(file(1)).hasSameBinaryContentAs(file(2));
    }

    private void assertBalances() throws Exception {
        for (MemberStore store : cluster.members()) {
            assertThat(awaitValues(store, "app", BALANCE)).containsExactly("EUR 1000");
        }
    }

    private void corrupt(int member) throws IOException {
        String content = Files.readString(file(member), StandardCharsets.ISO_8859_1);
        assertThat(content).contains("EUR 1000");
        Files.writeString(file(member), content.replace("EUR 1000", "EUR 9000"), StandardCharsets.ISO_8859_1);
    }

    private MemberStore leader() throws Exception {
        return cluster.member(cluster.leader());
    }

    private Path file(int member) {
        return temp.resolve("n" + member + "/db/sql/1.db");
    }
}
