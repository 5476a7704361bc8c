package io.quorlite.node.internal.admin.routes;

import io.quorlite.etcd.internal.usage.RequestUsage;
import io.quorlite.etcd.internal.usage.UsageCounters;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.admin.server.StatusPage;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.observe.activity.ClusterUsage;
import io.quorlite.node.internal.observe.activity.ClusterUsage.Order;
import io.quorlite.node.internal.observe.activity.ClusterUsage.Report;
import io.quorlite.node.internal.observe.activity.NodeUsage;
import io.quorlite.node.internal.observe.activity.SpaceSurvey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.replication.Member;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * {@code GET /v1/top}: collects the usage counters of all nodes. They travel over the Raft connections, which every
 * kind of node has, and which admit only members. The response names keys and users of all tenants, so it is for
 * operators only. Thread-safe.
 */
public final class TopRoute {
    public static final int LIMIT_MAX = 1_000;
    private static final String LIMIT_DEFAULT = "10";
    private static final String TOPIC = "usage";

    private final LocalNode node;
    private final RequestUsage usage;
    private final SpaceSurvey space;

    private TopRoute(LocalNode node, RequestUsage usage, SpaceSurvey space) {
        this.node = node;
        this.usage = usage;
        this.space = space;
    }

    /** Adds the route, and serves this node's counters to the other members. */
    public static void add(Routes routes, LocalNode node, RequestUsage usage, SpaceSurvey space) {
        routes.add("GET", StatusPage.TOP, new TopRoute(node, usage, space)::handle);
        node.members()
                .publishStatus(
                        TOPIC,
                        () -> CompletableFuture.supplyAsync(() ->
                                Json.write(NodeUsage.of(node.name(), usage)).getBytes(StandardCharsets.UTF_8)));
    }

    private ClusterUsage handle(AdminRequest request) {
        String limit =
                request.query().getOrDefault("limit", List.of(LIMIT_DEFAULT)).get(0);
        if (!limit.matches("[1-9]\\d{0,3}") || Integer.parseInt(limit) > LIMIT_MAX) {
            throw new AgentException(
                    ErrorKind.USAGE, "the limit must be a number from 1 to " + LIMIT_MAX + ", not '" + limit + "'");
        }
        Order order =
                order(request.query().getOrDefault("sort", List.of("load")).get(0));
        long self = node.store().recentReplication().memberId();
        List<CompletableFuture<Report>> reports = node.members().all().stream()
                .sorted(Comparator.comparing(Member::name))
                .map(member -> member.id() == self
                        ? CompletableFuture.completedFuture(report(node.name(), NodeUsage.of(node.name(), usage)))
                        : query(member))
                .toList();
        SpaceSurvey.Space scanned = space.recent(); // runs while the queries to the other nodes are in flight
        return ClusterUsage.of(
                reports.stream().map(CompletableFuture::join).toList(),
                scanned,
                this::history,
                order,
                Integer.parseInt(limit));
    }

    private static Order order(String text) {
        try {
            return Order.valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new AgentException(
                    ErrorKind.USAGE, "sort must be load, requests, bytes or events, not '" + text + "'");
        }
    }

    /** Queries another node. The future completes within two seconds, and never fails. */
    private CompletableFuture<Report> query(Member member) {
        String name = member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
        return node.members().statusOf(member.id(), TOPIC).handleAsync((json, failure) -> {
            if (failure != null) {
                return new Report(name, null, "no response on the peer connection to " + member.peerAddress());
            }
            if (json.length > 0) {
                return report(name, Json.read(new String(json, StandardCharsets.UTF_8), NodeUsage.class));
            }
            return new Report(name, null, "the node is starting");
        });
    }

    private static Report report(String name, NodeUsage usage) {
        return usage.counting()
                ? new Report(name, usage, null)
                : new Report(name, null, "the node's setting " + SettingKey.USAGE_COUNTERS.path() + " is off");
    }

    /**
     * Returns the space that a key's stored versions use. If the usage counters have truncated the key, covers all keys
     * with that prefix.
     */
    private SpaceUsage history(String text) {
        Bytes key = KeyText.parse(text);
        return node.store()
                .space(key.length() < UsageCounters.NAME_BYTES_MAX ? KeyRange.single(key) : KeyRange.prefix(key));
    }
}
