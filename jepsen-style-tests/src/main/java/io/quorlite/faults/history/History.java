package io.quorlite.faults.history;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The recorded history of a fault-injection run: its lines in chronological order, and the calls and watches derived
 * from them. Immutable.
 */
public final class History {
    private final List<HistoryLine> lines;
    private final List<Operation> operations;
    private final List<Watch> watches;

    private History(List<HistoryLine> lines, List<Operation> operations, List<Watch> watches) {
        this.lines = List.copyOf(lines);
        this.operations = List.copyOf(operations);
        this.watches = List.copyOf(watches);
    }

    /**
     * Pairs invocations with completions, and watches with their messages.
     *
     * @throws MalformedHistoryException if a process has two calls in flight or continues after an unknown outcome, a
     *     line refers to no open call or watch, or time decreases
     */
    public static History of(List<HistoryLine> lines) {
        Pairing pairing = new Pairing();
        for (HistoryLine line : lines) {
            pairing.add(line);
        }
        return new History(lines, pairing.operations(), pairing.watches());
    }

    public List<HistoryLine> lines() {
        return lines;
    }

    /** Returns all calls in invocation order. Calls that never returned have the outcome {@link CallOutcome#INFO}. */
    public List<Operation> operations() {
        return operations;
    }

    /** Returns all watches in the order in which they were requested. */
    public List<Watch> watches() {
        return watches;
    }

    /**
     * Returns the calls of the etcd API, without the higher-level operations (such as bank transfers) that consist of
     * such calls.
     */
    public Stream<Operation> storeOperations() {
        return operations.stream().filter(operation -> operation.request() instanceof StoreRequest);
    }

    /** Returns the lines of one type. */
    public <T extends HistoryLine> Stream<T> lines(Class<T> type) {
        return lines.stream().filter(type::isInstance).map(type::cast);
    }

    /** Returns the timestamp of the last line, or 0 if there is none. */
    public long endNanos() {
        return lines.isEmpty() ? 0 : lines.get(lines.size() - 1).nanos();
    }

    private static final class Pairing {
        private static final int CLOSED = -1;

        /**
         * For each logical client process, the index in {@code operations} of its call in flight. {@code CLOSED} marks
         * a process that must make no more calls, because one had an unknown outcome.
         */
        private final SortedMap<Integer, Integer> outstanding = new TreeMap<>();

        private final List<Operation> operations = new ArrayList<>();
        private final SortedMap<Integer, OpenWatch> watches = new TreeMap<>();
        private int index;
        private long nanos;

        void add(HistoryLine line) {
            check(line.nanos() >= nanos, line, "the timestamp is earlier than the previous line's");
            nanos = line.nanos();
            if (line instanceof HistoryLine.Invoked invoked) {
                invoked(invoked);
            } else if (line instanceof HistoryLine.Completed completed) {
                completed(completed);
            } else if (line instanceof HistoryLine.WatchOpened opened) {
                OpenWatch watch = new OpenWatch(opened, index, new ArrayList<>());
                check(watches.put(opened.watch(), watch) == null, line, "watch opened twice");
            } else if (line instanceof HistoryLine.WatchHeard heard) {
                OpenWatch watch = watches.get(heard.watch());
                if (watch == null) {
                    throw malformed(line, "message for a watch that was never opened");
                }
                watch.messages().add(new Watch.Message(index, heard));
            }
            index++;
        }

        private void invoked(HistoryLine.Invoked line) {
            check(
                    !outstanding.containsKey(line.process()),
                    line,
                    "the process already has a call in flight, or continues after an unknown outcome");
            outstanding.put(line.process(), operations.size());
            operations.add(new Operation(
                    line.process(),
                    line.node(),
                    line.request(),
                    index,
                    line.nanos(),
                    Operation.NEVER,
                    Long.MAX_VALUE,
                    CallOutcome.INFO,
                    null,
                    null));
        }

        private void completed(HistoryLine.Completed line) {
            Integer position = outstanding.remove(line.process());
            if (position == null || position == CLOSED) {
                throw malformed(line, "completion for a process that has no call in flight");
            }
            boolean unknown = line.outcome() == CallOutcome.INFO;
            if (unknown) {
                outstanding.put(line.process(), CLOSED);
            }
            Operation call = operations.get(position);
            operations.set(
                    position,
                    new Operation(
                            call.process(),
                            call.node(),
                            call.request(),
                            call.callIndex(),
                            call.callNanos(),
                            unknown ? Operation.NEVER : index,
                            line.nanos(),
                            line.outcome(),
                            line.response(),
                            line.failure()));
        }

        private void check(boolean holds, HistoryLine line, String problem) {
            if (!holds) {
                throw malformed(line, problem);
            }
        }

        private MalformedHistoryException malformed(HistoryLine line, String problem) {
            return new MalformedHistoryException("line " + (index + 1) + ": " + problem + ": " + line);
        }

        List<Operation> operations() {
            return operations;
        }

        List<Watch> watches() {
            return watches.values().stream().map(OpenWatch::toWatch).toList();
        }
    }

    private record OpenWatch(HistoryLine.WatchOpened opened, int index, List<Watch.Message> messages) {
        Watch toWatch() {
            return new Watch(opened.watch(), opened.node(), opened.spec(), index, messages);
        }
    }

    /** Returns the history line with the run's parameters (seed, workload, faults), or null if there is none. */
    public HistoryLine.@Nullable RunStarted runStarted() {
        return lines(HistoryLine.RunStarted.class).findFirst().orElse(null);
    }
}
