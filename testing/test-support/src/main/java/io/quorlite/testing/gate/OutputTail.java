package io.quorlite.testing.gate;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** An output stream that keeps only the most recent bytes written to it. Thread-safe. */
final class OutputTail extends OutputStream {
    private final byte[] ring;
    private long written;

    OutputTail(int bytesMax) {
        this.ring = new byte[bytesMax];
    }

    @Override
    public synchronized void write(int value) {
        ring[(int) (written++ % ring.length)] = (byte) value;
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        for (int i = 0; i < length; i++) {
            write(bytes[offset + i]);
        }
    }

    /** Returns the retained output as UTF-8 text and empties the buffer. */
    synchronized String drain() {
        byte[] tail = new byte[(int) Math.min(written, ring.length)];
        long dropped = written - tail.length;
        for (int i = 0; i < tail.length; i++) {
            tail[i] = ring[(int) ((dropped + i) % ring.length)];
        }
        written = 0;
        String text = new String(tail, StandardCharsets.UTF_8);
        return dropped == 0 ? text : "[" + dropped + " earlier bytes omitted]\n" + text;
    }
}
