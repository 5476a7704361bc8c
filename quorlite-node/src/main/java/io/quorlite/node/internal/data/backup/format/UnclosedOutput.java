package io.quorlite.node.internal.data.backup.format;

import java.io.IOException;
import java.io.OutputStream;

/** Passes writes on to another stream, but neither flushes nor closes that stream. */
class UnclosedOutput extends OutputStream {
    private final OutputStream delegate;

    UnclosedOutput(OutputStream delegate) {
        this.delegate = delegate;
    }

    @Override
    public void write(int b) throws IOException {
        delegate.write(b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        delegate.write(bytes, offset, length);
    }
}
