package io.quorlite.agent.sql.kvsql;

import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.sql.kvsql.KeyTables.Progress;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tracks the copying of etcd keys into local SQL tables: reports progress, and aborts the copy if disk space runs low
 * or the user cancels it. Only {@code cancel} may be called from another thread.
 */
final class CopyTracker {
    /** The number of copied bytes between disk space checks. */
    private static final long SPACE_CHECK_BYTES = 8 << 20;

    private final ScratchSpace scratchSpace;
    private final Progress progress;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private long keys;
    private long bytes;
    private long bytesAtLastCheck;

    CopyTracker(ScratchSpace scratchSpace, Progress progress) {
        this.scratchSpace = scratchSpace;
        this.progress = progress;
    }

    void add(long size) throws IOException {
        requireNotCancelled();
        keys++;
        bytes += size;
        if (bytes - bytesAtLastCheck >= SPACE_CHECK_BYTES) {
            bytesAtLastCheck = bytes;
            scratchSpace.require();
            progress.copied(keys, bytes);
        }
    }

    void requireNotCancelled() {
        if (cancelled.get()) {
            throw new AgentException(ErrorKind.INTERRUPTED, "Interrupted while copying the keys.");
        }
    }

    void begin() {
        keys = 0;
        bytes = 0;
        bytesAtLastCheck = 0;
        cancelled.set(false); // ignore a cancellation that arrived before this copy started
    }

    void end() {
        progress.done();
    }

    void cancel() {
        cancelled.set(true);
    }
}
