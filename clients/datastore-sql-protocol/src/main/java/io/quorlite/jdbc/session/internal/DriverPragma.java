package io.quorlite.jdbc.session.internal;

import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code PRAGMA foreign_keys} or {@code PRAGMA query_only} statement. The JDBC driver and the Hrana service
 * handle these pragmas themselves, because they change the settings with which the connection's transactions begin. The
 * settings therefore survive a change of leader.
 *
 * @param wanted the value to set; null if the pragma only queries the setting
 */
public record DriverPragma(Setting setting, @Nullable Boolean wanted) {
    /** A setting of the connection, named after its pragma. */
    public enum Setting {
        FOREIGN_KEYS,
        QUERY_ONLY
    }

    private static final int TOKENS_MAX = 7; // the longest form is PRAGMA main.foreign_keys = +1
    private static final Set<String> ON = Set.of("on", "yes", "true");

    /** Returns whether the driver handles any of the statements. */
    public static boolean isIn(List<SqlText> texts) {
        for (SqlText text : texts) {
            if (of(text) != null) {
                return true;
            }
        }
        return false;
    }

    /** Parses a pragma that the driver handles. Returns null for any other statement. */
    public static @Nullable DriverPragma of(SqlText text) {
        if (!text.verb().equals("PRAGMA")) {
            return null;
        }
        List<String> tokens = SqlTokens.first(text.sql(), TOKENS_MAX);
        int name = tokens.size() > 2 && tokens.get(2).equals(".") ? 3 : 1;
        int value = name + 2; // the index of the value's token, which follows "=" or "("
        if (value < tokens.size() && tokens.get(value).equals("+")) {
            value++;
        }
        for (Setting setting : Setting.values()) {
            if (name < tokens.size() && SqlTokens.unquoted(tokens.get(name)).equalsIgnoreCase(setting.name())) {
                return new DriverPragma(setting, value < tokens.size() ? isOn(tokens.get(value)) : null);
            }
        }
        return null;
    }

    private static boolean isOn(String token) {
        String value = SqlTokens.unquoted(token).toLowerCase(Locale.ROOT);
        return ON.contains(value) || value.matches("0*[1-9]\\d*");
    }

    /** Returns the metadata of this pragma: one column for a query, and none for an assignment. */
    public Description description() {
        Column column = new Column(setting.name().toLowerCase(Locale.ROOT), null, null, false, false);
        return new Description(0, wanted == null ? List.of(column) : List.of());
    }

    /**
     * Returns the result of {@code PRAGMA foreign_keys}. Queries the database if the connection has no setting of its
     * own, without beginning a transaction.
     *
     * @param settings the connection's settings
     */
    public Result foreignKeysResult(Session session, Transaction settings) throws SessionException {
        if (wanted != null || !settings.foreignKeys() || !settings.guardDrops()) {
            return result(settings.foreignKeys());
        }
        return session.execute(Request.of("PRAGMA foreign_keys").in(settings.readOnly(true)))
                .all()
                .get(0);
    }

    /**
     * Returns the result that SQLite would return for this pragma: one row with the setting for a query, and no rows
     * for an assignment.
     *
     * @param on the current value of the setting
     */
    public Result result(boolean on) {
        if (wanted != null) {
            return new Result(null, 0, null);
        }
        List<@Nullable Object[]> row = List.<@Nullable Object[]>of(new Object[] {on ? 1L : 0L});
        return new Result(new Rows(description().columns(), new Page(row, Page.END)), 0, null);
    }
}
