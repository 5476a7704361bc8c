package io.quorlite.faults.cluster;

import io.quorlite.faults.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;

/**
 * A loop-mounted ext4 file system for one node, which can simulate a power loss or a full disk. Needs root. Not
 * thread-safe.
 */
public final class LoopDisk implements AutoCloseable {
    /** The number of attempts to fill the disk while a node writes to it. */
    private static final int FILL_TRIES_MAX = 10;

    private static final String SHUTDOWN =
            "open(my $d, '<', $ARGV[0]) or die $!; my $f = pack('L', 2); ioctl($d, 0x8004587d, $f) or die \"ioctl: $!\"";

    private final Path image;
    private final Path mount;

    /** Creates and mounts a file system. */
    public LoopDisk(Path image, Path mount, long bytes) throws IOException, InterruptedException {
        this.image = image;
        this.mount = mount;
        Files.createDirectories(mount);
        Commands.run("truncate", "-s", Long.toString(bytes), image.toString());
        Commands.run("mkfs.ext4", "-q", "-m", "0", image.toString());
        mount();
    }

    public Path path() {
        return mount;
    }

    /**
     * Simulates a power loss, which discards unsynced data: {@code EXT4_IOC_SHUTDOWN} with
     * {@code EXT4_GOING_FLAGS_NOLOGFLUSH} stops the file system without flushing its journal. Kill the node before
     * {@link #powerOn}.
     */
    public void powerOff() throws IOException, InterruptedException {
        Commands.run("perl", "-e", SHUTDOWN, mount.toString());
    }

    public void powerOn() throws IOException, InterruptedException {
        Waiting.until(
                mount + " to be unmounted",
                Duration.ofSeconds(10),
                () -> Commands.succeeds("umount", mount.toString()));
        if (!Commands.run("losetup", "--associated", image.toString()).isBlank()) {
            // Another mount namespace still holds the stopped file system, and a mount of the same file would reuse it.
            Path copy = Path.of(image + ".copy");
            Commands.run("cp", "--sparse=always", image.toString(), copy.toString());
            Files.move(copy, image, StandardCopyOption.REPLACE_EXISTING);
        }
        mount();
    }

    /** Allocates a file that leaves at most {@code bytesLeft} free. Retries if the node consumes space concurrently. */
    public void fill(long bytesLeft) throws IOException, InterruptedException {
        boolean taken = false;
        for (int tries = 0; !taken && tries < FILL_TRIES_MAX; tries++) {
            long rest = Files.getFileStore(mount).getUsableSpace() - bytesLeft;
            taken = rest <= 0
                    || Commands.succeeds(
                            "fallocate", "-l", Long.toString(rest), balloon().toString());
        }
        if (!taken) {
            throw new IOException("cannot allocate a file that fills the free space of " + mount);
        }
    }

    public void empty() throws IOException {
        Files.deleteIfExists(balloon());
    }

    private Path balloon() {
        return mount.resolve("balloon");
    }

    /** Mounts with a long journal commit interval, so that a power loss reliably discards unsynced data. */
    private void mount() throws IOException, InterruptedException {
        Commands.run("mount", "-o", "loop,commit=600", image.toString(), mount.toString());
    }

    @Override
    public void close() throws IOException {
        try {
            Waiting.until(
                    mount + " to be unmounted",
                    Duration.ofSeconds(10),
                    () -> Commands.succeeds("umount", mount.toString()));
            Files.deleteIfExists(image);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
