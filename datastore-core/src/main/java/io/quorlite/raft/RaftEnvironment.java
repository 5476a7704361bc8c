package io.quorlite.raft;

import io.quorlite.raft.log.Disk;
import io.quorlite.raft.transport.AddressBook;
import io.quorlite.raft.transport.Admission;
import io.quorlite.raft.transport.PeerTransport;
import io.quorlite.raft.transport.PeerTransportConfig;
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
