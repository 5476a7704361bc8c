package io.quorlite.agent.etcd;

import io.quorlite.agent.data.restore.FounderRestore;
import io.quorlite.agent.etcd.peer.EtcdPeerPort;
import io.quorlite.agent.etcd.peer.PeerServer;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a {@linkplain Replicas declared member} with an empty directory into its cluster. The member asks every peer to
 * add it, until the leader does so. Only the first member founds a cluster, and only after every other member has
 * responded that it is empty too, with the data of its backup if there is one.
 * Nothing is stored meanwhile, so a restart begins again, with another ID.
 */
record ReplicaBootstrap(Replicas replicas, EtcdPeerPort port, DataFolder folder, FounderRestore founder) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaBootstrap.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 300;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Blocks, without a time limit, until the member may join or found the cluster. */
    MemberBootstrap await() throws IOException, InterruptedException {
        port.routes().onPost(JoinResponse.PATH, request -> new JoinResponse(null, replicas.count(), "").reply());
        try (PeerServer server = PeerServer.start(port)) {
            long logged = System.nanoTime() - LOG_INTERVAL_NANOS;
            while (true) {
                List<String> obstacles = new ArrayList<>();
                MemberBootstrap bootstrap = attempt(obstacles);
                if (bootstrap != null) {
                    return bootstrap;
                }
                if (System.nanoTime() - logged >= LOG_INTERVAL_NANOS) {
                    logged = System.nanoTime();
                    LOG.info("this member has no data, and is waiting to join: {}", String.join("; ", obstacles));
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } finally {
            port.routes().remove(JoinResponse.PATH);
        }
    }

    /** Asks each peer once. Returns null if the member must wait, and adds the reasons to {@code obstacles}. */
    private @Nullable MemberBootstrap attempt(List<String> obstacles) throws IOException, InterruptedException {
        int count = replicas.count();
        int own = replicas.ordinal();
        if (own >= count) {
            obstacles.add("--quorlite-replicas declares only " + count + " members; raise that number");
            return null;
        }
        // IDs are derived from the cluster token, so a random token keeps a new cluster from reusing the IDs of an
        // earlier cluster at the same addresses.
        String token = UUID.randomUUID().toString();
        PeerAddress address = replicas.address(own);
        int empty = 0;
        for (int peer : replicas.others(count)) {
            String obstacle;
            try {
                JoinResponse response = Json.read(
                        port.client()
                                .post(replicas.address(peer), JoinResponse.PATH + "?ordinal=" + own, REQUEST_TIMEOUT),
                        JoinResponse.class);
                if (response.invitation() != null) {
                    LOG.info(
                            "joining the cluster as member {}",
                            Long.toHexString(response.invitation().memberId()));
                    return new MemberBootstrap(token, address, List.of(), response.invitation(), true);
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
        if (!founder.attempt(MemberBootstrap.soleMember(folder, replicas.name(0), address))) {
            obstacles.add("the backup is not restored yet");
            return null;
        }
        LOG.info("founding a new cluster, because all {} members are empty", count);
        return new MemberBootstrap(
                token, address, List.of(new Member(0, replicas.name(0), address, false)), null, false);
    }
}
