package io.quorlite.etcd;

import java.util.function.LongSupplier;

/**
 * The member information in every response header. Thread-safe.
 *
 * @param raftTerm supplies the member's current Raft term
 */
record NodeIdentity(long clusterId, long memberId, LongSupplier raftTerm) {
    long term() {
        return raftTerm.getAsLong();
    }
}
