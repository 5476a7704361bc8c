package io.quorlite.locks;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.tls.TlsIdentity;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates the certificates as the manual does, runs its example in three JVMs, and pauses and kills the elected
 * instance.
 */
@Full
@RealTime
@Timeout(400)
class JobRunnerExampleTest {
    private static final String PROGRAM = "../../docs/examples/JobRunner.java";
    private static final List<String> MEMBERS = List.of("one", "two", "three");
    private static final Pattern RUN = Pattern.compile("(\\w+) finished run (\\d+) with token (\\d+)\n");
    private static final String CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .collect(Collectors.joining(File.pathSeparator));

    private record Run(String member, long number, long token) {}

    @TempDir
    Path temp;

    private final Map<String, Process> running = new HashMap<>();

    @AfterEach
    void end() throws Exception {
        for (String member : running.keySet()) {
            running.get(member).destroyForcibly().waitFor();
            System.out.println(output(member)); // shown if the test fails
        }
    }

    @Test
    void jobMovesToAnotherInstanceAfterAPauseAndAfterACrash() throws Exception {
        assumeTrue(shell("openssl version | grep -q '^OpenSSL [3-9]'") == 0, "OpenSSL 3 is not installed");
        String page = Files.readString(Path.of("../../docs/guides/locks.md"));
        String example = page.substring(page.indexOf("JobRunner.java"));
        assertThat(shell(example.split("```sh\n", 2)[1].split("```", 2)[0])).isZero();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", temp.toString(), "-cp", CLASS_PATH, PROGRAM))
                .isZero();
        int port = FreePorts.drawConsecutive(MEMBERS.size());
        for (String member : MEMBERS) {
            start(member, port);
        }

        Run first = awaitRunAfter(new Run("", 0, 0));
        assertRequiresClientCertificate(port + MEMBERS.indexOf(first.member()));
        assertThat(shell("kill -STOP " + process(first).pid())).isZero();
        Run second = awaitRunAfter(first);
        assertThat(shell("kill -CONT " + process(first).pid())).isZero();
        await("the callback", () -> output(first.member()).contains("lost the leadership"));
        process(second).destroyForcibly().waitFor();
        awaitRunAfter(second);

        assertNoRunWasRepeated();
    }

    @SafetyVerdict
    private void assertNoRunWasRepeated() throws IOException {
        List<Run> runs = runs();
        assertThat(runs).extracting(Run::number).doesNotHaveDuplicates();
        assertThat(runs).extracting(Run::token).isSorted();
    }

    private void assertRequiresClientCertificate(int port) throws Exception {
        Path tls = temp.resolve("tls");
        TlsIdentity identity =
                TlsIdentity.fromPem(tls.resolve("ca.crt"), tls.resolve("one.crt"), tls.resolve("one.key"));
        SSLContext anonymous = SSLContext.getInstance("TLS");
        anonymous.init(null, new TrustManager[] {identity.trustManager()}, null);
        try (SSLSocket socket = (SSLSocket) anonymous.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(30_000);
            assertThatThrownBy(() -> socket.getInputStream().read())
                    .hasMessageMatching(".*(bad_certificate|certificate_required|Broken pipe|Connection reset).*");
        }
    }

    private int shell(String script) throws Exception {
        Process process = new ProcessBuilder("sh", "-ec", script)
                .directory(temp.toFile())
                .redirectErrorStream(true)
                .start();
        process.getInputStream().transferTo(System.out);
        return process.waitFor();
    }

    private void start(String member, int port) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Dport=" + port,
                        "-Dttl=3",
                        "-cp",
                        temp + File.pathSeparator + CLASS_PATH,
                        "JobRunner",
                        member)
                .directory(temp.toFile())
                .redirectErrorStream(true)
                .redirectOutput(temp.resolve(member + ".out").toFile())
                .start();
        running.put(member, process);
    }

    private Process process(Run run) {
        return Objects.requireNonNull(running.get(run.member()));
    }

    private String output(String member) throws IOException {
        return Files.readString(temp.resolve(member + ".out"));
    }

    /** Returns the runs that all instances have printed, by number. */
    private List<Run> runs() throws IOException {
        List<Run> runs = new ArrayList<>();
        for (String member : MEMBERS) {
            RUN.matcher(output(member))
                    .results()
                    .forEach(line -> runs.add(
                            new Run(line.group(1), Long.parseLong(line.group(2)), Long.parseLong(line.group(3)))));
        }
        runs.sort(Comparator.comparingLong(Run::number));
        return runs;
    }

    /** Waits for a later run on another instance than that of {@code earlier}. */
    private Run awaitRunAfter(Run earlier) {
        List<Run> found = new ArrayList<>();
        await(
                "a run after " + earlier,
                () -> found.addAll(runs().stream()
                        .filter(run ->
                                run.number() > earlier.number() && !run.member().equals(earlier.member()))
                        .toList()));
        return found.get(found.size() - 1);
    }
}
