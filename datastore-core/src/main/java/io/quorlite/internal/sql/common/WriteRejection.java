package io.quorlite.internal.sql.common;

import org.sqlite.SQLiteErrorCode;

/**
 * The reason why this member currently rejects writes.
 *
 * @param rejectsAllWrites whether it rejects all writes; otherwise statements that free space are still accepted
 */
public record WriteRejection(String reason, boolean rejectsAllWrites) {
    public SqlFailure failure() {
        SQLiteErrorCode code = rejectsAllWrites ? SQLiteErrorCode.SQLITE_READONLY : SQLiteErrorCode.SQLITE_FULL;
        return SqlFailure.ofStatement(code.code, reason);
    }
}
