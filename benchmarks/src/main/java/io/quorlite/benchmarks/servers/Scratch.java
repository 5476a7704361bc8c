package io.quorlite.benchmarks.servers;

import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Temporary resources for servers under test: loopback ports and directories. */
public final class Scratch {
    /**
     * The lowest port that is allocated to a server. The range is below the ephemeral ports, so that no outgoing
     * connection takes a port before its server has started.
     */
    private static final int FIRST_PORT = 20_000;

    private static final int PORTS = 10_000;

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

    private Scratch() {}

    /** Returns a port that was free a moment ago. Each call returns a different port. */
    public static int freePort() throws IOException {
        for (int tried = 1; ; tried++) {
            int port = FIRST_PORT + NEXT.getAndIncrement() % PORTS;
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException taken) {
                if (tried == PORTS) {
                    throw taken;
                }
            }
        }
    }

    /** Deletes a directory tree. Does nothing if the directory does not exist. */
    public static void remove(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }
}
