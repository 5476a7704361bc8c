package io.quorlite.server.internal.hrana;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HranaProtocolTest extends HranaFixture {
    private final Client client = new Client("");

    @Test
    void returnsEveryValueUnchanged() throws Exception {
        String values =
                "[{`type`:`null`},{`type`:`integer`,`value`:`-9223372036854775808`},{`value`:1e-300,`type`:`float`},"
                        + "{`type`:`text`,`value`:`\\u0000\\n\\`\\\\😀`},{`type`:`blob`,`base64`:`"
                        + "/+Ab".repeat(20_000) + "AA`}]";
        JsonObject response = (JsonObject)
                client.send("{`type`:`execute`,`stmt`:{`sql`:`SELECT ?, ?, ?, ?, ?`,`args`:" + values + "}}")
                        .get(0);

        assertThat(response.getAsJsonObject("result").get("rows"))
                .isEqualTo(json("{`rows`:[" + values + "]}").get("rows"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            value = {
                "? || :b || @c || :b; pBCB",
                "$b || @c || ':x' /* ?9 */; BC:x",
                "?1 || :b; ARGS_INVALID",
                "? || :b || @c || :d; ARGS_INVALID"
            })
    void bindsNamedArguments(String expression, String expected) throws Exception {
        assertThat(
                        client.send(
                                "{`type`:`execute`,`stmt`:{`sql`:`SELECT " + expression
                                        + "`,`args`:[{`type`:`text`,`value`:`p`}],"
                                        + "`named_args`:[{`name`:`b`,`value`:{`type`:`text`,`value`:`B`}},{`name`:`@c`,`value`:{`type`:`text`,`value`:`C`}}]}}"))
                .map(HranaFixture::firstColumn)
                .containsExactly(expected);
    }

    @Test
    void describesStoredSqlAndClosesStreamIfItsIdIsReused() throws Exception {
        String store = "{`type`:`store_sql`,`sql_id`:1,`sql`:`SELECT a FROM t WHERE a IN (?, ?3, :é, :é)`}";
        String describe = "{`type`:`describe`,`sql_id`:1}";

        assertThat(client.send(store, describe, "{`type`:`close_sql`,`sql_id`:1}", describe))
                .containsExactly(
                        json("{`type`:`store_sql`}"),
                        json(
                                "{`type`:`describe`,`result`:{`cols`:[{`name`:`a`,`decltype`:null}],`is_explain`:false,`is_readonly`:true,"
                                        + "`params`:[{`name`:null},{`name`:null},{`name`:`?3`},{`name`:`:é`}]}}"),
                        json("{`type`:`close_sql`}"),
                        "SQL_NOT_FOUND");
        assertThat(client.send(store, store, describe)).endsWith("INVALID_REQUEST", "STREAM_CLOSED");
        assertThat(client.baton.isJsonNull()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "{`type`:`ok`,`step`:0}; 1",
                "{`type`:`error`,`step`:1}; 1",
                "{`type`:`ok`,`step`:2}; 0",
                "{`type`:`error`,`step`:2}; 0",
                "{`type`:`not`,`cond`:{`type`:`is_autocommit`}}; 0",
                "{`type`:`and`,`conds`:[{`type`:`ok`,`step`:0},{`type`:`ok`,`step`:1}]}; 0",
                "{`type`:`or`,`conds`:[{`type`:`ok`,`step`:1},{`type`:`ok`,`step`:0}]}; 1"
            })
    void runsBatchStepOnlyIfItsConditionHolds(String condition, String rows) throws Exception {
        JsonObject response = (JsonObject) client.send("{`type`:`batch`,`batch`:{`steps`:[{" + statement("SELECT 1")
                        + "},{" + statement("wrong") + "},{`condition`:{`type`:`ok`,`step`:1}," + statement("SELECT 1")
                        + "},{`condition`:" + condition + "," + statement("INSERT INTO t VALUES (1)") + "}]}}")
                .get(0);

        assertThat(response.getAsJsonObject("result").getAsJsonArray("step_errors"))
                .map(JsonElement::isJsonNull)
                .containsExactly(true, false, true, true);
        assertThat(client.run("SELECT count(*) FROM t")).containsExactly(rows);
    }

    @Test
    void sequenceStopsAtFirstError() throws Exception {
        assertThat(
                        client.send(
                                "{`type`:`sequence`,`sql`:`INSERT INTO t VALUES (1); INSERT INTO t VALUES (1); DELETE FROM t`}"))
                .containsExactly("SQLITE_CONSTRAINT");
        assertThat(client.run("SELECT a FROM t", "SELECT 1; SELECT 2", "-- nothing"))
                .containsExactly("1", "SQL_MANY_STATEMENTS", "");
    }

    @Test
    void restOfPipelineIsNotCommittedAfterConflict() throws Exception {
        client.run("BEGIN", "SELECT a FROM t");
        new Client("").run("INSERT INTO t VALUES (1)");

        assertThat(client.run(
                        "INSERT INTO t VALUES (2)",
                        "INSERT INTO t VALUES (3)",
                        "COMMIT",
                        "ROLLBACK",
                        "SELECT a FROM t",
                        "ROLLBACK"))
                .containsExactly("SQLITE_BUSY", "SQLITE_BUSY", "SQLITE_BUSY", "", "1", "SQLITE_ERROR");
    }

    @Test
    void failedBeginAbortsOnlyItsOwnPipeline() throws Exception {
        assertThat(client.run("PRAGMA query_only=ON", "BEGIN IMMEDIATE", "SELECT 1"))
                .containsExactly("", "SQLITE_READONLY", "SQLITE_READONLY");
        assertThat(client.run("SELECT 1")).containsExactly("1");
    }

    @Test
    void honoursReadOnlyTransactionsAndForeignKeySettings() throws Exception {
        assertThat(client.run("BEGIN TRANSACTION READONLY", "DELETE FROM t", "COMMIT"))
                .containsExactly("", "SQLITE_READONLY", "");
        client.run(
                "CREATE TABLE c(a REFERENCES t(a) ON DELETE CASCADE)",
                "INSERT INTO t VALUES (1)",
                "INSERT INTO c VALUES (1)");
        assertThat(client.run("DROP TABLE t", "PRAGMA foreign_keys=off", "DROP TABLE t", "SELECT a FROM c"))
                .containsExactly("SQLITE_ERROR", "", "", "1");
    }

    @Test
    void databaseForeignKeySettingOutlivesTheStream() throws Exception {
        client.run("CREATE TABLE p(a PRIMARY KEY)", "CREATE TABLE k(a REFERENCES p)");
        assertThat(client.run("PRAGMA foreign_keys", "INSERT INTO k VALUES (1)", "PRAGMA quorlite_foreign_keys=off"))
                .containsExactly("1", "SQLITE_CONSTRAINT", "");
        assertThat(new Client("").run("PRAGMA foreign_keys", "INSERT INTO k VALUES (1)"))
                .containsExactly("0", "");
    }

    @Test
    void cursorStreamsEndlessResultAndStreamSurvivesItsAbandonment() throws Exception {
        HttpRequest request = client.request(
                        "v3/cursor", "`batch`:{`steps`:[{" + statement(ENDLESS + "SELECT i FROM n") + "}]}")
                .build();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                HTTP.send(request, HttpResponse.BodyHandlers.ofInputStream()).body(), UTF_8))) {
            client.baton = json(lines.readLine()).get("baton");
            assertThat(json(lines.readLine()))
                    .isEqualTo(json("{`type`:`step_begin`,`step`:0,`cols`:[{`name`:`i`,`decltype`:null}]}"));
            assertThat(lines.lines().skip(49_999).findFirst().map(HranaFixture::json))
                    .contains(json("{`type`:`row`,`row`:[{`type`:`integer`,`value`:`50000`}]}"));
        }
        assertThat(client.run("SELECT 1")).containsExactly("1");
    }

    @Test
    void cursorReportsEachStep() throws Exception {
        String insert = "{" + statement("INSERT INTO t VALUES (5)") + "}";
        String body = HTTP.send(
                        client.request("v3/cursor", "`batch`:{`steps`:[" + insert + "," + insert + "]}")
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();

        assertThat(body.lines().skip(2).map(HranaFixture::json))
                .containsExactly(
                        json("{`type`:`step_end`,`affected_row_count`:1,`last_insert_rowid`:`1`}"),
                        json(
                                "{`type`:`step_error`,`step`:1,`error`:{`code`:`SQLITE_CONSTRAINT`,`message`:`UNIQUE constraint failed: t.a`}}"));
    }

    @Test
    @Full
    void oversizedResultFailsQueryButDoesNotHideWrite() throws Exception {
        String large = "printf('%.*c', 1000000, char(1))"; // six times as large in JSON
        String write = ENDLESS + "INSERT INTO t SELECT NULL FROM n LIMIT 12 RETURNING " + large;

        assertThat(client.run(ENDLESS + "SELECT " + large + " FROM n").get(0)).isIn("SQLITE_TOOBIG", "SQLITE_NOMEM");
        assertThat(client.run(write)).containsExactly("OUTCOME_UNKNOWN");
        assertThat(client.run("BEGIN", write, "COMMIT", "SELECT count(*) FROM t"))
                .endsWith("12");
    }

    @Test
    @RealTime
    @Full
    void disconnectCancelsStatementAndRollsBack() throws Exception {
        client.run("BEGIN IMMEDIATE", "INSERT INTO t VALUES (1)");
        HttpRequest endless = client.request(
                        "v2/pipeline",
                        "`requests`:[{`type`:`execute`," + statement(ENDLESS + "SELECT count(*) FROM n") + "}]")
                .timeout(Duration.ofSeconds(1))
                .build();
        assertThatThrownBy(() -> HTTP.send(endless, HttpResponse.BodyHandlers.discarding()))
                .isInstanceOf(IOException.class);

        assertThat(new Client("").run("INSERT INTO t VALUES (1)")).containsExactly("");
    }

    @Test
    void rejectsInvalidRequestsBeforeRunningAnything() throws Exception {
        String drop = "{`type`:`execute`," + statement("DROP TABLE t") + "}";
        assertThat(client.send(drop, "{`type`:`unknown`}")).containsExactly("400 INVALID_REQUEST");
        HttpRequest crossSite = client.request("v2/pipeline", "`requests`:[" + drop + "]")
                .header("Origin", "https://example.org")
                .build();
        assertThat(HTTP.send(crossSite, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isEqualTo(403);
        HttpRequest large = client.request("v2/pipeline", "`requests`:[" + drop + "]" + " ".repeat(4 << 20))
                .build();
        assertThat(HTTP.send(large, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isEqualTo(413);
        client.database = "missing";
        assertThat(client.run("SELECT 1")).containsExactly("404 NOT_FOUND");

        assertThat(new Client("").run("SELECT count(*) FROM t")).containsExactly("0");
        Polling.await("the memory of all requests is released", () -> server.unreadBytes() == 0);
    }
}
