package io.quorlite.internal.kv.proposal;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether queued commands wait for an entry in flight, so that they share the next log entry. Each entry costs
 * every member wake-ups, peer messages and often an fsync.
 *
 * <p>If commits are quick, commands wait until as many are queued as are in flight. That leaves about two entries in
 * flight under any load, and never delays one or two clients. With a slow disk or link, commands do not wait, because a
 * command that misses one fsync or round trip loses more time than batching saves. Guarded by the proposer's lock.
 */
final class BatchingPolicy {
    /**
     * The number of queued commands at which they stop waiting and are sent as a log entry, however many commands are
     * in flight.
     */
    static final int WAITING_COMMANDS_MAX = 128;

    /**
     * The total size of queued commands, in bytes, at which they stop waiting and are sent as a log entry, however many
     * commands are in flight.
     */
    static final int WAITING_BYTES_MAX = 128 << 10;

    /**
     * The longest time that commands wait, counted from when the last log entry was sent. If that entry is still in
     * flight by then, it was lost or another member is slow. No timer runs, so the limit takes effect at the next
     * command, applied entry or tick.
     */
    static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    private boolean commitsQuickly;
    private int commandsInFlight;
    private long sentNanos;

    void setCommitsQuickly(boolean quickly) {
        commitsQuickly = quickly;
    }

    void sent(int commands, long nowNanos) {
        commandsInFlight += commands;
        sentNanos = nowNanos;
    }

    /** Records that an entry with this many commands is no longer in flight. */
    void finished(int commands) {
        commandsInFlight -= commands;
    }

    boolean shouldWait(int waitingCommands, long waitingBytes, long nowNanos) {
        return commitsQuickly
                && waitingCommands < Math.min(commandsInFlight, WAITING_COMMANDS_MAX)
                && waitingBytes < WAITING_BYTES_MAX
                && nowNanos - sentNanos < WAIT_NANOS_MAX;
    }
}
