package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.jdbc.session.SessionException;
import org.jspecify.annotations.Nullable;

/**
 * The server's reply to one {@link RemoteRequest}, and its wire format. A reply carries either a chunk of a call's
 * response or a status.
 *
 * @param length the size in bytes of the complete response
 * @param part a chunk of the response, starting at the requested offset; empty unless the kind is {@code ANSWER}
 * @param rejection the reason for a {@code REFUSED} reply; otherwise null
 */
record Reply(Kind kind, int length, byte[] part, @Nullable SessionException rejection) {
    /**
     * The maximum number of response bytes in one reply. A larger response is sent in chunks, so that it does not block
     * other messages on the connection.
     */
    static final int PART_BYTES = 512 << 10;

    enum Kind {
        ANSWER,
        /** The server is still running the client's call; the client should poll again. */
        RUNNING,
        /** The server does not know the request's session id, or the session has ended. The request had no effect. */
        NO_SESSION,
        /**
         * The client polled for a call that the server had not received. The server will not run that call if it
         * arrives later.
         */
        NEVER_CAME,
        /**
         * The server no longer stores the response that the client polled for, because it has already sent that
         * response.
         */
        GONE,
        /** The server rejected the client's call without running it. */
        REFUSED
    }

    private static final byte[] NONE = new byte[0];

    static byte[] of(Kind kind) {
        return new byte[] {(byte) kind.ordinal()};
    }

    static byte[] refused(SessionException reason) {
        ByteWriter out = new ByteWriter(Integer.MAX_VALUE - Long.BYTES).octet(Kind.REFUSED.ordinal());
        SessionResponse.write(out, reason);
        return out.toBytes();
    }

    /** Encodes a reply with the chunk of {@code response} that starts at byte {@code offset}. */
    static byte[] answer(byte[] response, int offset) {
        int from = Math.min(offset, response.length);
        return new ByteWriter(PART_BYTES + RemoteRequest.HEADER_BYTES)
                .octet(Kind.ANSWER.ordinal())
                .number(response.length)
                .raw(response, from, Math.min(PART_BYTES, response.length - from))
                .toBytes();
    }

    /**
     * Decodes a reply.
     *
     * @throws MalformedMessageException if it is malformed
     */
    static Reply decode(byte[] reply) {
        ByteReader in = new ByteReader(reply, MalformedMessageException::undecodable);
        int kind = in.octet();
        if (kind >= Kind.values().length) {
            throw new MalformedMessageException("unknown reply type " + kind);
        }
        return switch (Kind.values()[kind]) {
            case ANSWER -> new Reply(Kind.ANSWER, in.integer(), in.rest(), null);
            case REFUSED -> new Reply(Kind.REFUSED, 0, NONE, SessionResponse.failure(in));
            default -> new Reply(Kind.values()[kind], 0, NONE, null);
        };
    }
}
