package io.quorlite.etcd.reference;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Metrics parsed from the Prometheus text format.
 *
 * @param types the type of each metric, by the name in its TYPE line
 */
public record ScrapedMetrics(SortedMap<String, String> types, List<Sample> samples) {
    private static final Pattern SAMPLE = Pattern.compile("([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\\{(.*)})? (\\S+)");
    private static final Pattern LABEL = Pattern.compile("([a-zA-Z_][a-zA-Z0-9_]*)=\"((?:[^\"\\\\]|\\\\.)*)\",?");

    /** One sample line. A histogram has many samples. */
    public record Sample(String name, SortedMap<String, String> labels, double value) {}

    /** Scrapes the server on a loopback port. The response must have Prometheus's content type. */
    public static ScrapedMetrics of(int port) throws IOException, InterruptedException {
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        String type = answer.headers().firstValue("Content-Type").orElse("");
        if (answer.statusCode() != 200 || !type.startsWith("text/plain; version=0.0.4; charset=utf-8")) {
            throw new IOException(answer.statusCode() + " " + type + " " + answer.body());
        }
        return parse(answer.body());
    }

    public static ScrapedMetrics parse(String text) {
        SortedMap<String, String> types = new TreeMap<>();
        List<Sample> samples = new ArrayList<>();
        for (String line : text.split("\n")) {
            if (line.startsWith("# TYPE ")) {
                String[] words = line.split(" ");
                if (types.put(words[2], words[3]) != null) {
                    throw new IllegalArgumentException("twice: " + line);
                }
            } else if (!line.startsWith("#")) {
                samples.add(sample(line));
            }
        }
        return new ScrapedMetrics(types, samples);
    }

    private static Sample sample(String line) {
        Matcher sample = SAMPLE.matcher(line);
        if (!sample.matches()) {
            throw new IllegalArgumentException("no sample: " + line);
        }
        SortedMap<String, String> labels = new TreeMap<>();
        Matcher label = LABEL.matcher(sample.group(2) == null ? "" : sample.group(2));
        int end = 0;
        for (; label.find(end) && label.start() == end; end = label.end()) {
            labels.put(label.group(1), label.group(2));
        }
        if (sample.group(2) != null && end != sample.group(2).length()) {
            throw new IllegalArgumentException("no labels: " + line);
        }
        return new Sample(sample.group(1), labels, Double.parseDouble(sample.group(3)));
    }

    /** Returns the samples named {@code name} that have all of {@code labels}. */
    public List<Sample> find(String name, Map<String, String> labels) {
        return samples.stream()
                .filter(sample ->
                        sample.name().equals(name) && sample.labels().entrySet().containsAll(labels.entrySet()))
                .toList();
    }

    /** Returns the sum of the matching samples, and fails if there are none. */
    public double value(String name, Map<String, String> labels) {
        List<Sample> found = find(name, labels);
        if (found.isEmpty()) {
            throw new AssertionError("there is no " + name + labels);
        }
        return found.stream().mapToDouble(Sample::value).sum();
    }

    public double value(String name) {
        return value(name, Map.of());
    }

    /** Returns the label names and histogram bucket bounds of {@code metric}. */
    public SortedSet<String> shape(String metric) {
        SortedSet<String> shape = new TreeSet<>();
        for (Sample sample : samples) {
            boolean part = sample.name().startsWith(metric)
                    && List.of("", "_bucket", "_sum", "_count")
                            .contains(sample.name().substring(metric.length()));
            if (part) {
                shape.addAll(sample.labels().keySet());
                String bound = sample.labels().get("le");
                if (bound != null) {
                    shape.add("le=" + bound);
                }
            }
        }
        return shape;
    }
}
