package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Operates three instances of the manual's example with the commands. The instances have only the library's required
 * dependencies.
 */
@Full
@RealTime
class EmbeddedNodeTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Map<String, Process> instances = new LinkedHashMap<>();
    private String classPath = "";

    @TempDir
    Path folder;

    @BeforeEach
    void compile() throws IOException {
        Path target = ROOT.resolve("quorlite-node/target");
        try (var jars = Files.newDirectoryStream(target, "quorlite-node-*{[0-9],-SNAPSHOT}.jar")) {
            classPath = Stream.of(Files.readString(target.resolve("runtime-dependencies.txt"))
                            .split(":"))
                    .filter(jar -> !jar.contains("/software/amazon/"))
                    .collect(Collectors.joining(":", jars.iterator().next() + ":", ":" + folder));
        }
        assertThat(classPath).doesNotContain("picocli", "jline", "logback");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                classPath,
                                "-d",
                                folder.toString(),
                                ROOT + "/docs/examples/ShopNode.java"))
                .isZero();
    }

    @AfterEach
    void kill() throws Exception {
        for (var instance : instances.entrySet()) {
            instance.getValue().destroyForcibly().waitFor();
            System.out.println(Files.readString(folder.resolve(instance.getKey() + ".log")));
        }
    }

    private static String address() throws IOException {
        return "127.0.0.1:" + FreePorts.drawOne();
    }

    private void start(String name, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dquorlite.heap=128m",
                "-cp",
                classPath,
                "ShopNode",
                folder.resolve(name).toString(),
                "name=" + name,
                "listen.peer=" + address(),
                "listen.admin=" + address()));
        command.addAll(List.of(more));
        instances.put(
                name,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve(name + ".log").toFile())
                        .start());
        Waiting.until(
                "a sale of " + name,
                LIMIT,
                () -> !sold(name).isEmpty()
                        || !Objects.requireNonNull(instances.get(name)).isAlive());
        assertThat(sold(name)).isNotEmpty();
    }

    private void join(String name, String member) throws Exception {
        start(
                name,
                "join=" + quorlite(0, member, "add-node", "-o", "quiet").out().strip());
    }

    private List<String> sold(String name) throws IOException {
        return Files.readAllLines(folder.resolve(name + ".log")).stream()
                .filter(line -> line.startsWith("sold "))
                .map(line -> line.substring(5))
                .toList();
    }

    private CommandResult quorlite(int exitCode, String name, String... arguments) throws Exception {
        String[] all = Stream.concat(Stream.of(arguments), Stream.of("--data-dir=" + folder.resolve(name)))
                .toArray(String[]::new);
        return CommandResult.run(Launcher.path(), folder, all).expect(exitCode, String.join(" ", all));
    }

    @Test
    void keepsEverySaleThroughAFailoverAReplacementAndARestore() throws Exception {
        String backups = Files.createDirectory(folder.resolve("backups")).toString();
        start("a", "init", "backup.continuous.target=" + backups, "backup.continuous.interval=1s");
        join("b", "a");
        join("c", "b");
        assertThat(quorlite(0, "c", "status", "--wait=ha").out()).contains("HA yes");
        for (String command : List.of("stop", "start", "restart", "reset --yes --force", "upgrade run")) {
            assertThat(quorlite(ErrorKind.CONFLICT.number(), "b", command.split(" "))
                            .all())
                    .contains("inside an application");
        }

        Objects.requireNonNull(instances.get("a")).destroyForcibly().waitFor();
        int before = sold("b").size();
        Waiting.until("a failover", LIMIT, () -> sold("b").size() > before + 1);
        quorlite(0, "b", "remove-node", "a", "--yes");
        join("d", "b");
        assertThat(quorlite(0, "d", "status", "--wait=ha").out()).contains("HA yes");

        List<String> sales = new ArrayList<>();
        for (String name : instances.keySet()) {
            sales.addAll(sold(name));
        }
        quorlite(0, "d", "backup", "drill");
        kill();
        assertThat(quorlite(
                                0,
                                "e",
                                "restore",
                                backups,
                                "--no-start",
                                "--name=e",
                                "--advertise=127.0.0.1",
                                "--listen-client=off",
                                "--listen-peer=" + address(),
                                "--listen-admin=" + address())
                        .all())
                .contains("Start that node");
        start("e");
        join("f", "e");
        assertThat(quorlite(0, "f", "sql", "shop", "-c", "SELECT id FROM sale").out())
                .contains(sales);
        assertThat(quorlite(0, "f", "status", "-o", "json").out()).containsPattern("compaction.retention\": ?\"1h");
    }

    @Test
    void servesAndWarnsWithoutTheSdkForItsS3Target() throws Exception {
        start("a", "init");
        quorlite(
                0,
                "a",
                "config",
                "set",
                "backup.continuous.target=s3://bucket/shop",
                "backup.s3.endpoint=http://" + address());

        Waiting.until(
                "the warning",
                LIMIT,
                () -> CommandResult.run(
                                Launcher.path(), folder, "status", "-o", "json", "--data-dir=" + folder.resolve("a"))
                        .out()
                        .contains("need the AWS SDK"));
    }
}
