package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.Colours;
import io.quorlite.agent.cli.common.StatusTable;
import io.quorlite.agent.etcd.EtcdCommand;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.support.load.TrainingWorkload;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The training run for the JVM's CDS archive or AOT cache. It runs a standalone node with a client, then a cluster, so
 * that the JVM records the classes that they load. The launcher script runs it once per build; nodes and commands then
 * start in about half the time. The nodes stop when the JVM exits. Not thread-safe.
 *
 * <p>The archive stores classes roughly in load order, and only the pages that a process touches use memory. The
 * standalone node therefore runs first, so that the classes that a node needs are not interleaved with those of CLI
 * commands.
 */
final class TrainingRun {
    private static final String HOST = "127.0.0.1";
    private static final int STEP_SECONDS = 60;
    private static final long POLL_MILLIS = 20;

    /**
     * How long the standalone node is left idle after its start, so that its background tasks run and their classes are
     * recorded.
     */
    private static final long IDLE_MILLIS = 2_000;

    /**
     * The standalone node serves the cluster's number of workload rounds divided by this value. That is enough to add
     * plaintext connections and a single-node cluster to the JIT's method profiles, yet leaves most methods below C2's
     * compile threshold until the cluster has run them too.
     */
    private static final int STANDALONE_ROUNDS_DIVISOR = 20;

    /** The cluster serves its number of rounds divided by this value again, during leadership transfers. */
    private static final int TRANSFER_ROUNDS_DIVISOR = 20;

    private final Path directory;
    private final boolean recordOnlyNodes;
    private final PrintWriter err;
    private final PrintWriter nowhere = new PrintWriter(Writer.nullWriter());

    /**
     * Creates the training run.
     *
     * @param directory the directory for the nodes' data; its path must be short, because it holds Unix sockets
     * @param recordOnlyNodes whether CLI commands and clients run in separate processes, so that this JVM records only
     *     the nodes' classes
     * @param err receives error messages; a failed step only leaves some classes out of the CDS archive
     */
    TrainingRun(Path directory, boolean recordOnlyNodes, PrintWriter err) {
        this.directory = directory;
        this.recordOnlyNodes = recordOnlyNodes;
        this.err = err;
    }

    /**
     * Runs a standalone node and a cluster in this JVM, so that the JVM records their classes.
     *
     * @param rounds the rounds of {@link TrainingWorkload#runRounds} that the cluster serves, so that the JVM can also
     *     record method profiles; 0 for no workload
     * @return false if any step failed; later steps run regardless
     */
    boolean run(int rounds) throws InterruptedException {
        return attempt(() -> standaloneNode(rounds))
                & (recordOnlyNodes || attempt(this::commandsWithoutNode))
                & attempt(() -> cluster(rounds))
                & (!recordOnlyNodes || attempt(this::etcdMember));
    }

    /**
     * Runs CLI commands in this JVM against a node in a separate process, so that the JVM records only the classes of
     * the commands. Returns false if any step failed.
     */
    boolean runCommands() throws InterruptedException {
        return attempt(this::commandsWithoutNode) & attempt(this::nodeInAnotherProcess);
    }

    @FunctionalInterface
    private interface Step {
        void play() throws IOException, InterruptedException;
    }

    private boolean attempt(Step part) throws InterruptedException {
        try {
            part.play();
            return true;
        } catch (IOException | RuntimeException e) {
            err.println(e);
            err.flush();
            return false;
        }
    }

    /**
     * Runs a few CLI commands that need no running node, with their output discarded, to load the classes that all
     * commands share.
     */
    private void commandsWithoutNode() {
        for (String commandLine :
                List.of("status --data-dir /nonexistent -o json", "config show --origin", "sysinfo", "help")) {
            execute(nowhere, nowhere, commandLine.split(" "));
        }
        ClusterStatus empty = Json.read(
                "{\"clusterId\":\"0000000000000000\",\"quorum\":{\"voters\":1},\"members\":[],\"alarms\":[],\"warnings\":[]}",
                ClusterStatus.class);
        StatusTable.of(empty, false, Instant.now(), Colours.OFF, CharSequence::toString);
    }

    private void standaloneNode(int rounds) throws IOException, InterruptedException {
        Host alone = new Host("alone");
        var unused = start(alone);
        TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
        if (recordOnlyNodes) {
            executeOrThrow("warm-up", "--calls", Integer.toString(alone.clientPort()));
        } else {
            TrainingWorkload.callOnce(alone.clientPort());
        }
        call(List.of(alone), rounds / STANDALONE_ROUNDS_DIVISOR);
    }

    /** Runs a member of the {@code etcd} command, which has its own flags, listeners and certificates. */
    private void etcdMember() throws IOException, InterruptedException {
        Host host = new Host("etcd");
        String clientUrl = "https://" + HOST + ":" + host.clientPort();
        String peerUrl = "https://" + HOST + ":" + Host.freePort();
        List<String> flags = List.of(
                "--data-dir=" + host.data(),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl,
                "--auto-tls",
                "--peer-auto-tls");
        Thread member = DaemonThreads.start("etcd", () -> EtcdCommand.execute(flags, Map.of(), System.out, System.err));
        awaitPort(member, host.clientPort());
        TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
    }

    private void call(List<Host> hosts, int rounds, String... options) {
        if (rounds > 0) {
            List<String> commandLine = new ArrayList<>(List.of("warm-up", "--rounds=" + rounds));
            hosts.forEach(host -> commandLine.add("--calls=" + host.clientPort()));
            commandLine.addAll(List.of(options));
            executeOrThrow(commandLine.toArray(String[]::new));
        }
    }

    /** Starts a node on a daemon thread and waits until it listens. */
    private Thread start(Host host) throws InterruptedException {
        Thread node = DaemonThreads.start("run", () -> run(host));
        awaitPort(node, host.clientPort());
        return node;
    }

    /** Runs a node on the calling thread. */
    private void run(Host host) {
        execute(nowhere, err, host.commandLine("run"));
    }

    private static void awaitPort(Thread node, int port) throws InterruptedException {
        long deadlineNanos = deadline();
        while (true) {
            try (Socket socket = new Socket(HOST, port)) {
                return;
            } catch (IOException e) {
                requireRunning(node, deadlineNanos, "it is not listening on port " + port);
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(STEP_SECONDS);
    }

    private static void requireRunning(Thread node, long deadlineNanos, String problem) {
        if (!node.isAlive() || System.nanoTime() > deadlineNanos) {
            throw new AgentException(ErrorKind.TIMEOUT, "the warm-up node is not running: " + problem);
        }
    }

    private void cluster(int rounds) throws IOException, InterruptedException {
        Host first = new Host("first");
        NodeSetup setup = NodeSetup.of(new DataFolder(first.data()), first.settings());
        setup.checkHost();
        setup.write();
        begin(first);
        Host second = join(first, "newcomer");
        if (rounds > 0) {
            // Add a third voter, so that the training also covers entries that commit before every follower has
            // acknowledged them.
            List<Host> voters = List.of(first, second, join(first, "third"));
            String pki = "--pki=" + new DataFolder(first.data()).pki();
            call(voters, rounds, pki);
            whileLeaderMoves(first, () -> call(voters, rounds / TRANSFER_ROUNDS_DIVISOR, pki));
        }
        if (!recordOnlyNodes) {
            runStatusCommands(second);
        }
    }

    /** Runs a workload during leadership transfers. A node would otherwise load their classes while writes wait. */
    private void whileLeaderMoves(Host member, Runnable workload) throws InterruptedException {
        AtomicBoolean done = new AtomicBoolean();
        Thread mover = DaemonThreads.start("move-leader", () -> {
            while (!done.get()) {
                execute(
                        new StringWriter(),
                        "move-leader",
                        "--data-dir",
                        member.data().toString());
            }
        });
        try {
            workload.run();
        } finally {
            done.set(true);
            mover.join();
        }
    }

    private Host join(Host member, String name) throws IOException, InterruptedException {
        String token = token(member);
        Host joiningNode = new Host(name);
        executeOrThrow(joiningNode.commandLine("join", token, "--no-start"));
        begin(joiningNode);
        // This second join finds the node running, and waits until the node has a role.
        executeOrThrow(joiningNode.commandLine("join", token));
        return joiningNode;
    }

    /** The commands that create a node run outside, because every other command would pay for loading their classes. */
    private void nodeInAnotherProcess() throws IOException {
        Host host = new Host("first");
        String data = " --data-dir " + host.data();
        try {
            if (executeOutside(new StringWriter(), host.commandLine("init")) != ExitCode.OK.number()) {
                throw new AgentException(ErrorKind.INTERNAL_ERROR, "init failed");
            }
            runStatusCommands(host);
            execute(nowhere, nowhere, ("kv get missing" + data).split(" "));
            Path csv = Files.writeString(directory.resolve("rows.csv"), "a,b\n1,x\n");
            for (String script : List.of(
                    ".import " + csv + " t",
                    "BEGIN; INSERT INTO t VALUES (2, 'y'); COMMIT; SELECT * FROM t",
                    ".dump")) {
                executeOrThrow(
                        "sql",
                        "--create",
                        "a",
                        "-c",
                        script,
                        "--data-dir",
                        host.data().toString());
            }
            Path backup = directory.resolve("backup.db");
            for (String command : List.of("kv list", "backup create -f " + backup, "restore --yes " + backup)) {
                executeOrThrow((command + data).split(" "));
            }
        } finally {
            executeOutside(new StringWriter(), ("stop" + data).split(" "));
        }
    }

    private void runStatusCommands(Host host) {
        for (String command : List.of("members", "status", "token list")) {
            executeOrThrow((command + " --data-dir " + host.data()).split(" "));
        }
    }

    private String token(Host member) {
        return executeOrThrow(
                        "add-node", "-o", "quiet", "--data-dir", member.data().toString())
                .strip();
    }

    /** Starts a node and waits until it serves requests. */
    private void begin(Host host) throws InterruptedException {
        Thread node = start(host);
        String[] ready = {"status", "--wait", "ready", "--data-dir", host.data().toString()};
        long deadlineNanos = deadline();
        while (execute(new StringWriter(), ready) == ErrorKind.UNREACHABLE.number()) { // the admin socket is not up yet
            requireRunning(node, deadlineNanos, "no response from the admin socket in " + host.data());
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private String executeOrThrow(String... arguments) {
        StringWriter out = new StringWriter();
        int exitCode = execute(out, arguments);
        if (exitCode != ExitCode.OK.number()) {
            throw new AgentException(ErrorKind.of(exitCode), arguments[0] + " failed");
        }
        return out.toString();
    }

    private int execute(StringWriter out, String... arguments) {
        return recordOnlyNodes ? executeOutside(out, arguments) : execute(new PrintWriter(out), err, arguments);
    }

    private static int executeOutside(StringWriter out, String... arguments) {
        List<String> command = new ArrayList<>(BackgroundProcess.launcher());
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            out.write(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            return process.waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ErrorKind.TIMEOUT.number();
        }
    }

    private static int execute(PrintWriter out, PrintWriter err, String... arguments) {
        return CommandLines.execute(Map.of(), parser -> parser.setOut(out).setErr(err), arguments);
    }

    /**
     * The data directory and free loopback ports of one node in the training run. They are passed as command-line
     * options, so that the user's environment variables cannot override them.
     */
    private final class Host {
        private final Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        private final int clientPort = freePort();
        private final Path data;

        Host(String name) throws IOException {
            data = directory.resolve(name);
            settings.put(SettingKey.NAME, name);
            settings.put(SettingKey.DATA_DIR, data.toString());
            settings.put(SettingKey.ADVERTISE_HOST, HOST);
            settings.put(SettingKey.LISTEN_CLIENT, HOST + ":" + clientPort);
            settings.put(SettingKey.LISTEN_PEER, HOST + ":" + freePort());
            settings.put(SettingKey.LISTEN_ADMIN, HOST + ":" + freePort());
        }

        Path data() {
            return data;
        }

        int clientPort() {
            return clientPort;
        }

        Map<SettingKey, String> settings() {
            return settings;
        }

        /** Returns {@code command} followed by this node's settings as options. */
        String[] commandLine(String... command) {
            List<String> commandLine = new ArrayList<>(List.of(command));
            settings.forEach((key, value) -> commandLine.addAll(List.of(key.option(), value)));
            return commandLine.toArray(String[]::new);
        }

        private static int freePort() throws IOException {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            }
        }
    }
}
