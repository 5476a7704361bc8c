package io.quorlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.etcd.EtcdServer;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.ProbeReply;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application that serves its store, written against the API of release 0.1. Never change it to make it compile or
 * pass: it stands for existing applications, which must keep working unchanged.
 */
@RealTime
@SafetyVerdict
class ServingProgramTest {
    private static final SocketAddress ANY = new InetSocketAddress("127.0.0.1", 0);

    @Test
    void serverWrittenForFirstReleaseStillWorks(@TempDir Path directory) throws Exception {
        EtcdServerConfig config = new EtcdServerConfig(
                List.of(ANY), EtcdServerConfig.DEFAULT_VERSION, Duration.ofMillis(500), 1_572_864, 10_000, null);
        EtcdServerConfig built = EtcdServerConfig.builder()
                .listen(ANY)
                .version(config.version())
                .electionTimeout(config.electionTimeout())
                .requestBytesMax(config.requestBytesMax())
                .concurrentStreamsMax(config.concurrentStreamsMax())
                .build();
        assertThat(built).isEqualTo(config);
        assertThat(built.security()).isNull();

        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(directory));
                EtcdServer server = EtcdServer.start(store, config)) {
            assertThat(server.addresses()).containsExactly(new InetSocketAddress("127.0.0.1", server.port()));
            HttpResponse<String> served = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/version"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            CompletableFuture<ProbeReply> asked = server.probe("GET", "/version");
            ProbeReply reply = asked.join();
            assertThat(reply)
                    .isEqualTo(new ProbeReply(served.statusCode(), reply.contentType(), served.body(), false, ""));
            server.stop();
        }
    }
}
