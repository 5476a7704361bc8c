package io.quorlite.systemtests.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A host for kubeadm, made of a network namespace and a mount namespace, so that each host has kubeadm's fixed ports
 * and the same paths for its own files. Quorlite's {@code etcd} is the first on the host's PATH.
 */
final class ControlPlaneHost implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    private final int number;
    private final Path root;
    private final Path files;
    private final Process holder;
    private final List<Process> processes = new ArrayList<>();

    private ControlPlaneHost(int number, Path root, Path files, Process holder) {
        this.number = number;
        this.root = root;
        this.files = files;
        this.holder = holder;
    }

    /** Skips the test unless this process may create namespaces and links. */
    static void requireNamespaces() throws IOException, InterruptedException {
        String script =
                "unshare -n -m sh -c 'ip link add br0 type bridge && ip link add veth0 type veth peer name veth1 && curl --version'";
        Process process = new ProcessBuilder("sh", "-c", script)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assumeTrue(process.waitFor() == 0, "needs root, unshare, nsenter, ip and curl");
    }

    /**
     * Creates a host that is not yet connected.
     *
     * @param folder the test's directory, in which the host's own files appear under {@code host}
     */
    static ControlPlaneHost create(Path folder, int number) throws IOException, InterruptedException {
        Path root = folder.resolve("cp" + number);
        Path files = Files.createDirectories(folder.resolve("host"));
        Path real = Files.createDirectories(Path.of(root + files.toString()));
        Path created = root.resolve("created");
        String script = "mount --bind \"$0\" \"$1\" && ip link set lo up && : >\"$2\" && exec sleep 900";
        Process holder = new ProcessBuilder(
                        "unshare",
                        "-n",
                        "-m",
                        "sh",
                        "-c",
                        script,
                        real.toString(),
                        files.toString(),
                        created.toString())
                .start();
        Waiting.until("the namespaces of host " + number, LIMIT, () -> Files.exists(created));
        return new ControlPlaneHost(number, root, files, holder);
    }

    /** Gives this host the bridge that the other hosts connect to. */
    void createNetwork() throws IOException, InterruptedException {
        shell("ip link add br0 type bridge && ip addr add " + address() + "/24 dev br0 && ip link set br0 up");
    }

    void connectTo(ControlPlaneHost first) throws IOException, InterruptedException {
        String link = "veth" + number;
        first.shell("ip link add " + link + " type veth peer name eth0 netns " + holder.pid() + " && ip link set "
                + link + " master br0 up");
        shell("ip addr add " + address() + "/24 dev eth0 && ip link set eth0 up");
    }

    String name() {
        return "cp" + number;
    }

    String address() {
        return "192.0.2." + number;
    }

    /** Returns the path of one of the host's own files, as the host's programs see it. */
    Path inside(String name) {
        return files.resolve(name);
    }

    /** Returns where the test finds the file that kubeadm, which runs in a chroot, knows as {@code path}. */
    Path outside(Object path) {
        return Path.of(root + path.toString());
    }

    /** Starts kubeadm with the configuration in the host's {@code /kubeadm.yaml}. */
    Process startKubeadm(String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("kubeadm", "--rootfs=" + root, "--config=/kubeadm.yaml"));
        command.addAll(1, List.of(arguments.split(" ")));
        return start("kubeadm", command);
    }

    void kubeadm(String arguments) throws IOException, InterruptedException {
        requireSuccess(startKubeadm(arguments), "kubeadm " + arguments);
    }

    void requireSuccess(Process process, String description) throws InterruptedException {
        if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new AssertionError(description + " failed on " + name());
        }
    }

    /** Starts a program on the host. Its output is appended to the log {@code name}. */
    Process start(String name, List<String> command) throws IOException {
        Process process = onHost(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        root.resolve(name + ".log").toFile()))
                .start();
        processes.add(process);
        return process;
    }

    /** Runs a program on the host until it exits. */
    CommandResult run(List<String> command) throws IOException, InterruptedException {
        Path out = Files.createTempFile(root, "out", ".txt");
        Path err = Files.createTempFile(root, "err", ".txt");
        Process process = onHost(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        processes.add(process);
        if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError(command + " did not finish on " + name());
        }
        return new CommandResult(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    private void shell(String script) throws IOException, InterruptedException {
        run(List.of("sh", "-c", script)).expect(0, script);
    }

    private ProcessBuilder onHost(List<String> command) {
        List<String> all = new ArrayList<>(List.of("nsenter", "-t", Long.toString(holder.pid()), "-n", "-m", "--"));
        all.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(all);
        builder.environment().keySet().removeIf(variable -> variable.matches("(?i)(https?|all)_proxy"));
        builder.environment().put("NODE_AGENT_HEAP", "256m");
        builder.environment()
                .put(
                        "PATH",
                        Launcher.path().getParent()
                                + File.pathSeparator
                                + KubePrograms.require("kubeadm").getParent()
                                + File.pathSeparator
                                + System.getenv("PATH"));
        return builder;
    }

    /** Kills the host's programs, and prints their logs, which are shown only if the test fails. */
    @Override
    public void close() throws IOException, InterruptedException {
        processes.add(holder);
        for (Process process : processes) {
            process.destroyForcibly().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        for (String name : List.of("kubeadm.log", "etcd.log")) {
            if (Files.exists(root.resolve(name))) {
                System.out.println("== " + name() + " " + name + "\n" + Files.readString(root.resolve(name)));
            }
        }
    }
}
