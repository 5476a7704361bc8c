package io.quorlite.internal.raft;

import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.Admission;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.sofajraft.util.timer.Timer;
import java.util.function.UnaryOperator;

/**
 * The disk, network and timers that a member's Raft node uses. Simulation tests replace them.
 *
 * @param disk stores the log and the vote
 * @param timers wraps the real election, vote and step-down timers
 */
record RaftEnvironment(Disk disk, Transports transports, UnaryOperator<Timer> timers) {
    static final RaftEnvironment REAL = new RaftEnvironment(Disk.local(), PeerTransport::new, UnaryOperator.identity());

    /** Creates the peer transport of a member. */
    interface Transports {
        PeerTransport create(PeerTransportConfig config, AddressBook book, Admission admission);
    }
}
