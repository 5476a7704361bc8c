package io.quorlite.agent.cli.common;

import io.quorlite.agent.sql.kvsql.KeyTables;
import io.quorlite.node.internal.host.config.Sizes;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Shows the progress of the {@code sql} command while it copies keys into queryable tables. Prints nothing during the
 * first second.
 */
public final class CopyProgress implements KeyTables.Progress {
    private static final long DISPLAY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ProgressLines lines;
    private long startNanos;

    public CopyProgress(ProgressLines lines) {
        this.lines = lines;
    }

    @Override
    public void copied(long keys, long bytes) {
        long now = System.nanoTime();
        startNanos = startNanos == 0 ? now : startNanos;
        if (now - startNanos >= DISPLAY_DELAY_NANOS) {
            lines.inProgress(
                    "copy", String.format(Locale.ROOT, "copying keys: %,d, %s", keys, Sizes.format(bytes)), keys, 0);
        }
    }

    @Override
    public void done() {
        startNanos = 0;
        lines.endLine();
    }
}
