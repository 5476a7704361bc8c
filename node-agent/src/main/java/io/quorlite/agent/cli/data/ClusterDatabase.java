package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ClientCertificate;
import io.quorlite.agent.sql.shell.Database;
import io.quorlite.agent.sql.shell.SqlErrors;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.admin.routes.DatabaseRoutes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.remote.internal.RemoteDatabase;
import io.quorlite.remote.internal.RemoteProvider;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A JDBC connection of the {@code sql} command to one of the cluster's SQL databases. It uses the Unix socket or the
 * client port of the selected node.
 */
public final class ClusterDatabase implements Database {
    private static final Map<String, String> SHELL_OPTIONS = Map.of("date_class", "shell");

    /**
     * The default timeout for connecting to the node and for admin API calls. The JDBC driver's default of 5 seconds is
     * too short: the {@code sql} command runs at a low CPU priority, so on a busy host merely loading the driver's
     * classes can take longer.
     */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    /** The largest {@code connectTimeout} that the JDBC driver accepts, in seconds. */
    private static final long CONNECT_SECONDS_MAX = 600;

    /**
     * The size in bytes of the largest CSV file that the SQL shell's {@code .import} loads in one transaction. A file
     * of this size is certain to fit into one replicated transaction.
     */
    private static final long TRANSACTION_BYTES_MAX = 16 << 10;

    /** A factory of connections to an existing database. */
    interface Reconnector {
        java.sql.Connection connect() throws SQLException;
    }

    private final Reconnector reconnector;
    private volatile java.sql.Connection connection;

    ClusterDatabase(java.sql.Connection connection, Reconnector reconnector) {
        this.connection = connection;
        this.reconnector = reconnector;
    }

    @Override
    public java.sql.Connection connection() {
        return connection;
    }

    @Override
    public void reconnect() throws SQLException {
        java.sql.Connection lost = connection;
        connection = reconnector.connect();
        lost.close();
    }

    /**
     * Connects to a database.
     *
     * @param create whether to create the database if it does not exist
     */
    static ClusterDatabase open(AgentCommand command, String name, boolean create) {
        try {
            return new ClusterDatabase(
                    source(command, name, create).getConnection(),
                    () -> source(command, name, false).getConnection());
        } catch (SQLException e) {
            AgentException error = SqlErrors.of(e);
            if (create || !"3D000".equals(e.getSQLState())) {
                // SQLSTATE 3D000 means "no such database", or an invalid name if create is set
                throw error;
            }
            List<String> names = names(command);
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_DATABASE",
                    "Database " + name + " does not exist.",
                    Advice.of(
                            (names.isEmpty() ? "" : "Existing databases: " + String.join(", ", names) + "\n")
                                    + "To create it: ",
                            Step.of("sql", "--create " + SqlCommand.openArguments(command, name)),
                            name.equals("token")
                                    ? Advice.of("\nTo manage tokens: ", Step.of("sql token", "--help"))
                                    : ""));
        }
    }

    public static QuorliteDataSource source(AgentCommand command, String name, boolean create) {
        AdminClient node = AdminClients.open(command);
        long connectSeconds = Math.max(
                1, Math.min(CONNECT_SECONDS_MAX, command.timeout(CALL_TIMEOUT).toSeconds()));
        Map<String, String> options =
                Map.of("create", String.valueOf(create), "connectTimeout", String.valueOf(connectSeconds));
        try {
            if (node.endpoint() instanceof Endpoint.Local local) {
                Path socket = local.socket().resolveSibling("etcd.sock");
                if (Files.exists(socket)) {
                    return new QuorliteDataSource(
                            RemoteDatabase.ofThisHost(UnixDomainSocketAddress.of(socket), name, options),
                            SHELL_OPTIONS);
                }
            }
            return new QuorliteDataSource(overTcp(command, node, name, options), SHELL_OPTIONS);
        } catch (SessionException e) {
            throw new AgentException(ErrorKind.UNREACHABLE, "UNREACHABLE", e.getMessage(), "");
        }
    }

    private static SessionSource overTcp(
            AgentCommand command, AdminClient node, String name, Map<String, String> common) throws SessionException {
        List<String> addresses =
                node.nodeStatus(command.timeout(CALL_TIMEOUT)).addresses().client();
        Map<String, String> options = new HashMap<>(common);
        if (addresses.get(0).startsWith("https://")) {
            ClientCertificate.Files files = ClientCertificate.files(command.global, command.folder());
            options.put("cacert", files.authority().toString());
            options.put("cert", files.certificate().toString());
            options.put("key", files.key().toString());
        }
        List<String> hosts = addresses.stream()
                .map(address -> address.replaceFirst("^https?://", "").replaceFirst("/$", ""))
                .toList();
        return Objects.requireNonNull(
                new RemoteProvider().find(new DatabaseUrl(false, hosts, name, options)),
                "RemoteProvider must accept every remote database URL");
    }

    public static List<String> names(AgentCommand command) {
        return AdminClients.open(command)
                .get(DatabaseRoutes.PATH, DatabaseRoutes.Names.class, command.timeout(CALL_TIMEOUT))
                .databases();
    }

    /**
     * Runs the task in the open transaction. If none is open, uses a new read-only transaction, in which results have
     * no size limit.
     */
    @Override
    public void readConsistently(Reading task) throws SQLException {
        if (connection.unwrap(Session.class).inTransaction()) {
            task.run();
            return;
        }
        connection.setReadOnly(true);
        connection.setAutoCommit(false);
        try {
            task.run();
        } finally {
            if (!connection.isClosed()) {
                connection.rollback();
                connection.setAutoCommit(true);
                connection.setReadOnly(false);
            }
        }
    }

    @Override
    public long transactionBytesMax() {
        return TRANSACTION_BYTES_MAX;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
