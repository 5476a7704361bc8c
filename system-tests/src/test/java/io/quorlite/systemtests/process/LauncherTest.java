package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher script under unusual locales, paths, heap sizes and installations. */
@RealTime
class LauncherTest {
    @TempDir
    Path folder;

    /**
     * Services and containers often have no locale. The shell creates the names, so this JVM's locale does not matter.
     */
    @Test
    void supportsNonAsciiPathsWithoutLocale() throws Exception {
        String inFolders = "e=$(printf '\\303\\251') && mkdir -p \"$1/$e/program/bin\" && cd \"$1/$e\""
                + " && cp \"$2\" program/bin && ln -s \"${2%/bin/*}/target\" program/target"
                + " && program/bin/node-agent config set --data-dir \"$e\" log.level=debug"
                + " && test -f \"$e/config.d/90-set.yaml\"";

        CommandResult command = RunningCommand.start(
                        Path.of("/bin/sh"),
                        folder,
                        Map.of("LC_ALL", "C"),
                        "-c",
                        inFolders,
                        "sh",
                        folder.toString(),
                        Launcher.path().toString())
                .await(60);

        assertThat(command.exitCode()).as(command.all()).isZero();
    }

    @Test
    void rejectsTooSmallHeapAndNamesTheMinimum() throws Exception {
        for (String heap : List.of("63m", "32M", "1000", "plenty", "g")) {
            CommandResult command = RunningCommand.start(
                            Launcher.path(), folder, Map.of("NODE_AGENT_HEAP", heap), "run", "--help")
                    .await(60);

            assertThat(command.exitCode()).as(heap).isEqualTo(2);
            assertThat(command.err()).contains("'" + heap + "'", "at least 64m");
        }
    }

    @Test
    @Full
    void startsWithMinimumHeap() throws Exception {
        for (String heap : List.of("64m", "65536K", "67108864", "64MiB")) {
            CommandResult command = RunningCommand.start(
                            Launcher.path(), folder, Map.of("NODE_AGENT_HEAP", heap), "run", "--help")
                    .await(60);

            assertThat(command.exitCode()).as(command.all()).isZero();
        }
    }

    /** A script that prints its arguments replaces the release archive's {@code java}. */
    @Test
    void ignoresAotCacheAfterJarIsReplaced() throws Exception {
        Path program = Files.createDirectories(folder.resolve("program/bin")).resolve("node-agent");
        Files.copy(Launcher.path(), program, StandardCopyOption.COPY_ATTRIBUTES);
        Path java =
                Files.createDirectories(folder.resolve("program/runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Path lib = Files.createDirectory(folder.resolve("program/lib"));
        FileTime built = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));
        for (String name : List.of("a.jar", "node.aot", "command.aot", "z.jar")) {
            Files.setLastModifiedTime(Files.writeString(lib.resolve(name), name), built);
        }
        assertThat(startedWith(program, "run")).contains("-XX:AOTCache=" + lib.resolve("node.aot"));
        assertThat(startedWith(program, "version")).contains("-XX:AOTCache=" + lib.resolve("command.aot"));

        Files.setLastModifiedTime(lib.resolve("z.jar"), FileTime.from(Instant.parse("2026-01-01T00:00:01Z")));
        assertThat(startedWith(program, "run")).contains("z.jar").doesNotContain("AOTCache");
        assertThat(startedWith(program, "version")).contains("z.jar").doesNotContain("AOTCache");
    }

    private String startedWith(Path program, String command) throws Exception {
        CommandResult ended =
                RunningCommand.start(program, folder, Map.of(), command).await(60);
        assertThat(ended.exitCode()).as(ended.all()).isZero();
        return ended.out();
    }
}
