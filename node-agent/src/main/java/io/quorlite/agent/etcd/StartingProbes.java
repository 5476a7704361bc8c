package io.quorlite.agent.etcd;

import io.quorlite.agent.etcd.peer.EtcdPeerPort;
import io.quorlite.agent.etcd.peer.PeerRoutes;
import io.quorlite.agent.etcd.peer.PeerRoutes.Reply;
import io.quorlite.agent.etcd.peer.PeerServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers probes on the TCP metrics URLs during a member's first start, which may wait for other members for a long
 * time. The member is live, but not ready.
 */
final class StartingProbes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StartingProbes.class);
    private static final Reply LIVE = Reply.text(200, "ok\n");
    private static final Reply NOT_READY = Reply.text(503, "this member is starting; its log says what it waits for\n");

    private final List<PeerServer> servers = new ArrayList<>();
    private final AtomicBoolean startupProbePending;

    /**
     * Binds the ports.
     *
     * @param passesStartupProbe whether the kubelet's first readiness request succeeds. Under kubeadm, that request is
     *     the startup probe, and the kubelet kills the container if the probe fails for four minutes. The readiness
     *     probe begins only after the startup probe has passed, and it fails while the member is starting.
     */
    StartingProbes(List<EtcdPeerPort> ports, boolean passesStartupProbe) {
        this.startupProbePending = new AtomicBoolean(passesStartupProbe);
        for (EtcdPeerPort port : ports) {
            port.routes().put("/livez", () -> LIVE);
            port.routes().put("/metrics", () -> Reply.text(200, "etcd_server_has_leader 0\n"));
            port.routes().onGet("/readyz", this::readiness);
            port.routes()
                    .onGet(
                            "/health",
                            request -> request.parameter("serializable").equals("true") ? LIVE : readiness(request));
            try {
                servers.add(PeerServer.start(port));
            } catch (
                    IOException
                            e) { // the node's server reports the bind failure later, after the check for a running etcd
                LOG.debug("cannot answer probes during the start", e);
            }
        }
    }

    private Reply readiness(PeerRoutes.Request request) {
        return request.userAgent().startsWith("kube-probe/") && startupProbePending.getAndSet(false) ? LIVE : NOT_READY;
    }

    /** Releases the ports. */
    @Override
    public void close() {
        servers.forEach(PeerServer::close);
        servers.clear();
    }
}
