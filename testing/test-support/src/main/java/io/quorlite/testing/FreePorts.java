package io.quorlite.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Free ports for servers that a test is about to start.
 *
 * <p>The ports are below the kernel's ephemeral range, so no outgoing connection can take a port before its server
 * starts or while its server is down. Each Surefire fork has its own block of ports, and no port is returned twice.
 * Thread-safe.
 */
public final class FreePorts {
    private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    private static final int EPHEMERAL_START_DEFAULT = 32_768;
    private static final int LOWEST = 12_000;
    private static final int TRIES_MAX = 1_000;
    private static final int FORKS = 8;
    private static final int FORK = Integer.getInteger("test.fork", 0) % FORKS;
    private static final Set<Integer> returned = new HashSet<>(); // guarded by the class

    private FreePorts() {}

    /**
     * Returns {@code count} free ports.
     *
     * @throws IOException if no free ports are left
     */
    public static List<Integer> draw(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            ports.add(drawOne());
        }
        return List.copyOf(ports);
    }

    /**
     * Returns one free port.
     *
     * @throws IOException if no free port is left
     */
    public static int drawOne() throws IOException {
        return drawConsecutive(1);
    }

    /**
     * Returns the first of {@code count} consecutive free ports.
     *
     * @throws IOException if no such ports are left
     */
    public static synchronized int drawConsecutive(int count) throws IOException {
        int blockSize = (ephemeralStart() - LOWEST) / FORKS;
        int blockStart = LOWEST + FORK * blockSize;
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            int first = blockStart + ThreadLocalRandom.current().nextInt(blockSize - count);
            if (IntStream.range(first, first + count).allMatch(port -> returned.add(port) && isFree(port))) {
                return first;
            }
        }
        throw new IOException("no free port between " + blockStart + " and " + (blockStart + blockSize)
                + "; check for processes left by earlier test runs");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static int ephemeralStart() throws IOException {
        if (!Files.isReadable(EPHEMERAL_RANGE)) {
            return EPHEMERAL_START_DEFAULT;
        }
        int start = Integer.parseInt(Files.readString(EPHEMERAL_RANGE).strip().split("\\s+")[0]);
        return start > 2 * LOWEST ? start : EPHEMERAL_START_DEFAULT;
    }
}
