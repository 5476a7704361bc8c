package io.quorlite.benchmarks.soak.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A Java agent that periodically leaks a resource in a node's JVM. It must be self-contained, because its JAR contains
 * only this class.
 */
public final class LeakAgent implements Runnable {
    private static final int BYTES = 1_500_000;

    private final String what;
    private final long everyMillis;
    private final Path directory;
    private final List<byte[]> memory = new ArrayList<>();
    private final List<Closeable> files = new ArrayList<>();

    private LeakAgent(String what, long everyMillis, Path directory) {
        this.what = what;
        this.everyMillis = everyMillis;
        this.directory = directory;
    }

    /**
     * Starts the leaking thread.
     *
     * @param argument the resource, the interval in milliseconds and the node's data directory, as in
     *     {@code memory:1000:/tmp/n2}
     */
    public static void premain(String argument) {
        String[] parts = argument.split(":", 3);
        daemon(new LeakAgent(parts[0], Long.parseLong(parts[1]), Path.of(parts[2])));
    }

    private static void daemon(Runnable work) {
        Thread thread = new Thread(work, "leak");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        while (true) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(everyMillis));
            try {
                leak();
            } catch (IOException e) {
                continue; // the directory does not exist yet
            }
        }
    }

    private void leak() throws IOException {
        switch (what) {
            case "memory" -> {
                byte[] touched = new byte[BYTES];
                Arrays.fill(touched, (byte) 1);
                memory.add(touched);
            }
            case "descriptors" -> files.add(Files.newInputStream(directory.resolve("VERSION")));
            case "threads" ->
                daemon(() -> {
                    while (true) {
                        LockSupport.park();
                    }
                });
            default ->
                Files.write(
                        directory.resolve("db/leaked"),
                        new byte[BYTES],
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
        }
    }
}
