package io.quorlite.agent.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartingProbesTest {
    private final int port = FreePorts.drawOne();

    StartingProbesTest() throws IOException {}

    private int status(String path, String userAgent) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("User-Agent", userAgent)
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @ParameterizedTest
    @CsvSource({"true, 200", "false, 503"})
    void isLiveButPassesAtMostTheStartupProbe(boolean takeover, int startup, @TempDir Path folder) throws Exception {
        Listeners listeners = Listeners.of(EtcdFlags.of("--listen-metrics-urls=http://127.0.0.1:" + port), folder);
        try (StartingProbes probes = new StartingProbes(listeners.probes(), takeover)) {
            assertThat(status("/livez", "kube-probe/1.34")).isEqualTo(200);
            assertThat(status("/health?exclude=NOSPACE&serializable=true", "kube-probe/1.30"))
                    .isEqualTo(200);
            assertThat(status("/readyz", "curl/8")).isEqualTo(503);

            assertThat(status("/readyz", "kube-probe/1.34")).isEqualTo(startup);
            assertThat(status("/readyz", "kube-probe/1.34")).isEqualTo(503);
            assertThat(status("/health?serializable=false", "kube-probe/1.30")).isEqualTo(503);
        }
    }
}
