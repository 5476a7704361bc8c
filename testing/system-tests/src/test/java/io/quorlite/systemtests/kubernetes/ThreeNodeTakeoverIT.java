package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.kubernetes.judging.ObjectVersion;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces a three-member etcd with Quorlite's {@code etcd} command, while an API server runs under load. */
@RealTime
@SafetyVerdict
class ThreeNodeTakeoverIT {
    private static final int MEMBERS = 3;
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final List<Process> processes = new ArrayList<>();
    private List<Integer> ports = List.of();

    @TempDir
    Path folder;

    @AfterEach
    void end() throws Exception {
        for (int member = 0; member < processes.size(); member++) {
            processes.get(member).destroyForcibly().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
            System.out.println(Files.readString(log(member))); // shown only if the test fails
        }
    }

    @Test
    void runningApiServerContinuesWithTheSameResourceVersions() throws Exception {
        KubePrograms.require("kube-apiserver");
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        ports = FreePorts.draw(2 * MEMBERS);
        startAll(RealEtcd.binDirectory().orElseThrow().resolve("etcd"));
        String members = etcdctl("member", "list");

        try (ControlPlane plane = ControlPlane.create(folder, List.of("--etcd-servers=" + endpoints()))) {
            plane.start("--watch-cache=false"); // so that lists and watches show what the store has
            ConfigMaps kept = ConfigMaps.in(plane.server(1).client(), "kept");
            ObjectVersion first = ConfigMaps.version(kept.create("a", "first").expect(201));
            ObjectVersion second =
                    ConfigMaps.version(kept.update(first, "second").expect(200));

            try (SteadyObjects load = SteadyObjects.begin("load", List.of(plane.server(1)))) {
                load.awaitMore(20);
                stopAll();
                startAll(Launcher.path().resolveSibling("etcd"));
                load.awaitMore(20);
                System.out.println(load.judge());
            }

            assertThat(ConfigMaps.versions(kept.list("").expect(200))).containsExactly(second);
            String earlier = "?resourceVersionMatch=Exact&resourceVersion=" + first.revision();
            assertThat(ConfigMaps.versions(kept.list(earlier).expect(200))).containsExactly(first);
        }
        assertThat(etcdctl("member", "list").lines())
                .containsExactlyInAnyOrderElementsOf(members.lines().toList());
    }

    private void startAll(Path program) throws IOException, InterruptedException {
        processes.clear();
        String cluster = IntStream.range(0, MEMBERS)
                .mapToObj(member -> "m" + member + "=" + url(MEMBERS + member))
                .collect(Collectors.joining(","));
        for (int member = 0; member < MEMBERS; member++) {
            ProcessBuilder builder = new ProcessBuilder(
                    program.toString(),
                    "--name=m" + member,
                    "--data-dir=" + folder.resolve("m" + member),
                    "--listen-client-urls=" + url(member),
                    "--advertise-client-urls=" + url(member),
                    "--listen-peer-urls=" + url(MEMBERS + member),
                    "--initial-advertise-peer-urls=" + url(MEMBERS + member),
                    "--initial-cluster=" + cluster);
            builder.environment().put("NODE_AGENT_HEAP", "256m");
            processes.add(builder.redirectErrorStream(true)
                    .redirectOutput(log(member).toFile())
                    .start());
        }
        Waiting.until("three healthy members of " + program, LIMIT, () -> {
            assertThat(processes).as("the members").allMatch(Process::isAlive);
            etcdctl("endpoint", "health");
            return true;
        });
    }

    /** Stops one member after another with SIGTERM, so the first one misses writes. */
    private void stopAll() throws InterruptedException {
        for (Process process : processes) {
            process.destroy();
            Waiting.until("etcd to exit", LIMIT, () -> !process.isAlive());
        }
    }

    private String etcdctl(String command, String subcommand) throws IOException, InterruptedException {
        return RealEtcd.run("etcdctl", "--endpoints=" + endpoints(), command, subcommand);
    }

    private String endpoints() {
        return IntStream.range(0, MEMBERS).mapToObj(this::url).collect(Collectors.joining(","));
    }

    private String url(int port) {
        return "http://127.0.0.1:" + ports.get(port);
    }

    private Path log(int member) {
        return folder.resolve("m" + member + ".log");
    }
}
