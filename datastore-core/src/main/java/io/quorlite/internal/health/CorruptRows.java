package io.quorlite.internal.health;

import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.support.Loggers;
import org.slf4j.Logger;

/**
 * Tracks corrupt rows in a single-node cluster, where only a backup can repair them. Reads of those rows fail; all
 * other rows are still served, because each row has its own checksum. Thread-safe.
 */
public final class CorruptRows {
    private static final Logger log = Loggers.getLogger(CorruptRows.class);

    private final String name;
    private volatile String last = "";

    CorruptRows(String name) {
        this.name = name;
    }

    /**
     * Records a corruption error and returns whether the member may keep running: true if only a row's checksum failed,
     * false if SQLite itself reports the file as corrupt, because a write could then make it worse.
     */
    public boolean isTolerable(CorruptDatabaseException corruption) {
        if (corruption.getCause() != null) {
            return false;
        }
        String found = String.valueOf(corruption.getMessage());
        if (!found.equals(last)) {
            last = found;
            log.error(
                    "{}: {}. Reads of the corrupt data fail; all other data is still served. To recover it,"
                            + " stop the node and run node-agent recover salvage, or node-agent restore FILE",
                    name,
                    found);
        }
        return true;
    }

    public boolean any() {
        return !last.isEmpty();
    }

    /** Clears the recorded corruption after the database was replaced. */
    public void replaced() {
        last = "";
    }
}
