package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.node.QuorliteNode;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.StartIntent;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A host with one volume, which runs either the agent or a replica inside an application. Not thread-safe. */
final class SiteHost {
    final String name;
    final String address;
    final Path volume;
    final Path data;
    final boolean replica;
    private final Site site;
    private final String hostName;
    private @Nullable NodeThread run;

    record Reply(int exitCode, String text) {}

    SiteHost(Site site, int ordinal, boolean replica) {
        this(site, "db-" + ordinal, "db-" + ordinal, Site.hostName(site.network, "db-" + ordinal), ordinal, replica);
    }

    private SiteHost(Site site, String name, String disk, String hostName, int ordinal, boolean replica) {
        this.site = site;
        this.name = name;
        this.hostName = hostName;
        this.replica = replica;
        address = Site.address(site.network, ordinal);
        volume = site.disks.resolve(disk);
        data = volume.resolve("data");
    }

    /**
     * Boots a further host from the current state of this host's volume, and returns that host without starting it.
     *
     * @param moved whether the copy advertises its own address; otherwise it only listens there
     */
    SiteHost copy(boolean moved) throws IOException {
        SiteHost copy = new SiteHost(
                site, name, "copy", moved ? Site.copyName(site.network, name) : hostName, Site.COPY, replica);
        site.boot(copy, site.image());
        if (!replica && moved) {
            assertThat(copy.command("recover set-addresses " + name + "=" + copy.address)
                            .exitCode())
                    .isZero();
        } else if (!replica) {
            Path config = copy.data.resolve("config.yaml");
            Files.writeString(config, Files.readString(config).replace(address + ":", copy.address + ":"));
        }
        return copy;
    }

    NodeThread start() {
        if (run == null || !run.isAlive()) {
            run = new NodeThread(volume.getFileName().toString(), this::runNode);
        }
        return run;
    }

    /** Starts an application that still has the {@code init()} of its first deployment. */
    NodeThread startWithInit(Map<String, String> settings) {
        run = new NodeThread(
                name,
                out -> runApplication(QuorliteNode.builder(data).name(name).init(), settings));
        return run;
    }

    private int runNode(PrintWriter out) throws Exception {
        if (address.equals(Site.address(site.network, Site.COPY))) {
            SimulatedOs.useOwnRegistry();
        }
        return replica ? runReplica() : runAgent(out);
    }

    /** Runs the check of {@code node-agent start}, and then the node. */
    private int runAgent(PrintWriter out) throws IOException {
        var unused = DirectoryStart.prepare(new DataFolder(data), StartIntent.START);
        return execute("run", out);
    }

    private int runReplica() throws Exception {
        return runApplication(
                QuorliteNode.builder(data).replicas(site.hosts.size(), "the shared secret of the simulated replicas"),
                site.settings);
    }

    private int runApplication(QuorliteNode.Builder builder, Map<String, String> settings) throws Exception {
        builder.advertise(hostName).set("listen.peer", address + ":2380").set("listen.admin", address + ":2382");
        settings.forEach(builder::set);
        try (QuorliteNode node = builder.start()) {
            node.terminated().get();
        }
        return 0;
    }

    /** Returns the latest run, or null if the node has not been started since it was stopped. */
    @Nullable NodeThread run() {
        return run;
    }

    void stop() throws InterruptedException {
        stopAll(List.of(this));
    }

    static void stopAll(List<SiteHost> hosts) throws InterruptedException {
        List<NodeThread> runs =
                hosts.stream().map(SiteHost::run).filter(Objects::nonNull).toList();
        hosts.forEach(host -> host.run = null);
        runs.forEach(NodeThread::destroy);
        for (NodeThread run : runs) {
            run.waitFor();
        }
    }

    @Nullable Node node() {
        return run == null ? null : run.node();
    }

    boolean isReady() {
        Node node = node();
        try {
            return node != null && node.store().recentReplication().leaderId() != 0 && node.isReady(1_000);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the options with which a command creates a node on this host. */
    String identity() {
        return " --name " + name + " --advertise " + address;
    }

    /** Runs a command line of {@code node-agent}, and notes it in the site's journal. */
    Reply command(String line) {
        StringWriter text = new StringWriter();
        Reply reply = new Reply(execute(line, new PrintWriter(text, true)), text.toString());
        site.note(volume.getFileName() + "$ " + line + "\n" + reply.text + "exit code " + reply.exitCode);
        return reply;
    }

    private int execute(String line, PrintWriter out) {
        String[] words = Pattern.compile("\"([^\"]*)\"|\\S+")
                .matcher(line.contains("--data-dir") ? line : line + " --data-dir " + data)
                .results()
                .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
                .toArray(String[]::new);
        return CommandLines.execute(Map.of(), parser -> parser.setOut(out).setErr(out), words);
    }
}
