package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.migration.sql.StatementGroups;
import io.quorlite.internal.sql.common.ApplyPostponedException;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.SpaceLedger;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** No step of a write takes more disk space than SQL databases may use, because the Raft log needs the rest. */
class SmallDiskTest {
    private static final long MIB = 1 << 20;
    private static final String TABLE = "CREATE TABLE t(n, b)";
    private static final String FILL_8_MIB =
            "INSERT INTO t WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1024) SELECT 2, randomblob(8000) FROM n";

    @TempDir
    Path directory;

    private final SmallDisk disk = new SmallDisk();
    private long index;

    /** The space that the files of one database leave. */
    private final class SmallDisk implements ApplySpace {
        volatile long capacity = Long.MAX_VALUE;

        long used() {
            return file().toFile().length()
                    + DatabaseFiles.sibling(file(), "-wal").toFile().length();
        }

        void leave(long bytes) {
            capacity = used() + bytes;
        }

        @Override
        public long freeBytes() {
            return Math.max(0, capacity - used());
        }

        @Override
        public boolean isExhausted() {
            return used() > capacity;
        }
    }

    @Test
    void conversionThatDoesNotFitFailsBeforeItsFirstChunk() throws Exception {
        try (WritableReplica old = Replicas.open(file())) {
            StatementGroups.commit(old, TABLE, FILL_8_MIB);
        }
        try (WritableReplica leader = open()) {
            disk.leave(19 * MIB);
            assertThatThrownBy(() -> Replicas.build(leader, 9, "INSERT INTO t VALUES (1, 1)"))
                    .hasMessageContaining("not enough free disk space");
            leader.undo();

            disk.leave(26 * MIB);
            commit(leader, "INSERT INTO t VALUES (1, 1)");
            assertThat(TableDump.rows(leader.writer(), "SELECT count(*) FROM t"))
                    .containsExactly("1025");
        }
    }

    @Test
    void leaderPostponesItsOwnGroupIfTheSpaceForTheWalIsGone() throws Exception {
        try (WritableReplica old = Replicas.open(file())) {
            StatementGroups.commit(old, TABLE, FILL_8_MIB);
        }
        try (WritableReplica leader = open()) {
            assertPostponed(leader, Replicas.build(leader, 9, "INSERT INTO t VALUES (1, 1)"));
        }
    }

    @Test
    void followerPostponesSmallEntryThatChangesManyPages() throws Exception {
        try (WritableReplica leader = Replicas.open(directory.resolve("leader.db"));
                WritableReplica follower = open()) {
            Replicas.apply(follower, commit(leader, TABLE, FILL_8_MIB), index);
            List<SqlEntry> update = commit(leader, "UPDATE t SET n = 3");
            assertThat(update).hasSize(1);

            assertPostponed(follower, update);

            disk.leave(9 * MIB);
            Replicas.apply(follower, update, index);
            assertThat(Replicas.bytes(follower, directory)).isEqualTo(Replicas.bytes(leader, directory));
        }
    }

    @Test
    void checkpointWaitsForSpaceAlsoOnCloseAndOpen() throws Exception {
        try (WritableReplica leader = open()) {
            commit(leader, TABLE, FILL_8_MIB);
            disk.leave(MIB);
            leader.checkpoint();
        }
        try (WritableReplica again = open()) {
            assertThat(Files.size(file())).isLessThan(MIB);
            commit(again, "DELETE FROM t WHERE rowid = 1");

            disk.leave(9 * MIB);
            again.checkpoint();
            assertThat(again.retainedWalBytes()).isZero();
            assertThat(TableDump.rows(again.writer(), "SELECT count(*) FROM t")).containsExactly("1023");
        }
    }

    /** The statement is too short for the periodic check of the free space. */
    @Test
    void statementCannotAddMorePagesThanFit() throws Exception {
        try (WritableReplica leader = open()) {
            commit(leader, TABLE);
            disk.leave(2 * MIB);
            leader.writer().fileLimit().setForClient(SpaceLedger.Use.GROWTH, 1, 0, () -> null);

            assertThatThrownBy(() -> Replicas.build(leader, 9, FILL_8_MIB))
                    .isInstanceOfSatisfying(
                            SqlFailure.class,
                            failure -> assertThat(leader.writer().fileLimit().rejection(failure))
                                    .asString()
                                    .contains("free disk space"));
            assertThat(disk.isExhausted()).isFalse();
        }
    }

    /**
     * The statement adds no page, but its WAL grows. Its subquery makes it run long enough for the watchdog's samples.
     */
    @Test
    @RealTime
    @EnabledOnOs(OS.LINUX)
    void watchdogStopsStatementWhoseWalDoesNotFit() throws Exception {
        try (WritableReplica leader = open()) {
            commit(leader, TABLE, FILL_8_MIB);
            disk.leave(0);

            assertThatThrownBy(
                            () -> Replicas.build(
                                    leader,
                                    9,
                                    "UPDATE t SET n = (WITH RECURSIVE c(i) AS (SELECT t.n UNION ALL SELECT i + 1 FROM c WHERE i < 4000) SELECT max(i) FROM c)"))
                    .hasMessageContaining("about to fill the disk");
        }
    }

    private void assertPostponed(WritableReplica replica, List<SqlEntry> group) {
        disk.leave(2 * MIB);
        assertThatThrownBy(() -> Replicas.apply(replica, group, index)).isInstanceOf(ApplyPostponedException.class);
        assertThat(disk.used()).isLessThan(disk.capacity + MIB);
        assertThat(replica.position().sequence()).isEqualTo(1);
    }

    private List<SqlEntry> commit(WritableReplica leader, String... statements) throws Exception {
        List<SqlEntry> group = Replicas.build(leader, ++index, statements);
        assertThat(Replicas.apply(leader, group, index)).isNull();
        return group;
    }

    private WritableReplica open() throws IOException {
        return Replicas.open(file(), disk);
    }

    private Path file() {
        return directory.resolve("small.db");
    }
}
