package io.quorlite.node.internal.observe.activity;

import org.jspecify.annotations.Nullable;

/**
 * One data point of the activity charts, covering one sampling step.
 *
 * @param number the step number, starting at 1
 * @param writes key changes per second in the whole cluster, since every member applies all writes
 * @param reads range reads per second on this node
 * @param writeMillis the mean latency of write calls to this node; null if there were none
 * @param readMillis the mean latency of read calls to this node; null if there were none
 * @param watches the number of open watches
 * @param events watch events sent per second
 */
public record Sample(
        int number,
        double writes,
        double reads,
        @Nullable Double writeMillis,
        @Nullable Double readMillis,
        int watches,
        double events) {}
