package io.quorlite.etcd.internal.usage;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.ServerHostSettings;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.auth.TokenSettings;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.AuthEnableRequest;
import io.quorlite.etcd.proto.rpc.AuthGrpc;
import io.quorlite.etcd.proto.rpc.AuthRoleAddRequest;
import io.quorlite.etcd.proto.rpc.AuthUserAddRequest;
import io.quorlite.etcd.proto.rpc.AuthUserGrantRoleRequest;
import io.quorlite.etcd.proto.rpc.AuthenticateRequest;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.internal.support.LogQueue;
import io.quorlite.mvcc.Bytes;
import io.quorlite.testing.RealTime;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Sends real requests to a server. With a threshold of one nanosecond, every request is slow. */
@Timeout(60)
@RealTime
class RequestUsageTest {
    private static final Duration EVERY_REQUEST = Duration.ofNanos(1);

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(SlowLog.class);
    private MemberStore store;
    private RunningServer server;
    private ManagedChannel channel;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        store.checkLinearizable().get(30, TimeUnit.SECONDS);
        AccessConfig access = new AccessConfig(TokenSettings.SIMPLE, 4, AccessConfig::commonName, false);
        server = RunningServer.start(
                store.direct(),
                EtcdServerConfig.builder().listen("127.0.0.1", 0).build(),
                ServerHostSettings.DEFAULT.withAccess(access));
        server.usage().configure(true, Duration.ZERO);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        kv = KVGrpc.newBlockingStub(channel);
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() throws Exception {
        logger.detachAppender(log);
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        server.stop();
        store.close();
    }

    private static PutRequest put(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(copyFromUtf8(key))
                .setValue(copyFromUtf8(value))
                .build();
    }

    private static RangeRequest list(String directory) {
        return RangeRequest.newBuilder()
                .setKey(copyFromUtf8(directory + "/"))
                .setRangeEnd(copyFromUtf8(directory + "0"))
                .build();
    }

    /** Returns one column of a table as totals since the start. */
    private Map<String, Long> totals(
            Function<UsageCounters.Rates, Map<Bytes, Traffic>> table, ToDoubleFunction<Traffic> column) {
        UsageCounters.Rates rates = server.usage().counters().rates();
        Map<String, Long> totals = new HashMap<>();
        table.apply(rates)
                .forEach((name, rate) ->
                        totals.put(name.toString(), Math.round(column.applyAsDouble(rate) * rates.seconds())));
        return totals;
    }

    private List<String> lines() {
        LogQueue.flush();
        synchronized (log) {
            return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        }
    }

    @Test
    void countsRequestsBytesAndEventsByAddressAndDirectory() throws Exception {
        var watch = WatchGrpc.newBlockingV2Stub(channel).watch();
        watch.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(copyFromUtf8("/a/1")))
                .build());
        watch.read();
        PutRequest put = put("/a/1", "v".repeat(1_000));
        long sent = kv.put(put).getSerializedSize()
                + watch.read().getSerializedSize()
                + kv.range(list("/a")).getSerializedSize();
        kv.rangeStream(list("/b")).forEachRemaining(part -> {});

        assertThat(totals(UsageCounters.Rates::addresses, Traffic::requests)).isEqualTo(Map.of("127.0.0.1", 4L));
        assertThat(totals(UsageCounters.Rates::users, Traffic::events)).isEqualTo(Map.of("(anonymous)", 1L));
        assertThat(totals(UsageCounters.Rates::directories, Traffic::requests)).isEqualTo(Map.of("/a/", 2L, "/b/", 1L));
        assertThat(totals(UsageCounters.Rates::directories, Traffic::events)).containsEntry("/a/", 1L);
        assertThat(totals(UsageCounters.Rates::directories, Traffic::sentBytes)).containsEntry("/a/", sent);
        assertThat(totals(UsageCounters.Rates::directories, Traffic::receivedBytes))
                .containsEntry(
                        "/a/", (long) put.getSerializedSize() + list("/a").getSerializedSize());
    }

    @Test
    void countsOnlyThePutsThatTookPlace() {
        TxnRequest create = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(copyFromUtf8("/a/1")).setVersion(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("/a/1", "v")))
                .build();
        assertThat(kv.txn(create).getSucceeded()).isTrue();
        assertThat(kv.txn(create).getSucceeded()).isFalse();
        assertThatThrownBy(() -> kv.put(put("/a/2", "v").toBuilder().setLease(7).build()))
                .hasMessageContaining("lease not found");

        assertThat(totals(UsageCounters.Rates::writtenKeys, Traffic::requests)).isEqualTo(Map.of("/a/1", 1L));
        assertThat(totals(UsageCounters.Rates::directories, Traffic::requests)).isEqualTo(Map.of("/a/", 3L));
    }

    @Test
    void namesTheAuthenticatedUserAndCountsRejectedCalls() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
        server.usage().configure(false, Duration.ZERO);
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword("pw")
                .build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        String token = auth.authenticate(AuthenticateRequest.newBuilder()
                        .setName("root")
                        .setPassword("pw")
                        .build())
                .getToken();
        server.usage().configure(true, Duration.ZERO);

        withToken(token).put(put("/a/1", "v"));
        assertThatThrownBy(() -> withToken("wrong").put(put("/a/1", "v"))).isInstanceOf(StatusRuntimeException.class);

        assertThat(totals(UsageCounters.Rates::users, Traffic::requests))
                .isEqualTo(Map.of("root", 1L, "(anonymous)", 1L));
    }

    private KVGrpc.KVBlockingStub withToken(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Test
    void slowLogHasCallerRangeAndPhasesButNoValueAndIsRateLimited() {
        server.usage().configure(false, EVERY_REQUEST);
        kv.put(put("/a/\u001b[2J\n{}", "secret"));
        kv.range(list("/a"));
        assertThat(lines().stream().map(line -> line.replaceAll("(illis|Bytes)=\\d+", "$1=N")))
                .containsExactly(
                        "slow request method=Put code=OK millis=N receiveMillis=N queueMillis=N commitMillis=N"
                                + " applyMillis=N respondMillis=N receivedBytes=N sentBytes=N suppressed=0"
                                + " address=127.0.0.1 user=(anonymous) range=/a/\\x1b[2J\\x0a{}",
                        "slow request method=Range code=OK millis=N receiveMillis=N readIndexMillis=N queueMillis=N"
                                + " readMillis=N receivedBytes=N sentBytes=N suppressed=0"
                                + " address=127.0.0.1 user=(anonymous) range=[/a/, /a0)");

        for (int i = 0; i < 30; i++) {
            kv.range(list("/a"));
        }
        assertThat(lines()).hasSizeLessThan(32);
        assertThat(server.usage().slowRequests()).isEqualTo(32);
        assertThat(server.usage().counters().rates().total()).isEqualTo(Traffic.NONE);
    }

    @Test
    void reportsSqlOverJdbcAndHttpWithoutLiterals() throws Exception {
        String slow = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 100000)"
                + " SELECT max(i), 'secret' FROM n";
        try (Connection connection =
                        DriverManager.getConnection("jdbc:quorlite://127.0.0.1:" + server.port() + "/app?create=true");
                Statement statement = connection.createStatement()) {
            server.usage().configure(true, EVERY_REQUEST);
            statement.execute(slow);
            assertThatThrownBy(() -> statement.execute("SELECT 'it's a secret'"))
                    .isInstanceOf(SQLException.class);
        }
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.port() + "/sql/app/v2/pipeline"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"requests\":[{\"type\":\"execute\",\"stmt\":{\"sql\":\"SELECT 'secret' AS http\"}}]}"))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("secret");

        assertThat(String.join("\n", lines()))
                .doesNotContain("secret")
                .contains("database=app statement=SELECT ...", "statement=SELECT ? AS http");
        assertThat(server.usage().statements().list())
                .extracting(SlowStatements.Execution::statement)
                .contains(
                        "WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + ? FROM n LIMIT ?) SELECT max(i), ? FROM n")
                .noneMatch(text -> text.contains("secret"));
        assertThat(totals(UsageCounters.Rates::databases, Traffic::requests)).containsOnlyKeys("app");
    }
}
