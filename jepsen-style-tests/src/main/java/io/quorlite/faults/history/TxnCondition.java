package io.quorlite.faults.history;

/**
 * One comparison of a transaction, applied to every key of a range. Immutable.
 *
 * @param number the operand if the target is numeric
 * @param text the operand if the target is the value
 */
public record TxnCondition(Target target, Relation relation, RecordedRange range, long number, String text) {
    /** The field of a key that a transaction's condition compares. */
    public enum Target {
        VERSION,
        CREATE,
        MOD,
        LEASE,
        VALUE
    }

    /** The comparison operator. */
    public enum Relation {
        EQUAL,
        NOT_EQUAL,
        GREATER,
        LESS;

        /** Returns whether a {@code compareTo} result of {@code sign} satisfies this relation. */
        public boolean holds(int sign) {
            return switch (this) {
                case EQUAL -> sign == 0;
                case NOT_EQUAL -> sign != 0;
                case GREATER -> sign > 0;
                case LESS -> sign < 0;
            };
        }
    }

    public static TxnCondition modRevision(String key, long revision) {
        return new TxnCondition(Target.MOD, Relation.EQUAL, RecordedRange.single(key), revision, "");
    }

    public static TxnCondition value(String key, String value) {
        return new TxnCondition(Target.VALUE, Relation.EQUAL, RecordedRange.single(key), 0, value);
    }

    @Override
    public String toString() {
        return target + "(" + range + ") " + relation + " " + (target == Target.VALUE ? text : number);
    }
}
