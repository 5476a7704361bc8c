package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.agent.cli.lifecycle.TokenText;
import io.quorlite.agent.node.lifecycle.OldData;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.setup.StagingFolders;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the output and exit codes of commands when no node is running. */
@RealTime
@Full
class CommandsTest {
    private static final String NO_PIN = "0000000000000000000000000000000000000000000000000000000000000000";

    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(Map<String, String> environment, String... arguments) {
        return CommandLines.execute(
                environment, parser -> parser.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)), arguments);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            3 | status                                  | The node agent is not running on this host
            3 | members                                 | Start it with: node-agent start
            3 | add-node                                | The node agent is not running on this host
            3 | leave --yes                             | The node agent is not running on this host
            2 | remove-node n2                          | without a terminal; add --yes to confirm
            2 | start                                   | No node found in
            2 | status --endpoint http://10.0.0.1:2382  | plain HTTP is not supported
            7 | status --endpoint https://127.0.0.1:1   | requires TLS certificates, but
            2 | join                                    | join requires a token or --token-file. To create a token
            6 | join nat1_AAAA                          | oken
            6 | token inspect nonsense                  | oken
            2 | weight n1 heavy                         | 'heavy' is not an int
            2 | status --wait soon                      | expected one of
            2 | statsu                                  | Did you mean: node-agent status?
            2 | nodes                                   | Did you mean: node-agent members?
            2 | defrg                                   | Did you mean: node-agent defrag?
            2 | backup creat                            | Did you mean: node-agent backup create?
            2 | backup prun                             | See: node-agent backup --help
            2 | snapshot                                | Did you mean: node-agent backup create?
            3 | backup create                           | The node agent is not running on this host
            3 | kv get a                                | The node agent is not running on this host
            2 | snapshoot                               | See: node-agent --help
            2 | resett                                  | See: node-agent --help
            2 | stpo                                    | See: node-agent --help
            2 | token revok                             | See: node-agent token --help
            2 | init --name узел                        | must consist of 1 to 64 ASCII letters
            2 | run --name узел                         | must consist of 1 to 64 ASCII letters
            2 | init --advertise 127.0.0.999            | --advertise: '127.0.0.999' is neither an IP address nor
            2 | init --advertise 0.0.0.0                | --advertise: '0.0.0.0' is not the address of one host
            2 | init --advertise ::                     | is not the address of one host
            2 | start --wait banana                     | expected one of
            3 | member list                             | 'member list' is an alias for 'node-agent members'
            3 | endpoint status                         | 'endpoint status' is an alias for 'node-agent status'
            2 | etcd leave me                           | 'etcd leave' is an alias for 'node-agent leave'
            """)
    void failsWithExitCodeAndMessage(int exitCode, String line, String words) {
        String[] arguments = (line + " --data-dir " + folder.resolve("none")).split("\\s+");

        assertThat(run(Map.of(), arguments)).isEqualTo(exitCode);

        assertThat(err.toString()).contains(words);
        assertThat(Files.exists(folder.resolve("none"))).as("nothing was made").isFalse();
    }

    /** Such an address is valid behind NAT, or in a container whose name resolves only once it runs. */
    @ParameterizedTest
    @CsvSource({"192.0.2.7, 192.0.2.7 is not an address of this host", "no-such-host.invalid, cannot resolve"})
    void warnsOfNonLocalAdvertiseAddressButAcceptsIt(String address, String doubt) throws Exception {
        Path none = folder.resolve("none");

        NodeSetup setup = NodeSetup.of(new DataFolder(none), Map.of(SettingKey.ADVERTISE_HOST, address));

        assertThat(setup.node().listenPeer()).isEqualTo(new PeerAddress("0.0.0.0", 2380));
        // --ca-cert without --ca-key fails, so no node starts even if the ports are free.
        run(Map.of(), "init", "--advertise", address, "--ca-cert", "none", "--data-dir", none.toString());
        assertThat(err.toString()).startsWith("WARNING: --advertise: ").contains(doubt);
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1,", "192.0.2.7, 0.0.0.0:2380"})
    void doesNotWarnOfLocalOrExplicitlyForwardedAddress(String address, @Nullable String listenPeer) {
        List<String> line = new ArrayList<>(List.of("init", "--advertise", address, "--ca-cert", "none"));
        line.addAll(listenPeer == null ? List.of() : List.of("--listen-peer", listenPeer));
        line.addAll(List.of("--data-dir", folder.resolve("none").toString()));

        run(Map.of(), line.toArray(String[]::new));

        assertThat(err.toString()).doesNotContain("--advertise");
    }

    @Test
    void docsListEveryCommandOptionAndSetting() {
        assertThat(run(Map.of(), "docs")).isZero();

        CommandLine all = CommandLines.create(Map.of());
        assertThat(out.toString().lines())
                .contains("## restore", "### backup create", "## Global options")
                .containsAll(all.getSubcommands().entrySet().stream()
                        .filter(sub ->
                                !sub.getValue().getCommandSpec().usageMessage().hidden())
                        .map(sub -> "## " + sub.getKey())
                        .toList());
        assertThat(out.toString())
                .contains("`--initial-cluster", "| `--reset` |", "NODE_AGENT_QUOTA", "storage.quotaBytes");
    }

    @Test
    void writesErrorsAsJsonWithJsonOutput() {
        int exitCode = run(Map.of(), "status", "-o", "json", "--data-dir", folder.toString());

        assertThat(exitCode).isEqualTo(3);
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString())
                .startsWith(
                        "{\"apiVersion\":\"node-agent/v1\",\"kind\":\"Error\",\"code\":\"NOT_RUNNING\",\"exitCode\":3,"
                                + "\"message\":\"")
                .contains("\"hint\":\"Start it with");
    }

    @Test
    void writesUsageErrorsAsJson() {
        assertThat(run(Map.of(), "export", "-o", "json")).isEqualTo(2);

        assertThat(err.toString())
                .startsWith("{\"apiVersion\":\"node-agent/v1\",\"kind\":\"Error\",\"code\":\"USAGE\",\"exitCode\":2,");
    }

    /** A suggested command that is run verbatim must not address another node on this host. */
    @Test
    void hintsIncludeDataDirectory() throws Exception {
        Path directory = Files.createDirectory(folder.resolve("second node"));
        Files.writeString(directory.resolve("config.yaml"), "name: n2\n");

        assertThat(run(Map.of(), "init", "--data-dir", directory.toString())).isEqualTo(9);

        String named = " --data-dir '" + directory + "'";
        assertThat(err.toString())
                .contains("node-agent start" + named, "node-agent status" + named, "node-agent reset" + named);
    }

    @Test
    void joinOfOwnClusterSuggestsStart() throws Exception {
        JoinToken token = JoinToken.generate(
                new SecureRandom(),
                0x9d00112233445566L,
                List.of(new SpkiPin(Bytes.wrap(new byte[SpkiPin.LENGTH]))),
                null,
                Instant.ofEpochSecond(4_000_000_000L),
                List.of(new PeerAddress("127.0.0.1", 1)));
        Files.writeString(folder.resolve("identity"), "cluster-id 9d00112233445566\nname n1\n");
        Files.writeString(folder.resolve("config.yaml"), "name: n1\n");

        assertThat(run(Map.of(), "join", token.text(), "--data-dir", folder.toString()))
                .isEqualTo(9);

        assertThat(err.toString())
                .contains("is already a member of that cluster", "Start it: node-agent start --data-dir " + folder)
                .doesNotContain("--reset");
    }

    @Test
    void joinDryRunDoesNotFinishAnInterruptedReplacement() throws Exception {
        DataFolder node = new DataFolder(folder.resolve("node"));
        DataFolder staging = StagingFolders.stagingFolder(node);
        Files.createDirectory(staging.root());
        new JoinTicket("9d00112233445566", "0000000000000002").write(staging);
        JoinToken token = JoinToken.generate(
                new SecureRandom(),
                0x9d00112233445566L,
                List.of(new SpkiPin(Bytes.wrap(new byte[SpkiPin.LENGTH]))),
                null,
                Instant.ofEpochSecond(4_000_000_000L),
                List.of(new PeerAddress("127.0.0.1", 1)));

        run(
                Map.of(),
                "join",
                token.text(),
                "--dry-run",
                "--timeout",
                "1s",
                "--data-dir",
                node.root().toString());

        assertThat(node.root()).doesNotExist();
        assertThat(staging.root()).isNotEmptyDirectory();
    }

    /** The token's cluster is unreachable, so the directory must stay untouched. */
    @Test
    void joinResetMovesNothingBeforeAdmission() throws Exception {
        Path directory = Files.createDirectory(folder.resolve("node"));
        Files.writeString(directory.resolve("identity"), "cluster-id 9d00112233445566\nname n1\n");
        String token = "127.0.0.1:1/000000.AAAAAAAAAAAAAAAAAAAAAA/sha256:" + "00".repeat(32);
        String[] join = {"join", "--reset", token, "--advertise", "127.0.0.1", "--data-dir", directory.toString()};

        assertThat(run(Map.of(), join)).as(err.toString()).isNotZero();

        assertThat(directory.resolve("identity")).exists();
        try (var left = Files.list(folder)) {
            assertThat(left).containsExactly(directory);
        }
    }

    /** The host crashed after the old data had been moved aside. */
    @ParameterizedTest
    @CsvSource({
        "init, 9, A node already exists in",
        "join 127.0.0.1:1/000000.AAAAAAAAAAAAAAAAAAAAAA/sha256:" + NO_PIN + ", 9, contains data of cluster",
        "run, 2, nmae"
    })
    void interruptedRestoreIsNotTreatedAsEmptyDirectory(String line, int exitCode, String words) throws Exception {
        Path made = Files.createDirectory(folder.resolve("node.restoring"));
        Files.writeString(made.resolve("identity"), "cluster-id 9d00112233445566\nname n1\n");
        Files.writeString(made.resolve("config.yaml"), "nmae: n1\n"); // misspelled, so that no node starts

        List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
        arguments.addAll(List.of("--data-dir", folder.resolve("node").toString()));

        assertThat(run(Map.of(), arguments.toArray(String[]::new)))
                .as(err.toString())
                .isEqualTo(exitCode);

        assertThat(err.toString()).contains(words);
        assertThat(folder.resolve("node/identity")).exists();
    }

    @Test
    void failedReplaceRestoresOldDirectory() throws Exception {
        DataFolder node = new DataFolder(Files.createDirectory(folder.resolve("node")));
        Files.writeString(node.config(), "name: n1\n");

        assertThatThrownBy(() -> OldData.replace(node, new DataFolder(folder.resolve("missing"))))
                .hasMessageContaining("cannot be moved");

        assertThat(node.config()).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'%s'", "\u201c%s\u201d", "%s\n", "\ufeff%s", " %s\u00a0"})
    void parsesTokenWithPasteArtifacts(String copied) {
        String token = "127.0.0.1:1/k3x9q2.AAAAAAAAAAAAAAAAAAAAAA/sha256:" + "00".repeat(32);
        String broken = token.substring(0, 40) + "\n" + token.substring(40);

        assertThat(TokenText.parse(String.format(copied, broken))).isEqualTo(TokenText.parse(token));
    }

    @Test
    void readsOptionsFromEnvironment() {
        int exitCode = run(Map.of("NODE_AGENT_OUTPUT", "json", "NODE_AGENT_DATA_DIR", folder.toString()), "status");

        assertThat(exitCode).isEqualTo(3);
        assertThat(err.toString())
                .startsWith("{\"apiVersion\":\"node-agent/v1\",\"kind\":\"Error\"")
                .contains(folder.toString());
    }

    @ParameterizedTest
    @CsvSource({"NODE_AGENT_FORCE, --force", "NODE_AGENT_YES, --yes"})
    void readsNoSafetyOverrideFromEnvironment(String variable, String option) {
        Boolean value = CommandLines.create(Map.of(variable, "true"))
                .parseArgs("reset")
                .subcommand()
                .commandSpec()
                .findOption(option)
                .getValue();

        assertThat(value).isFalse();
    }

    @Test
    void joinRefusesDirectoryWithDataAndLeavesItUntouched() throws Exception {
        Files.writeString(folder.resolve("identity"), "cluster-id 9d00112233445566\nname n1\n");
        String token = "127.0.0.1:1/000000.AAAAAAAAAAAAAAAAAAAAAA/sha256:" + "00".repeat(32);

        int exitCode = run(Map.of(), "join", token, "--data-dir", folder.toString());

        assertThat(exitCode).as(err.toString()).isEqualTo(9);
        assertThat(err.toString())
                .contains("Refused to join: the data directory contains data of cluster 9d00-1122."
                        + " Use --reset to move it to " + folder + ".old-<timestamp>");
        assertThat(folder).isDirectoryContaining(path -> path.endsWith("identity"));
        assertThat(Files.list(folder)).hasSize(1);
    }

    /** An embedding application may have the directory open without a PID file. */
    @Test
    void resetRefusesLockedDirectory() throws Exception {
        Path directory = Files.createDirectory(folder.resolve("node"));
        String[] reset = {"reset", "--yes", "--data-dir", directory.toString()};
        try (DirectoryLock held = DirectoryLock.take(directory)) {
            assertThat(held).isNotNull();
            assertThat(run(Map.of(), reset)).isEqualTo(9);
            assertThat(err.toString()).contains("Nothing was moved", "in use by process");
        }
        assertThat(directory).exists();
        assertThat(run(Map.of(), reset)).isZero();
        assertThat(directory).doesNotExist();
    }

    @Test
    void initRefusesInitializedDirectory() throws Exception {
        Files.writeString(folder.resolve("config.yaml"), "name: n1\n");

        assertThat(run(Map.of(), "init", "--data-dir", folder.toString())).isEqualTo(9);

        assertThat(err.toString()).contains("A node already exists in " + folder + ".");
    }

    @Test
    void initCreatesNothingInAnotherUsersDirectory() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file away");
        Path identity = Files.writeString(folder.resolve("identity"), "cluster-id 9d00112233445566\nname n1\n");
        Files.setAttribute(identity, "unix:uid", 4711);

        assertThat(run(Map.of(), "init", "--ca-cert", "none", "--data-dir", folder.toString()))
                .isEqualTo(5);

        assertThat(err.toString()).contains("is owned by user 4711");
        assertThat(folder.toFile().list()).containsExactly("identity");
    }

    /** Existing data may contain a CA key that only this key-encryption key can decrypt. */
    @Test
    void failedInitKeepsExistingKeyEncryptionKey() throws Exception {
        Path key = Files.createDirectories(folder.resolve("pki")).resolve("kek");
        Files.writeString(key, "a key");
        Path noAuthority = Files.writeString(folder.resolve("ca"), "no certificate");
        String[] init = {
            "init",
            "--advertise",
            "127.0.0.1",
            "--data-dir",
            folder.toString(),
            "--ca-cert",
            noAuthority.toString(),
            "--ca-key",
            noAuthority.toString()
        };

        assertThat(run(Map.of(), init)).as(err.toString()).isEqualTo(7);

        assertThat(key).hasContent("a key");
    }

    @Test
    void everyCommandHasHelp() {
        CommandLine root = CommandLines.create(Map.of());

        requireHelp(root, List.of());
        assertThat(out.toString()).contains("--data-dir", "--token-file", "--failure-domain", "--ca-cert");
    }

    @Test
    void registeredCommandNamesMatchTheirAnnotations() {
        CommandLines.create(Map.of())
                .getSubcommands()
                .forEach((name, sub) -> assertThat(sub.getCommandSpec()
                                .userObject()
                                .getClass()
                                .getAnnotation(CommandLine.Command.class)
                                .name())
                        .isEqualTo(name));
    }

    private void requireHelp(CommandLine command, List<String> path) {
        command.getSubcommands().forEach((name, sub) -> {
            if (!name.equals("help")) {
                List<String> whole = new ArrayList<>(path);
                whole.add(name);
                List<String> line = new ArrayList<>(whole);
                line.add("--help-all");
                assertThat(run(Map.of(), line.toArray(String[]::new)))
                        .as(String.join(" ", line))
                        .isZero();
                requireHelp(sub, whole);
            }
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Version         | version
            Configuration   | config show
            Configuration   | config default
            Configuration   | config show --origin
            Service         | install --dry-run --init-system systemd
            Service         | install --dry-run --init-system openrc
            Service         | uninstall --dry-run
            HostReport      | sysinfo
            NodeProcess     | stop
            TokenInspection | token inspect 127.0.0.1:1/k3x9q2.AAAAAAAAAAAAAAAAAAAAAA/sha256:00000000000000000000000000000000000000000000000000000000000000ff
            """)
    void jsonOutputHasApiVersionAndKind(String kind, String line) {
        String[] arguments = (line + " -o json --data-dir " + folder).split("\\s+");

        run(Map.of(), arguments);

        assertThat(out.toString())
                .as(err.toString())
                .startsWith("{\"apiVersion\":\"node-agent/v1\",\"kind\":\"" + kind + "\",");
    }

    @Test
    void configSetPersistsValidSettingsAndRejectsOthers() throws Exception {
        Files.writeString(folder.resolve("config.yaml"), "log: {level: warn} # by hand\n");
        String directory = folder.toString();

        assertThat(run(
                        Map.of(),
                        "config",
                        "set",
                        "log.level=debug",
                        "storage.quotaBytes=2GiB",
                        "--data-dir",
                        directory))
                .as(err.toString())
                .isZero();
        assertThat(run(Map.of(), "config", "set", "storage.quotaBytes=none", "--data-dir", directory))
                .isEqualTo(2);
        assertThat(run(Map.of(), "config", "set", "cluster.voters=5", "--data-dir", directory))
                .isEqualTo(2);
        assertThat(run(Map.of(), "config", "set", "storage.quotaBytes=3GiB", "--data-dir", directory))
                .isZero();

        assertThat(out.toString()).contains("log.level = debug: from the next start");
        Configuration next = Configuration.load(Map.of(), Map.of(), folder.resolve("config.yaml"));
        assertThat(next.logLevel()).isEqualTo("debug");
        assertThat(next.size(SettingKey.QUOTA)).isEqualTo(3L << 30);
        assertThat(folder.resolve("config.yaml")).hasContent("log: {level: warn} # by hand\n");
    }

    @Test
    void configuredNodeWithAPortInUseAdvisesASetting() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Files.writeString(
                    folder.resolve("config.yaml"), "listen: {client: '127.0.0.1:" + taken.getLocalPort() + "'}\n");

            assertThat(run(Map.of(), "run", "--data-dir", folder.toString())).isEqualTo(1);

            assertThat(err.toString())
                    .contains("config set", "listen.client=HOST:PORT")
                    .doesNotContain("--listen-client");
        }
    }

    @Test
    void runReportsPortOwnerWithoutCreatingData() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            String directory = folder.resolve("data").toString();

            assertThat(run(Map.of(), "run", "--listen-client", address, "--data-dir", directory))
                    .isEqualTo(1);

            assertThat(err.toString())
                    .contains("port " + taken.getLocalPort() + " is not available on 127.0.0.1")
                    .contains("process " + ProcessHandle.current().pid(), "--listen-client HOST:PORT");
            assertThat(folder.resolve("data")).doesNotExist();
        }
    }

    @Test
    void commandGroupListsItsSubcommands() {
        assertThat(run(Map.of(), "token")).isEqualTo(2);

        assertThat(err.toString()).contains("Missing sub-command: one of list, inspect, revoke");
    }

    @ParameterizedTest
    @MethodSource("validatedSettingsWithOption")
    void configSetNamesTheInvalidSettingInsteadOfItsOption(SettingKey key) {
        assertThat(run(Map.of(), "config", "set", key.path() + "=not valid", "--data-dir", folder.toString()))
                .isEqualTo(2);

        assertThat(err.toString()).startsWith(key.path()).doesNotContain(key.option());
    }

    static Stream<SettingKey> validatedSettingsWithOption() {
        return Stream.of(SettingKey.values())
                .filter(key -> !key.option().isEmpty() && key != SettingKey.FAILURE_DOMAIN);
    }

    @ParameterizedTest
    @CsvSource({"etcd-command, etcd command", "embedded, application", "identity, run command"})
    void statusDoesNotAdviseStartForANodeOfAnotherLauncher(String marker, String launcher) throws Exception {
        Files.writeString(folder.resolve(marker), "");

        assertThat(run(Map.of(), "status", "--data-dir", folder.toString())).isEqualTo(3);

        assertThat(err.toString()).contains("Start the node's " + launcher).doesNotContain("node-agent start");
    }

    @Test
    void optionsBeforeNestedSubcommandSelectTheNode() {
        assertThat(run(Map.of(), "sql", "--data-dir", folder.toString(), "token", "list"))
                .isEqualTo(3);

        assertThat(err.toString()).contains("node-agent start --data-dir " + folder);
    }

    @Test
    void printsBashCompletionScript() {
        assertThat(run(Map.of(), "completion", "bash")).isZero();

        assertThat(out.toString()).contains("complete -F _complete_node-agent", "rotate-ca", "add-node");
    }

    @Test
    void warmUpExtractsLoadableSqliteLibrary() throws Exception {
        assertThat(run(Map.of(), "warm-up", "--sqlite-library", folder.toString()))
                .as(err.toString())
                .isZero();

        Path library = folder.resolve(System.mapLibraryName("sqlitejdbc"));
        assertThat(folder).isDirectoryContaining(library::equals);
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Loading.class.getName(),
                        library.toString())
                .inheritIO()
                .start();
        assertThat(other.waitFor()).isZero();
    }

    /**
     * Loads a native library, which fails if it is not built for this machine. Runs in a separate JVM, because the test
     * JVM would otherwise resolve the driver's native methods in two copies of the library.
     */
    static final class Loading {
        public static void main(String[] library) {
            System.load(library[0]);
        }
    }

    @Test
    void printsFishCompletionScript() {
        assertThat(run(Map.of(), "completion", "fish")).isZero();

        assertThat(out.toString())
                .contains("-n '__fish_use_subcommand' -a join -d 'Joins this host to the cluster that issued the token")
                .contains("-n '__fish_seen_subcommand_from certs' -a rotate-ca")
                .contains("-n '__fish_seen_subcommand_from join' -l token-file -r -F -d 'Read the token from a file")
                .doesNotContain("warm-up");
        assertThat(out.toString().lines().filter(line -> !line.startsWith("#")))
                .allMatch(line -> line.isEmpty() || line.startsWith("complete -c node-agent "));
    }

    @Test
    void showsTheServiceFilesWithoutInstalling() {
        assertThat(run(
                        Map.of(),
                        "install",
                        "--dry-run",
                        "--init-system",
                        "systemd",
                        "--data-dir",
                        "/var/lib/node-agent"))
                .isZero();

        assertThat(out.toString())
                .contains("# /etc/systemd/system/node-agent.service")
                .contains("run --data-dir /var/lib/node-agent")
                .contains("Environment=NODE_AGENT_CACHE=/var/lib/node-agent/cache", "nice -n 19", " warm-up </dev/null")
                .contains(
                        "Restart=on-failure",
                        "LimitNOFILE=65536",
                        "NoNewPrivileges=true",
                        "ProtectSystem=strict",
                        "PrivateTmp=true")
                .contains("StateDirectory=node-agent", "TimeoutStopSec=60", "RestartPreventExitStatus=");
    }
}
