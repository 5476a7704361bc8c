package io.quorlite.node.internal.observe.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorlite.etcd.internal.usage.Traffic;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.node.internal.observe.activity.ClusterUsage.Order;
import io.quorlite.node.internal.observe.activity.ClusterUsage.Report;
import io.quorlite.node.internal.observe.activity.ClusterUsage.RewrittenKey;
import io.quorlite.node.internal.observe.activity.ClusterUsage.Statement;
import io.quorlite.node.internal.observe.activity.ClusterUsage.TrafficRow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterUsageTest {
    private static final Traffic ONE = new Traffic(1, 0, 0, 0);
    private static final Traffic LARGE = new Traffic(0.5, 0, 100_000, 0);

    private static final List<Report> REPORTS = List.of(
            report("n1", 7, Map.of("ann", ONE), Map.of("/registry/pods/shop/", ONE, "/t/pods/shop/", LARGE)),
            report("n2", 9, Map.of("ann", ONE, "bob", LARGE), Map.of("/registry/pods/web/", ONE, "/registry/", ONE)),
            new Report("n3", null, "no response"));

    private static Report report(String node, double millis, Map<String, Traffic> users, Map<String, Traffic> keys) {
        Map<String, Traffic> puts = Map.of("/hot", ONE, "/new", ONE);
        List<Statement> sql = List.of(new Statement("app", "SELECT ?", millis, "ann", node, 1));
        return new Report(node, new NodeUsage(true, ONE, users, Map.of(), keys, Map.of(), puts, sql), null);
    }

    private static ClusterUsage merged(Order order, int limit) {
        return ClusterUsage.of(
                REPORTS,
                new SpaceSurvey.Space(List.of("/t/"), Map.of(), Map.of()),
                key -> new SpaceUsage(1, key.equals("/hot") ? 40 : 1, 500),
                order,
                limit);
    }

    @Test
    void addsUpNodesByResourceNamespaceAndApiServer() {
        ClusterUsage usage = merged(Order.REQUESTS, 10);

        assertThat(usage.prefixes())
                .extracting(
                        TrafficRow::name,
                        TrafficRow::resource,
                        row -> row.perSecond().requests())
                .containsExactly(
                        tuple("/registry/pods/", "pods", 2.0),
                        tuple("/registry/", null, 1.0),
                        tuple("/t/pods/", "pods", 0.5));
        assertThat(usage.namespaces())
                .extracting(TrafficRow::name, TrafficRow::apiServer)
                .containsExactly(tuple("shop", "/registry/"), tuple("web", "/registry/"), tuple("shop", "/t/"));
        assertThat(usage.apiServers()).extracting(TrafficRow::name).containsExactly("/registry/", "/t/");
        assertThat(usage.rewrittenKeys()).containsExactly(new RewrittenKey("/hot", 2, 40, 500));
        assertThat(usage.slowestStatements()).extracting(Statement::node).containsExactly("n2");
    }

    @Test
    void sortsBeforeItLimitsButListsEveryNode() {
        assertThat(merged(Order.REQUESTS, 1).users())
                .extracting(TrafficRow::name)
                .containsExactly("ann");
        assertThat(merged(Order.BYTES, 1).users()).extracting(TrafficRow::name).containsExactly("bob");
        assertThat(merged(Order.LOAD, 1).nodes())
                .hasSize(3)
                .endsWith(new ClusterUsage.NodeRow("n3", null, "no response"));
        assertThat(merged(Order.LOAD, 1).isComplete()).isFalse();
    }
}
