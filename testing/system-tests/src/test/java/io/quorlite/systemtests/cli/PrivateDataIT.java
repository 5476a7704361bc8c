package io.quorlite.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorlite.agent.cli.InProcessCommand;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.BackupRoute;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.fixture.EtcdUsers;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants markers in keys, values, rows, names and secrets, and runs every command with umask 000. After each command,
 * no marker may be in a file that another user can read, in a support bundle, or in the target of the backups. No text
 * output may have a control character. A JVM cannot change its umask, so the commands run in a second one.
 */
@Full
@RealTime
class PrivateDataIT {
    private static final String MARKER = "hush4711";
    private static final String ESCAPE = "\033[2J";

    /** Matches the markers, and the secrets that the node generates. */
    private static final Pattern SECRET =
            Pattern.compile(".{0,120}(" + MARKER + "|PRIVATE KEY|qsql_[0-9a-f]|nat1_\\w).{0,40}");

    /** {@code start} and {@code init} use {@code run}. {@code demo} takes no data, and has a private directory. */
    private static final Set<String> NOT_RUN = Set.of("run", "demo");

    private final Set<String> commandsRun = new HashSet<>(NOT_RUN);
    private final Set<String> findings = new TreeSet<>();

    @SuppressWarnings("NullAway.Init") // set by runEveryCommand
    private AgentCluster cluster;

    @Test
    void noCommandExposesAMarker(@TempDir Path temp) throws Exception {
        Path output = temp.resolve("output");
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "umask 000 && exec \"$@\"",
                        "sh",
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        PrivateDataIT.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES))
                    .as(Files.readString(output))
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) {
        PrivateDataIT test = new PrivateDataIT();
        Throwable failure = catchThrowable(test::runEveryCommand);
        test.findings.forEach(System.out::println);
        if (failure != null) {
            failure.printStackTrace(System.out);
        }
        System.exit(failure == null ? 0 : 1);
    }

    private void runEveryCommand() throws Exception {
        try (AgentCluster created = AgentCluster.create()) {
            cluster = created;
            FileModes.set(cluster.folder(), "rwxr-xr-x");
            plant();
            query();
            copy();
            changeMembers();
            recover();
        }
        assertThat(findings.size()).as("the number of findings").isZero();
        assertThat(commandsRun).containsAll(InProcessCommand.leafCommands());
    }

    private void plant() throws Exception {
        AgentNode node = cluster.node(1);
        DurableFile.replace(cluster.folder().resolve("pass"), MARKER + " passphrase\n", DurableFile.OWNER_ONLY);
        Files.createDirectory(cluster.folder().resolve("target"), FileModes.of("rwxr-xr-x"));
        ok("init --name n1 --advertise " + node.address());
        ok("config set backup.passphraseFile=~/pass backup.includeCa=true backup.directory=~/target"
                + " backup.continuous.target=~/target backup.continuous.interval=1s");
        ok("quota set /%/ --keys 1");
        EtcdClients.put(node.channel(), "/" + MARKER + "/" + ESCAPE, MARKER + ESCAPE);
        assertThat(catchThrowable(() -> EtcdClients.put(node.channel(), "/" + MARKER + "/b", "")))
                .hasMessageContaining("quota");
        EtcdClients.put(
                node.channel(),
                "/registry/events/" + MARKER + ESCAPE + "/e",
                "{\"apiVersion\":\"v1\",\"kind\":\"Event\"}");
        ok("sql --create shop -c CREATE/**/TABLE\"%^\"AS/**/SELECT'%^'AS\"%^\",1580531415500/**/AS/**/placed");
        ok("sql token create shop --description %");
        exits(2, "add-node --description %^");
        String token = ok("add-node --description % -o quiet").strip();
        ok("token inspect " + token);
        new EtcdUsers(node).add(MARKER + ESCAPE, MARKER);
        new EtcdUsers(node).add("root", MARKER);
        ok("certs issue app --dir ~/app");
    }

    private void query() throws Exception {
        for (String line : List.of(
                "status -o wide",
                "members",
                "top --once",
                "ui --timeout 1ms",
                "kv list /",
                "kv watch --seconds 1 --from 1",
                "kv storage-versions",
                "quota list",
                "token list",
                "sql list",
                "sql token list",
                "sql shop -c SELECT*FROM\"%^\"",
                "config show --origin",
                "config default",
                "config validate",
                "certs status",
                "events clean --dry-run",
                "version",
                "help",
                "completion bash",
                "docs",
                "monitoring export --dir ~/monitoring",
                "upgrade finalize --yes",
                "compact",
                "defrag")) {
            ok(line);
        }
        // the outcome of these depends on the host, or needs another release or etcd's files
        for (String line : List.of(
                "sysinfo",
                "install --dry-run --init-system systemd",
                "uninstall --dry-run",
                "upgrade check",
                "upgrade run",
                "upgrade rollback --yes",
                "kv get /%/missing")) {
            var unused = run(cluster.node(1), line);
        }
    }

    private void copy() throws Exception {
        ok("backup create -f ~/target/manual.db");
        ok("backup create -f ~/target/compressed.db --compress --include-ca");
        Path wrong = Files.writeString(
                Files.createFile(cluster.folder().resolve("wrong"), FileModes.of(DurableFile.OWNER_ONLY)),
                "another passphrase");
        exits(6, "backup verify ~/target/compressed.db --passphrase-file " + wrong);
        exits(5, "backup create -f ~/target/ --format etcd");
        exits(5, "backup create -f -");
        String remote = " --endpoint https://" + cluster.node(1).address()
                + ":2382 --cacert ~/n1/pki/ca.crt --cert ~/n1/pki/admin.crt --key ~/n1/pki/admin.key";
        exits(5, "backup create -f ~/target/" + remote);
        assertThat(catchThrowable(
                        () -> AdminClient.local(new DataFolder(cluster.node(1).directory()))
                                .call("POST", BackupRoute.PATH, null, Duration.ofSeconds(30))))
                .hasMessageContaining("would not be encrypted");
        ok("backup create -f ~/plain.db --no-encrypt");
        ok("backup create -f ~/plain.etcd --format etcd --no-encrypt");
        assertThat(text(cluster.folder().resolve("plain.db"))).contains(MARKER);
        ok("backup verify ~/target/manual.db");
        ok("backup schedule --every 1h");
        Waiting.until(
                "the first upload",
                Duration.ofSeconds(60),
                () -> ok("backup list ~/target").contains("continuous backup"));
        ok("backup drill");
        ok("backup prune --keep 5 ~/target");
        exits(5, "sql export shop ~/export.db");
        ok("sql export shop ~/export.db --no-encrypt");
        ok("sql import ~/export.db spare");
        var unused = run(cluster.node(1), "sql convert-dates spare --date-class integer --zone UTC --yes --undo-dir ~");
        ok("sql drop spare --yes");
        ok("quota remove /%/");
        EtcdClients.put(cluster.node(1).channel(), "/" + MARKER + "/" + ESCAPE, MARKER);
        exits(5, "restore ~/target/manual.db --prefix / --yes");
        assertThat(ok("restore ~/target/manual.db --prefix / --database shop --yes --undo-dir ~"))
                .contains("undo.db --undo-dir " + cluster.folder());
        ok("restore ~/target/manual.db --yes");
        Path socket = Files.createDirectory(cluster.folder().resolve("private"), FileModes.of("rwx------"))
                .resolve("s");
        try (MemberStore store =
                MemberStore.open(DatastoreConfig.inDirectory(cluster.folder().resolve("embedded")))) {
            RunningServer server = RunningServer.start(
                    store,
                    EtcdServerConfig.builder()
                            .listen(UnixDomainSocketAddress.of(socket))
                            .build());
            try {
                ok("export --to unix://" + socket);
                exits(9, "import --from unix://" + socket); // this node has keys
                try (var sql = store.databases().dataSource("own").getConnection();
                        var statement = sql.createStatement()) {
                    statement.execute("CREATE TABLE " + MARKER + "(a)");
                }
                store.databases().export("own", cluster.folder().resolve("library.db"));
                store.backup(cluster.folder().resolve("library-backup.db"));
            } finally {
                server.stop();
            }
        }
    }

    private void changeMembers() throws Exception {
        AgentNode second = cluster.node(2);
        run(
                        second,
                        "join " + ok("add-node --role standby -o quiet").strip() + " --name n2 --advertise "
                                + second.address())
                .expect(0, "join");
        for (String line :
                List.of("weight n1 3", "promote n1", "move-leader n1", "demote n2", "drain n2", "undrain n2")) {
            ok(line);
        }
        run(second, "leave --yes").expect(0, "leave");
        ok("remove-node n2 --yes");
        ok("token revoke " + ok("token list -o quiet").lines().findFirst().orElseThrow());
        ok("sql token revoke " + ok("sql token list -o quiet").strip());
        ok("certs renew");
        ok("certs revoke app --yes");
        ok("certs rotate-ca --yes");
    }

    private void recover() throws Exception {
        ok("quota set /%/ --keys 1");
        EtcdUsers users = new EtcdUsers(cluster.node(1));
        users.enable();
        assertThat(users.admits(MARKER + ESCAPE, "wrong")).isFalse();
        ok("inspect -f ~/running.tar.gz");
        ok("config set log.format=json");
        ok("restart");
        users.delete(MARKER + ESCAPE);
        assertThat(users.admits(MARKER, "wrong")).isFalse();
        ok("stop");
        ok("inspect -f ~/stopped.tar.gz");
        ok("recover inspect");
        ok("recover set-addresses n1=" + cluster.node(1).address() + ":2390");
        var unused = run(cluster.node(1), "recover to-etcd --yes"); // refused: the node never ran as etcd
        ok("recover salvage --i-accept-data-loss");
        ok("stop");
        ok("recover force-single --i-accept-data-loss");
        ok("stop");
        ok("restore ~/target/manual.db --yes --no-start");
        ok("start");
        ok("stop");
        ok("reset --yes");
    }

    private String ok(String line) throws Exception {
        return exits(0, line);
    }

    private String exits(int exitCode, String line) throws Exception {
        CommandResult result = run(cluster.node(1), line);
        if (result.exitCode() != exitCode) {
            findings.add(line + " exits with " + result.exitCode() + ": " + result.all());
        }
        return result.out();
    }

    /**
     * Runs a command in which % is the marker, ^ an escape sequence, and ~ the test's folder. Then checks all files.
     */
    private CommandResult run(AgentNode node, String line) throws Exception {
        InProcessCommand.leafCommands().stream()
                .filter(name -> (line + " ").startsWith(name + " "))
                .forEach(commandsRun::add);
        String expanded = line.replace("%", MARKER)
                .replace("^", ESCAPE)
                .replace("~", cluster.folder().toString());
        boolean hasDirectory = !line.matches("help|docs|completion.*");
        CommandResult result = InProcessCommand.run(
                Map.of(), (expanded + (hasDirectory ? " --data-dir " + node.directory() : "")).split(" "));
        if (result.all().contains("\033")) {
            findings.add(line + " prints a control character");
        }
        check(cluster.folder(), true, true);
        return result;
    }

    /** Checks a tree. {@code group} and {@code others} say whether those users can reach {@code file}. */
    private void check(Path file, boolean group, boolean others) throws IOException {
        try {
            String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS));
            String name = cluster.folder().relativize(file).toString();
            boolean operators = name.endsWith("run/admin.sock"); // the group may operate the node
            if ((others && mode.charAt(7) == 'w')
                    || (group && mode.charAt(4) == 'w' && name.endsWith(".sock") && !operators)) {
                findings.add(name + " is writable: " + mode);
            }
            if (Files.isDirectory(file)) {
                try (Stream<Path> children = Files.list(file)) {
                    for (Path child : children.toList()) {
                        check(child, group && mode.charAt(5) == 'x', others && mode.charAt(8) == 'x');
                    }
                }
            } else if (Files.isRegularFile(file)
                    && ((group && mode.charAt(3) == 'r')
                            || (others && mode.charAt(6) == 'r')
                            || name.matches("target/.*|.*\\.tar\\.gz"))) {
                text(file)
                        .lines()
                        .filter(line -> Stream.of(MARKER, "PRIVATE KEY", "qsql_", "nat1_")
                                .anyMatch(line::contains))
                        .flatMap(line -> SECRET.matcher(line).results())
                        .limit(20)
                        .forEach(found -> findings.add(name + " " + mode + ": " + found.group()));
            }
        } catch (NoSuchFileException e) {
            // a running node has deleted the file
        }
    }

    /** Returns a file's content, decompressed if it is a bundle. */
    private static String text(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (file.toString().endsWith(".gz")) {
            bytes = new GZIPInputStream(new ByteArrayInputStream(bytes)).readAllBytes();
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
