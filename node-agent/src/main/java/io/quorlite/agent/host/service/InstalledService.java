package io.quorlite.agent.host.service;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.FileOwnership;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The systemd or OpenRC service that runs the node of one data directory.
 *
 * @param account the OS user that the node runs as
 */
public record InstalledService(String name, boolean systemd, Path file, Path directory, String account) {
    /** The systemd unit directories in order of precedence: an operator's units override a package's. */
    private static final List<Path> UNITS = List.of(Path.of("/etc/systemd/system"), Path.of("/usr/lib/systemd/system"));

    private static final Pattern ACCOUNT = Pattern.compile("^(?:User=|command_user=\")([^\"\\s]+)", Pattern.MULTILINE);
    private static final int LOG_LINES_MAX = 100;

    /** The number of automatic restarts by systemd after which the node's start counts as failed. */
    private static final int RESTARTS_MAX = 2;

    /**
     * The exit status and output of a process, such as a node that failed to start or a {@code systemctl} command.
     *
     * @param words the lines of the process's output
     */
    public record Exit(int exitValue, List<String> words) {
        public Exit {
            words = List.copyOf(words);
        }
    }

    /** The init system of this host. */
    public enum InitSystem {
        SYSTEMD,
        OPENRC,
        NONE
    }

    public static InitSystem initSystem() {
        if (Files.isDirectory(Path.of("/run/systemd/system"))) {
            return InitSystem.SYSTEMD;
        }
        return Files.isExecutable(Path.of("/sbin/openrc-run")) ? InitSystem.OPENRC : InitSystem.NONE;
    }

    /** Returns the service installed for exactly this data directory, or empty if there is none. */
    public static Optional<InstalledService> of(DataFolder folder) throws IOException {
        InitSystem initSystem = initSystem();
        if (initSystem == InitSystem.NONE) {
            return Optional.empty();
        }
        String name = ServiceFile.name(folder);
        boolean systemd = initSystem == InitSystem.SYSTEMD;
        for (Path directory : systemd ? UNITS : List.of(Path.of("/etc/init.d"))) {
            Path file = directory.resolve(systemd ? name + ".service" : name);
            if (Files.exists(file)) {
                String content = Files.readString(file);
                Matcher account = ACCOUNT.matcher(content);
                return ServiceFile.isOf(folder, content)
                        ? Optional.of(new InstalledService(
                                name, systemd, file, folder.root(), account.find() ? account.group(1) : "root"))
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether the service file was installed by an OS package, so that only the package manager may remove it.
     */
    public boolean packaged() {
        return file.startsWith("/usr");
    }

    /**
     * Starts the service. If run as root, first transfers root-owned files in the data directory to the service
     * account.
     */
    public void start() throws IOException, InterruptedException {
        if (System.getProperty("user.name").equals("root") && Files.isDirectory(directory)) {
            FileOwnership.transferTo(number("-u"), number("-g"), directory);
        }
        if (systemd) {
            // Clear systemd's failed state and restart limit, because the user is starting the service manually. Ignore
            // the result: reset-failed fails for a unit that is not loaded.
            var unused = process(List.of("systemctl", "reset-failed", name));
        }
        run(systemd ? List.of("systemctl", "start", name) : List.of("rc-service", name, "start"));
    }

    private int number(String kind) throws IOException, InterruptedException {
        return Integer.parseInt(output(List.of("id", kind, account)).strip());
    }

    /**
     * Returns the node's exit status and log output if the service failed to start, or empty while it is running or may
     * still start. Stops a systemd service that is in a restart loop.
     */
    public Optional<Exit> startFailure() throws IOException, InterruptedException {
        if (!systemd) {
            Path log = new DataFolder(directory).log();
            return process(List.of("rc-service", name, "status")).exitValue() == 0
                    ? Optional.empty()
                    : Optional.of(new Exit(
                            ErrorKind.INTERNAL_ERROR.number(),
                            Files.exists(log) ? Files.readAllLines(log) : List.of()));
        }
        Map<String, String> state = new HashMap<>();
        output(List.of(
                        "systemctl",
                        "show",
                        "--property=ActiveState,SubState,NRestarts,ExecMainStatus,InvocationID",
                        name))
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> state.put(pair[0], pair[1]));
        boolean inRestartLoop = state.getOrDefault("SubState", "").equals("auto-restart")
                && Integer.parseInt(state.getOrDefault("NRestarts", "0")) >= RESTARTS_MAX;
        if (!inRestartLoop && !List.of("failed", "inactive").contains(state.getOrDefault("ActiveState", ""))) {
            return Optional.empty();
        }
        if (inRestartLoop) {
            stop();
        }
        run(List.of("journalctl", "--sync"));
        String outputLines = output(List.of(
                "journalctl",
                "--output=cat",
                "--no-pager",
                "--lines=" + LOG_LINES_MAX,
                "_SYSTEMD_INVOCATION_ID=" + state.getOrDefault("InvocationID", "")));
        int exitValue = Integer.parseInt(state.getOrDefault("ExecMainStatus", "1"));
        return Optional.of(new Exit(exitValue, outputLines.lines().toList()));
    }

    /** Returns the command or file path with which an operator can read the node's log. */
    public String log() {
        return systemd
                ? "journalctl --unit " + name
                : new DataFolder(directory).log().toString();
    }

    public void stop() throws IOException, InterruptedException {
        run(systemd ? List.of("systemctl", "stop", name) : List.of("rc-service", name, "stop"));
    }

    /**
     * Returns the text of the current systemd unit or OpenRC script, so that {@link #define} can restore it if an
     * upgrade is rolled back.
     *
     * <p>If {@code command} is a launcher script, the returned text names that script as the executable. The executable
     * in the service's file may be a symlink, which could point to another version by the time of the rollback.
     *
     * @param command the command that started the running node: a launcher script, or a JVM with options
     */
    public String definition(List<String> command) throws IOException {
        String text = Files.readString(file);
        return command.size() == 1 ? ServiceText.startingWith(systemd, text, Path.of(command.get(0))) : text;
    }

    /**
     * Returns the text of a systemd unit or OpenRC script that starts {@code program} and keeps the service's current
     * settings. Returns an empty string if the unit from the OS package already does that.
     */
    public String definition(ServiceProgram program) throws IOException {
        String now = Files.readString(file);
        if (Files.exists(unitOfPackage()) && program.launcher().equals(ServiceProgram.PACKAGED)) {
            String packaged = Files.readString(unitOfPackage());
            String edited = ServiceText.withSettingsOf(systemd, packaged, now);
            return edited.equals(packaged) ? "" : edited;
        }
        ServiceFile generated = ServiceFile.of(systemd, new DataFolder(directory), program, account);
        return ServiceText.withSettingsOf(systemd, generated.content(), now);
    }

    /**
     * Replaces the service's systemd unit or OpenRC script with the text {@code definition}, effective at the next
     * start. Under systemd, an empty text deletes the unit in {@code /etc}, so that the OS package's unit applies
     * again.
     */
    public void define(String definition) throws IOException, InterruptedException {
        if (!systemd) {
            DurableFile.replace(file, definition, "rwxr-xr-x");
            return;
        }
        Path own = UNITS.get(0).resolve(name + ".service"); // a unit in /etc overrides the OS package's unit
        if (definition.isEmpty()) {
            DurableFile.delete(own);
        } else {
            DurableFile.replace(own, definition, DurableFile.READABLE);
        }
        run(List.of("systemctl", "daemon-reload"));
    }

    private Path unitOfPackage() {
        return UNITS.get(1).resolve(name + ".service");
    }

    /** Returns the commands that stop and disable the service. They do not delete data. */
    public List<List<String>> disable() {
        return systemd
                ? List.of(List.of("systemctl", "disable", "--now", name))
                : List.of(List.of("rc-service", name, "stop"), List.of("rc-update", "delete", name));
    }

    /** Stops and disables the service, and deletes its file unless a package owns the file. */
    public void uninstall() throws IOException, InterruptedException {
        for (List<String> command : disable()) {
            run(command);
        }
        if (!packaged()) {
            Files.deleteIfExists(file);
        }
    }

    /** Returns the last lines of the service's systemd journal, or an empty string under OpenRC. */
    public String journal(int lines) throws IOException, InterruptedException {
        return systemd
                ? output(List.of("journalctl", "--unit", name, "--lines", String.valueOf(lines), "--no-pager"))
                : "";
    }

    /**
     * Runs a command.
     *
     * @throws AgentException with the command's output if it fails
     */
    public static void run(List<String> command) throws IOException, InterruptedException {
        var unused = output(command);
    }

    private static String output(List<String> command) throws IOException, InterruptedException {
        Exit ended = process(command);
        String output = String.join("\n", ended.words());
        if (ended.exitValue() != 0) {
            throw new AgentException(
                    ErrorKind.INTERNAL_ERROR,
                    "SERVICE",
                    "'" + String.join(" ", command) + "' failed: " + output.strip(),
                    "");
        }
        return output;
    }

    private static Exit process(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Exit(process.waitFor(), output.lines().toList());
    }
}
