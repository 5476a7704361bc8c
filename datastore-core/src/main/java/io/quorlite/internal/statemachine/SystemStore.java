package io.quorlite.internal.statemachine;

import io.quorlite.system.SystemRecord;

/**
 * The storage interface for system records, which are written in the same database transaction as the history. Writer
 * thread only.
 */
public interface SystemStore {
    /** Inserts a record, or replaces the record of the same name. */
    void saveRecord(SystemRecord record);

    /** Deletes the record of this name. */
    void deleteRecord(String name);
}
