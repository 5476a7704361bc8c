package io.quorlite.internal.command;

import java.util.List;

/**
 * The statements of one client transaction.
 *
 * @param seed the seed for all random values in the transaction
 */
public record SqlTransaction(long seed, List<SqlStatement> statements) {
    public SqlTransaction {
        statements = List.copyOf(statements);
    }
}
