package io.quorlite.systemtests.packages;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The parts of {@code dist/bin/release} that need no build, in a small repository with the scripts and the version
 * 1.2.0.
 */
@Full
class ReleaseScriptsTest {
    private static final int REFUSED = 2;

    private static final String CHANGELOG = """
            # Changelog

            ## Unreleased (1.3)

            - Later.

            ## 1.2.0

            ### New

            - A [guide](docs/guide.md#start), and [SQLite](https://sqlite.org/).

            ## 1.1.0

            - A [deleted page](docs/gone.md).
            """;

    /**
     * The installer of the arm64 tools is replaced, so that a release that passes its checks stops before the build.
     */
    private static final String REPOSITORY = """
            mkdir -p .ci docs dist/helm/quorlite
            cp -R "$ROOT/dist/bin" dist
            cp "$ROOT/.ci/common" .ci
            printf '#!/bin/sh\\nexit 3\\n' >.ci/install-arm64
            chmod +x .ci/install-arm64
            touch docs/guide.md
            echo '  <version>1.2.0</version>' >pom.xml
            printf 'version: 1.2.0\\nappVersion: 1.2.0\\n' >dist/helm/quorlite/Chart.yaml
            git init -q
            git config user.name test
            git config user.email test@localhost
            git add .
            git commit -qm first
            """;

    @TempDir
    Path checkout;

    @TempDir
    Path output;

    @BeforeEach
    void createRepository() throws Exception {
        Files.writeString(checkout.resolve("CHANGELOG.md"), CHANGELOG);
        shell(REPOSITORY).expect(0, "create the repository");
    }

    @Test
    void refusesChangedAndUntrackedFiles() throws Exception {
        assertRefused("git tag v1.2.0; echo >>docs/guide.md", "uncommitted changes", "docs/guide.md");
        assertRefused("git checkout -q .; touch stray", "uncommitted changes", "stray");
    }

    @Test
    void releaseVersionNeedsExactlyItsTag() throws Exception {
        assertRefused(":", "needs the tag v1.2.0", "it has none");
        assertRefused("git tag v1.2.1", "needs the tag v1.2.0", "it has v1.2.1");
        assertRefused("git tag v1.2.0", "it has v1.2.0 v1.2.1");
        assertThat(shell("git tag -d v1.2.1; dist/bin/release").out()).contains("install the tools");
    }

    @Test
    void snapshotVersionMustHaveNoTag() throws Exception {
        String snapshot = "sed -i s/1.2.0/1.3.0-SNAPSHOT/ ";
        assertRefused(snapshot + "pom.xml; git commit -qam next", "Chart.yaml must be 1.3.0-SNAPSHOT");
        assertThat(shell(snapshot + "dist/helm/*/Chart.yaml; git commit -qam chart; dist/bin/release")
                        .out())
                .contains("install the tools");
        assertRefused("git tag v1.3.0", "has the tag v1.3.0, but the version in pom.xml is 1.3.0-SNAPSHOT");
    }

    @Test
    void notesAreOneSectionWithoutRelativeLinks() throws Exception {
        assertThat(shell("dist/bin/release-notes 1.2.0").out()).isEqualTo("""
                # Quorlite 1.2.0

                ## New

                - A guide (`docs/guide.md`), and [SQLite](https://sqlite.org/).
                """);
        assertThat(shell("dist/bin/release-notes 1.2.0 https://example.org/v1.2.0/")
                        .out())
                .contains("[guide](https://example.org/v1.2.0/docs/guide.md#start), and [SQLite](https://sqlite.org/)");
        assertThat(shell("dist/bin/release-notes 1.3.0-SNAPSHOT").out())
                .isEqualTo("# Quorlite 1.3.0-SNAPSHOT\n\n- Later.\n");
        assertThat(shell("dist/bin/release-notes 1.1.0").all()).contains("exit 1", "docs/gone.md, which does not");
        assertThat(shell("dist/bin/release-notes 1.3.0").all()).contains("exit 1", "no entries under '## 1.3.0'");
    }

    @Test
    void unreleasedSectionOfTheRealChangelogGivesNotes() throws Exception {
        assertThat(shell("\"$ROOT/dist/bin/release-notes\" 9-SNAPSHOT")
                        .expect(0, "cut the notes")
                        .out())
                .doesNotContainPattern("]\\((?!https?://)");
    }

    @Test
    void findsPathsAndRegistriesInNestedArchives() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/dpkg-deb")), "packages are made by dpkg-deb");
        String release = """
                rm -rf out tree image
                mkdir -p out tree/DEBIAN image/blobs/sha256
                echo '%s' >text
                "$JDK/bin/jar" --create --file tree/datastore-core-1.jar text
                gzip <text >tree/NEWS.gz
                printf 'Package: p1\\nVersion: 1\\nArchitecture: all\\nMaintainer: m\\nDescription: d\\n' >tree/DEBIAN/control
                dpkg-deb --build tree out/p.deb >/dev/null
                tar -czf out/a.tar.gz tree
                tar -czf image/blobs/sha256/1 tree
                echo '{}' >image/blobs/sha256/2
                tar -cf out/i.oci.tar -C image blobs
                MVNW_REPOURL=https://mirror.example/maven dist/bin/check-leaks out /home/builder/
                """;

        shell(release.formatted("/opt/quorlite/lib")).expect(0, "a release without leaks");
        for (String leak : new String[] {"/home/builder/", "//mirror.example"}) {
            assertThat(shell(release.formatted("file:" + leak)).expect(1, leak).err())
                    .contains(
                            "a.tar.gz/tree/datastore-core-1.jar/text:" + leak,
                            "p.deb/NEWS.gz/content:" + leak,
                            "i.oci.tar/blobs/sha256/1/tree/NEWS.gz/content:" + leak);
        }
    }

    private void assertRefused(String preparation, String... reason) throws Exception {
        assertThat(shell(preparation + "; dist/bin/release")
                        .expect(REFUSED, preparation)
                        .err())
                .contains(reason);
    }

    private CommandResult shell(String script) throws Exception {
        Map<String, String> environment = Map.of(
                "ROOT",
                ROOT.toString(),
                "JDK",
                System.getProperty("java.home"),
                "CHECKOUT",
                checkout.toString(),
                "GIT_CONFIG_GLOBAL",
                "/dev/null");
        return RunningCommand.start(Path.of("/bin/sh"), output, environment, "-ec", "cd \"$CHECKOUT\"\n" + script)
                .await(120);
    }
}
