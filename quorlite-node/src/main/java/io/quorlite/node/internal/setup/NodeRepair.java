package io.quorlite.node.internal.setup;

import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.PkiRepair;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.CorruptNodeException;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.runtime.StartRepair;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/** The repairs of a node that {@code node-agent run} or an application starts. Not thread-safe. */
public final class NodeRepair implements StartRepair {
    private final DataFolder folder;
    private final NodeSettings node;
    private final StartIntent intent;
    private final Rejoin rejoin;
    private boolean rejoined;

    public NodeRepair(DataFolder folder, NodeSettings node, StartIntent intent) {
        this.intent = intent;
        this.folder = folder;
        this.node = node;
        this.rejoin = new Rejoin(folder, node);
    }

    @Override
    public void beforeStart() throws IOException, InterruptedException {
        if (node.secured() && DirectoryStart.prepare(folder, intent) == StartAction.OPEN) {
            rejoin.resume();
        }
        if (DirectoryStart.prepare(folder, intent) == StartAction.OPEN
                && node.secured()
                && folder.hasData()
                && Files.isDirectory(folder.pki())) {
            repairCertificates();
        }
        // The repair of the certificates may have requested a rejoin.
        if (DirectoryStart.prepare(folder, intent) == StartAction.REJOIN) {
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
        if (Peers.ofStoppedNode(folder).isEmpty()) {
            PkiRepair.setNodeAside(pki);
        } else if (!rejoin.request(problem)) {
            throw new CorruptNodeException(problem);
        }
    }

    @Override
    public boolean replaceMember(String problem) throws IOException, InterruptedException {
        return node.secured() && !Peers.ofStoppedNode(folder).isEmpty() && rejoin.request(problem);
    }

    @Override
    public void started(Node running) throws IOException {
        rejoin.forgetTokenOnceJoined(running);
        if (rejoined) {
            JoinTicket.delete(folder);
        }
        new LastGoodConfig(folder).update();
    }
}
