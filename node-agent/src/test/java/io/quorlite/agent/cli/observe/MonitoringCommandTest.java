package io.quorlite.agent.cli.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.server.AdminServer;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.http.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the export for a member of the {@code etcd} command, which has no admin port. */
class MonitoringCommandTest {
    private final StringWriter out = new StringWriter();

    @TempDir
    Path folder;

    @TempDir
    Path exported;

    private int export(List<String> clientUrls, String... options) throws Exception {
        ClusterStatus status =
                Json.read("""
                {"apiVersion":"node-agent/v1","kind":"%s","clusterId":"c1f277aa00000000","warnings":[],"alarms":[],
                 "members":[{"id":"1","name":"m1","role":"voter","state":"healthy","peerAddress":"m1.invalid:2380",
                 "message":"","clientUrls":["%s"]}]}
                """.formatted(ClusterStatus.KIND, String.join("\",\"", clientUrls)), ClusterStatus.class);
        DataFolder node = new DataFolder(folder);
        Files.createDirectories(node.adminSocket().getParent());
        List<String> line = new ArrayList<>(List.of("monitoring", "export", "--dir=" + exported));
        line.add("--data-dir=" + folder);
        line.addAll(List.of(options));
        PrintWriter both = new PrintWriter(out);
        try (AdminServer admin = new AdminServer(new Routes().add("GET", "/v1/status", request -> status))) {
            admin.listen(node.adminSocket());
            return CommandLines.execute(
                    Map.of(), parser -> parser.setOut(both).setErr(both), line.toArray(String[]::new));
        }
    }

    @Test
    void scrapesAnHttpsUrlWithTheGivenFiles() throws Exception {
        Path key = folder.resolve("prometheus.key");

        int exitCode = export(
                List.of("https://m1.invalid:2379"),
                "--cacert=" + folder.resolve("ca.crt"),
                "--cert=" + folder.resolve("prometheus.crt"),
                "--key=" + key);

        assertThat(exitCode).as(out.toString()).isZero();
        assertThat(exported.resolve("prometheus.yml"))
                .content()
                .contains("scheme: https", "targets: [\"m1.invalid:2379\"]", key.toString());
    }

    @Test
    void asksForTheFilesOfAnHttpsUrl() throws Exception {
        assertThat(export(List.of("https://m1.invalid:2379"))).isEqualTo(2);

        assertThat(out.toString()).contains("--cacert");
        assertThat(exported).isEmptyDirectory();
    }

    @Test
    void skipsUrlsThatPrometheusCannotScrape() throws Exception {
        assertThat(export(List.of("unix://m1.sock", "http://m1.invalid:2379"))).isZero();

        assertThat(exported.resolve("prometheus.yml"))
                .content()
                .contains("targets: [\"m1.invalid:2379\"]")
                .doesNotContain("scheme");
    }
}
