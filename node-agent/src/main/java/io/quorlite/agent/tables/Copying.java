package io.quorlite.agent.tables;

import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.agent.tables.KeyTables.Progress;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tracks a running copy of keys: reports progress, and aborts the copy if disk space runs low or it is cancelled. Only
 * {@code cancel} may be called from another thread.
 */
final class Copying {
    /** The number of copied bytes between disk space checks. */
    private static final long LOOK_BYTES = 8 << 20;

    private final ScratchRoom room;
    private final Progress progress;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private long keys;
    private long bytes;
    private long looked;

    Copying(ScratchRoom room, Progress progress) {
        this.room = room;
        this.progress = progress;
    }

    void add(long size) throws IOException {
        requireWanted();
        keys++;
        bytes += size;
        if (bytes - looked >= LOOK_BYTES) {
            looked = bytes;
            room.require();
            progress.copied(keys, bytes);
        }
    }

    void requireWanted() {
        if (cancelled.get()) {
            throw new Refusal(ExitCode.INTERRUPTED, "Interrupted while copying the keys.");
        }
    }

    void begin() {
        keys = 0;
        bytes = 0;
        looked = 0;
        cancelled.set(false); // an earlier cancel does not apply
    }

    void end() {
        progress.done();
    }

    void cancel() {
        cancelled.set(true);
    }
}
