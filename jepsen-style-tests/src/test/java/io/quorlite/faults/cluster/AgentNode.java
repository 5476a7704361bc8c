package io.quorlite.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.ManagedChannel;
import io.quorlite.agent.cli.InProcessCommand;
import io.quorlite.etcd.proto.rpc.HashKVRequest;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Launcher;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A simulated host with a data directory and an address, on which tests run {@code node-agent} commands. Not
 * thread-safe.
 */
public final class AgentNode implements AutoCloseable {
    static final int OK = 0;
    static final int NO_LEADER = 4;
    static final int REFUSED = 5;
    static final int PREFLIGHT = 13;

    private static final long COMMAND_SECONDS = 120;
    private static final boolean COMMANDS_AS_PROCESSES = Boolean.getBoolean("test.commandsAsProcesses");

    private final Path folder;
    private final String name;
    private final String address;
    private final Map<String, String> environment = new TreeMap<>();
    private @Nullable ManagedChannel channel;
    private boolean commandsAsProcesses = COMMANDS_AS_PROCESSES;

    AgentNode(Path folder, String name, String address, Map<String, String> environment) {
        this.folder = folder;
        this.name = name;
        this.address = address;
        this.environment.putAll(environment);
    }

    String name() {
        return name;
    }

    String address() {
        return address;
    }

    public Path directory() {
        return folder.resolve(name);
    }

    public Path pki(String file) {
        return directory().resolve("pki").resolve(file);
    }

    public String url() {
        return "https://" + address + ":2379";
    }

    /** Sets an environment variable for all later commands and the nodes that they start. */
    void environment(String variable, String value) {
        environment.put(variable, value);
    }

    // ---- commands

    /** Makes {@link #run} start a process for every command, as a user's shell does. */
    void runCommandsAsProcesses() {
        commandsAsProcesses = true;
    }

    public RunningCommand begin(String... arguments) throws IOException {
        return begin(Launcher.path(), arguments);
    }

    RunningCommand begin(Path launcher, String... arguments) throws IOException {
        return RunningCommand.start(launcher, folder, environment, withDirectory(arguments));
    }

    /**
     * Runs a command to completion: in this JVM if possible, and as a process if the host has its own environment
     * variables.
     */
    CommandResult run(String... arguments) throws IOException, InterruptedException {
        boolean inProcess = !commandsAsProcesses && environment.isEmpty() && InProcessCommand.supports(arguments[0]);
        return inProcess ? query(arguments) : begin(arguments).await(COMMAND_SECONDS);
    }

    /** Runs a command in this JVM. Tests poll with such commands, and a process for each poll would occupy a whole core. */
    private CommandResult query(String... arguments) {
        return InProcessCommand.run(environment, withDirectory(arguments));
    }

    private String[] withDirectory(String... arguments) {
        return with(new String[] {"--data-dir", directory().toString()}, arguments);
    }

    public CommandResult ok(String... arguments) throws IOException, InterruptedException {
        return exits(OK, arguments);
    }

    CommandResult exits(int exitCode, String... arguments) throws IOException, InterruptedException {
        CommandResult done = run(arguments);
        return done.expect(exitCode, String.join(" ", arguments) + log());
    }

    void init(String... more) throws Exception {
        ok(with(more, "init", "--name", name, "--advertise", address));
    }

    String token(String... more) throws Exception {
        return ok(with(more, "add-node", "-o", "quiet")).out().strip();
    }

    String[] joining(String token, String... more) {
        return with(more, "join", token, "--name", name, "--advertise", address);
    }

    /** Joins the cluster with a new token from {@code member}. */
    void joinBy(AgentNode member, String... more) throws Exception {
        ok(joining(member.token(), more));
    }

    private static String[] with(String[] more, String... first) {
        List<String> all = new ArrayList<>(List.of(first));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    // ---- status

    /**
     * Returns the JSON output of {@code status}.
     *
     * @throws IOException if the node does not respond, for example while it starts or stops; pollers retry
     */
    JsonObject status() throws IOException, InterruptedException {
        CommandResult done = query("status", "-o", "json");
        if (!done.out().startsWith("{")) {
            throw new IOException("no status of " + name + ": " + done.all());
        }
        return JsonParser.parseString(done.out()).getAsJsonObject();
    }

    /** Returns each member's role by name, or {@code down} for a member that is down. */
    Map<String, String> roles() throws IOException, InterruptedException {
        Map<String, String> roles = new TreeMap<>();
        for (JsonElement each : status().getAsJsonArray("members")) {
            JsonObject member = each.getAsJsonObject();
            String role = member.get("role").getAsString();
            roles.put(
                    member.get("name").getAsString(),
                    member.get("state").getAsString().equals("down") ? "down" : role);
        }
        return roles;
    }

    /** Returns the member names, as the {@code members} command lists them. */
    List<String> members() throws IOException, InterruptedException {
        return ok("members", "-o", "quiet").out().lines().toList();
    }

    /** Returns the leader's name, or an empty string if there is no leader. */
    String leader() throws IOException, InterruptedException {
        JsonElement leader = status().get("leader");
        return leader == null || leader.isJsonNull() ? "" : leader.getAsString();
    }

    void awaitStatus(int exitCode) throws Exception {
        Waiting.until(
                name + "'s status to exit with " + exitCode,
                Duration.ofSeconds(60),
                () -> query("status", "-o", "quiet").exitCode() == exitCode);
    }

    // ---- process

    Optional<ProcessHandle> process() throws IOException {
        Path pid = directory().resolve("run").resolve("pid");
        if (!Files.exists(pid)) {
            return Optional.empty();
        }
        String text = Files.readString(pid).strip();
        return text.isEmpty()
                ? Optional.empty()
                : ProcessHandle.of(Long.parseLong(text))
                        .filter(ProcessHandle::isAlive)
                        .filter(this::isNode);
    }

    /** Returns whether the node's process was started by this launcher. */
    boolean runs(Path launcher) throws IOException {
        String line = process().flatMap(process -> process.info().commandLine()).orElse("");
        return line.contains("-Dnode.agent.launcher=" + launcher + " ");
    }

    /** Returns whether the process is this node. A killed node's pid may have been reused. */
    private boolean isNode(ProcessHandle process) {
        return process.info().commandLine().orElse("").contains(directory().toString());
    }

    /** Kills the node with {@code SIGKILL} and waits until it has exited. */
    public void kill() throws Exception {
        Optional<ProcessHandle> running = process();
        if (running.isPresent()) {
            running.get().destroyForcibly();
            running.get().onExit().get(30, TimeUnit.SECONDS);
        }
    }

    /** Returns the last 30 lines of the node's log. */
    String log() throws IOException {
        Path log = directory().resolve("node.log");
        if (!Files.exists(log)) {
            return "";
        }
        List<String> lines = Files.readAllLines(log);
        return "\n--- log of " + name + "\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
    }

    // ---- etcd API

    /** Returns a cached channel, created with the node's client certificate on first use. */
    ManagedChannel channel() throws IOException {
        if (channel == null) {
            channel = EtcdClients.channel(address, 2379, directory().resolve("pki"), "client");
        }
        channel.resetConnectBackoff(); // reach a restarted node immediately
        return channel;
    }

    /** Returns the modification revision of every key, from a serializable read on this node. */
    Map<String, Long> stored() throws IOException {
        return EtcdClients.modRevisions(channel());
    }

    /** Waits until this node has replicated all keys of {@code acknowledged}. */
    @SafetyVerdict
    void awaitHas(Map<String, Long> acknowledged) throws Exception {
        Map<String, Long> lost = new LinkedHashMap<>();
        try {
            Waiting.until("all acknowledged writes on " + name, Duration.ofSeconds(60), () -> {
                Map<String, Long> stored = stored();
                lost.clear();
                lost.putAll(acknowledged);
                lost.keySet().removeIf(stored::containsKey);
                return lost.isEmpty();
            });
        } catch (AssertionError e) {
            assertThat(lost)
                    .as("acknowledged writes that " + name + " does not have" + log())
                    .isEmpty();
            throw e;
        }
    }

    /** Returns the node's key space hash at its latest revision. */
    int hash() throws IOException {
        return MaintenanceGrpc.newBlockingStub(channel())
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .hashKV(HashKVRequest.getDefaultInstance())
                .getHash();
    }

    void forgetChannel() {
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }

    @Override
    public void close() throws Exception {
        forgetChannel();
        kill();
    }
}
