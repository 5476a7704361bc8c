package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.etcd.internal.host.ProbeReply;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.SettingList;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.admin.status.NodeMetrics;
import io.quorlite.node.internal.admin.status.StatusSource;
import io.quorlite.node.internal.cluster.join.Admissions;
import io.quorlite.node.internal.cluster.join.JoinRequest;
import io.quorlite.node.internal.cluster.pki.CaRotation;
import io.quorlite.node.internal.cluster.pki.NodeSecurity;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The route table of the admin API. */
public final class AdminRoutes {
    private static final long PROBE_SECONDS = 10;
    private static final AdminReply NO_ANSWER =
            new AdminReply(503, "text/plain; charset=utf-8", "health check timed out after " + PROBE_SECONDS + " s\n");

    private final LocalNode node;
    private final StatusSource status;
    private final RunningConfiguration configuration;
    private final RunningServer etcd;
    private final DataFolder folder;
    private final @Nullable Secured secured;

    private AdminRoutes(
            LocalNode node,
            StatusSource status,
            RunningConfiguration configuration,
            RunningServer etcd,
            DataFolder folder,
            @Nullable Secured secured) {
        this.folder = folder;
        this.secured = secured;
        this.node = node;
        this.status = status;
        this.configuration = configuration;
        this.etcd = etcd;
    }

    /**
     * The components that a node has only if it uses TLS: they admit joining nodes, manage certificates and rotate the
     * CA.
     */
    public record Secured(Admissions admissions, NodeSecurity certificates, CaRotation rotation) {}

    /**
     * Builds the admin API's route table.
     *
     * @param secured null for a node without TLS, which other nodes cannot join
     */
    public static Routes create(
            LocalNode node,
            StatusSource status,
            RunningConfiguration configuration,
            RunningServer etcd,
            DataFolder folder,
            @Nullable Secured secured,
            DefragRoute defragmentation) {
        return new AdminRoutes(node, status, configuration, etcd, folder, secured).routes(defragmentation);
    }

    private Routes routes(DefragRoute defragmentation) {
        LeaderRoute leader = new LeaderRoute(node, () -> node.store().status().replication());
        VoterGuard guard = new VoterGuard(node.store());
        MemberOperations members = new MemberOperations(node, guard);
        Routes routes = new Routes()
                .add("GET", "/v1/node", request -> status.local())
                .add("GET", "/v1/status", request -> status.cluster())
                .add(
                        "GET",
                        "/v1/members",
                        request -> new MemberList(status.cluster().members()))
                .add(
                        "GET",
                        "/v1/alarms",
                        request -> Map.of("alarms", status.cluster().alarms()))
                .add("GET", "/v1/config", request -> config())
                .add("POST", "/v1/config/reload", request -> reload())
                .add("DELETE", "/v1/members/{id}", members.toleratingLostResponse(leader.onAnyMember(members::remove)))
                .add("POST", "/v1/members/{id}/role", leader.onAnyMember(members::role))
                .add("POST", "/v1/members/{id}/drain", leader.onAnyMember(members::drain))
                .add("POST", "/v1/members/{id}/undrain", leader.onAnyMember(members::undrain))
                .add("GET", "/v1/members/{id}/stop", leader.onAnyMember(members::checkStop))
                .add("POST", "/v1/members/{id}/weight", leader.onAnyMember(members::weight))
                .add("POST", "/v1/leader", leader.onAnyMember(members::moveLeader))
                .add("POST", "/v1/leader/domain", members::leaderDomain)
                .add("POST", "/v1/compact", request -> compact())
                .add("POST", RevisionRoute.PATH, new RevisionRoute(node.store())::handle)
                .add("POST", EventsCleanup.PATH, new EventsCleanup(node.store())::handle)
                .add("POST", DefragRoute.PATH, defragmentation::handle)
                .add("POST", UpgradeRoute.PATH, request -> new UpgradeRoute(node).finalizeUpgrade())
                .add("POST", "/v1/stop", request -> stop())
                .add(
                        "GET",
                        "/v1/threads",
                        request -> new AdminReply(200, "text/plain; charset=utf-8", ThreadDump.text()))
                .add("GET", "/metrics", request -> metrics());
        KeyRoutes.add(routes, node.store());
        KeyRows.add(routes, node.store());
        SqlTokenRoutes.add(routes, node.store());
        QuotaRoutes.add(routes, node.store());
        if (secured != null) {
            JoinOperations joins = new JoinOperations(node, secured.admissions());
            CertificateOperations certificates =
                    new CertificateOperations(node, secured.certificates(), secured.rotation(), guard, leader);
            routes.add("POST", JoinRequest.PATH, leader.onLeader(joins::join))
                    .add("POST", "/v1/rejoin", joins::rejoin)
                    .add("GET", "/v1/tokens", request -> joins.tokens())
                    .add("POST", "/v1/tokens", joins::createToken)
                    .add("DELETE", "/v1/tokens/{id}", joins::revokeToken)
                    .add("GET", "/v1/certs", request -> certificates.status())
                    .add(
                            "POST",
                            IssueRoute.PATH,
                            new IssueRoute(node, secured.certificates().directory())::handle)
                    .add("POST", "/v1/certs/renew", request -> certificates.renew())
                    .add("POST", "/v1/certs/rotation", certificates::rotate)
                    .add("DELETE", "/v1/certs/rotation", request -> certificates.undoRotation())
                    .add("POST", "/v1/certs/revoke/{name}", certificates::revoke);
        } else {
            routes.add("GET", "/v1/tokens", request -> notSecured())
                    .add("POST", "/v1/tokens", request -> notSecured())
                    .add("DELETE", "/v1/tokens/{id}", request -> notSecured())
                    .add("POST", IssueRoute.PATH, request -> notSecured())
                    .add("POST", "/v1/certs/renew", request -> notSecured())
                    .add("POST", "/v1/certs/rotation", request -> notSecured())
                    .add("DELETE", "/v1/certs/rotation", request -> notSecured())
                    .add("POST", "/v1/certs/revoke/{name}", request -> notSecured())
                    .add("GET", "/v1/certs", request -> notSecured());
        }
        for (String probe : List.of("/health", "/livez", "/readyz", "/version", "/livez/{check}", "/readyz/{check}")) {
            routes.addAsync("GET", probe, this::probe);
        }
        return routes;
    }

    private Object notSecured() {
        if (NodeLauncher.of(folder) == NodeLauncher.ETCD_COMMAND) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "PLAIN_TEXT",
                    "This node runs as the etcd command, so it has no join tokens and no CA of its own.",
                    "Add members with etcdctl member add, and issue certificates with your own CA.");
        }
        throw new AgentException(
                ErrorKind.USAGE,
                "PLAIN_TEXT",
                "This node was started without TLS, so it has no join tokens or certificates and other"
                        + " nodes cannot join it.",
                Advice.of(
                        "Stop the node and convert it into the first node of a cluster, keeping its data:" + " ",
                        Step.of("init").in(Path.of("DIR"))));
    }

    public record MemberList(List<MemberStatus> members) {}

    public record Reloaded(List<RunningConfiguration.Change> changes) {}

    public record Compaction(long revision, long headerRevision) {}

    private Object config() {
        return new SettingList(configuration.settings().entrySet().stream()
                .map(setting -> SettingList.Entry.of(setting.getKey(), setting.getValue()))
                .toList());
    }

    private Object reload() {
        return new Reloaded(configuration.reload());
    }

    /**
     * Compacts the key-value history up to the current revision. Operators do this after deleting keys, because a
     * deletion frees no space until it is compacted.
     */
    private Object compact() throws Exception {
        long revision = node.store().checkLinearizable().get(PROBE_SECONDS, TimeUnit.SECONDS);
        long compacted = node.store().compact(revision, true).get(60, TimeUnit.SECONDS);
        return new Compaction(revision, compacted);
    }

    private Object stop() {
        node.stop().run();
        return Map.of("stopping", node.name());
    }

    /** Returns the Prometheus metrics that the etcd client port serves, followed by the node agent's metrics. */
    private Object metrics() throws Exception {
        ProbeReply served = etcd.probe("GET", "/metrics").get(PROBE_SECONDS, TimeUnit.SECONDS);
        return new AdminReply(served.status(), served.contentType(), served.body() + NodeMetrics.text(node, etcd));
    }

    private CompletableFuture<AdminReply> probe(AdminRequest request) {
        return etcd.probe(request.method(), request.target())
                .thenApply(reply -> new AdminReply(reply.status(), reply.contentType(), reply.body()))
                .completeOnTimeout(NO_ANSWER, PROBE_SECONDS, TimeUnit.SECONDS);
    }
}
