package io.quorlite.systemtests.packages;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.systemtests.fixture.AgentNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An arm64 release archive, unpacked and run by QEMU's user-mode emulator. The runtime's two executables are replaced
 * by scripts that start the emulator, so the host needs no {@code binfmt_misc} handler.
 */
final class EmulatedArchive {
    private static final Path FOLDER = ROOT.resolve("target/arm64");
    private static final Path ARCHIVE = FOLDER.resolve("quorlite.tar.gz");
    private static final Path EMULATOR = FOLDER.resolve("qemu-aarch64");
    private static final Path LIBRARIES = FOLDER.resolve("root");
    /** The CPU of a Raspberry Pi 4, which lacks the instructions that were added after ARMv8.0. */
    private static final String CPU = "cortex-a72";

    private static final long COMMAND_SECONDS = 600;

    private final Path tree;

    private EmulatedArchive(Path tree) {
        this.tree = tree;
    }

    /** Unpacks the archive that {@code .ci/build-arm64} has built into an empty directory. */
    static EmulatedArchive unpack(Path tree) throws IOException, InterruptedException {
        return unpack(ARCHIVE, tree);
    }

    /**
     * Unpacks an archive into an empty directory. Skips the test if the archive, the emulator or the C library is
     * missing.
     */
    static EmulatedArchive unpack(Path archive, Path tree) throws IOException, InterruptedException {
        for (Path part : List.of(archive, EMULATOR, LIBRARIES)) {
            assumeTrue(
                    Files.exists(part),
                    part + " is missing; run .ci/build-arm64, which needs Debian on x86-64 and a JDK 25");
        }
        RunningCommand.start(
                        Path.of("tar"), tree, Map.of(), "-xf", archive.toString(), "--strip-components=1", "-C" + tree)
                .await(COMMAND_SECONDS)
                .expect(AgentNode.OK, "unpack " + archive);
        emulate(
                tree.resolve("runtime/bin/java"),
                "-XX:TieredStopAtLevel=1"); // an emulated C2 would occupy a core throughout
        emulate(
                tree.resolve("runtime/lib/jspawnhelper"),
                ""); // the JVM starts every child process through this program
        return new EmulatedArchive(tree);
    }

    private static void emulate(Path program, String options) throws IOException {
        Path binary = Files.move(program, Path.of(program + ".arm64"));
        Files.writeString(
                program,
                "#!/bin/sh\nexec '%s' -cpu %s -L '%s' '%s' %s \"$@\"\n"
                        .formatted(EMULATOR, CPU, LIBRARIES, binary, options));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Runs a command of the archive, which must succeed. A node that the command starts is emulated too. */
    CommandResult ok(AgentNode node, String... arguments) throws IOException, InterruptedException {
        // The default timeouts assume a node that starts in seconds.
        String[] line = Stream.concat(Stream.of(arguments), Stream.of("--timeout=" + COMMAND_SECONDS + "s"))
                .toArray(String[]::new);
        CommandResult done = node.begin(tree.resolve("bin/node-agent"), line).await(COMMAND_SECONDS);
        return done.expect(AgentNode.OK, "arm64: " + String.join(" ", arguments) + node.log());
    }

    /**
     * Asserts that the node is emulated, and has loaded the archive's native libraries. Netty would fall back to NIO
     * silently.
     */
    void assertRuns(AgentNode node) throws IOException {
        String mappings =
                Files.readString(Path.of("/proc/" + node.process().orElseThrow().pid() + "/maps"));
        assertThat(mappings)
                .contains(
                        EMULATOR.toRealPath().toString(),
                        "/lib/native/libsqlitejdbc.so",
                        "/lib/native/libio_grpc_netty_shaded_netty_transport_native_epoll_aarch_64.so");
    }
}
