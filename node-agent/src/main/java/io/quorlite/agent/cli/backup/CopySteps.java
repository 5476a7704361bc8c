package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ExitHook;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.migration.Contents;
import io.quorlite.agent.data.migration.Copier;
import io.quorlite.agent.data.migration.CopyReceipt;
import io.quorlite.agent.data.migration.CopySource;
import io.quorlite.agent.data.migration.CopyTarget;
import io.quorlite.agent.data.migration.KeyComparison;
import io.quorlite.agent.host.config.Sizes;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The steps that the {@code import} and {@code export} commands share: inspecting, copying and comparing keys, and
 * printing the results. An instance serves one command invocation.
 */
final class CopySteps {
    private static final String RETRY_HINT = "Run the same command again to resume; it copies only the differences.";

    /** The minimum interval between progress updates, in nanoseconds. */
    private static final long UPDATE_NANOS = 500_000_000;

    private final AgentCommand command;
    private final ProgressLines lines;
    private final CopySource source;
    private final CopyTarget target;
    private final String nonEmptyTargetHint;
    private final Copier copier;
    private final Path receiptFile;
    private final long startNanos = System.nanoTime();
    private long lastUpdateNanos = startNanos;
    private long targetRevision;

    record Planned(boolean dryRun, String source, String target) {}

    record Copied(
            boolean dryRun,
            String source,
            long sourceRevision,
            String target,
            long targetRevision,
            long keys,
            long bytes,
            long expired) {}

    /**
     * Prepares one import or export.
     *
     * @param route identifies the source, target and key prefix. After a finished copy, a later command may copy just
     *     the changes since then, but only if it has the same route.
     * @param nonEmptyTargetHint the hint to print if the target is not empty
     */
    CopySteps(AgentCommand command, CopySource source, CopyTarget target, String route, String nonEmptyTargetHint) {
        this.command = command;
        this.lines = new ProgressLines(command);
        this.source = source;
        this.target = target;
        this.nonEmptyTargetHint = nonEmptyTargetHint;
        this.copier = new Copier(source, target);
        this.receiptFile = CopyReceipt.file(command.folder().root(), route);
    }

    /**
     * Scans the source's keys and returns their totals. Throws if the target is not usable, the source has no matching
     * keys, or a key is too large.
     */
    Contents inspect() throws IOException {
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
        Contents contents =
                copier.scan(keys -> showProgress("look", "reading the source, " + count(keys, "key"), keys, 0));
        lines.done("source", source.name() + ", revision " + contents.revision());
        if (!contents.tooLarge().isEmpty()) {
            throw new AgentException(
                    ExitCode.REFUSED_UNSAFE,
                    "TOO_LARGE",
                    "Refused: " + target.name() + " limits a key with its value to 1.5 MiB. Found "
                            + count(contents.tooLarge().count(), "larger key") + ": " + contents.tooLarge()
                            + ". Nothing was changed.",
                    "Shrink or delete these keys in the source, or exclude them with --prefix.");
        }
        if (contents.keys() == 0) {
            throw new AgentException(
                    ExitCode.USAGE, "NOTHING_THERE", "No matching keys found in " + source.name() + ".", "");
        }
        lines.done(
                "to copy",
                count(contents.keys(), "key") + ", " + Sizes.format(contents.bytes())
                        + (contents.leased() == 0 ? "" : ", " + number(contents.leased()) + " with a lease"));
        return contents;
    }

    void printDryRun(String kind) {
        lines.say(
                "Nothing was changed." + (target.hasUnfinishedCopy() ? " An interrupted copy would be resumed." : ""));
        lines.lastStep(kind, new Planned(true, source.name(), target.name()));
    }

    /** Copies all keys from the source to the target, then compares the two. Throws if they differ. */
    KeyComparison copyAndCompare(Contents contents) {
        ExitHook interrupted = new ExitHook(() -> {
            command.err().println("\nInterrupted. " + RETRY_HINT);
            command.err().flush();
        });
        try (interrupted) {
            return copyAndVerify(contents);
        } catch (AgentException e) {
            throw e.hint().isEmpty() && e.exitCode() != ExitCode.CONFLICT
                    ? new AgentException(
                            e.exitCode(), e.code(), "The copy is incomplete: " + e.getMessage(), RETRY_HINT)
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
                    ExitCode.CORRUPTION,
                    "DIFFERENT",
                    "Found " + count(comparison.wrong().count(), "mismatched key") + " between " + target.name()
                            + " and " + source.name() + ": " + comparison.wrong()
                            + ". Is another client already writing to the target?",
                    RETRY_HINT);
        }
        if (!comparison.changed().isEmpty()) {
            throw new AgentException(
                    ExitCode.CORRUPTION,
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

    /** Reports that the target's revision was raised after the copy, and its history compacted. */
    void revisionRaised(long revision) {
        targetRevision = revision;
        lines.done("revision", revision + ", above the source's, so running clients relist");
    }

    /** Prints which kinds of data the import or export does not copy, such as history and users. */
    void noteOmitted(String omitted) {
        lines.done("not copied", omitted);
    }

    /**
     * Deletes the key that marks the target as holding an unfinished copy. If the deletion fails, the error explains
     * that the copied data is nevertheless complete.
     */
    private void finish() {
        try {
            targetRevision = copier.finish();
        } catch (AgentException e) {
            if (e.exitCode() == ExitCode.CONFLICT) {
                throw e;
            }
            throw new AgentException(
                    e.exitCode(),
                    e.code(),
                    "All keys were copied and verified, but the marker key of the unfinished copy may not"
                            + " have been deleted from the target: " + e.getMessage(),
                    "Run the same command again.");
        }
    }

    private void showProgress(String phase, String verb, long keys, Contents contents) {
        showProgress(phase, verb + " " + number(keys) + " / " + count(contents.keys(), "key"), keys, contents.keys());
    }

    private void showProgress(String phase, String text, long keys, long total) {
        long now = System.nanoTime();
        if (now - lastUpdateNanos > UPDATE_NANOS) {
            lastUpdateNanos = now;
            lines.inProgress(phase, text, keys, total);
        }
    }

    void say(String text) {
        lines.say(text);
    }

    /**
     * Prints a warning if the target's revision is lower than the source's, because running clients that switch to the
     * target would miss watch events.
     *
     * @return the source's revision minus the target's
     */
    long warnOfRevisions(KeyComparison comparison, String remedy) {
        long behind = comparison.revision() - targetRevision;
        if (behind > 0) {
            lines.say("The source is at revision " + comparison.revision() + ", but the target is only at revision "
                    + targetRevision + ". Restart all clients, otherwise their watches will miss changes. " + remedy);
        }
        return behind;
    }

    void report(String kind, Contents contents, KeyComparison comparison) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        lines.say(String.format(Locale.ROOT, "Copied %s in %.1f s.", count(comparison.keys(), "key"), seconds));
        lines.lastStep(
                kind,
                new Copied(
                        false,
                        source.name(),
                        comparison.revision(),
                        target.name(),
                        targetRevision,
                        comparison.keys(),
                        contents.bytes(),
                        comparison.expired()));
        if (command.global.output == OutputForm.QUIET) {
            command.out().println(comparison.keys());
        }
    }

    private static String count(long number, String noun) {
        return number(number) + " " + noun + (number == 1 ? "" : "s");
    }

    private static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
