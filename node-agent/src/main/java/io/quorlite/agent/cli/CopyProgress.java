package io.quorlite.agent.cli;

import io.quorlite.agent.config.Sizes;
import io.quorlite.agent.tables.KeyTables;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Shows the progress of the {@code sql} command while it copies keys into queryable tables. Prints nothing during the
 * first second.
 */
final class CopyProgress implements KeyTables.Progress {
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ProgressLines lines;
    private long began;

    CopyProgress(ProgressLines lines) {
        this.lines = lines;
    }

    @Override
    public void copied(long keys, long bytes) {
        long now = System.nanoTime();
        began = began == 0 ? now : began;
        if (now - began >= SILENT_NANOS) {
            lines.inProgress(
                    "copy", String.format(Locale.ROOT, "copying keys: %,d, %s", keys, Sizes.format(bytes)), keys, 0);
        }
    }

    @Override
    public void done() {
        began = 0;
        lines.endLine();
    }
}
