package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.FORCE_NEW_CLUSTER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.data.restore.RecoverySequence;
import io.quorlite.node.internal.data.restore.SurvivorRecovery;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a start forces a new cluster. The file {@code force-new-cluster} is a request for one start. The flag
 * {@code --force-new-cluster} stays in a unit file, so it counts only if the member has last run in its present cluster
 * without the flag. The record of that run names the cluster ID, which forcing changes. It is stored in the Raft
 * directory, which a takeover from etcd clears.
 */
record ForceRequest(FlagValues flags, DataFolder folder) {
    private static final Logger LOG = LoggerFactory.getLogger(ForceRequest.class);

    /** Forces a new cluster on the stopped member if this start asks for it. */
    void obey() throws IOException, InterruptedException {
        boolean byFile = DataFile.FORCE_NEW_CLUSTER.existsIn(folder.root());
        if (!byFile && !flags.isOn(FORCE_NEW_CLUSTER)) {
            return;
        }
        LogPosition old = QuorumLoss.inspect(folder.root());
        if (old.members().size() == 1) {
            return;
        }
        if (byFile || ranWithoutFlag(old.clusterId())) {
            RecoverySequence.run(new SurvivorRecovery(folder, old), () -> true).log();
        } else {
            LOG.warn(
                    "ignoring {}, because the flag may be left over from an earlier start, and would then split the"
                            + " cluster; to force a new cluster, start once without the flag, and then with it,"
                            + " or use 'recover force-single'",
                    FORCE_NEW_CLUSTER);
        }
    }

    /** Deletes the file, also if it had no effect, because a single or joining member may have peers later. */
    void consumeFile() throws IOException {
        DurableFile.delete(DataFile.FORCE_NEW_CLUSTER.in(folder.root()));
    }

    /** Records whether the member, whose store has just opened, runs with the flag. */
    void recordRun(long clusterId) throws IOException {
        if (flags.isOn(FORCE_NEW_CLUSTER)) {
            DurableFile.delete(marker());
        } else if (!ranWithoutFlag(clusterId)) {
            DurableFile.replace(marker(), Long.toHexString(clusterId));
        }
    }

    private boolean ranWithoutFlag(long clusterId) throws IOException {
        return Files.exists(marker()) && Files.readString(marker(), ISO_8859_1).equals(Long.toHexString(clusterId));
    }

    private Path marker() {
        return DataFile.RAFT.in(folder.root()).resolve("force-flag-allowed");
    }
}
