package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests direct edits of {@code sqlite_schema}, through JDBC on three members. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class SchemaEditsTest extends DatabaseOnCluster {
    @ParameterizedTest
    @EnumSource
    void rejectsSchemaEditThatWouldCorruptTheDatabase(Via via) throws Exception {
        try (Connection connection = connect(via.member())) {
            run(
                    connection,
                    "CREATE TABLE t(a, b)",
                    "CREATE TABLE u(a)",
                    "CREATE INDEX i ON t(a)",
                    "INSERT INTO t VALUES (1, 2)");
            List<String> before = contents(connection);
            run(connection, "PRAGMA writable_schema = ON");
            for (String edit : List.of(
                    "UPDATE sqlite_schema SET sql = 'CREATE TABLE t(' WHERE name = 't'",
                    "UPDATE sqlite_schema SET rootpage = 9999 WHERE name = 't'",
                    "UPDATE sqlite_schema SET rootpage = (SELECT rootpage FROM sqlite_schema WHERE name = 't') WHERE name = 'u'",
                    "UPDATE sqlite_schema SET sql = 'CREATE INDEX i ON t(b)' WHERE name = 'i'",
                    "UPDATE sqlite_schema SET tbl_name = NULL, type = NULL WHERE name = 'u'",
                    "DELETE FROM sqlite_schema WHERE name = 't'",
                    "INSERT INTO sqlite_schema SELECT 'view', v, v, 0, 'CREATE VIEW ' || v || ' AS SELECT 1' FROM (SELECT '_' || 'quorlite' AS v)")) {
                assertThat(failure(connection, edit).getMessage()).as(edit).contains("was rolled back");
                assertThat(contents(connection)).as(edit).isEqualTo(before);
            }
            run(
                    connection,
                    "CREATE TEMP TABLE scratch(a)", // keeps the dedicated connection open
                    "BEGIN",
                    "DELETE FROM sqlite_schema WHERE name = 'i'",
                    "PRAGMA writable_schema = RESET",
                    "SELECT * FROM t", // loads the schema without the index
                    "ROLLBACK",
                    "UPDATE t SET a = 2",
                    "PRAGMA writable_schema = ON");
            assertThat(rowsOnAllMembers("PRAGMA integrity_check")).containsExactly("ok");
            run(
                    connection,
                    "BEGIN",
                    "UPDATE sqlite_schema SET sql = 'CREATE TABLE ('",
                    "PRAGMA writable_schema = RESET");
            assertThat(failure(connection, "SELECT * FROM t").getMessage()).contains("malformed database schema");
            run(connection, "ROLLBACK", "PRAGMA writable_schema = ON");
            assertThat(failure(connection, "DELETE FROM sqlite_temp_schema").getSQLState())
                    .isEqualTo("0A500");
            run(connection, "PRAGMA writable_schema = OFF", "UPDATE t SET a = 3");
        }
        assertThat(rowsOnAllMembers("SELECT * FROM t, pragma_integrity_check")).containsExactly("3|2|ok");
    }

    /** A new database still has an internal table, which its first write removes. */
    @Test
    void firstWriteMayEditTheSchema() throws Exception {
        try (Connection connection = connect(cluster.leader())) {
            run(
                    connection,
                    "PRAGMA writable_schema = ON",
                    "INSERT INTO sqlite_schema VALUES ('view', 'v', 'v', 0, 'CREATE VIEW v AS SELECT 1')");
        }
        assertThat(rowsOnAllMembers("SELECT * FROM v")).containsExactly("1");
    }

    @Test
    void firstWriteMayDeleteTheSchema() throws Exception {
        try (Connection connection = connect(cluster.leader())) {
            run(
                    connection,
                    "PRAGMA writable_schema = ON",
                    "DELETE FROM sqlite_master",
                    "VACUUM",
                    "CREATE TABLE t AS SELECT 1");
        }
        assertThat(rowsOnAllMembers("SELECT * FROM t, pragma_integrity_check")).containsExactly("1|ok");
    }

    /**
     * The edit leaves pages that no table uses, and a row violates a CHECK constraint. SQLite's integrity check reports
     * both.
     */
    @Test
    void backupRestoresDatabaseWithEditedSchema() throws Exception {
        List<String> expected;
        try (Connection connection = connect(cluster.follower())) {
            run(
                    connection,
                    "CREATE TABLE checked(a CHECK (a > 0))",
                    "CREATE TABLE removed AS SELECT zeroblob(20000)",
                    "PRAGMA ignore_check_constraints = ON",
                    "INSERT INTO checked VALUES (0)",
                    "PRAGMA ignore_check_constraints = OFF",
                    "PRAGMA writable_schema = ON",
                    "DELETE FROM sqlite_schema WHERE name = 'removed'",
                    "PRAGMA writable_schema = OFF");
            expected = contents(connection);
        }
        assertThat(rowsOnAllMembers("PRAGMA integrity_check").toString()).contains("never used");
        Datastore store = cluster.leader().store();
        store.databases().export(name, temp.resolve("plain.db"));
        assertMembersMatchPlainSqlite();
        store.backup(temp.resolve("backup"));
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("restored"));
        Datastore.restore(temp.resolve("backup"), config);
        try (Datastore restored = Datastore.open(config);
                Connection connection = restored.databases().dataSource(name).getConnection()) {
            assertThat(contents(connection)).isEqualTo(expected);
            restored.backup(temp.resolve("second")); // checks the B-trees, because a restored file has no checksum yet
            run(connection, "INSERT INTO checked VALUES (1)", "CREATE TABLE later(a)");
            assertThat(rows(connection, "SELECT * FROM checked")).containsExactly("0", "1");
        }
    }
}
