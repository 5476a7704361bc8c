package io.quorlite.datastore;

import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.node.SqlParts;
import io.quorlite.internal.sql.replication.SqlExports;
import io.quorlite.internal.sql.routing.DatabaseCatalog;
import io.quorlite.internal.sql.routing.DatabaseSessions;
import io.quorlite.internal.sql.routing.ReplicaExportGuard;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.jdbc.session.SessionSource;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The API for the cluster's replicated SQL databases. A database name consists of at most 100 letters, digits, dots,
 * dashes and underscores, starts with a letter or digit, and is case-sensitive.
 *
 * <p>Futures fail with a {@link DatastoreException}. Thread-safe; only the methods that export a database block.
 */
public final class Databases {

    private final Callbacks callbacks;
    private final DatabaseCatalog catalog;
    private final DatabaseSessions sessions;
    private final ReplicaExportGuard exportGuard;
    private final SqlExports exports;
    private final List<String> extensions;

    Databases(SqlParts sql, Callbacks callbacks) {
        this.callbacks = callbacks;
        this.catalog = sql.catalog();
        this.sessions = sql.sessions();
        this.exportGuard = sql.exportCheck();
        this.exports = sql.exports();
        this.extensions = sql.extensions();
    }

    /**
     * Creates an empty database, or does nothing if the name exists.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public CompletableFuture<Void> create(String name) {
        return callbacks.after(catalog.create(name));
    }

    /**
     * Deletes a database and all its data, and revokes its SQL tokens and the roles' permissions on it. Completes with
     * false if there is no database with that name.
     */
    public CompletableFuture<Boolean> drop(String name) {
        return callbacks.after(catalog.drop(name));
    }

    /**
     * Returns the sorted names of the databases. This is a local read, so it may miss very recent changes made through
     * other members.
     */
    public List<String> names() {
        return catalog.names();
    }

    /** Returns the status of each database on this member, sorted by name. */
    public List<DatabaseStatus> status() {
        return catalog.status();
    }

    /**
     * Returns the limit on the total size of all database files, in bytes, or 0 for no limit. The limit applies while
     * this member is the leader.
     */
    public long quotaBytes() {
        return catalog.quota().bytes();
    }

    /**
     * Sets this member's limit on the total size of all database files, effective from the next statement. The value is
     * not persisted: a restart restores the configured quota.
     *
     * @param bytes the limit, or 0 for no limit
     */
    public void quotaBytes(long bytes) {
        catalog.quota().set(bytes);
    }

    /**
     * Returns the bytes that count against the SQL quota: the size of all database files with all committed data, plus
     * any WAL that cannot be emptied because a read is open.
     */
    public long fileBytes() {
        return catalog.quota().usedBytes();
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
        return sessions.source(name, create);
    }

    /**
     * Calls {@code listener} after commits to an existing database have become readable on this member. The first call
     * follows at once, and says that anything may have changed. The calls run one at a time on the callback threads,
     * and may block. Changes during a call are merged into the next one, and never missed.
     *
     * @param tables the tables and views to follow; empty for the whole database
     * @return a future whose cancellation ends the subscription. It fails if the listener throws, the database is
     *     dropped, the store closes, or no quorum responds while the database is being replaced
     * @throws IllegalArgumentException if the name is invalid, or the tables' names exceed 16,384 characters together
     */
    public CompletableFuture<Void> listen(String name, Set<String> tables, Consumer<ChangeNotification> listener) {
        return listenAsync(name, tables, callbacks.executor(), change -> {
            listener.accept(change);
            return CompletableFuture.completedFuture(null);
        });
    }

    /**
     * Follows a database as {@link #listen} does, for a listener that does not block. The next call waits until the
     * stage of the previous call has completed.
     *
     * @param executor runs the calls; must not run them on the submitting thread
     */
    public CompletableFuture<Void> listenAsync(
            String name,
            Set<String> tables,
            Executor executor,
            Function<ChangeNotification, CompletionStage<?>> listener) {
        return callbacks.after(catalog.listen(name, tables, executor, listener));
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
     * @param file the file to create, which only its owner can read; it must not exist, and its directory must
     * @param what the required consistency
     * @throws DatastoreException if the database does not exist or the required consistency cannot be met
     */
    public void export(String name, Path file, Export what) throws IOException {
        exports.write(exportGuard.exportable(name, what == Export.WHOLE), file);
    }

    /**
     * Exports a database to a temporary SQLite file and opens that file for streaming. The file is unlinked, so closing
     * the channel frees its space. Only a few such channels can be open at once. Blocks.
     *
     * @throws DatastoreException if the database does not exist or the required consistency cannot be met
     */
    public FileChannel openFile(String name, Export what) throws IOException {
        return exports.open(exportGuard.exportable(name, what == Export.WHOLE));
    }

    /**
     * Returns whether this member has stopped applying a database's commits, until it has a snapshot or free disk
     * space. Does no I/O. This method is not API.
     *
     * @hidden
     */
    public boolean isSuspended(String name) {
        SqlDatabase database = catalog.database(name);
        return database != null && (database.needsSnapshot() || database.isPaused());
    }

    /**
     * Returns sorted descriptions of this member's SQLite extensions, and of the application's functions and
     * collations. All members should have the same.
     */
    public List<String> extensions() {
        return extensions;
    }
}
