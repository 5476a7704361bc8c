package io.quorlite.agent.node.lifecycle;

import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.raft.snapshot.SnapshotProgress;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The second half of {@code join}, after the cluster has admitted the new node: starts the node, waits until it has a
 * role (such as voter), and rolls the join back on failure. Not thread-safe.
 */
public final class JoiningNode {
    private static final long POLL_MILLIS = 150;
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final Duration STOP = Duration.ofSeconds(20);
    private static final Duration SETTLING = Duration.ofSeconds(5);
    /** How long a join without {@code --timeout} keeps waiting after the node last received data. */
    private static final Duration STALLED = Duration.ofMinutes(2);

    /** The slowest rate, in bytes per second, at which a node is expected to verify and load a snapshot. */
    private static final long VERIFICATION_RATE_MIN = 2 << 20;

    private final Function<PeerAddress, AdminClient> members;
    private final boolean extendsDeadline;
    private final DataFolder folder;
    private final ProgressListener progress;
    private long deadlineNanos;
    private long received; // a number that changes whenever the node receives data
    private final BackgroundProcess background;
    private final AdminClient admin;
    private @Nullable NodeStart started;
    private boolean downloaded; // whether a snapshot has been seen in the staging directory

    /**
     * The cluster after the join, and the new member in it.
     *
     * @param endNanos the {@link System#nanoTime} at which the member had its role
     */
    public record Joined(ClusterStatus cluster, MemberStatus self, long endNanos) {}

    /**
     * Prepares the start of the admitted node in {@code folder}.
     *
     * @param members connects to a member's admin port as this node
     * @param extendsDeadline whether the deadline moves while the node receives data
     */
    public JoiningNode(
            DataFolder folder,
            Function<PeerAddress, AdminClient> members,
            ProgressListener progress,
            long deadlineNanos,
            boolean extendsDeadline) {
        this.members = members;
        this.extendsDeadline = extendsDeadline;
        this.folder = folder;
        this.progress = progress;
        this.deadlineNanos = deadlineNanos;
        this.background = new BackgroundProcess(folder);
        this.admin = AdminClient.local(folder);
    }

    public void start() throws IOException, InterruptedException {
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
    public Joined await(boolean serving, @Nullable PeerAddress contact) throws IOException, InterruptedException {
        boolean everServed = false;
        String previousRole = "";
        while (System.nanoTime() < deadlineNanos) {
            requireAlive(contact);
            // Check readiness before reading the status. The check does a linearizable read, after which the node has
            // applied all earlier commits, including the one that assigns its role.
            boolean serves = serves();
            everServed |= serves;
            ClusterStatus cluster = clusterStatus();
            MemberStatus self = cluster == null ? null : self(cluster);
            // A snapshot's records can be ahead of the Raft configuration, so a new voter can briefly appear as a
            // spare.
            boolean confirmed = self != null && (self.isVoter() || self.role().equals(previousRole));
            previousRole = self == null ? "" : self.role();
            if (cluster != null
                    && self != null
                    && !self.role().equals("joining")
                    && confirmed
                    && (serving ? serves : everServed)) {
                long endNanos = System.nanoTime();
                ClusterStatus settled = settled(cluster);
                JoinTicket.delete(folder);
                return new Joined(settled, self, endNanos);
            }
            show(cluster, self);
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw rollBack(contact, "the node did not become a full member before the timeout");
    }

    private void requireAlive(@Nullable PeerAddress contact) throws IOException, InterruptedException {
        Optional<String> end = started == null ? Optional.empty() : started.lastLogLine();
        if (end.isPresent()) {
            throw rollBack(contact, "the node exited: " + end.get());
        }
    }

    private @Nullable ClusterStatus clusterStatus() {
        try {
            return admin.clusterStatus(CALL);
        } catch (AgentException e) {
            return null; // the node is still starting
        }
    }

    /** Keeps the default timeout from ending a join that is still receiving the cluster's data over a slow link. */
    private void extendDeadline(NodeStatus status) throws IOException {
        SnapshotProgress snapshot = SnapshotProgress.in(folder.staging());
        long now = status.position().lastIndex() + snapshot.bytes();
        if (now != received && !status.ready() && extendsDeadline) {
            deadlineNanos = Math.max(
                    deadlineNanos, System.nanoTime() + stallLimit(snapshot).toNanos());
        }
        received = now;
    }

    /**
     * Returns how long the joining node may go without receiving data before the join times out. The limit is longer
     * after the snapshot's download, because the node receives nothing while it verifies the snapshot.
     */
    static Duration stallLimit(SnapshotProgress snapshot) {
        return snapshot.bytes() < snapshot.totalBytes()
                ? STALLED
                : STALLED.plusSeconds(snapshot.bytes() / VERIFICATION_RATE_MIN);
    }

    private boolean serves() throws IOException {
        try {
            NodeStatus status = admin.nodeStatus(CALL);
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
     * Rolls back a failed join and returns its error: removes the node from the cluster, stops it and moves its data
     * aside. If the removal cannot be confirmed, the node may be a voter, so it keeps running with its data.
     */
    private AgentException rollBack(@Nullable PeerAddress contact, String why)
            throws IOException, InterruptedException {
        progress.endLine();
        String id = JoinTicket.read(folder).map(JoinTicket::memberId).orElse("");
        boolean removed = removeFromCluster(contact, id);
        if (!removed) {
            return new AgentException(
                    ErrorKind.TIMEOUT,
                    "OUTCOME_UNKNOWN",
                    "The join did not complete (" + why
                            + "), and the request to roll it back failed. The cluster rolls it back automatically"
                            + " unless this node still completes it.",
                    Advice.of(
                            "Check the membership: ",
                            Step.on("a member", "status"),
                            ". To resume the join, run the same command again. The node's log: " + folder.log()));
        }
        Optional<ProcessHandle> running = background.process();
        if (running.isPresent()) {
            background.stop(running.get(), STOP, () -> {});
        }
        Path aside = OldData.moveAside(folder);
        return new AgentException(
                ErrorKind.TIMEOUT,
                "JOIN_FAILED",
                "The join failed: " + why + ". The cluster has removed the node, and the token can be reused.",
                "The node's data and log were moved to " + aside);
    }

    private boolean removeFromCluster(@Nullable PeerAddress contact, String id) {
        try {
            (contact == null ? admin : members.apply(contact)).call("DELETE", "/v1/members/" + id, null, CALL);
            return true;
        } catch (AgentException e) {
            return e.code().equals("NOT_FOUND"); // the member has already been removed
        }
    }
}
