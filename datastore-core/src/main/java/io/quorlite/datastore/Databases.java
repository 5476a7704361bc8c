package io.quorlite.datastore;

import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.node.SqlParts;
import io.quorlite.internal.sql.replication.SqlExports;
import io.quorlite.internal.sql.routing.DatabaseCatalog;
import io.quorlite.internal.sql.routing.DatabaseSessions;
import io.quorlite.internal.sql.routing.ReplicaExportGuard;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.SessionSource;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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

    Databases(SqlParts sql, Callbacks callbacks) {
        this.callbacks = callbacks;
        this.catalog = sql.catalog();
        this.sessions = sql.sessions();
        this.exportGuard = sql.exportCheck();
        this.exports = sql.exports();
    }

    /**
     * Creates an empty database, or does nothing if the name exists. Requires cluster version 0.2 or later: see
     * {@link Datastore#finalizeUpgrade}.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public CompletableFuture<Void> create(String name) {
        return callbacks.after(catalog.create(name));
    }

    /** Deletes a database and all its data. Completes with false if there is no database with that name. */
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
}
