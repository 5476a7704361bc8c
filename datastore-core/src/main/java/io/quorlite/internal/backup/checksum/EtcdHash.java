package io.quorlite.internal.backup.checksum;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;

/** The trailer of a snapshot saved by {@code etcdctl}: the SHA-256 of all preceding bytes. Stateless. */
public final class EtcdHash {
    public static final int LENGTH = 32;

    /** The size of a bbolt database is a multiple of this many bytes, which is how etcd detects an appended hash. */
    private static final int UNIT = 512;

    private EtcdHash() {}

    /** Returns whether a bbolt file of this size ends without a hash. */
    public static boolean isAbsent(long fileBytes) {
        return fileBytes % UNIT == 0;
    }

    /** Appends the hash to a database file, without a sync. */
    public static void append(Path file, Throttle throttle) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long length = channel.size();
            ByteBuffer hash = ByteBuffer.wrap(ChecksumTrailer.hash(channel, length, throttle));
            channel.position(length);
            while (hash.hasRemaining()) {
                channel.write(hash);
            }
        }
    }

    /**
     * Verifies the hash by reading the whole file.
     *
     * @return the hash in hexadecimal
     * @throws DamagedBackupException if the hash is missing or does not match
     */
    public static String check(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long length = channel.size() - LENGTH;
            if (length < 0 || length % UNIT != 0) {
                throw new DamagedBackupException(
                        "the etcd snapshot has no SHA-256 trailer: it is truncated, or was copied from etcd's"
                                + " data directory and may lack the newest writes; create a complete snapshot with 'etcdctl"
                                + " snapshot save'");
            }
            byte[] found = ChecksumTrailer.hash(channel, length, Throttle.none());
            ByteBuffer storedHash = ByteBuffer.allocate(LENGTH);
            while (storedHash.hasRemaining() && channel.read(storedHash, length + storedHash.position()) >= 0) {}
            HexFormat hex = HexFormat.of();
            if (!Arrays.equals(found, storedHash.array())) {
                throw new DamagedBackupException("the etcd snapshot is corrupt or truncated: its SHA-256 is "
                        + hex.formatHex(found) + ", but its trailer states " + hex.formatHex(storedHash.array()));
            }
            return hex.formatHex(found);
        }
    }
}
