package io.quorlite.benchmarks.soak.samples;

import java.util.List;
import java.util.Map;

/**
 * One sample of all nodes and the machine.
 *
 * @param seconds the time since the start of the run
 * @param nodes each node's available values; a node that is not running has no process values
 */
public record SoakSample(double seconds, List<Map<Quantity, Double>> nodes, Map<Quantity, Double> machine) {}
