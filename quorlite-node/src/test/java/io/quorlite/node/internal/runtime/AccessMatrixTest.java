package io.quorlite.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.etcd.internal.auth.SqlTokenRecords;
import io.quorlite.internal.support.EventLoops;
import io.quorlite.jdbc.session.internal.SessionStream;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.SampleCalls.Call;
import io.quorlite.server.internal.access.AccessTable;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.server.internal.access.ServerPort;
import io.quorlite.server.internal.hrana.HranaService;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls every operation of the {@link AccessTable} as every kind of caller, on every port of a real node, with
 * authentication off and on. {@link AccessManualTest} compares the table itself with the manual.
 */
@Full
@Timeout(600)
class AccessMatrixTest {
    /** Matches the responses to a call that was denied, or that the port does not serve. */
    private static final Pattern REJECTED = Pattern.compile(
            "^(PERMISSION_DENIED|UNAUTHENTICATED|UNIMPLEMENTED|401|403|405)|permission denied|user name is empty"
                    + "|invalid auth token|metrics-only certificate|UNAUTHORIZED|SQLITE_AUTH"
                    + "|^404 .*(page not found|there is no /)|\\(no response\\)");

    /** The etcd user of a caller. {@code APP} may use the keys of the samples and the database; a stranger may not. */
    private enum User {
        NONE,
        STRANGER,
        APP,
        ROOT
    }

    /** The token that a caller sends. */
    private enum Token {
        NONE,
        SQL,
        ROOT_LOGIN
    }

    /** @param name the name in the certificate */
    private record Visitor(@Nullable CertificateRole certificate, String name, Token token) {
        User user(ServerPort port) {
            if (token == Token.ROOT_LOGIN || port == ServerPort.ETCD_SOCKET) {
                return User.ROOT;
            }
            if (certificate == CertificateRole.CLIENT) {
                return User.valueOf(name.toUpperCase(Locale.ROOT));
            }
            return certificate == CertificateRole.ADMIN || certificate == CertificateRole.NODE ? User.ROOT : User.NONE;
        }
    }

    private static final long OTHER_MEMBER = 2;
    private static final List<Visitor> VISITORS = List.of(
            new Visitor(null, "", Token.NONE),
            new Visitor(null, "", Token.SQL),
            new Visitor(null, "", Token.ROOT_LOGIN),
            new Visitor(CertificateRole.METRICS, "root", Token.NONE),
            new Visitor(CertificateRole.METRICS, "root", Token.SQL),
            new Visitor(CertificateRole.METRICS, "root", Token.ROOT_LOGIN),
            new Visitor(CertificateRole.CLIENT, "stranger", Token.NONE),
            new Visitor(CertificateRole.CLIENT, "stranger", Token.SQL),
            new Visitor(CertificateRole.CLIENT, "stranger", Token.ROOT_LOGIN),
            new Visitor(CertificateRole.CLIENT, "app", Token.NONE),
            new Visitor(CertificateRole.CLIENT, "root", Token.NONE),
            new Visitor(CertificateRole.ADMIN, "operator", Token.NONE),
            new Visitor(CertificateRole.NODE, "n2", Token.NONE));

    @TempDir
    Path folder;

    private final TestPki pki = new TestPki();
    private final EventLoopGroup epoll = EventLoops.start(1, "test-sockets");
    private final Map<ServerPort, SocketAddress> ports = new EnumMap<>(ServerPort.class);
    private final List<Call> calls = new ArrayList<>();
    private final List<String> mismatches = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set by start
    private Node node;

    @SuppressWarnings("NullAway.Init")
    private MemberStore store;

    private boolean secured;
    private boolean enabled;
    private String sqlToken = "";

    @AfterEach
    void stop() {
        var unused = epoll.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        if (node != null) {
            node.close();
        }
    }

    @Test
    void everyPortOfASecuredNodeFollowsTheTable() throws Exception {
        start(true);

        Set<String> served = new TreeSet<>(SampleCalls.PROTO_METHODS.keySet());
        served.addAll(List.of(AccessTable.CHANGE_ALARM, SessionStream.METHOD));
        HranaService.operations().forEach(served::add);
        node.routes().all().forEach(route -> served.add(route.method() + " " + String.join("/", route.pattern())));
        assertThat(operations()).as("the table").containsExactlyInAnyOrderElementsOf(served);
        assertThat(ports).containsOnlyKeys(ServerPort.values());
        visitAll();
    }

    /** Without the cluster's CA, connections have no role. */
    @Test
    void plainTextPortFollowsEtcdsRules() throws Exception {
        start(false);

        visitAll();
    }

    /** Returns the table's operations, except those of the port on which embedded replicas find each other. */
    private static List<String> operations() {
        return AccessTable.operations().stream()
                .filter(operation -> !operation.contains(" /quorlite/"))
                .sorted()
                .toList();
    }

    private void start(boolean tls) throws Exception {
        secured = tls;
        List<Integer> free = FreePorts.draw(ServerPort.values().length);
        DataFolder data = new DataFolder(folder);
        Map<SettingKey, String> options = new EnumMap<>(Map.of(SettingKey.TLS_MODE, tls ? "auto" : "none"));
        Map.of(
                        ServerPort.CLIENT, SettingKey.LISTEN_CLIENT,
                        ServerPort.PEER, SettingKey.LISTEN_PEER,
                        ServerPort.ADMIN, SettingKey.LISTEN_ADMIN,
                        ServerPort.METRICS, SettingKey.LISTEN_METRICS,
                        ServerPort.SQL, SettingKey.LISTEN_SQL)
                .forEach((port, key) -> {
                    if (tls || port == ServerPort.CLIENT) {
                        int number = free.get(port.ordinal());
                        options.put(key, "127.0.0.1:" + number);
                        ports.put(port, new InetSocketAddress("127.0.0.1", number));
                    }
                });
        if (tls) {
            ProvidedCa.store(data, Pem.of(List.of(pki.ca.certificate())), pki.caKeyPem());
            ports.put(ServerPort.ADMIN_SOCKET, UnixDomainSocketAddress.of(data.adminSocket()));
            ports.put(ServerPort.ETCD_SOCKET, UnixDomainSocketAddress.of(data.etcdSocket()));
        }
        Configuration configuration = Configuration.load(options, Map.of(), folder.resolve(Configuration.FILE));
        node = Node.start(
                NodeSettings.of(configuration, folder, "", "test"),
                configuration,
                () -> configuration,
                null,
                new NoHosting());
        store = node.store();
        store.databases().create("app").join();
        sqlToken = new SqlTokenRecords(store.system(), InstantSource.system())
                .create("app", true, null, "")
                .join()
                .secret();
        change(
                AuthChange.addUser("root", null),
                AuthChange.grantRole("root", "root"),
                AuthChange.addUser("stranger", null),
                AuthChange.addUser("app", null),
                AuthChange.addRole("app"),
                AuthChange.grantRole("app", "app"),
                AuthChange.grantPermission(
                        "app", new Permission(Permission.Access.READWRITE, Bytes.utf8("k"), Bytes.utf8("l"))),
                AuthChange.grantPermission(
                        "app",
                        new Permission(Permission.Access.READWRITE, Bytes.utf8("/quorlite/sql/app"), Bytes.EMPTY)));
        attachKey("ke/1", 1); // the leader of the samples' election
        attachKey("k2", 2);
        for (String operation : operations()) {
            calls.addAll(SampleCalls.of(operation));
        }
    }

    private void attachKey(String key, long lease) {
        store.client(Caller.HOST).grantLease(lease, 9_000).join();
        store.put(Op.Put.of(Bytes.utf8(key), Bytes.EMPTY, lease)).join();
    }

    private void change(AuthChange... changes) {
        for (AuthChange change : changes) {
            store.client(Caller.HOST).accounts().change(change).join();
        }
    }

    private void visitAll() throws Exception {
        for (boolean on : List.of(false, true)) {
            enabled = on;
            change(on ? AuthChange.enable() : AuthChange.disable());
            for (ServerPort port : ports.keySet()) {
                for (Visitor visitor : VISITORS) {
                    if (visitor.certificate == null || hasTls(port)) {
                        visit(port, visitor);
                    }
                }
            }
        }
        assertThat(mismatches).isEmpty();
    }

    private boolean hasTls(ServerPort port) {
        return secured && port != ServerPort.METRICS && !port.accepts(CallerRole.LOCAL);
    }

    private PortClient connect(ServerPort port, Visitor visitor) throws Exception {
        KeyManager identity = null;
        if (visitor.certificate != null) {
            long member = visitor.certificate == CertificateRole.NODE ? OTHER_MEMBER : 0;
            Credentials issued = pki.issue(
                    new LeafIdentity(store.status().clusterId(), visitor.certificate, member, visitor.name),
                    Duration.ofDays(1),
                    Instant.now());
            identity = TlsContexts.presenting(issued.key(), issued.chain());
        }
        TrustManager trust = hasTls(port) ? TlsContexts.trusting(List.of(pki.ca.certificate())) : null;
        String token = switch (visitor.token) {
            case NONE -> "";
            case SQL -> sqlToken;
            case ROOT_LOGIN ->
                enabled
                        ? store.logins()
                                .begin(
                                        "root",
                                        store.logins()
                                                .credentials("root")
                                                .join()
                                                .revision())
                                .join()
                        : "stale.1";
        };
        return new PortClient(Objects.requireNonNull(ports.get(port)), trust, identity, token, epoll);
    }

    private void visit(ServerPort port, Visitor visitor) throws Exception {
        String who = visitor + " on " + port + ", authentication " + (enabled ? "on" : "off") + ": ";
        PortClient client = connect(port, visitor);
        try {
            if (port == ServerPort.PEER
                    && client.peerHandshake(
                                    store.status().clusterId(),
                                    OTHER_MEMBER,
                                    store.recentReplication().memberId())
                            != port.allows(roleOf(visitor, port), OperationGroup.REPLICATION)) {
                mismatches.add(who + "the peer handshake");
            }
            // A port that rejects the TLS handshake or the protocol does so before it knows the operation.
            boolean speaksHttp = !client.http("GET", "/version", "").equals(PortClient.NO_RESPONSE);
            boolean speaksGrpc =
                    !client.grpc("grpc.health.v1.Health/Check", new byte[0]).equals(PortClient.NO_RESPONSE);
            for (Call call : calls) {
                String response = (call.encoding() == SampleCalls.Encoding.GRPC ? speaksGrpc : speaksHttp)
                        ? call.sender().send(client)
                        : PortClient.NO_RESPONSE;
                boolean allowed = !REJECTED.matcher(response).find();
                if (allowed != isAllowed(AccessTable.groupOf(call.operation()), visitor, port)) {
                    mismatches.add(
                            who + call.name() + (allowed ? " was allowed: " : " was rejected: ") + response.strip());
                }
                if (allowed && call.operation().endsWith("/LeaseRevoke")) {
                    attachKey("k2", 2);
                }
                if (allowed && store.logins().areNeeded() != enabled) { // the call has switched authentication
                    change(enabled ? AuthChange.enable() : AuthChange.disable());
                    client.close();
                    client = connect(port, visitor);
                }
            }
        } finally {
            client.close();
        }
    }

    private CallerRole roleOf(Visitor visitor, ServerPort port) {
        if (!hasTls(port)) {
            return port.accepts(CallerRole.LOCAL) ? CallerRole.LOCAL : CallerRole.UNRESTRICTED;
        }
        if (port == ServerPort.SQL) { // requests no certificate
            return visitor.token == Token.SQL ? CallerRole.SQL_TOKEN : CallerRole.ANONYMOUS;
        }
        return visitor.certificate != null && port.accepts(visitor.certificate.callerRole())
                ? visitor.certificate.callerRole()
                : CallerRole.ANONYMOUS;
    }

    private boolean isAllowed(OperationGroup group, Visitor visitor, ServerPort port) {
        CallerRole role = roleOf(visitor, port);
        if ((secured && !port.accepts(role)) || !port.serves(group) || !group.admits(role, enabled)) {
            return false;
        }
        if (group == OperationGroup.SQL_OVER_HTTP && visitor.token != Token.NONE) {
            return visitor.token == Token.SQL || enabled; // a token must be valid, even if authentication is off
        }
        if (!enabled || group.userRule() == OperationGroup.UserRule.NONE) {
            return true;
        }
        User user = visitor.token == Token.SQL ? User.NONE : visitor.user(port); // gRPC accepts no SQL token
        return switch (group.userRule()) {
            case NONE, ANY_USER -> user != User.NONE;
            case ANY_DATABASE, BY_REQUEST -> user == User.APP || user == User.ROOT;
            case ROOT -> user == User.ROOT;
        };
    }
}
