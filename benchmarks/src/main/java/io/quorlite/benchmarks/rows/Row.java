package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** A row of the comparison table: the samples for Quorlite and etcd, paired by repetition number. Not thread-safe. */
public final class Row {
    private final String name;
    private final Unit unit;
    private final List<Repetition> ours = new ArrayList<>();
    private final List<Repetition> etcd = new ArrayList<>();

    /**
     * Creates a row of the results table without samples.
     *
     * @param name the label. The row shows CPU time per operation, unless the label names another unit
     */
    public Row(String name, Unit unit) {
        this.name = name;
        this.unit = unit;
    }

    public String name() {
        return name;
    }

    public Unit unit() {
        return unit;
    }

    public List<Repetition> samples(Kind kind) {
        return kind == Kind.QUORLITE ? ours : etcd;
    }

    /**
     * Returns the median of a property over the repetitions on one system (Quorlite or etcd), or NaN if there are none.
     */
    public double median(Kind kind, ToDoubleFunction<Repetition> property) {
        return medianOf(samples(kind).stream().mapToDouble(property).toArray());
    }

    /**
     * Returns the ratio of Quorlite's value to etcd's for each pair of corresponding repetitions, in ascending order.
     * Empty if etcd was not measured.
     */
    public double[] ratios(ToDoubleFunction<Repetition> property) {
        return IntStream.range(0, Math.min(ours.size(), etcd.size()))
                .mapToDouble(i -> property.applyAsDouble(ours.get(i)) / property.applyAsDouble(etcd.get(i)))
                .filter(Double::isFinite)
                .sorted()
                .toArray();
    }

    public static double medianOf(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2];
    }
}
