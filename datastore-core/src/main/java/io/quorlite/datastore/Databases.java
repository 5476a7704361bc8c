package io.quorlite.datastore;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.remote.Carrier;
import io.quorlite.jdbc.remote.RemoteSession;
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
 * The cluster's SQL databases by name. A name is of letters, digits, dots, dashes and underscores, at most 100 of them, and begins
 * with a letter or digit; case counts.
 *
 * <p>Futures fail with a {@link DatastoreException}. Thread-safe; nothing here blocks.
 */
public final class Databases {
    /** So many there are at most. */
    static final int COUNT_MAX = 1_000;

    private final String node;
    private final SystemRecords records;
    private final ClusterVersion version;
    private final SuccessiveChanges changes;
    private final SqlDatabases open;
    private final AppliedBarriers barriers;
    private final ScheduledExecutorService timer;
    private final SqlFiles files;
    private final BooleanSupplier leading;
    private final BooleanSupplier elected;
    private final BooleanSupplier replaceable;
    private final Supplier<Carrier> leaders;

    /**
     * @param node this member's name
     * @param open the databases as this member has them
     * @param timer ends statements that take too long
     * @param leading whether this member does, as of a moment ago
     * @param elected the same as of now, which costs more
     * @param replaceable whether others may have what is lost here
     * @param leaders ways to whoever does, where {@link LeaderSessions} has what {@link #ofThisMember} gives
     */
    Databases(
            String node,
            SystemRecords records,
            ClusterVersion version,
            SuccessiveChanges changes,
            SqlDatabases open,
            AppliedBarriers barriers,
            ScheduledExecutorService timer,
            SqlFiles files,
            BooleanSupplier leading,
            BooleanSupplier elected,
            BooleanSupplier replaceable,
            Supplier<Carrier> leaders) {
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
     * Makes an empty database; does nothing where there is one of that name. All members must run version 0.2 or a later one for good:
     * see {@link Datastore#finalizeUpgrade}.
     *
     * @throws IllegalArgumentException if a database cannot have that name
     */
    public CompletableFuture<Void> create(String name) {
        requireName(name);
        return change(() -> createOnce(name));
    }

    private static void requireName(String name) {
        if (!DatabaseRecord.isName(name)) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" is no name for a database: take letters, digits, dots, dashes"
                            + " and underscores, 100 at most, with a letter or digit first");
        }
    }

    /** Deletes a database with all that is in it. Completes with false where there is none of that name. */
    public CompletableFuture<Boolean> drop(String name) {
        AtomicBoolean found = new AtomicBoolean();
        return !DatabaseRecord.isName(name)
                ? CompletableFuture.completedFuture(false)
                : change(() -> dropOnce(name, found)).thenApply(done -> found.get());
    }

    /** Those that this member knows, in order. It may not have heard yet of what others made or dropped just now. */
    public List<String> names() {
        return records.list(DatabaseRecord.PREFIX).stream()
                .map(record -> DatabaseRecord.decode(record).name())
                .toList();
    }

    /** How they stand on this member, by name. */
    public List<DatabaseStatus> status() {
        List<DatabaseStatus> all = new ArrayList<>();
        for (SystemRecord each : records.list(DatabaseRecord.PREFIX)) {
            DatabaseRecord named = DatabaseRecord.decode(each);
            SqlDatabase database = open.get(named.id());
            if (database != null) { // else it is just being made
                all.add(new DatabaseStatus(
                        named.name(),
                        database.bytes(),
                        open.lag(database),
                        database.needsCopy(),
                        database.lacksRoom()));
            }
        }
        return all;
    }

    /** How long their files may become together, where this member leads; 0 for no quota. */
    public long quotaBytes() {
        return open.quota().bytes();
    }

    /**
     * Changes it from the next statement on; until the next start, which takes the configured one again.
     *
     * @param bytes 0 for no quota
     */
    public void quotaBytes(long bytes) {
        open.quota().set(bytes);
    }

    /** How long these files are with all that is committed. */
    public long fileBytes() {
        return open.quota().usedBytes();
    }

    private CompletableFuture<Void> change(Supplier<CompletableFuture<Boolean>> attempt) {
        return Refusals.translated(version.reaches(0, 2)
                .thenCompose(reached -> reached ? changes.make(attempt) : CompletableFuture.failedFuture(early())));
    }

    private static DatastoreException early() {
        return new DatastoreException(
                Kind.MEMBERSHIP,
                "SQL databases need a cluster in which every member runs version 0.2 or a later one, for good: when that is so,"
                        + " type 'node-agent upgrade finalize' on one of its nodes, or call Datastore.finalizeUpgrade()");
    }

    /** Completes with false where another member's change came in between. */
    private CompletableFuture<Boolean> createOnce(String name) {
        String record = DatabaseRecord.recordOf(name);
        return records.sync().thenCompose(synced -> {
            Optional<SystemRecord> last = records.get(DatabaseRecord.LAST_ID); // first: it tells of whom the list lacks
            if (records.get(record).isPresent()) {
                // The apply thread publishes another member's record before it opens the database. A read barrier waits
                // for both.
                return database(name) != null
                        ? CompletableFuture.completedFuture(true)
                        : records.sync().thenApply(opened -> true);
            }
            if (records.list(DatabaseRecord.PREFIX).size() >= COUNT_MAX) {
                return CompletableFuture.failedFuture(new DatastoreException(
                        Kind.NO_SPACE,
                        "there are " + COUNT_MAX + " SQL databases, the most there can be; drop one first"));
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
            Optional<SystemRecord> there = records.get(record);
            found.set(there.isPresent());
            return there.isEmpty()
                    ? CompletableFuture.completedFuture(true)
                    : records.commit(new SystemTxn(
                            List.of(new SystemTxn.Condition(record, there.get().version())),
                            List.of(new Change(record, null))));
        });
    }

    /**
     * A database for the JDBC driver; the first connection makes it where it is not there, as SQLite does.
     *
     * @throws IllegalArgumentException if a database cannot have that name
     */
    public QuorliteDataSource dataSource(String name) {
        return new QuorliteDataSource(source(name));
    }

    /** The same without JDBC. */
    public SessionSource source(String name) {
        return source(name, true);
    }

    /** @param create whether the first session makes it where it is not there */
    public SessionSource source(String name, boolean create) {
        requireName(name);
        return new NamedDatabase(this, node, name, create);
    }

    /** As URLs find them that name this member. */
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

    /** Completes when this member knows of all that were made or dropped before. */
    CompletableFuture<Void> sync() {
        return records.sync();
    }

    /** The database as this member has it; null where it knows of none with that name. */
    @Nullable SqlDatabase database(String name) {
        return records.get(DatabaseRecord.recordOf(name))
                .map(record -> open.get(DatabaseRecord.decode(record).id()))
                .orElse(null);
    }

    /** A client's conversation with that database, whichever member leads. */
    Session session(SqlDatabase database) throws SessionException {
        String id = Long.toHexString(database.id());
        return new MemberSession(
                database.open(barrier(database), elected, timer),
                () -> new RemoteSession(leaders.get(), id, false),
                // Where it is closed, this member says so: whoever was sent on would try again for ever.
                () -> leading.getAsBoolean() || database.isClosed(),
                database::isClosed);
    }

    /**
     * The same for clients of other members, for whom this one leads. Blocks.
     *
     * @param id as {@link #session} calls the database: its name may be another one's by now
     */
    SessionSource ofThisMember(String id) throws SessionException {
        SqlDatabase known = open.get(Long.parseUnsignedLong(id, 16));
        if (known == null) { // it was made just now
            try {
                records.sync().get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new SessionException(Condition.CANCELLED, "interrupted");
            } catch (ExecutionException e) {
                throw new SessionException(
                        Condition.UNREACHABLE, String.valueOf(Refusals.of(e).getMessage()));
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

    /** What a file has to have that is made of a database. */
    public enum Export {
        /** All that was acknowledged until then; refused where the others cannot be asked. */
        WHOLE,
        /** What this member has, which may lack the newest writes, or more where it lost some and nobody else has them. */
        STALE
    }

    /** The same as {@link Export#WHOLE}. */
    public void export(String name, Path file) throws IOException {
        export(name, file, Export.WHOLE);
    }

    /**
     * Writes an ordinary file of SQLite's with what a database has, while others work with it. Blocks.
     *
     * @param file does not exist, in a directory that does
     * @throws DatastoreException if there is no database of that name, or it has not what the file is to have
     */
    public void export(String name, Path file, Export what) throws IOException {
        files.write(exported(name, what), file);
    }

    /** The same to be sent on: its file has no name, and is gone when the channel is closed. Few are open at once. */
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
        if (database.needsCopy()) {
            requireLast(database);
        }
        if (what == Export.WHOLE) {
            requireWhole(database);
        }
        return database;
    }

    /** Another database may have the name by now. */
    private void awaitNames() {
        try {
            records.sync().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw mayLack("interrupted");
        } catch (ExecutionException e) {
            throw mayLack(String.valueOf(Refusals.of(e).getMessage()));
        }
    }

    private void requireWhole(SqlDatabase database) {
        if (database.needsCopy()) {
            throw new DatastoreException(
                    Kind.CORRUPT, "this member has lost a part of the SQL database, and nobody else has more of it");
        }
        try {
            barrier(database).await();
        } catch (SqlFailure e) {
            throw mayLack(e.getMessage());
        }
    }

    private static DatastoreException mayLack(String reason) {
        return new DatastoreException(
                Kind.NO_LEADER, "this member cannot tell whether it has the newest writes: " + reason);
    }

    /** What this member has of a database that lacks something is given out where nobody else has more. */
    private void requireLast(SqlDatabase database) {
        if (replaceable.getAsBoolean()) {
            throw new DatastoreException(
                    Kind.CORRUPT, "this member has to be given the SQL database by another first; ask that one");
        }
        if (database.rounds() == 0) {
            Path damaged = database.damagedFile();
            throw new DatastoreException(
                    Kind.CORRUPT,
                    Files.exists(damaged)
                            ? "the file was damaged, and is kept as " + damaged
                                    + ": SQLite's own shell reads what is left, with .recover"
                            : "the file is gone; a backup may have the SQL database");
        }
    }

    /** Keeps a read waiting until this member has all that was acknowledged before. */
    ReadBarrier barrier(SqlDatabase database) {
        return () -> database.awaitApplied(passedIndex());
    }

    private long passedIndex() throws SqlFailure {
        try {
            return barriers.passIndex().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        } catch (ExecutionException e) {
            DatastoreException refusal = Refusals.of(e);
            boolean passing = switch (refusal.kind()) {
                case LEADER_CHANGED, TIMEOUT, OVERLOADED -> true;
                default -> false;
            };
            throw new SqlFailure(
                    passing ? SqlFailure.Kind.CONFLICT : SqlFailure.Kind.UNAVAILABLE,
                    String.valueOf(refusal.getMessage()));
        }
    }
}
