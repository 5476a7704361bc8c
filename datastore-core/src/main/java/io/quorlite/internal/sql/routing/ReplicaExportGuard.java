package io.quorlite.internal.sql.routing;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.storage.SqlDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;

/**
 * Checks that this member's replica of an SQL database is current and complete enough to be exported. Thread-safe;
 * blocks.
 */
public final class ReplicaExportGuard {
    private final DatabaseCatalog catalog;
    private final DatabaseSessions sessions;
    private final BooleanSupplier replaceable;

    /**
     * Creates the check that precedes the export of an SQL database.
     *
     * @param replaceable whether other members may have data that this member lost
     */
    public ReplicaExportGuard(DatabaseCatalog catalog, DatabaseSessions sessions, BooleanSupplier replaceable) {
        this.catalog = catalog;
        this.sessions = sessions;
        this.replaceable = replaceable;
    }

    /**
     * Returns the replica to export, after it has reached the required consistency.
     *
     * @param linearizable whether the replica must contain all writes that were acknowledged before the call
     */
    public SqlDatabase exportable(String name, boolean linearizable) {
        if (linearizable) {
            awaitNames();
        }
        SqlDatabase database = catalog.database(name);
        if (database == null) {
            throw new DatastoreException(Kind.KEY_NOT_FOUND, "there is no SQL database \"" + name + "\"");
        }
        if (database.needsSnapshot()) {
            requireBestReplica(database);
        }
        if (linearizable) {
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
            catalog.sync().get();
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
            sessions.barrier(database).await();
        } catch (SqlFailure e) {
            throw possiblyStale(e.getMessage());
        }
    }

    private static DatastoreException possiblyStale(String reason) {
        return new DatastoreException(
                Kind.NO_LEADER, "this member cannot confirm that it has the newest writes: " + reason);
    }

    /**
     * Decides whether a corrupt or incomplete replica may be exported. Throws if another member may have more of the
     * data, or if the replica is empty.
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
                            ? "the database file was corrupt and is kept as " + quarantined + ". If the salvage that "
                                    + Step.of("status")
                                    + " describes cannot repair it, use .recover in the sqlite3 shell on a copy"
                            : "the database file is missing. If the salvage that " + Step.of("status")
                                    + " describes cannot rebuild it, restore the SQL database from a backup");
        }
    }
}
