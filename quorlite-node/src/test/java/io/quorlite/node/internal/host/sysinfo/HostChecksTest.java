package io.quorlite.node.internal.host.sysinfo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.host.sysinfo.Finding.Verdict;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
@JdkSensitive
class HostChecksTest {
    @TempDir
    Path folder;

    @Test
    void slowFsyncOnlyWarnsBeforeStart() {
        HostChecks asked = new HostChecks(folder, List.of(), false);
        HostChecks starting = HostChecks.beforeStart(folder, List.of());

        assertThat(asked.fsync(9.9).verdict()).isEqualTo(Verdict.PASS);
        assertThat(asked.fsync(10.1).verdict()).isEqualTo(Verdict.WARN);
        assertThat(asked.fsync(101).verdict()).isEqualTo(Verdict.REJECT);
        assertThat(new HostChecks(folder, List.of(), true).fsync(101).verdict()).isEqualTo(Verdict.WARN);
        assertThat(starting.fsync(101).verdict()).isEqualTo(Verdict.WARN);
        assertThat(starting.fsync(101).value()).isEqualTo("p99 101.0 ms > 100 ms");
    }

    @Test
    void rejectsPortInUseAndNamesItsHolder() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            PeerAddress port = new PeerAddress("127.0.0.1", taken.getLocalPort());

            assertThat(HostChecks.beforeStart(folder, List.of(new Port("--listen-peer", port)))
                            .run())
                    .filteredOn(finding -> finding.verdict() == Verdict.REJECT)
                    .anySatisfy(finding -> {
                        assertThat(finding.name()).isEqualTo("port " + port.port());
                        assertThat(finding.advice())
                                .as("who has it, and the flag that mends it")
                                .contains("process " + ProcessHandle.current().pid(), "--listen-peer HOST:PORT");
                    });
        }
        try (var left = Files.list(folder)) {
            assertThat(left).as("files of the checks").isEmpty();
        }
    }

    @Test
    void namesOnlyAProcessThatHoldsTheSameAddress() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThat(PortHolder.of(new InetSocketAddress("127.0.0.1", taken.getLocalPort())))
                    .isPresent();
            assertThat(PortHolder.of(new InetSocketAddress(taken.getLocalPort())))
                    .isPresent();
            assertThat(PortHolder.of(new InetSocketAddress("127.254.253.252", taken.getLocalPort())))
                    .isEmpty();
        }
    }
}
