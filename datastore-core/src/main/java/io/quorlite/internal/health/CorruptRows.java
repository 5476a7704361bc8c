package io.quorlite.internal.health;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.CorruptRowException;
import io.quorlite.internal.support.Excerpt;
import io.quorlite.internal.support.Loggers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.slf4j.Logger;

/**
 * Tracks corrupt rows in a single-node cluster, which no other member can repair. Reads of those rows fail; all other
 * rows are still served, because each row has its own checksum. Thread-safe.
 */
public final class CorruptRows {
    private static final Logger log = Loggers.getLogger(CorruptRows.class);

    private static final int NAMED_MAX = 5;

    private final String name;
    private volatile String last = "";
    private final Set<String> named = new CopyOnWriteArraySet<>();

    CorruptRows(String name) {
        this.name = name;
    }

    /**
     * Records a corruption error and returns whether the member may keep running: true if only a row's checksum failed,
     * false if SQLite itself reports the file as corrupt, because a write could then make it worse.
     */
    public synchronized boolean isTolerable(CorruptDatabaseException corruption) {
        if (corruption.getCause() != null) {
            return false;
        }
        String found = describe(corruption);
        if (named.size() < NAMED_MAX) {
            named.add(found);
        }
        if (!found.equals(last)) {
            last = found;
            log.error(
                    "{}: {}. Reads of the corrupt data fail; all other data is still served. A salvage keeps the newest"
                            + " writes, which a restore would lose. For the steps, see " + Step.of("status"),
                    name,
                    found);
        }
        return true;
    }

    private static String describe(CorruptDatabaseException corruption) {
        if (corruption instanceof CorruptRowException row) {
            byte[] key = row.key();
            if (key != null) {
                return describe(key, Revision.mainOf(row.rowId()));
            }
        }
        return String.valueOf(corruption.getMessage());
    }

    /** Names a key for an operator. The key is one word after "corrupt key", so that a support bundle can redact it. */
    public static String describe(byte[] key, long revision) {
        String word =
                Excerpt.of(key).replace(" ", "\\x20").replace("\"", "\\x22").replace("'", "\\x27");
        return "corrupt key " + word + " at revision " + revision;
    }

    /** Describes the first few corrupt rows that were found. */
    public List<String> named() {
        return List.copyOf(named);
    }

    public boolean any() {
        return !last.isEmpty();
    }

    /** Clears the recorded corruption after the database was replaced. */
    public synchronized void replaced() {
        named.clear();
        last = "";
    }
}
