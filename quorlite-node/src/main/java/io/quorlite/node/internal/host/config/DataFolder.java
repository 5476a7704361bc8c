package io.quorlite.node.internal.host.config;

import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.StorePresence;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.support.Sha256;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The layout of the agent's files in a node's data directory, next to the datastore's files.
 *
 * <p>{@link DataFile} declares the files.
 */
public record DataFolder(Path root) {
    /** The longest Unix socket path on Linux. */
    private static final int SOCKET_PATH_BYTES_MAX = 107;

    /** The data directory that {@code node-agent run} uses if none is specified, relative to the working directory. */
    public static final Path RUN_DEFAULT = Path.of("data");

    public DataFolder {
        root = root.toAbsolutePath().normalize();
    }

    /**
     * Returns the default data directory: {@code NODE_AGENT_DATA_DIR} if it is set, otherwise
     * {@code /var/lib/node-agent} for root and {@code ~/.local/share/node-agent} for other users.
     */
    public static DataFolder byDefault(Map<String, String> environment) {
        String named = environment.get(SettingKey.DATA_DIR.variable());
        if (named != null && !named.isBlank()) {
            return new DataFolder(Path.of(named));
        }
        if (System.getProperty("user.name").equals("root")) {
            return new DataFolder(Path.of("/var/lib/node-agent"));
        }
        return new DataFolder(Path.of(System.getProperty("user.home"), ".local", "share", "node-agent"));
    }

    /**
     * Returns the data directory for a command that operates on an existing node and has no {@code --data-dir}. This is
     * normally {@link #byDefault}. It is {@link #RUN_DEFAULT}, the default of {@code node-agent run}, if all of the
     * following hold: the environment names no directory; the normal default has no node; and {@code RUN_DEFAULT}
     * belongs to this user and contains a PID file. In a container whose first process is a node, that node's directory
     * is preferred to {@code RUN_DEFAULT}.
     */
    public static DataFolder ofExistingNode(Map<String, String> environment) {
        boolean named =
                !environment.getOrDefault(SettingKey.DATA_DIR.variable(), "").isBlank();
        return named ? byDefault(environment) : ofExistingNode(byDefault(environment), RUN_DEFAULT);
    }

    static DataFolder ofExistingNode(DataFolder standard, Path ofRun) {
        if (standard.hasData() || standard.isInitialised()) {
            return standard;
        }
        Optional<DataFolder> ofContainer = lockedBy(Path.of("/proc/1"));
        if (ofContainer.isPresent()) {
            return ofContainer.get();
        }
        DataFolder local = new DataFolder(ofRun);
        try {
            boolean own = Files.exists(local.pid())
                    && Files.getOwner(local.root).getName().equals(System.getProperty("user.name"));
            return own ? local : standard;
        } catch (IOException e) {
            return standard;
        }
    }

    /**
     * Returns the data directory whose lock file or {@link StartNotice} a process has open. {@code process} is its
     * directory in /proc.
     */
    static Optional<DataFolder> lockedBy(Path process) {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                Path file = linkTarget(descriptor);
                if (file.endsWith(DataFile.RUN.fileName() + "/" + StartNotice.FILE)) {
                    return Optional.of(new DataFolder(file.resolveSibling("").resolveSibling("")));
                }
                if (file.endsWith(DataFile.LOCK.fileName()) && new DataFolder(file.resolveSibling("")).hasData()) {
                    return Optional.of(new DataFolder(file.resolveSibling("")));
                }
            }
            return Optional.empty();
        } catch (IOException | DirectoryIteratorException otherUser) {
            return Optional.empty();
        }
    }

    private static Path linkTarget(Path link) {
        try {
            return Files.readSymbolicLink(link);
        } catch (IOException closedMeanwhile) {
            return link;
        }
    }

    public boolean isEmbedded() {
        return NodeLauncher.of(this) == NodeLauncher.APPLICATION;
    }

    /** Returns the error for a request to start, stop or upgrade an embedded node. */
    public AgentException managedByApplication() {
        return new AgentException(
                ErrorKind.CONFLICT,
                "EMBEDDED",
                "The node in " + root + " runs inside an application, so this command cannot manage its process.",
                "Start, stop or upgrade the application instead.");
    }

    public Path config() {
        return root.resolve(Configuration.FILE);
    }

    /** Returns the node's copy of the cluster's settings. */
    public Path backupSettings() {
        return DataFile.CLUSTER_SETTINGS.in(root);
    }

    /** Returns the file with the memory variables of the node's last start. */
    public Path memory() {
        return DataFile.MEMORY.in(root);
    }

    public Path pki() {
        return DataFile.PKI.in(root);
    }

    public Path run() {
        return DataFile.RUN.in(root);
    }

    public Path pid() {
        return run().resolve("pid");
    }

    public Path log() {
        return DataFile.LOG.in(root);
    }

    /**
     * Returns the directory in which the launcher script caches the JVM's CDS archive if the node runs as a service
     * that may write only to its data directory.
     */
    public Path cache() {
        return DataFile.CACHE.in(root);
    }

    /** Returns the datastore's directory for database files that are being sent or received. */
    public Path staging() {
        return DataFile.STAGING.in(root);
    }

    /** Returns the directory that holds the progress and rollback data of an upgrade until the upgrade is finalized. */
    public Path upgrade() {
        return DataFile.UPGRADE.in(root);
    }

    /** Returns the directory of the {@code etcd} command's self-signed {@code client} or {@code peer} certificate. */
    public Path selfSigned(String side) {
        return DataFile.SELF_SIGNED.in(root).resolve(side);
    }

    public Path adminSocket() {
        return socket("admin.sock");
    }

    public Path etcdSocket() {
        return socket("etcd.sock");
    }

    /**
     * Checks that this user can access the directory. Call it before inspecting the node, because inaccessible files
     * appear not to exist.
     *
     * @throws AgentException if access is denied
     */
    public void requireAccess() {
        for (Path path : List.of(root, run())) {
            boolean hidden = !Files.exists(path) && !Files.notExists(path);
            if (hidden || (Files.exists(path) && !(Files.isReadable(path) && Files.isExecutable(path)))) {
                throw noAccess(path);
            }
        }
    }

    /** Returns the error for a node's file or socket that this user cannot access. */
    public static AgentException noAccess(Path path) {
        String owner;
        try {
            owner = " belongs to " + Files.getOwner(path) + ", but";
        } catch (IOException e) {
            owner = " belongs to another user;";
        }
        return new AgentException(
                ErrorKind.UNREACHABLE,
                "PERMISSION_DENIED",
                "Permission denied: " + path + owner + " this command runs as " + System.getProperty("user.name") + ".",
                "Run the command as the node's owner or as root.");
    }

    /** Returns whether {@code init} or {@code join} has written a configuration file. */
    public boolean isInitialised() {
        return Files.exists(config());
    }

    /** Returns whether the directory contains datastore files. */
    public boolean hasData() {
        return StorePresence.in(root).hasData();
    }

    /**
     * Returns the ID, in hexadecimal, of the cluster that the data in this directory belongs to, or empty if there is
     * no data.
     */
    public Optional<String> clusterId() throws IOException {
        return IdentityFile.clusterId(root);
    }

    /**
     * Returns the path of the node's Unix socket {@code name}. The socket is in the data directory, unless that path
     * would exceed the length limit for sockets; it is then in {@link #fallbackSocketDirectory}.
     */
    private Path socket(String name) {
        Path path = run().resolve(name);
        if (path.toString().getBytes(StandardCharsets.UTF_8).length <= SOCKET_PATH_BYTES_MAX) {
            return path;
        }
        Path brief = fallbackSocketDirectory().resolve(name);
        if (brief.toString().getBytes(StandardCharsets.UTF_8).length > SOCKET_PATH_BYTES_MAX) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "the Unix socket path exceeds the limit of " + SOCKET_PATH_BYTES_MAX
                            + " bytes, and so does the fallback path " + brief + ". Use a shorter --data-dir.");
        }
        return brief;
    }

    /**
     * Returns the temporary directory that holds the node's Unix sockets if the data directory's path is too long for a
     * socket. Its name contains a hash of the data directory's path.
     */
    public Path fallbackSocketDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir"), "node-agent-" + digest());
    }

    /**
     * Returns the temporary directory that holds the node's Unix sockets, or null if the sockets are in the data
     * directory. The caller must restrict the temporary directory's permissions.
     */
    public @Nullable Path fallbackSocketDirectoryIfNeeded() {
        return adminSocket().startsWith(run()) ? null : fallbackSocketDirectory();
    }

    private String digest() {
        byte[] digest = Sha256.of(root.toString());
        return HexFormat.of().formatHex(digest, 0, 8);
    }
}
