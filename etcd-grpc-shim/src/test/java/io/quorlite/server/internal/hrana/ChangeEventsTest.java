package io.quorlite.server.internal.hrana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.etcd.internal.auth.SqlTokenRecords;
import io.quorlite.jdbc.ChangeListener;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.server.internal.sql.AuthorizedSession;
import io.quorlite.server.internal.sql.SqlObserver;
import io.quorlite.server.internal.sql.SqlPermissions;
import io.quorlite.testing.RealTime;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@RealTime
class ChangeEventsTest extends HranaFixture {
    private static HttpResponse<Stream<String>> follow(Client client, String query) throws Exception {
        return HTTP.send(client.request("changes" + query, "").GET().build(), HttpResponse.BodyHandlers.ofLines());
    }

    @Test
    void streamsChangesUntilTheTokenIsRevoked() throws Exception {
        var tokens = new SqlTokenRecords(store.system(), InstantSource.system());
        var issued = tokens.create("app", false, null, "").join();
        Client writer = new Client("");
        writer.run("CREATE TABLE [Ü\\nx](a)", "SELECT * FROM t");
        var response = follow(new Client(issued.secret()), "?table=%C3%9C%0Ax&table=other");
        Iterator<String> events =
                response.body().filter(line -> line.length() > 1).iterator();
        assertThat(response.headers().firstValue("Content-Type")).contains("text/event-stream");
        assertThat(response.headers().firstValue("X-Accel-Buffering")).contains("no");
        assertThat(events.next()).startsWith("data: {\"position\":").contains("\"all\":true");

        writer.run("INSERT INTO t VALUES (1)", "INSERT INTO [Ü\\nx] VALUES (1)");
        assertThat(events.next()).endsWith("\"all\":false,\"tables\":[\"ü\\nx\"]}");

        tokens.revoke(issued.token()).join();
        writer.run("DELETE FROM [Ü\\nx]");
        assertThat(events.next()).isEqualTo("event: error");
        assertThat(events.next()).contains("SQLITE_AUTH");
        assertThat(events.hasNext()).isFalse();
    }

    @Test
    void rejectsUnknownTokensAndDatabases() throws Exception {
        assertThat(follow(new Client("qsql_0"), "").statusCode()).isEqualTo(401);
        Client client = new Client("");
        client.database = "missing";
        assertThat(follow(client, "").statusCode()).isEqualTo(404);
        client.database = "-";
        assertThat(follow(client, "").statusCode()).isEqualTo(400);
    }

    @Test
    void jdbcListenerWaitsOverTheNetworkUntilItsPermissionEnds() throws Exception {
        try (ChangeListener listener = QuorliteDataSource.forUrl("jdbc:quorlite://127.0.0.1:" + server.port() + "/app")
                .listen("t")) {
            new Client("").run("SELECT * FROM t");
            assertThat(listener.next(Duration.ZERO)).matches(ChangeNotification::all);
            assertThat(listener.next(Duration.ofMillis(20))).isNull();
            new Client("").run("INSERT INTO t VALUES (1)");
            assertThat(listener.next(Duration.ofMinutes(1)))
                    .matches(change -> change.tables().equals(Set.of("t")));
        }
        // The permission ends between the start and the end of a wait.
        Iterator<SqlPermissions.Level> levels = List.of(
                        SqlPermissions.Level.READ, SqlPermissions.Level.READ, SqlPermissions.Level.NONE)
                .iterator();
        var source = AuthorizedSession.restrict(store.databases()::source, database -> levels.next(), SqlObserver.NONE)
                .find("app", false);
        try (ChangeListener listener = new QuorliteDataSource(source).listen()) {
            assertThatThrownBy(() -> listener.next(Duration.ZERO)).hasMessageContaining("permission denied");
        }
    }
}
