package io.quorlite.systemtests.monitoring;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.faults.Waiting;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Prometheus;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A real Prometheus on a free loopback port, which keeps its data in its configuration folder. */
final class RunningPrometheus implements AutoCloseable {
    private final Process process;
    private final int port;
    private final Path log;
    private final HttpClient client = HttpClient.newHttpClient();

    /** One sample of a query result. */
    record Sample(Map<String, String> labels, double value) {}

    private RunningPrometheus(Process process, int port, Path log) {
        this.process = process;
        this.port = port;
        this.log = log;
    }

    /**
     * Starts Prometheus and waits until it is ready.
     *
     * @param configuration the name of a file in {@code folder}
     */
    static RunningPrometheus start(Path folder, String configuration) throws IOException, InterruptedException {
        int port = FreePorts.drawOne();
        Path log = folder.resolve("prometheus.log");
        Process process = new ProcessBuilder(
                        Prometheus.program("prometheus").orElseThrow().toString(),
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + folder.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--log.level=warn")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        RunningPrometheus started = new RunningPrometheus(process, port, log);
        try {
            Waiting.until("Prometheus to be ready", Duration.ofSeconds(60), started::isReady);
            return started;
        } catch (InterruptedException | AssertionError e) {
            started.close();
            throw e;
        }
    }

    private boolean isReady() throws IOException, InterruptedException {
        if (!process.isAlive()) {
            throw new AssertionError("Prometheus ended: " + Files.readString(log));
        }
        return get("/-/ready").statusCode() == 200;
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private JsonObject data(String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = get(path);
        if (answer.statusCode() != 200) {
            throw new AssertionError(path + ": " + answer.body());
        }
        return JsonParser.parseString(answer.body()).getAsJsonObject().getAsJsonObject("data");
    }

    List<Sample> query(String expression) throws IOException, InterruptedException {
        JsonArray result = data("/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .getAsJsonArray("result");
        List<Sample> samples = new ArrayList<>();
        for (JsonElement each : result) {
            Map<String, String> labels = new TreeMap<>();
            each.getAsJsonObject()
                    .getAsJsonObject("metric")
                    .asMap()
                    .forEach((name, value) -> labels.put(name, value.getAsString()));
            String value = each.getAsJsonObject().getAsJsonArray("value").get(1).getAsString();
            samples.add(new Sample(labels, Double.parseDouble(value.replace("Inf", "Infinity"))));
        }
        return samples;
    }

    /** Returns each rule's health by name, which is {@code ok} after an evaluation without errors. */
    Map<String, String> rules() throws IOException, InterruptedException {
        Map<String, String> rules = new TreeMap<>();
        for (JsonElement group : data("/api/v1/rules").getAsJsonArray("groups")) {
            for (JsonElement rule : group.getAsJsonObject().getAsJsonArray("rules")) {
                JsonObject one = rule.getAsJsonObject();
                String error = one.has("lastError") ? " " + one.get("lastError").getAsString() : "";
                rules.put(one.get("name").getAsString(), one.get("health").getAsString() + error);
            }
        }
        return rules;
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor(30, TimeUnit.SECONDS);
    }
}
