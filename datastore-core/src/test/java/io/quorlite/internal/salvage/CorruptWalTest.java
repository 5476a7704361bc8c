package io.quorlite.internal.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.raft.StoppedMember;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Directories;
import io.quorlite.testing.FileDamage;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A single node whose WALs have the only copy of some keys and rows, and one corrupt value among them. */
@RealTime
@SafetyVerdict
@Full
class CorruptWalTest {
    private static final Bytes CORRUPT = Bytes.utf8("corrupt");
    private static final List<Bytes> LATER =
            IntStream.range(10, 70).mapToObj(i -> Bytes.utf8("later-" + i)).toList();

    private static final String LARGE = "v".repeat(20_000) + "original" + "v".repeat(20_000);

    @TempDir
    Path parent;

    private Path killed;

    /** A reader blocks the checkpoint, as the transfer of a snapshot does, while the log is compacted. */
    @BeforeEach
    void write() throws IOException, SQLException {
        Path running = parent.resolve("running");
        killed = parent.resolve("killed");
        try (MemberStore store = SampleDirectory.open(running)) {
            store.databases().create("shop").join();
            SampleDirectory.sql(store, "shop", "CREATE TABLE orders (text)");
            record(store, "test/password", "old");
            for (int i = 0; i < 3; i++) {
                record(store, "test/other-" + i, "the other record");
            }
        }
        Directories.copy(running, parent.resolve("empty"));
        try (MemberStore store = SampleDirectory.open(running);
                Connection reader = DriverManager.getConnection("jdbc:sqlite:" + running.resolve("db/quorlite.db"));
                Statement statement = reader.createStatement();
                ResultSet open = statement.executeQuery("SELECT * FROM sqlite_schema")) {
            assertThat(open.next()).isTrue();
            record(store, "test/password", "new");
            store.put(Op.Put.of(CORRUPT, Bytes.utf8(LARGE))).join();
            SampleDirectory.sql(store, "shop", "INSERT INTO orders VALUES ('" + LARGE + "')");
            for (Bytes key : LATER) {
                store.put(Op.Put.of(key, Bytes.utf8("v".repeat(30_000)))).join();
                SampleDirectory.sql(store, "shop", "INSERT INTO orders VALUES ('later')");
                DatastoreAccess.node(store).replication().compactLog().join();
            }
            Directories.copyRunning(running, killed);
        }
    }

    @Test
    void salvageAfterStartCorrectsFlippedBitInSqlFrame() throws IOException, SQLException {
        FileDamage.replace(killed.resolve("db/sql/1.db-wal"), "original", "nriginal");
        try (MemberStore store = SampleDirectory.open(killed)) {
            assertThatThrownBy(() -> rows(store)).hasMessageContaining("recover salvage");
        }
        assertThat(killed.resolve("db/sql/1.db.damaged-frames")).exists();

        assertThat(new Salvage(killed).into(parent.resolve("new"), 42).databases())
                .isEmpty();

        try (MemberStore store = SampleDirectory.open(parent.resolve("new"))) {
            assertThat(rows(store)).hasSize(1 + LATER.size()).startsWith(LARGE);
        }
    }

    @Test
    void salvageAfterFailedStartKeepsTheKeysAfterTheCorruptFrame() throws IOException {
        FileDamage.replace(killed.resolve("db/quorlite.db-wal"), "original", "XXXXXXXX");
        assertThatThrownBy(() -> SampleDirectory.open(killed).close()).isInstanceOf(IOException.class);
        assertThat(killed.resolve("db/quorlite.db.damaged-frames")).exists();

        Losses losses = new Salvage(killed).into(parent.resolve("new"), 42);

        assertThat(losses.keys()).containsOnlyKeys(CORRUPT);
        assertThat(losses.laterWrites()).isFalse();
        assertThat(losses.unidentified()).isZero();
        assertThat(keysIn(parent.resolve("new"))).isEqualTo(LATER);
    }

    @Test
    void startThatCannotReplaceTheWalLeavesItForTheSalvage() throws IOException {
        FileDamage.replace(killed.resolve("db/quorlite.db-wal"), "original", "XXXXXXXX");
        Files.createDirectory(killed.resolve("db/quorlite.db-wal.new"));
        assertThatThrownBy(() -> SampleDirectory.open(killed).close()).isInstanceOf(IOException.class);

        new Salvage(killed).into(parent.resolve("new"), 42);

        assertThat(keysIn(parent.resolve("new"))).isEqualTo(LATER);
    }

    /** After a forced recovery, a kept WAL may have more commit groups than the history that replaced them. */
    @Test
    void salvageIgnoresTheWalOfAnAbandonedHistory() throws IOException, SQLException {
        Path node = parent.resolve("empty");
        try (MemberStore store = SampleDirectory.open(node)) {
            SampleDirectory.sql(store, "shop", "INSERT INTO orders VALUES ('current')");
        }
        Files.copy(killed.resolve("db/sql/1.db-wal"), node.resolve("db/sql/1.db.damaged-frames"));

        assertThat(new Salvage(node).into(parent.resolve("new"), 42).isEmpty()).isTrue();

        try (MemberStore store = SampleDirectory.open(parent.resolve("new"))) {
            assertThat(rows(store)).containsExactly("current");
        }
    }

    /** @param wal the WAL's name: a start has kept it already, or the forced recovery is the first to open it */
    @ParameterizedTest
    @ValueSource(strings = {"1.db.damaged-frames", "1.db-wal"})
    void forcedRecoveryHidesAbandonedCommitsFromLaterSalvages(String wal) throws IOException, SQLException {
        Path node = parent.resolve("empty");
        FileDamage.replace(killed.resolve("db/sql/1.db-wal"), "original", "nriginal");
        Files.copy(killed.resolve("db/sql/1.db-wal"), node.resolve("db/sql").resolve(wal));
        forceSingle(node);
        try (MemberStore store = SampleDirectory.open(node)) {
            for (int i = 0; i <= LATER.size(); i++) {
                SampleDirectory.sql(store, "shop", "INSERT INTO orders VALUES ('current')");
            }
        }
        FileDamage.replace(node.resolve("db/sql/1.db"), "current", "XXXXXXX");

        assertThat(new Salvage(node).into(parent.resolve("new"), 42).databases())
                .isEmpty();

        try (MemberStore store = SampleDirectory.open(parent.resolve("new"))) {
            assertThat(rows(store)).containsOnly("current");
        }
    }

    @Test
    void forcedRecoveryRetiresTheKeptWalsOfDatabasesThatTheLogContinues() throws IOException, SQLException {
        Path node = parent.resolve("empty");
        byte[] lagging = Files.readAllBytes(node.resolve("db/sql/1.db"));
        try (MemberStore store = SampleDirectory.open(node)) {
            SampleDirectory.sql(store, "shop", "INSERT INTO orders VALUES ('current')");
        }
        Files.write(node.resolve("db/sql/1.db"), lagging);
        List<String> files = List.of("db/quorlite.db", "db/sql/1.db");
        for (String file : files) {
            Files.copy(killed.resolve(file + "-wal"), node.resolve(file + ".damaged-frames"));
        }

        forceSingle(node);

        for (String file : files) {
            assertThat(node.resolve(file + ".damaged-frames")).doesNotExist();
            assertThat(node.resolve(file + ".damaged-frames-old")).exists();
        }
        try (MemberStore store = SampleDirectory.open(node)) {
            assertThat(rows(store)).containsExactly("current");
        }
    }

    @Test
    void forcedRecoveryLeavesTheOnlyCopyOfSqlCommitsForTheSalvage() throws IOException, SQLException {
        FileDamage.replace(killed.resolve("db/sql/1.db-wal"), "original", "nriginal");
        SampleDirectory.open(killed).close();
        forceSingle(killed);

        assertThat(new Salvage(killed).into(parent.resolve("new"), 42).databases())
                .isEmpty();

        try (MemberStore store = SampleDirectory.open(parent.resolve("new"))) {
            assertThat(rows(store)).hasSize(1 + LATER.size()).startsWith(LARGE);
        }
    }

    @Test
    void forcedRecoveryLeavesTheKeptWalIfTheLogStartsWithinTheMissingGroup() throws IOException {
        FileDamage.replace(killed.resolve("db/sql/1.db-wal"), "original", "nriginal");
        SampleDirectory.open(killed).close();
        MemberIdentity identity = Objects.requireNonNull(IdentityFile.find(killed));
        Proposal secondChunk = new Proposal(new RequestId(1, 0), new PageChunk(1, 2, 7, 1, Bytes.EMPTY, null));
        new StoppedMember(killed.resolve("raft"), identity.self(), identity.initialMembers())
                .becomeSurvivor(0, 0, List.of(CommandCodec.encode(List.of(secondChunk), 64)));

        forceSingle(killed);

        assertThat(killed.resolve("db/sql/1.db.damaged-frames")).exists();
    }

    @Test
    void forcedRecoveryLeavesTheOnlyCopyOfKeysForTheSalvage() throws IOException {
        FileDamage.replace(killed.resolve("db/quorlite.db-wal"), "original", "XXXXXXXX");
        forceSingle(killed);

        Losses losses = new Salvage(killed).into(parent.resolve("new"), 42);

        assertThat(losses.keys()).containsOnlyKeys(CORRUPT);
        assertThat(keysIn(parent.resolve("new"))).isEqualTo(LATER);
    }

    @Test
    void salvageDoesNotRevertThePageOfACorruptRecord() throws IOException {
        FileDamage.replace(killed.resolve("db/quorlite.db-wal"), "the other record", "XXX other record");

        Losses losses = new Salvage(killed).into(parent.resolve("new"), 42);

        try (MemberStore store = SampleDirectory.open(parent.resolve("new"))) {
            assertThat(store.system().list("test/"))
                    .extracting(SystemRecord::value)
                    .containsExactly(Bytes.utf8("new"));
        }
        assertThat(losses.unidentified()).isEqualTo(3);
    }

    @Test
    void salvageIgnoresOutdatedWals() throws IOException, SQLException {
        Path node = parent.resolve("running");
        try (MemberStore store = SampleDirectory.open(node)) {
            store.delete(new Op.DeleteRange(KeyRange.single(CORRUPT), false)).join();
            store.put(Op.Put.of(LATER.get(0), Bytes.utf8("the newest value"))).join();
            SampleDirectory.sql(store, "shop", "DELETE FROM orders WHERE text != 'later'");
        }
        for (String database : List.of("db/quorlite.db", "db/sql/1.db")) {
            Files.copy(killed.resolve(database + "-wal"), node.resolve(database + ".damaged-frames"));
        }
        FileDamage.replace(node.resolve("db/quorlite.db"), "newest", "XXXXXX");

        Losses losses = new Salvage(node).into(parent.resolve("new"), 42);

        assertThat(losses.keys()).containsOnlyKeys(LATER.get(0));
        assertThat(keysIn(parent.resolve("new"))).isEqualTo(LATER.subList(1, LATER.size()));
        try (MemberStore store = SampleDirectory.open(parent.resolve("new"))) {
            assertThat(rows(store)).hasSize(LATER.size()).containsOnly("later");
        }
    }

    private static List<String> rows(MemberStore store) throws SQLException {
        return SampleDirectory.sql(store, "shop", "SELECT text FROM orders ORDER BY rowid");
    }

    private static List<Bytes> keysIn(Path directory) throws IOException {
        try (MemberStore store = SampleDirectory.open(directory)) {
            return store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE).join().kvs().stream()
                    .map(KeyValue::key)
                    .toList();
        }
    }

    private static void record(MemberStore store, String name, String value) {
        assertThat(store.system().commit(SystemTxn.put(name, Bytes.utf8(value))).join())
                .isTrue();
    }

    private static void forceSingle(Path directory) throws IOException {
        try (StoppedDirectory stopped = StoppedDirectory.open(directory)) {
            stopped.formNewGroup(41);
        }
    }
}
