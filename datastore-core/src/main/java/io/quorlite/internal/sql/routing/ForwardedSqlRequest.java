package io.quorlite.internal.sql.routing;

import java.nio.ByteBuffer;

/**
 * An SQL client's message that a member forwards to the leader, and its wire format (big-endian).
 *
 * <pre>
 * request   version:1 = 4 | member id:8 | a message of {@link io.quorlite.jdbc.session.internal.remote}
 * response  the reply to that message
 * </pre>
 */
@SuppressWarnings("ArrayRecordComponent") // the array is never shared, and instances are never compared
public record ForwardedSqlRequest(long memberId, byte[] message) {
    private static final byte VERSION =
            4; // the first byte also identifies the request type: 1 is a LeaseRequest, 2 a MembershipRequest, 3 a
    // HashRequest
    private static final int HEAD_BYTES = 1 + Long.BYTES;

    byte[] encode() {
        return ByteBuffer.allocate(HEAD_BYTES + message.length)
                .put(VERSION)
                .putLong(memberId)
                .put(message)
                .array();
    }

    public static boolean matches(byte[] request) {
        return request.length >= HEAD_BYTES && request[0] == VERSION;
    }

    public static ForwardedSqlRequest decode(byte[] request) {
        ByteBuffer source = ByteBuffer.wrap(request, 1, request.length - 1);
        long memberId = source.getLong();
        byte[] message = new byte[source.remaining()];
        source.get(message);
        return new ForwardedSqlRequest(memberId, message);
    }
}
