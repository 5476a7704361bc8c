package io.quorlite.agent.cli;

import io.quorlite.agent.config.Sizes;
import io.quorlite.agent.copy.Comparison;
import io.quorlite.agent.copy.Contents;
import io.quorlite.agent.copy.Copier;
import io.quorlite.agent.copy.CopyReceipt;
import io.quorlite.agent.copy.Source;
import io.quorlite.agent.copy.Target;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The steps and output that {@code import} and {@code export} share. An instance serves one run. */
final class CopySteps {
    private static final String AGAIN = "Run the same command again: it goes on, and copies only what is different.";

    /** The minimum interval between progress updates. */
    private static final long WORD_NANOS = 500_000_000;

    private final AgentCommand command;
    private final ProgressLines lines;
    private final Source source;
    private final Target target;
    private final String otherTarget;
    private final Copier copier;
    private final Path receiptFile;
    private final long startNanos = System.nanoTime();
    private long wordNanos = startNanos;
    private long targetRevision;

    /**
     * Creates the steps.
     *
     * @param route identifies source, target and prefix, so that only the same copy can follow a finished one
     * @param otherTarget the advice if the target already has keys
     */
    CopySteps(AgentCommand command, Source source, Target target, String route, String otherTarget) {
        this.command = command;
        this.lines = new ProgressLines(command);
        this.source = source;
        this.target = target;
        this.otherTarget = otherTarget;
        this.copier = new Copier(source, target);
        this.receiptFile = CopyReceipt.file(command.folder().root(), route);
    }

    /** Inspects source and target, and throws if the copy cannot succeed. */
    Contents look() throws IOException {
        if (!target.isBegun()) {
            CopyReceipt finished = CopyReceipt.read(receiptFile);
            if (finished != null && target.follow(finished)) {
                lines.say("The target is unchanged since this copy last finished, so only the differences are copied.");
            } else {
                target.requireEmpty(otherTarget);
            }
        }
        lines.underWay("look", "reading " + source.name(), 0, 0);
        Contents contents = copier.look(keys -> underWay("look", "reading the source, " + count(keys, "key"), keys, 0));
        lines.done("source", source.name() + ", revision " + contents.revision());
        if (!contents.tooLarge().isEmpty()) {
            throw new Refusal(
                    ExitCode.REFUSED_UNSAFE,
                    "TOO_LARGE",
                    "Refused: " + target.name() + " takes keys with their values up to 1.5 MiB. "
                            + count(contents.tooLarge().count(), "larger one") + ": " + contents.tooLarge()
                            + ". Nothing was changed.",
                    "Make them smaller or delete them at the source, or leave them out with --prefix.");
        }
        if (contents.keys() == 0) {
            throw new Refusal(ExitCode.USAGE, "NOTHING_THERE", "There are no such keys in " + source.name() + ".", "");
        }
        lines.done(
                "to copy",
                count(contents.keys(), "key") + ", " + Sizes.words(contents.bytes())
                        + (contents.leased() == 0 ? "" : ", expiring: " + number(contents.leased())));
        return contents;
    }

    void foretell(String kind) {
        lines.say("Nothing was changed."
                + (target.isBegun() ? " A copy that was interrupted would be gone on with." : ""));
        lines.result(kind, Map.of("type", "result", "dryRun", true, "source", source.name(), "target", target.name()));
    }

    /** Copies all keys, then compares source and target. */
    Comparison carryOut(Contents contents) {
        Thread interrupted = new Thread(() -> {
            command.err().println("\nInterrupted. " + AGAIN);
            command.err().flush();
        });
        Runtime.getRuntime().addShutdownHook(interrupted);
        try {
            return copied(contents);
        } catch (Refusal e) {
            throw e.hint().isEmpty() && e.exitCode() != ExitCode.CONFLICT
                    ? new Refusal(e.exitCode(), e.code(), "The copy is not finished: " + e.getMessage(), AGAIN)
                    : e;
        } finally {
            forget(interrupted);
        }
    }

    private static void forget(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // the JVM is already shutting down
        }
    }

    private Comparison copied(Contents contents) {
        if (target.isBegun()) {
            lines.say("A copy that was interrupted is gone on with.");
        }
        long written = copier.copy(keys -> underWay("copy", "copying", keys, contents));
        lines.done("copied", count(written, "key") + " to " + target.name());
        Comparison comparison = copier.compare(keys -> underWay("compare", "comparing", keys, contents));
        if (!comparison.wrong().isEmpty()) {
            throw new Refusal(
                    ExitCode.CORRUPTION,
                    "DIFFERENT",
                    count(comparison.wrong().count(), "key") + " not the same in " + target.name() + " as in "
                            + source.name() + ": " + comparison.wrong() + ". Does somebody else write there already?",
                    AGAIN);
        }
        if (!comparison.changed().isEmpty()) {
            throw new Refusal(
                    ExitCode.CORRUPTION,
                    "SOURCE_CHANGED",
                    count(comparison.changed().count(), "key") + " changed in " + source.name()
                            + " since it was copied: " + comparison.changed() + ".",
                    "Stop what writes there, such as the API servers. " + AGAIN);
        }
        keepReceipt();
        finish();
        lines.done(
                "compared",
                count(comparison.keys(), "key") + " equal, with values and leases"
                        + (comparison.expired() == 0
                                ? ""
                                : "; " + number(comparison.expired()) + " expired meanwhile"));
        return comparison;
    }

    private void keepReceipt() {
        CopyReceipt receipt = copier.receipt();
        try {
            if (receipt != null) {
                receipt.write(receiptFile);
            }
        } catch (IOException e) {
            lines.say("This command cannot be repeated to copy later changes, because " + receiptFile
                    + " cannot be written.");
        }
    }

    /** Reports the data that a copy leaves behind. */
    void noteOmitted(String omitted) {
        lines.done("not copied", omitted);
    }

    /**
     * Deletes the copy's marker key from the target. The outcome of this step may be unknown even though the data is
     * complete.
     */
    private void finish() {
        try {
            targetRevision = copier.finish();
        } catch (Refusal e) {
            if (e.exitCode() == ExitCode.CONFLICT) {
                throw e;
            }
            throw new Refusal(
                    e.exitCode(),
                    e.code(),
                    "All keys are copied and equal. Whether the copy's own key was deleted at the end is not known: "
                            + e.getMessage(),
                    "Run the same command again.");
        }
    }

    private void underWay(String phase, String verb, long keys, Contents contents) {
        underWay(phase, verb + " " + number(keys) + " / " + count(contents.keys(), "key"), keys, contents.keys());
    }

    private void underWay(String phase, String text, long keys, long total) {
        long now = System.nanoTime();
        if (now - wordNanos > WORD_NANOS) {
            wordNanos = now;
            lines.underWay(phase, text, keys, total);
        }
    }

    void say(String text) {
        lines.say(text);
    }

    /**
     * Warns that running clients could miss changes if the target's revision is lower than the source's.
     *
     * @return the source's revision minus the target's
     */
    long warnOfRevisions(Comparison comparison, String remedy) {
        long behind = comparison.revision() - targetRevision;
        if (behind > 0) {
            lines.say("Clients know revision " + comparison.revision() + " of the source, and the copy is at "
                    + targetRevision + ": those that are not started anew would miss changes. " + remedy);
        }
        return behind;
    }

    void report(String kind, Contents contents, Comparison comparison) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        lines.say(String.format(Locale.ROOT, "%s moved in %.1f s.", count(comparison.keys(), "key"), seconds));
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("type", "result");
        result.put("dryRun", false);
        result.put("source", source.name());
        result.put("sourceRevision", Long.toString(comparison.revision()));
        result.put("target", target.name());
        result.put("targetRevision", Long.toString(targetRevision));
        result.put("keys", Long.toString(comparison.keys()));
        result.put("bytes", Long.toString(contents.bytes()));
        result.put("expired", Long.toString(comparison.expired()));
        lines.result(kind, result);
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
