package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A node without TLS in the test's JVM, for tests in other packages that run commands and inspect the store. */
public final class StoreNode implements AutoCloseable {
    private final Node node;

    private StoreNode(Node node) {
        this.node = node;
    }

    public static StoreNode start(Path dataDirectory, Map<SettingKey, String> overrides)
            throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3);
        Map<SettingKey, String> options = new HashMap<>(overrides);
        options.put(SettingKey.TLS_MODE, "none");
        options.put(SettingKey.LISTEN_CLIENT, "127.0.0.1:" + ports.get(0));
        options.put(SettingKey.LISTEN_PEER, "127.0.0.1:" + ports.get(1));
        options.put(SettingKey.LISTEN_ADMIN, "127.0.0.1:" + ports.get(2));
        Configuration configuration = Configuration.load(options, Map.of(), dataDirectory.resolve(Configuration.FILE));
        NodeSettings settings = NodeSettings.of(configuration, dataDirectory, "", "test");
        return new StoreNode(Node.start(settings, configuration, () -> configuration, null, new NoHosting()));
    }

    public MemberStore store() {
        return node.store();
    }

    @Override
    public void close() {
        node.close();
    }
}
