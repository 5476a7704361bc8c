package io.quorlite.internal.sql.routing;

import java.nio.ByteBuffer;

/**
 * An SQL client's message that a member forwards to the leader, and its wire format (big-endian).
 *
 * <pre>
 * request   version:1 = 4 | member id:8 | a message of {@link io.quorlite.jdbc.session.internal.remote}
 *           version:1 = 5 | member id:8 | term:8 | such a message
 * response  the reply to that message
 * </pre>
 *
 * @param term the term of the only leader that may run the message, which must then log receipts; 0 if the message
 *     starts no call
 */
@SuppressWarnings("ArrayRecordComponent") // the array is never shared, and instances are never compared
public record ForwardedSqlRequest(long memberId, long term, byte[] message) {
    private static final byte VERSION =
            4; // the first byte also identifies the request type: 1 is a LeaseRequest, 2 a MembershipRequest, 3 a
    // HashRequest
    private static final byte VERSION_WITH_TERM = 5;
    private static final int HEAD_BYTES = 1 + Long.BYTES;

    byte[] encode() {
        ByteBuffer head = term == 0
                ? ByteBuffer.allocate(HEAD_BYTES + message.length).put(VERSION).putLong(memberId)
                : ByteBuffer.allocate(HEAD_BYTES + Long.BYTES + message.length)
                        .put(VERSION_WITH_TERM)
                        .putLong(memberId)
                        .putLong(term);
        return head.put(message).array();
    }

    public static boolean matches(byte[] request) {
        return (request.length >= HEAD_BYTES && request[0] == VERSION)
                || (request.length >= HEAD_BYTES + Long.BYTES && request[0] == VERSION_WITH_TERM);
    }

    public static ForwardedSqlRequest decode(byte[] request) {
        ByteBuffer source = ByteBuffer.wrap(request, 1, request.length - 1);
        long memberId = source.getLong();
        long term = request[0] == VERSION ? 0 : source.getLong();
        byte[] message = new byte[source.remaining()];
        source.get(message);
        return new ForwardedSqlRequest(memberId, term, message);
    }
}
