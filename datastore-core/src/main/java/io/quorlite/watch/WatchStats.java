package io.quorlite.watch;

/**
 * The metrics of a {@link WatchHub}. The first three are gauges; the others are counters since the hub was created.
 *
 * @param slowWatchers the watches that are catching up or waiting for their client
 * @param eventsSent the events passed to sinks, counted once per receiving watch
 * @param fellBehind how often a live watch had to catch up because its client was slow
 * @param catchUpRounds the batches read from the history
 */
public record WatchStats(
        long streams, long watchers, long slowWatchers, long eventsSent, long fellBehind, long catchUpRounds) {}
