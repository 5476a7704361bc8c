package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.routes.DefragRoute;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that the {@code etcd} command supplies in place of the node's own addresses, certificates and
 * membership.
 */
public interface FrontEnd extends StartRepair, DefragRoute.Peers, AutoCloseable {
    /**
     * Decides how the member enters its cluster, and prepares its directory. May block without a time limit.
     *
     * @return whether a backup was restored, which may have changed the configuration files
     */
    boolean prepare(Configuration configuration) throws IOException, InterruptedException;

    /** Completes the configuration with the member's identity and peer port, and opens the store. */
    MemberStore openStore(DatastoreConfig.Builder config) throws IOException, InterruptedException;

    /**
     * Completes the configuration, which has only the Unix socket for local tools, and starts the server.
     *
     * @param nodeMetrics supplies the metrics that a metrics port serves after the server's own
     */
    RunningServer startServer(
            MemberStore store, EtcdServerConfig.Builder config, Supplier<CompletableFuture<String>> nodeMetrics)
            throws IOException, InterruptedException;

    NodeStatus.Addresses addresses();

    /** Returns the status warnings about the launcher's declarations. */
    List<ClusterStatus.Warning> warnings();

    /** Returns the earliest expiry time of the node's certificates, or null if it has none. */
    @Nullable Instant certificateExpiry();

    /** Lets the other members defragment this node. */
    void serveDefragmentation(DefragRoute.Local own);

    /** Serves this node's status to the other members. */
    void serveStatus(Supplier<NodeStatus> own);

    /** Queries another member's status. Blocks. */
    NodeStatus statusOf(Member member) throws IOException;

    /** Reports to the launcher that the node is ready. Called after the node's first linearizable read; may block. */
    void ready(MemberStore store) throws InterruptedException;

    /** Called in the JVM's shutdown hook, after a signal or a stop request has closed the node. */
    void stoppedOnRequest();

    /** Called after the store has closed, or has failed to open. */
    @Override
    void close();
}
