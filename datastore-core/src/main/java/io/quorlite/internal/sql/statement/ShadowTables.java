package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Protects the definitions of SQLite's shadow tables: the ordinary tables in which FTS and R-tree virtual tables store
 * their indexes. If a shadow table were dropped, members would give different results, depending on when they opened
 * the virtual table. With a trigger on a shadow table, FTS5 recurses until the process crashes.
 *
 * <p>The rows stay writable, because an import copies them. Tables named {@code *_content} are not protected, because a
 * user's external content table may have such a name.
 */
final class ShadowTables {
    private static final List<String> FTS3 = List.of("segments", "segdir", "docsize", "stat");
    private static final List<String> RTREE = List.of("node", "rowid", "parent");
    private static final Map<String, List<String>> SUFFIXES = Map.of(
            "fts3",
            FTS3,
            "fts4",
            FTS3,
            "fts5",
            List.of("data", "idx", "docsize", "config"),
            "rtree",
            RTREE,
            "rtree_i32",
            RTREE);

    private ShadowTables() {}

    /**
     * Rejects a schema change that drops or alters a shadow table, or attaches a trigger, an index or a foreign key to
     * one.
     */
    static void rejectChange(Connection connection, String sql) throws SQLException, SqlFailure {
        List<String> targets = targets(sql);
        if (!targets.isEmpty()) {
            targets.retainAll(names(connection));
        }
        if (!targets.isEmpty()) {
            throw SqlFailure.refused(
                    "cannot change the definition of " + targets.get(0)
                            + ", or attach a trigger, index or foreign key to it: it is a shadow table; change or drop its virtual table instead");
        }
    }

    /**
     * Rejects a write to a virtual table if a trigger, index or foreign key is attached to a shadow table. Such an
     * object can exist although creating it is rejected: Quorlite 0.2 allowed it, and a foreign key can be declared
     * before the table that it references exists.
     */
    static void rejectAttachments(Connection connection) throws SQLException, SqlFailure {
        Set<String> names = names(connection);
        for (SchemaObject object : SchemaObject.readAll(connection)) {
            for (String target : targets(object.sql())) {
                if (names.contains(target)) {
                    throw SqlFailure.refused(
                            "cannot write to a virtual table while a trigger, index or foreign key is attached to the shadow table "
                                    + target + "; drop it first");
                }
            }
        }
    }

    private static Set<String> names(Connection connection) throws SQLException {
        Set<String> names = new HashSet<>();
        for (SchemaObject table : SchemaObject.readVirtualTables(connection)) {
            for (String module : namesAfter(table.sql(), "USING", 1)) {
                SUFFIXES.getOrDefault(module, List.of()).forEach(suffix -> names.add(table.table() + "_" + suffix));
            }
        }
        return names;
    }

    /**
     * Returns the names of the existing tables that the DDL statement {@code sql} alters or drops, creates a trigger or
     * index on, or references with a foreign key.
     */
    private static List<String> targets(String sql) {
        List<String> words = SqlTokens.first(sql.toUpperCase(Locale.ROOT), 4);
        List<String> targets = referencedTables(sql);
        if (words.size() > 2 && !words.get(0).equals("CREATE") && words.get(1).equals("TABLE")) {
            targets.addAll(namesAfter(sql, words.contains("EXISTS") ? "EXISTS" : "TABLE", 1));
        } else if (words.contains("TRIGGER") || words.contains("INDEX")) {
            targets.addAll(namesAfter(sql, "ON", 1));
        }
        return targets;
    }

    /** Returns the lower-case names of the tables that the foreign keys in {@code sql} refer to. */
    static List<String> referencedTables(String sql) {
        return namesAfter(sql, "REFERENCES", Integer.MAX_VALUE);
    }

    /** Returns up to {@code max} names that follow {@code keyword}, in lower case and without their schema. */
    private static List<String> namesAfter(String sql, String keyword, int max) {
        List<String> names = new ArrayList<>();
        SqlTokens tokens = new SqlTokens(sql);
        boolean more = tokens.next();
        while (more && names.size() < max) {
            boolean found = tokens.word().equals(keyword);
            more = tokens.next();
            if (found && more) {
                String name = tokens.name();
                more = tokens.next();
                if (more && tokens.is('.')) {
                    more = tokens.next();
                    name = more ? tokens.name() : name;
                }
                names.add(name.toLowerCase(Locale.ROOT));
            }
        }
        return names;
    }
}
