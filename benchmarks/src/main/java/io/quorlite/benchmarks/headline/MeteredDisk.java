package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * An ext4 file system on a loop device for the data of one server. The device's counter includes what no system call
 * shows: the kernel's writeback, the journal and other metadata. Needs root. Not thread-safe.
 */
final class MeteredDisk implements AutoCloseable {
    private static final String SIZE = "1G";

    /** The unit and the position of the written sectors in a block device's {@code stat} file. */
    private static final long SECTOR_BYTES = 512;

    private static final int WRITTEN_SECTORS_FIELD = 6;

    private final Path directory;
    private boolean mounted;

    MeteredDisk(Path directory) {
        this.directory = directory.toAbsolutePath();
    }

    void mount() throws IOException, InterruptedException {
        Files.createDirectories(path());
        // Lazy initialization would write the journal and the inode tables during the measurement.
        run("mkfs.ext4 -q -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 image " + SIZE);
        run("mount -o loop,noatime image data");
        mounted = true;
    }

    Path path() {
        return directory.resolve("data");
    }

    /** Returns a tracer command that records the syncs of its child process for {@link #syncs}. */
    List<String> tracer() {
        return List.of(
                "strace",
                "-f",
                "--seccomp-bpf",
                "-e",
                "trace=fsync,fdatasync",
                "-e",
                "signal=none",
                "-o",
                "" + trace());
    }

    private Path trace() {
        return directory.resolve("syncs.strace");
    }

    /** Returns the number of fsync and fdatasync calls so far. */
    long syncs() throws IOException {
        try (Stream<String> lines = Files.lines(trace())) {
            return countSyncs(lines);
        }
    }

    /** Counts each call once, although strace prints an interrupted call's end on a line of its own. */
    static long countSyncs(Stream<String> trace) {
        return trace.filter(line -> line.contains("sync(")).count();
    }

    /** Writes all dirty pages to the device. */
    void writeBack() throws IOException, InterruptedException {
        run("sync --file-system data");
    }

    /**
     * Returns the bytes written to the device so far, less the zeros that are still unused in Quorlite's log segments.
     * Quorlite writes megabytes of them once in an hour or two. A difference of two results thus includes exactly the
     * zeros that the log has used in between, whether or not any were written then.
     */
    long writtenBytes() throws IOException {
        Path device = Path.of(Files.getFileStore(path()).name()).getFileName();
        String[] fields = Files.readString(Path.of("/sys/block/" + device + "/stat"))
                .strip()
                .split(" +");
        return Long.parseLong(fields[WRITTEN_SECTORS_FIELD]) * SECTOR_BYTES - preallocatedBytes(path());
    }

    /** Returns the number of zeros at the ends of the log segments below {@code data}. */
    static long preallocatedBytes(Path data) throws IOException {
        List<Path> segments;
        try (Stream<Path> files = Files.walk(data)) {
            segments =
                    files.filter(file -> file.toString().endsWith(".segment")).toList();
        }
        long zeros = 0;
        for (Path segment : segments) {
            byte[] bytes = Files.readAllBytes(segment);
            for (int at = bytes.length - 1; at >= 0 && bytes[at] == 0; at--) {
                zeros++;
            }
        }
        return zeros;
    }

    private void run(String command) throws IOException, InterruptedException {
        BuildTool.run(directory, List.of(command.split(" ")));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (mounted) {
            run("umount --lazy data"); // a killed server may still be exiting
            mounted = false;
        }
        Scratch.remove(directory);
    }
}
