package io.quorlite.faults.checkers;

import java.util.ArrayList;
import java.util.List;

/**
 * A collector of a checker's violations and inconclusive results. It keeps the first few messages of each kind. Not
 * thread-safe.
 */
public final class Findings {
    /**
     * The most messages of each kind that are kept. One bug often affects thousands of calls, and the first few suffice
     * to diagnose it.
     */
    private static final int KEPT_MAX = 20;

    private final String checker;
    private final List<String> violations = new ArrayList<>();
    private final List<String> undecided = new ArrayList<>();
    private long violationCount;

    public Findings(String checker) {
        this.checker = checker;
    }

    /** Records a violation. */
    public void add(String finding) {
        violationCount++;
        if (violations.size() < KEPT_MAX) {
            violations.add(finding);
        }
    }

    /** Records that something could not be checked. This affects the verdict only if there is no violation. */
    public void undecided(String reason) {
        if (undecided.size() < KEPT_MAX) {
            undecided.add(reason);
        }
    }

    public boolean isEmpty() {
        return violations.isEmpty();
    }

    /**
     * Returns the verdict.
     *
     * @param summary what was checked
     */
    public Verdict verdict(String summary) {
        if (!violations.isEmpty()) {
            List<String> findings = new ArrayList<>(violations);
            if (violationCount > violations.size()) {
                findings.add("… and " + (violationCount - violations.size()) + " more");
            }
            return Verdict.invalid(checker, summary, findings);
        }
        return undecided.isEmpty()
                ? Verdict.valid(checker, summary)
                : Verdict.unknown(checker, undecided.get(0) + (undecided.size() > 1 ? " (and more)" : ""));
    }
}
