package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.StoreRequest;
import java.util.stream.Stream;

/** Properties of a request that do not depend on its response. */
final class Requests {
    private Requests() {}

    /**
     * Returns whether the response must reflect every operation that completed before the call. False for requests that
     * a node serves locally.
     */
    static boolean isLinearizable(StoreRequest request) {
        if (request instanceof StoreRequest.Range range) {
            return !range.serializable();
        } else if (request instanceof StoreRequest.Txn txn) {
            return parts(txn).anyMatch(Requests::isLinearizable);
        }
        return !(request instanceof StoreRequest.LeaseKeepAlive
                || request instanceof StoreRequest.LeaseTimeToLive
                || request instanceof StoreRequest.HashKv);
    }

    /** Returns whether the request may write {@code key}. */
    static boolean mayWrite(StoreRequest request, String key) {
        if (request instanceof StoreRequest.Put put) {
            return put.key().equals(key);
        } else if (request instanceof StoreRequest.DeleteRange delete) {
            return delete.range().contains(key);
        } else if (request instanceof StoreRequest.Txn txn) {
            return parts(txn).anyMatch(part -> mayWrite(part, key));
        }
        return false;
    }

    /** Returns the highest explicit revision at which the request reads, or 0 if there is none. */
    static long requestedRevision(StoreRequest request) {
        if (request instanceof StoreRequest.Range range) {
            return range.revision();
        } else if (request instanceof StoreRequest.Txn txn) {
            return parts(txn).mapToLong(Requests::requestedRevision).max().orElse(0);
        }
        return 0;
    }

    private static Stream<StoreRequest> parts(StoreRequest.Txn txn) {
        return Stream.concat(txn.success().stream(), txn.failure().stream());
    }
}
