package io.quorlite.jdbc.internal;

import io.quorlite.common.internal.ThreadTag;
import java.util.Map;
import java.util.WeakHashMap;

/** The connections on which the current thread has a read-write transaction open. */
final class ThreadTransactions {
    private static final int CONNECTIONS_MAX = 16;

    /**
     * Weak, and of the JDK's types, so that a pooled thread retains neither connections nor the driver's class loader.
     */
    private static final ThreadLocal<Map<TransactionState, Boolean>> OPEN = ThreadLocal.withInitial(WeakHashMap::new);

    private static final ThreadLocal<String> TAG = ThreadLocal.withInitial(ThreadTag::random);

    private ThreadTransactions() {}

    /**
     * Prepares a call that may wait for the write lock. If the thread has other open transactions, tags them, and
     * returns the {@link ThreadTag} for the call. Otherwise returns an empty string.
     */
    static String beforeWrite(TransactionState caller) {
        Map<TransactionState, Boolean> open = OPEN.get();
        open.keySet().removeIf(other -> other == caller || !other.tagIfOpen(TAG::get));
        String tag = open.isEmpty() ? "" : TAG.get();
        if (open.size() < CONNECTIONS_MAX) {
            open.put(caller, true);
        }
        return tag;
    }
}
