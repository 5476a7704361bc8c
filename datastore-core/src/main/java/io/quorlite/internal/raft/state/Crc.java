package io.quorlite.internal.raft.state;

import java.util.zip.CRC32C;

/** The CRC-32C used in files and messages. */
public final class Crc {
    private Crc() {}

    public static int of(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
