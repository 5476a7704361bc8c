package io.quorlite.datastore.internal;

import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.Databases;
import io.quorlite.datastore.DatastoreException;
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

/** {@link Databases} with the operations that only Quorlite's own components use. Thread-safe. */
public final class MemberDatabases implements Databases {

    private final Callbacks callbacks;
    private final DatabaseCatalog catalog;
    private final DatabaseSessions sessions;
    private final ReplicaExportGuard exportGuard;
    private final SqlExports exports;
    private final List<String> extensions;

    MemberDatabases(SqlParts sql, Callbacks callbacks) {
        this.callbacks = callbacks;
        this.catalog = sql.catalog();
        this.sessions = sql.sessions();
        this.exportGuard = sql.exportCheck();
        this.exports = sql.exports();
        this.extensions = sql.extensions();
    }

    @Override
    public CompletableFuture<Void> create(String name) {
        return callbacks.after(catalog.create(name));
    }

    @Override
    public CompletableFuture<Boolean> drop(String name) {
        return callbacks.after(catalog.drop(name));
    }

    @Override
    public List<String> names() {
        return catalog.names();
    }

    @Override
    public List<DatabaseStatus> status() {
        return catalog.status();
    }

    @Override
    public long quotaBytes() {
        return catalog.quota().bytes();
    }

    @Override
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

    @Override
    public QuorliteDataSource dataSource(String name) {
        return new QuorliteDataSource(source(name));
    }

    @Override
    public SessionSource source(String name) {
        return source(name, true);
    }

    @Override
    public SessionSource source(String name, boolean create) {
        return sessions.source(name, create);
    }

    @Override
    public CompletableFuture<Void> listen(String name, Set<String> tables, Consumer<ChangeNotification> listener) {
        return listenAsync(name, tables, callbacks.executor(), change -> {
            listener.accept(change);
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<Void> listenAsync(
            String name,
            Set<String> tables,
            Executor executor,
            Function<ChangeNotification, CompletionStage<?>> listener) {
        return callbacks.after(catalog.listen(name, tables, executor, listener));
    }

    @Override
    public void export(String name, Path file) throws IOException {
        export(name, file, Export.WHOLE);
    }

    @Override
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
