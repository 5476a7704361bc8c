package io.quorlite.faults.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One recorded event of a run, such as a call's invocation or completion, a watch message or a fault. Each is one line
 * of the history file, in chronological order. Timestamps are monotonic nanoseconds since the recorder was opened.
 * Immutable.
 */
public sealed interface HistoryLine {
    long nanos();

    /** The first line of a history, with the parameters of the run. */
    record RunStarted(long nanos, int formatVersion, long seed, String workload, String nemesis, int nodes)
            implements HistoryLine {}

    /** The invocation of a call, recorded before the request is sent. */
    record Invoked(long nanos, int process, String node, RecordedRequest request) implements HistoryLine {}

    /** The completion of a client process's call, with a response if it succeeded and a failure otherwise. */
    record Completed(
            long nanos,
            int process,
            CallOutcome outcome,
            @Nullable Response response,
            @Nullable Failure failure) implements HistoryLine {
        public Completed {
            if ((outcome == CallOutcome.OK) != (response != null) || (response == null) == (failure == null)) {
                throw new IllegalArgumentException(outcome + " with " + response + " and " + failure);
            }
        }
    }

    /** The opening of a watch, recorded before the request is sent. */
    record WatchOpened(long nanos, int watch, String node, WatchSpec spec) implements HistoryLine {}

    /**
     * A message that a watch received.
     *
     * @param revision the header's revision
     * @param compactRevision the compacted revision if compaction canceled the watch, otherwise 0
     * @param fragment whether the next message continues the last event's revision
     */
    record WatchHeard(
            long nanos,
            int watch,
            Kind kind,
            long revision,
            long compactRevision,
            boolean fragment,
            List<RecordedEvent> events)
            implements HistoryLine {
        /** The type of a watch message. */
        public enum Kind {
            CREATED,
            EVENTS,
            PROGRESS,
            COMPACTED,
            CANCELLED,
            /**
             * The watch's connection broke, which ends the watch. The client records this; the server sends no such
             * message.
             */
            BROKEN
        }

        public WatchHeard {
            events = List.copyOf(events);
            if ((kind == Kind.EVENTS) == events.isEmpty()) {
                throw new IllegalArgumentException(kind + " with " + events.size() + " events");
            }
        }

        /** Returns whether this message ends the watch. */
        public boolean isEnd() {
            return kind == Kind.COMPACTED || kind == Kind.CANCELLED || kind == Kind.BROKEN;
        }
    }

    /** The start or end of a fault. */
    record Fault(long nanos, String name, String target, boolean active) implements HistoryLine {}

    /** An observation that a node is the leader in a term. */
    record Leader(long nanos, String node, long term) implements HistoryLine {}

    /** The start of a phase of the run, such as load, heal or final reads. */
    record Phase(long nanos, String name) implements HistoryLine {
        /** The phase after all faults have ended and every open watch has delivered all earlier writes. */
        public static final String SETTLED = "settled";

        /** The name of the phase in which clients have stopped writing and the harness reads every node. */
        public static final String FINAL_READS = "final reads";
    }
}
