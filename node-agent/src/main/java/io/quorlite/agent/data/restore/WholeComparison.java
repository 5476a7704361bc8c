package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.data.keys.SortedKeys;
import io.quorlite.internal.support.Sha256;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the changes that the restore of a whole backup makes to the keys. Stateless. */
public final class WholeComparison {
    private WholeComparison() {}

    /**
     * Compares all keys of a backup with the current ones.
     *
     * @param current null if there are no keys yet
     * @param step called for each version of a key that is read; may throw to cancel the comparison
     */
    public static ChangeSummary of(
            KeyVersions backup, @Nullable KeyVersions current, ScratchSpace scratch, Runnable step)
            throws IOException, SQLException {
        try (KeyDiff diff = new KeyDiff(scratch);
                SortedKeys currentKeys = diff.newKeys()) {
            addDigests(backup, diff, diff.wanted(), step);
            if (current != null) {
                addDigests(current, diff, currentKeys, step);
            }
            diff.compare(Bytes.EMPTY, currentKeys.read(Bytes.EMPTY, 0), true);
            return diff.summary(List.of());
        }
    }

    /**
     * Copies the latest keys from {@code from} to {@code to}, replacing each value with its SHA-256 hash to save
     * scratch space.
     */
    private static void addDigests(KeyVersions from, KeyDiff diff, SortedKeys to, Runnable step) throws IOException {
        MessageDigest sha256 = Sha256.newDigest();
        from.latest(kv -> {
            step.run();
            Bytes digest = Bytes.wrap(sha256.digest(kv.value().unsafeArray()));
            diff.add(
                    to,
                    new KeyValue(kv.key(), digest, kv.createRevision(), kv.modRevision(), kv.version(), kv.lease()));
        });
    }
}
