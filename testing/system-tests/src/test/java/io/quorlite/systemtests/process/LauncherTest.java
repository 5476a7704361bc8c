package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher script under unusual locales, paths, heap sizes and installations. */
@RealTime
@JdkSensitive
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
    @Full
    void secondNameAppearsInHelpHintsAndCompletionButNotInJsonOrPaths() throws Exception {
        String directory = folder.resolve("node-agent").toString();

        assertThat(quorlite("restore", "--help").out()).contains("Usage: quorlite restore", "  quorlite restore s3://");
        assertThat(quorlite("completion", "bash").out()).contains("complete -F _complete_quorlite");
        assertThat(quorlite("status", "--data-dir", directory).err())
                .contains("Start it with: quorlite start --data-dir " + directory + ";");
        assertThat(quorlite("status", "--data-dir", directory, "-o", "json").err())
                .contains("Start it with: node-agent start --data-dir " + directory + ";");
    }

    @Test
    @Full
    void warnsIfAPullHasChangedTheSources() throws Exception {
        String script =
                "cd \"$1\" && mkdir -p .git/logs node-agent/bin datastore-core/src/main && cp \"$2\" node-agent/bin"
                        + " && ln -s \"${2%/bin/*}/target\" node-agent/target && touch .git/logs/HEAD && node-agent/bin/node-agent --version"
                        + " && echo pulled >&2 && touch datastore-core/src/main/New.java && node-agent/bin/node-agent --version";
        CommandResult command = RunningCommand.start(
                        Path.of("/bin/sh"),
                        folder,
                        Map.of(),
                        "-c",
                        script,
                        "sh",
                        folder.toString(),
                        Launcher.path().toString())
                .await(60);
        assertThat(command.exitCode()).as(command.all()).isZero();
        assertThat(command.err()).containsOnlyOnce("are newer").containsSubsequence("pulled", "the sources are newer");
    }

    private CommandResult quorlite(String... arguments) throws Exception {
        return RunningCommand.start(Launcher.path().resolveSibling("quorlite"), folder, Map.of(), arguments)
                .await(60);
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

    @Test
    @Full
    void javaOptionsOverrideJitSettings() throws Exception {
        Map<String, String> options =
                Map.of("NODE_AGENT_JAVA_OPTIONS", "-XX:FreqInlineSize=325 -XX:+PrintCommandLineFlags");

        CommandResult command = RunningCommand.start(Launcher.path(), folder, options, "run", "--help")
                .await(60);

        assertThat(command.all()).contains(" -XX:FreqInlineSize=325 ", " -XX:InlineSmallCode=500 ");
    }

    @Test
    @Full
    void javaOptionsOverrideHeapSettingsAndCollector() throws Exception {
        assertThat(flagsWith(
                        "-Xms300m -Xmx400m -Xmn100m -XX:SurvivorRatio=6 -XX:+UseTLAB -XX:+DisableExplicitGC", "run"))
                .contains(" -XX:MinHeapSize=314572800 ", " -XX:MaxHeapSize=419430400 ", " -XX:SurvivorRatio=6 ")
                .contains(" -XX:NewSize=104857600 ", " -XX:MaxNewSize=104857600 ", " -XX:+UseSerialGC ");
        assertThat(flagsWith("-XX:MaxNewSize=6m", "run")).doesNotContain(" -XX:NewSize=12582912 ");
        assertThat(flagsWith("-XX:+UseG1GC -Xshare:off", "run")).contains(" -XX:+UseG1GC ");
        assertThat(flagsWith("-Xms300m", "status")).contains(" -XX:MinHeapSize=314572800 ");
    }

    private String flagsWith(String options, String command) throws Exception {
        Map<String, String> variables = Map.of("NODE_AGENT_JAVA_OPTIONS", options + " -XX:+PrintCommandLineFlags");
        CommandResult ended = RunningCommand.start(Launcher.path(), folder, variables, command, "--help")
                .await(60);
        assertThat(ended.exitCode()).as(ended.all()).isZero();
        return ended.all();
    }

    /**
     * The release's runtime lacks some of the JDK's providers, and creates every listed provider while it looks for
     * them.
     */
    @Test
    void classPathListsNoSecurityProvider() throws Exception {
        try (Stream<Path> jars = Files.list(Launcher.path().resolveSibling("../target/lib"))) {
            assertThat(jars.toList()).isNotEmpty().allSatisfy(jar -> {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    assertThat(zip.getEntry("META-INF/services/java.security.Provider"))
                            .isNull();
                }
            });
        }
    }

    @Test
    void putsJavaOptionsAfterAllOfItsOwn() throws Exception {
        Path program = releaseWithFakeJava();
        for (String command : List.of("run", "etcd", "status", "restore")) {
            CommandResult ended = RunningCommand.start(
                            program, folder, Map.of("NODE_AGENT_JAVA_OPTIONS", "-Da=1 -Db=2"), command)
                    .await(60);

            assertThat(ended.out()).contains(" -Da=1 -Db=2 -cp ");
        }
    }

    @Test
    void everyCommandMayUseTheHeapOfANode() throws Exception {
        Path program = releaseWithFakeJava();
        for (String command : List.of("recover salvage", "-v restore x", "kv diff", "a-future-command")) {
            assertThat(RunningCommand.start(program, folder, Map.of("NODE_AGENT_HEAP", "3g"), command.split(" "))
                            .await(60)
                            .out())
                    .contains(" -Xmx3072m ");
        }
        assertThat(RunningCommand.start(program, folder, Map.of("NODE_AGENT_HEAP", "much"), "stop")
                        .await(60)
                        .out())
                .contains(" -Xmx256m ");
    }

    @Test
    void selectsProfileFromSettingOrMemory() throws Exception {
        Path program = releaseWithFakeJava();
        String small = " -Dnode.agent.profile=small ";
        String standard = " -Dnode.agent.profile=standard ";

        assertThat(withProfile(program, "small").out()).contains(small, " -Xms16m ", " -Xmx256m ");
        assertThat(withProfile(program, "standard").out()).contains(standard, " -Xms32m ", " -Xmx256m ");
        CommandResult unknown = withProfile(program, "tiny");
        assertThat(unknown.exitCode()).isEqualTo(2);
        assertThat(unknown.err()).contains("'tiny'", "auto, small or standard");

        assertThat(withMemory(program, 2L << 20, "max")).contains(small);
        assertThat(withMemory(program, 4L << 20, "max")).contains(standard);
        assertThat(withMemory(program, 4L << 20, 512L << 20)).contains(small);
        assertThat(withMemory(program, 4L << 20, 513L << 20)).contains(standard);
    }

    private CommandResult withProfile(Path program, String profile) throws Exception {
        return RunningCommand.start(program, folder, Map.of("NODE_AGENT_PROFILE", profile), "etcd")
                .await(60);
    }

    /** Returns the JVM's arguments on a host with this much memory, in a cgroup with this limit. */
    private String withMemory(Path program, long hostKib, Object limit) throws Exception {
        Path memory = Files.writeString(folder.resolve("meminfo"), "MemTotal:        " + hostKib + " kB\n");
        Path wrapper = Files.writeString(
                folder.resolve("wrapper"),
                "#!/bin/sh\nmount --bind " + memory + " /proc/meminfo && exec " + program + " \"$@\"\n");
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();
        return withLimit(wrapper, "", "memory.max", limit).out();
    }

    @Test
    void ignoresAotCacheAfterJarIsReplaced() throws Exception {
        Path program = releaseWithFakeJava();
        Path lib = Files.createDirectory(folder.resolve("program/lib"));
        FileTime built = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));
        for (String name : List.of("a.jar", "node.aot", "small.jsa", "command.aot", "z.jar")) {
            Files.setLastModifiedTime(Files.writeString(lib.resolve(name), name), built);
        }
        assertThat(startedWith(program, "run")).contains("-XX:AOTCache=" + lib.resolve("node.aot"));
        assertThat(startedWith(program, "version")).contains("-XX:AOTCache=" + lib.resolve("command.aot"));
        assertThat(withProfile(program, "small").out())
                .contains("-XX:SharedArchiveFile=" + lib.resolve("small.jsa"))
                .doesNotContain("AOTCache");

        Files.setLastModifiedTime(lib.resolve("z.jar"), FileTime.from(Instant.parse("2026-01-01T00:00:01Z")));
        assertThat(startedWith(program, "run")).contains("z.jar").doesNotContain("AOTCache");
        assertThat(startedWith(program, "version")).contains("z.jar").doesNotContain("AOTCache");
        assertThat(withProfile(program, "small").out()).contains("z.jar").doesNotContain("small.jsa");
    }

    @Test
    void etcdBecomesNodeJvmThroughSymbolicLink() throws Exception {
        Path link = Files.createSymbolicLink(
                folder.resolve("etcd"), releaseWithFakeJava().resolveSibling("etcd"));

        CommandResult ended = RunningCommand.start(
                        Path.of("/bin/sh"), folder, Map.of(), "-c", "echo $$; exec \"$0\" --name n1", link.toString())
                .await(60);

        String pid = ended.out().lines().findFirst().orElseThrow();
        assertThat(ended.out())
                .startsWith(pid + "\n" + pid + " ")
                .contains(" -Xmx256m -XX:MetaspaceSize")
                .endsWith(" io.quorlite.agent.Main etcd --name n1\n");
        assertThat(ended.err()).isEmpty();
    }

    @Test
    void derivesAutomaticHeapFromMemoryLimit() throws Exception {
        Path program = releaseWithFakeJava();
        String v2 = "memory.max";
        String v1 = "memory/memory.limit_in_bytes";
        long hostKib = Long.parseLong(
                Files.readAllLines(Path.of("/proc/meminfo")).get(0).replaceAll("\\D", ""));
        String ofHost = " -Xmx" + Math.max(1_024, Math.min(8_192, hostKib / 1_024 / 4)) + "m ";

        assertThat(withLimit(program, "auto", v2, 256L << 20).out()).contains(" -Xmx64m ");
        assertThat(withLimit(program, "auto", v2, 4L << 30).out()).contains(" -Xmx1984m ");
        assertThat(withLimit(program, "auto", v2, 1L << 40).out()).contains(" -Xmx31744m ");
        assertThat(withLimit(program, "auto", v2, "max").out()).contains(ofHost);
        assertThat(withLimit(program, "auto", v1, 1L << 30).out()).contains(" -Xmx448m ");
        assertThat(withLimit(program, "auto", v1, 9223372036854771712L).out()).contains(ofHost);
        assertThat(withLimit(program, "100m", v2, 4L << 30).out()).contains(" -Xmx100m ");
        assertThat(withLimit(program, "", v2, "max").out()).contains(ofHost);
        assertThat(withLimit(program, "", v2, 1L << 30).out()).contains(" -Xmx1024m ");
        assertThat(withLimit(program, "", v2, 4L << 30).out()).contains(" -Xmx1024m ");

        CommandResult tooSmall = withLimit(program, "auto", v2, 255L << 20);
        assertThat(tooSmall.exitCode()).isEqualTo(2);
        assertThat(tooSmall.err()).contains("limit is 255 MiB", "at least 256 MiB");
    }

    @Test
    void requestsHugePagesOnlyInMadviseMode() throws Exception {
        Path program = releaseWithFakeJava();
        String option = "-XX:+UseTransparentHugePages";
        String file = "mm/transparent_hugepage/enabled";

        assertThat(withKernelFile(program, "", "/sys/kernel", file, "always [madvise] never")
                        .out())
                .contains(option);
        for (CommandResult ended : List.of(
                withKernelFile(program, "", "/sys/kernel", file, "always madvise [never]"),
                withKernelFile(program, "", "/sys/kernel", file, "[always] madvise never"),
                withKernelFile(program, "", "/sys/kernel", "another/file", "[madvise]"))) {
            assertThat(ended.out()).contains("io.quorlite.agent.Main").doesNotContain(option);
            assertThat(ended.err()).isEmpty();
        }
    }

    private CommandResult withLimit(Path program, String heap, String file, Object limit) throws Exception {
        return withKernelFile(program, heap, "/sys/fs/cgroup", file, limit);
    }

    /** Runs {@code run} in a mount namespace in which {@code file} is the only file below {@code directory}. */
    private CommandResult withKernelFile(Path program, String heap, String directory, String file, Object content)
            throws Exception {
        String script = "mount -t tmpfs tmpfs " + directory + " && cd " + directory + " && echo mounted"
                + " && mkdir -p $(dirname " + file + ") && echo '" + content + "' >" + file + " && exec \"$0\" run";
        CommandResult ended = RunningCommand.start(
                        Path.of("unshare"),
                        folder,
                        Map.of("NODE_AGENT_HEAP", heap, "NODE_AGENT_JAVA_OPTIONS", ""),
                        "--map-root-user",
                        "--mount",
                        "sh",
                        "-c",
                        script,
                        program.toString())
                .await(60);
        assumeTrue(ended.out().startsWith("mounted"), "no mount namespace for this user: " + ended.err());
        return ended;
    }

    /**
     * Creates a release directory whose {@code java} is a script that prints its process id and its arguments, and
     * returns the directory's {@code node-agent}.
     */
    private Path releaseWithFakeJava() throws Exception {
        Path bin = Files.createDirectories(folder.resolve("program/bin"));
        for (String name : List.of("node-agent", "etcd")) {
            Files.copy(Launcher.path().resolveSibling(name), bin.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Path java =
                Files.createDirectories(folder.resolve("program/runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho $$ \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return bin.resolve("node-agent");
    }

    private String startedWith(Path program, String command) throws Exception {
        CommandResult ended = RunningCommand.start(program, folder, Map.of("NODE_AGENT_PROFILE", "standard"), command)
                .await(60);
        assertThat(ended.exitCode()).as(ended.all()).isZero();
        return ended.out();
    }
}
