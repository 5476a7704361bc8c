package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.StatementTraits.Effect;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import java.util.Set;

/**
 * The foreign key setting of a database, {@code PRAGMA quorlite_foreign_keys}, which applies to every connection that
 * has no setting of its own.
 *
 * <p>The setting is off while the schema has a view with a reserved name. It is therefore transactional, and is
 * replicated, backed up and dropped with the database's pages.
 */
public final class DatabaseForeignKeys {
    static final String PRAGMA = "quorlite_foreign_keys";

    /** The name of the view whose presence in the schema turns the database-wide foreign key setting off. */
    public static final String VIEW = ReservedNames.PREFIX + "_foreign_keys_off";

    /** A query that returns 1 if the database-wide foreign key setting is on, and 0 if it is off. */
    public static final String IS_ON =
            "SELECT NOT EXISTS(SELECT 1 FROM main.sqlite_schema WHERE type = 'view' AND name = '" + VIEW + "')";

    /** The statement that turns the setting off, also in a plain SQLite file. */
    public static final String TURN_OFF = "CREATE VIEW IF NOT EXISTS main." + VIEW + " AS SELECT 1";

    private static final String TURN_ON = "DROP VIEW IF EXISTS main." + VIEW;

    private DatabaseForeignKeys() {}

    /**
     * Returns whether a pragma reads or assigns the database-wide foreign key setting. A {@code PRAGMA foreign_keys}
     * without an argument counts as a read, because a connection that has its own setting never sends that pragma to
     * the database.
     */
    static boolean includes(Pragma pragma) {
        return pragma.name().equals(PRAGMA) || pragma.name().equals("foreign_keys") && pragma.argument() == null;
    }

    /**
     * Returns the statement traits of a pragma that reads or assigns the database-wide foreign key setting; see
     * {@link #includes}.
     */
    static StatementTraits traits(Pragma pragma) throws SqlFailure {
        if (pragma.argument() == null) {
            return StatementTraits.of(Role.QUERY, IS_ON + " AS " + pragma.name());
        }
        Boolean on = pragma.flag();
        if (on == null) {
            throw SqlFailure.refused("PRAGMA " + PRAGMA + " needs ON or OFF, but got " + pragma.argument());
        }
        return StatementTraits.of(Role.WRITE, on ? TURN_ON : TURN_OFF, Set.of(Effect.CHANGES_SCHEMA));
    }

    public static boolean turnsOff(StatementTraits traits) {
        return traits.sql().equals(TURN_OFF);
    }

    public static boolean turnsOn(StatementTraits traits) {
        return traits.sql().equals(TURN_ON);
    }
}
