package io.quorlite.internal.system;

import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The limits for the keys that start with a prefix. Each quota is one system record, whose name encodes the prefix and
 * whose value holds the limits as three 64-bit numbers. A limit of 0 means no limit.
 *
 * @param bytes the limit on the bytes of all stored versions
 * @param keys the limit on the number of live keys
 * @param writesPerSecond the limit on the requests that put a key, over all members
 */
public record PrefixQuota(Bytes prefix, long bytes, long keys, long writesPerSecond) {
    /** The start of the name of each quota's system record. */
    public static final String RECORDS = "quota/";

    public static final int COUNT_MAX = 1_000;
    public static final int PREFIX_BYTES_MAX = 128;
    public static final long WRITES_PER_SECOND_MAX = 1_000_000;

    public PrefixQuota {
        if (prefix.isEmpty() || prefix.length() > PREFIX_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the prefix must have 1 to " + PREFIX_BYTES_MAX + " bytes, not " + prefix.length());
        }
        if (bytes < 0 || keys < 0 || writesPerSecond < 0) {
            throw new IllegalArgumentException("a limit must not be negative");
        }
        if (writesPerSecond > WRITES_PER_SECOND_MAX) {
            throw new IllegalArgumentException(
                    "the writes per second must be at most " + WRITES_PER_SECOND_MAX + ", not " + writesPerSecond);
        }
    }

    /**
     * Returns the quotas among {@code records}, in the order of their prefixes. Skips records that are not valid
     * quotas.
     */
    public static List<PrefixQuota> in(List<SystemRecord> records) {
        return records.stream()
                .filter(record -> record.name().startsWith(RECORDS))
                .flatMap(record -> decode(record).stream())
                .sorted(Comparator.comparing(PrefixQuota::prefix))
                .toList();
    }

    private static Optional<PrefixQuota> decode(SystemRecord record) {
        ByteBuffer value = ByteBuffer.wrap(record.value().unsafeArray());
        try {
            Bytes prefix =
                    Bytes.wrap(Base64.getUrlDecoder().decode(record.name().substring(RECORDS.length())));
            return Optional.of(new PrefixQuota(prefix, value.getLong(), value.getLong(), value.getLong()));
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return Optional.empty(); // malformed: an embedding application can write any system record
        }
    }

    public String recordName() {
        return RECORDS + Base64.getUrlEncoder().withoutPadding().encodeToString(prefix.unsafeArray());
    }

    public Bytes recordValue() {
        ByteBuffer value = ByteBuffer.allocate(3 * Long.BYTES);
        return Bytes.wrap(
                value.putLong(bytes).putLong(keys).putLong(writesPerSecond).array());
    }
}
