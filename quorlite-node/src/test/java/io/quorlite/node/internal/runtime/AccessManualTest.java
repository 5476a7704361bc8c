package io.quorlite.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.server.internal.access.AccessTable;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.server.internal.access.ServerPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the access table with the tables of ports and operations in the manual. */
class AccessManualTest {
    private static final Path MANUAL = Path.of("../docs/operations/security.md");

    @Test
    void manualListsTheRolesAndServicesOfEveryPort() throws IOException {
        String rows = Stream.of(ServerPort.values())
                .map(port -> row(
                        endpoint(port),
                        list(Stream.of(CallerRole.values())
                                .filter(port::accepts)
                                .map(AccessManualTest::caller)),
                        list(groups().filter(port::serves).map(AccessManualTest::service))))
                .collect(Collectors.joining());

        assertThat(manual()).contains("| --- |\n" + rows + "\n");
    }

    @Test
    void manualListsTheRolesAndUserOfEveryGroup() throws IOException {
        String rows = groups().map(group -> row(
                        operations(group),
                        group.admits(CallerRole.ANONYMOUS)
                                ? "anyone"
                                : list(Stream.of(CallerRole.values())
                                        .filter(role -> role != CallerRole.UNRESTRICTED && group.admits(role))
                                        .map(AccessManualTest::caller)),
                        user(group)))
                .collect(Collectors.joining());

        assertThat(manual()).contains("| --- |\n" + rows + "\n");
    }

    @Test
    void clientCertificateMayCallOnlyTheseOperatorMethods() {
        assertThat(Stream.of("Auth", "Cluster", "Maintenance")
                        .flatMap(service -> AccessTable.methodsOf("etcdserverpb." + service))
                        .filter(method -> AccessTable.groupOf(method).admits(CallerRole.CLIENT))
                        .map(method -> method.substring(method.indexOf('/') + 1)))
                .containsExactlyInAnyOrder(
                        "Authenticate", "AuthStatus", "MemberList", "Alarm", "Status", "Hash", "HashKV");
        assertThat(AccessTable.groupOf(AccessTable.CHANGE_ALARM)).isEqualTo(OperationGroup.ADMINISTER);
    }

    @Test
    void operationThatIsMissingFromTheTableIsDeniedToEveryRole() {
        OperationGroup route =
                new Routes().add("GET", "/v1/new", request -> "").all().get(0).group();

        for (OperationGroup group : List.of(route, AccessTable.groupOf("etcdserverpb.KV/New"))) {
            assertThat(CallerRole.values()).noneMatch(role -> group.admits(role, false) || group.admits(role, true));
        }
    }

    /** Returns the page with each link replaced by its text. The site's build checks the links' targets. */
    private static String manual() throws IOException {
        return Files.readString(MANUAL).replaceAll("\\[([^\\]]*)\\]\\([^)]*\\)", "$1");
    }

    private static Stream<OperationGroup> groups() {
        return Stream.of(OperationGroup.values()).filter(group -> group != OperationGroup.DENIED);
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String list(Stream<String> items) {
        return items.distinct().collect(Collectors.joining(", "));
    }

    private static String endpoint(ServerPort port) {
        return switch (port) {
            case CLIENT -> "2379";
            case PEER -> "2380, TLS 1.3 only";
            case ADMIN -> "2382";
            case METRICS -> "`listen.metrics`, if set";
            case SQL -> "`listen.sql`, if set";
            case ADMIN_SOCKET -> "`run/admin.sock`";
            case ETCD_SOCKET -> "`run/etcd.sock`";
        };
    }

    private static String caller(CallerRole role) {
        return switch (role) {
            case ANONYMOUS -> "no certificate";
            case SQL_TOKEN -> "SQL token";
            case METRICS, CLIENT, NODE, ADMIN -> "`" + role.name().toLowerCase(Locale.ROOT) + "`";
            case UNRESTRICTED -> "anyone, over plain HTTP";
            case LOCAL -> "socket";
        };
    }

    private static String service(OperationGroup group) {
        return switch (group) {
            case HEALTH -> "health checks";
            case METRICS -> "metrics";
            case LOGIN, KEYS, WATCH, STATUS, HISTORY, READ_ACCOUNT, LIST_ACCOUNTS, ADMINISTER -> "etcd API";
            case SQL_SESSIONS -> "JDBC";
            case SQL_OVER_HTTP -> "SQL over HTTP";
            case JOIN -> "joining";
            case OPERATE, EXPORT_CA -> "admin API";
            case REPLICATION -> "replication";
            case DENIED -> throw new AssertionError();
        };
    }

    private static String operations(OperationGroup group) {
        return switch (group) {
            case HEALTH -> "Reading `/livez`, `/readyz`, `/health` and `/version`";
            case METRICS -> "Reading `/metrics`";
            case LOGIN -> "Logging in, `auth status`, gRPC's health checks and reflection";
            case KEYS -> "Keys, leases, locks and elections";
            case WATCH -> "Watches";
            case STATUS -> "Granting a lease, `member list`, `alarm list`, `endpoint status`";
            case HISTORY -> "Compacting and hashing";
            case SQL_SESSIONS -> "JDBC";
            case SQL_OVER_HTTP -> "SQL over HTTP";
            case READ_ACCOUNT -> "`user get`, `role get`";
            case LIST_ACCOUNTS -> "`user list`, `role list`";
            case ADMINISTER ->
                "Changing members, the leader, users, roles, authentication or alarms; snapshots, defragmenting, downgrading";
            case JOIN -> "Joining with a join token";
            case OPERATE -> "The admin API and `/ui`";
            case EXPORT_CA -> "Exporting the CA";
            case REPLICATION -> "Replication";
            case DENIED -> throw new AssertionError();
        };
    }

    private static String user(OperationGroup group) {
        return switch (group.userRule()) {
            case NONE -> "none";
            case ANY_USER -> "any user";
            case ANY_DATABASE -> "a user with a permission on the database";
            case BY_REQUEST ->
                switch (group) {
                    case SQL_OVER_HTTP -> "a user with a permission on the database, or an SQL token";
                    case READ_ACCOUNT -> "that user, a user with that role, or the role `root`";
                    default -> "a user with a permission on the keys";
                };
            case ROOT -> "a user with the role `root`";
        };
    }
}
