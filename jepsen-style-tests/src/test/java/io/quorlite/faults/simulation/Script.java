package io.quorlite.faults.simulation;

import io.quorlite.faults.history.CallOutcome;
import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.RecordedRequest;
import io.quorlite.faults.history.Response;
import java.util.ArrayList;
import java.util.List;

/** A builder of handwritten histories. Each step adds a line, one millisecond after the previous line. */
public final class Script {
    private final List<HistoryLine> lines = new ArrayList<>();
    private int processes;

    /** Adds an invocation, and returns the process number for its completion. */
    public int begin(RecordedRequest request) {
        return begin("n1", request);
    }

    public int begin(String node, RecordedRequest request) {
        lines.add(new HistoryLine.Invoked(now(), processes, node, request));
        return processes++;
    }

    public Script ok(int process, Response response) {
        lines.add(new HistoryLine.Completed(now(), process, CallOutcome.OK, response, null));
        return this;
    }

    public Script unknown(int process) {
        lines.add(new HistoryLine.Completed(
                now(), process, CallOutcome.INFO, null, new Failure(Failure.Kind.NO_ANSWER, "deadline")));
        return this;
    }

    public Script fail(int process) {
        return fail(process, new Failure(Failure.Kind.REFUSED, "no leader"));
    }

    public Script fail(int process, Failure failure) {
        lines.add(new HistoryLine.Completed(now(), process, CallOutcome.FAIL, null, failure));
        return this;
    }

    /** Adds a successful call that overlaps no other line. */
    public Script call(RecordedRequest request, Response response) {
        return ok(begin(request), response);
    }

    public Script callAt(String node, RecordedRequest request, Response response) {
        return ok(begin(node, request), response);
    }

    /** Adds the start of a phase. */
    public Script phase(String name) {
        lines.add(new HistoryLine.Phase(now(), name));
        return this;
    }

    public Script waitMillis(int millis) {
        for (int i = 0; i < millis; i++) {
            lines.add(new HistoryLine.Phase(now(), "wait"));
        }
        return this;
    }

    public History history() {
        return History.of(lines);
    }

    private long now() {
        return lines.size() * 1_000_000L;
    }
}
