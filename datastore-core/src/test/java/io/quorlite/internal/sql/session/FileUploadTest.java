package io.quorlite.internal.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.internal.ImportStatements;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the leader's side of an import with files that {@code sql import} would not send. */
@Timeout(60)
class FileUploadTest {
    private static final int PAGE_BYTES = 8192;
    private static final String ROWS =
            "CREATE TABLE t(a, b); CREATE INDEX i ON t(a); INSERT INTO t VALUES (1, 2), (3, 4);";
    private static final String EDIT = ROWS + "PRAGMA writable_schema = ON;";

    @TempDir
    private static Path folder;

    private static MemberStore store;
    private static int count;

    private Connection connection;

    @BeforeAll
    static void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    @BeforeEach
    void connect() throws SQLException {

        connection = store.databases().dataSource("test" + ++count).getConnection();
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
        store.databases().quotaBytes(0);
    }

    private static byte[] file(String script) throws Exception {
        return file("", script);
    }

    private static byte[] file(String format, String script) throws Exception {
        Path file = Files.createTempFile(folder, "source", ".db");
        try (Connection source = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = source.createStatement()) {
            statement.executeUpdate("PRAGMA synchronous = OFF;"
                    + (format.isEmpty() ? "PRAGMA page_size = 8192; PRAGMA auto_vacuum = 2;" : format) + script);
        }
        return Files.readAllBytes(file);
    }

    private void append(long offset, byte[] chunk) throws SQLException {
        try (PreparedStatement append = connection.prepareStatement(ImportStatements.APPEND)) {
            append.setLong(1, offset);
            append.setBytes(2, chunk);
            append.execute();
        }
    }

    private void finish(long bytes) throws SQLException {
        try (PreparedStatement finish = connection.prepareStatement(ImportStatements.FINISH)) {
            finish.setLong(1, bytes);
            finish.execute();
        }
    }

    private void upload(byte[] file) throws SQLException {
        append(0, file);
        finish(file.length);
    }

    private String value(String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : "none";
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private void replace(byte[] file) throws SQLException {
        append(0, file);
        try (PreparedStatement replace = connection.prepareStatement(ImportStatements.REPLACE)) {
            replace.setLong(1, file.length);
            replace.execute();
        }
    }

    @Test
    @Full // waits for the idle limit of the write lock
    void replacesNonEmptyDatabaseAndRollsBackTransactionThatReadItsOldRows() throws Exception {
        execute("CREATE TABLE t(a, b); INSERT INTO t VALUES (100, zeroblob(500000))");
        assertFails(() -> replace(new byte[PAGE_BYTES]), "42000", "not a SQLite database");
        try (Connection other = store.databases().dataSource("test" + count).getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("UPDATE t SET a = a + 1 RETURNING a");

            replace(file(ROWS));

            assertFails(other::commit, "40001", "");
        }
        assertThat(value("SELECT sum(a) FROM t")).isEqualTo("4");
        assertThat(value("PRAGMA integrity_check")).isEqualTo("ok");
    }

    private static List<String> stagedFiles() throws IOException {
        return Directories.files(folder.resolve("data")).stream()
                .map(Path::toString)
                .filter(path -> path.contains(".import-"))
                .toList();
    }

    private static void assertFails(ThrowingCallable call, String sqlState, String message) throws IOException {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(sqlState));
        assertThat(stagedFiles()).isEmpty();
    }

    /** Asserts that the database is still empty and healthy, by importing a valid file. */
    private void assertImports() throws Exception {
        upload(file(ROWS));
        execute("INSERT INTO t VALUES (5, 6)");
        assertThat(value("SELECT sum(a) FROM t")).isEqualTo("9");
        assertThat(stagedFiles()).isEmpty();
    }

    @Test
    void rejectsTruncatedAndCorruptFiles() throws Exception {
        byte[] valid = file(ROWS);
        assertFails(() -> upload(Arrays.copyOf(valid, 50)), "42000", "not a SQLite database");
        assertFails(() -> upload(Arrays.copyOf(valid, valid.length - PAGE_BYTES)), "42000", "its header says");
        assertFails(() -> upload(Arrays.copyOf(valid, valid.length + 1)), "42000", "its header says");
        for (int at = 0; at < valid.length; at += PAGE_BYTES) {
            byte[] corrupt = valid.clone();
            Arrays.fill(corrupt, at == 0 ? 100 : at, at + PAGE_BYTES, (byte) 0x55);
            assertFails(() -> upload(corrupt), "42000", "cannot import the file");
        }
        assertImports();
    }

    @Test
    void rejectsOtherFileFormats() throws Exception {
        for (String format : List.of(
                "PRAGMA page_size = 4096; PRAGMA auto_vacuum = 2;",
                "PRAGMA page_size = 8192;",
                "PRAGMA page_size = 8192; PRAGMA encoding = 'UTF-16'; PRAGMA auto_vacuum = 2;",
                "PRAGMA page_size = 8192; PRAGMA auto_vacuum = 2; PRAGMA journal_mode = WAL;")) {
            assertFails(() -> upload(file(format, ROWS)), "42000", "it must have page_size 8192");
        }
    }

    @Test
    void rejectsSchemaThatIsMalformedReservedOrInconsistent() throws Exception {
        String table = EDIT + "UPDATE sqlite_schema SET sql = '%s' WHERE name = 't'";
        assertFails(() -> upload(file(table.formatted("CREATE TABLE t(a, b CHECK (c))"))), "42000", "malformed");
        assertFails(() -> upload(file(table.formatted("CREATE TABLE t(a, b, c AS (uuid()))"))), "42000", "malformed");
        assertFails(
                () -> upload(file(EDIT + "UPDATE sqlite_schema SET sql = 'CREATE INDEX i ON t(b)' WHERE name = 'i'")),
                "42000",
                "missing from index i");
        assertFails(() -> upload(file(EDIT + "UPDATE sqlite_schema SET type = upper(type)")), "42000", "did not write");
        assertFails(() -> upload(file("CREATE TABLE '_Quorlite'(a)")), "0A500", "reserved");
        assertImports();
    }

    @Test
    void rejectsSchemaThatNestsTooDeeply() throws Exception {
        StringBuilder views = new StringBuilder("BEGIN; CREATE VIEW v0 AS SELECT 1 AS a;");
        for (int i = 1; i <= 50; i++) {
            views.append("CREATE VIEW v" + i + " AS SELECT a" + " + 1".repeat(900) + " AS a FROM v" + (i - 1) + ";");
        }
        assertFails(() -> upload(file(views + "COMMIT")), "54000", "levels deep");
    }

    @Test
    void importsOnlyIntoEmptyDatabase() throws Exception {
        execute("CREATE TABLE SQLiteLog AS SELECT 'kept' AS a");
        assertFails(() -> upload(file(ROWS)), "42000", "database that is not empty");
        assertThat(value("SELECT a FROM SQLiteLog")).isEqualTo("kept");
        execute("DROP TABLE SQLiteLog");
        assertImports();
    }

    @Test
    void reportsMissingChunkAsConflict() throws Exception {
        append(0, new byte[10]);
        assertFails(() -> append(20, new byte[10]), "40001", "restart the upload");
        append(0, new byte[10]);
        assertFails(() -> finish(20), "40001", "restart the upload");
        append(0, new byte[10]);
        assertImports();
    }

    @Test
    void enforcesQuotaWhileFileGrows() throws Exception {
        store.databases().quotaBytes(store.databases().fileBytes() + (1 << 20));
        append(0, new byte[1000]);
        assertFails(() -> append(1000, new byte[4 << 20]), "53100", "quota");
    }

    @Test
    void rejectsUploadIfReadOnlyOrInTransaction() throws Exception {
        connection.setReadOnly(true);
        assertFails(() -> append(0, new byte[10]), "25006", "read-only");
        connection.setReadOnly(false);
        connection.setAutoCommit(false);
        assertFails(() -> append(0, new byte[10]), "HY000", "inside a transaction");
    }

    @Test
    void deletesStagedFileWhenSessionCloses() throws Exception {
        append(0, new byte[10]);
        assertThat(stagedFiles()).singleElement().asString().matches(".*\\.db\\..*\\.copy");
        connection.close();
        assertThat(stagedFiles()).isEmpty();
    }
}
