package io.quorlite.benchmarks.soak.samples;

/**
 * A restart of a node's process.
 *
 * @param node the node's 0-based index
 * @param from the time of the stop, in seconds since the start of the run
 * @param to the time at which the node served again
 * @param killed whether the node was stopped with {@code kill -9}
 */
public record Restart(int node, double from, double to, boolean killed) {}
