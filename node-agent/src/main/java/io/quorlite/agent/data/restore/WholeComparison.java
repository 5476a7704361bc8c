package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.agent.data.keys.ScratchSpace;
import java.io.IOException;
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
    public static ChangeSummary of(KeyVersions backup, @Nullable KeyVersions current, ScratchSpace scratch, Runnable step)
            throws IOException, SQLException {
        try (KeyDiff diff = KeyDiff.open(scratch, false)) {
            backup.latest(kv -> {
                step.run();
                diff.addWanted(kv);
            });
            if (current != null) {
                current.latest(kv -> {
                    step.run();
                    diff.addCurrent(kv);
                });
            }
            return diff.compare(true, List.of());
        }
    }
}
