package io.quorlite.faults.run;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.HistoryRecorder;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.workload.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The last phase of a fault-injection run, after the cluster has recovered: reads and hashes all keys on every node,
 * and waits for the watches to catch up.
 */
public final class FinalReads {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private FinalReads() {}

    /**
     * Reads and hashes all keys on each of {@code nodes}, then waits for the watches to catch up.
     *
     * @return an INVALID verdict for each failed read, and for watches that did not catch up
     */
    public static List<Verdict> take(
            Worker reader, List<Integer> nodes, Watches watching, long settleSeconds, HistoryRecorder history)
            throws InterruptedException {
        List<Verdict> missing = new ArrayList<>();
        long revision = 0;
        for (int node : nodes) {
            reader.goTo(node);
            String name = reader.nodeName();
            Worker.Result read = reader.callNow(new StoreRequest.Range(RecordedRange.ALL), TIMEOUT);
            if (read.isOk()) {
                revision = Math.max(revision, read.range().revision());
            } else {
                missing.add(Verdict.invalid(
                        "final-reads", "every node must serve a final read", List.of(name + ": " + read.failure())));
            }
        }
        for (int node : nodes) {
            reader.goTo(node);
            reader.callNow(new StoreRequest.Range(RecordedRange.ALL, 0, 0, true, false), TIMEOUT);
            reader.goTo(node);
            reader.callNow(new StoreRequest.HashKv(revision), TIMEOUT);
        }
        if (watching.settle(nodes, revision, settleSeconds)) {
            history.phase(HistoryLine.Phase.SETTLED);
        } else {
            missing.add(Verdict.invalid(
                    "settling",
                    "every open watch must deliver all events",
                    List.of("a watch had not reached revision " + revision + " after " + settleSeconds + " s")));
        }
        watching.stopRecording();
        return missing;
    }
}
