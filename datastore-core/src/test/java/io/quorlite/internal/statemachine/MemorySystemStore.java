package io.quorlite.internal.statemachine;

import io.quorlite.system.SystemRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** An in-memory store of system records for tests. Not thread-safe. */
public final class MemorySystemStore implements SystemStore {
    private final TreeMap<String, SystemRecord> rows = new TreeMap<>();

    @Override
    public void saveRecord(SystemRecord record) {
        rows.put(record.name(), record);
    }

    @Override
    public void deleteRecord(String name) {
        rows.remove(name);
    }

    /** Returns all records, sorted by name. */
    public List<SystemRecord> rows() {
        return new ArrayList<>(rows.values());
    }
}
