package io.quorlite.benchmarks.soak.traffic;

import io.grpc.Status;
import java.util.Set;

/** Identifies the errors that a client must expect while members restart. Any other error fails the run. */
final class ExpectedErrors {
    private static final Set<Status.Code> UNAVAILABLE = Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

    private ExpectedErrors() {}

    static boolean isUnavailable(Status status) {
        return UNAVAILABLE.contains(status.getCode());
    }
}
