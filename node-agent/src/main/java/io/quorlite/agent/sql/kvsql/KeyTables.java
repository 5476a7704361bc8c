package io.quorlite.agent.sql.kvsql;

import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.agent.data.keys.KeyVersions.Extent;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.sql.shell.Database;
import io.quorlite.agent.sql.shell.DotCommand;
import io.quorlite.common.internal.Advice;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Presents the etcd keys as the SQL tables {@code kv} and {@code history} for {@code sql --kv}. They are stored in a
 * temporary SQLite database of the CLI process, which disappears with its connection even after a crash.
 *
 * <p>The keys are copied rather than queried in place, because a statement may take minutes: reading the node's file
 * would block its WAL from being reset for that long, and running inside the node would use its CPU. The node sends the
 * keys in small pages. A table is copied when a statement first uses it, and later statements fetch only the changes.
 */
public final class KeyTables implements Database {
    /**
     * The JDBC URL of a temporary SQLite database. SQLite keeps it in memory while it is small, and then in an already
     * deleted file in its temporary directory, which {@link ScratchSpace} monitors.
     */
    private static final String PRIVATE = "jdbc:sqlite:file:?mode=rwc";

    private static final String KV = "kv";
    private static final String HISTORY = "history";

    /** The maximum number of attempts to copy the keys if the revision being read is compacted during the copy. */
    private static final int ATTEMPTS = 3;

    private static final String COLUMNS = "key, value, create_revision, mod_revision, version, lease";

    private static final List<String> TABLES = List.of(
            "ATTACH '' AS store",
            "CREATE TABLE store.loaded (name TEXT PRIMARY KEY, revision INTEGER)",
            "CREATE TABLE store.current (" + COLUMNS + ")",
            "CREATE UNIQUE INDEX store.current_key ON current (key)",
            "CREATE TABLE store.versions (" + COLUMNS + ")",
            "CREATE INDEX store.versions_key ON versions (key, mod_revision)");

    /**
     * The definition of the {@code kv} view. Its SQL comments are written for users, because the shell's
     * {@code .schema} command shows this text verbatim.
     */
    private static final String KV_VIEW = """
        CREATE TEMP VIEW kv AS SELECT
          key,
          resource(key) AS resource,    -- for Kubernetes keys: pods, deployments, widgets.example.com
          namespace(key) AS namespace,
          name(key) AS name,
          create_revision,
          mod_revision,
          version,                      -- number of writes since the key was created
          lease,                        -- ID of the attached lease; 0 for none
          value                         -- TEXT, or BLOB if binary; object(value) gives JSON for both
        FROM store.current\
        """;

    private static final String HISTORY_VIEW = """
        CREATE TEMP VIEW history AS SELECT
          mod_revision,
          iif(version = 0, 'delete', 'put') AS change,
          key,
          resource(key) AS resource,
          namespace(key) AS namespace,
          name(key) AS name,
          create_revision,
          version,
          lease,
          value
        FROM store.versions\
        """;

    private final Connection connection;
    private final KeyVersions source;
    private final CopyTracker copying;
    private final SpaceGuard guard;
    /**
     * The key tables ({@code kv}, {@code history}) to which the user's views and triggers refer. A statement can use
     * such a table without naming it, so these tables are refreshed before every statement.
     */
    private final Set<String> usedByViewsAndTriggers = new HashSet<>();

    private long pinned;

    private KeyTables(Connection connection, KeyVersions source, long revision, Progress progress) throws SQLException {
        ScratchSpace scratchSpace = ScratchSpace.ofSqlite(System.getenv());
        this.connection = connection;
        this.source = source;
        this.pinned = revision;
        this.copying = new CopyTracker(scratchSpace, progress);
        this.guard = SpaceGuard.on(connection, scratchSpace::require);
    }

    /** A listener for the progress of copying etcd keys into the local SQL tables. */
    public interface Progress {
        void copied(long keys, long bytes);

        void done();
    }

    /**
     * Creates the temporary database with the {@code kv} and {@code history} tables, which are filled on first use.
     *
     * @param source the source of the keys, which is closed with the tables
     * @param revision the revision that {@code kv} shows, or 0 for the current revision at each statement
     */
    public static KeyTables open(KeyVersions source, long revision, Progress progress) throws SQLException {
        Connection connection = DriverManager.getConnection(PRIVATE);
        try (Statement statement = connection.createStatement()) {
            KeyFunctions.addTo(connection);
            for (String table : TABLES) {
                statement.execute(table);
            }
            statement.execute(KV_VIEW);
            statement.execute(HISTORY_VIEW);
            return new KeyTables(connection, source, revision, progress);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public Connection connection() {
        return connection;
    }

    @Override
    public void prepare(List<String> names) throws SQLException, IOException {
        var unused = guard.takeAbortReason(); // discard the low-disk-space error of an earlier statement
        requireTemporary(names);
        boolean definition = names.contains("view") || names.contains("trigger");
        Set<String> wanted = new HashSet<>(usedByViewsAndTriggers);
        Stream.of(KV, HISTORY).filter(names::contains).forEach(wanted::add);
        if (definition) {
            usedByViewsAndTriggers.addAll(wanted);
        }
        if (!wanted.isEmpty()) {
            refresh(wanted);
        }
    }

    /**
     * Throws if the statement creates a non-temporary view or trigger that mentions {@code kv} or {@code history}.
     * SQLite would accept the statement, but the result would not work: those two are temporary views, to which only
     * temporary objects can refer.
     */
    private static void requireTemporary(List<String> names) {
        String kind = names.size() > 1 && names.get(0).equals("create") ? names.get(1) : "";
        if ((kind.equals("view") || kind.equals("trigger")) && (names.contains(KV) || names.contains(HISTORY))) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NOT_TEMPORARY",
                    "A " + kind
                            + " on kv or history must be temporary, because these tables exist only in this session.",
                    "Use: CREATE TEMP " + kind.toUpperCase(Locale.ROOT) + " …");
        }
    }

    @Override
    public @Nullable AgentException takeAbortReason() {
        return guard.takeAbortReason();
    }

    private void refresh(Set<String> names) throws SQLException, IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Extent extent = source.extent();
                if (names.contains(KV)) {
                    requireReached(pinned, extent);
                    load(KV, pinned > 0 ? pinned : extent.revision(), extent);
                }
                if (names.contains(HISTORY)) {
                    load(HISTORY, extent.revision(), extent);
                }
                return;
            } catch (AgentException e) {
                if (!e.code().equals(KeyVersions.COMPACTED)) {
                    throw e;
                }
                if (pinned > 0 || attempt == ATTEMPTS) {
                    throw new AgentException(ErrorKind.USAGE, e.code(), Advice.of(e), "");
                }
            }
        }
    }

    private static void requireReached(long revision, Extent extent) {
        if (revision > extent.revision()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "FUTURE_REVISION",
                    "Revision " + revision + " is a future revision; the current revision is " + extent.revision()
                            + ".",
                    "");
        }
    }

    private void load(String table, long revision, Extent extent) throws SQLException, IOException {
        long loaded = loaded(table);
        if (loaded == revision) {
            return;
        }
        boolean incremental = loaded > 0 && loaded < revision && loaded >= extent.compacted();
        copying.begin();
        try (Statement statement = connection.createStatement()) {
            statement.execute("SAVEPOINT copy");
            try {
                if (table.equals(KV)) {
                    copyKeys(loaded, revision, incremental);
                } else {
                    copyHistory(loaded, extent, incremental);
                }
                recordLoaded(table, revision);
            } catch (SQLException | IOException | RuntimeException e) {
                statement.execute("ROLLBACK TO copy");
                throw e;
            } finally {
                copying.end();
                statement.execute("RELEASE copy");
            }
        }
    }

    private void copyKeys(long loaded, long revision, boolean incremental) throws SQLException, IOException {
        try (CopiedRows current = CopiedRows.newestOf(connection, "store.current", copying)) {
            if (incremental) {
                source.changes(loaded, revision, current);
                return;
            }
            execute("DELETE FROM store.current");
            source.keys(revision, current);
        }
    }

    /**
     * Copies key revisions into the {@code history} table: those after revision {@code loaded} if {@code incremental}
     * is set, otherwise all. A full copy starts with each key's version at the compaction revision, because earlier
     * changes are gone.
     */
    private void copyHistory(long loaded, Extent extent, boolean incremental) throws SQLException, IOException {
        if (!incremental) {
            execute("DELETE FROM store.versions");
            if (extent.compacted() > 0) {
                execute("CREATE TABLE store.base (" + COLUMNS + ")");
                execute("CREATE UNIQUE INDEX store.base_key ON base (key)");
                try (CopiedRows base = CopiedRows.newestOf(connection, "store.base", copying)) {
                    source.keys(extent.compacted(), base);
                }
                execute("INSERT INTO store.versions SELECT * FROM store.base ORDER BY mod_revision");
                execute("DROP TABLE store.base");
            }
        }
        try (CopiedRows versions = CopiedRows.allOf(connection, "store.versions", copying)) {
            source.changes(incremental ? loaded : extent.compacted(), extent.revision(), versions);
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /**
     * Returns the etcd revision up to which the {@code kv} or {@code history} table has been copied, or 0 if it has not
     * been copied. This number is stored in the same SQLite database, so that a rollback reverts it together with the
     * rows.
     */
    private long loaded(String table) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement("SELECT revision FROM store.loaded WHERE name = ?")) {
            statement.setString(1, table);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
            }
        }
    }

    private void recordLoaded(String table, long revision) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement("INSERT OR REPLACE INTO store.loaded VALUES (?, ?)")) {
            statement.setString(1, table);
            statement.setLong(2, revision);
            statement.executeUpdate();
        }
    }

    @Override
    public void cancel() {
        copying.cancel();
    }

    @Override
    public List<DotCommand> commands() {
        return List.of(
                new DotCommand("revision", "[N|now]", "selects the revision that the kv table shows", this::revision));
    }

    private String revision(List<String> arguments) throws IOException {
        Extent extent = source.extent();
        if (!arguments.isEmpty()) {
            long wanted = arguments.get(0).equalsIgnoreCase("now") ? 0 : revision(arguments.get(0));
            requireReached(wanted, extent);
            pinned = wanted;
        }
        return "revision " + (pinned == 0 ? extent.revision() + " (current)" : String.valueOf(pinned))
                + "; history is available from " + Math.max(1, extent.compacted()) + " to " + extent.revision();
    }

    private static long revision(String text) {
        try {
            return Math.max(1, Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw new AgentException(ErrorKind.USAGE, ".revision takes a number or 'now', not '" + text + "'");
        }
    }

    @Override
    public void close() throws SQLException, IOException {
        try (source) {
            connection.close();
        }
    }
}
