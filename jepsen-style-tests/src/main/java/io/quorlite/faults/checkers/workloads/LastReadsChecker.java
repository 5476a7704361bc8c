package io.quorlite.faults.checkers.workloads;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.WorkloadRequest;

/** A check that every member served a final read of the workload's data, so that a loss on any member is detectable. */
public final class LastReadsChecker implements Checker {
    private final int nodes;

    /**
     * Creates a checker.
     *
     * @param nodes the number of members at the end of the run
     */
    public LastReadsChecker(int nodes) {
        this.nodes = nodes;
    }

    @Override
    public String name() {
        return "last-reads";
    }

    @Override
    public Verdict check(History history) {
        Findings findings = new Findings(name());
        long end = history.lines(HistoryLine.Phase.class)
                .filter(phase -> phase.name().equals(HistoryLine.Phase.FINAL_READS))
                .mapToLong(HistoryLine::nanos)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        long answered = history.operations().stream()
                .filter(operation -> operation.isOk()
                        && operation.request() instanceof WorkloadRequest
                        && !(operation.request() instanceof WorkloadRequest.OnOrders)
                        && operation.callNanos() >= end)
                .map(operation -> operation.node())
                .distinct()
                .count();
        if (answered < nodes) {
            findings.undecided("only " + answered + " of " + nodes + " members served the workload's final reads");
        }
        return findings.verdict(answered + " members");
    }
}
