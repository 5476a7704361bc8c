package io.quorlite.internal.statemachine;

import io.quorlite.system.SystemRecord;

/**
 * The storage interface for system records, which are written in the same database transaction as the key-value
 * history. Writer thread only.
 */
public interface SystemStore {
    /** Inserts a system record, or replaces the record of the same name. */
    void saveRecord(SystemRecord record);

    /** Deletes the system record with this name. */
    void deleteRecord(String name);
}
