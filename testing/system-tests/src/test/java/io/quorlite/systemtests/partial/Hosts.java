package io.quorlite.systemtests.partial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.fixture.PrivateShell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Three hosts {@code n1} to {@code n3} at 10.0.0.1 to 10.0.0.3, each a network namespace on one bridge. A host's
 * interface is {@code eth0}, and the bridge's end of its cable has the host's name. Not thread-safe.
 */
final class Hosts implements AutoCloseable {
    private static final String SET_UP = """
            mount -t tmpfs none /run && ip link add lan type bridge && ip link set lan up &&
            for i in 1 2 3; do
              ip netns add n$i && ip link add n$i type veth peer name eth0 netns n$i &&
              ip link set n$i master lan up && ip -n n$i link set lo up &&
              ip -n n$i address add 10.0.0.$i/24 dev eth0 && ip -n n$i link set eth0 gso_max_segs 1 up &&
              ip link set n$i gso_max_segs 1 || break
            done && ip -n n3 link show eth0""";

    private final Path folder;
    private final PrivateShell shell;

    /** Creates the hosts, or skips the test if this machine cannot. */
    Hosts(Path folder) throws IOException, InterruptedException {
        assumeTrue(PrivateShell.isAllowed(), "this user may not create network namespaces");
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        this.folder = folder;
        this.shell = new PrivateShell(
                folder,
                List.of(
                        Objects.requireNonNull(Launcher.path().getParent()),
                        RealEtcd.binDirectory().orElseThrow().toAbsolutePath(),
                        Path.of("/usr/sbin")));
        run("export NODE_AGENT_HEAP=256m");
        require(SET_UP, "this machine cannot create a bridge with veth pairs");
    }

    /** Runs a command that needs a kernel feature or a tool, and skips the test if the command fails. */
    void require(String command, String reason) throws IOException, InterruptedException {
        PrivateShell.Ended ended = shell.run(command);
        assumeTrue(ended.exitCode() == 0, reason + ": " + ended.printed());
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String command) throws IOException, InterruptedException {
        PrivateShell.Ended ended = shell.run(command);
        assertThat(ended.exitCode()).as(command + "\n" + ended.printed()).isZero();
        return String.join("\n", ended.printed());
    }

    /** Returns the command line that runs {@code node-agent} on a host. */
    String agent(int host, String arguments) {
        return "ip netns exec n" + host + " node-agent " + arguments + " --data-dir " + folder.resolve("n" + host);
    }

    /** Returns the command line that runs {@code etcdctl} on a host, against the host's own node. */
    String etcdctl(int host, String network, String arguments) {
        return "ip netns exec n%1$d etcdctl --endpoints https://%2$s%1$d:2379 --cacert n%1$d/pki/ca.crt --cert n%1$d/pki/client.crt --key n%1$d/pki/client.key %3$s"
                .formatted(host, network, arguments);
    }

    String etcdctl(int host, String arguments) {
        return etcdctl(host, "10.0.0.", arguments);
    }

    void init(String options) throws IOException, InterruptedException {
        run(agent(1, "init --name n1 --advertise 10.0.0.1 " + options));
    }

    /** Returns the command line that joins a host to the cluster of {@code n1}. */
    String join(int host) {
        return agent(
                host, "join $(" + agent(1, "add-node -o quiet") + ") --name n" + host + " --advertise 10.0.0." + host);
    }

    /** Creates a highly available cluster that {@code n1} leads. */
    void formCluster() throws IOException, InterruptedException {
        init("");
        run(join(2));
        run(join(3));
        run(agent(1, "status --wait ha --timeout 60s"));
    }

    /** Runs {@code status} on a host until its output contains {@code text}, and returns that result. */
    PrivateShell.Ended awaitStatus(int host, String text) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(40);
        PrivateShell.Ended status;
        do {
            status = shell.run(agent(host, "status"));
        } while (!String.join("\n", status.printed()).contains(text) && System.nanoTime() - endNanos < 0);
        assertThat(String.join("\n", status.printed())).contains(text);
        return status;
    }

    /** Writes a value of {@code bytes} through a host, and retries for at most 10 s. */
    void assertWrites(int host, int bytes) throws IOException, InterruptedException {
        String put = etcdctl(host, "--command-timeout 2s put key " + "x".repeat(bytes));
        run("timeout 10 bash -c \"until " + put + "; do sleep 0.1; done\"");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        shell.close();
    }
}
