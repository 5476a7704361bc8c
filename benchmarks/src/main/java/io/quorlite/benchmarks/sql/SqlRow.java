package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.rows.Unit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** A row of the SQL results table: each system's samples, paired by repetition number. Not thread-safe. */
record SqlRow(String name, Unit unit, List<Goal> goals, Map<SystemUnderTest, List<Repetition>> samples) {
    SqlRow(String name, Unit unit, List<Goal> goals) {
        this(name, unit, goals, new EnumMap<>(SystemUnderTest.class));
    }

    void add(SystemUnderTest contestant, Repetition sample) {
        samples.computeIfAbsent(contestant, first -> new ArrayList<>()).add(sample);
    }

    List<Repetition> of(SystemUnderTest contestant) {
        return samples.getOrDefault(contestant, List.of());
    }

    /** Returns the median of a property over one system's samples, or NaN if there are none. */
    double median(SystemUnderTest contestant, ToDoubleFunction<Repetition> property) {
        return Row.medianOf(of(contestant).stream().mapToDouble(property).toArray());
    }

    /**
     * Returns the ratio of Quorlite's value to {@code other}'s for each repetition, in ascending order. Empty if
     * {@code other} was not measured.
     */
    double[] ratios(SystemUnderTest other) {
        List<Repetition> ours = of(SystemUnderTest.OURS);
        List<Repetition> theirs = of(other);
        return IntStream.range(0, Math.min(ours.size(), theirs.size()))
                .mapToDouble(i -> ours.get(i).value() / theirs.get(i).value())
                .filter(Double::isFinite)
                .sorted()
                .toArray();
    }
}
