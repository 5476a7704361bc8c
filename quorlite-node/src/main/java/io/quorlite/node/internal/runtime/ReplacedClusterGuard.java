package io.quorlite.node.internal.runtime;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.SplitBrainCheck.Successor;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.MemberProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Stops a node whose cluster was replaced, that is, another member formed a new cluster with {@code recover
 * force-single}. {@link SplitBrainCheck} detects the replacement. The check runs at startup, before the node serves or
 * votes, and whenever the running node has no leader. A detected replacement is recorded in the marker file
 * {@code cluster-over}. If the old cluster still has a leader, the node keeps running and logs an error.
 */
final class ReplacedClusterGuard implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(ReplacedClusterGuard.class);
    private static final String MARKER = DataFile.CLUSTER_OVER.fileName();
    private static final long POLL_MILLIS = 2_000;
    /**
     * The number of consecutive polls that must find no leader before this node asks its peers whether one has formed a
     * new cluster. A normal election finishes within that time.
     */
    private static final int LEADERLESS_POLLS = 2;

    /**
     * If a member has been unreachable for this long, the leader checks whether a member has formed a new cluster with
     * {@code recover force-single}.
     */
    private static final long UNREACHABLE_MILLIS = 10_000;

    private static final int POLLS_BETWEEN_WARNINGS = 30;

    private final DataFolder folder;
    private final MemberStore store;
    private final SplitBrainCheck splitBrainCheck;
    private final PeerRecorder peers;
    private final CompletableFuture<Void> replaced = new CompletableFuture<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("old-cluster"));

    private int leaderless; // this and the following field are accessed only by the polling thread
    private int pollsUntilWarning;

    private ReplacedClusterGuard(
            DataFolder folder, MemberStore store, SplitBrainCheck splitBrainCheck, PeerRecorder peers) {
        this.folder = folder;
        this.store = store;
        this.splitBrainCheck = splitBrainCheck;
        this.peers = peers;
    }

    /**
     * The content of the file {@code cluster-over}: the ID of the replaced cluster, and the member that formed the new
     * cluster.
     */
    record Marker(String clusterId, Successor successor) {}

    /**
     * Checks that the node's cluster has not been replaced. Call before opening the datastore.
     *
     * @param self this node's identity, from its certificate
     * @throws ClusterReplacedException if the cluster was replaced by {@code recover force-single}
     */
    static void requireCurrent(DataFolder folder, LeafIdentity self, SplitBrainCheck splitBrainCheck)
            throws IOException, InterruptedException {
        String clusterId = LeafIdentity.hex(self.clusterId());
        Path marker = folder.root().resolve(MARKER);
        if (Files.exists(marker)) {
            Marker ended = Json.read(Files.readString(marker), Marker.class);
            if (ended.clusterId().equals(clusterId)) {
                throw replacedError(folder, ended);
            }
        }
        Peers peers = Peers.read(folder);
        Optional<Successor> successor =
                peers.clusterId().equals(clusterId) ? splitBrainCheck.find(peers) : Optional.empty();
        if (successor.isPresent()) {
            throw markReplaced(folder, new Marker(clusterId, successor.get()));
        }
    }

    private static ClusterReplacedException markReplaced(DataFolder folder, Marker ended) throws IOException {
        DurableFile.replace(folder.root().resolve(MARKER), Json.write(ended) + "\n");
        return replacedError(folder, ended);
    }

    private static ClusterReplacedException replacedError(DataFolder folder, Marker ended) {
        return new ClusterReplacedException(
                ended.clusterId(), ended.successor(), folder.root().resolve(MARKER));
    }

    /**
     * Starts checking periodically whether the running node's cluster has been replaced by {@code recover
     * force-single}.
     */
    static ReplacedClusterGuard watch(
            DataFolder folder, MemberStore store, SplitBrainCheck splitBrainCheck, PeerRecorder peers) {
        ReplacedClusterGuard watch = new ReplacedClusterGuard(folder, store, splitBrainCheck, peers);
        var unused = watch.thread.scheduleWithFixedDelay(watch::checkAndLog, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        return watch;
    }

    /**
     * Returns a future that fails with a {@link ClusterReplacedException} if the cluster has been replaced and the node
     * must stop. Otherwise it never completes.
     */
    CompletableFuture<Void> replaced() {
        return replaced;
    }

    private void checkAndLog() {
        try {
            check();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot check whether this cluster was replaced by 'recover force-single': {}", e.toString());
        }
    }

    private void check() throws IOException, InterruptedException {
        Peers now = peers.current();
        if (store.status().replication().leaderId() != 0) {
            leaderless = 0;
            warnOfSplitBrain(now);
        } else if (++leaderless >= LEADERLESS_POLLS) {
            Optional<Successor> successor = splitBrainCheck.find(now);
            if (successor.isPresent() && store.status().replication().leaderId() == 0) {
                replaced.completeExceptionally(markReplaced(folder, new Marker(now.clusterId(), successor.get())));
                thread.shutdown();
            }
        }
    }

    /**
     * Logs an error if a member has formed a new cluster with {@code recover force-single} although this cluster still
     * has a leader. Either cluster may have the newer writes, so an operator must decide which one to keep.
     */
    private void warnOfSplitBrain(Peers now) throws InterruptedException {
        boolean anyUnreachable = store.membership().progress().stream()
                .mapToLong(MemberProgress::silentMillis)
                .anyMatch(millis -> millis > UNREACHABLE_MILLIS);
        if (!anyUnreachable || --pollsUntilWarning > 0) {
            return;
        }
        pollsUntilWarning = POLLS_BETWEEN_WARNINGS;
        splitBrainCheck
                .findIgnoringLeader(now)
                .ifPresent(other -> LOG.error(
                        "split brain: 'recover force-single' turned {} ({}) into the new cluster {}, but this"
                                + " cluster still has a leader and accepts writes. Keep only one of them: either run {}, or stop this cluster's nodes and join them to"
                                + " the new cluster",
                        other.name(),
                        other.address(),
                        other.clusterId(),
                        Step.of("remove-node", other.name()).in(folder.root())));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
