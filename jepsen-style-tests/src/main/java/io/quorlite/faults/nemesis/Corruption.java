package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fault that stops a node, corrupts one of its files, and restarts it. The node may then refuse to start. The same
 * node is chosen every time, because a cluster need not survive corruption on a majority.
 */
final class Corruption implements Fault {
    private static final int TORN_BYTES_MAX = 4096;
    private static final int BIT_FLIPS = 4;

    /** The file to corrupt, and the kind of corruption. */
    enum Kind {
        /**
         * Appends a partial record to the Raft log, as after a torn write. Synced records stay intact, because losing
         * them would lose acknowledged writes.
         */
        TORN_TAIL("raft/log", Corruption::tear),
        LOG_HEAD("raft/log", (file, random) -> flip(file, 0, 0.02, random)),
        LOG_MIDDLE("raft/log", (file, random) -> flip(file, 0.3, 0.6, random)),
        VOTE("raft/vote", (file, random) -> flip(file, 0, 1, random)),
        SNAPSHOT("raft/snapshot", (file, random) -> flip(file, 0, 1, random)),
        DATABASE("db", Corruption::flipSeveralBits);

        private final String place;
        private final Corrupter corrupter;

        Kind(String place, Corrupter corrupter) {
            this.place = place;
            this.corrupter = corrupter;
        }
    }

    /** A way to corrupt a file. */
    interface Corrupter {
        void corrupt(RandomAccessFile file, Random random) throws IOException;
    }

    private final FaultCluster cluster;
    private final Kind kind;
    private int target = -1;

    Corruption(FaultCluster cluster, Kind kind) {
        this.cluster = cluster;
        this.kind = kind;
    }

    @Override
    public String begin(Random random) throws IOException, InterruptedException {
        if (target < 0) {
            target = random.nextInt(cluster.size());
        }
        if (!cluster.node(target).isAlive()) {
            return FaultCluster.name(target) + " (already down)";
        }
        if (kind == Kind.DATABASE && random.nextBoolean()) {
            // a clean stop leaves all data in the database file, so the WAL cannot mask the corruption
            cluster.node(target).stop();
        } else {
            cluster.node(target).kill();
        }
        Path file = largest(cluster.node(target).dataDirectory().resolve(kind.place));
        if (file == null) {
            return FaultCluster.name(target) + " (no file to corrupt yet)";
        }
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            kind.corrupter.corrupt(open, random);
        }
        return FaultCluster.name(target) + " " + Objects.requireNonNull(file.getFileName());
    }

    @Override
    public List<Integer> impaired() {
        return List.of(target);
    }

    @Override
    public void end() throws IOException, InterruptedException {
        cluster.start(target);
    }

    @Override
    public long holdMillis(Random random) {
        return random.nextInt(2_000);
    }

    /**
     * Returns the largest non-empty file at or below {@code place}, or null if there is none. Of equally large files,
     * it returns the one whose path sorts last.
     */
    private static @Nullable Path largest(Path place) throws IOException {
        if (!Files.exists(place)) {
            return null;
        }
        try (Stream<Path> files = Files.walk(place)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toFile().length() > 0)
                    .max(Comparator.comparing((Path file) -> file.toFile().length())
                            .thenComparing(Path::toString))
                    .orElse(null);
        }
    }

    /** Simulates a torn, unacknowledged write by adding random bytes after the last record. */
    private static void tear(RandomAccessFile file, Random random) throws IOException {
        byte[] torn = new byte[1 + random.nextInt(TORN_BYTES_MAX)];
        random.nextBytes(torn);
        file.seek(writtenEnd(file));
        file.write(torn);
    }

    /** Flips one random bit between the fractions {@code from} and {@code to} of the file's written part. */
    private static void flip(RandomAccessFile file, double from, double to, Random random) throws IOException {
        long end = writtenEnd(file);
        long at = Math.min(end - 1, (long) (end * (from + (to - from) * random.nextDouble())));
        file.seek(at);
        int value = file.read();
        file.seek(at);
        file.write(value ^ (1 << random.nextInt(8)));
    }

    /** Flips several bits, because much of a small database is free space. */
    private static void flipSeveralBits(RandomAccessFile file, Random random) throws IOException {
        for (int i = 0; i < BIT_FLIPS; i++) {
            flip(file, 0, 1, random);
        }
    }

    /** Returns the offset at which the file's preallocated trailing zeros begin. */
    private static long writtenEnd(RandomAccessFile file) throws IOException {
        byte[] content = new byte[Math.toIntExact(file.length())];
        file.seek(0);
        file.readFully(content);
        int end = content.length;
        while (end > 1 && content[end - 1] == 0) {
            end--;
        }
        return end;
    }
}
