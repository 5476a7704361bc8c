package io.quorlite.agent.data.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reading SQLite files with the rows that kine writes for k3s. */
class KineFileTest {
    private static final ClientCredentials NONE = new ClientCredentials("--", null, null, null);

    @TempDir
    Path folder;

    /** Early kine versions declared the name column as INTEGER, which SQLite does not enforce. */
    @ParameterizedTest
    @ValueSource(strings = {"INTEGER", "TEXT"})
    void listsLatestRowOfEachLiveKeyWithoutModifyingFile(String names) throws Exception {
        Path file = folder.resolve("not called state é.db");
        try (Connection kine = create(file, names)) {
            writeWhatK3sDoes(kine);
            byte[] before = Files.readAllBytes(file);
            byte[] log = Files.readAllBytes(file.resolveSibling(file.getFileName() + "-wal"));
            assertThat(log)
                    .as("kine has it open, and has yet to fold its log in")
                    .isNotEmpty();

            assertThat(read(file, ""))
                    .containsExactly(
                            "/bootstrap/5f1d=\u0000certificates",
                            "/registry/events/default/a=event (leased)",
                            "/registry/health={\"health\":\"true\"}",
                            "/registry/namespaces/again=new",
                            "/registry/namespaces/default=third");
            assertThat(read(file, "/registry/n")).hasSize(2);

            assertThat(Files.readAllBytes(file)).isEqualTo(before);
            assertThat(Files.readAllBytes(file.resolveSibling(file.getFileName() + "-wal")))
                    .isEqualTo(log);
            insert(kine, "/registry/z", 0, 0, "goes on");
            assertThat(read(file, "")).hasSize(6);
        }
        byte[] closed = Files.readAllBytes(file);
        assertThat(read(file, "")).as("nobody has it open").hasSize(6);
        assertThat(file).hasBinaryContent(closed);
        assertThat(folder).isDirectoryNotContaining("glob:**-*");
    }

    /** Without a WAL, no side file shows that an application has the database open. */
    @Test
    void locksOutWritersWhileReadingFileWithoutWal() throws Exception {
        Path file = folder.resolve("state.db");
        try (Connection kine = create(file, "TEXT");
                Statement statement = kine.createStatement()) {
            writeWhatK3sDoes(kine);
            statement.execute("PRAGMA journal_mode = DELETE");
            statement.execute("PRAGMA busy_timeout = 1");
            try (CopySource source = new KineFile(file, Bytes.utf8(""));
                    KeyReader entries = source.entries()) {
                assertThat(entries.next()).isNotNull();
                assertThatThrownBy(() -> insert(kine, "/registry/z", 0, 0, "meanwhile"))
                        .hasMessageContaining("locked");
            }
            insert(kine, "/registry/z", 0, 0, "later");
        }
    }

    /** A killed k3s leaves a WAL that holds part of the data. */
    @Test
    void readsWalLeftByKilledProcess() throws Exception {
        Path file = folder.resolve("state.db");
        Path killed = Files.createDirectory(folder.resolve("killed")).resolve("state.db");
        try (Connection kine = create(file, "TEXT")) {
            writeWhatK3sDoes(kine);
            Files.copy(file, killed);
            Files.copy(folder.resolve("state.db-wal"), killed.resolveSibling("state.db-wal"));
        }
        byte[] before = Files.readAllBytes(killed);
        byte[] log = Files.readAllBytes(killed.resolveSibling("state.db-wal"));

        assertThat(read(killed, "")).hasSize(5);

        assertThat(Files.readAllBytes(killed)).isEqualTo(before);
        assertThat(Files.readAllBytes(killed.resolveSibling("state.db-wal"))).isEqualTo(log);
    }

    @Test
    void rejectsUnsupportedFilesByContent() throws Exception {
        Path text = Files.writeString(folder.resolve("state.db"), "no database");
        Path other = folder.resolve("other.db");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + other);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE something (id INTEGER)");
        }
        for (Path file : List.of(text, other)) {
            assertThatThrownBy(() -> Sources.open(file.toString(), Bytes.EMPTY, NONE))
                    .hasMessageContaining("is neither an etcd snapshot file");
        }
        assertThatThrownBy(() -> Sources.open(folder.toString(), Bytes.EMPTY, NONE))
                .hasMessageContaining("is a directory");
    }

    @Test
    void suggestedRestoreQuotesThePath() throws Exception {
        Path file = Files.writeString(folder.resolve("my backup.db"), "no database");

        assertThatThrownBy(() -> Sources.open(file.toString(), Bytes.EMPTY, NONE))
                .isInstanceOfSatisfying(
                        AgentException.class, e -> assertThat(e.hint()).endsWith(" restore '" + file + "'"));
    }

    private static List<String> read(Path file, String prefix) throws Exception {
        List<String> found = new ArrayList<>();
        try (CopySource source = Sources.open(file.toString(), Bytes.utf8(prefix), NONE);
                KeyReader entries = source.copiedKeys()) {
            for (KeyValue entry = entries.next(); entry != null; entry = entries.next()) {
                found.add(new String(entry.key().unsafeArray(), StandardCharsets.UTF_8) + "="
                        + new String(entry.value().unsafeArray(), StandardCharsets.UTF_8)
                        + (entry.lease() != 0 ? " (leased)" : ""));
                if (entry.lease() != 0) {
                    assertThat(source.ttlSeconds(entry.lease())).isEqualTo(3660);
                }
            }
        }
        return found;
    }

    private static Connection create(Path file, String names) throws SQLException {
        Connection kine = DriverManager.getConnection("jdbc:sqlite:" + file);
        try (Statement statement = kine.createStatement()) {
            statement.execute("PRAGMA journal_mode = WAL");
            statement.execute("PRAGMA wal_autocheckpoint = 0");
            statement.execute("CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name " + names
                    + ", created INTEGER, deleted INTEGER, create_revision INTEGER, prev_revision INTEGER,"
                    + " lease INTEGER, value BLOB, old_value BLOB)");
            statement.execute("CREATE INDEX kine_name_index ON kine (name)");
            statement.execute("CREATE UNIQUE INDEX kine_name_prev_revision_uindex ON kine (name, prev_revision)");
            statement.execute("PRAGMA wal_checkpoint(TRUNCATE)");
        }
        return kine;
    }

    private static void writeWhatK3sDoes(Connection kine) throws SQLException {
        insert(kine, "compact_rev_key", 0, 0, "");
        insert(kine, "/registry/health", 0, 0, "{\"health\":\"true\"}");
        insert(kine, "/bootstrap/5f1d", 0, 0, "\u0000certificates");
        insert(kine, "/registry/namespaces/default", 0, 0, "first");
        insert(kine, "/registry/namespaces/default", 4, 0, "second");
        insert(kine, "/registry/namespaces/gone", 0, 0, "was there");
        insert(kine, "/registry/namespaces/gone", -6, 0, null);
        insert(kine, "/registry/namespaces/again", 0, 0, "old");
        insert(kine, "/registry/namespaces/again", -8, 0, null);
        insert(kine, "gap-10", -1, 0, null);
        insert(kine, "/registry/namespaces/again", 9, 0, "new");
        insert(kine, "/registry/namespaces/default", 5, 0, "third");
        insert(kine, "/registry/events/default/a", 0, 3660, "event");
    }

    /**
     * Inserts a row as kine does.
     *
     * @param previous the key's previous revision; negated for a deletion
     */
    private static void insert(Connection kine, String name, int previous, int lease, @Nullable String value)
            throws SQLException {
        try (PreparedStatement insert =
                kine.prepareStatement("INSERT INTO kine (name, created, deleted, create_revision,"
                        + " prev_revision, lease, value, old_value) VALUES (?, ?, ?, ?, ?, ?, ?, ?)")) {
            insert.setString(1, name);
            insert.setInt(2, previous == 0 ? 1 : 0);
            insert.setInt(3, previous < 0 ? 1 : 0);
            insert.setInt(4, 0);
            insert.setInt(5, Math.abs(previous));
            insert.setInt(6, lease);
            insert.setBytes(7, value == null ? null : value.getBytes(StandardCharsets.UTF_8));
            insert.setBytes(8, null);
            insert.executeUpdate();
        }
    }
}
