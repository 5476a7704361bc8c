package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.statement.SqlQuota;
import java.util.function.Supplier;

/**
 * The settings of a database's write side.
 *
 * @param statementNanosMax the timeout of a client's statement in a write transaction
 * @param quota the size quota shared by all databases
 * @param space the disk space available for applying log entries
 * @param permit consulted only for a restored database that has no checksum
 */
public record ReplicaSettings(
        SqlExtensions extensions,
        long statementNanosMax,
        SqlQuota quota,
        ApplySpace space,
        Supplier<ConversionPermit> permit) {}
