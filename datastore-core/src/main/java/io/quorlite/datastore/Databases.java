package io.quorlite.datastore;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.remote.RemoteSession;
import io.quorlite.jdbc.remote.SqlTransport;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.DatabaseUrl;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.members.ClusterVersion;
import io.quorlite.mvcc.Bytes;
import io.quorlite.sql.EmbeddedNodes;
import io.quorlite.sql.ReadBarrier;
import io.quorlite.sql.SqlDatabase;
import io.quorlite.sql.SqlDatabases;
import io.quorlite.sql.SqlFailure;
import io.quorlite.system.DatabaseRecord;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The API for the cluster's replicated SQL databases. A database name consists of at most 100 letters, digits, dots,
 * dashes and underscores, starts with a letter or digit, and is case-sensitive.
 *
 * <p>Futures fail with a {@link DatastoreException}. Thread-safe; only the methods that export a database block.
 */
public final class Databases {
    /** The maximum number of SQL databases in a cluster. */
    static final int COUNT_MAX = 1_000;

    private final String node;
    private final SystemRecords records;
    private final ClusterVersion version;
    private final SerialChanges changes;
    private final SqlDatabases open;
    private final AppliedBarriers barriers;
    private final ScheduledExecutorService timer;
    private final SqlExports files;
    private final BooleanSupplier leading;
    private final BooleanSupplier elected;
    private final BooleanSupplier replaceable;
    private final Supplier<SqlTransport> leaders;

    /**
     * Creates the API for this member's SQL databases.
     *
     * @param node this member's name
     * @param open this member's replicas of the databases
     * @param timer cancels statements that time out
     * @param leading whether this member is the leader, from a recently cached status
     * @param elected whether this member is the leader right now; more expensive than {@code leading}
     * @param replaceable whether other members may have data that this member lost
     * @param leaders creates the transports over which sessions forward their calls to the current leader
     */
    Databases(
            String node,
            SystemRecords records,
            ClusterVersion version,
            SerialChanges changes,
            SqlDatabases open,
            AppliedBarriers barriers,
            ScheduledExecutorService timer,
            SqlExports files,
            BooleanSupplier leading,
            BooleanSupplier elected,
            BooleanSupplier replaceable,
            Supplier<SqlTransport> leaders) {
        this.node = node;
        this.records = records;
        this.version = version;
        this.changes = changes;
        this.open = open;
        this.barriers = barriers;
        this.timer = timer;
        this.files = files;
        this.leading = leading;
        this.elected = elected;
        this.replaceable = replaceable;
        this.leaders = leaders;
    }

    /**
     * Creates an empty database, or does nothing if the name exists. Requires cluster version 0.2 or later: see
     * {@link Datastore#finalizeUpgrade}.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public CompletableFuture<Void> create(String name) {
        requireName(name);
        return change(() -> createOnce(name));
    }

    private static void requireName(String name) {
        if (!DatabaseRecord.isName(name)) {
            throw new IllegalArgumentException("invalid database name \"" + name
                    + "\": use at most 100 letters, digits, dots, dashes and underscores, starting with a"
                    + " letter or digit");
        }
    }

    /** Deletes a database and all its data. Completes with false if there is no database with that name. */
    public CompletableFuture<Boolean> drop(String name) {
        AtomicBoolean found = new AtomicBoolean();
        return !DatabaseRecord.isName(name)
                ? CompletableFuture.completedFuture(false)
                : change(() -> dropOnce(name, found)).thenApply(done -> found.get());
    }

    /**
     * Returns the sorted names of the databases. This is a local read, so it may miss very recent changes made through
     * other members.
     */
    public List<String> names() {
        return records.list(DatabaseRecord.PREFIX).stream()
                .map(record -> DatabaseRecord.decode(record).name())
                .toList();
    }

    /** Returns the status of each database on this member, sorted by name. */
    public List<DatabaseStatus> status() {
        List<DatabaseStatus> all = new ArrayList<>();
        for (SystemRecord each : records.list(DatabaseRecord.PREFIX)) {
            DatabaseRecord named = DatabaseRecord.decode(each);
            SqlDatabase database = open.get(named.id());
            if (database != null) { // null while the database is being created
                all.add(new DatabaseStatus(
                        named.name(),
                        database.bytes(),
                        open.lag(database),
                        database.needsSnapshot(),
                        database.isPaused()));
            }
        }
        return all;
    }

    /**
     * Returns the limit on the total size of all database files, in bytes, or 0 for no limit. The limit applies while
     * this member is the leader.
     */
    public long quotaBytes() {
        return open.quota().bytes();
    }

    /**
     * Sets this member's limit on the total size of all database files, effective from the next statement. The value is
     * not persisted: a restart restores the configured quota.
     *
     * @param bytes the limit, or 0 for no limit
     */
    public void quotaBytes(long bytes) {
        open.quota().set(bytes);
    }

    /** Returns the total size of all database files with all committed data, in bytes, as counted against the quota. */
    public long fileBytes() {
        return open.quota().usedBytes();
    }

    private CompletableFuture<Void> change(Supplier<CompletableFuture<Boolean>> attempt) {
        return ExceptionMapper.translated(version.reaches(0, 2)
                .thenCompose(
                        reached -> reached ? changes.submit(attempt) : CompletableFuture.failedFuture(notFinalized())));
    }

    private static DatastoreException notFinalized() {
        return new DatastoreException(
                Kind.MEMBERSHIP,
                "SQL databases require cluster version 0.2 or later: upgrade every node, then run"
                        + " 'node-agent upgrade finalize' on one of them or call Datastore.finalizeUpgrade() (this"
                        + " cannot be undone)");
    }

    /** Tries once to create the database. Completes with false if that conflicted with another member's change. */
    private CompletableFuture<Boolean> createOnce(String name) {
        String record = DatabaseRecord.recordOf(name);
        return records.sync().thenCompose(synced -> {
            // read the last database id first, so that the commit below fails if another database is created meanwhile
            Optional<SystemRecord> last = records.get(DatabaseRecord.LAST_ID);
            if (records.get(record).isPresent()) {
                // The database was created through another member, and the apply thread makes its system record visible
                // before it opens the file. A second linearizable sync waits until the file is open.
                return database(name) != null
                        ? CompletableFuture.completedFuture(true)
                        : records.sync().thenApply(opened -> true);
            }
            if (records.list(DatabaseRecord.PREFIX).size() >= COUNT_MAX) {
                return CompletableFuture.failedFuture(new DatastoreException(
                        Kind.NO_SPACE, "the limit of " + COUNT_MAX + " SQL databases is reached; drop one first"));
            }
            long id = last.map(found -> DatabaseRecord.decodeId(found.value())).orElse(0L) + 1;
            Bytes value = new DatabaseRecord(name, id).value();
            return records.commit(new SystemTxn(
                    List.of(
                            new SystemTxn.Condition(
                                    DatabaseRecord.LAST_ID,
                                    last.map(SystemRecord::version).orElse(0L)),
                            new SystemTxn.Condition(record, 0)),
                    List.of(new Change(DatabaseRecord.LAST_ID, value), new Change(record, value))));
        });
    }

    private CompletableFuture<Boolean> dropOnce(String name, AtomicBoolean found) {
        String record = DatabaseRecord.recordOf(name);
        return records.sync().thenCompose(synced -> {
            Optional<SystemRecord> existing = records.get(record);
            found.set(existing.isPresent());
            return existing.isEmpty()
                    ? CompletableFuture.completedFuture(true)
                    : records.commit(new SystemTxn(
                            List.of(new SystemTxn.Condition(record, existing.get().version())),
                            List.of(new Change(record, null))));
        });
    }

    /**
     * Returns a JDBC data source for a database. As in SQLite, the first connection creates the database if it does not
     * exist.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public QuorliteDataSource dataSource(String name) {
        return new QuorliteDataSource(source(name));
    }

    /**
     * Returns a source of low-level (non-JDBC) sessions for a database. The first session creates the database if it
     * does not exist.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public SessionSource source(String name) {
        return source(name, true);
    }

    /**
     * Returns a source of low-level (non-JDBC) sessions for a database.
     *
     * @param create whether the first session creates the database if it does not exist
     * @throws IllegalArgumentException if the name is invalid
     */
    public SessionSource source(String name, boolean create) {
        requireName(name);
        return new NamedDatabase(this, node, name, create);
    }

    /** Returns the handle through which the JDBC driver resolves URLs that name this member. */
    EmbeddedNodes.Node forUrls() {
        return new EmbeddedNodes.Node() {
            @Override
            public String name() {
                return node;
            }

            @Override
            public SessionSource source(String database, boolean create) {
                return Databases.this.source(database, create);
            }
        };
    }

    /** Completes when this member has applied all database creations and drops acknowledged before the call. */
    CompletableFuture<Void> sync() {
        return records.sync();
    }

    /** Returns this member's replica of the named database, or null if this member knows no such database. */
    @Nullable SqlDatabase database(String name) {
        return records.get(DatabaseRecord.recordOf(name))
                .map(record -> open.get(DatabaseRecord.decode(record).id()))
                .orElse(null);
    }

    /**
     * Opens a client session on the database. The session forwards writes to the leader if this member is a follower.
     */
    Session session(SqlDatabase database) throws SessionException {
        String id = Long.toHexString(database.id());
        return new MemberSession(
                database.open(barrier(database), elected, timer),
                () -> new RemoteSession(leaders.get(), id, false),
                // Use the local session if the database is closed, so that it reports the error. A forwarded client
                // would retry forever.
                () -> leading.getAsBoolean() || database.isClosed(),
                database::isClosed);
    }

    /**
     * Returns the source of the SQL sessions that this member, as leader, runs for clients whose calls a follower
     * forwards. May block.
     *
     * @param id the database's id in hex; followers send the id because a name can be reused after a drop
     */
    SessionSource leaderSource(String id) throws SessionException {
        SqlDatabase known = open.get(Long.parseUnsignedLong(id, 16));
        if (known == null) { // the database may have just been created
            try {
                records.sync().get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new SessionException(Condition.CANCELLED, "interrupted");
            } catch (ExecutionException e) {
                throw new SessionException(
                        Condition.UNREACHABLE,
                        String.valueOf(ExceptionMapper.of(e).getMessage()));
            }
            known = open.get(Long.parseUnsignedLong(id, 16));
        }
        if (known == null) {
            throw new SessionException(Condition.UNREACHABLE, "the database was dropped");
        }
        SqlDatabase database = known;
        return new SessionSource() {
            @Override
            public Session open() throws SessionException {
                return database.open(barrier(database), elected, timer);
            }

            @Override
            public String url() {
                return DatabaseUrl.PREFIX + id;
            }
        };
    }

    /** The consistency required when an SQL database is exported to a file. */
    public enum Export {
        /**
         * A linearizable export: the file contains all writes acknowledged before the call. The export fails if no
         * quorum is reachable.
         */
        WHOLE,
        /**
         * An export of this member's local data, which needs no quorum. The file may lack the newest writes. If this
         * member lost data that no other member has, the file contains what is left.
         */
        STALE
    }

    /**
     * Exports a database to a standard SQLite file, with {@link Export#WHOLE} consistency. Blocks.
     *
     * @see #export(String, Path, Export)
     */
    public void export(String name, Path file) throws IOException {
        export(name, file, Export.WHOLE);
    }

    /**
     * Exports a database to a standard SQLite file while the database stays in use. Blocks.
     *
     * @param file the file to create; it must not exist, and its directory must
     * @param what the required consistency
     * @throws DatastoreException if the database does not exist or the required consistency cannot be met
     */
    public void export(String name, Path file, Export what) throws IOException {
        files.write(exported(name, what), file);
    }

    /**
     * Exports a database to a temporary SQLite file and opens that file for streaming. The file is unlinked, so closing
     * the channel frees its space. Only a few such channels can be open at once. Blocks.
     *
     * @throws DatastoreException if the database does not exist or the required consistency cannot be met
     */
    public FileChannel openFile(String name, Export what) throws IOException {
        return files.open(exported(name, what));
    }

    private SqlDatabase exported(String name, Export what) {
        if (what == Export.WHOLE) {
            awaitNames();
        }
        SqlDatabase database = database(name);
        if (database == null) {
            throw new DatastoreException(Kind.KEY_NOT_FOUND, "there is no SQL database \"" + name + "\"");
        }
        if (database.needsSnapshot()) {
            requireBestReplica(database);
        }
        if (what == Export.WHOLE) {
            requireUpToDate(database);
        }
        return database;
    }

    /**
     * Waits until this member has applied all acknowledged creations and drops of databases, so that a name does not
     * resolve to a database that was dropped.
     */
    private void awaitNames() {
        try {
            records.sync().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw possiblyStale("interrupted");
        } catch (ExecutionException e) {
            throw possiblyStale(String.valueOf(ExceptionMapper.of(e).getMessage()));
        }
    }

    private void requireUpToDate(SqlDatabase database) {
        if (database.needsSnapshot()) {
            throw new DatastoreException(
                    Kind.CORRUPT,
                    "this member's replica of the SQL database is incomplete, and no other member has more of its data");
        }
        try {
            barrier(database).await();
        } catch (SqlFailure e) {
            throw possiblyStale(e.getMessage());
        }
    }

    private static DatastoreException possiblyStale(String reason) {
        return new DatastoreException(
                Kind.NO_LEADER, "this member cannot confirm that it has the newest writes: " + reason);
    }

    /**
     * Rejects the export of a corrupt or incomplete replica if another member may have more of the data, or if the
     * replica is empty.
     */
    private void requireBestReplica(SqlDatabase database) {
        if (replaceable.getAsBoolean()) {
            throw new DatastoreException(
                    Kind.CORRUPT,
                    "this member's replica of the SQL database is waiting for a snapshot; export from another member");
        }
        if (database.commitGroupCount() == 0) {
            Path quarantined = database.quarantineFile();
            throw new DatastoreException(
                    Kind.CORRUPT,
                    Files.exists(quarantined)
                            ? "the database file was corrupt and is kept as " + quarantined
                                    + "; use .recover in the sqlite3 shell to salvage its data"
                            : "the database file is missing; restore the SQL database from a backup");
        }
    }

    /**
     * Returns a barrier that blocks a read until this member's replica has applied all previously acknowledged writes.
     */
    ReadBarrier barrier(SqlDatabase database) {
        return () -> database.awaitApplied(awaitReadIndex());
    }

    private long awaitReadIndex() throws SqlFailure {
        try {
            return barriers.passIndex().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        } catch (ExecutionException e) {
            DatastoreException error = ExceptionMapper.of(e);
            boolean temporary = switch (error.kind()) {
                case LEADER_CHANGED, TIMEOUT, OVERLOADED -> true;
                default -> false;
            };
            throw new SqlFailure(
                    temporary ? SqlFailure.Kind.CONFLICT : SqlFailure.Kind.UNAVAILABLE,
                    String.valueOf(error.getMessage()));
        }
    }
}
