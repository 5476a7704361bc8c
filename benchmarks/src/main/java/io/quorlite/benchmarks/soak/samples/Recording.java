package io.quorlite.benchmarks.soak.samples;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** All samples and restarts of a soak run. */
public record Recording(List<String> nodes, List<SoakSample> samples, List<Restart> marks) {
    /** Returns a node's values of a quantity over time, with NaN for missing samples. */
    public double[] ofNode(int node, Quantity quantity) {
        return column(sample -> sample.nodes().get(node).getOrDefault(quantity, Double.NaN));
    }

    public double[] ofMachine(Quantity quantity) {
        return column(sample -> sample.machine().getOrDefault(quantity, Double.NaN));
    }

    public double[] seconds() {
        return column(SoakSample::seconds);
    }

    private double[] column(ToDoubleFunction<SoakSample> value) {
        return samples.stream().mapToDouble(value).toArray();
    }
}
