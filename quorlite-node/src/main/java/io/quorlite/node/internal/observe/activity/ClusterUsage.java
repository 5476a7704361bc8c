package io.quorlite.node.internal.observe.activity;

import io.quorlite.etcd.internal.usage.Traffic;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.node.internal.observe.activity.KeyGroups.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's busiest clients and keys, and its largest prefixes: the response to {@code GET /v1/top}. Every list but
 * {@code nodes} is sorted, largest first. All text from clients is escaped to printable characters.
 *
 * @param apiServers empty unless there are several Kubernetes API servers
 * @param space null while the key index is being scanned and there is no recent result
 */
public record ClusterUsage(
        List<NodeRow> nodes,
        List<TrafficRow> users,
        List<TrafficRow> addresses,
        List<TrafficRow> apiServers,
        List<TrafficRow> prefixes,
        List<TrafficRow> namespaces,
        List<TrafficRow> databases,
        @Nullable SpaceRows space,
        List<RewrittenKey> rewrittenKeys,
        List<Statement> slowestStatements) {
    /** The column by which traffic is sorted. */
    public enum Order {
        /** Sorts by a combined weight of requests, watch events and KiB transferred. */
        LOAD,
        REQUESTS,
        BYTES,
        EVENTS;

        private double of(Traffic traffic) {
            return switch (this) {
                case LOAD -> traffic.weight();
                case REQUESTS -> traffic.requests();
                case BYTES -> traffic.receivedBytes() + traffic.sentBytes();
                case EVENTS -> traffic.events();
            };
        }
    }

    /** One node's usage counters or, if they could not be obtained, the reason. */
    public record Report(
            String node,
            @Nullable NodeUsage usage,
            @Nullable String problem) {}

    /**
     * A row with one node's total traffic or, if the node's counters are unavailable, the reason. In that case the
     * node's clients are missing from all lists.
     */
    public record NodeRow(
            String name,
            @Nullable Traffic perSecond,
            @Nullable String problem) {}

    /** A row with the traffic of one {@link Group}, such as a client, a key prefix or a namespace. */
    public record TrafficRow(
            String name,
            @Nullable String resource,
            @Nullable String apiServer,
            Traffic perSecond) {}

    /**
     * A row with the storage used by one {@link Group} of keys: the number of current keys, and the number and size of
     * all their stored versions.
     */
    public record SpaceRow(
            String name,
            @Nullable String resource,
            @Nullable String apiServer,
            long keys,
            long versions,
            long bytes) {}

    /** The largest groups of keys. */
    public record SpaceRows(List<SpaceRow> apiServers, List<SpaceRow> prefixes, List<SpaceRow> namespaces) {}

    /** A key that clients are overwriting, with the number and size of its stored versions. */
    public record RewrittenKey(String key, double putsPerSecond, long versions, long bytes) {}

    /** The slowest recent execution of a statement, whose text has no literals. */
    public record Statement(String database, String sql, double millis, String user, String node, int ageSeconds) {}

    /**
     * Adds up the nodes' counters. Does no I/O.
     *
     * @param history returns the stored versions of a key
     * @param limit the maximum number of rows in each list
     */
    public static ClusterUsage of(
            List<Report> reports,
            SpaceSurvey.@Nullable Space space,
            Function<String, SpaceUsage> history,
            Order order,
            int limit) {
        List<NodeRow> nodes = new ArrayList<>();
        List<NodeUsage> all = new ArrayList<>();
        for (Report report : reports) {
            NodeUsage usage = report.usage();
            nodes.add(new NodeRow(report.node(), usage == null ? null : usage.total(), report.problem()));
            if (usage != null) {
                all.add(usage);
            }
        }
        KeyGroups groups = new KeyGroups(space == null ? List.of() : space.apiServers());
        Map<Group, Traffic> prefixes =
                KeyGroups.foldSmall(sum(all, NodeUsage::directories, groups::prefixOf), Traffic::plus, order::of);
        return new ClusterUsage(
                nodes,
                traffic(sum(all, NodeUsage::users, Group::of), order, limit),
                traffic(sum(all, NodeUsage::addresses, Group::of), order, limit),
                traffic(KeyGroups.byApiServer(prefixes, Traffic::plus), order, limit),
                traffic(prefixes, order, limit),
                traffic(sum(all, NodeUsage::directories, groups::namespaceOf), order, limit),
                traffic(sum(all, NodeUsage::databases, Group::of), order, limit),
                space == null
                        ? null
                        : new SpaceRows(
                                space(KeyGroups.byApiServer(space.prefixes(), SpaceUsage::plus), limit),
                                space(space.prefixes(), limit),
                                space(space.namespaces(), limit)),
                rewritten(sum(all, NodeUsage::writtenKeys, Group::of), history, limit),
                slowest(all, limit));
    }

    /** Returns whether every node has contributed its counters. */
    public boolean isComplete() {
        return nodes.stream().allMatch(node -> node.problem() == null);
    }

    private static Map<Group, Traffic> sum(
            List<NodeUsage> nodes,
            Function<NodeUsage, Map<String, Traffic>> rows,
            Function<String, @Nullable Group> groupOf) {
        Map<Group, Traffic> sums = new HashMap<>();
        for (NodeUsage node : nodes) {
            rows.apply(node).forEach((name, traffic) -> {
                Group group = groupOf.apply(name);
                if (group != null) {
                    sums.merge(group, traffic, Traffic::plus);
                }
            });
        }
        return sums;
    }

    /** Sorts by size, largest first, and then by name, so that equal rows keep their places. */
    private static <T> List<Map.Entry<Group, T>> sorted(Map<Group, T> rows, ToDoubleFunction<T> size) {
        return rows.entrySet().stream()
                .sorted(Comparator.<Map.Entry<Group, T>>comparingDouble(row -> -size.applyAsDouble(row.getValue()))
                        .thenComparing(row -> row.getKey().name()))
                .toList();
    }

    private static List<TrafficRow> traffic(Map<Group, Traffic> rows, Order order, int limit) {
        return sorted(rows, order::of).stream()
                .limit(limit)
                .map(row -> new TrafficRow(
                        row.getKey().name(),
                        row.getKey().resource(),
                        row.getKey().apiServer(),
                        row.getValue()))
                .toList();
    }

    private static List<SpaceRow> space(Map<Group, SpaceUsage> rows, int limit) {
        return sorted(rows, SpaceUsage::bytes).stream()
                .limit(limit)
                .map(row -> new SpaceRow(
                        row.getKey().name(),
                        row.getKey().resource(),
                        row.getKey().apiServer(),
                        row.getValue().keys(),
                        row.getValue().versions(),
                        row.getValue().bytes()))
                .toList();
    }

    private static List<RewrittenKey> rewritten(
            Map<Group, Traffic> puts, Function<String, SpaceUsage> history, int limit) {
        return sorted(puts, Traffic::requests).stream()
                .map(row -> {
                    SpaceUsage stored = history.apply(row.getKey().name());
                    return new RewrittenKey(
                            row.getKey().name(), row.getValue().requests(), stored.versions(), stored.bytes());
                })
                .filter(key -> key.versions() > 1) // skip keys that were created but never overwritten
                .limit(limit)
                .toList();
    }

    private static List<Statement> slowest(List<NodeUsage> nodes, int limit) {
        Set<List<String>> listed = new HashSet<>();
        return nodes.stream()
                .flatMap(node -> node.statements().stream())
                .sorted(Comparator.comparingDouble(Statement::millis).reversed())
                .filter(one -> listed.add(List.of(one.database(), one.sql())))
                .limit(limit)
                .toList();
    }
}
