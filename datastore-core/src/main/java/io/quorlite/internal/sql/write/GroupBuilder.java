package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.migration.sql.LegacyFormat;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.pages.FileImage;
import io.quorlite.internal.sql.pages.PageCapture;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.pages.PageStore;
import io.quorlite.internal.sql.statement.SqlWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The leader's side of a database file: it opens a commit group in SQLite, captures the group's changes for the log,
 * and ends the group once its outcome in the Raft log is known. At most one group exists at a time. Used by the holder
 * of the write lock.
 */
final class GroupBuilder {
    /**
     * The number of times that a group of all pages stores the database again: in the Raft log, as staged chunks and in
     * the WAL.
     */
    private static final int CONVERSION_COPIES = 3;

    private final Path file;
    private final long id;
    private final ReplicaSettings settings;
    private final PageStore pages;
    private final WriteConnections connections;
    private final CommittedState committed;
    private final LegacyFormat legacy;
    private final GroupSpace space;
    private @Nullable OpenCommitGroup openGroup;
    private @Nullable SealedGroup sealed;

    GroupBuilder(
            Path file,
            long id,
            ReplicaSettings settings,
            PageStore pages,
            WriteConnections connections,
            CommittedState committed,
            LegacyFormat legacy,
            GroupSpace space) {
        this.file = file;
        this.id = id;
        this.settings = settings;
        this.pages = pages;
        this.connections = connections;
        this.committed = committed;
        this.legacy = legacy;
        this.space = space;
    }

    /** Returns the commit group that is being built or was proposed, or null if there is none. */
    @Nullable OpenCommitGroup openGroup() {
        return openGroup;
    }

    /**
     * Begins a commit group.
     *
     * @param foreignKeysOff whether foreign keys are not enforced in it
     * @param session selects the write connection
     */
    OpenCommitGroup begin(long timeMillis, boolean foreignKeysOff, DedicatedConnection session) throws SQLException {
        if (openGroup != null) {
            throw new IllegalStateException("a commit group is already open");
        }
        try {
            pages.hideSqliteCommits();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prepare the WAL of " + file, e);
        }
        SqlWriter writer = connections.activate(session);
        try {
            OpenCommitGroup begun = new OpenCommitGroup(
                    writer, id, committed.position(), committed.hasPageFormat(), timeMillis, foreignKeysOff);
            openGroup = begun;
            return begun;
        } catch (SQLException e) {
            writer.rollback();
            connections.deactivate(true);
            throw e;
        }
    }

    /** Closes the open commit group to further transactions. Does no I/O. */
    SealedGroup seal() {
        space.seal();
        SealedGroup ended =
                new SealedGroup(Objects.requireNonNull(openGroup, "no commit group is open"), this::capture, space);
        sealed = ended;
        return ended;
    }

    private PageCapture capture(SealedGroup group) throws IOException, SQLException {
        boolean replaces = group.group().replacement() != null;
        CommitGroupPosition base =
                committed.hasPageFormat() ? committed.position() : replaces ? null : conversionBase();
        group.allPages = base == null;
        PageCapture capture = captureChanges(group, base);
        group.walGrowth = group.allPages || replaces ? pages.walGrowth(capture.pageCount()) : 0;
        group.fileGrowth = Math.max(0, (long) capture.pageCount() * pages.pageBytes() - committed.bytes());
        long allBytes = (long) capture.pageCount() * pages.pageBytes();
        group.expectedBytes = group.allPages || replaces ? allBytes : group.fileGrowth;
        group.followerWalBytes = group.allPages || replaces ? allBytes : pages.hiddenBytes();
        return capture;
    }

    /**
     * Returns the position on which all members can apply the database's first page-replicated group, or null if that
     * group must carry all pages.
     */
    private @Nullable CommitGroupPosition conversionBase() throws IOException, SQLException {
        if (!committed.isRestoredWithoutChecksum()) {
            if (committed.position().sequence() > 0) {
                requireSpaceToConvert();
            }
            return null;
        }
        ConversionPermit permit = settings.permit().get();
        if (!permit.isGranted()) {
            throw new SQLiteException(
                    permit.obstacle(),
                    permit.kind() == ConversionPermit.Kind.UNCHECKED
                            ? SQLiteErrorCode.SQLITE_BUSY
                            : SQLiteErrorCode.SQLITE_READONLY);
        }
        if (permit.kind() == ConversionPermit.Kind.IN_PLACE) {
            return committed.position().withHash(permit.checksum()); // the capture verifies the pages
        }
        requireSpaceToConvert();
        PageChecksums.requireEqual(pages.computeChecksum(), permit.checksum());
        return null;
    }

    private void requireSpaceToConvert() throws SQLException {
        long needed = CONVERSION_COPIES * committed.bytes();
        long free = settings.space().freeBytes();
        if (free < needed) {
            throw new SQLiteException(
                    "not enough free disk space on the leader: this write converts the database from the format of an"
                            + " earlier release, which temporarily needs " + needed + " bytes, and " + free
                            + " are available; free disk space and retry",
                    SQLiteErrorCode.SQLITE_FULL);
        }
    }

    private PageCapture captureChanges(SealedGroup group, @Nullable CommitGroupPosition base)
            throws IOException, SQLException {
        SqlWriter writer = connections.active();
        CommitGroupPosition position = committed.position();

        group.base = base != null ? base.hash() : legacy.contentHash(position);
        FileImage replacement = group.group().replacement();
        if (replacement != null) {
            writer.rollback();
            return pages.captureReplacement(replacement, base);
        }
        try {
            return commitHidden(writer, base);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) {
                throw e;
            }
            // Replicate an empty group. Committing that group proves that this member was still the leader, so SQLite's
            // error is not based on stale data.
            group.commitError = error;
            writer.rollback();
            writer.begin();
            return commitHidden(writer, base);
        }
    }

    private PageCapture commitHidden(SqlWriter writer, @Nullable CommitGroupPosition base)
            throws IOException, SQLException {
        if (!committed.hasPageFormat()) {
            legacy.dropPositionTable(writer);
            LargeStack.run(() -> raiseSchemaVersion(writer));
        }
        return pages.capture(() -> space.commit(writer::commit), base);
    }

    private static void raiseSchemaVersion(SqlWriter writer) throws SQLException {
        long version = writer.schemaVersion();
        if (version >= 0 && version < DatabaseHeader.SCHEMA_VERSION_MIN) {
            try (Statement statement = writer.connection().createStatement()) {
                statement.execute("PRAGMA main.schema_version = " + DatabaseHeader.SCHEMA_VERSION_MIN);
            }
        }
    }

    /** Returns the sealed commit group if {@code entry} is the latest log entry built for that group, or else null. */
    @Nullable SealedGroup proposedAs(SqlEntry entry) {
        return sealed != null && sealed.awaits(entry) ? sealed : null;
    }

    /** Ends the sealed group after the database has applied it. */
    void applied() throws IOException, SQLException {
        end(false);
    }

    /** Rolls back the open or sealed group, and returns whether there was one. */
    boolean rollback() throws IOException, SQLException {
        if (openGroup == null) {
            return false;
        }
        boolean lost = sealed != null && sealed.isCommittedInSqlite();
        connections.active().rollback();
        end(lost);
        return true;
    }

    private void end(boolean lost) throws IOException, SQLException {
        FileImage replacement = openGroup == null ? null : openGroup.replacement();
        openGroup = null;
        sealed = null;
        space.release();
        try (replacement) {
            connections.deactivate(lost);
        }
    }
}
