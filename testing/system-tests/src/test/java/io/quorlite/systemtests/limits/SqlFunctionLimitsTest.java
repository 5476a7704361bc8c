package io.quorlite.systemtests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.systemtests.limits.FunctionCall.Delivery;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.Seeds;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private static final int QUERY_TIMEOUT_SECONDS = 3;

    /** The time after which a statement counts as ignoring its timeout. */
    private static final int HUNG_MILLIS = 25_000;

    private final Set<String> hung = ConcurrentHashMap.newKeySet();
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
            assertWithstands(List.of(new FunctionCall(call.function(), call.shape(), Delivery.WRITE, call.query())));
        }
    }

    @Test
    @Hunt
    void withstandsTheSameCallFromAllClients() throws Exception {
        hunt(Effort.of(100), 1);
    }

    @Test
    @Hunt
    void withstandsAnotherCallFromEachClient() throws Exception {
        hunt(Effort.of(100), SmallNode.CLIENTS);
    }

    private List<FunctionCall> select(String pattern) {
        return calls.stream().filter(call -> call.toString().matches(pattern)).toList();
    }

    /** Continues on a new node after a failure, so that one run reports all its findings. */
    private void hunt(int rounds, int callsPerRound) throws Exception {
        List<FunctionCall> selected = select(System.getProperty("test.calls", ".*"));
        List<String> findings = new ArrayList<>();
        for (int from = 0; from < Math.min(selected.size(), rounds * callsPerRound); from += callsPerRound) {
            try {
                assertWithstands(selected.subList(from, Math.min(selected.size(), from + callsPerRound)));
            } catch (AssertionError finding) {
                findings.add(finding.getMessage());
                hung.clear();
                node.close();
                node = SmallNode.start();
            }
        }
        assertThat(findings).isEmpty();
    }

    private void assertWithstands(List<FunctionCall> round) throws Exception {
        node.assertWithstands(round.toString(), number -> send(round.get(number % round.size()), number));
        assertThat(hung).as("calls that ignore their timeout").isEmpty();
    }

    /** Sends the call with ever smaller values, until no limit on sizes rejects it. Returns the open connection. */
    private Connection send(FunctionCall call, int client) throws SQLException {
        Connection connection = connect(client);
        for (int bytes = BYTES_MAX; bytes >= BYTES_MIN; bytes /= 3) {
            try {
                run(connection, call, bytes);
                break;
            } catch (SQLException e) {
                String state = Objects.requireNonNullElse(e.getSQLState(), "");
                if (state.startsWith("08")) {
                    hung.add(call + ": " + e.getMessage());
                }
                if (!state.equals("54000")) {
                    break;
                }
            }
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
