package io.quorlite.agent.cluster.upgrade;

import io.quorlite.agent.data.migration.ClientCredentials;
import io.quorlite.agent.data.migration.EtcdConnection;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.members.Release;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import io.quorlite.replication.PeerAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * Coordinates this node's upgrade with the rest of the cluster, so that only one node restarts at a time. Sends all
 * requests to the local node, which may still run the previous release. Methods block.
 */
final class UpgradeCoordinator {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private static final int CONNECT_MILLIS = 1_500;
    private static final long POLL_MILLIS = 1_000;

    /**
     * How long the leader postpones its own upgrade so that followers with an older version can go first. The leader
     * proceeds if none of them starts its upgrade within this time.
     */
    private static final long LEADER_DEFERRAL_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** How long to wait for all members to be healthy again after this node has restarted. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final String ANOTHER = "another node";
    private static final String CHANGED = " is being upgraded or rolled back";
    private static final Optional<String> LEADS =
            Optional.of("this node is the leader, so it gives the followers a few seconds to upgrade first");

    private final DataFolder folder;
    private final AdminClient node;
    private final ProgressListener progress;

    /** Whether this command has acquired the lock, which a single-node cluster otherwise does not use. */
    private boolean hasAcquired;

    UpgradeCoordinator(DataFolder folder, ProgressListener progress) {
        this.folder = folder;
        this.node = AdminClient.local(folder);
        this.progress = progress;
    }

    /** Returns the name of the node on this host. */
    String self() {
        return node.nodeStatus(CALL_TIMEOUT).name();
    }

    ClusterStatus status() {
        return node.clusterStatus(CALL_TIMEOUT);
    }

    /**
     * Waits until all members are healthy and this node holds the cluster-wide upgrade lock, then transfers leadership
     * away if this node is the leader. A leader first gives the followers time to upgrade.
     *
     * @param self this node's name
     * @param version the node's target version
     * @param timeout the maximum time to wait
     * @param lockTtl the maximum duration of the upgrade, after which the lock expires
     */
    void acquireLock(String self, String version, Duration timeout, Duration lockTtl) throws InterruptedException {
        if (status().members().size() == 1) {
            return;
        }
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        long quietNanos = System.nanoTime();
        while (true) {
            boolean deferToFollowers = System.nanoTime() - quietNanos < LEADER_DEFERRAL_NANOS;
            Optional<String> reason = tryAcquire(self, deferToFollowers ? version : "", lockTtl);
            if (reason.isEmpty()) {
                break;
            }
            if (!reason.equals(LEADS)) {
                quietNanos = System.nanoTime();
            }
            pause(self, reason.get(), timeout, deadlineNanos);
        }
        hasAcquired = true;
        transferLeadership(self);
    }

    /**
     * Tries once to acquire the cluster-wide upgrade lock. Returns empty on success, otherwise the reason to keep
     * waiting, such as another node's upgrade, an unhealthy member or a request that timed out.
     */
    private Optional<String> tryAcquire(String self, String version, Duration lockTtl) {
        try {
            ClusterStatus status = status();
            try (UpgradeLock upgradeLock = lock(self, status)) {
                Optional<String> reason = reasonToWait(upgradeLock, status, self, version);
                if (reason.isPresent()) {
                    return reason;
                }
                if (!upgradeLock.tryAcquire(lockTtl)) {
                    return Optional.of(ANOTHER + CHANGED);
                }
                Optional<String> obstacle = Readiness.obstacle(
                        status(),
                        UpgradeCoordinator
                                ::acceptsConnections); // recheck the cluster's health, now that the lock is held
                if (obstacle.isPresent()) {
                    upgradeLock.releaseIfHeld();
                }
                return obstacle;
            }
        } catch (AgentException error) {
            return Optional.of(transientReason(error));
        }
    }

    /**
     * Converts a transient error (timeout or no leader) to the reason that is shown while the upgrade waits and
     * retries. Rethrows any other error.
     */
    private static String transientReason(AgentException error) {
        if (error.kind() != ErrorKind.TIMEOUT && error.kind() != ErrorKind.NO_LEADER) {
            throw error;
        }
        return "the node timed out or has no leader";
    }

    private static Optional<String> reasonToWait(
            UpgradeLock upgradeLock, ClusterStatus status, String self, String version) {
        OptionalInt other = upgradeLock.otherHolder();
        if (other.isPresent()) {
            List<String> names = inOrder(status);
            return Optional.of((other.getAsInt() < names.size() ? names.get(other.getAsInt()) : ANOTHER) + CHANGED);
        }
        Optional<String> obstacle = Readiness.obstacle(status, UpgradeCoordinator::acceptsConnections);
        if (obstacle.isPresent()) {
            return obstacle;
        }
        return self.equals(status.leader()) && Readiness.hasOlder(status, self, version) ? LEADS : Optional.empty();
    }

    private void pause(String self, String reason, Duration timeout, long deadlineNanos) throws InterruptedException {
        if (System.nanoTime() - deadlineNanos >= 0) {
            // the last attempt may have acquired the lock although its request failed
            var unused = tryRelease(self, true);
            throw new AgentException(
                    ErrorKind.DEGRADED,
                    "NOT_ITS_TURN",
                    "Timed out after " + timeout.toSeconds() + " s waiting to restart this node (" + reason
                            + "). Nothing was changed.",
                    Advice.of("For details: ", Step.of("status")));
        }
        progress.inProgress("upgrade", "waiting: " + reason);
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }

    /**
     * Releases the cluster-wide upgrade lock once all members are healthy again, or after 60 seconds. If the release
     * fails, the lock still expires, because it is an etcd lease.
     */
    void releaseLock(String self) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + SETTLE_NANOS;
        while (true) {
            boolean last = System.nanoTime() - deadlineNanos >= 0;
            Optional<String> reason = tryRelease(self, last);
            if (reason.isEmpty() || last) {
                return;
            }
            progress.inProgress("upgrade", "waiting: " + reason.get());
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /**
     * Tries once to release the cluster-wide upgrade lock. Returns empty on success, otherwise the reason to keep
     * waiting.
     *
     * @param anyway whether to release the lock even if a member is unhealthy, which may be unrelated to this node's
     *     upgrade
     */
    private Optional<String> tryRelease(String self, boolean anyway) {
        try {
            ClusterStatus status = status();
            if (status.members().size() == 1 && !hasAcquired) {
                return Optional.empty();
            }
            Optional<String> reason = Readiness.obstacle(status, UpgradeCoordinator::acceptsConnections);
            if (reason.isPresent() && !anyway) {
                return reason;
            }
            try (UpgradeLock upgradeLock = lock(self, status)) {
                upgradeLock.releaseIfHeld();
            }
            return Optional.empty();
        } catch (AgentException error) {
            return Optional.of(transientReason(error));
        }
    }

    private UpgradeLock lock(String self, ClusterStatus status) {
        NodeStatus local = node.nodeStatus(CALL_TIMEOUT);
        String address = Files.exists(folder.etcdSocket())
                ? "unix://" + folder.etcdSocket()
                : local.addresses().client().get(0);
        return new UpgradeLock(
                EtcdConnection.open(address, new ClientCredentials("--", null, null, null)), self, inOrder(status));
    }

    /** Returns the member names sorted by member ID, an order that is the same on all hosts. */
    private static List<String> inOrder(ClusterStatus status) {
        return status.members().stream()
                .sorted(Comparator.comparing(MemberStatus::id))
                .map(MemberStatus::name)
                .toList();
    }

    /**
     * Transfers leadership away from this node, preferring an upgraded member so that no second transfer is needed. If
     * this fails, the node transfers leadership itself when it stops.
     */
    private void transferLeadership(String self) {
        try {
            ClusterStatus status = status();
            Optional<String> successor = status.members().stream()
                    .filter(member -> member.isVoter() && member.isHealthy() && !member.leader() && !member.isArbiter())
                    .max(Comparator.comparing((MemberStatus member) ->
                                    Readiness.release(member.version()).orElse(Release.FLOOR))
                            .thenComparing(MemberStatus::isPreferred))
                    .map(MemberStatus::name);
            if (self.equals(status.leader()) && successor.isPresent()) {
                var unused = node.call("POST", "/v1/leader", Map.of("to", successor.get()), CALL_TIMEOUT);
                progress.done("leadership", "transferred to " + successor.get());
            }
        } catch (AgentException error) {
            progress.inProgress(
                    "upgrade",
                    "leadership transfer failed and will be retried when the node stops: " + error.getMessage());
        }
    }

    /** Returns whether anything accepts connections at a member's peer address. */
    static boolean acceptsConnections(String peerAddress) {
        return Peers.acceptsConnections(PeerAddress.parse(peerAddress), CONNECT_MILLIS);
    }
}
