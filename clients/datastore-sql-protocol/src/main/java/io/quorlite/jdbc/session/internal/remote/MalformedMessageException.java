package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.ByteReader;

/** Thrown if a message of the remote SQL protocol cannot be decoded. */
final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedMessageException(String message) {
        super(message);
    }

    /** Returns the exception for a problem that a {@link ByteReader} has found. */
    static MalformedMessageException undecodable(String problem) {
        return new MalformedMessageException("malformed SQL protocol message: " + problem);
    }
}
