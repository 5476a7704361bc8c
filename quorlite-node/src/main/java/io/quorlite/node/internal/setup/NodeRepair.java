package io.quorlite.node.internal.setup;

import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.PkiRepair;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.runtime.CorruptionAdvice;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.StartRepair;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/** The repairs of a node that {@code node-agent run} starts. Not thread-safe. */
public final class NodeRepair implements StartRepair {
    private final DataFolder folder;
    private final NodeSettings node;
    private final Rejoin rejoin;
    private boolean rejoined;

    public NodeRepair(DataFolder folder, NodeSettings node) {
        this.folder = folder;
        this.node = node;
        this.rejoin = new Rejoin(folder, node);
    }

    /** Restores the identity file from its spare copy. The agent reads that file before the datastore opens. */
    public static void repairIdentity(DataFolder folder) throws IOException {
        if (!InPlaceMove.isInterrupted(folder.root()) && IdentityFile.needsRepair(folder.root())) {
            try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
                IdentityFile.repair(folder.root());
            }
        }
    }

    /** Returns whether the node has left its cluster in order to join it again. */
    public boolean isRejoining() {
        return rejoin.isRequested();
    }

    @Override
    public void beforeStart() throws IOException, InterruptedException {
        repairIdentity(folder);
        if (node.secured() && folder.hasData() && Files.isDirectory(folder.pki()) && !isRejoining()) {
            repairCertificates();
        }
        if (isRejoining()) {
            rejoin.complete();
            rejoined = true;
        }
    }

    private void repairCertificates() throws IOException, InterruptedException {
        PkiDirectory pki = new PkiDirectory(folder.pki());
        Optional<Credentials> own = PkiRepair.intact(pki, CertificateRole.NODE);
        if (own.isPresent()) {
            PkiRepair.restoreIssuer(pki, own.get());
            return;
        }
        String problem = "the node's certificate or key in " + folder.pki() + " is corrupt or missing";
        if (CorruptionAdvice.others(folder).isEmpty()) {
            PkiRepair.setNodeAside(pki);
        } else if (!rejoin.request(problem)) {
            throw new AgentException(ExitCode.CORRUPTION, problem + ". " + CorruptionAdvice.of(folder));
        }
    }

    @Override
    public boolean replaceMember(String problem) throws IOException, InterruptedException {
        return node.secured() && !CorruptionAdvice.others(folder).isEmpty() && rejoin.request(problem);
    }

    @Override
    public void started() throws IOException {
        if (rejoined) {
            JoinTicket.delete(folder);
        }
        new LastGoodConfig(folder).update();
    }
}
