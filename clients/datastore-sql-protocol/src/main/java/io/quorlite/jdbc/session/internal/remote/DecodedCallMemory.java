package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import java.util.function.LongConsumer;

/** Charges the decoded values of a session's running call to the {@link SessionHost}. Not thread-safe. */
final class DecodedCallMemory implements LongConsumer {
    /** The bytes that are charged at a time. A smaller call, such as a commit, is never rejected. */
    static final int STEP_BYTES = 64 << 10;

    /** The multiple of the host's limit that the calls which it has admitted may reach while they are decoded. */
    private static final int OVERDRAFT = 3;

    private final SessionHost host;
    private long chargedBytes;
    private long pendingBytes;

    /** Stops the decoding. */
    private static final class OverdrawnException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    DecodedCallMemory(SessionHost host) {
        this.host = host;
    }

    /** Decodes a call. The caller must call {@link #release} after the call has run or failed. */
    SessionCall decode(ByteReader in) throws SessionException {
        try {
            return SessionCall.decode(in, this);
        } catch (OverdrawnException e) {
            long othersBytes = host.heldBytes() - chargedBytes;
            throw othersBytes < host.limits().bytesMax() / 2
                    ? new SessionException(
                            Condition.TOO_LARGE,
                            "the request's parameters exceed the limit of " + (bytesMax() >> 20)
                                    + " MiB of the server's heap; send fewer at a time")
                    : new SessionException(
                            Condition.NO_MEMORY,
                            "the server has too little memory for the request's parameters; retry later");
        }
    }

    @Override
    public void accept(long bytes) {
        pendingBytes += bytes;
        if (pendingBytes >= STEP_BYTES) {
            host.addHeldBytes(pendingBytes);
            chargedBytes += pendingBytes;
            pendingBytes = 0;
            if (host.heldBytes() > bytesMax()) {
                throw new OverdrawnException();
            }
        }
    }

    private long bytesMax() {
        return OVERDRAFT * Math.min(host.limits().bytesMax(), Long.MAX_VALUE / OVERDRAFT);
    }

    void release() {
        if (chargedBytes > 0) {
            host.addHeldBytes(-chargedBytes);
        }
        chargedBytes = 0;
        pendingBytes = 0;
    }
}
