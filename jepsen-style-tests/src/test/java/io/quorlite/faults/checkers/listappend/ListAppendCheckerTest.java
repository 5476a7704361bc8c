package io.quorlite.faults.checkers.listappend;

import static io.quorlite.faults.history.ListStep.append;
import static io.quorlite.faults.history.ListStep.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.CallOutcome;
import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.ListStep;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest.ListTxn;
import io.quorlite.faults.simulation.SimulatedLists;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests a minimal example of each anomaly, valid histories, and valid histories with injected errors. */
class ListAppendCheckerTest {
    private final List<HistoryLine> begins = new ArrayList<>();
    private final List<HistoryLine> ends = new ArrayList<>();

    @Test
    @Full
    void acceptsValidHistories() {
        for (int seed = 0; seed < Effort.of(60); seed++) {
            assertThat(check(SimulatedLists.lines(seed, 300, 0.05)).explanation())
                    .contains("VALID: 301");
            assertThat(check(SimulatedLists.lines(seed, 300, 0.5)).isValid()).isTrue();
        }
        assertThat(check(SimulatedLists.lines(1, 10_000, 0.1)).isValid()).isTrue();
    }

    @Test
    void detectsG0WriteCycle() {
        txn(append("x", 1), append("y", 1));
        txn(append("x", 2), append("y", 2));
        txn(read("x", list(1, 2)), read("y", list(2, 1)));

        assertAnomaly("G0:");
    }

    @Test
    void detectsG1aAbortedRead() {
        end(CallOutcome.FAIL, append("x", 1));
        txn(read("x", list(1)));

        assertAnomaly("G1a");
    }

    @Test
    void detectsG1bIntermediateRead() {
        txn(append("x", 1), append("x", 2));
        txn(read("x", list(1)));

        assertAnomaly("G1b");
    }

    @Test
    void detectsG1cCircularInformationFlow() {
        txn(append("x", 1), read("y", list(1)));
        txn(append("y", 1), read("x", list(1)));

        assertAnomaly("G1c:");
    }

    @Test
    void detectsGSingleReadSkew() {
        txn(append("x", 1), append("y", 1));
        txn(read("x", list(1)), read("y", list()));
        txn(read("y", list(1)));

        assertAnomaly("G-single:");
    }

    @Test
    void detectsLostUpdate() {
        txn(append("x", 1));
        txn(read("x", list(1)), append("x", 2));
        txn(read("x", list(1)), append("x", 3));
        txn(read("x", list(1, 2, 3)));

        assertAnomaly("G-single:");
    }

    @Test
    void detectsG2WriteSkew() {
        txn(read("x", list()), append("y", 1));
        txn(read("y", list()), append("x", 1));
        txn(read("x", list(1)), read("y", list(1)));

        assertAnomaly("G2:");
    }

    @Test
    void detectsStaleRead() {
        sequential(append("x", 1));
        sequential(read("x", list()));
        txn(read("x", list(1)));

        assertAnomaly("G-single-realtime:");
    }

    @Test
    void detectsLostAppend() {
        sequential(append("x", 1));
        sequential(append("x", 2));
        sequential(read("x", list(1)));

        assertAnomaly("G-single-realtime:");
    }

    @Test
    void detectsWritesThatViolateRealTimeOrder() {
        sequential(append("x", 1));
        sequential(append("x", 2));
        txn(read("x", list(2, 1)));

        assertAnomaly("G0-realtime:");
    }

    @Test
    void detectsIncompatibleVersionOrders() {
        txn(append("x", 1));
        txn(append("x", 2));
        txn(read("x", list(1, 2)));
        txn(read("x", list(2)));

        assertAnomaly("incompatible order");
    }

    @Test
    void detectsUnwrittenAndDuplicateElements() {
        txn(append("x", 1));
        txn(read("x", list(1, 9)));
        assertAnomaly("garbage");

        begins.clear();
        ends.clear();
        txn(append("x", 1));
        txn(read("x", list(1, 1)));
        assertAnomaly("duplicate");
    }

    @Test
    void detectsTransactionThatMissesItsOwnAppend() {
        txn(append("x", 1), read("x", list()));

        assertAnomaly("internal");
    }

    @Test
    void cannotDecideWithoutReads() {
        txn(append("x", 1));

        assertThat(check(lines()).kind()).isEqualTo(Verdict.Kind.UNKNOWN);
    }

    @Test
    void explainsEachEdgeOfCycle() {
        sequential(append("x", 1));
        sequential(read("x", list()));
        txn(read("x", list(1)));

        assertThat(check(lines()).explanation())
                .contains("T1 (process 1, line 3, OK) [read(x) -> []]")
                .contains("before T0 [rw] x: was read as [], before 1")
                .contains("before T1 [time] which began after the former had completed");
    }

    @Test
    void detectsLostAppendInjectedIntoValidHistories() {
        for (int seed = 0; seed < Effort.of(30); seed++) {
            List<HistoryLine> lines = SimulatedLists.lines(seed, 200, 0.2);
            long lost = acknowledgedElement(lines);
            assertThat(check(changed(lines, lost)).kind()).as("seed %s", seed).isEqualTo(Verdict.Kind.INVALID);
        }
    }

    @Test
    void detectsStaleReadInjectedIntoValidHistories() {
        for (int seed = 0; seed < Effort.of(30); seed++) {
            List<HistoryLine> lines = new ArrayList<>(SimulatedLists.lines(seed, 200, 0.2));
            HistoryLine.Completed last = (HistoryLine.Completed) lines.get(lines.size() - 1);
            List<ListStep> steps = steps(last).stream()
                    .map(step ->
                            read(step.key(), list(step).subList(0, list(step).size() / 2)))
                    .toList();
            lines.set(lines.size() - 1, withSteps(last, steps));
            assertThat(check(lines).kind()).as("seed %s", seed).isEqualTo(Verdict.Kind.INVALID);
        }
    }

    private static long acknowledgedElement(List<HistoryLine> lines) {
        return lines.stream()
                .filter(HistoryLine.Completed.class::isInstance)
                .map(HistoryLine.Completed.class::cast)
                .filter(line -> line.outcome() == CallOutcome.OK)
                .flatMap(line -> steps(line).stream())
                .filter(ListStep::isAppend)
                .skip(20)
                .map(step -> Objects.requireNonNull(step.element()))
                .findFirst()
                .orElseThrow();
    }

    /** Removes an element from every read. */
    private static List<HistoryLine> changed(List<HistoryLine> lines, long lost) {
        return lines.stream()
                .map(line -> line instanceof HistoryLine.Completed end && end.outcome() == CallOutcome.OK
                        ? withSteps(
                                end,
                                steps(end).stream()
                                        .map(step -> without(step, lost))
                                        .toList())
                        : line)
                .toList();
    }

    private static ListStep without(ListStep step, long lost) {
        return step.isAppend()
                ? step
                : read(
                        step.key(),
                        list(step).stream().filter(element -> element != lost).toList());
    }

    private static HistoryLine withSteps(HistoryLine.Completed line, List<ListStep> steps) {
        return new HistoryLine.Completed(
                line.nanos(), line.process(), CallOutcome.OK, new Response.ListTxnResult(steps), null);
    }

    private static List<ListStep> steps(HistoryLine.Completed line) {
        return ((Response.ListTxnResult) Objects.requireNonNull(line.response())).steps();
    }

    private static List<Long> list(ListStep step) {
        return Objects.requireNonNull(step.read());
    }

    private static List<Long> list(long... elements) {
        return Arrays.stream(elements).boxed().toList();
    }

    /** Adds a transaction that is concurrent with all others. */
    private void txn(ListStep... steps) {
        end(CallOutcome.OK, steps);
    }

    /** Adds a transaction that completes before the next one begins. */
    private void sequential(ListStep... steps) {
        int at = begins.size();
        end(CallOutcome.OK, steps);
        begins.add(at + 1, ends.remove(ends.size() - 1));
    }

    private void end(CallOutcome outcome, ListStep... steps) {
        int process = (int)
                begins.stream().filter(HistoryLine.Invoked.class::isInstance).count();
        List<ListStep> asked = Arrays.stream(steps)
                .map(step -> step.isAppend() ? step : read(step.key()))
                .toList();
        begins.add(new HistoryLine.Invoked(0, process, "n1", new ListTxn(asked)));
        ends.add(new HistoryLine.Completed(
                0,
                process,
                outcome,
                outcome == CallOutcome.OK ? new Response.ListTxnResult(List.of(steps)) : null,
                outcome == CallOutcome.OK ? null : new Failure(Failure.Kind.REFUSED, "")));
    }

    private List<HistoryLine> lines() {
        List<HistoryLine> lines = new ArrayList<>(begins);
        lines.addAll(ends);
        return lines;
    }

    private void assertAnomaly(String name) {
        assertThat(check(lines()).findings()).anyMatch(finding -> finding.startsWith(name));
    }

    private static Verdict check(List<HistoryLine> lines) {
        return new ListAppendChecker().check(History.of(lines));
    }
}
