package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestMember;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests that each use a new database on three members. */
abstract class DatabaseOnCluster {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static final AtomicInteger DATABASES = new AtomicInteger();

    /** The member to which the client connects. */
    enum Via {
        LEADER,
        FOLLOWER;

        TestMember member() {
            return this == LEADER ? cluster.leader() : cluster.follower();
        }
    }

    @TempDir
    Path temp;

    final String name = "test" + DATABASES.incrementAndGet();

    @AfterEach
    void dropDatabase() throws Exception {
        cluster.leader().store().databases().drop(name).get(30, TimeUnit.SECONDS);
    }

    Connection connect(TestMember member) throws SQLException {
        return member.store().databases().dataSource(name).getConnection();
    }

    /** Runs a query on every member, asserts that the results are equal, and returns them. */
    List<String> rowsOnAllMembers(String query) throws SQLException {
        List<List<String>> results = new ArrayList<>();
        for (TestMember member : cluster.members()) {
            try (Connection connection = connect(member)) {
                results.add(rows(connection, query));
            }
        }
        assertThat(results).as(query).containsOnly(results.get(0));
        return results.get(0);
    }

    Connection plain() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:sqlite:" + temp.resolve("plain.db") + "?foreign_keys=on&synchronous=off");
    }

    void assertMembersMatchPlainSqlite() throws SQLException {
        try (Connection plain = plain()) {
            List<String> expected = contents(plain);
            for (TestMember member : cluster.members()) {
                try (Connection connection = connect(member)) {
                    assertThat(contents(connection)).as(member.name()).isEqualTo(expected);
                }
            }
        }
    }

    /**
     * Returns the schema and all rows, except those of shadow tables, which depend on transaction boundaries, ANALYZE's
     * samples, and the record of the form of dates in an exported file.
     */
    static List<String> contents(Connection connection) throws SQLException {
        List<String> contents = rows(
                connection,
                "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE name <> '_quorlite_dates_utc' ORDER BY name");
        for (String table : rows(
                connection,
                "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'virtual')"
                        + " AND name NOT IN ('sqlite_schema', 'sqlite_stat4', '_quorlite_dates_utc') ORDER BY name")) {
            contents.add(table + ": " + rows(connection, "SELECT * FROM \"" + table + '"'));
        }
        return contents;
    }
}
