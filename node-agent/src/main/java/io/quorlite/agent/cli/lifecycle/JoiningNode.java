package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.admin.api.ClusterStatus;
import io.quorlite.agent.admin.api.ClusterStatus.Warning;
import io.quorlite.agent.admin.api.MemberStatus;
import io.quorlite.agent.admin.api.NodeStatus;
import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.client.Endpoint;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ClientCertificate;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.StatusTable;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.Sizes;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.JoinTicket;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.error.Suggestion;
import io.quorlite.internal.raft.snapshot.SnapshotProgress;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The second half of {@code join}, after the cluster has admitted the new node: starts the node, waits until it has a
 * role (such as voter), and rolls the join back on failure. Not thread-safe.
 */
final class JoiningNode {
    private static final long POLL_MILLIS = 150;
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final Duration STOP = Duration.ofSeconds(20);
    private static final Duration SETTLING = Duration.ofSeconds(5);
    /** How long after the node last received data a join without {@code --timeout} continues. */
    private static final Duration STALLED = Duration.ofMinutes(2);

    /** The slowest rate, in bytes per second, at which a node is expected to verify and load a snapshot. */
    private static final long VERIFICATION_RATE_MIN = 2 << 20;

    private final AgentCommand command;
    private final DataFolder folder;
    private final ProgressLines progress;
    private long deadlineNanos;
    private long received; // a number that changes whenever the node receives data
    private final BackgroundProcess background;
    private final AdminClient admin;
    private @Nullable NodeStart started;
    private boolean downloaded; // whether a snapshot has been seen in the staging directory

    JoiningNode(AgentCommand command, DataFolder folder, ProgressLines progress, long deadlineNanos) {
        this.command = command;
        this.folder = folder;
        this.progress = progress;
        this.deadlineNanos = deadlineNanos;
        this.background = new BackgroundProcess(folder);
        this.admin = new AdminClient(new Endpoint.Local(folder.adminSocket()), null);
    }

    void start() throws IOException, InterruptedException {
        if (background.process().isPresent()) {
            return; // an earlier join command already started the node
        }
        started = new NodeStart(folder).begin();
        started.awaitReady(false, left());
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(1_000_000_000, deadlineNanos - System.nanoTime()));
    }

    /**
     * Waits until the cluster has assigned the joining node a role and, if {@code serving} is set, the node serves
     * requests.
     *
     * @param contact the member to ask for this node's removal if the join fails, or null if none is known
     */
    void await(boolean serving, @Nullable PeerAddress contact, long startNanos)
            throws IOException, InterruptedException {
        Thread detached = new Thread(this::sayDetached, "detached");
        Runtime.getRuntime().addShutdownHook(detached);
        try {
            awaitRole(serving, contact, startNanos);
        } finally {
            removeHook(detached);
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // the JVM is already shutting down
        }
    }

    /** Tells the user that Ctrl-C has ended only the command, and that the node continues to join. */
    private void sayDetached() {
        progress.endLine();
        command.err()
                .println(command.hint(
                        "The node continues to join in the background. Check the progress: node-agent status --data-dir "
                                + folder.root() + "; to wait for it again, repeat the join command"));
        command.err().flush();
    }

    private void awaitRole(boolean serving, @Nullable PeerAddress contact, long startNanos)
            throws IOException, InterruptedException {
        boolean everServed = false;
        while (System.nanoTime() < deadlineNanos) {
            requireAlive(contact);
            // Check readiness before reading the status. The check does a linearizable read, after which the node has
            // applied all earlier commits, including the one that assigns its role.
            boolean serves = serves();
            everServed |= serves;
            ClusterStatus cluster = clusterStatus();
            MemberStatus self = cluster == null ? null : self(cluster);
            if (cluster != null && self != null && !self.role().equals("joining") && (serving ? serves : everServed)) {
                double seconds = (System.nanoTime() - startNanos) / 1e9;
                joined(settled(cluster), self, seconds);
                return;
            }
            show(cluster, self);
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        rollBack(contact, "the node did not become a full member before the timeout");
    }

    private void requireAlive(@Nullable PeerAddress contact) throws IOException, InterruptedException {
        Optional<String> end = started == null ? Optional.empty() : started.lastLogLine();
        if (end.isPresent()) {
            rollBack(contact, "the node exited: " + end.get());
        }
    }

    private @Nullable ClusterStatus clusterStatus() {
        try {
            return admin.get("/v1/status", ClusterStatus.class, CALL);
        } catch (AgentException e) {
            return null; // the node is still starting
        }
    }

    /** Keeps the default timeout from ending a join that is still receiving the cluster's data over a slow link. */
    private void extendDeadline(NodeStatus status) throws IOException {
        SnapshotProgress snapshot = SnapshotProgress.in(folder.staging());
        long now = status.position().lastIndex() + snapshot.bytes();
        if (now != received && !status.ready() && !command.global.hasTimeout()) {
            deadlineNanos = Math.max(
                    deadlineNanos, System.nanoTime() + stallLimit(snapshot).toNanos());
        }
        received = now;
    }

    /** Returns how long the node may receive nothing. After a download, it receives nothing until it has verified the data. */
    static Duration stallLimit(SnapshotProgress snapshot) {
        return snapshot.bytes() < snapshot.totalBytes()
                ? STALLED
                : STALLED.plusSeconds(snapshot.bytes() / VERIFICATION_RATE_MIN);
    }

    private boolean serves() throws IOException {
        try {
            NodeStatus status = admin.get("/v1/node", NodeStatus.class, CALL);
            extendDeadline(status);
            return status.ready();
        } catch (AgentException e) {
            return false; // the node is still starting
        }
    }

    private @Nullable MemberStatus self(ClusterStatus cluster) throws IOException {
        String id = JoinTicket.read(folder).map(JoinTicket::memberId).orElse("");
        return cluster.members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    private void show(@Nullable ClusterStatus cluster, @Nullable MemberStatus self) throws IOException {
        SnapshotProgress snapshot = SnapshotProgress.in(folder.staging());
        if (snapshot.bytes() > 0) {
            downloaded = true;
            if (snapshot.bytes() < snapshot.totalBytes()) {
                progress.transferring("snapshot", "copying data", snapshot.bytes(), snapshot.totalBytes());
            } else {
                String text = "verifying the data (" + Sizes.format(snapshot.bytes()) + ")";
                progress.inProgress("snapshot", text, snapshot.bytes(), snapshot.totalBytes());
            }
            return;
        }
        if (cluster == null || self == null) {
            progress.inProgress("waiting", downloaded ? "loading the data" : "waiting for the cluster's data", 0, 0);
            return;
        }
        long lag = self.lagEntries() == null ? 0 : self.lagEntries();
        progress.inProgress(
                "catch-up",
                lag > 0
                        ? "catching up, " + lag + " log entries behind"
                        : "caught up, waiting for the cluster to assign a role",
                0,
                lag);
    }

    /**
     * Returns the cluster status to report after the join. Polls briefly until all voters respond, so that a
     * momentarily busy voter does not make the reported fault tolerance too low.
     */
    private ClusterStatus settled(ClusterStatus first) throws InterruptedException {
        ClusterStatus cluster = first;
        long endNanos = Math.min(deadlineNanos, System.nanoTime() + SETTLING.toNanos());
        while (cluster.faultTolerance() < (cluster.quorum().voters() - 1) / 2 && System.nanoTime() < endNanos) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            ClusterStatus next = clusterStatus();
            cluster = next == null ? cluster : next;
        }
        return cluster;
    }

    /**
     * The result of a completed join.
     *
     * @param arbiter true for an arbiter, and otherwise null
     * @param warnings null if there are none
     */
    record Joined(
            String clusterId,
            String name,
            String id,
            String role,
            @Nullable Boolean arbiter,
            @Nullable List<Warning> warnings,
            boolean ha,
            int faultTolerance,
            String seconds) {}

    private void joined(ClusterStatus cluster, MemberStatus self, double seconds) throws IOException {
        JoinTicket.delete(folder);
        progress.done(
                "caught up, " + (self.isVoter() ? "promoted to voter" : "made a " + self.role())
                        + (self.isArbiter() ? " (arbiter)" : ""),
                "");
        String availability = cluster.ha()
                ? "HA: yes (tolerates " + cluster.faultTolerance()
                        + (cluster.faultTolerance() == 1 ? " failure)" : " failures)")
                : "HA: no (" + StatusTable.whyNotHighlyAvailable(cluster) + "). "
                        + command.hint(StatusTable.availabilityAdvice(cluster, folder.root()));
        progress.say(String.format(
                Locale.ROOT,
                "%s joined cluster %s in %.1f s.  %s",
                self.name(),
                StatusTable.shortId(cluster.clusterId()),
                seconds,
                availability));
        List<Warning> warnings = cluster.warnings().stream()
                .filter(warning -> warning.code().equals(Warning.ARBITER_HEAP))
                .toList();
        StatusTable.leaderPreference(cluster).lines().forEach(progress::say);
        warnings.forEach(warning -> progress.say("WARNING: " + warning.text()));
        progress.lastStep(
                "NewMember",
                new Joined(
                        cluster.clusterId(),
                        self.name(),
                        self.id(),
                        self.role(),
                        self.isArbiter() ? true : null,
                        warnings.isEmpty() ? null : warnings,
                        cluster.ha(),
                        cluster.faultTolerance(),
                        String.format(Locale.ROOT, "%.1f", seconds)));
    }

    /**
     * Rolls back a failed join and throws: removes the node from the cluster, stops it and moves its data aside. If the
     * removal cannot be confirmed, the node may be a voter, so it keeps running with its data.
     */
    private void rollBack(@Nullable PeerAddress contact, String why) throws IOException, InterruptedException {
        progress.endLine();
        String id = JoinTicket.read(folder).map(JoinTicket::memberId).orElse("");
        boolean removed = removeFromCluster(contact, id);
        if (!removed) {
            throw new AgentException(
                    ExitCode.TIMEOUT,
                    "OUTCOME_UNKNOWN",
                    "The join did not complete (" + why
                            + "), and the request to roll it back failed. The cluster rolls it back automatically"
                            + " unless this node still completes it.",
                    "Check the membership: " + Suggestion.on("a member", "status")
                            + ". To resume the join, run the same command again. The node's log: " + folder.log());
        }
        Optional<ProcessHandle> running = background.process();
        if (running.isPresent()) {
            background.stop(running.get(), STOP, () -> {});
        }
        Path aside = OldData.moveAside(folder);
        throw new AgentException(
                ExitCode.TIMEOUT,
                "JOIN_FAILED",
                "The join failed: " + why + ". The cluster has removed the node, and the token can be reused.",
                "The node's data and log were moved to " + aside);
    }

    private boolean removeFromCluster(@Nullable PeerAddress contact, String id) {
        try {
            if (contact == null) {
                admin.call("DELETE", "/v1/members/" + id, null, CALL);
            } else {
                SSLContext tls = ClientCertificate.node(folder);
                new AdminClient(new Endpoint.Remote(contact), tls).call("DELETE", "/v1/members/" + id, null, CALL);
            }
            return true;
        } catch (AgentException e) {
            return e.code().equals("NOT_FOUND"); // the member has already been removed
        }
    }
}
