package io.quorlite.internal.system;

import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory table of {@link SystemRecord}s, the cluster's metadata. The state machine changes it, and readers see
 * the state as of the last {@link #publish}. The state machine publishes after it has committed a batch of log entries,
 * so readers never see uncommitted changes.
 *
 * <p>Only the apply thread may change and publish; any thread may call {@link #get} and {@link #list}. Publishing
 * copies the table if it has changed, which is cheap because records are few and rarely change.
 */
public final class SystemTable {
    private final TreeMap<String, SystemRecord> records = new TreeMap<>();
    private boolean changed;
    private volatile NavigableMap<String, SystemRecord> published = Collections.emptyNavigableMap();

    /** Creates a table that contains the {@code stored} records, already visible to readers. */
    public static SystemTable of(Collection<SystemRecord> stored) {
        SystemTable table = new SystemTable();
        stored.forEach(record -> table.records.put(record.name(), record));
        table.changed = true;
        table.publish();
        return table;
    }

    /**
     * Returns whether every record named in {@code conditions} has the expected version, including changes that are not
     * yet visible to readers.
     */
    public boolean holds(List<SystemTxn.Condition> conditions) {
        return conditions.stream().allMatch(condition -> versionOf(condition.name()) == condition.version());
    }

    /** Applies a change and returns the written record, or null for a deletion. */
    public @Nullable SystemRecord change(SystemTxn.Change change) {
        changed = true;
        if (change.value() == null) {
            records.remove(change.name());
            return null;
        }
        SystemRecord written = new SystemRecord(change.name(), change.value(), versionOf(change.name()) + 1);
        records.put(change.name(), written);
        return written;
    }

    /**
     * Returns a record's version, including changes that are not yet visible to readers, or 0 if the record does not
     * exist.
     */
    public long versionOf(String name) {
        SystemRecord record = records.get(name);
        return record == null ? 0 : record.version();
    }

    /** Makes all changes visible to readers. */
    public void publish() {
        if (changed) {
            changed = false;
            published = Collections.unmodifiableNavigableMap(new TreeMap<>(records));
        }
    }

    /**
     * Returns the system record with this name, or null if there is none. Changes made since the last {@link #publish}
     * are not visible.
     */
    public @Nullable SystemRecord get(String name) {
        return published.get(name);
    }

    /** Returns the records whose names start with {@code prefix} as of the last {@link #publish}, sorted by name. */
    public List<SystemRecord> list(String prefix) {
        // Names are ASCII, so every name with this prefix sorts below prefix + Character.MAX_VALUE.
        SortedMap<String, SystemRecord> range = published.subMap(prefix, prefix + Character.MAX_VALUE);
        return List.copyOf(range.values());
    }
}
