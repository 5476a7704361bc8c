package io.quorlite.internal.migration.sql;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.pages.PageStore;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The operations on a database in the format of release 0.2: applying groups of statements, and the conversion to page
 * replication. Used by the holder of the write lock.
 */
public final class LegacyFormat {
    /**
     * The file name suffix under which a member keeps a copy of its database, if the conversion to page replication
     * finds that its rows differ from the leader's.
     */
    public static final String DIVERGED_SUFFIX = ".diverged";

    private static final Logger log = Loggers.getLogger(LegacyFormat.class);

    private final Path file;
    private final long id;
    private final PageStore pages;
    private final LargeStack.Task<SqlWriter, SQLException> opener;

    /** @param opener opens another connection to the database */
    public LegacyFormat(Path file, long id, PageStore pages, LargeStack.Task<SqlWriter, SQLException> opener) {
        this.file = file;
        this.id = id;
        this.pages = pages;
        this.opener = opener;
    }

    /**
     * Applies a committed group of statements.
     *
     * @param published called with the new position while no reader can begin a transaction
     */
    public void apply(
            SqlWriter writer, CommitGroup group, long index, long term, Consumer<CommitGroupPosition> published)
            throws IOException, SQLException {
        pages.exposeSqliteCommits();
        if (group.sequence() == 1) { // the file may have been created after the upgrade, to replay an older log
            LargeStack.run(() -> CommitGroupTable.createIfBlank(writer.connection()));
        }
        StatementApplier.execute(writer, group);
        var unused = pages.commitInSqlite(() -> {
            published.accept(StatementApplier.commit(writer, group, index, term));
            return true;
        });
    }

    /**
     * Drops the {@link CommitGroupTable} in the open transaction of the database's first page-replicated group, if the
     * table exists.
     */
    public void dropPositionTable(SqlWriter writer) throws SQLException {
        LargeStack.run(() -> CommitGroupTable.drop(writer.connection()));
        writer.schemaChanged();
    }

    /** Returns the {@link ContentHash} of the rows committed up to {@code position}, or 0 if the database is new. */
    public long contentHash(CommitGroupPosition position) throws SQLException {
        return position.sequence() == 0
                ? 0
                : LargeStack.call(() -> {
                    try (SqlWriter reading = opener.run()) {
                        return ContentHash.of(reading);
                    }
                });
    }

    /**
     * Keeps a copy of this member's database if its rows differ from the leader's, which are about to replace them.
     *
     * @param leaderHash the leader's {@link #contentHash}, or 0 if there is nothing to compare
     */
    public void keepIfDiverged(CommitGroupPosition position, long leaderHash) throws IOException, SQLException {
        if (leaderHash != 0 && contentHash(position) != leaderHash) {
            Path kept = DatabaseFiles.sibling(file, DIVERGED_SUFFIX);
            Files.deleteIfExists(kept);
            pages.copyTo(kept);
            log.error(
                    "the SQL database {} has other rows than the leader's, and is replaced by the leader's as it is converted to page replication; this member's previous data is kept in {}",
                    Long.toHexString(id),
                    kept);
        }
    }
}
