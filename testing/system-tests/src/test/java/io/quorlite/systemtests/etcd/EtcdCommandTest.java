package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainDatagramPacket;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.quorlite.common.internal.Pem;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.EventLoops;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.systemtests.fixture.ExternalCa;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a single member as the {@code etcd} command, as launchers and operators use it. */
@Full
@RealTime
class EtcdCommandTest {
    @TempDir
    Path folder;

    @BeforeEach
    void requireEtcdctl() {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
    }

    @Test
    void servesLaunchersAndTheNodeAgentCommands() throws Exception {
        int metricsPort = FreePorts.drawOne();
        String backup = folder.resolve("m1.backup").toString();
        String socket = "unix://" + folder.resolve("etcd.sock");
        EventLoopGroup loop = EventLoops.start(1, "systemd");
        try (EtcdProcess member = new EtcdProcess(folder, "m1")) {
            CompletableFuture<String> notified = systemdSocket(loop, folder.resolve("notify"));
            member.environment.put("NOTIFY_SOCKET", folder.resolve("notify").toString());
            member.environment.put("ETCD_LISTEN_METRICS_URLS", "http://127.0.0.1:" + metricsPort);
            member.start(
                            "--listen-client-urls=" + socket + "," + member.clientUrl(),
                            "--listen-peer-urls=http://127.0.0.1:0",
                            "--host-whitelist=localhost",
                            "--log-outputs=stderr," + folder.resolve("copy.log"),
                            "-unsafe-no-fsync")
                    .awaitReady();

            assertThat(notified.get(EtcdProcess.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo("READY=1");
            assertThat(Files.readAllLines(folder.resolve("copy.log")))
                    .filteredOn(line -> line.contains("ignoring --unsafe-no-fsync"))
                    .hasSize(1);
            assertThat(member.directory.resolve("member/snap/db"))
                    .as("the file that k0s checks")
                    .exists();
            assertThat(http(metricsPort, "GET /readyz", "127.0.0.1")).startsWith("HTTP/1.1 200");
            assertThat(http(metricsPort, "GET /metrics", "localhost"))
                    .contains("etcd_server_has_leader", "quorlite_build_info");
            assertThat(http(metricsPort, "POST /v3/maintenance/status", "localhost"))
                    .startsWith("HTTP/1.1 404");
            assertThat(http(member.clientPort, "GET /health", "localhost:1")).startsWith("HTTP/1.1 200");
            assertThat(http(member.clientPort, "GET /health", "rebound.test")).startsWith("HTTP/1.1 421");
            assertThat(requestFromWebPage(member)).startsWith("HTTP/1.1 403");
            assertThat(http(metricsPort, "GET /metrics", "rebound.test")).startsWith("HTTP/1.1 421");

            EtcdProcess.etcdctl(socket, "put key before");
            killWatchingClient(member);
            Waiting.until(
                    "the watch to count as cancelled",
                    EtcdProcess.LIMIT,
                    () -> http(metricsPort, "GET /metrics", "localhost")
                            .lines()
                            .anyMatch(line -> line.matches(".*\"Canceled\",grpc_method=\"Watch\".* 1")));
            assertThat(agent(member, 0, "status")).contains("m1", "healthy");
            agent(
                    member,
                    0,
                    "sql",
                    "--create",
                    "shop",
                    "-c",
                    "CREATE TABLE item (name); INSERT INTO item VALUES ('pen')");
            agent(member, 0, "backup", "create", "-f", backup);
            member.etcdctl("put key after");
            agent(member, 0, "restore", backup, "--yes");
            assertThat(member.etcdctl("get key --print-value-only")).isEqualTo("before\n");
            assertThat(agent(member, 0, "sql", "shop", "-c", "SELECT name FROM item"))
                    .contains("pen");
            assertThat(agent(member, 9, "restart")).contains("runs as the etcd command");

            assertThat(member.stop()).isZero();
            assertThat(agent(member, 9, "run")).contains("runs as the etcd command");
            member.start("--no-such-flag");
            assertThat(member.awaitExit()).isEqualTo(2);
            member.start("--client-cert-auth");
            assertThat(member.awaitExit()).isEqualTo(1);
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void takesTheCommonNameAsTheUserAndTrustsOnlyItsOwnSocket() throws Exception {
        ExternalCa ca = ExternalCa.createIntermediate();
        Path trusted = Files.writeString(folder.resolve("ca.crt"), ca.certificatePem());
        Credentials client = ca.issue(LeafIdentity.node(1, 1, "app"));
        String certificate = "--insecure-skip-tls-verify --cert="
                + Files.writeString(folder.resolve("app.crt"), Pem.of(client.chain())) + " --key="
                + Files.writeString(folder.resolve("app.key"), Pem.of(client.key()));
        String socket = "unix://" + folder.resolve("etcd.sock");
        try (EtcdProcess member = new EtcdProcess(folder, "m1")) {
            String https = member.clientUrl().replace("http", "https");
            member.start(
                            "--listen-client-urls=" + String.join(",", https, member.clientUrl(), socket),
                            "--auto-tls",
                            "--cors=*",
                            "--client-cert-auth",
                            "--trusted-ca-file=" + trusted,
                            "--bcrypt-cost=4")
                    .awaitReady();
            assertThat(member.output()).contains("without TLS");
            int peerPort = URI.create(member.peerUrl).getPort();
            assertThat(http(peerPort, "GET /quorlite/members", "member.test")).startsWith("HTTP/1.1 200");
            assertThat(http(peerPort, "GET /quorlite/members", "rebound.test\r\nAccept-Encoding: gzip"))
                    .startsWith("HTTP/1.1 403");
            assertThat(requestFromWebPage(member)).startsWith("HTTP/1.1 200");
            assertThat(http(member.clientPort, "GET /health", "rebound.test")).startsWith("HTTP/1.1 421");
            assertThat(http(member.clientPort, "GET /health", "localhost")).startsWith("HTTP/1.1 200");
            for (String command : ("user add root:secret; user grant-role root root; user add app --no-password;"
                            + " role add own; role grant-permission own readwrite app; user grant-role app own; auth enable")
                    .split("; ")) {
                member.etcdctl(command);
            }

            assertThat(EtcdProcess.etcdctl(https, certificate + " put app 1")).isEqualTo("OK\n");
            assertThatIOException()
                    .isThrownBy(() -> EtcdProcess.etcdctl(https, certificate + " put other 1"))
                    .withMessageContaining("permission denied");
            assertThatIOException()
                    .isThrownBy(() -> EtcdProcess.etcdctl(socket, "get app"))
                    .withMessageContaining("user name is empty");
            assertThat(EtcdProcess.etcdctl("unix://" + member.directory.resolve("run/etcd.sock"), "get app"))
                    .isEqualTo("app\n1\n");
        }
    }

    private static void killWatchingClient(EtcdProcess member) throws IOException {
        Process watch = new ProcessBuilder(
                        RealEtcd.binDirectory().orElseThrow().resolve("etcdctl").toString(),
                        "--endpoints=" + member.clientUrl(),
                        "--dial-timeout=30s",
                        "watch",
                        "--rev=1",
                        "key")
                .start();
        try {
            assertThat(watch.inputReader().readLine()).isEqualTo("PUT");
        } finally {
            watch.destroyForcibly();
        }
    }

    private String agent(EtcdProcess member, int exitCode, String... arguments) throws Exception {
        String[] all = Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = "--data-dir=" + member.directory;
        return CommandResult.run(Launcher.path(), folder, all)
                .expect(exitCode, arguments[0])
                .all();
    }

    private static String requestFromWebPage(EtcdProcess member) throws IOException {
        return http(member.clientPort, "POST /v3/maintenance/status", "localhost\r\nOrigin: https://example.org");
    }

    /** Sends a request with any Host header, and returns the response. */
    private static String http(int port, String request, String host) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) EtcdProcess.LIMIT.toMillis());
            String head = request + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Binds a datagram socket as systemd does, and returns its first message. */
    private static CompletableFuture<String> systemdSocket(EventLoopGroup loop, Path path) {
        CompletableFuture<String> message = new CompletableFuture<>();
        new Bootstrap()
                .group(loop)
                .channel(EpollDomainDatagramChannel.class)
                .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext ctx, DomainDatagramPacket packet) {
                        message.complete(packet.content().toString(StandardCharsets.US_ASCII));
                    }
                })
                .bind(new DomainSocketAddress(path.toFile()))
                .syncUninterruptibly();
        return message;
    }
}
