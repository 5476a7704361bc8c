package io.quorlite.internal.sql.common;

/**
 * The work that a statement can do without noticing an interrupt, which SQLite checks only between rows.
 *
 * @param values the number of potentially large values or rows that the statement holds at once; 0 if unknown
 * @param matches the number of its {@code LIKE} and {@code GLOB} calls
 * @param valueBytesMin the lowest size limit at which SQLite still reports every value that exceeds the limit
 */
public record StatementDemand(int values, int matches, int valueBytesMin) {
    /** The demand of a statement that evaluates no client's expression. */
    public static final StatementDemand NONE = new StatementDemand(0, 0, 0);

    /** The demand of a query whose bytecode is not analyzed. A pragma can evaluate the schema's expressions. */
    public static final StatementDemand UNKNOWN = new StatementDemand(0, 1, 0);
}
