package io.quorlite.server.internal.sql;

import static io.quorlite.server.internal.sql.SampleType.pick;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.internal.grpc.MemberRole;
import io.quorlite.testing.Full;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Writes generated values of each Java type in one time zone and reads them in another, with the driver's default
 * options, through embedded and remote connections.
 */
@Full
@SafetyVerdict
@Timeout(300)
class ValuesComeBackTest {
    private static final int SEEDS = 20;
    private static final int VALUES = 12;
    private static final List<String> AFFINITIES = List.of("TEXT", "NUMERIC", "INTEGER", "REAL", "BLOB");
    private static final TimeZone ZONE = TimeZone.getDefault();

    private static MemberStore store;
    private static CountingMember member;
    private static List<Connection> connections;

    @BeforeAll
    static void start(@TempDir Path temp) throws Exception {
        store = MemberStore.open(DatastoreConfig.builder(temp).build());
        member = new CountingMember(MemberRole.LEADER, store.databases()::source);
        connections = List.of(
                store.databases().dataSource("app").getConnection(),
                DriverManager.getConnection("jdbc:quorlite://" + member.address() + "/app?create=true"));
    }

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(ZONE);
    }

    @AfterAll
    static void stop() throws Exception {
        for (Connection connection : connections) {
            connection.close();
        }
        member.close();
        store.close();
    }

    static List<SampleType> types() {
        return SampleType.ALL;
    }

    static Stream<SampleType> typesOfH2() {
        return SampleType.ALL.stream().filter(type -> type.column() != null);
    }

    /** Returns one of the connections, and moves the JVM to a time zone. */
    private static Connection anywhere(Random random) {
        TimeZone.setDefault(TimeZone.getTimeZone(pick(random, SampleType.ZONES)));
        return pick(random, connections);
    }

    private static void createTable(Connection connection, String column) throws SQLException {
        // SQLite's grammar has no words after a type's arguments.
        String type = connections.contains(connection) ? column.replace("(9)", "") : column;
        connection.createStatement().execute("DROP TABLE IF EXISTS t; CREATE TABLE t(id INT, v " + type + ")");
    }

    /** Inserts a row. Returns false if the driver rejects the value. */
    private static boolean insert(Connection connection, int id, Object value) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (" + id + ", ?)")) {
            insert.setObject(1, value);
            insert.execute();
            return true;
        } catch (SQLDataException rejected) {
            return false;
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    void valueComesBackFromEveryAffinityOrTheCallFails(SampleType type) throws SQLException {
        for (String affinity : AFFINITIES) {
            int returned = 0;
            for (long seed : Seeds.take(SEEDS)) {
                Random random = new Random(seed);
                createTable(anywhere(random), affinity);
                for (int id = 0; id < VALUES; id++) {
                    Object value = type.generator().apply(random);
                    if (insert(anywhere(random), id, type.toJava().apply(value))) {
                        ResultSet row =
                                anywhere(random).createStatement().executeQuery("SELECT v FROM t WHERE id = " + id);
                        assertThat(row.next()).isTrue();
                        try {
                            assertThat(type.fromJava().apply(row.getObject(1, type.type())))
                                    .as("seed %d, %s column", seed, affinity)
                                    .isEqualTo(value);
                            returned++;
                        } catch (SQLDataException unreadable) {
                            assertThat(affinity)
                                    .as("seed %d: %s", seed, unreadable)
                                    .isEqualTo("REAL");
                        }
                    }
                }
            }
            if (!affinity.equals("REAL")) {
                assertThat(returned).as("values from a %s column", affinity).isGreaterThan(VALUES / 4);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("typesOfH2")
    void comparesSortsAndGroupsAsH2Does(SampleType type) throws SQLException {
        List<String> queries = new ArrayList<>(List.of(
                "SELECT id FROM t ORDER BY v, id",
                "SELECT min(id) * 100 + count(*) FROM t GROUP BY v ORDER BY 1",
                "SELECT id FROM t WHERE v = ? ORDER BY id",
                "SELECT id FROM t WHERE v < ? ORDER BY id",
                "SELECT id FROM t WHERE coalesce(v, v) >= ? ORDER BY id",
                "SELECT id FROM t GROUP BY id HAVING max(v) <= ? ORDER BY id"));
        String column = Objects.requireNonNull(type.column());
        if (column.endsWith("ZONE")) {
            queries.add("SELECT id FROM t WHERE v < CURRENT_TIMESTAMP ORDER BY id");
        }
        for (long seed : Seeds.take(SEEDS)) {
            Random random = new Random(seed);
            try (Connection h2 = DriverManager.getConnection("jdbc:h2:mem:")) {
                createTable(h2, column);
                createTable(anywhere(random), column);
                List<Object> stored = new ArrayList<>();
                for (int id = 0; id < 2 * VALUES; id++) {
                    Object value = id % 4 == 3 && !stored.isEmpty()
                            ? pick(random, stored)
                            : type.generator().apply(random);
                    if (insert(anywhere(random), id, type.toJava().apply(value))) {
                        assertThat(insert(h2, id, value)).isTrue();
                        stored.add(value);
                    }
                }
                for (String query : queries) {
                    Object value = pick(random, stored);
                    assertThat(ids(anywhere(random), query, type.toJava().apply(value)))
                            .as("seed %d: %s with %s among %s", seed, query, value, stored)
                            .isEqualTo(ids(h2, query, value));
                }
            }
        }
    }

    private static List<Integer> ids(Connection connection, String query, Object value) throws SQLException {
        List<Integer> ids = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            if (query.contains("?")) {
                statement.setObject(1, value);
            }
            for (ResultSet row = statement.executeQuery(); row.next(); ) {
                ids.add(row.getInt(1));
            }
        }
        return ids;
    }

    @Test
    void timestampWithACalendarComesBackWithThatCalendar() throws SQLException {
        for (long seed : Seeds.take(SEEDS)) {
            Random random = new Random(seed);
            for (int i = 0; i < 10 * VALUES; i++) {
                Timestamp moment = Timestamp.from(
                        (Instant) SampleType.ALL.get(0).generator().apply(random));
                Calendar calendar = Calendar.getInstance(TimeZone.getTimeZone(pick(random, SampleType.ZONES)));
                try (PreparedStatement echo = anywhere(random).prepareStatement("SELECT ?")) {
                    echo.setTimestamp(1, moment, calendar);
                    ResultSet row = echo.executeQuery();
                    anywhere(random);
                    assertThat(row.next()).isTrue();
                    assertThat(row.getTimestamp(1, calendar))
                            .as("seed %d", seed)
                            .isEqualTo(moment);
                }
            }
        }
    }
}
