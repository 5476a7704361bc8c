package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.migration.sql.StatementGroups;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the first commit group of a database. A member's file is blank, or has the format of 0.2, as release 0.3
 * creates it.
 */
@SafetyVerdict
class NewDatabaseTest {
    @TempDir
    Path directory;

    private WritableReplica open(String name, boolean blank) throws IOException, SQLException {
        Path file = directory.resolve(name);
        if (!blank) {
            try (WritableReplica old = Replicas.open(file)) {
                CommitGroupTable.createIfBlank(old.writer().connection());
            }
        }
        return Replicas.open(file);
    }

    private static List<String> tables(WritableReplica replica) throws SQLException {
        return TableDump.rows(
                replica.writer(),
                "SELECT name FROM pragma_table_list WHERE name NOT LIKE 'sqlite%' AND schema = 'main'");
    }

    @Test
    void newDatabaseHasNoInternalTableAlsoAfterRestart() throws Exception {
        for (int start = 0; start < 2; start++) {
            try (WritableReplica replica = open("new.db", true)) {
                assertThat(tables(replica)).isEmpty();
                assertThat(replica.position()).isEqualTo(CommitGroupPosition.START);
                assertThat(TableDump.rows(replica.writer(), "SELECT * FROM pragma_page_size, pragma_auto_vacuum"))
                        .containsExactly("8192|2");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, CREATE TABLE t(a), t",
        "true, false, CREATE TABLE t(a), t",
        "false, true, CREATE TABLE t(a), t",
        "true, true, PRAGMA user_version = 7, ''",
        "true, false, PRAGMA user_version = 7, ''",
        "false, true, PRAGMA user_version = 7, ''"
    })
    void firstGroupMakesFilesIdentical(boolean blankLeader, boolean blankFollower, String sql, String table)
            throws Exception {
        try (WritableReplica leader = open("leader.db", blankLeader);
                WritableReplica follower = open("follower.db", blankFollower)) {
            tables(follower); // loads the schema

            apply(Replicas.build(leader, 1, sql), leader, follower);

            assertThat(String.join("", tables(follower))).isEqualTo(table);
            assertThat(Replicas.bytes(follower, directory)).isEqualTo(Replicas.bytes(leader, directory));
        }
        assertThat(DatabaseHeader.positionOf(directory.resolve("follower.db"))).isNotNull();
        assertThat(SqlFile.verify(directory.resolve("follower.db"), Throttle.none()))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void importAsFirstGroupReloadsTheFollowersSchema(boolean blankLeader) throws Exception {
        Path source = directory.resolve("source.db");
        try (WritableReplica other = open("other.db", true)) {
            apply(Replicas.build(other, 1, "CREATE TABLE t(a)"), other);
            other.copyTo(source);
        }
        try (WritableReplica leader = open("leader.db", blankLeader);
                WritableReplica follower = open("follower.db", !blankLeader)) {
            tables(follower); // loads the schema
            OpenCommitGroup group = Replicas.begin(leader);
            group.begin(Replicas.transcript(1)).replaceDatabase(leader.openImport(source, false));
            group.finish();

            apply(Replicas.seal(leader), leader, follower);

            assertThat(TableDump.rows(follower.writer(), "SELECT count(*) FROM t"))
                    .containsExactly("0");
        }
    }

    @Test
    void lostFirstGroupLeavesDatabaseBlank() throws Exception {
        try (WritableReplica deposed = open("deposed.db", true);
                WritableReplica leader = open("leader.db", true)) {
            Replicas.build(deposed, 1, "CREATE TABLE lost(a)");
            deposed.undo();
            assertThat(tables(deposed)).isEmpty();

            apply(Replicas.build(leader, 2, "CREATE TABLE won(a)"), leader, deposed);

            assertThat(tables(deposed)).containsExactly("won");
        }
    }

    /** A member that has lost its file creates a blank one, although the log begins before the upgrade from 0.2. */
    @Test
    void blankDatabaseReplaysStatementsOfVersion02() throws Exception {
        try (WritableReplica leader = Replicas.open(directory.resolve("leader.db"));
                WritableReplica follower = open("follower.db", true)) {
            apply(
                    StatementGroups.build(
                            leader, "CREATE TABLE t(a)", "INSERT INTO t SELECT rootpage FROM sqlite_schema"),
                    leader,
                    follower);

            assertThat(follower.position()).isEqualTo(leader.position());
            assertThat(TableDump.of(follower.writer())).isEqualTo(TableDump.of(leader.writer()));
        }
    }

    /** The data that a restore replaces is converted to a backup in place. */
    @Test
    void blankFileCanBeDetachedForBackup() throws Exception {
        open("new.db", true).close();

        assertThat(SqlFile.detach(directory.resolve("new.db"))).isZero();
        assertThat(SqlFile.verify(directory.resolve("new.db"), Throttle.none())).isZero();
    }

    private static void apply(List<SqlEntry> group, WritableReplica... replicas) {
        for (WritableReplica replica : replicas) {
            assertThat(Replicas.apply(replica, group, 1)).isNull();
        }
    }
}
