package io.quorlite.systemtests.packages;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.ReleaseFolder;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the list of a release's files, and uses its Debian package, image, chart and arm64 archive. */
@RealTime
@Timeout(value = 90, unit = TimeUnit.MINUTES) // the first test builds the release
class ReleaseFolderPackagesIT {
    private static final long COMMAND_SECONDS_MAX = 600;

    /** The exit code of an installer in {@code .ci} if this host lacks a package manager. */
    private static final int CANNOT_INSTALL = 3;

    @TempDir
    Path downloads;

    @TempDir
    Path folder;

    @Test
    void checksumsCoverEveryFile() throws Exception {
        ReleaseFolder release = ReleaseFolder.download(downloads);

        assertThat(release.shell("ls")
                        .replace(release.version(), "V")
                        .replace(release.version().replace('-', '~'), "V")
                        .lines())
                .containsExactlyInAnyOrder(
                        "quorlite-V-linux-x86_64.tar.gz",
                        "quorlite-V-linux-x86_64.cdx.json",
                        "quorlite-V-linux-x86_64.oci.tar",
                        "quorlite-V-linux-aarch64.tar.gz",
                        "quorlite-V-linux-aarch64.cdx.json",
                        "quorlite_V_amd64.deb",
                        "quorlite-V.tgz",
                        "quorlite-V-manual.tar.gz",
                        "maven",
                        "RELEASE-NOTES.md",
                        "SHA256SUMS");
        assertThat(release.shell("cut -d ' ' -f 3 SHA256SUMS | sort"))
                .isEqualTo(release.shell("find * -type f ! -name SHA256SUMS | sort"));
        assertThat(downloads.resolve("RELEASE-NOTES.md")).content().doesNotContainPattern("]\\((?!https?://)");
    }

    @Test
    void manualContainsItsExamples() throws Exception {
        ReleaseFolder release = ReleaseFolder.download(downloads);

        assertThat(release.shell("tar -tf quorlite-*-manual.tar.gz | cut -d / -f 2-")
                        .lines())
                .contains("docs/README.md", "docs/examples/compose.yaml", "docs/examples/spring-jpa/pom.xml");
    }

    @Test
    void billsOfMaterialsNameTheRuntimesOfTheirArchives() throws Exception {
        ReleaseFolder release = ReleaseFolder.download(downloads);
        for (String cpu : List.of("x86_64", "aarch64")) {
            release.shell("tar -xf quorlite-*-" + cpu + ".tar.gz --strip-components=1 --wildcards"
                    + " '*/sbom.cdx.json' '*/runtime/release'");
            Path bill = release.file("-linux-" + cpu + ".cdx.json");
            assertThat(Files.readString(bill)).contains("BoringSSL").doesNotContain("BSD-4-Clause");
            assertThat(bill).hasSameBinaryContentAs(downloads.resolve("sbom.cdx.json"));
            JsonObject runtime = JsonParser.parseString(Files.readString(bill))
                    .getAsJsonObject()
                    .getAsJsonArray("components")
                    .asList()
                    .stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(component -> component.get("name").getAsString().equals("OpenJDK"))
                    .findFirst()
                    .orElseThrow();
            assertThat(runtime.get("version").getAsString())
                    .as(cpu)
                    .startsWith(release.shell(". runtime/release; printf %s \"$JAVA_VERSION\""));
        }
    }

    @Test
    void debianPackageRunsNodeAsService() throws Exception {
        ReleaseFolder release = ReleaseFolder.download(downloads);
        try (HostCopy host = new HostCopy(downloads)) {
            printed(host, "dpkg -i " + HostCopy.SHARED + "/quorlite_*.deb");
            assertThat(printed(host, "node-agent version")).contains(release.version());
            printed(host, "quorlite init --advertise 127.0.0.1 --yes --timeout 4m");
            assertThat(printed(host, "systemctl is-active node-agent")).isEqualTo("active\n");
            assertThat(printed(host, "quorlite sql --create shop -c 'SELECT 4700 + 11'"))
                    .contains("4711");
        }
    }

    @Test
    void imageRunsNode() throws Exception {
        ReleaseFolder release = ReleaseFolder.download(downloads);

        ContainerImageTest.assertRunsNode(UnpackedImage.of(release.file("-linux-x86_64.oci.tar"), folder), folder);
    }

    /** {@code KubeletIT} installs the chart's sources under a kubelet, so equal manifests need no second cluster. */
    @Test
    void chartRendersLikeItsSourcesAndNamesTheImage() throws Exception {
        ReleaseFolder release = ReleaseFolder.download(downloads);
        CommandResult installed = run(ROOT.resolve(".ci/install-kubelet-host"));
        assumeFalse(
                installed.exitCode() == CANNOT_INSTALL,
                "no Helm: " + installed.err().strip());
        installed.expect(AgentNode.OK, "install Helm");
        String helm = "'" + ROOT.resolve("target/kubelet-host/helm/bin/helm") + "' ";

        release.shell(helm + "lint --strict quorlite-*.tgz");
        String manifests = release.shell(helm + "template db quorlite-*.tgz");

        assertThat(manifests)
                .isEqualTo(release.shell(helm + "template db '" + ROOT.resolve("dist/helm/quorlite") + "'"));
        String image = "localhost/quorlite:" + release.version();
        assertThat(manifests).contains(image);
        assertThat(release.shell("tar -xOf quorlite-*.oci.tar index.json")).contains("\"" + image + "\"");
    }

    @Test
    void arm64ArchiveRunsNodeUnderEmulation() throws Exception {
        ReleaseFolder release = ReleaseFolder.download(downloads);
        EmulatedArchive archive = EmulatedArchive.unpack(release.file("-linux-aarch64.tar.gz"), folder);
        assertThat(run(folder.resolve("bin/quorlite"), "version").all()).contains("exit 0", release.version());
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode node = cluster.node(1);
            archive.ok(node, "init", "--name", node.name(), "--advertise", node.address());
            archive.assertRuns(node);
            archive.ok(node, "sql", "--create", "shop", "-c", "CREATE TABLE item AS SELECT 4711 AS id");
            assertThat(archive.ok(node, "sql", "shop", "-c", "SELECT id FROM item")
                            .out())
                    .contains("4711");
        }
    }

    private CommandResult run(Path program, String... arguments) throws Exception {
        return RunningCommand.start(program, folder, Map.of(), arguments).await(COMMAND_SECONDS_MAX);
    }

    private static String printed(HostCopy host, String line) throws Exception {
        return host.run(line).expect(AgentNode.OK, line).out();
    }
}
