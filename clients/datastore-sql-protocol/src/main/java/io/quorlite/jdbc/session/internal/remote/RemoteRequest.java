package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;

/**
 * A message from a remote SQL client to the server ({@link SessionHost}), and its wire format. It starts a call, polls
 * for or cancels a call, or closes a cursor or the session.
 *
 * @param session the session id, which the client chooses at random
 * @param number the number of the call that this request makes or refers to, starting at 1
 * @param waitMillis how long the server may wait before it must reply
 * @param create whether to create the database if it does not exist
 * @param database the database name in a session's first call; otherwise empty
 * @param receivedBytes the number of response bytes that the client has already received
 * @param call the reader of the call's body, for {@link Kind#CALL}
 */
record RemoteRequest(
        Kind kind,
        long session,
        long number,
        int waitMillis,
        boolean create,
        String database,
        int receivedBytes,
        ByteReader call) {
    private static final int FORMAT = 1;
    private static final int CREATE = 1;

    /** An upper bound for the size of a request's header: the fields that precede the encoded {@link SessionCall}. */
    static final int HEADER_BYTES = 1 << 10;

    enum Kind {
        CALL,
        MORE,
        CANCEL,
        CLOSE,
        /**
         * A request to close a cursor, whose id is sent in place of the call number. The client lists the cursor again
         * in its next call, in case this request is lost.
         */
        DISCARD
    }

    /** Returns an id of a call that is unique across sessions, because their ids are random. Never returns 0. */
    static long callId(long session, long number) {
        return ((session + number) << 1) | 1;
    }

    private static ByteWriter head(Kind kind, long session, long number) {
        return new ByteWriter(Integer.MAX_VALUE - Long.BYTES)
                .octet(FORMAT)
                .octet(kind.ordinal())
                .fixedLong(session)
                .number(number);
    }

    static byte[] call(long session, long number, int waitMillis, boolean create, String database, byte[] call) {
        ByteWriter out = head(Kind.CALL, session, number).number(waitMillis);
        if (number == 1) {
            out.number(create ? CREATE : 0).text(database);
        }
        return out.raw(call, 0, call.length).toBytes();
    }

    static byte[] more(long session, long number, int waitMillis, int receivedBytes) {
        return head(Kind.MORE, session, number)
                .number(waitMillis)
                .number(receivedBytes)
                .toBytes();
    }

    static byte[] cancel(long session, long number) {
        return head(Kind.CANCEL, session, number).toBytes();
    }

    static byte[] close(long session) {
        return head(Kind.CLOSE, session, 0).toBytes();
    }

    static byte[] discard(long session, long cursor) {
        return head(Kind.DISCARD, session, cursor).toBytes();
    }

    /**
     * Decodes a request.
     *
     * @throws MalformedMessageException if it is malformed, or has a format or kind from a newer version
     */
    static RemoteRequest decode(byte[] message) {
        ByteReader in = new ByteReader(message, MalformedMessageException::undecodable);
        int format = in.octet();
        int kind = in.octet();
        if (format != FORMAT || kind >= Kind.values().length) {
            throw new MalformedMessageException("the server does not support this message (format " + format + ", kind "
                    + kind + "): it runs an older version than the client");
        }
        Kind known = Kind.values()[kind];
        long session = in.fixedLong();
        long number = in.number();
        int waitMillis = known == Kind.CALL || known == Kind.MORE ? in.integer() : 0;
        boolean first = known == Kind.CALL && number == 1;
        boolean create = first && (in.number() & CREATE) != 0;
        String database = first ? in.text() : "";
        if (database.length() > HEADER_BYTES) { // the session would keep the name
            throw new MalformedMessageException(
                    "the database name has " + database.length() + " characters, which no valid name has");
        }
        int receivedBytes = known == Kind.MORE ? in.integer() : 0;
        return new RemoteRequest(known, session, number, waitMillis, create, database, receivedBytes, in);
    }
}
