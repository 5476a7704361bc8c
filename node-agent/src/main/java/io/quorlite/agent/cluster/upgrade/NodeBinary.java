package io.quorlite.agent.cluster.upgrade;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A version of {@code node-agent} together with how it was started, so that it can be started in the same way again.
 *
 * @param command the launcher script, or the JVM with its options if there is no launcher
 * @param arguments the arguments after the command, starting with {@code run}
 * @param environment the environment variables that affect the node
 * @param directory the working directory
 * @param service the definition of the system service that starts the node; empty if the service is the systemd unit
 *     that the OS package installs; null if there is no service
 */
public record NodeBinary(
        String version,
        List<String> command,
        List<String> arguments,
        Map<String, String> environment,
        String directory,
        @Nullable String service) {
    private static final String MAIN = "io.quorlite.agent.Main";
    private static final String LAUNCHER = "-Dnode.agent.launcher=";
    private static final String JAVA_HOME = "JAVA_HOME";

    /** Reads a running node's command line, environment and working directory from {@code /proc}. */
    static NodeBinary of(long pid, String version) throws IOException {
        Path process = Path.of("/proc", String.valueOf(pid));
        if (!Files.isReadable(process.resolve("environ"))) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "PROCESS_HIDDEN",
                    "Cannot read how the node (process " + pid + ") was started, which is needed to restart it.",
                    "Run the command as the node's user or as root.");
        }
        return of(
                words(process.resolve("cmdline")),
                withJavaHome(words(process.resolve("environ")), Files.readSymbolicLink(process.resolve("exe"))),
                process.resolve("cwd").toRealPath().toString(),
                version);
    }

    /**
     * Returns {@code variables} with {@code JAVA_HOME} added, unless it is already set, because a later start of the
     * node might otherwise find another JVM or none.
     *
     * @param java the executable of the running JVM
     */
    static List<String> withJavaHome(List<String> variables, Path java) {
        boolean said = variables.stream()
                .anyMatch(variable -> variable.startsWith(JAVA_HOME + "=") && !variable.endsWith("="));
        if (said || !java.endsWith("bin/java")) {
            return variables;
        }
        List<String> all = new ArrayList<>(variables);
        all.add(JAVA_HOME + "=" + java.resolve("../..").normalize());
        return all;
    }

    private static List<String> words(Path file) throws IOException {
        return List.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\0"));
    }

    /**
     * Parses a node's command line and environment.
     *
     * @param line the process's command line
     * @param variables the process's environment, as {@code NAME=VALUE}
     * @throws AgentException if the process is not a node
     */
    static NodeBinary of(List<String> line, List<String> variables, String directory, String version) {
        int main = line.indexOf(MAIN);
        if (main < 0) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "NOT_A_NODE",
                    "The data directory is in use by an application other than node-agent: " + line.get(0) + ".",
                    "To upgrade an embedded datastore, upgrade the application that embeds it.");
        }
        List<String> command = line.subList(0, main).stream()
                .filter(word -> word.startsWith(LAUNCHER))
                .map(word -> List.of(word.substring(LAUNCHER.length())))
                .findFirst()
                .orElseGet(() -> line.subList(0, main + 1));
        Map<String, String> environment = new TreeMap<>();
        for (String variable : variables) {
            int end = variable.indexOf('=');
            if (end > 0 && isForNode(variable.substring(0, end))) {
                environment.put(variable.substring(0, end), variable.substring(end + 1));
            }
        }
        return new NodeBinary(version, command, line.subList(main + 1, line.size()), environment, directory, null);
    }

    /** Returns a copy that is started by a system service with the given definition. */
    NodeBinary startedBy(String definition) {
        return new NodeBinary(version, command, arguments, environment, directory, definition);
    }

    /**
     * Returns a copy with another command and version, which keeps this binary's arguments, environment and working
     * directory.
     *
     * @param said the calling process's environment; its {@code NODE_AGENT_*} and {@code JAVA_HOME} variables override
     *     this binary's
     */
    NodeBinary replacedBy(List<String> newCommand, String newVersion, Map<String, String> said) {
        Map<String, String> variables = new TreeMap<>(environment);
        variables.remove(JAVA_HOME); // the old version's JVM may not suit the new version
        said.forEach((name, value) -> {
            if (isForNode(name)) {
                variables.put(name, value);
            }
        });
        return new NodeBinary(newVersion, newCommand, arguments, variables, directory, null);
    }

    private static boolean isForNode(String variable) {
        return variable.startsWith("NODE_AGENT_") || variable.equals(JAVA_HOME);
    }

    /**
     * Replaces the {@code NODE_AGENT_*} and {@code JAVA_HOME} variables in {@code variables}, the environment of a
     * child process, with those recorded for this binary.
     */
    void setEnvironment(Map<String, String> variables) {
        variables.keySet().removeIf(NodeBinary::isForNode);
        variables.putAll(environment);
    }

    /** Returns whether both binaries have the same command and version, ignoring arguments and environment. */
    boolean isSameAs(NodeBinary other) {
        return command.equals(other.command) && version.equals(other.version);
    }

    /** Returns the full command line. */
    List<String> commandLine() {
        List<String> line = new ArrayList<>(command);
        line.addAll(arguments);
        return line;
    }
}
