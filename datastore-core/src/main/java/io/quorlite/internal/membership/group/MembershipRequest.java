package io.quorlite.internal.membership.group;

import io.quorlite.datastore.MemberOutcome;
import io.quorlite.internal.support.MalformedResponseException;
import io.quorlite.replication.PeerAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A membership change request from a member to the leader, and its wire format (big-endian). A retry has the same
 * {@code number}, which lets the leader recognize it.
 *
 * <pre>
 * request   version:1 = 2 | verb:1 | number:8 | member id:8 | argument: UTF-8
 * response  1 not the leader, retry | 2 in progress, retry | 3 + ordinal of a {@link MemberOutcome}, then any reason: UTF-8
 * </pre>
 *
 * @param argument depends on the verb; empty if the verb has none
 */
public record MembershipRequest(Verb verb, long number, long memberId, String argument) {
    private static final byte VERSION = 2; // the first byte also identifies the request type: 1 is a LeaseRequest
    private static final int HEAD_BYTES = 18;
    private static final byte NOT_LEADING = 1;
    private static final byte IN_PROGRESS = 2;
    private static final byte OUTCOMES = 3;

    /** The argument that skips the quorum check of {@code REMOVE} and {@code DEMOTE}. */
    public static final String FORCE = "force";

    /** The kinds of membership request. Release 0.3 supports only {@code REMOVE}, {@code PROMOTE} and {@code MOVE}. */
    public enum Verb {
        REMOVE,
        PROMOTE,
        /** Changes a member's peer address. The request's argument is the new address. */
        MOVE,
        DEMOTE,
        /**
         * Transfers leadership to the request's member, or to any voter if the member id is 0. The request's argument
         * is the id of the leader that is to step down.
         */
        TRANSFER,
        /**
         * Changes nothing. The argument names a {@code QuorumGuard.Action}, and the response contains the reason why
         * that action would cost the quorum, if there is one.
         */
        CHECK
    }

    /** Creates a request with a new random request id ({@code number}) and no argument. */
    public static MembershipRequest of(Verb verb, long memberId) {
        return of(verb, memberId, "");
    }

    public static MembershipRequest of(Verb verb, long memberId, String argument) {
        return new MembershipRequest(verb, ThreadLocalRandom.current().nextLong(), memberId, argument);
    }

    PeerAddress target() {
        return PeerAddress.parse(argument);
    }

    public byte[] encode() {
        byte[] text = argument.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(HEAD_BYTES + text.length)
                .put(VERSION)
                .put((byte) verb.ordinal())
                .putLong(number)
                .putLong(memberId)
                .put(text)
                .array();
    }

    /** Returns whether the encoded request is a membership change request. */
    public static boolean matches(byte[] request) {
        return request.length >= HEAD_BYTES && request[0] == VERSION;
    }

    /**
     * Decodes a request from its wire format.
     *
     * @throws IllegalArgumentException if this release does not know the request's type of change
     */
    public static MembershipRequest decode(byte[] request) {
        if (request[1] < 0 || request[1] >= Verb.values().length) {
            throw new IllegalArgumentException("unknown type of membership change request");
        }
        return new MembershipRequest(
                Verb.values()[request[1]],
                ByteBuffer.wrap(request, 2, 8).getLong(),
                ByteBuffer.wrap(request, 10, 8).getLong(),
                new String(request, HEAD_BYTES, request.length - HEAD_BYTES, StandardCharsets.UTF_8));
    }

    public static byte[] notLeader() {
        return new byte[] {NOT_LEADING};
    }

    public static byte[] inProgress() {
        return new byte[] {IN_PROGRESS};
    }

    public static byte[] encodeOutcome(MemberOutcome outcome) {
        return new byte[] {(byte) (OUTCOMES + outcome.ordinal())};
    }

    static byte[] encodeOutcome(MemberOutcome outcome, String reason) {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + text.length)
                .put(encodeOutcome(outcome))
                .put(text)
                .array();
    }

    /**
     * Returns the reason text that follows the outcome byte in an encoded response, or an empty string if there is
     * none.
     */
    public static String reason(byte[] response) {
        return new String(response, 1, response.length - 1, StandardCharsets.UTF_8);
    }

    public static boolean isInProgress(byte[] response) {
        return code(response) == IN_PROGRESS;
    }

    public static boolean isOutcome(byte[] response) {
        return code(response) >= OUTCOMES;
    }

    public static MemberOutcome outcome(byte[] response) {
        return MemberOutcome.values()[code(response) - OUTCOMES];
    }

    private static int code(byte[] response) {
        MalformedResponseException.require(
                response.length > 0 && response[0] < OUTCOMES + MemberOutcome.values().length, "membership change");
        return response[0];
    }
}
