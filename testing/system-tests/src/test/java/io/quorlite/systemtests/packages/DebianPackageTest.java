package io.quorlite.systemtests.packages;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Debian package's lifecycle on a systemd host. No node runs until the user creates one, and removing the package
 * never deletes data.
 */
@Full
@RealTime
class DebianPackageTest {
    private static final Path AGENT = ROOT.resolve("node-agent");
    private static final Path PACKAGER = AGENT.resolveSibling("dist/bin/debian");
    private static final String NODE = "/var/lib/node-agent";
    private static final String PROGRAM = "readlink /proc/$(cat " + NODE + "/run/pid)/exe";

    @TempDir
    Path folder;

    @Test
    void isInstalledUpgradedRemovedAndPurged() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/dpkg-deb")), "packages are made by dpkg-deb");
        Path program = program();
        String older = packaged(program, "1.2.0-SNAPSHOT");
        String newer = packaged(program, "1.2.0");
        assertReproducible("1.2.0");
        try (HostCopy host = new HostCopy(folder)) {
            assertThat(printed(host, "dpkg -i " + older))
                    .contains("There is no node on this host yet. Create one with node-agent init");
            assertThat(printed(host, "systemd-analyze verify node-agent.service 2>&1"))
                    .isEmpty();
            assertThat(printed(
                            host,
                            "systemctl start node-agent; systemctl is-enabled node-agent; ls -d " + NODE + " || :"))
                    .isEqualTo("enabled\n");
            assertThat(printed(host, "dpkg -L quorlite | grep '/etcd$'")) // etcd-server owns /usr/bin/etcd
                    .isEqualTo("/usr/lib/quorlite/unpacked/bin/etcd\n");
            assertThat(printed(host, "/usr/lib/quorlite/newest/bin/etcd --version"))
                    .contains("etcd Version: ", "Quorlite");

            printed(host, "echo NODE_AGENT_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 >>/etc/default/node-agent");
            printed(host, "node-agent init --advertise 127.0.0.1 --yes --timeout 4m");
            assertThat(printed(host, "systemctl is-active node-agent")).isEqualTo("active\n");

            assertThat(printed(host, "dpkg -i " + newer))
                    .contains("The node in " + NODE
                            + " is still running version 1.2.0-SNAPSHOT. To upgrade it: node-agent upgrade run\n");
            assertThat(printed(host, PROGRAM)).isEqualTo("/usr/lib/quorlite/1.2.0-SNAPSHOT/runtime/bin/java\n");
            assertThat(printed(host, "readlink -f /usr/bin/node-agent"))
                    .isEqualTo("/usr/lib/quorlite/1.2.0/bin/node-agent\n");
            printed(host, "sed -i '2i [ \"$1\" != run ] || exit 11' /usr/lib/quorlite/1.2.0/bin/node-agent");
            assertThat(host.run("node-agent upgrade run --yes").all()).contains("is serving again");
            assertThat(printed(host, PROGRAM)).isEqualTo("/usr/lib/quorlite/1.2.0-SNAPSHOT/runtime/bin/java\n");

            printed(host, "dpkg -i " + newer); // reinstall, to undo the edit
            printed(host, "node-agent upgrade run --yes");
            assertThat(printed(host, PROGRAM)).isEqualTo("/usr/lib/quorlite/1.2.0/runtime/bin/java\n");
            assertThat(printed(host, "find /etc/systemd -name node-agent.service -type f"))
                    .isEmpty(); // the package's own unit is used

            printed(host, "dpkg -r quorlite");
            assertThat(host.run("pgrep java").exitCode()).isEqualTo(1);
            assertThat(printed(
                            host,
                            "ls -d /usr/lib/quorlite /etc/default/node-agent " + NODE + "/identity 2>/dev/null || :"))
                    .isEqualTo("/etc/default/node-agent\n" + NODE + "/identity\n");

            assertThat(printed(host, "dpkg -P quorlite")).contains("The node's data was not deleted: " + NODE);
            assertThat(printed(host, "find /etc -name '*node-agent*'; stat -c %U " + NODE + "/identity"))
                    .isEqualTo("node-agent\n");
        }
    }

    private static String printed(HostCopy host, String line) throws IOException, InterruptedException {
        CommandResult ended = host.run(line);
        if (ended.exitCode() != 0) {
            String journal = host.run("journalctl --unit node-agent --output cat --lines 40")
                    .out();
            throw new AssertionError(line + "\n" + ended.all() + "\n" + journal);
        }
        return ended.out();
    }

    /** Packages {@code program} with this version, and returns the package's path inside the host copy. */
    private String packaged(Path program, String version) throws Exception {
        Path tree = folder.resolve("quorlite-" + version);
        run("cp", "-al", program.toString(), tree.toString());
        pack(tree);
        return HostCopy.SHARED + "/" + file(version);
    }

    private static void pack(Path tree) throws Exception {
        run("env", "DEB_COMPRESSION=none", PACKAGER.toString(), tree.toString());
    }

    private static String file(String version) {
        return "quorlite_" + version.replace('-', '~') + "_amd64.deb";
    }

    /** Asserts that packaging the same tree again gives a byte-identical package. */
    private void assertReproducible(String version) throws Exception {
        Path made = folder.resolve(file(version));
        Path first = Files.move(made, folder.resolve("first.deb"));
        pack(folder.resolve("quorlite-" + version));
        assertThat(made).hasSameBinaryContentAs(first);
        Files.delete(first);
    }

    /** Builds a tree like the release archive's, but without the AOT caches, which take a minute to create. */
    private Path program() throws Exception {
        Path program = folder.resolve("program");
        Path built = AGENT.resolve("target");
        run("mkdir", "-p", program + "/bin", program + "/lib");
        run("cp", "-P", AGENT + "/bin/node-agent", AGENT + "/bin/quorlite", AGENT + "/bin/etcd", program + "/bin");
        run("sh", "-c", "cp " + built + "/node-agent-*.jar " + built + "/lib/*.jar " + program + "/lib");
        run("mkdir", program + "/lib/native");
        unpack(program, "sqlite-jdbc", "org/sqlite/native/Linux/x86_64/libsqlitejdbc.so");
        unpack(
                program,
                "grpc-netty-shaded",
                "META-INF/native/libio_grpc_netty_shaded_netty_transport_native_epoll_x86_64.so");
        run(
                System.getProperty("java.home") + "/bin/jlink",
                "--strip-debug",
                "--add-modules=java.management,java.naming,java.net.http,java.sql,jdk.crypto.ec,jdk.httpserver,"
                        + "java.security.jgss,jdk.management,jdk.net,jdk.unsupported",
                "--output=" + program + "/runtime");
        return program;
    }

    /** Extracts a native library into {@code lib/native}, because the service may not write there at run time. */
    private static void unpack(Path program, String jar, String library) throws Exception {
        try (Stream<Path> jars = Files.list(program.resolve("lib"))) {
            Path found = jars.filter(file -> file.getFileName().toString().startsWith(jar + "-"))
                    .findFirst()
                    .orElseThrow();
            try (FileSystem entries = FileSystems.newFileSystem(found)) {
                Path entry = entries.getPath(library);
                Files.copy(entry, program.resolve("lib/native/" + entry.getFileName()));
            }
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(List.of(command)).inheritIO().start();
        assertThat(process.waitFor()).as(String.join(" ", command)).isZero();
    }
}
