package io.quorlite.datastore.internal;

/**
 * The metrics of a member's watches. The first three are gauges; the others are counters since the {@code WatchHub} was
 * created.
 *
 * @param slowWatchers the watches that are catching up or waiting for their client
 * @param eventsSent the events passed to streams, counted once per receiving watch
 * @param fellBehind how often an up-to-date watch had to catch up because its client was slow
 * @param catchUpRounds the batches of past events read from the history
 */
public record WatchStats(
        long streams, long watchers, long slowWatchers, long eventsSent, long fellBehind, long catchUpRounds) {}
