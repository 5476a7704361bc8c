package io.quorlite.agent.host.service;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A generated systemd unit or OpenRC script that runs a node. Generating it does no I/O.
 *
 * @param path the path at which to install the file
 * @param enable the commands that register and enable the service
 */
public record ServiceFile(Path path, String name, String content, boolean executable, List<List<String>> enable) {
    /**
     * The seconds that the init system waits for the node to stop before killing it. This is ample for a graceful
     * shutdown, including the leadership transfer.
     */
    private static final int STOP_SECONDS = 60;

    /** Matches a path that needs no quoting in a systemd unit or a shell script. */
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}/._@%+=,:~-]+");

    /**
     * Returns the service name for a data directory: {@code node-agent}, with the directory's name appended unless that
     * is also {@code node-agent}. One host can thus run several nodes.
     */
    static String name(DataFolder folder) {
        Path last = folder.root().getFileName();
        return last == null || last.toString().equals("node-agent")
                ? "node-agent"
                // replace characters that systemd does not allow in unit names
                : "node-agent-" + last.toString().replaceAll("[^A-Za-z0-9:_.@-]", "-");
    }

    /** Returns whether the service definition {@code content} uses {@code folder} as its data directory. */
    public static boolean isOf(DataFolder folder, String content) {
        return content.contains("--data-dir " + unitWord(folder.root()))
                || content.contains("--data-dir " + shellWord(folder.root()));
    }

    static ServiceFile of(boolean systemd, DataFolder folder, ServiceProgram program, String user) {
        return systemd ? systemd(folder, program, user) : openRc(folder, program, user);
    }

    /**
     * Generates a systemd unit.
     *
     * @param user the user that runs the node and owns the data directory
     */
    public static ServiceFile systemd(DataFolder folder, ServiceProgram program, String user) {
        String name = name(folder);
        Path root = folder.root();
        String launcher = unitWord(program.launcher()).replace("$", "$$");
        boolean ownDirectory = root.startsWith("/var/lib");
        List<Path> needed = new ArrayList<>(program.folders());
        needed.add(root);
        boolean temporary = folder.fallbackSocketDirectoryIfNeeded() != null
                || needed.stream().anyMatch(ServiceFile::isTemporary);
        String readOnly = unitWords(program.folders().stream().filter(ServiceFile::isInHome));
        String text = "[Unit]\n"
                + "Description=Quorlite node agent (" + root.toString().replace("%", "%%") + ")\n"
                + "After=network-online.target time-sync.target\n"
                + "Wants=network-online.target\n"
                + "RequiresMountsFor=" + unitWord(root) + "\n"
                + "# Keep retrying: an address, a port or disk space may become available at any time\n"
                + "StartLimitIntervalSec=0\n"
                + "# Start only after init or join; otherwise a new standalone node would be created\n"
                + condition(folder.config())
                + condition(DataFile.IDENTITY.in(root)) + condition(root.resolve(InPlaceMove.JOURNAL))
                + "\n"
                + "[Service]\n"
                + "Type=exec\n"
                + "User=" + user + "\n"
                + "# Launcher variables, such as NODE_AGENT_HEAP=2g\n"
                + "EnvironmentFile=-/etc/default/" + name + "\n"
                + (program.javaHome() == null ? "" : environment("JAVA_HOME", program.javaHome()))
                + (program.prepared() ? "" : preparation(folder, launcher))
                + "ExecStart=" + launcher + " run --data-dir " + unitWord(root).replace("$", "$$") + "\n"
                + "# SIGHUP reloads the configuration\n"
                + "ExecReload=/bin/kill -HUP $MAINPID\n"
                + "# On SIGTERM the node transfers leadership and its voter role, then exits\n"
                + "KillSignal=SIGTERM\n"
                + "KillMode=mixed\n"
                + "TimeoutStopSec=" + STOP_SECONDS + "\n"
                + "Restart=on-failure\n"
                + "RestartSec=2\n"
                + "# Errors such as corrupt data, a version mismatch or an unsuitable host need an operator\n"
                + "RestartPreventExitStatus=2 5 9 10 11 13\n"
                + "SuccessExitStatus=143\n"
                + "LimitNOFILE=65536\n"
                + "OOMScoreAdjust=-500\n"
                + (ownDirectory
                        ? "StateDirectory=" + unitWord(Path.of("/var/lib").relativize(root))
                                + "\nStateDirectoryMode=0750\n"
                        : "")
                + "NoNewPrivileges=true\n"
                + "ProtectSystem=strict\n"
                + (temporary
                        ? "# This node uses files in the temporary directories\nReadWritePaths=/tmp /var/tmp\n"
                        : "PrivateTmp=true\n")
                + (isInHome(root) ? "BindPaths=" : "ReadWritePaths=") + unitWord(root) + "\n"
                + (readOnly.isEmpty() ? "" : "BindReadOnlyPaths=" + readOnly + "\n")
                + "# Hide home directories, except for the paths that this node needs\n"
                + "ProtectHome=" + (needed.stream().anyMatch(ServiceFile::isInHome) ? "tmpfs" : "true") + "\n"
                + "PrivateDevices=true\n"
                + "ProtectKernelTunables=true\n"
                + "ProtectKernelModules=true\n"
                + "ProtectKernelLogs=true\n"
                + "ProtectControlGroups=true\n"
                + "ProtectClock=true\n"
                + "ProtectHostname=true\n"
                + "RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6\n"
                + "RestrictNamespaces=true\n"
                + "RestrictRealtime=true\n"
                + "RestrictSUIDSGID=true\n"
                + "SystemCallArchitectures=native\n"
                + "LockPersonality=true\n"
                + "CapabilityBoundingSet=\n"
                + "\n"
                + "[Install]\n"
                + "WantedBy=multi-user.target\n";
        return new ServiceFile(
                Path.of("/etc/systemd/system", name + ".service"),
                name,
                text,
                false,
                List.of(List.of("systemctl", "daemon-reload"), List.of("systemctl", "enable", name)));
    }

    /**
     * Generates an OpenRC script.
     *
     * @param user the user that runs the node and owns the data directory
     */
    public static ServiceFile openRc(DataFolder folder, ServiceProgram program, String user) {
        String name = name(folder);
        Path root = folder.root();
        String text = "#!/sbin/openrc-run\n"
                + "description=" + assigned("Quorlite node agent (" + root + ")") + "\n"
                + (program.javaHome() == null
                        ? ""
                        : "export JAVA_HOME=" + assigned(program.javaHome().toString()) + "\n")
                + "supervisor=supervise-daemon\n"
                + "# OpenRC parses these values like a shell, so they are quoted twice\n"
                + "command=" + assigned(shellWord(program.launcher())) + "\n"
                + "command_args=" + assigned("run --data-dir " + shellWord(root)) + "\n"
                + "command_user=\"" + user + "\"\n"
                + "output_log=" + assigned(shellWord(folder.log())) + "\n"
                + "error_log=" + assigned(shellWord(folder.log())) + "\n"
                + "respawn_delay=2\n"
                + "respawn_max=10\n" + "respawn_period=60\n"
                + "# On SIGTERM the node transfers leadership and its voter role, then exits\n"
                + "retry=\"TERM/" + STOP_SECONDS + "/KILL/5\"\n"
                + "rc_ulimit=\"-n 65536\"\n"
                + "extra_started_commands=\"reload\"\n"
                + "\n"
                + "depend() {\n"
                + "    need net\n"
                + "    use dns logger\n"
                + "    after firewall ntp-client chronyd\n"
                + "}\n"
                + "\n"
                + "# Start only after init or join; otherwise a new standalone node would be created\n"
                + "start_pre() {\n"
                + "    if ! [ -e " + shellWord(folder.config()) + " ] && ! [ -e "
                + shellWord(DataFile.IDENTITY.in(root))
                + " ]; then\n"
                + "        eerror \"There is no node yet. Run node-agent init or node-agent join\"\n"
                + "        return 1\n"
                + "    fi\n"
                + "}\n"
                + "\n"
                + "# SIGHUP reloads the configuration\n"
                + "reload() {\n"
                + "    ebegin \"Reloading $RC_SVCNAME\"\n"
                + "    supervise-daemon \"$RC_SVCNAME\" --signal HUP\n"
                + "    eend $?\n"
                + "}\n";
        return new ServiceFile(
                Path.of("/etc/init.d", name), name, text, true, List.of(List.of("rc-update", "add", name, "default")));
    }

    /**
     * Returns whether systemd's {@code ProtectHome} setting would hide the path from the service. {@code /var/home} is
     * included because on some distributions {@code /home} is a symlink to it.
     */
    private static boolean isInHome(Path path) {
        return Stream.of("/home", "/root", "/run/user", "/var/home").anyMatch(path::startsWith);
    }

    /** Returns whether systemd's {@code PrivateTmp} setting would hide the path from the service. */
    private static boolean isTemporary(Path path) {
        return path.startsWith("/tmp") || path.startsWith("/var/tmp");
    }

    /**
     * Returns a {@code ConditionPathExists} line for a systemd unit. Its {@code |} prefix makes such lines
     * alternatives: the unit starts if at least one of their paths exists.
     */
    private static String condition(Path path) {
        return "ConditionPathExists=|" + path.toString().replace("%", "%%") + "\n";
    }

    /**
     * Returns the systemd unit lines that run {@code node-agent warm-up} in the background after the node starts, to
     * build the JVM's CDS archive or AOT cache in the data directory. The warm-up keeps its scratch files in the
     * temporary directory.
     */
    private static String preparation(DataFolder folder, String launcher) {
        return "# ProtectHome hides the home directory, so the JVM startup cache is stored here; the first start builds it\n"
                + environment("NODE_AGENT_CACHE", folder.cache())
                + "ExecStartPost=-/bin/sh -c 'nice -n 19 \"$$0\" warm-up </dev/null >/dev/null 2>&1 &' "
                + launcher + "\n";
    }

    private static String environment(String variable, Path value) {
        String word = unitWord(value);
        return "Environment="
                + (word.startsWith("\"") ? "\"" + variable + "=" + word.substring(1) : variable + "=" + word) + "\n";
    }

    private static String unitWords(Stream<Path> paths) {
        return paths.map(ServiceFile::unitWord).collect(Collectors.joining(" "));
    }

    /**
     * Quotes a path as one word of a systemd unit. Percent signs are escaped because they are special even inside
     * quotes.
     */
    static String unitWord(Path path) {
        String text = path.toString().replace("%", "%%");
        return PLAIN.matcher(text).matches()
                ? text
                : "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    static String shellWord(Path path) {
        String text = path.toString();
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Quotes a value for the right-hand side of a shell assignment, so that it is not expanded. */
    static String assigned(String value) {
        return "\"" + value.replaceAll("([\\\\\"$`])", "\\\\$1") + "\"";
    }

    /** Writes this file and enables the service, which is to run as {@code account}. */
    public void install(DataFolder folder, String account) throws IOException, InterruptedException {
        if (!System.getProperty("user.name").equals("root")) {
            throw new AgentException(
                    ErrorKind.USAGE, "Installing a service requires root. To preview the service file, add --dry-run.");
        }
        requireAccount(account);
        if (Files.exists(path) && !isOf(folder, Files.readString(path))) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "SERVICE",
                    path + " already exists and belongs to another data directory.",
                    "Remove that file, or rename this data directory.");
        }
        DurableFile.replace(path, content, executable ? "rwxr-xr-x" : DurableFile.READABLE);
        for (List<String> command : enable) {
            InstalledService.run(command);
        }
    }

    private static void requireAccount(String account) throws IOException, InterruptedException {
        try {
            InstalledService.run(List.of("id", "-u", account));
        } catch (AgentException e) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_ACCOUNT",
                    "Cannot run the service as user " + account + ": the user does not exist.",
                    "Create the user: useradd --system --shell /usr/sbin/nologin " + account
                            + "; or choose another with --user");
        }
    }
}
