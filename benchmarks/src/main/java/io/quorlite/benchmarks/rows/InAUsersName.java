package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.Operation;
import io.quorlite.benchmarks.load.Seen;
import io.quorlite.benchmarks.load.Target;
import io.quorlite.benchmarks.load.Users;
import java.util.function.Function;

/** Measures an operation's throughput with authentication enabled as a percentage of its throughput without. */
final class InAUsersName {
    private static final int IN_FLIGHT = 128;

    private final Function<Target, Operation> operation;
    private final Target target;
    private final Users users;

    InAUsersName(Target target, Function<Target, Operation> operation) {
        this.operation = operation;
        this.target = target;
        this.users = new Users(target);
    }

    /**
     * Runs one repetition. The result's value is the remaining throughput in percent, its latencies are those with
     * authentication, and its items count all operations.
     */
    Seen run(double seconds) throws InterruptedException {
        Seen before = run(target, seconds);
        Target named = users.enable();
        try {
            Seen during = run(named, seconds);
            return during.with(
                    100 * during.perSecond() / before.perSecond(), before.operations() + during.operations());
        } finally {
            users.disable();
        }
    }

    private Seen run(Target as, double seconds) throws InterruptedException {
        return new ClosedLoop(operation.apply(as)).run(IN_FLIGHT, seconds);
    }
}
