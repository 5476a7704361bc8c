package io.quorlite.internal.kv.lease;

import io.quorlite.datastore.LeaseStatus;
import io.quorlite.internal.support.MalformedResponseException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A lease request from a member to the leader, with the wire format of request and response (big-endian).
 *
 * <pre>
 * request   version:1 = 1 | kind:1 | lease id:8
 * response  status:1 | renewal:      ttl seconds:8
 *                    | time to live: granted:8 | remaining:8 | zero:4
 * </pre>
 */
public record LeaseRequest(Kind kind, long leaseId) {
    private static final byte VERSION = 1;
    private static final byte SUCCESS = 0;
    private static final byte NOT_LEADING = 1;
    private static final int STATUS_HEAD_BYTES = 1 + 8 + 8 + 4;

    public enum Kind {
        RENEW,
        TIME_TO_LIVE
    }

    public byte[] encode() {
        return ByteBuffer.allocate(10)
                .put(VERSION)
                .put((byte) kind.ordinal())
                .putLong(leaseId)
                .array();
    }

    /**
     * Decodes a request from its wire format.
     *
     * @throws IllegalArgumentException if the request is malformed or from an unknown version
     */
    public static LeaseRequest decode(byte[] request) {
        if (request.length != 10 || request[0] != VERSION || request[1] < 0 || request[1] >= Kind.values().length) {
            throw new IllegalArgumentException("the lease request is malformed or from an unknown version");
        }
        return new LeaseRequest(
                Kind.values()[request[1]], ByteBuffer.wrap(request, 2, 8).getLong());
    }

    /**
     * Returns the encoded response that makes the requester retry, because this member is not the leader, cannot
     * confirm its leadership, or cannot handle the request yet.
     */
    static byte[] notLeader() {
        return new byte[] {NOT_LEADING};
    }

    static boolean isSuccess(byte[] response) {
        return response.length > 0 && response[0] == SUCCESS;
    }

    static byte[] encodeTtl(long ttlSeconds) {
        return ByteBuffer.allocate(9).put(SUCCESS).putLong(ttlSeconds).array();
    }

    public static long decodeTtl(byte[] response) {
        MalformedResponseException.require(response.length > Long.BYTES, "lease");
        return ByteBuffer.wrap(response, 1, 8).getLong();
    }

    public static byte[] encodeStatus(LeaseStatus status) {
        return ByteBuffer.allocate(STATUS_HEAD_BYTES)
                .put(SUCCESS)
                .putLong(status.grantedTtlSeconds())
                .putLong(status.remainingSeconds())
                .array();
    }

    public static LeaseStatus decodeStatus(long id, byte[] response) {
        MalformedResponseException.require(response.length >= STATUS_HEAD_BYTES, "lease");
        ByteBuffer buffer = ByteBuffer.wrap(response, 1, response.length - 1);
        long granted = buffer.getLong();
        long remaining = buffer.getLong();
        return new LeaseStatus(id, granted, remaining, List.of());
    }
}
