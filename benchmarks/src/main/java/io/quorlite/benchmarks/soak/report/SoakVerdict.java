package io.quorlite.benchmarks.soak.report;

import io.quorlite.benchmarks.soak.judge.LeakFinding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The overall result of a soak run.
 *
 * @param wrong a description of the wrong response that ended the run; null if all were correct
 */
public record SoakVerdict(@Nullable String wrong, List<LeakFinding> findings) {
    public boolean passed() {
        return wrong == null && isEvaluated() && findings.stream().noneMatch(LeakFinding::rises);
    }

    /** Returns whether the run was long enough to check at least one measured quantity, such as memory, for leaks. */
    boolean isEvaluated() {
        return findings.stream().anyMatch(finding -> finding.rise().isPresent());
    }

    String summary() {
        if (wrong != null) {
            return "FAILED, wrong response or error: " + wrong;
        }
        if (!isEvaluated()) {
            return "FAILED: the run was too short to evaluate";
        }
        List<String> rising = findings.stream()
                .filter(LeakFinding::rises)
                .map(finding -> finding.quantity().title() + " of " + finding.node())
                .toList();
        return rising.isEmpty()
                ? "PASSED: no resource keeps growing, and every response was correct"
                : "FAILED, these keep growing: " + String.join(", ", rising);
    }
}
