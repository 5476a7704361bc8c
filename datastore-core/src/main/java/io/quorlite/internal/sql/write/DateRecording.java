package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.DatabaseDates;
import io.quorlite.internal.sql.statement.DatabaseDates.Form;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.jdbc.session.Request;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Decides which {@link DatabaseDates} record one transaction leaves. A transaction that writes to a database without a
 * record and without rows records its client's form when it commits. Not thread-safe.
 */
final class DateRecording {
    private final DatabaseDates dates;
    private final DumpGuard dumps;
    private final boolean finalized;
    private final boolean foreignKeysOff;

    /** The form that applied to the transaction's first write, if the database had no record; otherwise null. */
    private @Nullable Form atFirstWrite;

    /**
     * Creates the state of a transaction that has not written yet.
     *
     * @param finalized whether all members enforce the record
     * @param foreignKeysOff whether the client's connection has turned foreign keys off
     */
    DateRecording(SqlWriter writer, boolean finalized, boolean foreignKeysOff) {
        this.dates = writer.dates();
        this.dumps = new DumpGuard(writer.connection());
        this.finalized = finalized;
        this.foreignKeysOff = foreignKeysOff;
    }

    /** Checks a client's statement that is about to run, and returns the form that applies to it. */
    Form admit(StatementTraits traits, Request.Dates client) throws SQLException, SqlFailure {
        boolean writes = traits.role() == StatementTraits.Role.WRITE;
        // A script that turns foreign keys off is usually a dump, which brings the dates of another database.
        boolean completeDump = client == Request.Dates.SHELL && foreignKeysOff;
        boolean mayRecord = finalized && !completeDump;
        Form form = dates.recorded();
        if (form == Form.NONE && (mayRecord || client == Request.Dates.BOUND)) {
            form = atFirstWrite != null ? atFirstWrite : dates.formFor(client);
        }
        dates.admit(client, form, finalized);
        dates.admitDump(traits);
        if (writes && form == Form.UTC && client != Request.Dates.NONE) {
            dumps.admit(traits.sql(), completeDump);
        }
        if (DatabaseDates.assignedBy(traits) != null && !finalized && !skips(traits)) {
            throw DatabaseDates.notFinalized();
        }
        if (writes && mayRecord && dates.recorded() == Form.NONE) {
            atFirstWrite = form;
        }
        return form;
    }

    /** Notes a statement other than a query that has succeeded. */
    void afterChange(StatementTraits traits) {
        dumps.afterChange(traits);
    }

    /** Returns whether a statement has no effect. A dump of old dates loads although nothing can be recorded yet. */
    boolean skips(StatementTraits traits) {
        return !finalized && DatabaseDates.beginsOldDump(traits);
    }

    /** Returns the form to record before the commit, or {@link Form#NONE} if there is nothing to record. */
    Form pending() throws SQLException {
        return atFirstWrite == null || dates.recorded() != Form.NONE ? Form.NONE : atFirstWrite;
    }
}
