package io.quorlite.etcd.internal.metrics;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.server.internal.http.HttpReply;
import io.quorlite.server.internal.http.ServiceFamily;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * etcd's HTTP health and version endpoints, with responses that are byte-identical to etcd's: {@code /health},
 * {@code /version}, and {@code /livez} and {@code /readyz} with a subpath for each check. A response has text that
 * etcd's lacks only if the member is stalled, or if its link to another member has a blocked port or a history
 * conflict. Thread-safe.
 */
public final class Probes {
    private static final String OK = "";

    private final ProbeSource source;
    private final ProbeMetrics metrics = new ProbeMetrics();
    private final String version;
    private final String clusterVersion;

    /**
     * The health checks that each HTTP path runs, by check name and in output order. A check completes with {@link #OK}
     * or with a description of the problem.
     */
    private final Map<String, Map<String, Supplier<CompletableFuture<String>>>> checks = new LinkedHashMap<>();

    public Probes(ProbeSource source, String version, String clusterVersion) {
        this.source = source;
        this.version = version;
        this.clusterVersion = clusterVersion;
        register("/livez", "serializable_read", () -> read(ReadLevel.SERIALIZABLE));
        register("/readyz", "data_corruption", this::corruption);
        register("/readyz", "serializable_read", () -> read(ReadLevel.SERIALIZABLE));
        register("/readyz", "linearizable_read", () -> read(ReadLevel.LINEARIZABLE));
        register("/readyz", "non_learner", this::nonLearner);
    }

    /** Returns whether {@code alarms} contains the alarm that etcd calls {@code name}. */
    static boolean raised(List<String> alarms, String name) {
        return alarms.stream().anyMatch(alarm -> alarm.startsWith(name));
    }

    /** Returns the handlers of the HTTP health and version endpoints, keyed by path. */
    public Map<String, ServiceFamily.Probe> byPath() {
        Map<String, ServiceFamily.Probe> all = new HashMap<>();
        checks.forEach((path, group) -> all.put(path, query -> checkAll(group, query)));
        all.put(
                "/health",
                query -> health(query).thenApply(reply -> {
                    metrics.recordHealth(reply.status() == 200);
                    return reply;
                }));
        all.put("/version", query -> done(version()));
        return all;
    }

    public ProbeMetrics metrics() {
        return metrics;
    }

    private void register(String root, String name, Supplier<CompletableFuture<String>> uncounted) {
        Supplier<CompletableFuture<String>> check = () -> uncounted.get().thenApply(problem -> {
            metrics.recordCheck(root.substring(1), name, problem.equals(OK));
            return problem;
        });
        checks.computeIfAbsent(root, path -> new LinkedHashMap<>()).put(name, check);
        checks.put(root + "/" + name, Map.of(name, check));
    }

    // /livez, /readyz

    private CompletableFuture<HttpReply> checkAll(
            Map<String, Supplier<CompletableFuture<String>>> group, Map<String, List<String>> query) {
        Set<String> excluded = Set.copyOf(query.getOrDefault("exclude", List.of()));
        CompletableFuture<List<String>> lines = done(new ArrayList<>());
        for (Map.Entry<String, Supplier<CompletableFuture<String>>> check : group.entrySet()) {
            if (group.size() == 1 || !excluded.contains(check.getKey())) {
                // Run the checks sequentially, so that a health request adds little load to an overloaded node.
                lines = lines.thenCompose(linesSoFar -> check.getValue().get().thenApply(problem -> {
                    linesSoFar.add(line(check.getKey(), problem));
                    return linesSoFar;
                }));
            }
        }
        return lines.thenApply(all -> checked(all, query.containsKey("verbose")));
    }

    private static String line(String name, String problem) {
        return problem.equals(OK) ? "[+]" + name + " ok\n" : "[-]" + name + " failed: " + problem + "\n";
    }

    private HttpReply checked(List<String> lines, boolean verbose) {
        String details = String.join("", lines)
                + source.impairments().stream()
                        .filter(each -> each.kind() == Impairment.Kind.PORT_BLOCKED
                                || each.kind() == Impairment.Kind.HISTORY_CONFLICT)
                        .map(each -> "[!]peer_link: " + each.description() + "\n")
                        .collect(Collectors.joining());
        if (lines.stream().anyMatch(line -> line.startsWith("[-]"))) {
            return HttpReply.error(503, details);
        }
        return HttpReply.ok(verbose ? details + "ok\n" : "ok\n");
    }

    /**
     * Reads a key. A linearizable check also fails if the member is stalled: reads need no disk, so they would succeed
     * while every write hangs. A serializable check fails only if the member is stuck, because a restart does not cure
     * other stalls.
     */
    private CompletableFuture<String> read(ReadLevel level) {
        for (Impairment impairment : source.impairments()) {
            if (impairment.kind() == Impairment.Kind.STUCK
                    || (level == ReadLevel.LINEARIZABLE && impairment.kind().isStall())) {
                return done(impairment.description());
            }
        }
        return source.read(level).handle((ignored, failure) -> failure == null ? OK : StatusMapper.message(failure));
    }

    private CompletableFuture<String> corruption() {
        return done(raised(source.alarms(), "CORRUPT") ? "alarm activated: CORRUPT" : OK);
    }

    private CompletableFuture<String> nonLearner() {
        return done(source.isLearner() ? "not supported for learner" : OK);
    }

    // /health, /version

    private CompletableFuture<HttpReply> health(Map<String, List<String>> query) {
        List<String> excluded = query.getOrDefault("exclude", List.of());
        for (String alarm : List.of("NOSPACE", "CORRUPT")) {
            if (!excluded.contains(alarm) && raised(source.alarms(), alarm)) {
                return done(unhealthy("ALARM " + alarm));
            }
        }
        boolean serializable =
                query.getOrDefault("serializable", List.of("")).get(0).equals("true");
        if (!serializable && !source.hasLeader()) {
            return done(unhealthy("RAFT NO LEADER"));
        }
        return read(ProtoMapper.level(serializable))
                .thenApply(problem -> problem.equals(OK)
                        ? HttpReply.plain(healthJson(true, ""))
                        : unhealthy("RANGE ERROR:" + problem));
    }

    private static HttpReply unhealthy(String reason) {
        return HttpReply.error(503, healthJson(false, reason));
    }

    private static String healthJson(boolean healthy, String reason) {
        return "{\"health\":\"" + healthy + "\",\"reason\":\"" + escaped(reason) + "\"}";
    }

    private HttpReply version() {
        return HttpReply.json("{\"etcdserver\":\"" + version + "\",\"etcdcluster\":\"" + clusterVersion
                + "\",\"storage\":\"" + clusterVersion + "\"}");
    }

    private static String escaped(String text) {
        StringBuilder json = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < 0x20) {
                json.append(String.format("\\u%04x", (int) c));
            } else {
                json.append(c);
            }
        }
        return json.toString();
    }

    private static <T> CompletableFuture<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
