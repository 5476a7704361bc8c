package io.quorlite.internal.raft.transport;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bulk bytes that are in transit on one connection, so that a heartbeat never waits long in the buffers of
 * the kernel or of a router. The sender inserts markers between the frames, and the peer echoes each marker when it
 * reads it. The window grows while the echoes return promptly, and shrinks when they are delayed.
 *
 * <p>Positions count the bulk bytes since the connection was opened. Not thread-safe; does no I/O.
 */
final class SendWindow {
    /** The smallest window, which a link of 256 kbit/s carries in a quarter of a second. */
    static final int BYTES_MIN = 8 << 10;

    static final int BYTES_INITIAL = 16 << 10;
    static final int BYTES_MAX = 16 << 20;

    /** The delay that bulk data may add to the round-trip time of an empty link. */
    private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /** The time without a measurement after which the window restarts from its initial size. */
    private static final long MEASUREMENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final int GROWTH = 3;
    private static final int MARKERS_PER_WINDOW = 4;
    private static final int FRAGMENT_BYTES_MAX = 256 << 10;

    /**
     * A flow control frame (marker) that the peer has not echoed yet, with the number of bytes that were in transit
     * when the marker was sent.
     */
    private record Marker(long position, long sentNanos, long inTransit) {}

    private final Queue<Marker> markers = new ArrayDeque<>();
    private long bytes = BYTES_INITIAL;
    private long sent;
    private long marked;
    private long received;
    private long measuredNanos;
    private long emptyLinkNanos = Long.MAX_VALUE; // the shortest measured round trip, taken as that of an idle link

    /**
     * Returns how many bytes of a frame to write now: the whole remainder if it fits, one fragment if it does not, and
     * 0 if the window is full.
     */
    int allowance(int remainingBytes, long nowNanos) {
        if (bytes > BYTES_INITIAL && markers.isEmpty() && nowNanos - measuredNanos > MEASUREMENT_NANOS_MAX) {
            bytes = BYTES_INITIAL; // the last measurement is old, and the link may have changed
        }
        long free = bytes - (sent - received);
        if (free <= 0) {
            return 0;
        }
        return remainingBytes <= free
                ? remainingBytes
                : (int) Math.min(remainingBytes, Math.min(bytes / MARKERS_PER_WINDOW, FRAGMENT_BYTES_MAX));
    }

    /** Records that {@code count} bytes were written, and returns the position after them. */
    long sent(int count) {
        sent += count;
        return sent;
    }

    /**
     * Returns the number of bulk bytes sent so far if the caller must now send a marker, or 0 if none is due. A marker
     * is a frame that the peer echoes to acknowledge those bytes. A connection that uses less than half of its window
     * needs no markers.
     */
    long nextMarker(long nowNanos) {
        if (sent - received < bytes / 2 || sent - Math.max(marked, received) < bytes / MARKERS_PER_WINDOW) {
            return 0;
        }
        marked = sent;
        markers.add(new Marker(sent, nowNanos, sent - received));
        return sent;
    }

    /** Records that the peer has read everything up to {@code position}, as its response to a request proves. */
    void received(long position) {
        received = Math.max(received, position);
    }

    /** Records the round-trip time of a ping. */
    void roundTrip(long nanos) {
        emptyLinkNanos = Math.min(emptyLinkNanos, nanos);
    }

    /** Resizes the window according to the delay of a marker's echo. Ignores an echo that was not expected. */
    void echoed(long position, long nowNanos) {
        Marker marker = markers.peek();
        if (marker == null || marker.position() != position) {
            return;
        }
        markers.remove();
        received(position);
        measuredNanos = nowNanos;
        long nanos = Math.max(1, nowNanos - marker.sentNanos());
        roundTrip(nanos);
        if (nanos > emptyLinkNanos + QUEUE_NANOS && bytes == BYTES_MIN && marker.inTransit() < BYTES_INITIAL) {
            emptyLinkNanos =
                    nanos; // so few bytes cannot cause this delay, so the link's base round-trip time has grown
        }
        long allowedNanos = emptyLinkNanos + QUEUE_NANOS;
        long fitting = (long) ((double) marker.inTransit() * allowedNanos / nanos);
        bytes = nanos <= allowedNanos
                ? Math.max(bytes, Math.min(fitting, GROWTH * marker.inTransit()))
                : Math.min(bytes, fitting);
        bytes = Math.max(BYTES_MIN, Math.min(BYTES_MAX, bytes));
    }
}
