package io.quorlite.server.internal.hrana;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

/** Tests version 1 of the protocol, query plans and metrics. */
class HranaEndpointsTest extends HranaFixture {
    private final Client client = new Client("");

    @Test
    void explainNeedsNoArguments() throws Exception {
        assertThat(client.run(
                        "EXPLAIN QUERY PLAN SELECT a FROM t WHERE a IN (?, ?3, :b)",
                        "EXPLAIN INSERT INTO t VALUES (?)"))
                .allMatch(ids -> ids.matches("[\\d,]+"));
        assertThat(client.run("SELECT ?")).containsExactly("ARGS_INVALID");
    }

    private HttpResponse<String> post(String path, String fields) throws Exception {
        return HTTP.send(client.request(path, fields).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void version1RunsEachRequestOnItsOwnStream() throws Exception {
        String insert = "{" + statement("INSERT INTO t VALUES (1)") + "}";
        post("v1/batch", "`batch`:{`steps`:[{" + statement("BEGIN") + "}," + insert + "]}");
        String batch = post("v1/batch", "`batch`:{`steps`:[" + insert + "," + insert + "]}")
                .body();
        HttpResponse<String> failed = post("/v1/execute", statement("INSERT INTO t VALUES (1)"));

        assertThat(json(batch).getAsJsonObject("result").getAsJsonArray("step_errors"))
                .map(JsonElement::isJsonNull)
                .containsExactly(true, false);
        assertThat(failed.statusCode()).isEqualTo(400);
        assertThat(json(failed.body()).get("code").getAsString()).isEqualTo("SQLITE_CONSTRAINT");
        assertThat(firstColumn(
                        json(post("v1/execute", statement("SELECT a FROM t")).body())))
                .isEqualTo("1");
    }

    @Test
    void countsRequestsByTypeAndFirstError() throws Exception {
        client.run("SELECT 1", "wrong");
        post("v1/batch", "`batch`:{`steps`:[{" + statement("SELECT ?") + "},{" + statement("wrong") + "}]}");
        post("v1/batch", "`batch`:1");

        assertThat(metrics().lines().map(line -> line.replace('"', '`')))
                .contains(
                        "quorlite_hrana_requests_total{code=`OK`,transport=`http`,type=`execute`} 2",
                        "quorlite_hrana_requests_total{code=`SQLITE_ERROR`,transport=`http`,type=`execute`} 1",
                        "quorlite_hrana_requests_total{code=`ARGS_INVALID`,transport=`http`,type=`batch`} 1",
                        "quorlite_hrana_rejected_requests_total{code=`INVALID_REQUEST`,transport=`http`} 1",
                        "quorlite_hrana_request_duration_seconds_count{transport=`http`,type=`execute`} 3");
    }
}
