package io.quorlite.agent.data.restore;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The difference between a key's current and wanted state.
 *
 * @param current the key in the cluster; null if it does not exist there
 * @param wanted the key in the backup; null if it is to be deleted
 */
record KeyChange(
        Bytes key, @Nullable KeyValue current, @Nullable KeyValue wanted) {}
