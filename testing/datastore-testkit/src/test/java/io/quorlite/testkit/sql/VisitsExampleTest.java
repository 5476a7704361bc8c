package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the embedding example unchanged in three JVMs, killing and restarting each in turn. */
@Full
@Timeout(400)
@RealTime
class VisitsExampleTest {
    private static final String PROGRAM = "../../docs/examples/Visits.java";
    private static final String CLASS_PATH = absolute(System.getProperty("java.class.path"));
    private static final List<String> MEMBERS = List.of("one", "two", "three");
    private static final long WAIT_SECONDS = 120;
    private static final Pattern SEEN = Pattern.compile("sees (\\d+) visits by (\\d) members");

    @TempDir
    Path temp;

    private final Map<String, Process> running = new HashMap<>();

    @AfterEach
    void end() throws InterruptedException {
        for (Process process : running.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void exampleRetriesNoStatementThatMayHaveStoppedItsMember() throws Exception {
        compile();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {temp.toUri().toURL()}, getClass().getClassLoader())) {
            Method visit = loader.loadClass("Visits").getDeclaredMethod("visit", DataSource.class, String.class);
            visit.setAccessible(true);
            for (String suspect : List.of("08007", "57P02")) {
                List<String> states = List.of("40001", "08001", suspect);
                AtomicInteger attempts = new AtomicInteger();
                Object failing = Proxy.newProxyInstance(
                        loader, new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                            throw new SQLException("failed", states.get(attempts.getAndIncrement()));
                        });
                visit.invoke(null, failing, "one");
                assertThat(attempts).hasValue(states.size());
            }
        }
    }

    private void compile() {
        int compiled = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", temp.toString(), "-cp", CLASS_PATH, PROGRAM);
        assertThat(compiled).isZero();
    }

    @Test
    void exampleSurvivesLossOfAnyMember() throws Exception {
        compile();
        int port = FreePorts.drawConsecutive(MEMBERS.size());
        for (String member : MEMBERS) {
            start(member, port);
        }
        for (String member : MEMBERS) {
            awaitVisits(member, 3);
        }
        for (String killed : MEMBERS) { // so the leader is killed at some point
            int seen = visits(killed);
            running.remove(killed).destroyForcibly().waitFor();
            for (String member : MEMBERS) {
                if (!member.equals(killed)) {
                    awaitVisits(member, seen + 3);
                }
            }
            start(killed, port);
            awaitVisits(killed, seen + 4);
        }
    }

    private void start(String member, int port) throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Process process = new ProcessBuilder(
                        java.toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Dport=" + port,
                        "-cp",
                        temp + File.pathSeparator + CLASS_PATH,
                        "Visits",
                        member)
                .directory(temp.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(out(member).toFile()))
                .start();
        running.put(member, process);
    }

    private static String absolute(String classPath) {
        List<String> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator)) {
            entries.add(Path.of(entry).toAbsolutePath().toString());
        }
        return String.join(File.pathSeparator, entries);
    }

    private Path out(String member) {
        return temp.resolve(member + ".out");
    }

    /** Returns the visit count that the member last printed, or 0 if that line did not cover all three members. */
    private int visits(String member) throws IOException {
        List<MatchResult> said =
                SEEN.matcher(Files.readString(out(member))).results().toList();
        MatchResult last = said.isEmpty() ? null : said.get(said.size() - 1);
        return last == null || !last.group(2).equals("3") ? 0 : Integer.parseInt(last.group(1));
    }

    private void awaitVisits(String member, int count) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
        while (visits(member) < count) {
            for (Map.Entry<String, Process> each : running.entrySet()) {
                assertThat(each.getValue().isAlive())
                        .as(Files.readString(out(each.getKey())))
                        .isTrue();
            }
            assertThat(System.nanoTime() - deadline)
                    .as(Files.readString(out(member)))
                    .isNegative();
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }
}
