package io.quorlite.internal.sql.statement;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.ParameterTargets.Target;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.DecimalText;
import java.util.Set;

/** Chooses the storage class of a numeric parameter, and rejects a number that SQLite would round. Stateless. */
final class ExactNumbers {
    private static final int SHOWN_LENGTH_MAX = 50;

    private ExactNumbers() {}

    /** Returns whether {@link #bind} may change or reject a value. */
    static boolean dependsOnTarget(SqlValue value) {
        return value instanceof SqlValue.Decimal
                || value instanceof SqlValue.Int number
                        && (number.value() == Long.MAX_VALUE || (long) (double) number.value() != number.value());
    }

    /**
     * Returns the value to bind.
     *
     * @param index the parameter's index, which starts at 1
     */
    static SqlValue bind(int index, SqlValue value, Set<Target> targets) throws SqlFailure {
        if (!(value instanceof SqlValue.Decimal decimal)) {
            return requireExact(index, value, value, targets);
        }
        SqlValue number = SqlValue.of(new DecimalText(decimal.text()).toNumber());
        if (targets.contains(Target.TEXT)) {
            if (targets.contains(Target.UNCONVERTED)) {
                throw SqlFailure.refused("parameter " + index + " is a decimal that the statement uses both as text,"
                        + " for example with a TEXT column, and as a number; use a separate parameter for each, or"
                        + " bind it as a string");
            }
            if (targets.contains(Target.NUMERIC)) {
                requireExact(index, value, number, targets);
            }
            return new SqlValue.Text(decimal.text());
        }
        return requireExact(index, value, number, targets);
    }

    /** @param number the parameter as a number; NULL if no number has its value */
    private static SqlValue requireExact(int index, SqlValue value, SqlValue number, Set<Target> targets)
            throws SqlFailure {
        if (number instanceof SqlValue.Null || targets.contains(Target.REAL) && dependsOnTarget(number)) {
            String text = String.valueOf(value.toObject());
            throw SqlFailure.refused(
                    Condition.OUT_OF_RANGE,
                    "cannot bind parameter " + index + ", because SQLite would round "
                            + (text.length() > SHOWN_LENGTH_MAX ? text.substring(0, SHOWN_LENGTH_MAX) + "…" : text)
                            + " to a double. Round the value to 15 significant digits, or store it in a TEXT column");
        }
        return number;
    }
}
