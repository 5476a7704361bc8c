package io.quorlite.internal.sql.routing;

import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.VersionView;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.internal.auth.AuthRecords;
import io.quorlite.internal.concurrent.SerialChanges;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.membership.Feature;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.jdbc.session.internal.ChangePoll;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates, drops and looks up SQL databases by name. The names are stored in system records. Thread-safe; no method
 * blocks.
 */
public final class DatabaseCatalog {
    /** The maximum number of SQL databases in a cluster. */
    public static final int COUNT_MAX = 1_000;

    private final SystemRecords records;
    private final VersionView version;
    private final SerialChanges changes;
    private final SqlDatabases open;

    /** @param open this member's replicas of the databases */
    public DatabaseCatalog(SystemRecords records, VersionView version, SerialChanges changes, SqlDatabases open) {
        this.version = version;
        this.records = records;
        this.changes = changes;
        this.open = open;
    }

    /** Returns this member's limit on the total size of the database files. */
    public SqlQuota quota() {
        return open.quota();
    }

    public CompletableFuture<Void> create(String name) {
        requireName(name);
        return change(() -> createOnce(name));
    }

    static void requireName(String name) {
        if (!DatabaseRecord.isName(name)) {
            throw new IllegalArgumentException("invalid database name \"" + name
                    + "\": use at most 100 letters, digits, dots, dashes and underscores, starting with a"
                    + " letter or digit");
        }
    }

    public CompletableFuture<Boolean> drop(String name) {
        AtomicBoolean found = new AtomicBoolean();
        return !DatabaseRecord.isName(name)
                ? CompletableFuture.completedFuture(false)
                : change(() -> dropOnce(name, found)).thenApply(done -> found.get());
    }

    /** Implements {@code Databases.listenAsync}. */
    public CompletableFuture<Void> listen(
            String name,
            Set<String> tables,
            Executor executor,
            Function<ChangeNotification, CompletionStage<?>> listener) {
        requireName(name);
        return new ChangeSubscription(this, name, ChangePoll.filter(tables), executor, listener).start();
    }

    /** Returns whether the cluster has, or ever had, an SQL database. */
    public boolean wasEverUsed() {
        return records.get(DatabaseRecord.LAST_ID).isPresent();
    }

    public List<String> names() {
        return records.list(DatabaseRecord.PREFIX).stream()
                .map(record -> DatabaseRecord.decode(record).name())
                .toList();
    }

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
                        database.needsSnapshot() || database.restored().isDenied(),
                        database.isPaused() || database.hasHungReader()));
            }
        }
        return all;
    }

    /** Completes when this member has applied all database creations and drops acknowledged before the call. */
    CompletableFuture<Void> sync() {
        return records.sync();
    }

    /** Returns this member's replica of the named database, or null if this member knows no such database. */
    public @Nullable SqlDatabase database(String name) {
        return records.get(DatabaseRecord.recordOf(name))
                .map(record -> open.get(DatabaseRecord.decode(record).id()))
                .orElse(null);
    }

    private CompletableFuture<Void> change(Supplier<CompletableFuture<Boolean>> attempt) {
        // Wait for a new cluster's initial version, because it decides whether the first write records the form of
        // dates.
        return ExceptionMapper.translated(
                Feature.DATE_CLASS.check(version).thenCompose(unused -> changes.submit(attempt)));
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
            WriteRejection rejection = open.writeRejection();
            if (rejection != null && !rejection.rejectsAllWrites()) {
                return CompletableFuture.failedFuture(new DatastoreException(
                        Kind.NO_SPACE, "cannot create the database " + name + ": " + rejection.reason()));
            }
            long id = last.map(found -> DatabaseRecord.decodeId(found.value())).orElse(0L) + 1;
            Bytes value = new DatabaseRecord(name, id).value();
            // Tokens remain if a restore or a release before 0.7 removed their database. Permissions are kept, because
            // a user needs one to create the database.
            return commit(
                    tokensOf(name),
                    new SystemTxn(
                            List.of(
                                    new SystemTxn.Condition(
                                            DatabaseRecord.LAST_ID,
                                            last.map(SystemRecord::version).orElse(0L)),
                                    new SystemTxn.Condition(record, 0)),
                            List.of(new Change(DatabaseRecord.LAST_ID, value), new Change(record, value))));
        });
    }

    private DatabaseGrants tokensOf(String name) {
        return new DatabaseGrants(name).revokeTokens(records.list(DatabaseRecord.TOKEN_PREFIX));
    }

    /** Commits {@code txn} with the revocations. Completes with false after a conflict, or if revocations remain. */
    private CompletableFuture<Boolean> commit(DatabaseGrants revoked, SystemTxn txn) {
        return records.commit(revoked.before(txn)).thenApply(applied -> applied && revoked.isComplete());
    }

    private CompletableFuture<Boolean> dropOnce(String name, AtomicBoolean found) {
        String record = DatabaseRecord.recordOf(name);
        return records.sync().thenCompose(synced -> {
            Optional<SystemRecord> existing = records.get(record);
            found.set(existing.isPresent());
            return existing.isEmpty()
                    ? CompletableFuture.completedFuture(true)
                    : commit(
                            tokensOf(name).revokePermissions(AuthState.of(records.list(AuthRecords.PREFIX))),
                            new SystemTxn(
                                    List.of(new SystemTxn.Condition(
                                            record, existing.get().version())),
                                    List.of(new Change(record, null))));
        });
    }
}
