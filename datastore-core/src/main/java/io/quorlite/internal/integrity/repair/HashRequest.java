package io.quorlite.internal.integrity.repair;

import io.quorlite.internal.integrity.HashVerdict;
import io.quorlite.internal.integrity.Hashes;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.TreeSet;

/**
 * The request in which a member sends its data hashes to the leader for comparison, and its wire format (big-endian).
 *
 * <pre>
 * request   version:1 = 3 | member id:8 | {@link Hashes}
 * response  1   not the leader, retry
 *           2 | {@link HashVerdict} on the leader's data:1 | requester diverged:1 | ids of members with identical data:8
 * each
 * </pre>
 */
public record HashRequest(long memberId, Hashes hashes) {
    private static final byte VERSION = 3; // 1 is a LeaseRequest, 2 a MembershipRequest
    private static final int HEAD_BYTES = 1 + Long.BYTES;
    private static final byte NOT_LEADING = 1;
    private static final byte JUDGED = 2;

    /**
     * The leader's response to a member's report of its hashes.
     *
     * @param leaderVerdict whether the leader's own data matches the other members'
     * @param outvoted whether the reporting member has definitely diverged
     * @param matchingMembers the ids of the members whose stored data was identical at one log index; empty unless all
     *     voters are among them
     */
    record Response(HashVerdict leaderVerdict, boolean outvoted, Set<Long> matchingMembers) {
        static final Response NONE = new Response(HashVerdict.UNKNOWN, false, Set.of());
        private static final int BYTES_MIN = 3;

        byte[] encode() {
            ByteBuffer response = ByteBuffer.allocate(BYTES_MIN + matchingMembers.size() * Long.BYTES)
                    .put(JUDGED)
                    .put((byte) leaderVerdict.ordinal())
                    .put((byte) (outvoted ? 1 : 0));
            matchingMembers.forEach(response::putLong);
            return response.array();
        }

        /**
         * Decodes a response. An unrecognized response, for example from a later version, is treated as saying nothing
         * about whether the data has diverged.
         */
        static Response decode(byte[] response) {
            if (response.length < BYTES_MIN || response[0] != JUDGED) {
                return NONE;
            }
            ByteBuffer rest = ByteBuffer.wrap(response, BYTES_MIN, response.length - BYTES_MIN);
            Set<Long> same = new TreeSet<>();
            while (rest.remaining() >= Long.BYTES) {
                same.add(rest.getLong());
            }
            return new Response(verdict(response[1]), response[2] == 1, same);
        }

        private static HashVerdict verdict(byte ordinal) {
            HashVerdict[] known = HashVerdict.values();
            return ordinal >= 0 && ordinal < known.length ? known[ordinal] : HashVerdict.UNKNOWN;
        }
    }

    byte[] encode() {
        ByteBuffer request = ByteBuffer.allocate(HEAD_BYTES + hashes.length());
        request.put(VERSION).putLong(memberId);
        hashes.encode(request);
        return request.array();
    }

    public static boolean matches(byte[] request) {
        return request.length >= HEAD_BYTES && request[0] == VERSION;
    }

    /**
     * Decodes a request from its wire format.
     *
     * @throws IllegalArgumentException if the request is malformed
     */
    public static HashRequest decode(byte[] request) {
        ByteBuffer source = ByteBuffer.wrap(request, 1, request.length - 1);
        return new HashRequest(source.getLong(), Hashes.decode(source));
    }

    static byte[] notLeader() {
        return new byte[] {NOT_LEADING};
    }
}
