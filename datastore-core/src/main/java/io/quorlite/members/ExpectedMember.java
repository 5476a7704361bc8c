package io.quorlite.members;

import io.quorlite.replication.PeerAddress;

/**
 * A member that was added but has not been started yet.
 *
 * @param address its peer address
 * @param learner whether it should remain a learner after joining
 */
public record ExpectedMember(long id, PeerAddress address, boolean learner) {}
