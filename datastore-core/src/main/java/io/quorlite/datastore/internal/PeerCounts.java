package io.quorlite.datastore.internal;

/**
 * A member's network metrics for one peer, counted since the member was opened.
 *
 * @param sentBytes the size of complete frames before encryption; like {@code receivedBytes}, it lags by a few seconds
 * @param failures the number of connections to the peer that could not be established or were lost
 * @param roundTrips the round-trip times of pings to the peer
 */
public record PeerCounts(
        long memberId, boolean connected, long sentBytes, long receivedBytes, long failures, Durations roundTrips) {}
