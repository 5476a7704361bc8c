package io.quorlite.jdbc.session;

import java.util.List;

/**
 * The metadata of a statement that is available before it runs.
 *
 * @param parameters the number of parameters
 * @param columns the result columns; empty if the statement has no result set
 */
public record Description(int parameters, List<Column> columns) {}
