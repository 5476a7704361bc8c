package io.quorlite.agent.observe.inspection;

import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.node.internal.admin.api.SettingList;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.SettingText;
import io.quorlite.node.internal.host.config.Version;
import io.quorlite.node.internal.host.sysinfo.HostChecks;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.http.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the files of a support bundle from a node's admin API and from its data directory. */
public final class BundleCollector {
    private static final int LOG_BYTES_MAX = 4 << 20;
    private static final int JOURNAL_LINES = 20_000;
    private static final String CERTIFICATES = "certificates.json";

    /** Maps the name of a file in the support bundle to the admin API path that provides its content. */
    private static final Map<String, String> API_PATHS = new LinkedHashMap<>();

    static {
        API_PATHS.put("status.json", "/v1/status");
        API_PATHS.put("node.json", "/v1/node");
        API_PATHS.put("settings.json", "/v1/config");
        API_PATHS.put(CERTIFICATES, "/v1/certs");
        API_PATHS.put("activity.json", "/v1/activity?after=0");
        API_PATHS.put("metrics.txt", "/metrics");
        API_PATHS.put("threads.txt", "/v1/threads");
    }

    private BundleCollector() {}

    /**
     * Collects as much as is available. The node need not be running if its data directory is given.
     *
     * @param folder the node's data directory, or null for a remote node
     * @param timeout the limit of each admin API request
     */
    public static SupportBundle collect(Supplier<AdminClient> client, @Nullable DataFolder folder, Duration timeout)
            throws InterruptedException {
        SupportBundle bundle = new SupportBundle();
        bundle.add("versions.txt", BundleCollector::versions);
        try {
            AdminClient node = client.get();
            node.call("GET", "/v1/node", null, timeout);
            addApiResponses(bundle, node, timeout, folder != null && !Files.isDirectory(folder.pki()));
        } catch (AgentException e) {
            if (folder == null) {
                throw e; // for a remote node, the admin API is the only source of information
            }
            API_PATHS.keySet().forEach(file -> bundle.addMissing(file, e));
            bundle.add("settings-of-next-start.json", () -> settings(folder));
        }
        if (folder != null) {
            directory(bundle, folder);
        }
        return bundle;
    }

    private static String versions() {
        StringBuilder text = new StringBuilder("node-agent " + Version.current() + "\n");
        for (String property : List.of("java.vm.name", "java.vm.version", "os.name", "os.version", "os.arch")) {
            text.append(property + " " + System.getProperty(property) + "\n");
        }
        return text.append("processors " + Runtime.getRuntime().availableProcessors() + "\n")
                .toString();
    }

    /**
     * Adds the node's admin API responses to the support bundle.
     *
     * @param plain whether the node runs without TLS and so has no certificates
     */
    private static void addApiResponses(SupportBundle bundle, AdminClient node, Duration timeout, boolean plain)
            throws InterruptedException {
        for (Map.Entry<String, String> fileAndPath : API_PATHS.entrySet()) {
            if (!plain || !fileAndPath.getKey().equals(CERTIFICATES)) {
                bundle.add(fileAndPath.getKey(), () -> node.call("GET", fileAndPath.getValue(), null, timeout));
            }
        }
    }

    private static void directory(SupportBundle bundle, DataFolder folder) throws InterruptedException {
        DirectoryFacts facts = new DirectoryFacts(folder);
        bundle.add("host.json", () -> Json.write(new HostChecks(folder.root(), List.of(), true).run()));
        bundle.add("files.txt", facts::files);
        if (Files.isDirectory(folder.pki())) {
            bundle.add("certificates.txt", facts::certificates);
        }
        for (Path log :
                List.of(folder.log(), folder.log().resolveSibling(folder.log().getFileName() + ".1"))) {
            if (Files.exists(log)) {
                bundle.add(String.valueOf(log.getFileName()), () -> DirectoryFacts.tail(log, LOG_BYTES_MAX));
            }
        }
        bundle.add("service.log", () -> {
            Optional<InstalledService> service = InstalledService.of(folder);
            return service.isPresent()
                    ? service.get().journal(JOURNAL_LINES)
                    : "No service is installed for this directory.\n";
        });
    }

    private static String settings(DataFolder folder) {
        Configuration configuration = Configuration.load(Map.of(), System.getenv(), folder.config());
        return Json.write(Stream.of(SettingKey.values())
                .map(key -> SettingList.Entry.of(key, SettingText.shown(key, configuration.get(key))))
                .toList());
    }
}
