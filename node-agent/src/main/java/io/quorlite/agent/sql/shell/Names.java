package io.quorlite.agent.sql.shell;

/** Quoting of SQL identifiers. */
public final class Names {
    private Names() {}

    /** Quotes any string as an SQL identifier. */
    public static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
