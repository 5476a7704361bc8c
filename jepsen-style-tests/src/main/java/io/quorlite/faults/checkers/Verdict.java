package io.quorlite.faults.checkers;

import java.util.List;

/**
 * The result of a checker. Immutable.
 *
 * @param summary one line that says what was checked, or why the check was inconclusive
 * @param findings a description of each violation; empty unless the kind is {@code INVALID}
 */
public record Verdict(String checker, Kind kind, String summary, List<String> findings) {
    /** The possible outcomes of a check. Only {@code VALID} is a pass. */
    public enum Kind {
        VALID,
        /** The history violates the guarantee that the checker tests. */
        INVALID,
        /** The check was inconclusive: the history is insufficient, or the search timed out. */
        UNKNOWN
    }

    public Verdict {
        findings = List.copyOf(findings);
        if ((kind == Kind.INVALID) == findings.isEmpty()) {
            throw new IllegalArgumentException("a verdict must have findings if and only if it is INVALID, but got "
                    + kind + " with " + findings.size() + " findings");
        }
    }

    public static Verdict valid(String checker, String summary) {
        return new Verdict(checker, Kind.VALID, summary, List.of());
    }

    public static Verdict invalid(String checker, String summary, List<String> findings) {
        return new Verdict(checker, Kind.INVALID, summary, findings);
    }

    public static Verdict unknown(String checker, String reason) {
        return new Verdict(checker, Kind.UNKNOWN, reason, List.of());
    }

    /** Returns whether the check passed. An inconclusive check does not pass. */
    public boolean isValid() {
        return kind == Kind.VALID;
    }

    /** Returns the verdict and its findings as multi-line text. */
    public String explanation() {
        StringBuilder text = new StringBuilder(checker + ": " + kind + ": " + summary);
        findings.forEach(finding -> text.append("\n  - ").append(finding));
        return text.toString();
    }
}
