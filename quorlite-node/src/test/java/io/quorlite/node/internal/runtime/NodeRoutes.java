package io.quorlite.node.internal.runtime;

import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The routing table of a real node, for tests in other packages. */
public final class NodeRoutes {
    private NodeRoutes() {}

    /** Starts a node with TLS, which has all routes, stops it and returns its table. The handlers are then unusable. */
    public static Routes of(Path dataDirectory) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3);
        Map<SettingKey, String> options = Map.of(
                SettingKey.TLS_MODE, "auto",
                SettingKey.LISTEN_CLIENT, "127.0.0.1:" + ports.get(0),
                SettingKey.LISTEN_PEER, "127.0.0.1:" + ports.get(1),
                SettingKey.LISTEN_ADMIN, "127.0.0.1:" + ports.get(2));
        Configuration configuration = Configuration.load(options, Map.of(), dataDirectory.resolve(Configuration.FILE));
        NodeSettings settings = NodeSettings.of(configuration, dataDirectory, "", "test");
        try (Node node = Node.start(settings, configuration, () -> configuration, null, new NoHosting())) {
            return node.routes();
        }
    }
}
