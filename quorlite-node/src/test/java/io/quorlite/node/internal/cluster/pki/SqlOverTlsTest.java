package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.common.internal.Pem;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.Accounts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.ServerHostSettings;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.auth.TokenSettings;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.tls.CertificateCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests JDBC access through a node's client port with mutual TLS and authentication. */
@Timeout(120)
@RealTime
@SafetyVerdict
@JdkSensitive
class SqlOverTlsTest {
    @TempDir
    Path folder;

    private final TestPki pki = new TestPki();
    private volatile boolean revoked;
    private MemberStore store;
    private RunningServer server;

    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        store.checkLinearizable().get(60, TimeUnit.SECONDS);
        server = listen("127.0.0.1");
        Files.writeString(folder.resolve("ca.crt"), Pem.of(List.of(pki.ca.certificate())));
    }

    private RunningServer listen(String host) throws Exception {
        CertificateCheck check = ClientCheck.etcd(() -> TestPki.CLUSTER, new DenyList(), InstantSource.system());
        return RunningServer.start(
                store.direct(),
                EtcdServerConfig.builder()
                        .listen(host, 0)
                        .security(new EtcdServerConfig.Security(
                                pki.identity(pki.node(1)).tls(),
                                (certificate, member) -> revoked ? "revoked" : check.refusal(certificate, member)))
                        .build(),
                ServerHostSettings.DEFAULT.withAccess(
                        new AccessConfig(TokenSettings.SIMPLE, 4, EtcdCaller::of, false)));
    }

    @AfterEach
    void stop() {
        server.stop();
        store.close();
    }

    private String url(String options) {
        return "jdbc:quorlite://127.0.0.1:" + server.port() + "/app?create=true&cacert=" + folder.resolve("ca.crt")
                + options;
    }

    private String as(Credentials client) throws Exception {
        Path certificate = Files.writeString(folder.resolve("own.crt"), Pem.of(client.chain()));
        Path key = Files.writeString(folder.resolve("own.key"), Pem.of(client.key()));
        return url("&cert=" + certificate + "&key=" + key);
    }

    private Credentials named(String user) throws Exception {
        return pki.issue(LeafIdentity.client(TestPki.CLUSTER, user), Duration.ofDays(1), Instant.now());
    }

    private static int one(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT 1")) {
            row.next();
            return row.getInt(1);
        }
    }

    private static SQLException refused(String url) {
        return catchThrowableOfType(
                SQLException.class, () -> DriverManager.getConnection(url).close());
    }

    @Test
    void requiresClientCertificateOfCluster() throws Exception {
        try (Connection connection = DriverManager.getConnection(as(pki.client()))) {
            assertThat(one(connection)).isEqualTo(1);
        }
        assertThat(store.databases().names()).containsExactly("app");
        for (String bad : List.of(url(""), as(new TestPki().client()))) {
            SQLException failure = refused(bad);
            assertThat(failure.getSQLState()).isEqualTo("08001");
            assertThat(failure.getMessage())
                    .contains("check cacert, and that cert and key were issued by this cluster's CA");
        }
        SQLException plain = refused("jdbc:quorlite://127.0.0.1:" + server.port() + "/app");
        assertThat(plain.getMessage()).contains("if the server uses TLS, set the options cacert, cert and key");
    }

    @Test
    @Full
    void acceptsKeyInOpenSslFormatAndTransfersLargeValues() throws Exception {
        Credentials client = pki.client();
        String url = as(client);
        byte[] key = PrivateKeyInfo.getInstance(client.key().getEncoded())
                .getPrivateKey()
                .getOctets();
        Files.writeString(
                folder.resolve("own.key"),
                "-----BEGIN EC PRIVATE KEY-----\n%s\n-----END EC PRIVATE KEY-----\n"
                        .formatted(Base64.getMimeEncoder().encodeToString(key)));
        byte[] photo = new byte[5_000_000];
        new Random(1).nextBytes(photo);

        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement statement = connection.prepareStatement("SELECT ?")) {
            statement.setBytes(1, photo);
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                assertThat(Arrays.mismatch(row.getBytes(1), photo)).isEqualTo(-1);
            }
        }
    }

    @Test
    void rejectsServerCertificateOfAnotherCaOrHost() throws Exception {
        RunningServer misnamed = listen("127.0.0.7");
        String url = as(pki.client());
        try {
            assertThat(refused(url.replace("127.0.0.1:" + server.port(), "127.0.0.7:" + misnamed.port()))
                            .getMessage())
                    .contains("No subject alternative names matching IP address 127.0.0.7");
        } finally {
            misnamed.stop();
        }
        Files.writeString(folder.resolve("ca.crt"), Pem.of(List.of(new TestPki().ca.certificate())));
        assertThat(refused(url).getMessage()).contains("check cacert");
    }

    @Test
    @Full
    void revocationClosesConnectionDuringAStatement() throws Exception {
        try (Connection connection = DriverManager.getConnection(as(pki.client()));
                Statement statement = connection.createStatement()) {
            revoked = true;
            SQLException lost = catchThrowableOfType(
                    SQLException.class,
                    () -> statement.executeQuery(
                            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"));

            assertThat(lost.getSQLState()).isEqualTo("57P02");
            assertThat(connection.isClosed()).isTrue();
        }
    }

    @Test
    void onlyRootRoleMayUseDatabasesIfAuthIsEnabled() throws Exception {
        try (Connection before = DriverManager.getConnection(as(pki.client()))) {
            Accounts accounts = store.client(Caller.HOST).accounts();
            for (AuthChange change : List.of(
                    AuthChange.addUser("root", null),
                    AuthChange.grantRole("root", "root"),
                    AuthChange.addUser("reader", null),
                    AuthChange.enable())) {
                accounts.change(change).get(60, TimeUnit.SECONDS);
            }
            SQLException ended = catchThrowableOfType(SQLException.class, () -> one(before));
            assertThat(ended.getMessage()).contains("user name is empty");
        }
        try (Connection connection = DriverManager.getConnection(as(named("root")))) {
            assertThat(one(connection)).isEqualTo(1);
        }
        SQLException reader = refused(as(named("reader")));
        assertThat(reader.getSQLState()).isEqualTo("42501");
        assertThat(reader.getMessage()).contains("only users with the root role");
        SQLException nobody = refused(as(pki.client()));
        assertThat(nobody.getSQLState()).isEqualTo("28000");
        assertThat(nobody.getMessage()).contains("set the options user and password");
        SQLException wrong = refused(as(pki.client()) + "&user=root&password=guess");
        assertThat(wrong.getSQLState()).isEqualTo("28000");
    }
}
