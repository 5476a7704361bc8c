package io.quorlite.internal.sql.routing;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.CreatingSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * A session source that looks up a database by name for each session, since it may be dropped and recreated.
 * Thread-safe.
 */
final class NamedDatabase implements CreatingSource {
    private final DatabaseCatalog catalog;
    private final DatabaseSessions sessions;
    private final String name;
    private final boolean create;

    /**
     * Creates a source of sessions for the SQL database {@code name}.
     *
     * @param create whether the first session creates the database if it does not exist
     */
    NamedDatabase(DatabaseCatalog catalog, DatabaseSessions sessions, String name, boolean create) {
        this.catalog = catalog;
        this.sessions = sessions;
        this.name = name;
        this.create = create;
    }

    @Override
    public Session open() throws SessionException {
        SqlDatabase database = catalog.database(name);
        if (database == null) {
            database = findOrCreate();
        }
        return sessions.session(database);
    }

    @Override
    public Session openExisting() throws SessionException {
        return new NamedDatabase(catalog, sessions, name, false).open();
    }

    private SqlDatabase findOrCreate() throws SessionException {
        await(create ? catalog.create(name) : catalog.sync());
        SqlDatabase database = catalog.database(name);
        if (database == null) {
            throw new SessionException(Condition.NO_DATABASE, "there is no database \"" + name + "\"");
        }
        return database;
    }

    private static void await(CompletableFuture<?> done) throws SessionException {
        try {
            done.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SessionException(Condition.CANCELLED, "interrupted while looking up or creating the database");
        } catch (ExecutionException e) {
            DatastoreException error = ExceptionMapper.of(e);
            Condition condition = switch (error.kind()) {
                case MEMBERSHIP -> Condition.REFUSED;
                case NO_SPACE -> Condition.NO_SPACE;
                default -> Condition.UNREACHABLE; // the creation may still commit; a retry then finds the database
            };
            throw new SessionException(condition, String.valueOf(error.getMessage()));
        }
    }

    @Override
    public String url() {
        return "jdbc:quorlite:embedded:" + sessions.name() + "/" + name;
    }
}
