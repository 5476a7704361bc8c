package io.quorlite.node.internal.data.restore;

import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.system.RecordKind;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * A recovery that makes a stopped member the only member of a new cluster. The member has all system records, so only
 * the other nodes' own settings are lost. Not thread-safe.
 */
public final class SurvivorRecovery implements RecoverySequence.Way {
    private final DataFolder folder;
    private final LogPosition old;
    private final long clusterId = new SecureRandom().nextLong(1, Long.MAX_VALUE);
    private @Nullable Path oldCertificates;

    public SurvivorRecovery(DataFolder folder, LogPosition old) {
        this.folder = folder;
        this.old = old;
    }

    @Override
    public Inventory validate() {
        return Inventory.ofSettingsIn(folder);
    }

    @Override
    public boolean keeps(Inventory.Item item) {
        if (item instanceof Inventory.Kind all) {
            return all.kind().carry() == RecordKind.Carry.WITH_CA;
        }
        return item instanceof Inventory.Value value
                && (value.node().isEmpty() || value.node().equals(old.name()));
    }

    /** Also moves the node's certificates aside, which name the old cluster. The next start issues new ones. */
    @Override
    public void apply() throws IOException {
        QuorumLoss.forceNewGroup(folder.root(), clusterId);
        if (Files.isDirectory(folder.pki())) {
            oldCertificates = new PkiDirectory(folder.pki()).setAside(LeafIdentity.hex(old.clusterId()));
        }
    }

    /** Returns the new cluster's ID, in hexadecimal. */
    public String clusterId() {
        return LeafIdentity.hex(clusterId);
    }

    /** Returns the directory to which the node's certificates were moved, or null if it had none. */
    public @Nullable Path oldCertificates() {
        return oldCertificates;
    }
}
