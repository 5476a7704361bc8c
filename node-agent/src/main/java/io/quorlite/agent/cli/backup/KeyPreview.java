package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.data.keys.KeyFiles;
import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.agent.data.keys.NodeKeys;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.data.restore.ChangeSummary;
import io.quorlite.agent.data.restore.WholeComparison;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.Inlined;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a restore would create, change and delete, per Kubernetes resource. For a whole restore the comparison
 * is only informative: if it fails, the preview says why, and the restore continues. The components are fields of the
 * JSON result.
 *
 * @param keyChanges null if the comparison was skipped or failed
 * @param keyChangesError null unless the comparison failed
 */
record KeyPreview(
        @Nullable ChangeSummary keyChanges, @Nullable String keyChangesError) implements Inlined {
    private static final KeyPreview NONE = new KeyPreview(null, null);

    /** The time after which a comparison that delays a confirmation prompt is abandoned. */
    private static final Duration PROMPT_DELAY_MAX = Duration.ofMinutes(2);

    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(60);

    private interface CurrentKeys {
        /** Opens the current keys, which the restore would replace. Returns null if there are none. */
        @Nullable KeyVersions open() throws IOException;
    }

    static KeyPreview of(ChangeSummary summary) {
        return new KeyPreview(summary, null);
    }

    /**
     * Compares a backup with a stopped node's data, if the user will see the result before the restore. Never throws.
     */
    static KeyPreview ofStopped(AgentCommand command, DataFolder folder, Path backup, boolean dryRun) {
        if (!folder.hasData()) {
            return dryRun ? compare(command, backup, () -> null, true) : NONE;
        }
        return compare(command, backup, () -> KeyFiles.ofStopped(folder), dryRun);
    }

    /**
     * Compares a backup with a running cluster's keys, if the user will see the result before the restore. Never
     * throws.
     */
    static KeyPreview ofRunning(AgentCommand command, AdminClient node, Path backup, boolean dryRun) {
        return compare(command, backup, () -> new NodeKeys(node, "", command.timeout(PAGE_TIMEOUT)), dryRun);
    }

    private static KeyPreview compare(AgentCommand command, Path backup, CurrentKeys currentKeys, boolean dryRun) {
        if (!dryRun && command.global.yes) {
            return NONE;
        }
        ProgressLines progress = new ProgressLines(command);
        Runnable counter = counter(progress);
        long startNanos = System.nanoTime();
        Runnable step = () -> {
            counter.run();
            if (!dryRun && System.nanoTime() - startNanos > PROMPT_DELAY_MAX.toNanos()) {
                throw new AgentException(
                        ErrorKind.TIMEOUT,
                        "the comparison takes more than " + PROMPT_DELAY_MAX.toMinutes()
                                + " minutes; --dry-run has no time limit");
            }
        };
        try (KeyVersions wanted = KeyFiles.ofFile(backup, "");
                KeyVersions current = currentKeys.open()) {
            return of(WholeComparison.of(wanted, current, ScratchSpace.ofSqlite(System.getenv()), step));
        } catch (IOException | SQLException | RuntimeException e) {
            return new KeyPreview(
                    null, String.valueOf(ErrorTranslator.toAgentException(e).getMessage()));
        } finally {
            progress.endLine();
        }
    }

    /** Returns a callback for each key that a comparison reads, which shows the progress of a large comparison. */
    static Runnable counter(ProgressLines progress) {
        long[] keys = {0};
        return () -> {
            if (++keys[0] % 50_000 == 0) {
                progress.inProgress(
                        "compare", String.format(Locale.ROOT, "comparing keys: %,d read", keys[0]), keys[0], 0);
            }
        };
    }

    void print(ProgressLines progress) {
        ChangeSummary summary = keyChanges;
        if (summary == null) {
            if (keyChangesError != null) {
                progress.say("Cannot list the changes to the keys: " + keyChangesError);
            }
            return;
        }
        if (summary.total() == 0) {
            progress.say("No key differs from the backup.");
            return;
        }
        TextTable table = new TextTable("RESOURCE OR PREFIX", "CREATE", "CHANGE", "DELETE");
        for (ChangeSummary.Group group : summary.groups()) {
            table.row(summary.label(group), number(group.created()), number(group.changed()), number(group.deleted()));
        }
        if (summary.groups().size() > 1) {
            table.row("total", number(summary.created()), number(summary.changed()), number(summary.deleted()));
        }
        progress.say(table.toString().stripTrailing());
        if (summary.deleted() > 0) {
            progress.say("The restore DELETES " + keys(summary.deleted()) + ":");
            list(progress, summary.deletedKeys(), summary.deleted());
        }
    }

    /** Prints {@code keys}, followed by the number of omitted keys if the total {@code count} is larger. */
    static void list(ProgressLines progress, List<String> keys, long count) {
        keys.forEach(key -> progress.say("  " + key));
        if (count > keys.size()) {
            progress.say("  and " + (count - keys.size()) + " more");
        }
    }

    static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }

    private static String number(long count) {
        return Long.toString(count);
    }
}
