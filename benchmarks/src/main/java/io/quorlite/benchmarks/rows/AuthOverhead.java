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
     * Runs the operation for {@code seconds} without authentication and then with it. The result's value is the
     * throughput with authentication in percent of that without. Its latencies are those with authentication, and its
     * items count all operations.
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
