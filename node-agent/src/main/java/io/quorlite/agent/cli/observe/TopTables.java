package io.quorlite.agent.cli.observe;

import io.quorlite.etcd.internal.usage.Traffic;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.observe.activity.ClusterUsage;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Formats the tables of {@code top}. The numeric columns precede the names, so that long or non-Latin names cannot
 * misalign the numbers.
 */
final class TopTables {
    private static final int NAME_CHARS_MAX = 100;
    private static final String TRAFFIC = "%9s %9s %9s %9s  %s\n";
    private static final String THREE = "%9s %9s %9s  %s\n";

    /** The groups of tables that {@code --show} selects. */
    enum Part {
        CLIENTS,
        PREFIXES,
        SPACE,
        KEYS,
        SQL
    }

    private final StringBuilder text = new StringBuilder();
    private final boolean wide;
    private final boolean severalApiServers;

    private TopTables(boolean wide, boolean severalApiServers) {
        this.wide = wide;
        this.severalApiServers = severalApiServers;
    }

    /**
     * Returns the tables that have rows. The nodes are always shown.
     *
     * @param wide whether long names are shown in full
     */
    static String of(ClusterUsage usage, Set<Part> parts, boolean wide) {
        ClusterUsage.SpaceRows space = usage.space();
        TopTables tables =
                new TopTables(wide, space != null && !space.apiServers().isEmpty());
        tables.nodes(usage.nodes());
        if (parts.contains(Part.CLIENTS)) {
            tables.traffic("USER", usage.users());
            tables.traffic("ADDRESS", usage.addresses());
        }
        if (parts.contains(Part.PREFIXES)) {
            tables.traffic("API SERVER", usage.apiServers());
            tables.traffic("PREFIX", usage.prefixes());
            tables.traffic("NAMESPACE", usage.namespaces());
        }
        if (parts.contains(Part.SPACE) && space == null) {
            tables.text.append("\nThe space by prefix is still being added up.\n");
        } else if (parts.contains(Part.SPACE) && space != null) {
            tables.space("API SERVER", space.apiServers());
            tables.space("PREFIX", space.prefixes());
            tables.space("NAMESPACE", space.namespaces());
        }
        if (parts.contains(Part.KEYS)) {
            tables.keys(usage.rewrittenKeys());
        }
        if (parts.contains(Part.SQL)) {
            tables.traffic("SQL DATABASE", usage.databases());
            tables.statements(usage.slowestStatements());
        }
        return tables.text.toString();
    }

    private void nodes(List<ClusterUsage.NodeRow> nodes) {
        line(TRAFFIC, "REQ/S", "IN/S", "OUT/S", "EVENTS/S", "NODE");
        for (ClusterUsage.NodeRow node : nodes) {
            if (node.perSecond() == null) {
                line(TRAFFIC, "?", "?", "?", "?", node.name() + " is not counted: " + node.problem());
            } else {
                traffic(node.perSecond(), node.name());
            }
        }
    }

    private void traffic(String title, List<ClusterUsage.TrafficRow> rows) {
        header(rows, TRAFFIC, "REQ/S", "IN/S", "OUT/S", "EVENTS/S", title);
        rows.forEach(row -> traffic(row.perSecond(), label(row.name(), row.resource(), row.apiServer())));
    }

    private void traffic(Traffic rates, String name) {
        line(
                TRAFFIC,
                number(rates.requests()),
                Sizes.format(Math.round(rates.receivedBytes())),
                Sizes.format(Math.round(rates.sentBytes())),
                number(rates.events()),
                name);
    }

    private void space(String title, List<ClusterUsage.SpaceRow> rows) {
        header(rows, THREE, "SIZE", "VERSIONS", "KEYS", title);
        rows.forEach(row -> line(
                THREE,
                Sizes.format(row.bytes()),
                row.versions(),
                row.keys(),
                label(row.name(), row.resource(), row.apiServer())));
    }

    private void keys(List<ClusterUsage.RewrittenKey> rows) {
        header(rows, THREE, "SIZE", "VERSIONS", "PUTS/S", "MOST REWRITTEN KEY");
        rows.forEach(row ->
                line(THREE, Sizes.format(row.bytes()), row.versions(), number(row.putsPerSecond()), cut(row.key())));
    }

    private void statements(List<ClusterUsage.Statement> rows) {
        String format = "%9s %9s  %s\n";
        header(rows, format, "TIME", "AGO", "SLOWEST SQL STATEMENT");
        rows.forEach(row -> line(
                format,
                number(row.millis()) + " ms",
                DurationText.format(Duration.ofSeconds(Math.max(1, row.ageSeconds()))),
                cut(row.user()) + " on " + row.database() + ": " + cut(row.sql())));
    }

    /**
     * Returns a row's label. For a key prefix, appends the Kubernetes resource name unless the prefix already ends with
     * that name. For a namespace, appends the API server if several API servers use the cluster.
     */
    private String label(String name, @Nullable String resource, @Nullable String apiServer) {
        if (resource != null) {
            return cut(name) + (name.endsWith("/" + resource + "/") ? "" : " (" + cut(resource) + ")");
        }
        return name.isEmpty()
                ? "(none)"
                : cut(name) + (apiServer != null && severalApiServers ? " in " + cut(apiServer) : "");
    }

    private String cut(String name) {
        return wide || name.codePointCount(0, name.length()) <= NAME_CHARS_MAX
                ? name
                : name.substring(0, name.offsetByCodePoints(0, NAME_CHARS_MAX - 3)) + "...";
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value > 0 && value < 10 ? "%.1f" : "%.0f", value);
    }

    private void header(List<?> rows, String format, Object... titles) {
        if (!rows.isEmpty()) {
            text.append('\n');
            line(format, titles);
        }
    }

    private void line(String format, Object... cells) {
        text.append(String.format(Locale.ROOT, format, cells));
    }
}
