package io.quorlite.server.internal.hrana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.quorlite.etcd.internal.auth.SqlTokenRecords;
import io.quorlite.testing.Polling;
import java.net.URI;
import java.net.http.WebSocket;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HranaSocketTest extends HranaFixture {
    private final List<WebSocket> sockets = new ArrayList<>();

    /** Disconnects the clients, because a stopping server would wait two seconds for them. */
    @AfterEach
    void abortSockets() {
        sockets.forEach(WebSocket::abort);
    }

    /** A client with one WebSocket. It reads only while a test waits for a message. */
    private final class Socket implements WebSocket.Listener {
        final WebSocket socket;
        final CompletableFuture<Integer> closeCode = new CompletableFuture<>();
        private final BlockingQueue<JsonObject> messages = new LinkedBlockingQueue<>();
        private final Map<Integer, JsonObject> responses = new HashMap<>();
        private final StringBuilder text = new StringBuilder();
        private int requests;

        Socket(WebSocket.Builder builder, String path) {
            socket = builder.buildAsync(URI.create("ws://127.0.0.1:" + server.port() + path), this)
                    .join();
            sockets.add(socket);
        }

        Socket() {
            this(HTTP.newWebSocketBuilder().subprotocols("hrana3"), "/sql/app/");
        }

        @Override
        public void onOpen(WebSocket opened) {}

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                messages.add(json(text.toString()));
                text.setLength(0);
            } else {
                from.request(1);
            }
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket from, int code, String reason) {
            closeCode.complete(code);
            return null;
        }

        void write(String json) {
            socket.sendText(json.replace('`', '"'), true).join();
        }

        JsonObject read() throws InterruptedException {
            socket.request(1);
            return messages.take();
        }

        int awaitClose() {
            socket.request(Long.MAX_VALUE);
            return closeCode.join();
        }

        /** Returns {@code hello_ok} or the error code. */
        String hello(String token) throws InterruptedException {
            write("{`type`:`hello`,`jwt`:" + (token.isEmpty() ? "null" : "`" + token + "`") + "}");
            JsonObject response = read();
            return (response.has("error") ? response.getAsJsonObject("error").get("code") : response.get("type"))
                    .getAsString();
        }

        Socket open(String token) throws InterruptedException {
            assertThat(hello(token)).isEqualTo("hello_ok");
            send("`type`:`open_stream`,`stream_id`:1", "`type`:`open_stream`,`stream_id`:2");
            return this;
        }

        int post(String request) {
            write("{`type`:`request`,`request_id`:" + requests + ",`request`:{" + request + "}}");
            return requests++;
        }

        /** Returns the response or the error code of a request. */
        Object await(int id) throws InterruptedException {
            while (!responses.containsKey(id)) {
                JsonObject message = read();
                responses.put(message.get("request_id").getAsInt(), message);
            }
            JsonObject message = responses.remove(id);
            return message.has("error")
                    ? message.getAsJsonObject("error").get("code").getAsString()
                    : message.get("response");
        }

        /** Sends all requests before it reads a response. */
        List<Object> send(String... bodies) throws InterruptedException {
            List<Object> results = new ArrayList<>();
            for (int id : Arrays.stream(bodies).map(this::post).toList()) {
                results.add(await(id));
            }
            return results;
        }

        List<String> run(int stream, String... statements) throws InterruptedException {
            return send(Arrays.stream(statements)
                            .map(sql -> execute(stream, sql))
                            .toArray(String[]::new))
                    .stream()
                    .map(HranaFixture::firstColumn)
                    .toList();
        }
    }

    private static String execute(int stream, String sql) {
        return "`type`:`execute`,`stream_id`:" + stream + "," + statement(sql);
    }

    private static String openCursor(String... statements) {
        return "`type`:`open_cursor`,`stream_id`:1,`cursor_id`:7,`batch`:{`steps`:"
                + Arrays.stream(statements)
                        .map(sql -> "{" + statement(sql) + "}")
                        .toList() + "}";
    }

    private static String fetch(int count) {
        return "`type`:`fetch_cursor`,`cursor_id`:7,`max_count`:" + count;
    }

    /** Returns the types of a fetch response's entries, and whether the cursor is done. */
    private static String entries(Object response) {
        JsonObject fetched = (JsonObject) response;
        return fetched.getAsJsonArray("entries").asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .map(entry -> entry.get("type").getAsString())
                        .toList()
                + " " + fetched.get("done");
    }

    @Test
    void negotiatesNewestJsonSubprotocolAndChecksOrigin() throws Exception {
        for (String path : List.of("/sql/app", "/sql/app/")) {
            Socket client = new Socket(
                    HTTP.newWebSocketBuilder()
                            .header("Origin", ORIGIN)
                            .subprotocols("hrana3-protobuf", "hrana1", "hrana2"),
                    path);
            assertThat(client.socket.getSubprotocol()).isEqualTo("hrana2");
            assertThat(client.open("").run(1, "SELECT 1")).containsExactly("1");
        }
        assertThatThrownBy(() -> new Socket(HTTP.newWebSocketBuilder().subprotocols("hrana3-protobuf"), "/sql/app"))
                .rootCause()
                .hasMessageContaining("400");
        assertThatThrownBy(() ->
                        new Socket(HTTP.newWebSocketBuilder().header("Origin", "https://example.org"), "/sql/app"))
                .rootCause()
                .hasMessageContaining("403");
    }

    @Test
    void streamsAreSeparateSessionsThatShareStoredSql() throws Exception {
        Socket client = new Socket().open("");
        assertThat(client.run(1, "BEGIN", "INSERT INTO t VALUES (1)")).containsOnly("");
        String stored = "`type`:`execute`,`stmt`:{`sql_id`:5},`stream_id`:";
        List<Object> results = client.send(
                "`type`:`store_sql`,`sql_id`:5,`sql`:`SELECT count(*) FROM t`",
                stored + 1,
                stored + 2,
                "`type`:`close_sql`,`sql_id`:5",
                stored + 2,
                stored + 3);

        assertThat(results.subList(1, 3)).map(HranaFixture::firstColumn).containsExactly("1", "0");
        assertThat(results).endsWith("SQL_NOT_FOUND", "STREAM_NOT_OPEN");
        client.send("`type`:`close_stream`,`stream_id`:1");
        assertThat(client.run(2, "INSERT INTO t VALUES (1)")).containsExactly("");
    }

    @Test
    void runsMoreRequestsThanMayBeOutstandingInOrder() throws Exception {
        Socket client = new Socket().open("");
        String[] statements = new String[2 * HranaSocket.OUTSTANDING_MAX];
        Arrays.setAll(statements, i -> i == 0 ? "BEGIN" : "INSERT INTO t VALUES (NULL) RETURNING rowid");

        assertThat(client.run(1, statements)).doesNotHaveDuplicates().endsWith(String.valueOf(statements.length - 1));
    }

    @Test
    void nextRequestWaitsUntilClientHasReadLargeResponse() throws Exception {
        Socket client = new Socket().open("");
        int large = client.post(execute(1, "SELECT zeroblob(1000000) FROM (" + ENDLESS + "SELECT i FROM n LIMIT 12)"));
        int insert = client.post(execute(1, "INSERT INTO t VALUES (1)"));
        client.post(execute(2, "SELECT 1"));
        Polling.await(
                "both queries have run", () -> metrics().contains("transport=\"websocket\",type=\"execute\"} 2\n"));

        assertThat(new Client("").run("SELECT count(*) FROM t")).containsExactly("0");
        assertThat(((JsonObject) client.await(large)).getAsJsonObject("result").getAsJsonArray("rows"))
                .hasSize(12);
        assertThat(firstColumn(client.await(insert))).isEmpty();
    }

    @Test
    void restOfTransactionIsNotCommittedAfterItsBeginFailsOrIsRejected() throws Exception {
        Socket client = new Socket().open("");
        assertThat(client.run(1, "SAVEPOINT", "INSERT INTO t VALUES (1)", "ROLLBACK", "SELECT count(*) FROM t"))
                .containsExactly("SQLITE_ERROR", "SQLITE_ERROR", "", "0");

        Socket early = new Socket(HTTP.newWebSocketBuilder(), "/sql/later").open("");
        assertThat(early.run(1, "BEGIN")).containsExactly("NOT_FOUND");
        assertThat(early.run(2, "SELECT 1")).containsExactly("NOT_FOUND");
        store.databases().create("later").join();
        assertThat(early.run(1, "CREATE TABLE t(a)")).containsExactly("STREAM_CLOSED");
        assertThat(early.run(2, "SELECT 1")).containsExactly("1");
    }

    @Test
    void cursorDeliversAtMostTheRequestedEntries() throws Exception {
        Socket client = new Socket().open("");
        List<Object> results =
                client.send(openCursor("VALUES (1), (2)", "wrong"), fetch(0), fetch(2), fetch(9), fetch(9));

        assertThat(results.subList(1, 5))
                .map(HranaSocketTest::entries)
                .containsExactly("[] false", "[step_begin, row] false", "[row, step_end, step_error] true", "[] true");
    }

    @Test
    void streamSurvivesClosedCursorUnlessStepsWereLeftOut() throws Exception {
        Socket client = new Socket().open("");
        String close = "`type`:`close_cursor`,`cursor_id`:7";
        client.send(openCursor(ENDLESS + "SELECT i FROM n"), fetch(50_000), close);
        assertThat(client.run(1, "SELECT 1")).containsExactly("1");

        assertThat(client.send(openCursor("BEGIN", "VALUES (1)", "DELETE FROM t"), fetch(3), close, fetch(1)))
                .endsWith("CURSOR_NOT_OPEN");
        assertThat(client.run(1, "COMMIT")).containsExactly("STREAM_CLOSED");
    }

    @Test
    void checksTokenAtHelloAndAtEachRequest() throws Exception {
        SqlTokenRecords tokens = new SqlTokenRecords(store.system(), InstantSource.system());
        String secret = tokens.create("app", true, null, "").join().secret();
        Socket wrong = new Socket();
        assertThat(wrong.hello("qsql_00")).isEqualTo("UNAUTHORIZED");
        assertThat(wrong.awaitClose()).isEqualTo(1008);
        assertThat(new Socket(HTTP.newWebSocketBuilder(), "/sql/other").hello(secret))
                .isEqualTo("SQLITE_AUTH");

        Socket client = new Socket().open(secret);
        assertThat(client.run(1, "BEGIN", "INSERT INTO t VALUES (1)")).containsOnly("");
        tokens.revoke(tokens.list().join().get(0)).join();
        assertThat(client.run(1, "COMMIT")).containsExactly("UNAUTHORIZED");
        assertThat(client.awaitClose()).isEqualTo(1008);

        Socket reader =
                new Socket().open(tokens.create("app", false, null, "").join().secret());
        assertThat(reader.run(1, "SELECT count(*) FROM t", "DELETE FROM t")).containsExactly("0", "SQLITE_READONLY");
    }

    @Test
    void closesAfterProtocolViolation() throws Exception {
        Socket withoutHello = new Socket();
        withoutHello.post(execute(1, "SELECT 1"));
        assertThat(withoutHello.awaitClose()).isEqualTo(1002);
        for (String request : List.of("`type`:`unknown`", "`type`:`open_stream`,`stream_id`:1", "}")) {
            Socket client = new Socket().open("");
            client.post(request);
            assertThat(client.awaitClose()).as(request).isEqualTo(1002);
        }
    }

    @Test
    void limitsStreamsOfOneSocket() throws Exception {
        String[] requests = new String[HranaSocket.STREAMS_MAX - 1];
        Arrays.setAll(requests, i -> "`type`:`open_stream`,`stream_id`:" + (3 + i));

        assertThat(new Socket().open("").send(requests))
                .containsOnlyOnce("UNAVAILABLE")
                .endsWith("UNAVAILABLE");
    }

    @Test
    void disconnectCancelsStatementAndRollsBack() throws Exception {
        Socket client = new Socket().open("");
        client.run(1, "BEGIN IMMEDIATE", "INSERT INTO t VALUES (1)");
        client.post(execute(1, ENDLESS + "SELECT count(*) FROM n"));
        client.post(execute(1, "COMMIT"));
        client.socket.abort();

        assertThat(new Client("").run("INSERT INTO t VALUES (1)")).containsExactly("");
    }

    @Test
    void stoppingServerClosesSocket() throws Exception {
        Socket client = new Socket().open("");
        client.socket.request(1);
        restartServer();

        assertThat(client.awaitClose()).isEqualTo(1001);
    }
}
