package io.quorlite.history;

import io.quorlite.auth.AuthBackup;
import io.quorlite.mvcc.Revision;
import io.quorlite.sqlite.DatabaseCopies;
import io.quorlite.sqlite.DatabaseFiles;
import io.quorlite.sqlite.Pace;
import io.quorlite.sqlite.SqliteDatabase;
import io.quorlite.sqlite.StoppedDatabase;
import io.quorlite.sqlite.StorageException;
import io.quorlite.system.DatabaseBackup;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The file of a store that no member has open, made into a backup and back. Stateless. */
public final class StoreFile {
    /** The version of the tables in files that are made here. */
    public static final long SCHEMA = Schema.VERSION;

    private static final String ABOUT = "backup";

    /** How much of a file shows whose it is: SQLite's words, and at its end the application's number. */
    public static final int HEAD_LENGTH = 72;

    private static final byte[] SQLITE = "SQLite format 3\0".getBytes(StandardCharsets.US_ASCII);

    private StoreFile() {}

    /** @param head the first {@link #HEAD_LENGTH} bytes of a file, fewer where it has no more */
    public static boolean isOne(byte[] head) {
        return head.length == HEAD_LENGTH
                && Arrays.equals(head, 0, SQLITE.length, SQLITE, 0, SQLITE.length)
                && ByteBuffer.wrap(head).getInt(HEAD_LENGTH - Integer.BYTES) == Schema.APPLICATION_ID;
    }

    /**
     * Makes a backup of a member's copy: the clients' data, users and roles, which SQL databases there are, and a table that says
     * what it is. The cluster's other records stay behind, as authorities' keys and tokens are among them, and so does all that was deleted: the rows
     * are written anew, and free pages have nothing left of former ones.
     *
     * @param copy nobody else has it; after an interruption the same can be done again, and nothing else
     * @param backup does not exist, or is empty
     * @param about by name
     * @param rounds how many each SQL database has had that goes with it, by id
     */
    public static void detach(
            Path copy, Path backup, Map<String, String> about, SortedMap<Long, Long> rounds, Pace pace)
            throws IOException {
        try (Connection connection = DatabaseCopies.openDurably(copy)) {
            connection.setAutoCommit(false); // a half of it could not be done again
            forgetStaged(connection);
            List<SystemRecord> records = removeRecords(connection);
            addRecords(connection, AuthBackup.of(records));
            addRecords(connection, DatabaseBackup.of(records, rounds));
            describe(connection, about);
            connection.commit();
            connection.setAutoCommit(true);
            DatabaseCopies.condense(connection, backup, pace);
        } catch (SQLException e) {
            throw StorageException.of("making a backup of the copy " + copy, e);
        }
    }

    /** Takes back what an interruption of {@link #detach} left half done in {@code copy}, which nothing else can read. */
    public static void settle(Path copy) {
        try (Connection connection = DatabaseCopies.openDurably(copy)) {
            Schema.check(connection);
        } catch (SQLException e) {
            throw StorageException.of("taking back what was half done in " + copy, e);
        }
    }

    /**
     * Records that authentication is off, if it was never configured. A backup without any such record leaves a cluster's users in place,
     * so it could not undo a restore that turned authentication on.
     */
    public static void recordAuthState(Path copy) {
        try (Connection connection = DatabaseCopies.openDurably(copy)) {
            connection.setAutoCommit(false);
            addRecords(connection, AuthBackup.missingState(SqliteRecords.load(connection, new RecordSum())));
            connection.commit();
        } catch (SQLException e) {
            throw StorageException.of("recording the authentication state in " + copy, e);
        }
    }

    /** Removes what a database has of a backup that was to be loaded, so that it can be opened as it is. */
    private static void forgetStaged(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            SqliteStaging.dropTables(statement);
            if (Schema.check(connection) == Schema.LOADING) {
                statement.executeUpdate("PRAGMA user_version = " + Schema.VERSION);
            }
        }
    }

    private static List<SystemRecord> removeRecords(Connection connection) throws SQLException {
        RecordSum removed = new RecordSum();
        List<SystemRecord> records = SqliteRecords.load(connection, removed);
        Meta meta = MetaTable.read(connection);
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("DELETE FROM system");
        }
        write(connection, meta.withRecords(meta.records() - removed.records(), meta.recordSum() - removed.sum()));
        return records;
    }

    private static void write(Connection connection, Meta meta) throws SQLException {
        try (PreparedStatement write = MetaTable.prepareWrite(connection)) {
            MetaTable.write(write, new Checksum(), meta);
        }
    }

    static void describe(Connection connection, Map<String, String> about) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("DROP TABLE IF EXISTS " + ABOUT);
            statement.executeUpdate(
                    "CREATE TABLE " + ABOUT + " (name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT, WITHOUT ROWID");
        }
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO " + ABOUT + " (name, value) VALUES (?, ?)")) {
            for (Map.Entry<String, String> entry : about.entrySet()) {
                insert.setString(1, entry.getKey());
                insert.setString(2, entry.getValue());
                insert.executeUpdate();
            }
        }
    }

    /**
     * Makes a backup the database of a new cluster, whose revisions go on later: so many are skipped, and all up to
     * there are compacted. Who watched the old cluster then learns that there is a gap, whatever it has seen.
     *
     * @param backup nobody else has it; what it was is over with a failure. Its SQL databases come beside it
     */
    public static void attach(Path backup, long revisionsSkipped) throws IOException {
        var unused = DatabasesBehind.take(backup, DatabaseFiles.numberedBeside(backup), 0);
        try (Connection connection = DatabaseCopies.openForChange(backup)) {
            Schema.TABLES.update(connection);
            List<SystemRecord> kept = removeRecords(connection);
            Meta meta = MetaTable.read(connection);
            long revision = meta.revision() + revisionsSkipped;
            if (revision > Revision.MAIN_MAX / 2) {
                throw new IOException("revision " + revision + " leaves a new cluster too few");
            }
            begin(
                    connection,
                    0,
                    Math.max(1, meta.appliedIndex()), // a log that begins behind it sends others the database
                    Math.max(1, meta.appliedTerm()),
                    meta.stateHash(),
                    revision);
            addRecords(connection, restored(List.of(), kept));
        } catch (SQLException e) {
            throw StorageException.of("restoring " + backup, e);
        }
        DatabaseCopies.sync(backup);
    }

    /**
     * Makes a backup the database of a cluster that goes on: at the same place in the log, with its own records as they
     * are, but for users and roles, and with revisions far behind those of before, which are compacted.
     *
     * @param old the numbers of the database whose place it takes
     */
    static void load(Path backup, Meta old, List<SystemRecord> records, long revision) throws IOException {
        try (Connection connection = DatabaseCopies.openForChange(backup)) {
            Schema.TABLES.update(connection);
            List<SystemRecord> kept = removeRecords(connection);
            begin(connection, old.clusterId(), old.appliedIndex(), old.appliedTerm(), old.stateHash(), revision);
            addRecords(connection, restored(records, kept));
        } catch (SQLException e) {
            throw StorageException.of("making a database of " + backup, e);
        }
        DatabaseCopies.sync(backup);
    }

    private static List<SystemRecord> restored(List<SystemRecord> former, List<SystemRecord> backup) {
        return DatabaseBackup.restored(AuthBackup.restored(former, AuthBackup.of(backup)), backup);
    }

    /** Leases have their whole time again: nobody could renew them. */
    private static void begin(
            Connection connection, long clusterId, long appliedIndex, long appliedTerm, long stateHash, long revision)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("DROP TABLE " + ABOUT);
        }
        Meta meta = MetaTable.read(connection);
        RecordSum before = new RecordSum();
        RecordSum after = new RecordSum();
        SqliteLeases.renewAll(connection, before, after);
        write(
                connection,
                new Meta(
                        clusterId,
                        appliedIndex,
                        appliedTerm,
                        stateHash,
                        revision,
                        revision,
                        meta.sweptRevision(),
                        meta.records(),
                        meta.recordSum() - before.sum() + after.sum()));
    }

    private static void addRecords(Connection connection, List<SystemRecord> records) throws SQLException {
        RecordSum added = new RecordSum();
        SqliteRecords.insert(connection, records, added);
        Meta meta = MetaTable.read(connection);
        write(connection, meta.withRecords(meta.records() + added.records(), meta.recordSum() + added.sum()));
    }

    /**
     * What a backup says that it is; empty for a store's file that is none.
     *
     * @throws StorageException if it cannot be read
     */
    public static Map<String, String> about(Path backup) {
        Map<String, String> about = new TreeMap<>();
        try (Connection connection = DatabaseCopies.open(backup)) {
            Schema.check(connection);
            if (SqliteDatabase.number(connection, "SELECT count(*) FROM sqlite_schema WHERE name = '" + ABOUT + "'")
                    == 0) {
                return about;
            }
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT name, value FROM " + ABOUT)) {
                while (row.next()) {
                    about.put(row.getString(1), row.getString(2));
                }
            }
            return about;
        } catch (SQLException e) {
            throw StorageException.of("reading " + backup, e);
        }
    }

    /** The cluster's own records in it, by name. */
    public static List<SystemRecord> records(Path file) {
        try (StoreFileReader reader = StoreFileReader.open(file)) {
            return reader.records();
        }
    }

    /** Returns the system records of a stopped member, or null if they cannot be read without changing its database. */
    public static @Nullable List<SystemRecord> recordsOfStopped(Path file) throws IOException {
        return StoppedDatabase.ask(file, connection -> SqliteRecords.load(connection, new RecordSum()));
    }

    /** How far a store is whose file nobody has open. */
    public static StorePosition position(Path file) throws IOException {
        return CopyCheck.numbers(file).position();
    }

    /** What {@link Store#hash} says of it. Takes time with its size, and little memory. */
    public static HistoryHash hash(Path file, Pace pace) throws IOException {
        try (Connection connection = DatabaseCopies.open(file, pace)) {
            return NewestRows.hash(connection);
        } catch (SQLException e) {
            throw StorageException.of("hashing " + file, e);
        }
    }

    /** The version of its tables. */
    public static long schema(Path file) throws IOException {
        try (Connection connection = DatabaseCopies.open(file)) {
            return Schema.check(connection);
        } catch (SQLException e) {
            throw StorageException.of("reading " + file, e);
        }
    }

    /** Whether this program has what it takes to open tables of that version. */
    public static boolean knowsSchema(long version) {
        return version <= Schema.VERSION;
    }

    /** How many keys there are in it. */
    public static long keys(Path file) throws IOException {
        try (Connection connection = DatabaseCopies.open(file)) {
            return NewestRows.keys(connection);
        } catch (SQLException e) {
            throw StorageException.of("counting the keys in " + file, e);
        }
    }

    /**
     * Verifies every record, that none is missing, and the trees they are in.
     *
     * @throws io.quorlite.sqlite.CorruptDatabaseException if the file is not sound
     */
    public static CopiedDatabase verify(Path file, Pace pace) throws IOException {
        return CopyCheck.verify(file, pace);
    }
}
