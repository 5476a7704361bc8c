package io.quorlite.agent.config;

import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the agent keeps in a node's data directory, beside the datastore's own.
 *
 * <pre>
 * config.yaml, config.d/   settings, written by init and join
 * pki/                     certificates and keys
 * run/                     admin.sock, etcd.sock, pid: while the node runs
 * node.log, node.log.1     what a node in the background says, and said before
 * removed                  why this node is a member no more
 * peers                    the other members, for the next start
 * upgrade/                 how far a change of program is, and what is needed to take it back
 * cluster-over             that another member went on as a cluster of its own, and which
 * </pre>
 */
public record DataFolder(Path root) {
    /** Longer paths do not fit into a socket's address on Linux. */
    private static final int SOCKET_PATH_BYTES_MAX = 107;

    /** The directory of {@code run} if none is named, relative to the working directory. */
    public static final Path OF_RUN = Path.of("data");

    public DataFolder {
        root = root.toAbsolutePath().normalize();
    }

    /** The directory of a command that names none: the system's for root, else the user's. */
    public static DataFolder byDefault(Map<String, String> environment) {
        String named = environment.get(Key.DATA_DIR.variable());
        if (named != null && !named.isBlank()) {
            return new DataFolder(Path.of(named));
        }
        if (System.getProperty("user.name").equals("root")) {
            return new DataFolder(Path.of("/var/lib/node-agent"));
        }
        return new DataFolder(Path.of(System.getProperty("user.home"), ".local", "share", "node-agent"));
    }

    /**
     * Returns the directory of a command that addresses an existing node and names none. If the default directory has no node, and this
     * user's {@code run} is serving from {@link #OF_RUN}, the command means that node.
     */
    public static DataFolder ofExistingNode(Map<String, String> environment) {
        boolean named = !environment.getOrDefault(Key.DATA_DIR.variable(), "").isBlank();
        return named ? byDefault(environment) : ofExistingNode(byDefault(environment), OF_RUN);
    }

    static DataFolder ofExistingNode(DataFolder standard, Path ofRun) {
        if (standard.hasData() || standard.isInitialised()) {
            return standard;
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

    /** @throws Refusal if the directory has etcd's data and none of Quorlite, so that a node would start empty there */
    public void requireNotOfEtcd() {
        boolean ofEtcd = Stream.of(root.resolve("member"), root)
                .anyMatch(member -> Files.exists(member.resolve("snap/db"))
                        || (Files.isDirectory(member.resolve("wal")) && Files.isDirectory(member.resolve("snap"))));
        if (ofEtcd && !hasData()) {
            throw new Refusal(
                    ExitCode.CONFLICT,
                    "ETCD_DATA",
                    root + " is a data directory of etcd, which Quorlite cannot open: the node would start empty.",
                    "While etcd runs: etcdctl snapshot save FILE. Then: node-agent restore FILE, with a new --data-dir."
                            + " See docs/migration.md for other ways.");
        }
    }

    public Path config() {
        return root.resolve(Configuration.FILE);
    }

    public Path pki() {
        return root.resolve("pki");
    }

    public Path run() {
        return root.resolve("run");
    }

    public Path pid() {
        return run().resolve("pid");
    }

    public Path log() {
        return root.resolve("node.log");
    }

    /** Where the launcher keeps its archive of loaded classes where it can have no other place. */
    public Path cache() {
        return root.resolve("cache");
    }

    /** The datastore's own place for databases on their way in or out. */
    public Path staging() {
        return root.resolve("staging");
    }

    /** What is there between an upgrade and its end. */
    public Path upgrade() {
        return root.resolve("upgrade");
    }

    public Path removedMarker() {
        return root.resolve("removed");
    }

    public Path adminSocket() {
        return socket("admin.sock");
    }

    public Path etcdSocket() {
        return socket("etcd.sock");
    }

    /**
     * To be asked before anything is said of the node: what may not be looked at seems not to be there.
     *
     * @throws Refusal where it is another user's, who lets nobody in
     */
    public void requireAccess() {
        for (Path path : List.of(root, run())) {
            boolean hidden = !Files.exists(path) && !Files.notExists(path);
            if (hidden || (Files.exists(path) && !(Files.isReadable(path) && Files.isExecutable(path)))) {
                throw noAccess(path);
            }
        }
    }

    /** What is said of a file or socket of the node that this user may not use. */
    public static Refusal noAccess(Path path) {
        String owner;
        try {
            owner = " belongs to " + Files.getOwner(path) + ", and";
        } catch (IOException e) {
            owner = " is another user's:";
        }
        return new Refusal(
                ExitCode.UNREACHABLE,
                "PERMISSION_DENIED",
                "Permission denied: " + path + owner + " this command runs as " + System.getProperty("user.name") + ".",
                "Run it as the user whose node it is, or as root.");
    }

    /** Whether init or join has been here. */
    public boolean isInitialised() {
        return Files.exists(config());
    }

    /** Whether there is data of a datastore in it. */
    public boolean hasData() {
        return Files.exists(root.resolve("identity")) || Files.exists(root.resolve("raft"));
    }

    /** The cluster that the data is of, in hexadecimal digits; empty where there is none. */
    public Optional<String> clusterId() throws IOException {
        Path identity = root.resolve("identity");
        if (!Files.exists(identity)) {
            return Optional.empty();
        }
        String key = "cluster-id ";
        return Files.readAllLines(identity).stream()
                .filter(line -> line.startsWith(key))
                .map(line -> line.substring(key.length()).strip())
                .findFirst();
    }

    /** Below the directory where the path fits, else at a short one that follows from it. */
    private Path socket(String name) {
        Path path = run().resolve(name);
        if (path.toString().getBytes(StandardCharsets.UTF_8).length <= SOCKET_PATH_BYTES_MAX) {
            return path;
        }
        Path brief = shortRun().resolve(name);
        if (brief.toString().getBytes(StandardCharsets.UTF_8).length > SOCKET_PATH_BYTES_MAX) {
            throw new Refusal(
                    ExitCode.USAGE,
                    "the path of the socket is too long, and so is " + brief + ": a Unix socket's has at most "
                            + SOCKET_PATH_BYTES_MAX + " bytes. Use a shorter --data-dir.");
        }
        return brief;
    }

    /** Where sockets are when the directory's own path is too long for them. */
    public Path shortRun() {
        return Path.of(System.getProperty("java.io.tmpdir"), "node-agent-" + digest());
    }

    /** The directories that sockets need, to be made readable for nobody else. */
    public @Nullable Path shortRunIfNeeded() {
        return adminSocket().startsWith(run()) ? null : shortRun();
    }

    private String digest() {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256").digest(root.toString().getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}
