package io.quorlite.internal.backup.checksum;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * The checksum trailer of a backup: a last line with the SHA-256 of all preceding bytes. SQLite ignores the trailer,
 * because it reads only as many pages as the database header declares. Stateless.
 */
public final class ChecksumTrailer {
    private static final String START = "\nquorlite-backup sha256 ";
    private static final int HASH_LENGTH = 64;
    public static final int LENGTH = START.length() + HASH_LENGTH + 1;
    private static final int BUFFER_BYTES = 1 << 16;

    private ChecksumTrailer() {}

    /** Appends the trailer to {@code file} and syncs the file. */
    public static void append(Path file, Throttle throttle) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long length = channel.size();
            ByteBuffer trailer =
                    ByteBuffer.wrap(text(hex(channel, length, throttle)).getBytes(StandardCharsets.US_ASCII));
            channel.position(length);
            while (trailer.hasRemaining()) {
                channel.write(trailer);
            }
            channel.force(true);
        }
    }

    /** Removes the trailer, so that the database can be modified. */
    public static void remove(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            var unused = channel.truncate(channel.size() - LENGTH);
        }
    }

    /** Checks that the file ends with a trailer, without verifying the hash. */
    public static void requirePresent(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var unused = read(channel);
        }
    }

    /**
     * Verifies the trailer by reading the whole file.
     *
     * @return the hash in hexadecimal
     * @throws DamagedBackupException if the trailer is missing or the hash does not match
     */
    public static String check(Path file, Throttle throttle) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            String storedHash = read(channel);
            String found = hex(channel, channel.size() - LENGTH, throttle);
            if (!found.equals(storedHash)) {
                throw new DamagedBackupException("checksum mismatch: the backup's SHA-256 is " + found + ", but was "
                        + storedHash + " when the backup was created");
            }
            return found;
        }
    }

    private static String read(FileChannel channel) throws IOException {
        long start = channel.size() - LENGTH;
        if (start > 0) {
            ByteBuffer trailer = ByteBuffer.allocate(LENGTH);
            while (trailer.hasRemaining() && channel.read(trailer, start + trailer.position()) >= 0) {}
            String text = new String(trailer.array(), StandardCharsets.US_ASCII);
            String hash = text.substring(START.length(), START.length() + HASH_LENGTH);
            if (text.equals(text(hash))) {
                return hash;
            }
        }
        throw new DamagedBackupException("the file is truncated or is not a backup: its checksum trailer is missing");
    }

    private static String text(String hash) {
        return START + hash + "\n";
    }

    private static String hex(FileChannel channel, long length, Throttle throttle) throws IOException {
        return HexFormat.of().formatHex(hash(channel, length, throttle));
    }

    /** Returns the SHA-256 of a file's first {@code length} bytes. */
    static byte[] hash(FileChannel channel, long length, Throttle throttle) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        byte[] buffer = new byte[BUFFER_BYTES];
        channel.position(0);
        InputStream in = Channels.newInputStream(channel);
        for (long left = length; left > 0; ) {
            int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (read < 0) {
                throw new DamagedBackupException("the file was truncated while it was being read");
            }
            digest.update(buffer, 0, read);
            left -= read;
            throttle.step();
        }
        return digest.digest();
    }
}
