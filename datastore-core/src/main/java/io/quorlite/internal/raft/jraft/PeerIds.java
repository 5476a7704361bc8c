package io.quorlite.internal.raft.jraft;

import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.util.Endpoint;

/** Converts between member IDs and SOFAJRaft's peer IDs, which hold the member ID as the host and a dummy port. */
public final class PeerIds {
    private static final int PORT = 1;

    private PeerIds() {}

    public static PeerId of(long memberId) {
        return new PeerId(MemberIds.text(memberId), PORT);
    }

    public static long memberId(PeerId peer) {
        return MemberIds.parse(peer.getIp());
    }

    static long memberId(Endpoint endpoint) {
        return MemberIds.parse(endpoint.getIp());
    }
}
