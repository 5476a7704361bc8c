package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.StoreRequest;
import java.util.List;

/**
 * Lower and upper bounds of the store's compacted revision at each position (line) of a recorded history. Immutable.
 */
final class CompactionBounds {
    private final List<Operation> compactions;

    CompactionBounds(History history) {
        compactions = history.operations().stream()
                .filter(operation -> operation.request() instanceof StoreRequest.Compact)
                .filter(operation -> !operation.isFail())
                .toList();
    }

    /** Returns the highest revision whose compaction was acknowledged before history position {@code line}, or 0. */
    long lowerBound(int line) {
        return compactions.stream()
                .filter(operation -> operation.isOk() && operation.returnIndex() < line)
                .mapToLong(CompactionBounds::revision)
                .max()
                .orElse(0);
    }

    /**
     * Returns the highest revision whose compaction may have taken effect before history position {@code line}, or 0.
     */
    long upperBound(int line) {
        return compactions.stream()
                .filter(operation -> operation.callIndex() < line)
                .mapToLong(CompactionBounds::revision)
                .max()
                .orElse(0);
    }

    /**
     * Returns whether an operation's "compacted" or "future revision" error for {@code revision} is legitimate. Returns
     * true if the operation failed with any other error.
     *
     * @param seenBefore the highest revision that any client had observed before the operation began
     */
    boolean mayReject(Operation operation, long revision, long seenBefore) {
        boolean compacting = operation.request() instanceof StoreRequest.Compact;
        if (operation.failedWith(Failure.Kind.COMPACTED)) {
            long highest = upperBound(operation.returnIndex());
            return compacting ? revision <= highest : revision < highest;
        } else if (operation.failedWith(Failure.Kind.FUTURE_REVISION)) {
            return revision > seenBefore || !Requests.isLinearizable((StoreRequest) operation.request());
        }
        return true;
    }

    static long revision(Operation operation) {
        return ((StoreRequest.Compact) operation.request()).revision();
    }
}
