package io.quorlite.systemtests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.systemtests.limits.FunctionCall.Delivery;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Sends the generated {@link FunctionCall}s to a node with a small heap. {@code -Dtest.calls} selects calls by a
 * regular expression for their descriptions.
 */
@Full
@RealTime
class SqlFunctionLimitsTest {
    /** A size just below the limit of one value. */
    private static final int BYTES_MAX = (64 << 20) - 4096;

    private static final int BYTES_MIN = 64 << 10;

    /** A size at which quadratic time or memory shows, but linear work takes milliseconds. */
    private static final int SCREENING_BYTES = 1 << 20;

    /** The number of clients that screen calls. With more, calls would time out before they reach their function. */
    private static final int SCREENING_CLIENTS = 2;

    private static final int SCREENING_ROUND = 100;
    private static final int QUERY_TIMEOUT_SECONDS = 1;

    /** The limit on the node's physical memory: its heap, the JVM, and the values of all statements. */
    private static final long RESIDENT_BYTES_MAX = 1536L << 20;

    /** The time after which a statement counts as ignoring its timeout. */
    private static final int HUNG_MILLIS = 25_000;

    /** The rest of a list with 2.5 GB of values. SQLite keeps every constant expression of a statement. */
    private static final String CONSTANTS = IntStream.range(0, 10_000)
            .mapToObj(i -> ", zeroblob(250000) || " + i)
            .collect(Collectors.joining());

    private final Set<String> findings = ConcurrentHashMap.newKeySet();
    private long residentBytesMax = RESIDENT_BYTES_MAX;
    private SmallNode node;
    private List<FunctionCall> calls;

    @BeforeEach
    void start() throws Exception {
        node = SmallNode.start();
        try (Connection connection = connect(0)) {
            calls = FunctionCall.generate(connection, new Random(Seeds.first()));
        }
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @Test
    void withstandsSampleOfCalls() throws Exception {
        for (String sample : List.of(
                "date.* UNICODE as argument 1.*",
                "json_array_length.* UNICODE as argument 2.*",
                "strftime.* FORMAT as argument 1.*")) {
            FunctionCall call = select(sample).get(0);
            // A query outside a transaction uses SQLite's own date functions.
            FunctionCall write = new FunctionCall(call.function(), call.shape(), Delivery.WRITE, call.query());
            node.assertWithstands(write.toString(), number -> send(connect(number), write, BYTES_MAX));
        }
        assertThat(findings).isEmpty();
    }

    /** SQLite computes the values of a row without checking for an interrupt. */
    @Test
    void limitsNativeMemoryWithinOneRow() throws Exception {
        String large = "printf('%.*c', ?1 + random() % 2, 'a')";
        String copied = "(SELECT zeroblob(?1 / 2) || random() AS a LIMIT 1)";
        for (String query : List.of(
                "SELECT length(max(" + (large + ", ").repeat(7) + "'')) AS v",
                "SELECT length(max(" + "a, ".repeat(15) + "'')) AS v FROM " + copied,
                "SELECT length(jsonb_extract('\"' || " + large + " || '\"'" + ", '$'".repeat(90) + ")) AS v",
                "SELECT 1 AS v FROM (SELECT ?1 AS a LIMIT 1) WHERE a IN (a + 1" + CONSTANTS + ")")) {
            for (Delivery delivery : List.of(Delivery.READ, Delivery.WRITE)) {
                FunctionCall call = new FunctionCall("a row", query.substring(0, 40), delivery, query);
                node.assertServes(call.toString(), number -> send(connect(number), call, 50 << 20));
                assertThat(findings).isEmpty();
            }
        }
    }

    @Test
    void limitsNativeMemoryOfAlterTableAndOfAQueryAfterAWrite() throws Exception {
        try (Connection connection = connect(0);
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO t VALUES (20000000)");

            assertThatThrownBy(() -> statement.execute(
                            "ALTER TABLE t ADD w CHECK (max(" + "zeroblob(v) || v, ".repeat(90) + "''))"))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("53200"));

            connection.setAutoCommit(false);
            statement.execute("INSERT INTO t VALUES (1)");
            assertThatThrownBy(() -> statement.execute("SELECT 1 FROM t WHERE v IN (v + 1" + CONSTANTS + ")"))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("53200"));

            assertThat(node.peakResidentBytes()).isLessThan(RESIDENT_BYTES_MAX);
            assertThat(statement.executeUpdate("INSERT INTO t VALUES (zeroblob(1000000))"))
                    .isOne();
        }
    }

    @Test
    @Hunt
    void withstandsEveryCall() throws Exception {
        Queue<FunctionCall> left = new ConcurrentLinkedQueue<>(selected());
        List<String> failures = new ArrayList<>();
        while (!left.isEmpty()) {
            hunt("the next of " + left.size() + " calls", failures, number -> {
                for (int i = 0; number < SCREENING_CLIENTS && i < SCREENING_ROUND && findings.isEmpty(); i++) {
                    FunctionCall call = left.poll();
                    if (call != null) {
                        send(connect(number), call, SCREENING_BYTES).close();
                    }
                }
                return null;
            });
        }
        assertThat(failures).isEmpty();
        node.assertMemoryReturns("all calls");
    }

    /** Each client sends another call of the function, at the largest size. */
    @Test
    @Hunt
    void withstandsEveryFunctionFromAllClients() throws Exception {
        residentBytesMax = 2L << 30; // an unread cursor keeps its values, which no limit counts
        List<String> failures = new ArrayList<>();
        for (List<FunctionCall> round : selected().stream()
                .collect(Collectors.groupingBy(FunctionCall::function))
                .values()) {
            hunt(
                    round.get(0).function() + "()",
                    failures,
                    number -> send(connect(number), round.get(number % round.size()), BYTES_MAX));
        }
        assertThat(failures).isEmpty();
        node.assertMemoryReturns("all functions");
    }

    private List<FunctionCall> selected() {
        return select(System.getProperty("test.calls", ".*"));
    }

    private List<FunctionCall> select(String pattern) {
        return calls.stream().filter(call -> call.toString().matches(pattern)).toList();
    }

    /** Continues on a new node after a failure, so that one run reports all its findings. */
    private void hunt(String load, List<String> failures, SmallNode.Client client) throws Exception {
        try {
            node.assertServes(load, client);
        } catch (AssertionError failure) {
            findings.add(String.valueOf(failure.getMessage()));
        }
        if (!findings.isEmpty()) {
            node.close();
            failures.addAll(findings);
            findings.clear();
            node = SmallNode.start();
        }
    }

    /** Sends the call with ever smaller values, until no limit on sizes rejects it. Returns the connection. */
    private Connection send(Connection connection, FunctionCall call, int bytesMax) throws IOException {
        for (int bytes = bytesMax; bytes >= BYTES_MIN; bytes /= 3) {
            try {
                run(connection, call, bytes);
                break;
            } catch (SQLException e) {
                String state = Objects.requireNonNullElse(e.getSQLState(), "");
                if (state.startsWith("08")) {
                    findings.add(call + " got no response: " + e.getMessage());
                }
                if (!state.equals("54000")) {
                    break;
                }
            }
        }
        long residentBytes = node.peakResidentBytes();
        if (residentBytes > residentBytesMax) {
            findings.add("the node had taken " + (residentBytes >> 20) + " MiB after " + call);
        }
        return connection;
    }

    private static void run(Connection connection, FunctionCall call, int bytes) throws SQLException {
        // The statement closes with its connection.
        PreparedStatement statement = connection.prepareStatement(
                switch (call.delivery()) {
                    case READ -> "SELECT typeof(v) FROM (" + call.query() + ")";
                    case UNREAD -> call.query();
                    case WRITE -> "INSERT INTO t SELECT typeof(v) FROM (" + call.query() + ")";
                });
        statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
        statement.setFetchSize(1);
        statement.setInt(1, bytes);
        if (statement.execute() && call.delivery() == Delivery.READ) {
            try (ResultSet rows = statement.getResultSet()) {
                while (rows.next()) {
                    assertThat(rows.getString(1)).isNotEmpty();
                }
            }
        }
    }

    /** Connects to a database of the client's own, so that the clients' writes run at the same time. */
    private Connection connect(int client) throws SQLException {
        Connection connection = DriverManager.getConnection(node.jdbcUrl("client" + client) + "?create=true");
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS t(v)");
        }
        connection.setNetworkTimeout(Runnable::run, HUNG_MILLIS);
        return connection;
    }
}
