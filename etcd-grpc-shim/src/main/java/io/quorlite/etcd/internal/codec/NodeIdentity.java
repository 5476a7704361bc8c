package io.quorlite.etcd.internal.codec;

import java.util.function.LongSupplier;

/**
 * The cluster ID, member ID and Raft term that go into every etcd response header. Thread-safe.
 *
 * @param raftTerm supplies the member's current Raft term
 */
public record NodeIdentity(long clusterId, long memberId, LongSupplier raftTerm) {
    long term() {
        return raftTerm.getAsLong();
    }
}
