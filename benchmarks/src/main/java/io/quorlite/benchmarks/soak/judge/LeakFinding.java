package io.quorlite.benchmarks.soak.judge;

import io.quorlite.benchmarks.soak.samples.Quantity;
import java.util.Optional;

/**
 * The leak check's result for one measured quantity, such as memory, on one node.
 *
 * @param rise the measured trend; empty if the run was too short
 * @param rises whether the quantity keeps growing, which fails the run
 */
public record LeakFinding(String node, Quantity quantity, Optional<Trend> rise, boolean rises) {}
