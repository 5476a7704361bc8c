package io.quorlite.internal.storage.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests this package's features with a minimal state machine that stores one number. */
class SqliteDatabaseTest {
    @TempDir
    Path directory;

    private final List<String> calls = new ArrayList<>();
    private final List<Throwable> fatal = Collections.synchronizedList(new ArrayList<>());

    @Test
    void droppingCachesKeepsOpenTransactionAndToleratesClosedDatabase() throws Exception {
        SqliteDatabase<Reader> database = SqliteDatabase.open(directory.resolve("number.db"), new Number(), 2);
        try (database) {
            database.writer().setAutoCommit(false);
            write(database, 5);

            PageCaches.shrink(database.writer());
            database.readers().dropContent();

            assertThat(read(database)).isZero();
            database.writer().commit();
            assertThat(read(database)).isEqualTo(5);
        }
        PageCaches.shrink(database.writer());
        database.readers().dropContent();
    }

    @Test
    void readsCheckpointsCopiesAndReplacesDatabase() throws Exception {
        Path file = directory.resolve("number.db");
        Path copy = directory.resolve("copy");
        try (SqliteDatabase<Reader> database = SqliteDatabase.open(file, new Number(), 2);
                Checkpointer checkpointer = new Checkpointer(database, () -> 7, fatal::add)) {
            write(database, 5);
            checkpointer.batchCommitted(1, DatabasePages.BYTES);
            assertThat(read(database)).isEqualTo(5);
            assertThat(checkpointer.persist()).isEqualTo(7);
            database.copyTo(copy);
            write(database, 6);
            try (ReadConnection<Reader> own = database.openReader()) {
                assertThat(own.reader().number()).isEqualTo(6);
            }
        }
        try (Connection connection = DatabaseCopies.open(copy)) {
            DatabaseCopies.checkTrees(connection);
        }
        assertThat(StoppedDatabase.<Long>read(file, stopped -> SqliteDatabase.queryLong(stopped, Number.QUERY)))
                .isEqualTo(6);

        DatabaseFiles.replace(copy, file);

        try (SqliteDatabase<Reader> database = SqliteDatabase.open(file, new Number(), 1)) {
            assertThat(read(database)).isEqualTo(5);
        }
        assertThat(calls).containsExactly("create", "update");
        assertThat(fatal).isEmpty();
    }

    @Test
    void retriesFailedCreationAndEnablesIncrementalVacuum() throws Exception {
        Path file = directory.resolve("number.db");
        Number failing = new Number() {
            @Override
            public void create(Connection connection) throws SQLException {
                super.create(connection);
                throw new SQLException("the disk is gone");
            }
        };
        assertThatThrownBy(() -> SqliteDatabase.open(file, failing, 1)).isInstanceOf(StorageException.class);

        try (SqliteDatabase<Reader> database = SqliteDatabase.open(file, new Number(), 1)) {
            assertThat(read(database)).isZero();
            assertThat(SqliteDatabase.queryLong(database.writer(), "PRAGMA auto_vacuum"))
                    .isEqualTo(2); // INCREMENTAL
            assertThat(DatabasePages.bytes(database.writer())).isEqualTo(DatabasePages.BYTES);
        }
        assertThat(calls).containsExactly("create", "create");
    }

    @Test
    void readsStoppedDatabaseDespiteLeftoverTemporaryFiles() throws Exception {
        Path file = directory.resolve("number.db");
        try (SqliteDatabase<Reader> database = SqliteDatabase.open(file, new Number(), 1)) {
            write(database, 5);
        }
        Files.writeString(directory.resolve("number.db.looked-at"), "an older database");
        Files.writeString(directory.resolve("number.db.looked-at-wal"), "and what was to come into it");

        assertThat(StoppedDatabase.<Long>read(file, stopped -> SqliteDatabase.queryLong(stopped, Number.QUERY)))
                .isEqualTo(5);
        assertThat(directory).isDirectoryNotContaining(each -> !each.equals(file));
    }

    private static void write(SqliteDatabase<Reader> database, long number) throws SQLException {
        try (Statement statement = database.writer().createStatement()) {
            statement.executeUpdate("UPDATE number SET n = " + number);
        }
    }

    private static long read(SqliteDatabase<Reader> database) {
        return database.readers().read(Reader::number);
    }

    private class Number implements Tables<Reader> {
        @Override
        public long progress(DatabaseImage image) {
            return 0;
        }

        @Override
        public void verify(DatabaseImage image, boolean reassembled) throws IOException, SQLException {
            var unused = image.query(connection -> {
                DatabaseCopies.checkTrees(connection);
                return true;
            });
        }

        static final String QUERY = "SELECT n FROM number";

        @Override
        public void create(Connection connection) throws SQLException {
            calls.add("create");
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("CREATE TABLE number (n INTEGER NOT NULL)");
                statement.executeUpdate("INSERT INTO number VALUES (0)");
            }
        }

        @Override
        public void update(Connection connection) {
            calls.add("update");
        }

        @Override
        public Reader reader(Connection connection, Runnable beforeQuery) throws SQLException {
            return new Reader(connection.prepareStatement(QUERY), beforeQuery);
        }
    }

    private record Reader(PreparedStatement query, Runnable beforeQuery) {
        long number() {
            beforeQuery.run();
            try (ResultSet row = query.executeQuery()) {
                assertThat(row.next()).isTrue();
                return row.getLong(1);
            } catch (SQLException e) {
                throw StorageException.of("reading the number", e);
            }
        }
    }
}
