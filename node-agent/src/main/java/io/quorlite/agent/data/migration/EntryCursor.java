package io.quorlite.agent.data.migration;

import org.jspecify.annotations.Nullable;

/** A cursor over a store's keys at one revision, in key order, with one page in memory at a time. Not thread-safe. */
interface EntryCursor extends AutoCloseable {
    long revision();

    /** Returns the next entry, or null at the end. */
    @Nullable Entry next();

    @Override
    void close();
}
