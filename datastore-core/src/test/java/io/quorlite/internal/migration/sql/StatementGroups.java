package io.quorlite.internal.migration.sql;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.write.Replicas;
import io.quorlite.internal.sql.write.WritableReplica;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** Builds the log entries of release 0.2. {@code DirectoryOfFormat2Test} checks their hashes against real ones. */
public final class StatementGroups {
    private StatementGroups() {}

    /** Returns the group that follows the replica's position. The replica's rows stay unchanged. */
    public static List<SqlEntry> build(WritableReplica replica, String... sql) throws SQLException {
        CommitGroupPosition base = replica.position();
        List<SqlStatement> statements = Stream.of(sql)
                .map(text -> new SqlStatement(
                        text, 0, text.matches("(?s)(INSERT|UPDATE|DELETE|WITH).*"), 0, null, 0, List.of()))
                .toList();
        SqlTransaction transaction = new SqlTransaction(base.sequence(), statements);
        CommitGroupTable.createIfBlank(replica.writer().connection());
        try {
            return List.of(
                    group(base, transaction, StatementApplier.run(replica.writer(), group(base, transaction, 0))));
        } finally {
            replica.writer().rollback();
        }
    }

    /** Builds a group, applies it to the replica, and returns it. */
    public static List<SqlEntry> commit(WritableReplica replica, String... sql) throws SQLException {
        List<SqlEntry> group = build(replica, sql);
        Replicas.apply(replica, group, group.get(0).sequence());
        return group;
    }

    private static CommitGroup group(CommitGroupPosition base, SqlTransaction transaction, long hash) {
        return new CommitGroup(
                1, base.sequence() + 1, base.hash(), hash, false, false, 1_790_000_000_000L, List.of(transaction));
    }
}
