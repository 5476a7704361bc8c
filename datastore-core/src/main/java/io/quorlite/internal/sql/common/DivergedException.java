package io.quorlite.internal.sql.common;

/**
 * Thrown if statements gave different results on this member than on the leader. The member must not serve the database
 * until it has installed a snapshot.
 */
public final class DivergedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient ResultDifference difference;

    public DivergedException(long database, ResultDifference difference) {
        super("the results of commit group " + difference.sequence() + " in database " + database
                + " differ from the leader's");
        this.difference = difference;
    }

    public ResultDifference difference() {
        return difference;
    }
}
