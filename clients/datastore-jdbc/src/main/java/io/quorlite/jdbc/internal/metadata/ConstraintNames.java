package io.quorlite.jdbc.internal.metadata;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names of a table's constraints, parsed from its {@code CREATE TABLE} statement because SQLite stores them nowhere
 * else.
 *
 * @param primaryKey the primary key's name; null if it is unnamed
 * @param foreignKeys the foreign keys' names, indexed by their id in {@code pragma_foreign_key_list}, which is reverse
 *     declaration order
 */
public record ConstraintNames(@Nullable String primaryKey, List<@Nullable String> foreignKeys) {
    public static ConstraintNames of(String createTable) {
        SqlTokens tokens = new SqlTokens(createTable);
        String primaryKey = null;
        List<@Nullable String> foreignKeys = new ArrayList<>();
        String name = null;
        int depth = 0;
        while (tokens.next()) {
            depth += tokens.is('(') ? 1 : tokens.is(')') ? -1 : 0;
            if (tokens.is(',') && depth == 1) {
                name = null;
            }
            switch (tokens.word()) {
                case "CONSTRAINT" -> name = tokens.next() ? tokens.name() : null;
                case "PRIMARY" -> primaryKey = name;
                case "REFERENCES" -> foreignKeys.add(name);
                default -> {}
            }
        }
        Collections.reverse(foreignKeys);
        return new ConstraintNames(primaryKey, foreignKeys);
    }

    public @Nullable String foreignKey(int number) {
        return number < foreignKeys.size() ? foreignKeys.get(number) : null;
    }
}
