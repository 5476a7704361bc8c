package io.quorlite.faults.report;

import io.quorlite.faults.history.CallOutcome;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * The data of the report's timeline, with times in milliseconds. Immutable.
 *
 * @param lanes the number of rows that the operations occupy
 * @param omitted the number of operations beyond {@link #OPERATIONS_MAX}, which are not drawn
 */
record Timeline(
        double end,
        int lanes,
        long omitted,
        List<Bar> operations,
        List<Interval> faults,
        List<Interval> leaders,
        List<Mark> phases) {
    /** The most operations to draw. Larger pages overload a browser. */
    static final int OPERATIONS_MAX = 60_000;

    private static final int TEXT_MAX = 240;

    /**
     * One operation as a bar on the timeline. The component names are short to keep the JSON small.
     *
     * @param l the lane (row)
     * @param f the start time in milliseconds
     * @param t the end time in milliseconds
     * @param o the outcome
     * @param n the history line of the call
     * @param s the tooltip text
     */
    record Bar(int l, double f, double t, int o, int n, String s) {}

    /** The duration of a fault or of a leader's term. */
    record Interval(String name, double from, double to, String text) {}

    /** A named point in time. */
    record Mark(String name, double at) {}

    static Timeline of(History history) {
        List<Operation> shown =
                history.operations().stream().limit(OPERATIONS_MAX).toList();
        List<Bar> bars = new ArrayList<>();
        int lanes = layOut(shown, history.endNanos(), bars);
        return new Timeline(
                millis(history.endNanos()),
                lanes,
                history.operations().size() - shown.size(),
                bars,
                faults(history),
                leaders(history),
                history.lines(HistoryLine.Phase.class)
                        .map(phase -> new Mark(phase.name(), millis(phase.nanos())))
                        .toList());
    }

    /**
     * Adds a bar for each operation to {@code bars}, in the lowest timeline row that is free when the operation begins.
     * Returns the number of rows.
     */
    private static int layOut(List<Operation> operations, long endNanos, List<Bar> bars) {
        record Busy(long untilNanos, int lane) {}
        PriorityQueue<Busy> busy = new PriorityQueue<>(Comparator.comparingLong(Busy::untilNanos));
        PriorityQueue<Integer> free = new PriorityQueue<>();
        int lanes = 0;
        for (Operation operation : operations) {
            while (!busy.isEmpty() && busy.peek().untilNanos() <= operation.callNanos()) {
                free.add(busy.remove().lane());
            }
            int lane = free.isEmpty() ? lanes++ : free.remove();
            long until = Math.min(operation.returnNanos(), endNanos);
            busy.add(new Busy(until, lane));
            bars.add(new Bar(
                    lane,
                    millis(operation.callNanos()),
                    millis(until),
                    place(operation.outcome()),
                    operation.callIndex() + 1,
                    shortened(operation.toString())));
        }
        return lanes;
    }

    /** Returns the outcome's index in the colour table of {@code report.js}. */
    private static int place(CallOutcome outcome) {
        return switch (outcome) {
            case OK -> 0;
            case FAIL -> 1;
            case INFO -> 2;
        };
    }

    private static List<Interval> faults(History history) {
        Map<String, HistoryLine.Fault> active = new TreeMap<>();
        List<Interval> faults = new ArrayList<>();
        history.lines(HistoryLine.Fault.class).forEach(fault -> {
            String which = fault.name() + " " + fault.target();
            HistoryLine.Fault began = fault.active() ? active.putIfAbsent(which, fault) : active.remove(which);
            if (!fault.active() && began != null) {
                faults.add(interval(began, fault.nanos()));
            }
        });
        active.values().forEach(fault -> faults.add(interval(fault, history.endNanos())));
        faults.sort(Comparator.comparingDouble(Interval::from));
        return faults;
    }

    private static Interval interval(HistoryLine.Fault fault, long untilNanos) {
        return new Interval(fault.name(), millis(fault.nanos()), millis(untilNanos), fault.target());
    }

    private static List<Interval> leaders(History history) {
        List<HistoryLine.Leader> seen = history.lines(HistoryLine.Leader.class).toList();
        List<Interval> leaders = new ArrayList<>();
        for (int i = 0; i < seen.size(); i++) {
            long until = i + 1 < seen.size() ? seen.get(i + 1).nanos() : history.endNanos();
            leaders.add(new Interval(
                    seen.get(i).node(),
                    millis(seen.get(i).nanos()),
                    millis(until),
                    "term " + seen.get(i).term()));
        }
        return leaders;
    }

    private static double millis(long nanos) {
        return Math.round(nanos / 1e3) / 1e3;
    }

    private static String shortened(String text) {
        return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "…";
    }
}
