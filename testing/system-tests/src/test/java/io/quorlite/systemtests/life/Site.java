package io.quorlite.systemtests.life;

import io.quorlite.internal.support.FileTrees;
import io.quorlite.testing.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The hosts and the backup shares of one simulated cluster, with images of their disks and power cuts. */
final class Site implements AutoCloseable {
    /** The site of a life's thread, and of all threads that its nodes start. */
    static final InheritableThreadLocal<Site> CURRENT = new InheritableThreadLocal<>();

    static final int NETWORKS = 250;
    static final int HOSTS = 4;

    /** The ordinal of the address at which a copy of a host runs. */
    static final int COPY = HOSTS;

    final int network;
    final Path root;
    final Path disks;
    final Path target;

    /** The directory of the scheduled and manual backup files. */
    final Path backups;

    final boolean continuous;
    final boolean scheduled;
    final List<SiteHost> hosts;
    final SiteHost spare;

    /** The settings of the deployment. Replicas get them at each start. */
    final Map<String, String> settings = new ConcurrentHashMap<>();

    /** The warnings that the nodes have logged, the errors with which they have exited, and the output of restores. */
    final Queue<String> warnings = new ConcurrentLinkedQueue<>();

    private final PrintWriter journal;
    private int images; // guarded by this, as are the following fields
    private int stepsUntilCut;
    private @Nullable Path cut;

    /** Creates the kind of site that a seed stands for. Any 40 consecutive seeds cover all kinds. */
    Site(Path root, int network, long seed) throws IOException {
        int size = seed % 4 == 3 ? 3 : 1;
        boolean replicas = (seed + seed / 4) % 2 == 0;
        continuous = seed % 5 != 2;
        scheduled = seed % 5 == 2 || seed % 5 == 4;
        this.root = root;
        this.network = network;
        disks = root.resolve("disks");
        target = Files.createDirectories(disks.resolve("target"));
        backups = Files.createDirectories(disks.resolve("backups"));
        journal = new PrintWriter(Files.newBufferedWriter(root.resolve("journal")), true);
        hosts = IntStream.range(0, size)
                .mapToObj(ordinal -> new SiteHost(this, ordinal, replicas))
                .toList();
        spare = new SiteHost(this, HOSTS - 1, false);
        CURRENT.set(this);
    }

    static String address(int network, int ordinal) {
        return "127." + (230 + Integer.getInteger("test.fork", 0) % 20) + "." + network + "." + (ordinal + 1);
    }

    static String hostName(int network, String name) {
        return name + ".site" + network + ".test";
    }

    /** Returns a host's name in the domain of a copied deployment. */
    static String copyName(int network, String name) {
        return name + ".copy" + network + ".test";
    }

    SiteHost first() {
        return hosts.get(0);
    }

    List<SiteHost> allBut(SiteHost host) {
        return hosts.stream().filter(one -> one != host).toList();
    }

    /** Deletes the volumes of all stopped hosts but one. */
    void resetAllBut(SiteHost kept) throws IOException {
        for (SiteHost other : allBut(kept)) {
            FileTrees.delete(other.volume);
        }
    }

    /** Leaves an empty mount point at the target's path. */
    void unmountTarget() throws IOException {
        Files.move(target, root.resolve("unmounted"));
        Files.createDirectories(target);
        note("the target is unmounted");
    }

    /** Brings the target back, which hides everything that was written to the mount point. */
    synchronized void mountTarget() throws IOException {
        Files.move(target, root.resolve("mount-point-" + images++));
        Files.move(root.resolve("unmounted"), target);
        note("the target is mounted");
    }

    SiteHost hostOf(Path data) {
        return hosts.stream().filter(host -> host.data.equals(data)).findFirst().orElse(spare);
    }

    void note(String text) {
        journal.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + text);
    }

    /** Makes the power fail right after the given number of durable changes to directories; 0 for never. */
    synchronized void cutPowerAfter(int steps) {
        stepsUntilCut = steps;
    }

    synchronized void durableStep(Path directory) throws IOException {
        if (stepsUntilCut > 0 && --stepsUntilCut == 0) {
            note("POWER CUT after a change in " + directory);
            cut = image();
        }
    }

    /**
     * Completes a power cut, and returns whether there was one. Threads cannot be killed, so the nodes have continued
     * since the cut. This method stops them, and discards everything that they have written since.
     */
    boolean finishPowerCut() throws IOException, InterruptedException {
        Path image;
        synchronized (this) {
            image = cut;
            cut = null;
        }
        if (image != null) {
            returnTo(image);
        }
        return image != null;
    }

    void cutPower() throws IOException, InterruptedException {
        returnTo(image());
    }

    private void returnTo(Path image) throws IOException, InterruptedException {
        SiteHost.stopAll(hosts);
        Files.move(disks, image.resolveSibling("after-" + image.getFileName()));
        Files.move(image, disks);
        note("the disks are as they were at the power cut");
    }

    /** Copies all disks as of one moment, by copying changed files until none has changed. */
    synchronized Path image() throws IOException {
        Path image = root.resolve("image-" + images++);
        Map<Path, String> copied = Map.of();
        for (int attempt = 0; attempt < 1_000; attempt++) {
            try {
                Map<Path, String> current = versions();
                if (current.equals(copied)) {
                    return image;
                }
                for (Path old : copied.keySet()) {
                    if (!current.containsKey(old)) {
                        FileTrees.delete(image.resolve(old));
                    }
                }
                for (Map.Entry<Path, String> file : current.entrySet()) {
                    if (!file.getValue().equals(copied.get(file.getKey()))) {
                        Files.copy(
                                disks.resolve(file.getKey()),
                                image.resolve(file.getKey()),
                                StandardCopyOption.REPLACE_EXISTING);
                    }
                }
                copied = current;
            } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
                FileTrees.delete(image);
                copied = Map.of();
            }
        }
        throw new IOException("cannot copy " + disks + ", because its files keep changing");
    }

    private Map<Path, String> versions() throws IOException {
        Map<Path, String> versions = new TreeMap<>();
        try (Stream<Path> files = Files.walk(disks)) {
            for (Path file : files.toList()) {
                BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                if (!now.isOther()) {
                    versions.put(
                            disks.relativize(file),
                            now.isDirectory() ? "" : now.fileKey() + " " + now.size() + " " + now.lastModifiedTime());
                }
            }
        }
        return versions;
    }

    /** Replaces a stopped host's volume with its copy in an image. */
    void boot(SiteHost host, Path image) throws IOException {
        FileTrees.delete(host.volume);
        Directories.copy(image.resolve(host.name), host.volume);
    }

    @Override
    public void close() throws InterruptedException {
        cutPowerAfter(0);
        try (journal) {
            SiteHost.stopAll(hosts);
            spare.stop();
        }
    }
}
