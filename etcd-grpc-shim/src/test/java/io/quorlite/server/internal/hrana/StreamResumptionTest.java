package io.quorlite.server.internal.hrana;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.testing.SafetyVerdict;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests which streams continue on a server that does not have their session. */
@SafetyVerdict
class StreamResumptionTest extends HranaFixture {
    private static final String EXPIRED = "400 STREAM_EXPIRED";

    private final Client client = new Client("");

    @Test
    void portableStreamContinuesWithItsSettings() throws Exception {
        Client reader = new Client("");
        reader.run("PRAGMA query_only=ON");
        client.run("PRAGMA foreign_keys=OFF", "BEGIN", "CREATE TEMP TABLE u(a)", "DROP TABLE u", "COMMIT");
        restartServer();

        assertThat(client.run("PRAGMA foreign_keys", "INSERT INTO t VALUES (1)"))
                .containsExactly("0", "");
        assertThat(reader.run("SELECT a FROM t", "DELETE FROM t")).containsExactly("1", "SQLITE_READONLY");
    }

    @Test
    void resumedStreamRejectsLastInsertRowidAndChangesUntilItsNextWrite() throws Exception {
        client.run("INSERT INTO t VALUES (1)");
        assertThat(client.run("SELECT last_insert_rowid()")).containsExactly("1");
        restartServer();

        assertThat(client.run("INSERT INTO t VALUES (last_insert_rowid())", "SELECT changes()"))
                .containsOnly("SQLITE_ERROR");
        assertThat(client.run("INSERT INTO t VALUES (2)", "SELECT last_insert_rowid()", "SELECT changes()"))
                .containsExactly("", "2", "1");
    }

    @Test
    void streamWithStateFails() throws Exception {
        Client temporary = new Client("");
        Client pragma = new Client("");
        temporary.run("CREATE TEMP TABLE t(a)");
        pragma.run("PRAGMA recursive_triggers=ON");
        client.send("{`type`:`store_sql`,`sql_id`:1,`sql`:`SELECT 1`}");
        restartServer();

        for (Client pinned : List.of(temporary, pragma, client)) {
            assertThat(pinned.run("INSERT INTO t VALUES (1)")).containsExactly(EXPIRED);
            assertThat(pinned.run("ROLLBACK")).containsExactly(EXPIRED);
        }
    }

    @Test
    void lostTransactionFailsUntilItIsRolledBack() throws Exception {
        Client aborted = new Client("");
        aborted.run("BEGIN", "INSERT OR ROLLBACK INTO t VALUES (1), (1)");
        client.run("SAVEPOINT s", "INSERT INTO t VALUES (1)");
        restartServer();

        for (Client lost : List.of(aborted, client)) {
            for (String sql : List.of("INSERT INTO t VALUES (2)", "COMMIT", "BEGIN", "ROLLBACK TO s")) {
                assertThat(lost.run(sql)).as(sql).containsExactly(EXPIRED);
            }
            lost.send("{`type`:`describe`,`sql`:`ROLLBACK`}");
            assertThat(lost.run("INSERT INTO t VALUES (2)")).containsExactly("STREAM_EXPIRED");
            assertThat(lost.run("ROLLBACK", "SELECT count(*) FROM t")).containsExactly("", "0");
        }
    }

    @Test
    void staleBatonDoesNotCommitTheRestOfATransaction() throws Exception {
        client.run("SELECT 1");
        JsonElement beforeBegin = client.baton;
        client.run("BEGIN", "INSERT INTO t VALUES (1)");
        JsonElement inTransaction = client.baton;
        client.run("INSERT INTO t VALUES (2)");

        for (JsonElement stale : List.of(beforeBegin, inTransaction)) {
            client.baton = stale;
            assertThat(client.run("INSERT INTO t VALUES (3)")).containsExactly(EXPIRED);
        }
        restartServer();
        client.baton = beforeBegin;
        assertThat(client.run("INSERT INTO t VALUES (3)", "COMMIT")).containsExactly(EXPIRED);
        assertThat(client.run("SELECT count(*) FROM t")).containsExactly("0");
    }

    @Test
    void portableStreamSurvivesLostResponsesAndAlternatingNodes() throws Exception {
        client.run("SELECT 1");
        JsonElement baton = client.baton;
        client.run("SELECT 1");
        client.baton = baton;
        assertThat(client.run("BEGIN")).containsExactly("");

        RunningServer first = server;
        RunningServer second = startServer();
        try {
            server = second;
            assertThat(client.run("ROLLBACK")).containsExactly("");
            for (int i = 0; i < 4; i++) {
                server = i % 2 == 0 ? first : second;
                assertThat(client.run("INSERT INTO t VALUES (" + i + ")")).containsExactly("");
            }
        } finally {
            server = first;
            second.stop();
        }
        assertThat(client.run("SELECT count(*) FROM t")).containsExactly("4");
    }

    /** Opens a cursor, and reads only its baton. */
    private Client afterCursor(String... statements) throws Exception {
        Client opened = new Client("");
        String steps =
                Arrays.stream(statements).map(sql -> "{" + statement(sql) + "}").collect(Collectors.joining(","));
        HttpRequest request =
                opened.request("v3/cursor", "`batch`:{`steps`:[" + steps + "]}").build();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                HTTP.send(request, HttpResponse.BodyHandlers.ofInputStream()).body(), UTF_8))) {
            opened.baton = json(lines.readLine()).get("baton");
        }
        return opened;
    }

    @Test
    void batonOfCursorCoversStepsThatHaveNotRunYet() throws Exception {
        String large = ENDLESS + "SELECT i FROM n";
        List<Client> portable = List.of(afterCursor("BEGIN", "COMMIT"), afterCursor(large));
        List<Client> lost = List.of(afterCursor("BEGIN"), afterCursor(large, "BEGIN"));
        restartServer();

        for (Client each : portable) {
            assertThat(each.run("SELECT 1")).containsExactly("1");
        }
        for (Client each : lost) {
            assertThat(each.run("SELECT 1")).containsExactly(EXPIRED);
        }
    }
}
