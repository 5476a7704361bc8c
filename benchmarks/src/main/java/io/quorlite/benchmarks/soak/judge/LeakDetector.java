package io.quorlite.benchmarks.soak.judge;

import io.quorlite.benchmarks.soak.samples.Quantity;
import io.quorlite.benchmarks.soak.samples.Recording;
import io.quorlite.benchmarks.soak.samples.Restart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.DoublePredicate;

/**
 * Finds the measured quantities, such as memory, threads or latency, that keep growing during a soak test. Does no I/O.
 */
public final class LeakDetector {
    /** The pass criterion, as shown in the command's help. */
    public static final String RULE =
            "A run fails if a resource grows from the first third of the evaluated period to the"
                    + " second and again to the last, each time by more than its tolerance and its noise. The"
                    + " first third of a process's lifetime is not evaluated, and a process that ran for less"
                    + " than 20 minutes has a larger tolerance. Latency counts as growing only if it also grows"
                    + " relative to the machine's fsync and thread handoff times.";

    /** The initial fraction of a process's lifetime, or of the run, that counts as warm-up and is not evaluated. */
    private static final double WARM_UP_FRACTION = 1 / 3.0;

    /**
     * A process that lived for less than this many seconds is allowed more growth, because JIT compilation and cache
     * filling still increase its resource use.
     */
    private static final double YOUNG_SECONDS = 1200;

    private static final double YOUNG_ALLOWANCE_FACTOR = 5;

    /**
     * How long latency samples are ignored after any node's restart, because they reflect the election and the JVM
     * startup.
     */
    private static final double RESTART_SETTLE_SECONDS = 20;

    /**
     * The permitted growth of the ratio between request latency and the machine's baseline latency
     * ({@link Quantity#CONTROL}), as a fraction of the initial ratio. The evaluated time is split into thirds, and the
     * limit applies from one third to the next.
     */
    private static final double PROPORTION = 0.1;

    private final Recording recording;
    private final double[] seconds;
    private final double end;

    private LeakDetector(Recording recording) {
        this.recording = recording;
        this.seconds = recording.seconds();
        this.end = seconds.length == 0 ? 0 : seconds[seconds.length - 1];
    }

    /** Returns, for each node and each quantity that is checked for leaks, whether the quantity keeps growing. */
    public static List<LeakFinding> findings(Recording recording) {
        LeakDetector judge = new LeakDetector(recording);
        List<LeakFinding> findings = new ArrayList<>();
        for (Quantity quantity : Quantity.values()) {
            for (int node = 0; node < recording.nodes().size() && quantity.span() != Quantity.Span.NONE; node++) {
                findings.add(judge.finding(node, quantity));
            }
        }
        return findings;
    }

    private LeakFinding finding(int node, Quantity quantity) {
        double[] values = recording.ofNode(node, quantity);
        if (quantity.span() == Quantity.Span.RUN) {
            Lifetime run = new Lifetime(0, end);
            return finding(node, quantity, run, Trend.ofFloors(Series.of(seconds, values, run::isEvaluated)));
        }
        Lifetime uptime = longestUptime(node);
        if (quantity.span() == Quantity.Span.LIFE) {
            return finding(node, quantity, uptime, Trend.ofLevels(Series.of(seconds, values, uptime::isEvaluated)));
        }
        DoublePredicate calm = at -> uptime.isEvaluated(at) && !isNearRestart(at);
        LeakFinding latency = finding(node, quantity, uptime, Trend.ofLevels(Series.of(seconds, values, calm)));
        boolean inProportion = Trend.ofLevels(Series.of(seconds, toControl(values), calm))
                .filter(rise -> rise.keepsGrowing(PROPORTION * rise.first()))
                .isPresent();
        return new LeakFinding(latency.node(), quantity, latency.rise(), latency.rises() && inProportion);
    }

    private LeakFinding finding(int node, Quantity quantity, Lifetime uptime, Optional<Trend> rise) {
        double more = uptime.to - uptime.from < YOUNG_SECONDS ? YOUNG_ALLOWANCE_FACTOR : 1;
        boolean rises = rise.filter(one -> one.keepsGrowing(more * quantity.allowance(one.first())))
                .isPresent();
        return new LeakFinding(recording.nodes().get(node), quantity, rise, rises);
    }

    private double[] toControl(double[] latencies) {
        double[] control = recording.ofMachine(Quantity.CONTROL);
        double[] ratios = new double[latencies.length];
        for (int i = 0; i < ratios.length; i++) {
            ratios[i] = latencies[i] / control[i];
        }
        return ratios;
    }

    private boolean isNearRestart(double at) {
        return recording.marks().stream()
                .anyMatch(mark -> at >= mark.from() && at <= mark.to() + RESTART_SETTLE_SECONDS);
    }

    private Lifetime longestUptime(int node) {
        Lifetime longest = new Lifetime(0, 0);
        double startedAt = 0;
        for (Restart mark : recording.marks()) {
            if (mark.node() == node) {
                longest = longest.orLonger(new Lifetime(startedAt, mark.from()));
                startedAt = mark.to();
            }
        }
        return longest.orLonger(new Lifetime(startedAt, end));
    }

    /** The lifetime of a process, in seconds since the start of the run. */
    private record Lifetime(double from, double to) {
        Lifetime orLonger(Lifetime other) {
            return other.to - other.from > to - from ? other : this;
        }

        boolean isEvaluated(double at) {
            return at >= from + WARM_UP_FRACTION * (to - from) && at <= to;
        }
    }
}
