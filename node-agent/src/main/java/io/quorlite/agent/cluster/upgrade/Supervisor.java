package io.quorlite.agent.cluster.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Detects the systemd service that supervises a node's process, including services that {@code node-agent} did not
 * install. Stateless.
 */
final class Supervisor {
    private Supervisor() {}

    /**
     * Returns the name of the systemd service that supervises the process, or empty if there is none.
     *
     * @param log the file to which a node logs if it was started as a background process. A process that writes to this
     *     file counts as unsupervised, even if a service such as cron started it
     */
    static Optional<String> of(long pid, Path log) throws IOException {
        Path process = Path.of("/proc", String.valueOf(pid));
        Path groups = process.resolve("cgroup");
        Path errors = process.resolve("fd/2");
        boolean inBackground = Files.exists(log) && Files.exists(errors) && Files.isSameFile(log, errors);
        return inBackground || !Files.exists(groups) ? Optional.empty() : service(Files.readAllLines(groups));
    }

    /**
     * Returns the service named in a process's cgroups; empty for a login session.
     *
     * @param groups lines such as {@code 0::/system.slice/node.service}
     */
    static Optional<String> service(List<String> groups) {
        return groups.stream()
                .filter(line -> line.startsWith("0::") || line.contains(":name=systemd:"))
                .map(line -> line.substring(line.lastIndexOf('/') + 1))
                .filter(unit -> unit.endsWith(".service"))
                .findFirst();
    }
}
