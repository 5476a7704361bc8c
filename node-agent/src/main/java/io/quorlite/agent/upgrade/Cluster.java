package io.quorlite.agent.upgrade;

import io.quorlite.agent.admin.AdminClient;
import io.quorlite.agent.admin.ClusterStatus;
import io.quorlite.agent.admin.Endpoint;
import io.quorlite.agent.admin.MemberStatus;
import io.quorlite.agent.admin.NodeStatus;
import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.copy.ClientFiles;
import io.quorlite.agent.copy.EtcdConnection;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.members.Release;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * Coordinates this node's upgrade with the rest of the cluster, through the local node. Uses only calls that version
 * 0.1 supports. Methods block.
 */
final class Cluster {
    private static final Duration CALL = Duration.ofSeconds(15);
    private static final int KNOCK_MILLIS = 1_500;
    private static final long LOOK_MILLIS = 1_000;

    /**
     * How long the leader waits for another node to start its upgrade before the leader stops deferring to the
     * followers.
     */
    private static final long GIVE_WAY_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** How long to wait for all members to be healthy again after this node has restarted. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final String ANOTHER = "another node";
    private static final String CHANGED = " is being upgraded or rolled back";
    private static final Optional<String> LEADS =
            Optional.of("this node is the leader, so the followers upgrade first");

    private final DataFolder folder;
    private final AdminClient node;
    private final Progress progress;

    Cluster(DataFolder folder, Progress progress) {
        this.folder = folder;
        this.node = new AdminClient(new Endpoint.Local(folder.adminSocket()), null);
        this.progress = progress;
    }

    /** Returns the name of the node on this host. */
    String self() {
        return node.get("/v1/node", NodeStatus.class, CALL).name();
    }

    ClusterStatus status() {
        return node.get("/v1/status", ClusterStatus.class, CALL);
    }

    /**
     * Waits until all members are healthy and this node holds the cluster-wide upgrade lock, then transfers leadership
     * if this node has it. The leader lets followers upgrade first.
     *
     * @param version the node's target version
     * @param longest the maximum time to wait
     * @param change the maximum duration of the upgrade, after which the lock expires
     */
    void awaitTurn(String self, String version, Duration longest, Duration change) throws InterruptedException {
        if (status().members().size() == 1) {
            return;
        }
        long deadlineNanos = System.nanoTime() + longest.toNanos();
        long quietNanos = System.nanoTime();
        while (true) {
            boolean patient = System.nanoTime() - quietNanos < GIVE_WAY_NANOS;
            Optional<String> reason = tryToTake(self, patient ? version : "", change);
            if (reason.isEmpty()) {
                break;
            }
            if (!reason.equals(LEADS)) {
                quietNanos = System.nanoTime();
            }
            pause(self, reason.get(), longest, deadlineNanos);
        }
        handLeadershipOver(self);
    }

    /**
     * Tries to acquire the upgrade lock. Returns empty on success, otherwise the reason to keep waiting, which may be a
     * timed-out call.
     */
    private Optional<String> tryToTake(String self, String version, Duration change) {
        try {
            ClusterStatus status = status();
            try (Turn turn = turn(self, status)) {
                Optional<String> reason = reasonToWait(turn, status, self, version);
                if (reason.isPresent()) {
                    return reason;
                }
                if (!turn.take(change)) {
                    return Optional.of(ANOTHER + CHANGED);
                }
                Optional<String> obstacle =
                        Readiness.obstacle(status(), Cluster::answers); // check again while holding the lock
                if (obstacle.isPresent()) {
                    turn.end();
                }
                return obstacle;
            }
        } catch (Refusal refusal) {
            return Optional.of(passing(refusal));
        }
    }

    /** Returns a wait reason for a transient error (timeout or no leader), and rethrows any other error. */
    private static String passing(Refusal refusal) {
        if (refusal.exitCode() != ExitCode.TIMEOUT && refusal.exitCode() != ExitCode.NO_LEADER) {
            throw refusal;
        }
        return "the node timed out or has no leader";
    }

    private static Optional<String> reasonToWait(Turn turn, ClusterStatus status, String self, String version) {
        OptionalInt other = turn.other();
        if (other.isPresent()) {
            List<String> names = inOrder(status);
            return Optional.of((other.getAsInt() < names.size() ? names.get(other.getAsInt()) : ANOTHER) + CHANGED);
        }
        Optional<String> obstacle = Readiness.obstacle(status, Cluster::answers);
        if (obstacle.isPresent()) {
            return obstacle;
        }
        return self.equals(status.leader()) && Readiness.hasOlder(status, self, version) ? LEADS : Optional.empty();
    }

    private void pause(String self, String reason, Duration longest, long deadlineNanos) throws InterruptedException {
        if (System.nanoTime() - deadlineNanos >= 0) {
            var unused = tryToEnd(self, true); // this node may have just acquired the lock
            throw new Refusal(
                    ExitCode.DEGRADED,
                    "NOT_ITS_TURN",
                    "Timed out after " + longest.toSeconds() + " s waiting to restart this node (" + reason
                            + "). Nothing was changed.",
                    "For details: node-agent status");
        }
        progress.underWay("waiting: " + reason);
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }

    /**
     * Releases the upgrade lock once all members are healthy again, or after 60 seconds. If the release fails, the
     * lock's lease still expires.
     */
    void endTurn(String self) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + SETTLE_NANOS;
        while (true) {
            boolean last = System.nanoTime() - deadlineNanos >= 0;
            Optional<String> reason = tryToEnd(self, last);
            if (reason.isEmpty() || last) {
                return;
            }
            progress.underWay("waiting: " + reason.get());
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    /**
     * Tries to release the upgrade lock. Returns empty on success, otherwise the reason to keep waiting.
     *
     * @param anyway whether to release it even if a member is unhealthy, which may be unrelated to this node
     */
    private Optional<String> tryToEnd(String self, boolean anyway) {
        try {
            ClusterStatus status = status();
            if (status.members().size() == 1) {
                return Optional.empty();
            }
            Optional<String> reason = Readiness.obstacle(status, Cluster::answers);
            if (reason.isPresent() && !anyway) {
                return reason;
            }
            try (Turn turn = turn(self, status)) {
                turn.endOwn();
            }
            return Optional.empty();
        } catch (Refusal refusal) {
            return Optional.of(passing(refusal));
        }
    }

    private Turn turn(String self, ClusterStatus status) {
        NodeStatus local = node.get("/v1/node", NodeStatus.class, CALL);
        String address = Files.exists(folder.etcdSocket())
                ? "unix://" + folder.etcdSocket()
                : local.addresses().client().get(0);
        int place = Math.max(0, inOrder(status).indexOf(self));
        return new Turn(EtcdConnection.open(address, new ClientFiles("--", null, null, null)), place);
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
    private void handLeadershipOver(String self) {
        try {
            ClusterStatus status = status();
            Optional<String> successor = status.members().stream()
                    .filter(member -> member.isVoter() && member.isHealthy() && !member.leader())
                    .max(Comparator.comparing(
                            member -> Readiness.release(member.version()).orElse(Release.FIRST)))
                    .map(MemberStatus::name);
            if (self.equals(status.leader()) && successor.isPresent()) {
                var unused = node.call("POST", "/v1/leader", Map.of("to", successor.get()), CALL);
                progress.done("leadership", "transferred to " + successor.get());
            }
        } catch (Refusal refusal) {
            progress.underWay(
                    "leadership transfer failed and will be retried when the node stops: " + refusal.getMessage());
        }
    }

    static boolean answers(String peerAddress) {
        PeerAddress address = PeerAddress.parse(peerAddress);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), KNOCK_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
