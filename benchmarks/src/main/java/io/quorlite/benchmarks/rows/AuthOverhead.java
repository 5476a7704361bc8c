package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.LoadOperation;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.load.Users;
import java.util.function.Function;

/** Measures an operation's throughput with authentication enabled as a percentage of its throughput without. */
final class AuthOverhead {
    private static final int IN_FLIGHT = 128;

    private final Function<ClusterConnections, LoadOperation> operation;
    private final ClusterConnections target;
    private final Users users;

    AuthOverhead(ClusterConnections target, Function<ClusterConnections, LoadOperation> operation) {
        this.operation = operation;
        this.target = target;
        this.users = new Users(target);
    }

    /**
     * Runs the operation for {@code seconds} without authentication, and then again with authentication. The result's
     * value is the second run's throughput as a percentage of the first run's. Its latencies come from the second run,
     * and its item count is the number of operations in both runs.
     */
    LoadResult run(double seconds) throws InterruptedException {
        LoadResult before = run(target, seconds);
        ClusterConnections named = users.enable();
        try {
            LoadResult during = run(named, seconds);
            return during.with(
                    100 * during.perSecond() / before.perSecond(), before.operations() + during.operations());
        } finally {
            users.disable();
        }
    }

    private LoadResult run(ClusterConnections as, double seconds) throws InterruptedException {
        return new ClosedLoop(operation.apply(as)).run(IN_FLIGHT, seconds);
    }
}
