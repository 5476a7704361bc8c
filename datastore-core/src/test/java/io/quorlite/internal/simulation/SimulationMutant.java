package io.quorlite.internal.simulation;

import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.raft.memory.MemoryReplication;

/** A bug that is injected around a member, to verify that the simulation detects it. */
interface SimulationMutant {
    /** No injected bug. */
    SimulationMutant NONE = new SimulationMutant() {};

    default SimulatedReplication network(SimulatedMember member, SimulatedCluster cluster, MemoryReplication log) {
        return new SimulatedReplication(member, cluster, log);
    }

    /** Maps virtual time to a member's clock, before the member's offset is added. */
    default long clock(long nanos) {
        return nanos;
    }

    default Store store(Store real) {
        return real;
    }

    /** Returns the index after which a starting member replays the log. */
    default long completeIndex(long index, long appliedIndex) {
        return index;
    }
}
