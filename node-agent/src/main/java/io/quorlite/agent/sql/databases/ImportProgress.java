package io.quorlite.agent.sql.databases;

import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reports the steps of a {@link Transfer} to a listener. */
public record ImportProgress(ProgressListener lines) implements Transfer.Progress {
    @Override
    public void uploaded(long bytes, long totalBytes) {
        lines.inProgress(
                "copy",
                bytes < totalBytes
                        ? "uploading " + Sizes.format(bytes) + " / " + Sizes.format(totalBytes)
                        : "the leader is checking and replicating " + Sizes.format(totalBytes),
                bytes,
                totalBytes);
    }

    @Override
    public void compared(String table, long rows) {
        lines.inProgress("compare", String.format(Locale.ROOT, "comparing %s: %,d rows", table, rows), rows, 0);
    }

    @Override
    public void staleIndex(String name, @Nullable String problem, boolean suspect) {
        String corruption = suspect
                ? " No function or collation explains the difference, so the table may have corrupt or missing rows."
                        + " Compare the table with an older backup."
                : "";
        if (problem == null) {
            lines.done("index rebuilt", name + " differed from its table." + corruption);
        } else {
            lines.done(
                    "index stale",
                    name + " differs from its table as it did in the backup, and cannot be rebuilt: " + problem
                            + ". Queries that use the index may miss rows; drop the index, or recreate its table."
                            + corruption);
        }
    }
}
