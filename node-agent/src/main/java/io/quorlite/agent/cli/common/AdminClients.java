package io.quorlite.agent.cli.common;

import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.replication.PeerAddress;
import java.util.function.Function;

/** Creates admin API clients for the node that a CLI command selects with {@code --endpoint} or {@code --data-dir}. */
public final class AdminClients {
    private AdminClients() {}

    public static AdminClient open(AgentCommand command) {
        GlobalOptions global = command.global;
        if (global.endpoint == null) {
            return local(command);
        }
        Endpoint endpoint = Endpoint.parse(global.endpoint);
        if (endpoint instanceof Endpoint.Local) {
            return new AdminClient(endpoint, null);
        }
        return new AdminClient(endpoint, ClientCertificate.context(global, command.folder()));
    }

    public static AdminClient local(AgentCommand command) {
        DataFolder folder = command.folder();
        folder.requireAccess();
        return AdminClient.local(folder);
    }

    /**
     * Returns clients of other members' admin ports, which authenticate with the certificate of the node in
     * {@code folder}.
     */
    public static Function<PeerAddress, AdminClient> asNode(DataFolder folder) {
        return address -> new AdminClient(new Endpoint.Remote(address), ClientCertificate.node(folder));
    }
}
