package io.quorlite.internal.etcdformat.bolt;

import java.io.IOException;

/** Thrown if a file is not a bbolt database, or its structure is corrupt. */
public final class CorruptBoltException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptBoltException(String message) {
        super(message);
    }
}
