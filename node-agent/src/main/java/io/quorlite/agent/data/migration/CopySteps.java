package io.quorlite.agent.data.migration;

import io.quorlite.agent.support.progress.ExitHook;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.RevisionRoute;
import io.quorlite.node.internal.admin.routes.RevisionRoute.Raised;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The steps that the {@code import} and {@code export} commands share: inspecting, copying and comparing keys. An
 * instance serves one copy.
 */
public final class CopySteps {
    private static final Duration CALL = Duration.ofSeconds(60);

    private static final String RETRY_HINT = "Run the same command again to resume; it copies only the differences.";

    /** The minimum interval between progress updates, in nanoseconds. */
    private static final long UPDATE_NANOS = 500_000_000;

    private final ProgressListener lines;
    private final Consumer<String> onInterrupt;
    private final CopySource source;
    private final CopyTarget target;
    private final CharSequence nonEmptyTargetHint;
    private final Copier copier;
    private final Path receiptFile;
    private long lastUpdateNanos = System.nanoTime();
    private long targetRevision;

    /**
     * Prepares one import or export.
     *
     * @param route identifies the source, target and key prefix. After a finished copy, a later command may copy just
     *     the changes since then, but only if it has the same route.
     * @param nonEmptyTargetHint the hint to print if the target is not empty
     * @param onInterrupt receives a hint if the process exits during the copy
     */
    public CopySteps(
            CopySource source,
            CopyTarget target,
            Path dataDirectory,
            String route,
            CharSequence nonEmptyTargetHint,
            ProgressListener lines,
            Consumer<String> onInterrupt) {
        this.lines = lines;
        this.onInterrupt = onInterrupt;
        this.source = source;
        this.target = target;
        this.nonEmptyTargetHint = nonEmptyTargetHint;
        this.copier = new Copier(source, target);
        this.receiptFile = CopyReceipt.file(dataDirectory, route);
    }

    /** A finished copy. The components are fields of the commands' JSON result. */
    public record Copied(
            boolean dryRun,
            String source,
            long sourceRevision,
            String target,
            long targetRevision,
            long keys,
            long bytes,
            long expired) {}

    /** Copies this cluster's keys to etcd. Returns null after a dry run. */
    public @Nullable Copied export(boolean dryRun) throws IOException {
        Contents contents = inspect();
        lines.done("not copied", "history, revisions, users, roles, compact_rev_key and SQL databases");
        return dryRun ? null : result(contents, copyAndCompare(contents));
    }

    /** Copies another store's keys to the cluster of {@code node}. Returns null after a dry run. */
    public @Nullable Copied importInto(AdminClient node, boolean dryRun) throws IOException {
        Contents contents = inspect();
        requireHeap(node, contents);
        lines.done("not copied", "history, revisions, users, roles and compact_rev_key");
        if (dryRun) {
            return null;
        }
        // Raise the revision before copying, so that the keys get revisions that no client has seen. Skip that when
        // resuming: it compacts the history that a resumed copy needs.
        if (!target.hasUnfinishedCopy()) {
            var unused = raiseRevisionAbove(node, contents.revision());
        }
        KeyComparison comparison = copyAndCompare(contents);
        targetRevision = raiseRevisionAbove(node, comparison.revision());
        lines.done("revision", targetRevision + ", above the source's, so running clients relist");
        return result(contents, comparison);
    }

    private Copied result(Contents contents, KeyComparison comparison) {
        return new Copied(
                false,
                source.name(),
                comparison.revision(),
                target.name(),
                targetRevision,
                comparison.keys(),
                contents.bytes(),
                comparison.expired());
    }

    private static void requireHeap(AdminClient node, Contents contents) {
        IndexMemory index = node.nodeStatus(CALL).resources().indexMemory();
        if (index != null && contents.indexBytes() >= index.limitBytes()) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "Refused: the source's keys do not fit in this node's heap of " + (index.heapBytes() >> 20)
                            + " MiB. Nothing was changed.",
                    "Restart every node with NODE_AGENT_HEAP=" + HeapLimits.heapFor(contents.indexBytes())
                            + " or more.");
        }
    }

    /**
     * Raises the cluster's revision far above the source's, and compacts the history. The margin is needed because, if
     * the source is a file, clients may have seen later revisions. Returns the new revision.
     */
    private static long raiseRevisionAbove(AdminClient node, long sourceRevision) {

        Raised wanted = new Raised(sourceRevision + BackupFiles.REVISIONS_SKIPPED);
        return node.post(RevisionRoute.PATH, wanted, Raised.class, CALL).revision();
    }

    /**
     * Scans the source's keys and returns their totals. Throws if the target is not usable, the source has no matching
     * keys, or a key is too large.
     */
    private Contents inspect() throws IOException {
        if (!target.hasUnfinishedCopy()) {
            CopyReceipt finished = CopyReceipt.read(receiptFile);
            if (finished != null && target.follow(finished)) {
                lines.say("The target is unchanged since the last run of this command finished, so only the"
                        + " differences are copied.");
            } else {
                target.requireEmpty(nonEmptyTargetHint);
            }
        }
        lines.inProgress("look", "reading " + source.name(), 0, 0);
        Contents contents = copier.scan(keys -> {
            if (isProgressDue()) {
                lines.inProgress("look", "reading the source, " + count(keys, "key"), keys, 0);
            }
        });
        lines.done("source", source.name() + ", revision " + contents.revision());
        if (!contents.tooLarge().isEmpty()) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "TOO_LARGE",
                    "Refused: " + target.name() + " limits a key with its value to 1.5 MiB. Found "
                            + count(contents.tooLarge().count(), "larger key") + ": " + contents.tooLarge()
                            + ". Nothing was changed.",
                    "Shrink or delete these keys in the source, or exclude them with --prefix.");
        }
        if (contents.keys() == 0) {
            throw new AgentException(
                    ErrorKind.USAGE, "NOTHING_THERE", "No matching keys found in " + source.name() + ".", "");
        }
        lines.done(
                "to copy",
                count(contents.keys(), "key") + ", " + Sizes.format(contents.bytes())
                        + (contents.leased() == 0 ? "" : ", " + number(contents.leased()) + " with a lease"));
        return contents;
    }

    /** Copies all keys from the source to the target, then compares the two. Throws if they differ. */
    private KeyComparison copyAndCompare(Contents contents) {
        ExitHook interrupted = new ExitHook(() -> onInterrupt.accept(RETRY_HINT));
        try (interrupted) {
            return copyAndVerify(contents);
        } catch (AgentException e) {
            throw e.hint().isEmpty() && e.kind() != ErrorKind.CONFLICT
                    ? new AgentException(e.kind(), e.code(), "The copy is incomplete: " + e.getMessage(), RETRY_HINT)
                    : e;
        }
    }

    private KeyComparison copyAndVerify(Contents contents) {
        if (target.hasUnfinishedCopy()) {
            lines.say("Resuming an interrupted copy.");
        }
        long written = copier.copy(keys -> showProgress("copy", "copying", keys, contents));
        lines.done("copied", count(written, "key") + " to " + target.name());
        KeyComparison comparison = copier.compare(keys -> showProgress("compare", "comparing", keys, contents));
        if (!comparison.wrong().isEmpty()) {
            throw new AgentException(
                    ErrorKind.CORRUPTION,
                    "DIFFERENT",
                    "Found " + count(comparison.wrong().count(), "mismatched key") + " between " + target.name()
                            + " and " + source.name() + ": " + comparison.wrong()
                            + ". Is another client already writing to the target?",
                    RETRY_HINT);
        }
        if (!comparison.changed().isEmpty()) {
            throw new AgentException(
                    ErrorKind.CORRUPTION,
                    "SOURCE_CHANGED",
                    count(comparison.changed().count(), "key") + " changed in " + source.name()
                            + " after being copied: " + comparison.changed() + ".",
                    "Stop the clients that write to the source, such as the API servers. " + RETRY_HINT);
        }
        keepReceipt();
        finish();
        lines.done(
                "compared",
                count(comparison.keys(), "key") + " identical, including values and leases"
                        + (comparison.expired() == 0
                                ? ""
                                : "; " + number(comparison.expired()) + " expired during the copy"));
        return comparison;
    }

    private void keepReceipt() {
        CopyReceipt receipt = copier.receipt();
        try {
            if (receipt != null) {
                receipt.write(receiptFile);
            }
        } catch (IOException e) {
            lines.say("This command cannot be repeated to copy later changes, because the record of this copy in "
                    + receiptFile
                    + " cannot be written.");
        }
    }

    /**
     * Deletes the key that marks the target as holding an unfinished copy. If the deletion fails, the error explains
     * that the copied data is nevertheless complete.
     */
    private void finish() {
        try {
            targetRevision = copier.finish();
        } catch (AgentException e) {
            if (e.kind() == ErrorKind.CONFLICT) {
                throw e;
            }
            throw new AgentException(
                    e.kind(),
                    e.code(),
                    "All keys were copied and verified, but the marker key of the unfinished copy may not"
                            + " have been deleted from the target: " + e.getMessage(),
                    "Run the same command again.");
        }
    }

    private void showProgress(String phase, String verb, long keys, Contents contents) {
        if (isProgressDue()) {
            lines.inProgress(
                    phase, verb + " " + number(keys) + " / " + count(contents.keys(), "key"), keys, contents.keys());
        }
    }

    private boolean isProgressDue() {
        long now = System.nanoTime();
        boolean due = now - lastUpdateNanos > UPDATE_NANOS;
        lastUpdateNanos = due ? now : lastUpdateNanos;
        return due;
    }

    /** Returns a number with its noun, such as "1,000 keys". */
    public static String count(long number, String noun) {
        return number(number) + " " + noun + (number == 1 ? "" : "s");
    }

    private static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
