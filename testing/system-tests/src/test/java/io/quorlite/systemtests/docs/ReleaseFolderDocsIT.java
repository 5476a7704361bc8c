package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.systemtests.fixture.PrivateShell;
import io.quorlite.systemtests.fixture.ReleaseFolder;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the installation guide, the tutorial and the embedding guide with only the files of a release. */
@RealTime
@Timeout(value = 90, unit = TimeUnit.MINUTES) // the first test builds the release
class ReleaseFolderDocsIT {
    private static final Path ETCD = ROOT.resolve("target/etcd/usr/bin");
    private static final Pattern LIBRARY =
            Pattern.compile("<dependency><groupId>io.quorlite</groupId><artifactId>([^<]+)<");

    @TempDir
    Path downloads;

    @TempDir
    Path project;

    @Test
    void installedArchiveRunsTheTutorial() throws Exception {
        assumeTrue(PrivateShell.isAllowed(), "no network of its own (unshare, ip) for this user");
        ReleaseFolder release = ReleaseFolder.download(downloads);
        String installed = "/opt/quorlite-" + release.version();
        try (PrivateShell shell = new PrivateShell(downloads, List.of(Path.of("/usr/local/bin"), ETCD))) {
            // The guide installs into these directories, and the mounts are private to the shell.
            printed(shell, "mount -t tmpfs tmpfs /opt && mount -t tmpfs tmpfs /usr/local/bin");
            printed(shell, "unset ${!NODE_AGENT_*} JAVA_HOME");

            PageReader reader = new PageReader(shell, downloads, Files.exists(ETCD));
            assertThat(reader.follow(ROOT.resolve("docs/getting-started/install.md")))
                    .isGreaterThan(5);
            assertThat(reader.differences()).isEmpty();
            assertThat(printed(shell, "readlink -f \"$(command -v node-agent)\""))
                    .isEqualTo(installed + "/bin/node-agent");

            printed(shell, "rm -r n1");
            assertThat(reader.follow(ROOT.resolve("docs/getting-started/tutorial.md")))
                    .isGreaterThan(10);
            assertThat(reader.differences()).isEmpty();

            // With these options, a JVM fails if it cannot use its cache, which was recorded in another directory.
            String quorlite = " " + installed + "/bin/quorlite ";
            String strict = "NODE_AGENT_PROFILE=standard NODE_AGENT_JAVA_OPTIONS=-XX:AOTMode=on" + quorlite;
            assertThat(printed(shell, strict + "version")).contains(release.version());
            assertThat(printed(shell, strict + "run --help")).contains("quorlite run");
            printed(shell, "NODE_AGENT_PROFILE=small NODE_AGENT_JAVA_OPTIONS=-Xshare:on" + quorlite + "run --help");
            printed(shell, "(cd " + installed + "/lib && ls node.aot command.aot small.jsa)");
        }
    }

    /** Maven starts with an empty local repository, so it cannot find an installed Quorlite. */
    @Test
    void embeddingExampleRunsOnTheMavenFolder() throws Exception {
        ReleaseFolder release = ReleaseFolder.download(downloads);
        ExampleApplication application = new ExampleApplication(project, ROOT.resolve("mvnw"), List.of("-C"));
        String example = Files.readString(ExampleApplication.POM)
                .replace("</project>", repositoryOnThePage(release) + "</project>");

        application.assertRuns(application.classPath(Files.writeString(project.resolve("pom.xml"), example)));

        List<String> libraries = LIBRARY.matcher(Files.readString(ROOT.resolve("dist/datastore-bom/pom.xml")))
                .results()
                .map(library -> library.group(1))
                .toList();
        assertThat(release.shell("ls maven/io/quorlite").lines())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(libraries.stream(), Stream.of("datastore-bom", "quorlite-parent"))
                                .toList());
        StringBuilder everything = new StringBuilder();
        List<String> jars = new ArrayList<>();
        for (String library : libraries) {
            for (String classifier : List.of("", "sources", "javadoc")) {
                everything.append(dependency(library, release.version(), classifier));
                jars.add(library + "-" + release.version() + (classifier.isEmpty() ? "" : "-") + classifier + ".jar");
            }
        }
        String pom = example.replaceFirst(
                "(?s)(</dependencyManagement>\\s*<dependencies>).*?(</dependencies>)", "$1" + everything + "$2");
        assertThat(application.classPath(Files.writeString(project.resolve("pom.xml"), pom)))
                .contains(jars);

        // The archive's bill of materials therefore also covers the published libraries.
        release.shell("tar -xf quorlite-*-x86_64.tar.gz --strip-components=2 --wildcards '*/lib/datastore-core-*.jar'");
        String core = "datastore-core-" + release.version() + ".jar";
        assertThat(project.resolve("repository/io/quorlite/datastore-core/" + release.version() + "/" + core))
                .hasSameBinaryContentAs(downloads.resolve(core));
    }

    private static String dependency(String library, String version, String classifier) {
        return """
                <dependency><groupId>io.quorlite</groupId><artifactId>%s</artifactId><version>%s</version>
                <classifier>%s</classifier></dependency>
                """.formatted(library, version, classifier);
    }

    private static String repositoryOnThePage(ReleaseFolder release) throws IOException {
        String page = Files.readString(ROOT.resolve("docs/guides/embedding.md"));
        return page.substring(page.indexOf("<repositories>"), page.indexOf("</repositories>"))
                        .replace("/PATH/TO/RELEASE", release.path().toString())
                + "</repositories>";
    }

    private static String printed(PrivateShell shell, String command) throws Exception {
        PrivateShell.Ended ended = shell.run(command);
        String output = String.join("\n", ended.printed());
        assertThat(ended.exitCode()).as("%s: %s", command, output).isZero();
        return output;
    }
}
