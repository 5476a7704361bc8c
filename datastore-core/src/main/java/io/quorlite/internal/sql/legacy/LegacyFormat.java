package io.quorlite.internal.sql.legacy;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.pages.PageStore;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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

    /** The statement timeout in a cluster of version 0.2, where every member must execute each statement. */
    public static final long STATEMENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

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
     * @param executed whether the group has already run in the open transaction of {@code writer}, because this member
     *     built it
     * @param published called with the new position while no reader can begin a transaction
     * @return the error with which SQLite rejected the commit; null if there is none
     */
    public @Nullable SqliteError apply(
            SqlWriter writer,
            CommitGroup group,
            boolean executed,
            long index,
            long term,
            Consumer<CommitGroupPosition> published)
            throws IOException, SQLException {
        if (!executed) {
            pages.exposeSqliteCommits();
            if (group.sequence() == 1) { // the file may have been created after the upgrade, to replay an older log
                LargeStack.run(() -> CommitGroupTable.createIfBlank(writer.connection()));
            }
            StatementApplier.execute(writer, group);
        }
        return pages.commitInSqlite(() -> {
                    StatementApplier.Committed done = StatementApplier.commit(writer, group, index, term);
                    published.accept(done.position());
                    return done;
                })
                .error();
    }

    /**
     * Adds the {@link CommitGroupTable} to a copy of a blank database, because members of release 0.3 reject a snapshot
     * that has no log position.
     */
    public static void completeCopy(Path copy) throws IOException {
        if (DatabaseHeader.isBlank(copy)) {
            try (Connection connection = DatabaseCopies.openDurably(copy)) {
                CommitGroupTable.createIfBlank(connection);
            } catch (SQLException e) {
                throw StorageException.of("completing the database copy " + copy, e);
            }
        }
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
