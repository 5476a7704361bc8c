package io.quorlite.agent.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks whether a process holds the lock of a data directory. The PID file alone is not reliable, because it can
 * outlive the process and the PID can be reused. Never opens the lock file, because closing it would release this
 * process's own POSIX lock.
 */
final class DirectoryHolder {
    private static final Path LOCKS = Path.of("/proc/locks");
    /** The type that {@code /proc/locks} shows for {@code fcntl} locks, which the JVM uses. */
    private static final String KIND = "POSIX";

    private DirectoryHolder() {}

    /** Returns whether this host lists its file locks in {@code /proc/locks}. */
    static boolean isKnown() {
        return Files.isReadable(LOCKS);
    }

    static boolean holds(long pid, Path directory) throws IOException {
        Path lock = directory.resolve("lock");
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
        } catch (IOException e) {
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
}
