package io.quorlite.systemtests.packages;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.packages.Container.Isolation;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The container image that {@code ./mvnw -Pdist package} builds. */
@Full
@RealTime
class ContainerImageTest {
    private static final Path BUILDER = ROOT.resolve("dist/bin/image");
    private static final Path ARCHIVES =
            ROOT.resolve(Objects.requireNonNullElse(System.getenv("QUORLITE_DIST"), "dist/target"));

    /** The file that says how the image was run, for the summary of {@code .ci/run}. */
    private static final Path REPORT = Path.of("target/container-runtime.txt");

    @TempDir
    Path folder;

    @Test
    void runsNodeWithReadOnlyRootAndUnknownUser() throws Exception {
        Path archive = archive();
        UnpackedImage image = UnpackedImage.of(archive, folder);
        assertRunsNode(image, folder);
        assertLicensesAreIncluded(image.root());
        assertReproducible(archive, image);
    }

    /** Runs a node and commands from {@code image}, with a volume in {@code folder}. Skips the test without root. */
    static void assertRunsNode(UnpackedImage image, Path folder) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "running a container needs root");
        Path volume = Files.createDirectory(folder.resolve("volume"));
        Files.setAttribute(volume, "unix:uid", Container.USER);
        Isolation isolation = isolation(image, volume);

        String restrictions = "cat /proc/self/status; echo >/tmp/file; echo >/file";
        CommandResult restricted = run(isolation, image, volume, "sh", "-c", restrictions);
        assertThat(restricted.out())
                .contains("Uid:\t" + Container.USER, "/tmp/file: Read-only file system", " /file: Read-only");

        // With AOTMode=on, a JVM fails if it cannot use its cache.
        for (String command : List.of("run --help", "version")) {
            String strict = "NODE_AGENT_PROFILE=standard JDK_JAVA_OPTIONS=-XX:AOTMode=on node-agent " + command;
            CommandResult cached = run(isolation, image, volume, "sh", "-c", strict);
            assertThat(cached.exitCode()).as(cached.out()).isZero();
        }

        int[] ports = freePorts();
        String clientUrl = "http://127.0.0.1:" + ports[0];
        List<String> settings = List.of(
                "ETCD_DATA_DIR=" + Container.VOLUME,
                "ETCD_LISTEN_CLIENT_URLS=" + clientUrl,
                "ETCD_ADVERTISE_CLIENT_URLS=" + clientUrl,
                "ETCD_LISTEN_PEER_URLS=http://127.0.0.1:" + ports[1]);
        try (Container node = new Container(isolation, image, volume, settings, image.command())) {
            Waiting.until(
                    "the node in the container",
                    Duration.ofSeconds(90),
                    () -> !node.isAlive() || node.output().contains("ready to serve client requests"));
            assertThat(node.isAlive()).as(node.output()).isTrue();
            assertThat(putAndGet(ports[0], "greeting", "hello")).isEqualTo("hello");
            CommandResult read = run(isolation, image, volume, "quorlite", "kv", "get", "greeting", "--data-dir", ".");
            assertThat(read.out()).isEqualTo("hello");

            CommandResult tools = run(
                    isolation,
                    image,
                    volume,
                    "sh",
                    "-c",
                    "etcdutl version && etcdctl --endpoints=" + clientUrl + " get greeting");
            assertThat(tools.out()).contains("etcdutl version", "hello");

            ProcessHandle jvm = node.firstProcess();
            assertThat(Path.of("/proc/" + jvm.pid() + "/comm")).hasContent("etcd");
            assertThat(Files.readString(Path.of("/proc/" + jvm.pid() + "/cmdline")))
                    .startsWith("/opt/quorlite/runtime/bin/java\0")
                    .contains("\0-Xmx192m\0"); // half of 512 MiB less 128 MiB
            assertThat(node.output()).contains("profile=small");
            assertThat(Path.of("/proc/" + jvm.pid() + "/maps")).content().contains("/opt/quorlite/lib/small.jsa");

            assertThat(volume.resolve("run/pid")).exists();
            jvm.destroy();
            CommandResult stopped = node.await();
            assertThat(stopped.exitCode()).as(stopped.out()).isIn(0, 128 + 15);
            assertThat(volume.resolve("run/pid")).as("left by an unclean stop").doesNotExist();
            assertThat(stopped.out()).doesNotContain("Exception", "not found", "Read-only");
        }
    }

    @Test
    void buildSucceedsWithoutImageIfHostHasNoDebianPackages() throws Exception {
        Path tree = Files.createDirectory(folder.resolve("quorlite-1.2.0"));
        Path programs = Files.createDirectory(folder.resolve("bin"));
        String withoutDpkg = "for name in dirname readlink sed uname rm; do ln -s \"$(command -v $name)\" \"$1\"; done;"
                + " PATH=$1 exec \"$2\" \"$3\"";

        CommandResult built = shell(withoutDpkg, programs.toString(), BUILDER.toString(), tree.toString());

        assertThat(built.out()).startsWith("skipping the container image: ").contains("no dpkg-query");
        assertThat(folder).isDirectoryNotContaining("glob:**.oci.tar");
    }

    private static Path archive() throws IOException, InterruptedException {
        // .ci/run builds the image concurrently with the tests.
        Waiting.until("the image", Duration.ofMinutes(20), () -> Files.notExists(ARCHIVES.resolve("being-built")));
        Optional<Path> archive = Optional.empty();
        if (Files.isDirectory(ARCHIVES)) {
            try (Stream<Path> files = Files.list(ARCHIVES)) {
                archive = files.filter(file -> file.toString().endsWith(".oci.tar"))
                        .findFirst();
            }
        }
        assumeTrue(archive.isPresent(), "no container image in " + ARCHIVES + ": ./mvnw -Pdist package builds it");
        return archive.orElseThrow();
    }

    /** Returns runc if it can start a container on this host, otherwise the chroot, and reports the choice. */
    private static Isolation isolation(UnpackedImage image, Path volume) throws IOException, InterruptedException {
        String failure;
        try {
            CommandResult probe = run(Isolation.RUNC, image, volume, "sh", "-c", ":");
            if (probe.exitCode() == 0) {
                Files.writeString(REPORT, "the container image ran under runc\n");
                return Isolation.RUNC;
            }
            failure = probe.out().strip();
        } catch (IOException notInstalled) {
            failure = String.valueOf(notInstalled.getMessage());
        }
        CommandResult probe = RunningCommand.start(
                        Path.of("unshare"), volume.resolve(".."), Map.of(), "--mount", "true")
                .await(60);
        assumeTrue(probe.exitCode() == 0, "this host permits neither runc nor a mount namespace: " + probe.all());
        Files.writeString(REPORT, "the container image ran in a chroot, because runc failed: " + failure + "\n");
        return Isolation.CHROOT;
    }

    private static CommandResult run(Isolation isolation, UnpackedImage image, Path volume, String... command)
            throws IOException, InterruptedException {
        try (Container container = new Container(isolation, image, volume, List.of(), List.of(command))) {
            return container.await();
        }
    }

    private static int[] freePorts() throws IOException {
        try (ServerSocket client = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new int[] {client.getLocalPort(), peer.getLocalPort()};
        }
    }

    private static String putAndGet(int port, String key, String value) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            EtcdClients.put(channel, key, value);
            return KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .build())
                    .getKvs(0)
                    .getValue()
                    .toStringUtf8();
        } finally {
            channel.shutdownNow();
        }
    }

    private static void assertLicensesAreIncluded(Path root) {
        for (String name : List.of("libc6", "dash", "coreutils")) {
            assertThat(root.resolve("var/lib/dpkg/status.d/" + name))
                    .content()
                    .contains("Package: " + name + "\n", "\nVersion: ");
            assertThat(root.resolve("usr/share/doc/" + name + "/copyright")).isNotEmptyFile();
        }
        assertThat(root.resolve("usr/share/common-licenses/GPL-3")).isNotEmptyFile();
        assertThat(root.resolve("usr/share/doc/etcd-client/copyright")).isNotEmptyFile();
        assertThat(root.resolve("opt/quorlite/copyright")).isNotEmptyFile();
    }

    /**
     * Asserts that the image's own copy of the release gives the same image in another directory, with other
     * modification times and another umask. Without the startup caches, the other layers stay the same.
     */
    private void assertReproducible(Path archive, UnpackedImage image) throws Exception {
        Path rebuilt = folder.resolve(String.valueOf(archive.getFileName()));
        shell(
                "umask 077; mv \"$1\" \"$2\"; chmod -R go= \"$2\"; touch \"$2\"/lib/*;"
                        + " IMAGE_COMPRESSION=$3 exec \"$4\" \"$2\"",
                image.root().resolve("opt/quorlite").toString(),
                rebuilt.toString().replaceAll("-linux-[^/]*$", ""),
                image.compressed() ? "gzip" : "none",
                BUILDER.toString());
        assertThat(Files.mismatch(archive, rebuilt))
                .as("the first differing byte")
                .isEqualTo(-1);

        shell(
                "date >\"$1/lib/node.aot\"; IMAGE_CACHES=no IMAGE_COMPRESSION=$2 exec \"$3\" \"$1\"",
                rebuilt.toString().replaceAll("-linux-[^/]*$", ""),
                image.compressed() ? "gzip" : "none",
                BUILDER.toString());
        List<String> layers = layers(archive);
        assertThat(layers(rebuilt)).isEqualTo(layers.subList(0, layers.size() - 1));
    }

    /** Returns the paths of the image's layers in the archive, which contain their digests. */
    private List<String> layers(Path archive) throws IOException, InterruptedException {
        String manifest =
                shell("tar -xOf \"$1\" manifest.json", archive.toString()).out();
        return List.of(manifest.replaceAll("(?s).*\"Layers\":\\[(.*?)].*", "$1").split(","));
    }

    /** Runs a shell script that must succeed. */
    private CommandResult shell(String script, String... arguments) throws IOException, InterruptedException {
        String[] line = Stream.concat(Stream.of("-ec", script, "sh"), Stream.of(arguments))
                .toArray(String[]::new);
        CommandResult result =
                RunningCommand.start(Path.of("/bin/sh"), folder, Map.of(), line).await(120);
        assertThat(result.exitCode()).as(result.all()).isZero();
        return result;
    }
}
