package io.quorlite.benchmarks.soak.cluster;

import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The three nodes of a soak test, with default settings: mutual TLS and the standard ports. Each node has its own
 * loopback address in a random subnet, so that several clusters can run at once. Closing stops the nodes and deletes
 * their files.
 */
public final class Members implements AutoCloseable {
    public static final int SIZE = 3;

    private final Path folder;
    private final List<SoakNode> members = new ArrayList<>();

    /**
     * Prepares the nodes without starting them.
     *
     * @param leak the resource that the second node leaks on purpose; normally {@link Leak#NONE}
     * @param seconds the approximate duration of the run
     */
    public Members(Path launcher, Path folder, Leak leak, double seconds) throws IOException {
        this.folder = Files.createDirectories(folder).toAbsolutePath();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String network = "127." + random.nextInt(210, 250) + "." + random.nextInt(250) + ".";
        // Log each process's garbage collections to a file, because the heap size after a collection is not otherwise
        // visible from outside.
        String log = "-Xlog:gc:file=" + this.folder + "/gc-%p.log::filecount=0";
        for (int i = 1; i <= SIZE; i++) {
            String options =
                    i == Leak.NODE && leak != Leak.NONE ? log + " " + leak.jvmOption(this.folder, seconds) : log;
            members.add(new SoakNode(launcher, this.folder, "n" + i, network + (10 + i), options));
        }
    }

    public List<SoakNode> all() {
        return members;
    }

    public Path folder() {
        return folder;
    }

    /** Initializes the first node, joins the others, and waits until the cluster can tolerate a node failure. */
    public void form() throws IOException, InterruptedException {
        members.get(0).init();
        for (SoakNode joiningNode : members.subList(1, SIZE)) {
            joiningNode.join(members.get(0));
        }
        members.get(0).run("status", "--wait", "ha", "--timeout", "120s");
    }

    /** Copies the nodes' logs to the results directory. */
    public void copyLogs(Path results) throws IOException {
        Files.createDirectories(results);
        for (SoakNode member : members) {
            Path log = member.directory().resolve("node.log");
            if (Files.exists(log)) {
                Files.copy(log, results.resolve(member.name() + ".log"), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Stops all nodes without deleting their files. */
    public void end() throws InterruptedException {
        for (SoakNode member : members) {
            member.end();
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        end();
        FileTrees.delete(folder);
    }
}
