package io.quorlite.agent.sql.databases;

import io.quorlite.internal.storage.sqlite.DatabasePages;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A private copy of a SQLite file, with a schema that declares only its b-trees until {@link #close}. SQLite can then
 * check and copy the trees without the functions, collations and modules that the real schema needs, and which only the
 * node has. Not thread-safe.
 */
final class BareTrees implements AutoCloseable {
    private static final String SAVED = "temp._quorlite_saved_schema";

    /** The first line of the row in which {@code quick_check} reports on pages. Its other rows are about values. */
    private static final String PAGE_FINDINGS = "*** in database";

    /** Matches the findings about pages that no tree uses, which the compaction drops. */
    private static final Pattern UNREACHABLE = Pattern.compile("never used|max rootpage");

    private final Connection connection;

    /** Replaces the schema. An index is declared as a table without rowids, which has the same kind of b-tree. */
    BareTrees(Connection connection) throws SQLException {
        this.connection = connection;
        execute("""
                CREATE TABLE %1$s AS SELECT *, 'tree' || rowid AS tree,
                    type = 'index' OR name IN (SELECT name FROM pragma_table_list WHERE wr) AS keyed
                    FROM main.sqlite_schema ORDER BY rowid;
                PRAGMA writable_schema = ON;
                DELETE FROM main.sqlite_schema;
                INSERT INTO main.sqlite_schema SELECT 'table', tree, tree, rootpage,
                    'CREATE TABLE ' || tree || iif(keyed, '(a PRIMARY KEY) WITHOUT ROWID', '(a)')
                    FROM %1$s WHERE rootpage > 0;
                PRAGMA writable_schema = RESET""".formatted(SAVED));
    }

    /** Returns SQLite's first finding about a corrupt page, which the compaction could hide from the node. */
    Optional<String> corruption() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet findings = statement.executeQuery("PRAGMA main.quick_check")) {
            String first = findings.next() ? findings.getString(1) : "";
            return first.startsWith(PAGE_FINDINGS)
                    ? first.lines()
                            .skip(1)
                            .filter(UNREACHABLE.asPredicate().negate())
                            .findFirst()
                    : Optional.empty();
        }
    }

    /**
     * Writes the trees and the real schema to an empty file, in the page format of cluster databases. {@code VACUUM
     * INTO} keeps all rowids, and appends the records of a tree with the default collation without decoding or
     * comparing them.
     */
    void compactInto(Path target) throws SQLException {
        execute("PRAGMA page_size = " + DatabasePages.BYTES + "; PRAGMA auto_vacuum = INCREMENTAL");
        execute("VACUUM INTO ?", target);
        execute("ATTACH ? AS compacted", target);
        try {
            restoreSchema("compacted");
        } finally {
            execute("DETACH compacted");
        }
    }

    private void restoreSchema(String database) throws SQLException {
        execute("""
                UPDATE %1$s AS saved SET rootpage = bare.rootpage FROM %2$s.sqlite_schema bare WHERE bare.name = saved.tree;
                PRAGMA writable_schema = ON;
                DELETE FROM %2$s.sqlite_schema;
                INSERT INTO %2$s.sqlite_schema SELECT type, name, tbl_name, rootpage, sql FROM %1$s ORDER BY rowid;
                PRAGMA writable_schema = RESET""".formatted(SAVED, database));
    }

    private void execute(String script) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(script);
        }
    }

    private void execute(String sql, Path file) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, file.toAbsolutePath().toString());
            statement.execute();
        }
    }

    @Override
    public void close() throws SQLException {
        restoreSchema("main");
        execute("DROP TABLE " + SAVED);
    }
}
