package io.quorlite.internal.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.sql.write.Replicas;
import io.quorlite.internal.sql.write.WritableReplica;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlFileTest {
    @TempDir
    Path directory;

    private Path copy;

    /** Creates a copy whose schema uses Quorlite's own SQL functions in a constraint and a generated column. */
    @BeforeEach
    void copy() throws Exception {
        copy = directory.resolve("copy");
        try (WritableReplica replica = Replicas.open(directory.resolve("1.db"))) {
            SqlWriter writer = replica.writer();
            writer.begin();
            run(writer, "CREATE TABLE t(a INTEGER PRIMARY KEY, b CHECK (length(uuid()) > 9), c AS (date(b)) NOT NULL)");
            run(writer, "CREATE TABLE numbers(n)");
            run(writer, "INSERT INTO t(b) VALUES ('2026-12-23')");
            run(
                    writer,
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000)"
                            + " INSERT INTO numbers SELECT i FROM n");
            CommitGroupTable.create(writer.connection(), new CommitGroupPosition(5, 77, 9, 2));
            writer.commit();
            run(writer, "DELETE FROM numbers WHERE n > 100");
            replica.copyTo(copy);
        }
    }

    private static void run(SqlWriter writer, String sql) throws Exception {
        writer.run(sql, List.of(), RowSink.DISCARD);
    }

    @Test
    void ignoresBytesAppendedAfterDatabase() throws Exception {
        long length = Files.size(copy);
        assertThat(DatabaseCopies.length(copy)).isEqualTo(length);
        assertThat(SqlFile.verify(copy, Throttle.none())).isEqualTo(5);

        Files.write(copy, new byte[20_000], StandardOpenOption.APPEND);

        assertThat(DatabaseCopies.length(copy)).isEqualTo(length);
        assertThat(SqlFile.verify(copy, Throttle.none())).isEqualTo(5);
    }

    @Test
    void detachKeepsRowsAndSequenceAndResetsLogPosition() throws Exception {
        long length = Files.size(copy);

        SqlFile.detach(copy);

        assertThat(Files.size(copy)).isEqualTo(DatabaseCopies.length(copy)).isLessThan(length / 2);
        assertThat(SqlFile.verify(copy, Throttle.none())).isEqualTo(5);
        try (WritableReplica replica = Replicas.open(copy)) {
            assertThat(replica.position()).isEqualTo(new CommitGroupPosition(5, 77, 0, 0));
            assertThat(TableDump.rows(replica.writer(), "SELECT b, c, (SELECT count(*) FROM numbers) FROM t"))
                    .containsExactly("2026-12-23|2026-12-23|100");
        }
    }

    /** Clients can leave a full-text index out of sync with its content, which is not file corruption. */
    @Test
    void outOfSyncFullTextIndexIsNotCorruption() throws Exception {
        try (Connection connection = DatabaseCopies.openForChange(copy);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE VIRTUAL TABLE older USING fts4(content='numbers', n)");
            statement.execute("INSERT INTO older(older) VALUES ('rebuild')");
            statement.execute("UPDATE numbers SET n = n + 1000");
            statement.execute("CREATE VIRTUAL TABLE newer USING fts5(n)");
            statement.execute("INSERT INTO newer VALUES ('some words')");
            statement.execute("UPDATE newer_content SET c0 = 'other words'");
            statement.execute("CREATE TABLE \"2026 \"\"a\"(n)");
        }

        assertThat(SqlFile.verify(copy, Throttle.none())).isEqualTo(5);

        damage();
        assertThatThrownBy(() -> SqlFile.verify(copy, Throttle.none())).isInstanceOf(CorruptDatabaseException.class);
    }

    @Test
    void verifyRejectsCorruptFileAndNonDatabase() throws Exception {
        damage();
        assertThatThrownBy(() -> SqlFile.verify(copy, Throttle.none())).isInstanceOf(CorruptDatabaseException.class);

        Files.writeString(copy, "something else, and longer than a hundred bytes, which SQLite's head has".repeat(3));
        assertThatThrownBy(() -> SqlFile.verify(copy, Throttle.none())).isInstanceOf(CorruptDatabaseException.class);
    }

    /** SQLite's own checks cannot detect a changed value. */
    @Test
    void verifyChecksEveryByteOfPageReplicatedFileUntilItIsDetached() throws Exception {
        try (WritableReplica replica = Replicas.open(copy)) {
            Replicas.apply(replica, Replicas.build(replica, 1, "INSERT INTO numbers VALUES ('intact')"), 10);
        }
        assertThat(SqlFile.verify(copy, Throttle.none())).isEqualTo(6);
        Path backup = Files.copy(copy, directory.resolve("backup"));

        String content = Files.readString(copy, StandardCharsets.ISO_8859_1);
        Files.writeString(copy, content.replace("intact", "broken"), StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> SqlFile.verify(copy, Throttle.none())).isInstanceOf(CorruptDatabaseException.class);

        assertThat(SqlFile.detach(backup)).isEqualTo(6);
        assertThat(SqlFile.verify(backup, Throttle.none())).isEqualTo(6);
    }

    private void damage() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(copy.toFile(), "rw")) {
            file.seek(8192); // the pointer-map page
            file.write(new byte[8192]);
        }
    }
}
