package io.quorlite.etcd.transcript;

import com.google.protobuf.Message;
import java.util.Comparator;

/**
 * One step of a replay, placed at the revision at which it happened in the recording.
 *
 * @param revision the store's revision after the step
 * @param makesRevision whether this step created that revision, in which case it precedes the other steps at that
 *     revision
 * @param micros the time of the response, which orders the other steps
 */
record ReplayStep(long revision, boolean makesRevision, long micros, Action action) {
    static final Comparator<ReplayStep> ORDER = Comparator.comparingLong(ReplayStep::revision)
            .thenComparing(step -> !step.makesRevision())
            .thenComparingLong(ReplayStep::micros);

    /** The action of a step. */
    sealed interface Action {}

    /** A call with one request and one response. */
    record Unary(Transcript.Call call, UnaryMethod method, Message request, Message response) implements Action {}

    /** Opens a watch stream. */
    record OpenWatch(TranscriptWatch watch) implements Action {}

    /** The expiry of a lease. {@code recordedLease} is its id in the recording. */
    record Expire(long recordedLease) implements Action {}
}
