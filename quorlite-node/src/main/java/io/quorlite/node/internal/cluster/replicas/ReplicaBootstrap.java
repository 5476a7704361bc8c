package io.quorlite.node.internal.cluster.replicas;

import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.StartNotice;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Brings a {@linkplain Replicas declared member} with an empty directory into its cluster. The member asks every peer
 * to add it, until the leader does so. Only the first member founds a cluster, and only after every other member has
 * responded that it is empty too, with the data of its backup if there is one. Nothing is stored meanwhile, so a
 * restart begins again, with another ID.
 */
public record ReplicaBootstrap(Replicas replicas, ReplicaPeers peers, Founder founder, DataFolder folder) {
    private static final Logger LOG = Loggers.getLogger(ReplicaBootstrap.class);

    private static final String NOT_RESTORED = "the backup is not restored yet";
    private static final long PAUSE_MILLIS = 300;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Restores the founder's backup, if there is one. Returns false if that must be retried. */
    public interface Founder {
        boolean prepare() throws IOException, InterruptedException;
    }

    /**
     * Blocks, without a time limit, until the member may start. Meanwhile, the caller must respond to its peers with
     * {@link JoinResponse#empty}.
     *
     * @return the leader's admission, or an empty member's response if this member founds the cluster
     */
    public JoinResponse await() throws IOException, InterruptedException {
        StartNotice.post(folder, "it has no data, and is looking for its peers and its backup");
        try {
            return poll();
        } finally {
            StartNotice.withdraw(folder);
        }
    }

    private JoinResponse poll() throws IOException, InterruptedException {
        long logged = System.nanoTime() - LOG_INTERVAL_NANOS;
        while (true) {
            List<String> obstacles = new ArrayList<>();
            JoinResponse bootstrap = attempt(obstacles);
            if (bootstrap != null) {
                return bootstrap;
            }
            if (!obstacles.contains(NOT_RESTORED)) { // otherwise the founder has posted the exact reason
                StartNotice.post(folder, "it has no data, and is waiting: " + String.join("; ", obstacles));
            }
            if (System.nanoTime() - logged >= LOG_INTERVAL_NANOS) {
                logged = System.nanoTime();
                LOG.info("this member has no data, and is waiting to join: {}", String.join("; ", obstacles));
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    /** Asks each peer once. Returns null if the member must wait, and adds the reasons to {@code obstacles}. */
    private @Nullable JoinResponse attempt(List<String> obstacles) throws IOException, InterruptedException {
        int count = replicas.count();
        int own = replicas.ordinal();
        if (own >= count) {
            obstacles.add("only " + count + " replicas are declared; raise that number");
            return null;
        }

        int empty = 0;
        for (int peer : replicas.others(count)) {
            String obstacle;
            try {
                JoinResponse response = peers.join(replicas.address(peer), own);
                if (response.invitation() != null || response.token() != null) {
                    LOG.info("joining the cluster as a new member");
                    return response;
                }
                empty += response.emptyOf() == count ? 1 : 0;
                obstacle = response.emptyOf() == 0 ? response.refusal() : "empty, one of " + response.emptyOf();
            } catch (IOException | AgentException e) {
                obstacle = ErrorTranslator.describe(e);
            }
            obstacles.add(replicas.name(peer) + " (" + obstacle + ")");
        }
        if (own != 0 || empty != count - 1) {
            return null;
        }
        if (!founder.prepare()) {
            obstacles.add(NOT_RESTORED);
            return null;
        }
        LOG.info("founding a new cluster, because all {} members are empty", count);
        return JoinResponse.empty(count);
    }
}
