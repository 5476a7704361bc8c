package io.quorlite.agent.etcd.takeover;

import io.quorlite.agent.etcd.peer.PeerClient;
import io.quorlite.agent.etcd.peer.PeerRoutes;
import io.quorlite.agent.etcd.peer.PeerServer;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.directory.PreparedDirectory;
import io.quorlite.internal.storage.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;

/** The entry point of this package, which the {@code etcd} command calls at every start. Stateless. */
public final class Takeover {
    private Takeover() {}

    /** Binds the peer port. The takeover closes the server before it returns. */
    @FunctionalInterface
    public interface PeerPortStarter {
        PeerServer start() throws IOException;
    }

    /** Returns whether the directory has a database or a WAL in a place where etcd would use it. */
    public static boolean hasEtcdData(Path directory, EtcdSetup setup) throws IOException {
        return setup.directory(directory).exists();
    }

    /**
     * Takes over etcd's data if the directory has any, and blocks until the other voters have done so too. The
     * directory then has an identity from which the datastore can open, and etcd can no longer start there. Does
     * nothing to a directory without etcd's data.
     *
     * @param routes must also be served after the datastore has opened, for peers that start later
     * @throws io.quorlite.node.internal.support.error.AgentException if the takeover is refused
     */
    public static void run(Path directory, EtcdSetup setup, PeerClient client, PeerRoutes routes, PeerPortStarter port)
            throws IOException {
        setup.record(directory);
        run(setup.directory(directory), new HttpPeers(client, routes, port), MemberTakeover.Timing.DEFAULT);
    }

    static void run(EtcdDirectory etcd, TakeoverPeers peers, MemberTakeover.Timing timing) throws IOException {
        resume(etcd, peers);
        if (!PreparedDirectory.isCommitted(etcd.root()) && etcd.exists()) {
            MemberTakeover.run(etcd, peers, timing);
            resume(etcd, peers);
        }
    }

    private static void resume(EtcdDirectory etcd, TakeoverPeers peers) throws IOException {
        Path root = etcd.root();
        if (!PreparedDirectory.isCommitted(root)) {
            return;
        }
        try (DirectoryLock lock = DirectoryLock.take(root)) {
            DiskSpace.freeSpaceForStart(root);

            if (PreparedDirectory.isCommitted(root)) {
                CompletedTakeover.resume(etcd, peers);
            }
        }
    }
}
