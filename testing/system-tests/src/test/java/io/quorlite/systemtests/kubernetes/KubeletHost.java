package io.quorlite.systemtests.kubernetes;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A host with containerd and a kubelet, in namespaces from which no traffic leaves. The scripts are in the resource
 * folder {@code kubelet}. Closing the host kills all of its processes.
 */
final class KubeletHost implements AutoCloseable {

    private static final Path SCRIPT = ROOT.resolve("testing/system-tests/src/test/resources/kubelet/host");
    private static final Path TOOLS = ROOT.resolve("target/kubelet-host");
    private static final Duration LIMIT = Duration.ofMinutes(6);

    private final Path state;
    private final Path image;
    private final Map<String, String> environment;
    private final Process process;

    private KubeletHost(Path state, Path image, Map<String, String> environment) throws IOException {
        this.state = state;
        this.image = image;
        this.environment = environment;
        ProcessBuilder builder = new ProcessBuilder(SCRIPT.toString(), state.toString(), "boot")
                .redirectErrorStream(true)
                .redirectOutput(state.resolve("boot.log").toFile());
        builder.environment().putAll(environment);
        this.process = builder.start();
    }

    /** Starts a host in the empty directory {@code state}, or skips the test with the reason why that is impossible. */
    static KubeletHost boot(Path state) throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "running a kubelet needs root");
        assumeTrue(
                Files.exists(Path.of("/sys/fs/cgroup/cpuset/cpuset.cpus")), "the kubelet's test host needs cgroup v1");
        assumeTrue(Files.exists(TOOLS.resolve("complete")), "no containerd and Helm: run .ci/install-kubelet-host");
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        String path = String.join(
                ":",
                KubePrograms.require("kubelet").resolveSibling("").toString(),
                RealEtcd.binDirectory().orElseThrow().toString(),
                "/usr/bin:/usr/sbin:/bin:/sbin");
        KubeletHost host = new KubeletHost(state, image(), Map.of("TOOLS", TOOLS.toString(), "PATH", path));
        Waiting.until("the host", LIMIT, () -> Files.exists(state.resolve("ready")) || !host.process.isAlive());
        if (!host.process.isAlive()) {
            host.close();
            assumeTrue(
                    false,
                    "this machine does not permit the kubelet's test host: "
                            + Files.readString(state.resolve("boot.log")));
        }
        return host;
    }

    private static Path image() throws IOException {
        Path archives = ROOT.resolve("dist/target");
        Optional<Path> archive = Optional.empty();
        if (Files.isDirectory(archives)) {
            try (Stream<Path> files = Files.list(archives)) {
                archive = files.filter(file -> file.toString().endsWith(".oci.tar"))
                        .findFirst();
            }
        }
        assumeTrue(archive.isPresent(), "no container image in " + archives + ": ./mvnw -Pdist package builds it");
        return archive.orElseThrow();
    }

    /** Runs {@code kubeadm init}, with the real etcd or with the image that {@code repositoryAndTag} names. */
    void init(String repositoryAndTag) throws IOException, InterruptedException {
        run("kubeadm_init '" + image + "' " + repositoryAndTag);
    }

    /** Runs a shell script that must succeed inside the host, and returns its standard output. */
    String run(String script) throws IOException, InterruptedException {
        CommandResult result = attempt(script);
        assertThat(result.exitCode()).as("%s%n%s", script, result.all()).isZero();
        return result.out().strip();
    }

    CommandResult attempt(String script) throws IOException, InterruptedException {
        return RunningCommand.start(SCRIPT, state, environment, state.toString(), "run", script)
                .await(LIMIT.toSeconds());
    }

    /** Repeats a shell script until it succeeds. */
    void await(String script) throws InterruptedException {
        Waiting.until(script, LIMIT, () -> attempt(script).exitCode() == 0);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (process.isAlive()) { // the report shows this output only after a failure
            System.out.println(attempt("tail -n 40 /var/log/kubelet.log /var/log/pods/*/{etcd,quorlite}/*.log")
                    .out());
        }
        process.destroyForcibly().waitFor();
        Waiting.until(
                "the host's cgroups to be deleted",
                Duration.ofMinutes(1),
                () -> RunningCommand.start(SCRIPT, state, environment, state.toString(), "clean")
                                .await(60)
                                .exitCode()
                        == 0);
    }
}
