package io.quorlite.benchmarks.backups;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.internal.etcdformat.bolt.BoltWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Random;

/**
 * Generates an etcd snapshot file with a given number of keys, each written once. Restoring it fills a store faster
 * than puts do.
 */
final class FilledSnapshot {
    static final int VALUE_BYTES = 1024;

    private FilledSnapshot() {}

    static void write(Path file, int keys) throws IOException, GeneralSecurityException {
        Files.createFile(file);
        try (BoltWriter database = BoltWriter.open(file)) {
            database.begin("key");
            Random random = new Random(42);
            byte[] value = new byte[VALUE_BYTES];
            for (int i = 0; i < keys; i++) {
                random.nextBytes(value);
                long revision = 2L + i; // etcd's first write has revision 2
                byte[] at = ByteBuffer.allocate(2 * Long.BYTES + 1)
                        .putLong(revision)
                        .put((byte) '_')
                        .putLong(0)
                        .array();
                database.put(at, put(i, revision, value));
            }
            database.begin("lease");
            database.begin("meta");
            database.finish();
        }
        MessageDigest hash = MessageDigest.getInstance("SHA-256");
        try (DigestInputStream in = new DigestInputStream(Files.newInputStream(file), hash)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        Files.write(file, hash.digest(), StandardOpenOption.APPEND);
    }

    private static byte[] put(int key, long revision, byte[] value) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(String.format(Locale.ROOT, "/registry/benchmark/%08d", key)))
                .setValue(ByteString.copyFrom(value))
                .setCreateRevision(revision)
                .setModRevision(revision)
                .setVersion(1)
                .build()
                .toByteArray();
    }
}
