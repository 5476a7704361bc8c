package io.quorlite.datastore;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.jdbc.session.SessionSource;
import java.io.IOException;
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
public interface Databases {
    /**
     * Creates an empty database, or does nothing if the name exists.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    CompletableFuture<Void> create(String name);

    /**
     * Deletes a database and all its data, and revokes its SQL tokens and the roles' permissions on it. Completes with
     * false if there is no database with that name.
     */
    CompletableFuture<Boolean> drop(String name);

    /**
     * Returns the sorted names of the databases. This is a local read, so it may miss very recent changes made through
     * other members.
     */
    List<String> names();

    /** Returns the status of each database on this member, sorted by name. */
    List<DatabaseStatus> status();

    /**
     * Returns the limit on the total size of all database files, in bytes, or 0 for no limit. The limit applies while
     * this member is the leader.
     */
    long quotaBytes();

    /**
     * Sets this member's limit on the total size of all database files, effective from the next statement. The value is
     * not persisted: a restart restores the configured quota.
     *
     * @param bytes the limit, or 0 for no limit
     */
    void quotaBytes(long bytes);

    /**
     * Returns a JDBC data source for a database. As in SQLite, the first connection creates the database if it does not
     * exist.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    QuorliteDataSource dataSource(String name);

    /**
     * Returns a source of low-level (non-JDBC) sessions for a database. The first session creates the database if it
     * does not exist.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    SessionSource source(String name);

    /**
     * Returns a source of low-level (non-JDBC) sessions for a database.
     *
     * @param create whether the first session creates the database if it does not exist
     * @throws IllegalArgumentException if the name is invalid
     */
    SessionSource source(String name, boolean create);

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
    CompletableFuture<Void> listen(String name, Set<String> tables, Consumer<ChangeNotification> listener);

    /**
     * Follows a database as {@link #listen} does, for a listener that does not block. The next call waits until the
     * stage of the previous call has completed.
     *
     * @param executor runs the calls; must not run them on the submitting thread
     */
    CompletableFuture<Void> listenAsync(
            String name,
            Set<String> tables,
            Executor executor,
            Function<ChangeNotification, CompletionStage<?>> listener);

    /**
     * Exports a database to a standard SQLite file, with {@link Export#WHOLE} consistency. Blocks.
     *
     * @see #export(String, Path, Export)
     */
    void export(String name, Path file) throws IOException;

    /**
     * Exports a database to a standard SQLite file while the database stays in use. Blocks.
     *
     * @param file the file to create, which only its owner can read; it must not exist, and its directory must
     * @param what the required consistency
     * @throws DatastoreException if the database does not exist or the required consistency cannot be met
     */
    void export(String name, Path file, Export what) throws IOException;

    /** The consistency required when an SQL database is exported to a file. */
    enum Export {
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
}
