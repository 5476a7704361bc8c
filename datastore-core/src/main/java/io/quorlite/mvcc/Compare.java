package io.quorlite.mvcc;

/**
 * A transaction's condition, which must hold for every key in a range. An absent key has 0 as its version, revisions
 * and lease. With target {@link Target#VALUE}, an absent key never satisfies the condition.
 *
 * @param number what to compare with, for the numeric targets
 * @param value what to compare with, for {@link Target#VALUE}
 */
public record Compare(KeyRange range, Target target, Relation relation, long number, Bytes value) {
    /** The property of the key that is compared. */
    public enum Target {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        LEASE
    }

    /** The required relation of the key's property to the given operand. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    /**
     * Returns whether this condition is always true, even for an absent key: it tests that the version differs from a
     * negative number. Such a condition reveals nothing about any key.
     */
    public boolean isVoid() {
        return target == Target.VERSION && relation == Relation.NOT_EQUAL && number < 0;
    }

    public static Compare number(Bytes key, Target target, Relation relation, long number) {
        return new Compare(KeyRange.single(key), target, relation, number, Bytes.EMPTY);
    }

    public static Compare value(Bytes key, Relation relation, Bytes value) {
        return new Compare(KeyRange.single(key), Target.VALUE, relation, 0, value);
    }

    public static Compare modRevision(Bytes key, long revision) {
        return number(key, Target.MOD_REVISION, Relation.EQUAL, revision);
    }
}
