package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.internal.storage.directory.NativeLibraries;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests processes whose temporary directory is mounted {@code noexec}, as on hardened hosts. Mounting it requires root.
 */
@Timeout(120)
@RealTime
@Full
class NoexecTemporaryDirectoryTest {
    @TempDir
    Path directory;

    private Path temporary;

    /**
     * A program that opens a store in the directory given by the first argument and serves it on a Unix socket. An
     * optional second argument is the directory for native libraries.
     */
    public static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws IOException {
            Path data = Path.of(arguments[0]);
            if (arguments.length > 1) {
                NativeLibraries.unpackIn(Path.of(arguments[1]));
            }
            UnixDomainSocketAddress socket = UnixDomainSocketAddress.of(data.resolveSibling("sock"));
            try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(data));
                    RunningServer server = RunningServer.start(
                            store, EtcdServerConfig.builder().listen(socket).build())) {
                System.out.println("serves " + server.addresses().size());
            }
        }
    }

    @BeforeEach
    void mount() throws Exception {
        temporary = Files.createDirectory(directory.resolve("tmp"));
        Assumptions.assumeTrue(
                System.getProperty("os.name").equals("Linux")
                        && run("mount", "-t", "tmpfs", "-o", "noexec,size=64m", "tmpfs", temporary.toString())
                                .isEmpty(),
                "may not mount");
    }

    @AfterEach
    void unmount() throws Exception {
        if (temporary != null) {
            run("umount", temporary.toString());
        }
    }

    @Test
    void opensStoreAndServesUnixSocket() throws Exception {
        Path data = directory.resolve("data");

        assertThat(program(data.toString())).contains("serves 1");
        assertThat(data.resolve("cache")).isDirectory();
    }

    @Test
    void unpacksNativeLibrariesInConfiguredDirectory() throws Exception {
        Path data = directory.resolve("data");
        Path libraries = directory.resolve("libraries");

        assertThat(program(data.toString(), libraries.toString())).contains("serves 1");
        assertThat(libraries).isDirectory();
        assertThat(data.resolve("cache")).doesNotExist();
    }

    /**
     * The node agent's launcher sets this property to its cache directory. If that is also noexec, the store's own
     * directory is used.
     */
    @Test
    void usesPreferredDirectoryOnlyIfItAllowsExecution() throws Exception {
        Path data = directory.resolve("data");
        Path libraries = directory.resolve("libraries");

        assertThat(program(List.of("-Dquorlite.native.directory=" + libraries), data.toString()))
                .contains("serves 1");
        assertThat(data.resolve("cache")).doesNotExist();

        Path noexec = temporary.resolve("libraries");
        assertThat(program(List.of("-Dquorlite.native.directory=" + noexec), data.toString()))
                .contains("serves 1");
        assertThat(data.resolve("cache")).isDirectory();
    }

    private String program(String... arguments) throws Exception {
        return program(List.of(), arguments);
    }

    private String program(List<String> options, String... arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of(
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName()));
        command.addAll(List.of(arguments));
        return run(command.toArray(String[]::new));
    }

    /** Runs {@code command} and returns its combined stdout and stderr. */
    private String run(String... command) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output, StandardCharsets.UTF_8);
    }
}
