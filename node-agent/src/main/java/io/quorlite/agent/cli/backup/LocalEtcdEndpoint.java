package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.data.migration.ClientCredentials;
import io.quorlite.agent.data.migration.EtcdConnection;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Connects to the local node's etcd API without certificates, through its Unix socket or plaintext port. */
final class LocalEtcdEndpoint {
    private static final ClientCredentials NO_FILES = new ClientCredentials("--", null, null, null);
    private static final Duration CALL = Duration.ofSeconds(10);

    private LocalEtcdEndpoint() {}

    static EtcdConnection open(String address) {
        return EtcdConnection.open(address, NO_FILES).named("this cluster");
    }

    static String address(AgentCommand command) {
        AdminClient node = AdminClients.open(command);
        if (!(node.endpoint() instanceof Endpoint.Local local)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NOT_LOCAL",
                    "import and export must run on a node of the cluster, but " + node.endpoint()
                            + " is a remote endpoint.",
                    "Run the command on that host, without --endpoint.");
        }
        NodeStatus status = node.nodeStatus(CALL);
        Path socket = local.socket().resolveSibling("etcd.sock");
        return Files.exists(socket)
                ? "unix://" + socket.toAbsolutePath()
                : status.addresses().client().get(0);
    }
}
