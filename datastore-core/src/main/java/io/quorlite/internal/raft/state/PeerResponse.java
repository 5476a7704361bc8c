package io.quorlite.internal.raft.state;

import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.transport.PeerUnavailableException;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.MalformedResponseException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The response to an RPC between members: one byte for the outcome, followed by either the value or the error kind's
 * name, a line feed and a message. Error kinds are sent by name so that a member of another version can detect unknown
 * ones.
 */
public final class PeerResponse {
    public enum Outcome {
        DONE,
        REFUSED,
        UNKNOWN
    }

    /** The bytes that precede the value. */
    public static final int HEADER_BYTES = 1;

    private final Outcome outcome;
    private final byte[] encoded;

    private PeerResponse(Outcome outcome, byte[] encoded) {
        this.outcome = outcome;
        this.encoded = encoded;
    }

    /** Writes the start of a successful response, for a caller that appends a large value without copying it. */
    public static ByteBuffer beginDone(ByteBuffer response) {
        return response.put((byte) Outcome.DONE.ordinal());
    }

    public static byte[] done(byte[] value) {
        return encode(Outcome.DONE, value);
    }

    public static byte[] done(long value) {
        return done(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    public static byte[] failed(Outcome outcome, ReplicationException reason) {
        String text = reason.kind().name() + "\n" + reason.getMessage();
        return encode(outcome, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Encodes the exception of a failed future as a response with the outcome {@code REFUSED}. */
    public static byte[] failed(Throwable error) {
        return failed(Outcome.REFUSED, reason(error));
    }

    public static PeerResponse decode(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] < 0 || bytes[0] >= Outcome.values().length) {
            return decode(failed(
                    Outcome.UNKNOWN,
                    new ReplicationException(Kind.TIMEOUT, "received a malformed response from another member")));
        }
        return new PeerResponse(Outcome.values()[bytes[0]], bytes);
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Returns a copy of the value. */
    public byte[] value() {
        return Arrays.copyOfRange(encoded, HEADER_BYTES, encoded.length);
    }

    /** Returns the value without copying it, as the remaining bytes of a heap buffer. */
    public ByteBuffer valueBuffer() {
        return ByteBuffer.wrap(encoded).position(HEADER_BYTES);
    }

    public long longValue() {
        MalformedResponseException.require(encoded.length >= HEADER_BYTES + Long.BYTES, "read index");
        return valueBuffer().getLong();
    }

    public ReplicationException reason() {
        String text = new String(value(), StandardCharsets.UTF_8);
        int end = text.indexOf('\n');
        String name = end < 0 ? text : text.substring(0, end);
        for (Kind kind : Kind.values()) {
            if (kind.name().equals(name)) {
                return new ReplicationException(kind, text.substring(end + 1));
            }
        }
        return new ReplicationException(Kind.LEADER_CHANGED, text);
    }

    /** Converts any exception to a {@link ReplicationException}. */
    public static ReplicationException reason(Throwable error) {
        Throwable cause = Futures.unwrap(error);
        if (cause instanceof ReplicationException known) {
            return known;
        }
        if (cause instanceof PeerUnavailableException lost) {
            return new ReplicationException(kind(lost), String.valueOf(lost.getMessage()));
        }
        return new ReplicationException(Kind.STOPPED, String.valueOf(cause));
    }

    private static Kind kind(PeerUnavailableException lost) {
        return switch (lost.reason()) {
            case NOT_CONNECTED, UNHANDLED -> Kind.NO_LEADER;
            case OVERLOADED -> Kind.OVERLOADED;
            case TOO_LARGE -> Kind.TOO_LARGE;
            case TIMEOUT -> Kind.TIMEOUT;
            case CONNECTION_LOST, FAILED -> Kind.LEADER_CHANGED;
        };
    }

    private static byte[] encode(Outcome outcome, byte[] value) {
        byte[] bytes = new byte[HEADER_BYTES + value.length];
        bytes[0] = (byte) outcome.ordinal();
        System.arraycopy(value, 0, bytes, HEADER_BYTES, value.length);
        return bytes;
    }
}
