package io.quorlite.agent.node;

import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.agent.observe.logging.AgentLogging;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.runtime.Hosting;
import io.quorlite.node.internal.runtime.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;

/**
 * The agent's process as the host of a node.
 *
 * @param remembersMemory whether later starts reuse this process's heap size and memory profile
 */
record AgentHosting(NodeSettings settings, boolean remembersMemory) implements Hosting {
    /** A node of {@code start} logs to its directory or belongs to a service. A container's node does neither. */
    @Override
    public boolean isManagedByStart() throws IOException {
        DataFolder folder = new DataFolder(settings.dataDirectory());
        return NodeLauncher.of(folder) == NodeLauncher.AGENT
                && (AgentLogging.writesTo(folder.log())
                        || InstalledService.of(folder).isPresent());
    }

    @Override
    public void opened(MemberStore store) throws IOException {
        DataFolder folder = new DataFolder(settings.dataDirectory());
        AgentLogging.setOrigin(settings.name(), NodeRecord.hex(store.status().clusterId()));
        Files.deleteIfExists(folder.pid());
        Files.writeString(
                Files.createFile(folder.pid(), FileModes.of(DurableFile.READABLE)),
                ProcessHandle.current().pid() + "\n");
        if (remembersMemory) {
            MemoryVariables.remember(folder, System.getenv());
        }
    }

    @Override
    public void logSettingsChanged(Configuration configuration) {
        AgentLogging.setLevel(configuration);
        AgentLogging.setFormat(configuration);
    }

    /** Exits gracefully after a short delay, so that the admin API can first send its response. */
    @Override
    public void stop() {
        DaemonThreads.start("exit", () -> {
            try {
                TimeUnit.MILLISECONDS.sleep(50);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            System.exit(0);
        });
    }
}
