package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.RecordedRange;
import java.util.List;

/** Finds the keys attached to a lease. */
final class LeaseKeys {
    private LeaseKeys() {}

    /** Returns the keys attached to {@code lease}, in key order. */
    static List<String> attached(KeyTree state, long lease) {
        return state.in(RecordedRange.ALL).stream()
                .filter(kv -> kv.lease() == lease)
                .map(RecordedKeyValue::key)
                .toList();
    }
}
