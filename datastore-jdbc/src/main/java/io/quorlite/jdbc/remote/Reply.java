package io.quorlite.jdbc.remote;

import io.quorlite.jdbc.session.SessionException;
import org.jspecify.annotations.Nullable;

/**
 * A reply from the session host, and its wire format.
 *
 * @param length the size of the whole response
 * @param part a chunk of the response, starting at the requested offset; empty unless the kind is {@code ANSWER}
 */
record Reply(Kind kind, int length, byte[] part, @Nullable SessionException refusal) {
    /** The chunk size of large responses, which lets other messages pass between the chunks. */
    static final int PART_BYTES = 512 << 10;

    enum Kind {
        ANSWER,
        /** The call is still running; the client should poll again. */
        RUNNING,
        /** The session id is unknown or the session has ended. The message had no effect. */
        NO_SESSION,
        /** The call had not arrived when the client polled for it, and will never be run. */
        NEVER_CAME,
        /** The response was already sent, and is no longer stored. */
        GONE,
        /** The call was rejected without being run. */
        REFUSED
    }

    private static final byte[] NONE = new byte[0];

    static byte[] of(Kind kind) {
        return new byte[] {(byte) kind.ordinal()};
    }

    static byte[] refused(SessionException why) {
        MessageWriter out = new MessageWriter(Integer.MAX_VALUE - Long.BYTES).octet(Kind.REFUSED.ordinal());
        SessionResponse.write(out, why);
        return out.toBytes();
    }

    /** Encodes a reply with the chunk of a response that starts at offset {@code have}. */
    static byte[] answer(byte[] answer, int have) {
        int from = Math.min(have, answer.length);
        return new MessageWriter(PART_BYTES + RemoteRequest.HEADER_BYTES)
                .octet(Kind.ANSWER.ordinal())
                .number(answer.length)
                .raw(answer, from, Math.min(PART_BYTES, answer.length - from))
                .toBytes();
    }

    /**
     * Decodes a reply.
     *
     * @throws MalformedMessageException if it is malformed
     */
    static Reply decode(byte[] reply) {
        MessageReader in = new MessageReader(reply);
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
