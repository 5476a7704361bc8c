package io.quorlite.etcd.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same JSON requests over HTTP to Quorlite and to a real etcd, and compares the status and the body. */
@Timeout(120)
@RealTime
@SafetyVerdict
@Full
class JsonResponsesTest {
    private static final int CALLS = 300;

    private static final Map<Class<? extends Message>, String> PATHS = Map.of(
            RangeRequest.class, "/v3/kv/range",
            PutRequest.class, "/v3/kv/put",
            DeleteRangeRequest.class, "/v3/kv/deleterange",
            TxnRequest.class, "/v3/kv/txn",
            CompactionRequest.class, "/v3/kv/compaction",
            LeaseGrantRequest.class, "/v3/lease/grant",
            LeaseRevokeRequest.class, "/v3/kv/lease/revoke");

    @TempDir
    static Path folder;

    private static Pair pair;
    private static final HttpClient client = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        pair = new Pair(folder);
    }

    @AfterAll
    static void stop() {
        if (pair != null) {
            pair.close();
        }
    }

    private static HttpRequest post(int port, String path, String json, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .POST(HttpRequest.BodyPublishers.ofString(json));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return request.build();
    }

    private static String answer(int port, String path, String json, String... headers) throws Exception {
        HttpResponse<String> answer =
                client.send(post(port, path, json, headers), HttpResponse.BodyHandlers.ofString());
        StringBuilder text = new StringBuilder(answer.statusCode() + " "
                + answer.headers().firstValue("Content-Type").orElse(""));
        answer.body().lines().forEach(line -> text.append('\n').append(stable(line)));
        return text.toString();
    }

    /**
     * Normalizes a JSON line. It masks server-specific ids, and removes the random whitespace of etcd's JSON library
     * and the duplicate {@code error} field of older gateways.
     */
    private static String stable(String line) {
        JsonElement json = JsonParser.parseString(line);
        if (json instanceof JsonObject object && object.has("code")) {
            object.remove("error");
        }
        return json.toString().replaceAll("\"(cluster_id|member_id|raft_term)\":\"\\d+\"", "\"$1\":N");
    }

    private static void same(String path, String json) throws Exception {
        assertThat(answer(pair.ourPort(), path, json))
                .as(path + " " + json)
                .isEqualTo(answer(pair.etcdPort(), path, json));
    }

    @Test
    void responsesMatchEtcd() throws Exception {
        Random random = new Random(3);
        Steps steps = new Steps(random);
        JsonFormat.Printer theirNames = JsonFormat.printer();
        JsonFormat.Printer schemaNames = theirNames.preservingProtoFieldNames();
        for (int i = 0; i < CALLS; i++) {
            long revision = i / 2 + 1;
            if (steps.next() instanceof Step.Call call) {
                Message request = call.request().apply(revision);
                String path = PATHS.get(request.getClass());
                if (path != null) {
                    same(path, (random.nextBoolean() ? theirNames : schemaNames).print(request));
                }
            }
        }
        revokeAllLeases();
    }

    /** etcd lists leases by expiry and this store by id, so another test's list must not contain these leases. */
    private static void revokeAllLeases() throws Exception {
        Matcher ids = Pattern.compile("\\{\"ID\":\"\\d+\"}").matcher(answer(pair.etcdPort(), "/v3/lease/leases", "{}"));
        while (ids.find()) {
            same("/v3/lease/revoke", ids.group());
        }
    }

    @Test
    void streamsAndErrorsMatchEtcd() throws Exception {
        same("/v3/lease/keepalive", "{\"ID\":\"404\"}{\"ID\":405}");
        same("/v3/lease/revoke", "{\"ID\":\"404\"}");
        same("/v3/kv/range", "");
        same("/v3beta/kv/range", "{\"key\":\"YQ\"}");
        same("/v3/nothing", "{}");
        same("/v3/maintenance/alarm", "{}");
        same("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + "A".repeat(3_000_000) + "\"}");
    }

    @Test
    void locksAndElectionsMatchEtcd() throws Exception {
        same("/v3/lease/grant", "{\"ID\":77,\"TTL\":600}");
        same("/v3/lock/lock", "{\"name\":\"bG9jaw==\",\"lease\":77}");
        same("/v3/election/campaign", "{\"name\":\"ZWxlY3Q=\",\"lease\":77,\"value\":\"bWU=\"}");
        same("/v3/election/leader", "{\"name\":\"ZWxlY3Q=\"}");
        same("/v3/election/leader", "{\"name\":\"bm9uZQ==\"}");
        same("/v3/lock/unlock", "{\"key\":\"bG9jay80ZA==\"}");
        same("/v3/lease/revoke", "{\"ID\":77}");
    }

    @Test
    void maintenanceAndClusterResponsesMatchEtcd() throws Exception {
        same("/v3/maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\"}");
        same("/v3/maintenance/alarm", "{\"action\":\"GET\"}");
        same("/v3/kv/put", "{\"key\":\"YQ==\"}");
        same("/v3/maintenance/alarm", "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\"}");
        same("/v3/kv/put", "{\"key\":\"YQ==\"}");
        same("/v3/maintenance/defragment", "{}");
        same("/v3/maintenance/transfer-leadership", "{\"targetID\":\"5\"}");
        same("/v3/maintenance/downgrade", "{\"action\":\"VALIDATE\",\"version\":\"2.0\"}");
        same("/v3/cluster/member/add", "{\"peerURLs\":[\"n2:2380\"]}");
        same("/v3/cluster/member/update", "{\"ID\":\"5\",\"peerURLs\":[\"http://n2:2380\"]}");
        same("/v3/cluster/member/promote", "{\"ID\":\"5\"}");
        same("/v3/cluster/member/remove", "{\"ID\":\"5\"}");
        same("/v3/lease/grant", "{\"ID\":78,\"TTL\":600}");
        same("/v3/lease/leases", "{}");
        same("/v3/lease/timetolive", "{\"ID\":404}");
        same("/v3/lease/revoke", "{\"ID\":78}");
    }

    @Test
    void usersAndRolesMatchEtcd() throws Exception {
        same("/v3/auth/status", "{}");
        same("/v3/auth/authenticate", login("root"));
        for (String user : List.of("root", "alice")) {
            same("/v3/auth/user/add", login(user));
            same("/v3/auth/user/add", login(user));
        }
        same("/v3/auth/enable", "{}");
        same("/v3/auth/role/add", "{\"name\":\"root\"}");
        same("/v3/auth/role/add", "{\"name\":\"app\"}");
        same(
                "/v3/auth/role/grant",
                "{\"name\":\"app\",\"perm\":{\"permType\":\"READWRITE\",\"key\":\"YQ==\",\"range_end\":\"Yg==\"}}");
        same("/v3/auth/user/grant", "{\"user\":\"alice\",\"role\":\"app\"}");
        same("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        same("/v3/auth/enable", "{}");
        try {
            same("/v3/kv/range", "{\"key\":\"YQ==\"}");
            same("/v3/auth/authenticate", "{\"name\":\"alice\",\"password\":\"wrong\"}");
            sameAs("alice", "/v3/kv/put", "{\"key\":\"YQ==\"}");
            sameAs("alice", "/v3/kv/put", "{\"key\":\"Yg==\"}");
            sameAs("alice", "/v3/auth/user/get", "{\"name\":\"alice\"}");
            sameAs("alice", "/v3/auth/user/list", "{}");
            sameAs("root", "/v3/auth/user/list", "{}");
            sameAs("root", "/v3/auth/role/list", "{}");
            sameAs("root", "/v3/auth/role/get", "{\"role\":\"app\"}");
            sameAs("root", "/v3/auth/role/revoke", "{\"role\":\"app\",\"key\":\"YQ==\",\"range_end\":\"Yg==\"}");
            sameAs("root", "/v3/auth/user/revoke", "{\"name\":\"alice\",\"role\":\"app\"}");
            sameAs("root", "/v3/auth/role/delete", "{\"role\":\"app\"}");
            sameAs("root", "/v3/auth/user/changepw", login("alice"));
            sameAs("root", "/v3/auth/user/delete", "{\"name\":\"alice\"}");
        } finally {
            sameAs("root", "/v3/auth/disable", "{}"); // for the other tests
        }
    }

    private static String login(String user) {
        return "{\"name\":\"" + user + "\",\"password\":\"secret\"}";
    }

    /** Compares the responses to a request that is sent with a fresh token of {@code user} from each server. */
    private static void sameAs(String user, String path, String json) throws Exception {
        assertThat(answer(pair.ourPort(), path, json, "Authorization", token(pair.ourPort(), user)))
                .as(user + " " + path + " " + json)
                .isEqualTo(answer(pair.etcdPort(), path, json, "Authorization", token(pair.etcdPort(), user)));
    }

    private static String token(int port, String user) throws Exception {
        String answer = client.send(
                        post(port, "/v3/auth/authenticate", login(user)), HttpResponse.BodyHandlers.ofString())
                .body();
        return JsonParser.parseString(answer).getAsJsonObject().get("token").getAsString();
    }

    @Test
    void watchesMatchEtcd() throws Exception {
        same("/v3/kv/put", "{\"key\":\"dw==\",\"value\":\"MQ==\"}");
        long revision = JsonParser.parseString(client.send(
                                post(pair.ourPort(), "/v3/kv/range", "{\"key\":\"dw==\"}"),
                                HttpResponse.BodyHandlers.ofString())
                        .body())
                .getAsJsonObject()
                .getAsJsonObject("header")
                .get("revision")
                .getAsLong();
        same("/v3/kv/deleterange", "{\"key\":\"dw==\"}");
        String watch =
                "{\"create_request\":{\"key\":\"dw==\",\"prev_kv\":true,\"start_revision\":\"" + revision + "\"}}";

        assertThat(lines(pair.ourPort(), watch, 2)).isEqualTo(lines(pair.etcdPort(), watch, 2));
        String late = "{\"createRequest\":{\"key\":\"dw==\",\"startRevision\":-1}}";
        assertThat(lines(pair.ourPort(), late, 1)).isEqualTo(lines(pair.etcdPort(), late, 1));
    }

    private static String lines(int port, String watch, int count) throws IOException, InterruptedException {
        StringBuilder text = new StringBuilder();
        HttpResponse<InputStream> answer =
                client.send(post(port, "/v3/watch", watch), HttpResponse.BodyHandlers.ofInputStream());
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8))) {
            for (int i = 0; i < count; i++) {
                text.append(stable(lines.readLine())).append('\n');
            }
        }
        return text.toString();
    }
}
