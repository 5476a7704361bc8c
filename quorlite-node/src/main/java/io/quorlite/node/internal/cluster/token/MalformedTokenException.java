package io.quorlite.node.internal.cluster.token;

/**
 * Thrown if a string is not a join token or is truncated. The message is user-facing and does not contain the token's
 * secret.
 */
public final class MalformedTokenException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    MalformedTokenException(String message) {
        super(message);
    }
}
