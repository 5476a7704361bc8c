package io.quorlite.agent.cli.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.server.AdminServer;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusCommandTest {
    private static ClusterStatus status(boolean healthy) {
        return new ClusterStatus(
                "node-agent/v1",
                ClusterStatus.KIND,
                "c1f277aa00000000",
                healthy,
                healthy ? 1 : 0,
                new ClusterStatus.Quorum(3, healthy ? 3 : 2, 2),
                "n2",
                2,
                2,
                74_000,
                8_000_000_000L,
                List.of(),
                List.of(),
                List.of(),
                null,
                healthy ? null : "n1: running, but has no leader",
                null,
                null,
                null,
                null,
                null);
    }

    @Test
    void waitForHaReportsTheStatusThatEndedTheWait(@TempDir Path folder) throws Exception {
        DataFolder node = new DataFolder(folder);
        Files.createDirectories(node.adminSocket().getParent());
        AtomicInteger requests = new AtomicInteger();
        StringWriter out = new StringWriter();
        // Only the second response is healthy, as if a leadership transfer began right after it.
        try (AdminServer admin = new AdminServer(
                new Routes().add("GET", "/v1/status", request -> status(requests.incrementAndGet() == 2)))) {
            admin.listen(node.adminSocket());

            int exitCode = CommandLines.execute(
                    Map.of(),
                    parser -> parser.setOut(new PrintWriter(out)).setErr(new PrintWriter(out)),
                    "status",
                    "--wait=ha",
                    "-o",
                    "quiet",
                    "--data-dir=" + folder);

            assertThat(exitCode).as(out.toString()).isZero();
            assertThat(out.toString()).isEqualToIgnoringNewLines("ha");
        }
    }
}
