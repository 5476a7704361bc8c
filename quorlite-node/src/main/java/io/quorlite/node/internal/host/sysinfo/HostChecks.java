package io.quorlite.node.internal.host.sysinfo;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.host.sysinfo.Finding.Verdict;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Checks the host's memory, disk, ports, clock and resource limits. The fsync check writes and deletes a small file on
 * the data directory's file system.
 */
public final class HostChecks {
    private static final int FSYNCS = 200;
    private static final Duration FSYNC_TIME_MAX = Duration.ofSeconds(2);
    private static final double FSYNC_WARN_MILLIS = 10;
    private static final double FSYNC_REJECT_MILLIS = 100;
    private static final long MEMORY_MIN = 512L << 20;
    private static final long DISK_MIN = 256L << 20;
    private static final long DISK_WARN = 5L << 30;
    private static final long FILES_MIN = 4_096;
    private static final Set<String> VOLATILE_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");
    private static final Set<String> NETWORK_FILE_SYSTEMS = Set.of("nfs", "nfs4", "cifs", "smb3", "9p", "fuse.sshfs");

    private final Path directory;
    private final List<Port> ports;
    private final boolean forced;
    private final boolean starting;

    /**
     * Creates the checks.
     *
     * @param directory the data directory; if it does not exist, its nearest existing parent is checked
     * @param ports the ports that the node will listen on; empty if the node is already running and has bound them
     * @param forced whether a volatile, networked or slow file system gives a warning instead of a rejection
     */
    public HostChecks(Path directory, List<Port> ports, boolean forced) {
        this(directory, ports, forced, false);
    }

    /**
     * Creates the preflight checks for commands that are about to start a new node. Here a slow fsync gives a warning
     * instead of a failure, because other I/O may have skewed the single measurement.
     */
    public static HostChecks beforeStart(Path directory, List<Port> ports) {
        return new HostChecks(directory, ports, false, true);
    }

    private HostChecks(Path directory, List<Port> ports, boolean forced, boolean starting) {
        this.starting = starting;
        this.directory = existing(directory.toAbsolutePath().normalize());
        this.ports = List.copyOf(ports);
        this.forced = forced;
    }

    /** Runs all checks. Takes at most about two seconds unless the disk is very slow. */
    public List<Finding> run() {
        List<Finding> findings = new ArrayList<>();
        findings.add(java());
        findings.add(processors());
        findings.add(memory());
        findings.add(openFiles());
        findings.add(fileSystem());
        findings.add(diskSpace());
        findings.add(fsync());
        findings.add(clock());
        findings.add(hostName());
        ports.forEach(port -> findings.add(port(port)));
        return findings;
    }

    /** Returns a one-line summary such as {@code 9 passed, 1 warning (…)}. */
    public static Advice summary(List<Finding> findings) {
        long passed = count(findings, Verdict.PASS);
        long warnings = count(findings, Verdict.WARN);
        long rejected = count(findings, Verdict.REJECT);
        String text = passed + " passed";
        if (warnings > 0) {
            text += ", " + warnings + (warnings == 1 ? " warning" : " warnings");
        }
        if (rejected > 0) {
            text += ", " + rejected + " failed";
        }
        Advice first = findings.stream()
                .filter(finding -> finding.verdict() != Verdict.PASS)
                .max(java.util.Comparator.comparing(Finding::verdict))
                .map(finding ->
                        Advice.of(" (" + finding.name() + " " + finding.value() + "; see: ", Step.of("sysinfo"), ")"))
                .orElse(Advice.of());
        return Advice.of(text, first);
    }

    public static long count(List<Finding> findings, Verdict verdict) {
        return findings.stream().filter(finding -> finding.verdict() == verdict).count();
    }

    private static Path existing(Path path) {
        Path candidate = path;
        while (!Files.isDirectory(candidate) && candidate.getParent() != null) {
            candidate = candidate.getParent();
        }
        return candidate;
    }

    private static Finding java() {
        return Finding.pass(
                "Java", System.getProperty("java.version") + " (" + System.getProperty("java.vendor") + ")");
    }

    private static Finding processors() {
        int processors = Runtime.getRuntime().availableProcessors();
        return processors >= 2
                ? Finding.pass("processors", String.valueOf(processors))
                : Finding.warn(
                        "processors",
                        String.valueOf(processors),
                        "use two or more to avoid spurious elections under load");
    }

    private static Finding memory() {
        if (!(ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.OperatingSystemMXBean system)) {
            return Finding.warn("memory", "unknown", "this JVM does not report the memory size");
        }
        long bytes = system.getTotalMemorySize(); // in a container, the container's memory limit
        String value = Sizes.format(bytes);
        return bytes >= MEMORY_MIN
                ? Finding.pass("memory", value)
                : Finding.reject("memory", value, "a node needs at least 512 MiB");
    }

    private static Finding openFiles() {
        if (!(ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.UnixOperatingSystemMXBean system)) {
            return Finding.warn("open files", "unknown", "this JVM does not report the open file limit");
        }
        long limit = system.getMaxFileDescriptorCount();
        return limit >= FILES_MIN
                ? Finding.pass("open files", String.valueOf(limit))
                : Finding.warn(
                        "open files",
                        String.valueOf(limit),
                        "each client connection uses one; raise the limit: ulimit -n 65536");
    }

    private Finding fileSystem() {
        String type;
        try {
            type = Files.getFileStore(directory).type();
        } catch (IOException e) {
            return Finding.warn("file system", "unknown", String.valueOf(e.getMessage()));
        }
        if (VOLATILE_FILE_SYSTEMS.contains(type)) {
            return bad(
                    "file system",
                    type,
                    "an in-memory file system loses its data on power loss; put the data directory on a disk");
        }
        if (NETWORK_FILE_SYSTEMS.contains(type)) {
            return bad("file system", type, "file locking and fsync are unreliable on network file systems");
        }
        return type.equals("overlay")
                ? Finding.warn(
                        "file system",
                        type,
                        "data in a container's writable layer is deleted with the container; use a volume")
                : Finding.pass("file system", type);
    }

    private Finding bad(String name, String value, String advice) {
        return forced ? Finding.warn(name, value, advice) : Finding.reject(name, value, advice);
    }

    private Finding diskSpace() {
        try {
            FileStore store = Files.getFileStore(directory);
            long free = store.getUsableSpace();
            String value = Sizes.format(free) + " free of " + Sizes.format(store.getTotalSpace());
            if (free < DISK_MIN) {
                return Finding.reject("disk space", value, "a node needs at least 256 MiB free");
            }
            return free < DISK_WARN
                    ? Finding.warn("disk space", value, "5 GiB or more is recommended, for the Raft log and snapshots")
                    : Finding.pass("disk space", value);
        } catch (IOException e) {
            return Finding.warn("disk space", "unknown", String.valueOf(e.getMessage()));
        }
    }

    /** Measures the 99th-percentile latency of small synced writes, which every Raft commit waits for. */
    private Finding fsync() {
        Path file =
                directory.resolve(".node-agent-fsync-" + ProcessHandle.current().pid());
        try {
            return fsync(fsyncMillis(file));
        } catch (IOException e) {
            return Finding.reject("fsync", "failed", directory + ": " + e);
        }
    }

    /**
     * Returns the fsync check's result for a 99th-percentile latency in milliseconds: a warning above 10 ms, and a
     * failure above 100 ms. The failure is only a warning if the checks are forced or were created with
     * {@code beforeStart}.
     */
    Finding fsync(double millis) {
        String value = String.format(Locale.ROOT, "p99 %.1f ms", millis);
        if (millis > FSYNC_REJECT_MILLIS) {
            String advice = "a disk this slow makes elections fail; other I/O may have skewed the measurement";
            return starting
                    ? Finding.warn("fsync", value + " > 100 ms", advice)
                    : bad("fsync", value + " > 100 ms", advice);
        }
        return millis > FSYNC_WARN_MILLIS
                ? Finding.warn("fsync", value + " > 10 ms", "slow fsync adds latency to every write")
                : Finding.pass("fsync", value);
    }

    private static double fsyncMillis(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            ByteBuffer block = ByteBuffer.allocate(2_300);
            long[] nanos = new long[FSYNCS];
            long stopNanos = System.nanoTime() + FSYNC_TIME_MAX.toNanos();
            int done = 0;
            while (done < FSYNCS && (done < 10 || System.nanoTime() < stopNanos)) {
                long start = System.nanoTime();
                channel.write(block.clear());
                channel.force(false);
                nanos[done++] = System.nanoTime() - start;
            }
            Arrays.sort(nanos, 0, done);
            return nanos[Math.min(done - 1, (int) (done * 0.99))] / 1e6;
        }
    }

    private static Finding clock() {
        boolean synchronised = Files.exists(Path.of("/run/systemd/timesync/synchronized"))
                || Files.exists(Path.of("/run/chrony/chronyd.pid"))
                || Files.exists(Path.of("/run/chronyd.pid"))
                || Files.exists(Path.of("/run/ntpd.pid"));
        return synchronised
                ? Finding.pass("clock", "synchronised")
                : Finding.warn(
                        "clock",
                        "no time sync service found",
                        "certificate validation needs clocks that agree within minutes");
    }

    private static Finding hostName() {
        try {
            String name = InetAddress.getLocalHost().getHostName();
            return Finding.pass("host name", name);
        } catch (IOException e) {
            return Finding.warn("host name", "does not resolve", "pass --name and --advertise");
        }
    }

    /** Checks whether the port can be bound now. */
    public static Finding port(Port port) {
        return port(port, port.option() + " HOST:PORT");
    }

    /** Checks whether the port can be bound now. {@code change} is the option or command that sets another address. */
    public static Finding port(Port port, CharSequence change) {
        PeerAddress address = port.address();
        String name = "port " + address.port();
        Advice another = Advice.of("choose another address: ", change);
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address.host(), address.port()));
            return Finding.pass(name, "free on " + address.host());
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            String holder = reason.contains("in use")
                    ? PortHolder.of(new InetSocketAddress(address.host(), address.port()))
                            .map(process -> "in use by " + process + "; stop it, or ")
                            .orElse("")
                    : reason + "; ";
            return Finding.reject(name, "not available on " + address.host(), Advice.of(holder, another));
        }
    }
}
