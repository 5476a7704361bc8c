package io.quorlite.internal.sql.statement;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;

/**
 * A guard against native stack overflows in SQLite. A <i>shallow</i> statement fits the 80 KiB that the JVM leaves for
 * native code on any thread, so it can run on the embedding application's own thread. All other statements run on a
 * thread with a large stack ({@link LargeStack}), and statements that would overflow even that are rejected.
 *
 * <p>Belongs to one connection; not thread-safe.
 */
public final class StackGuard {
    /**
     * The maximum nesting depth, in {@link Nesting#levels}, of a statement that may run on the caller's thread instead
     * of a thread with a large stack. It also applies to the definition of each table or index that the statement uses.
     */
    static final int SHALLOW_LEVELS_MAX = 32;

    static final int STATEMENT_LEVELS_MAX = 10_000;

    /**
     * The maximum nesting depth of a database's schema, in {@link Nesting#levels}. A schema's depth is the sum of the
     * depths of all views, because views may be nested in each other, plus the depth of the deepest object that is not
     * a view.
     */
    static final int SCHEMA_LEVELS_MAX = 40_000;

    private static final int CACHED_MAX = 256;
    private static final int CACHED_LENGTH_MAX = 16 << 10;
    private static final Set<String> PLAIN_VERBS = Set.of(
            "SELECT", "VALUES", "WITH", "INSERT", "REPLACE", "UPDATE", "DELETE", "SAVEPOINT", "RELEASE", "ROLLBACK");
    private static final long UNKNOWN = Long.MIN_VALUE;

    private final Connection connection;
    private final CoreStatement readVersion;
    private final Map<String, Boolean> shallow = new HashMap<>();
    private final Set<String> deepToRead = new HashSet<>();
    private final Set<String> deepToWrite = new HashSet<>();
    private long version = UNKNOWN;
    private boolean current;

    StackGuard(Connection connection) throws SQLException {
        this.connection = connection;
        this.readVersion = (CoreStatement) connection.prepareStatement("PRAGMA schema_version");
    }

    /**
     * Makes every statement run on a large stack until the next {@link #refresh}. Call it if the schema may have
     * changed, or if SQLite may have to parse the schema again, which recurses deeply.
     */
    public void invalidate() {
        current = false;
    }

    public boolean isCurrent() {
        return current;
    }

    /**
     * Rereads the schema if its version has changed, to learn which tables and views need a large stack. The connection
     * must have no uncommitted schema change, because after a rollback SQLite would reuse that version number for a
     * different schema.
     */
    public void refresh() throws SQLException {
        long found = readVersion.pointer.safeRunLong((db, pointer) -> {
            int code = db.step(pointer); // reading the schema version does not parse the schema
            long value = code == Codes.SQLITE_ROW ? db.column_long(pointer, 0) : UNKNOWN;
            db.reset(pointer);
            if (code != Codes.SQLITE_ROW) {
                db.throwex(code);
            }
            return value;
        });
        if (found != version) {
            current = false;
            learn(LargeStack.call(() -> SchemaObject.readAll(connection)));
            version = found;
        } else if (!current) {
            LargeStack.run(() ->
                    connection.prepareStatement("SELECT 1 FROM sqlite_schema").close());
        }
        current = true;
    }

    private void learn(List<SchemaObject> schema) {
        shallow.clear();
        deepToRead.clear();
        deepToWrite.clear();
        for (SchemaObject object : schema) {
            if (object.is("trigger")) {
                deepToWrite.add(object.table());
                continue;
            }
            Nesting nesting = Nesting.of(object.sql());
            if (object.is("view") || object.is("virtual") || !isShallow(nesting)) {
                deepToRead.add(object.table());
            }
        }
        for (SchemaObject object : schema) {
            // Writing to a table that a foreign key references may need a large stack too: SQLite compiles the foreign
            // key's actions like triggers, and reads the referencing table.
            String sql = object.sql().toUpperCase(Locale.ROOT);
            if (deepToRead.contains(object.table()) || sql.contains("CASCADE") || sql.contains("SET")) {
                deepToWrite.addAll(ShadowTables.referencedTables(object.sql()));
            }
        }
    }

    /** Returns whether {@code sql} needs so little native stack that it may be prepared and run on any thread. */
    public boolean isShallow(String sql) {
        if (!current || sql.length() > CACHED_LENGTH_MAX) {
            return false;
        }
        Boolean known = shallow.get(sql);
        if (known == null) {
            List<String> verb = SqlTokens.first(sql, 1);
            Nesting nesting = Nesting.of(sql);
            known = !verb.isEmpty()
                    && PLAIN_VERBS.contains(verb.get(0).toUpperCase(Locale.ROOT))
                    && isShallow(nesting)
                    && Collections.disjoint(deepToRead, nesting.names())
                    && (!nesting.writes() || Collections.disjoint(deepToWrite, nesting.names()));
            if (shallow.size() >= CACHED_MAX) {
                shallow.clear();
            }
            shallow.put(sql, known);
        }
        return known;
    }

    private static boolean isShallow(Nesting nesting) {
        return nesting.levels() <= SHALLOW_LEVELS_MAX && !nesting.dependsOnData();
    }

    /** Rejects a client's statement that could overflow even a large stack, by itself or as part of the schema. */
    static void rejectTooDeep(Connection connection, String sql) throws SQLException, SqlFailure {
        List<String> words = SqlTokens.first(sql, 2);
        boolean growsSchema = words.size() == 2
                && (words.get(0).equalsIgnoreCase("ALTER")
                        || words.get(0).equalsIgnoreCase("CREATE")
                                && !words.get(1).equalsIgnoreCase("TABLE")
                                && !words.get(1).equalsIgnoreCase("INDEX"));
        if (!growsSchema && sql.length() <= STATEMENT_LEVELS_MAX) {
            return; // too short to exceed the limit, since each nesting level takes at least one character
        }
        int levels = Nesting.of(sql).levels();
        if (levels > STATEMENT_LEVELS_MAX) {
            throw tooDeep("the statement", levels, STATEMENT_LEVELS_MAX, "split it into several statements");
        }
        int total = growsSchema ? levels + levels(SchemaObject.readAll(connection)) : 0;
        if (total > SCHEMA_LEVELS_MAX) {
            throw tooDeep("the schema", total, SCHEMA_LEVELS_MAX, "drop or simplify views and generated columns");
        }
    }

    /** Rejects a schema that a client has written directly, if it could overflow even a large stack. */
    static void rejectTooDeep(Connection connection) throws SQLException, SqlFailure {
        int levels = levels(SchemaObject.readAll(connection));
        if (levels > SCHEMA_LEVELS_MAX) {
            throw tooDeep("the schema", levels, SCHEMA_LEVELS_MAX, "drop or simplify views and generated columns");
        }
    }

    private static int levels(List<SchemaObject> schema) {
        int views = 0;
        int deepestOther = 0;
        for (SchemaObject object : schema) {
            int levels = Nesting.of(object.sql()).levels();
            if (object.is("view")) {
                views += levels;
            } else {
                deepestOther = Math.max(deepestOther, levels);
            }
        }
        return views + deepestOther;
    }

    private static SqlFailure tooDeep(String what, int levels, int limit, String remedy) {
        return new SqlFailure(
                SqlFailure.Kind.TOO_LARGE,
                what + " may nest expressions and subqueries " + levels + " levels deep, and the limit is " + limit
                        + "; " + remedy);
    }
}
