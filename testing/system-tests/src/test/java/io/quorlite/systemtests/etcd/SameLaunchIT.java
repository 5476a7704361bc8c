package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.fixture.PrivateShell;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Gives the same flags, files and certificates to the real etcd and to Quorlite, and compares what a launcher and a
 * client see. The cases are in the resource {@code launch/cases}. They run in a network namespace of their own.
 */
@RealTime
class SameLaunchIT {
    private static final Path CASES = Path.of("src/test/resources/launch/cases").toAbsolutePath();

    @TempDir
    Path folder;

    static List<String> cases() throws IOException {
        return Pattern.compile("^case_(\\w+)\\(\\)", Pattern.MULTILINE)
                .matcher(Files.readString(CASES))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void behavesLikeEtcd(String name) throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        assumeTrue(PrivateShell.isAllowed(), "this user may not create a network namespace");
        Path real = RealEtcd.binDirectory().orElseThrow().resolve("etcd");
        Path quorlite = Launcher.path().resolveSibling("etcd");
        try (PrivateShell shell = new PrivateShell(folder, List.of(real.resolveSibling("")))) {
            PrivateShell.Ended prepared = shell.run(". '" + CASES + "' && prepare_host && case_" + name);
            assumeTrue(prepared.exitCode() != 77, name + " needs a newer etcd; name its folder in QUORLITE_ETCD_BIN");
            assertThat(prepared.exitCode()).as("%s", prepared).isZero();

            List<String> ofEtcd = shell.run("launch '" + real + "'").printed();
            boolean serves = !name.startsWith("refused_");
            assertThat(ofEtcd)
                    .as(() -> "the real etcd: " + logs())
                    .last()
                    .asString()
                    .startsWith(serves ? "member " : "failed: ");
            if (serves) {
                PrivateShell.Ended checked = shell.run("check '" + quorlite + "'");
                assertThat(checked.exitCode()).as("%s", checked).isZero();
                assertThat(shell.run("stop; launch '" + quorlite + "'").printed())
                        .as(() -> "after a takeover: " + logs())
                        .isEqualTo(ofEtcd);
            }
            assertThat(shell.run("stop; wipe; launch '" + quorlite + "'").printed())
                    .as(() -> "a new cluster: " + logs())
                    .isEqualTo(ofEtcd);
        }
    }

    static IntStream sources() {
        return IntStream.range(0, 16);
    }

    @ParameterizedTest
    @MethodSource("sources")
    void ranksFlagsVariablesAndFilesLikeEtcd(int sources) throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        assumeTrue(PrivateShell.isAllowed(), "this user may not create a network namespace");
        Path real = RealEtcd.binDirectory().orElseThrow().resolve("etcd");
        try (PrivateShell shell = new PrivateShell(folder, List.of(real.resolveSibling("")))) {
            assertThat(shell.run(". '" + CASES + "' && prepare_host && sources " + sources)
                            .exitCode())
                    .isZero();
            List<String> ofEtcd = shell.run("launch '" + real + "'").printed();
            boolean conflict = sources == 3; // a flag and its variable, without a file
            assertThat(ofEtcd).last().asString().startsWith(conflict ? "failed: " : "member ");

            assertThat(shell.run("stop; wipe; launch '" + Launcher.path().resolveSibling("etcd") + "'")
                            .printed())
                    .as(this::logs)
                    .isEqualTo(ofEtcd);
        }
    }

    private String logs() {
        try (Stream<Path> files = Files.list(folder)) {
            StringBuilder text = new StringBuilder();
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                text.append(Files.readString(log));
            }
            return text.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
