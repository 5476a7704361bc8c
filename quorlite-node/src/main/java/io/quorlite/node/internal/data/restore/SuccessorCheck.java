package io.quorlite.node.internal.data.restore;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.data.backup.continuous.RestoreClaim;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The checks that keep a restore from founding a second cluster with the CA or the continuous backup of a first one.
 *
 * @param node the restored node
 * @param continued the continuous backup that is restored and continued, or null
 */
record SuccessorCheck(NodeSettings node, BackupContinuation.@Nullable Source continued, boolean keepsCa) {
    private static final int CONNECT_MILLIS = 3_000;

    /**
     * Refuses the restore while a node of the backup's cluster runs.
     *
     * @param later the newer states of that cluster, which name the node of an earlier restore
     * @param checked the members that the caller has found stopped
     */
    void requireStopped(Inventory backup, List<AccessState> later, List<Member> checked) {
        Map<PeerAddress, String> nodes = new LinkedHashMap<>(backup.peerAddresses());
        later.forEach(state -> nodes.putAll(Inventory.of(state.records()).peerAddresses()));
        checked.forEach(member -> nodes.remove(member.peerAddress()));
        nodes.forEach((address, name) -> {
            if (Peers.acceptsConnections(address, CONNECT_MILLIS)) {
                throw refusal(
                        "a process listens at " + address + ", so " + name + " of the backup's cluster may be running",
                        Advice.of(
                                "If " + name + " is running, its data may be newer than the backup. To check: ",
                                Step.on(name, "recover"),
                                "\nTo replace that cluster, stop all its nodes first."
                                        + " If the address now belongs to another program or cluster, add --others-running."),
                        name);
            }
        });
    }

    /** Refuses the restore if another node has restored the same state of the target, and has not uploaded since. */
    void requireUnclaimed() {
        checkClaim(false);
    }

    /** Takes the {@link RestoreClaim}, or refuses the restore if another node was faster. */
    void claim() {
        checkClaim(true);
    }

    private void checkClaim(boolean take) {
        if (continued == null || (continued.s3() != null && continued.s3().versionsAt() != null)) {
            return; // a view of earlier versions cannot show a claim
        }
        String own = new PeerAddress(node.advertiseHost(), node.listenPeer().port()).toString();
        String holder;
        try (BackupTarget target = continued.s3() == null
                ? BackupTargets.open(Path.of(continued.target()))
                : BackupTargets.open(continued.target(), continued.s3())) {
            RestoreClaim claim =
                    new RestoreClaim(target, continued.replacement().continues());
            if (take) {
                claim.take(own);
            }
            holder = claim.holder();
        } catch (IOException | AgentException e) {
            // A read-only target must not prevent a recovery. The status reports that the uploads fail.
            Loggers.getLogger(SuccessorCheck.class).debug("cannot claim the backup in {}", continued.target(), e);
            return;
        }
        if (holder != null && !holder.equals(own)) {
            String shown = holder.replaceAll("\\p{Cc}", "?");
            throw refusal(
                    "the node at " + shown + " has already restored this backup, or has begun to",
                    "If that restore was interrupted, or its node will stay down, add --others-running.",
                    shown);
        }
    }

    private AgentException refusal(String reason, CharSequence advice, String host) {
        return new AgentException(
                ErrorKind.REFUSED_UNSAFE,
                "CLUSTER_RUNS",
                "Refused: " + reason + ". This restore would found a second cluster with the same "
                        + (keepsCa ? "CA." : "continuous backup."),
                Advice.of(
                        advice,
                        "\nTo add this host to that cluster, get a join command: ",
                        Step.on(host, "add-node"),
                        "\nFor an independent copy without users or backups, add --staging-copy."));
    }
}
