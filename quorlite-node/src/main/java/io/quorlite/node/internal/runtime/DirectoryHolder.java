package io.quorlite.node.internal.runtime;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether a process holds the lock of a data directory. The PID file alone is not reliable, because it can
 * outlive the process and the PID can be reused. Never opens the lock file, because closing it would release this
 * process's own POSIX lock.
 */
public final class DirectoryHolder {
    private static final Path LOCKS = Path.of("/proc/locks");
    /** The type that {@code /proc/locks} shows for {@code fcntl} locks, which the JVM uses. */
    private static final String KIND = "POSIX";

    private DirectoryHolder() {}

    /** Returns whether this host lists its file locks in {@code /proc/locks}. */
    static boolean isKnown() {
        return Files.isReadable(LOCKS);
    }

    static boolean holds(long pid, Path directory) throws IOException {
        Path lock = DataFile.LOCK.in(directory);
        if (!Files.exists(lock)) {
            return false;
        }
        String file = ":" + Files.getAttribute(lock, "unix:ino");
        return Files.readAllLines(LOCKS).stream().anyMatch(line -> isLock(line, pid, file)) || hasOpen(pid, lock);
    }

    /**
     * Returns whether a line of {@code /proc/locks}, such as {@code 1: POSIX ADVISORY WRITE 4711 fe:00:9986067 0 EOF},
     * shows that {@code pid} holds a lock on the file. Lines of waiting processes contain an arrow and do not match.
     */
    static boolean isLock(String line, long pid, String file) {
        List<String> fields = List.of(line.strip().split("\\s+"));
        return fields.size() > 5
                && fields.get(1).equals(KIND)
                && fields.get(4).equals(String.valueOf(pid))
                && fields.get(5).endsWith(file);
    }

    /**
     * Returns whether the process has the lock file open. This fallback is for file systems whose inode numbers in
     * {@code /proc/locks} differ from those that {@code stat} reports.
     */
    private static boolean hasOpen(long pid, Path lock) throws IOException {
        Path real = lock.toRealPath();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", String.valueOf(pid), "fd"))) {
            return descriptors.anyMatch(descriptor -> isLinkTo(descriptor, real));
        } catch (IOException | UncheckedIOException e) {
            return false; // the process has exited or belongs to another user
        }
    }

    private static boolean isLinkTo(Path link, Path file) {
        try {
            return Files.readSymbolicLink(link).equals(file);
        } catch (IOException e) {
            return false; // the descriptor was closed in the meantime
        }
    }

    /**
     * Returns the node's process: the one that the PID file names, if it is running and holds the data directory's
     * lock. Otherwise returns empty.
     */
    public static Optional<ProcessHandle> agent(DataFolder folder) throws IOException {
        if (!Files.exists(folder.pid())) {
            return Optional.empty();
        }
        try {
            long pid = Long.parseLong(
                    Files.readString(folder.pid(), StandardCharsets.ISO_8859_1).strip());
            boolean holds = isKnown() ? holds(pid, folder.root()) : mayBeAgent(pid);
            return ProcessHandle.of(pid).filter(process -> holds && isRunning(process));
        } catch (NumberFormatException | NoSuchFileException e) {
            return Optional.empty(); // a starting node has not filled the file yet, or a stopping node has deleted it
        }
    }

    /** Returns whether the process is alive and not a zombie, which {@code isAlive} would still report as alive. */
    public static boolean isRunning(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        try {
            String stat = Files.readString(Path.of("/proc", String.valueOf(process.pid()), "stat"));
            return !stat.substring(stat.lastIndexOf(')') + 1).startsWith(" Z");
        } catch (IOException e) {
            return process.isAlive(); // not Linux, or the process has just exited
        }
    }

    /**
     * Returns whether the process's executable could be a node, that is, Java or node-agent. It guards against a stale
     * PID file whose PID another program has reused, on hosts where {@code /proc/locks} cannot show which process holds
     * the data directory's lock.
     */
    private static boolean mayBeAgent(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().command())
                .map(command -> command.contains("java") || command.contains("node-agent"))
                .orElse(true);
    }

    /** Returns whether a node runs in the directory, as the agent or inside an application. */
    public static boolean hasNode(DataFolder folder) throws IOException {
        if (agent(folder).isPresent()) {
            return true;
        }
        if (!folder.isEmbedded()) {
            return false;
        }
        try (SocketChannel admin = SocketChannel.open(UnixDomainSocketAddress.of(folder.adminSocket()))) {
            return true;
        } catch (IOException stopped) {
            return false;
        }
    }
}
