package io.quorlite.node.internal.support.records;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Encodes and decodes the agent's system records as JSON. Unknown fields are ignored; missing fields become null, 0 or
 * false. Every release accepts a 64-bit integer as either a JSON number or a string; release 0.2 wrote such integers as
 * strings in the records about backups. Thread-safe.
 */
public final class RecordJson {
    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    private RecordJson() {}

    public static Bytes write(Object value) {
        return Bytes.utf8(GSON.toJson(value));
    }

    /**
     * Decodes a record.
     *
     * @throws IllegalArgumentException if the record is empty or malformed
     */
    public static <T> T read(SystemRecord systemRecord, Class<T> type) {
        try {
            T value = GSON.fromJson(new String(systemRecord.value().unsafeArray(), StandardCharsets.UTF_8), type);
            if (value != null) {
                return value;
            }
        } catch (JsonParseException e) {
            throw new IllegalArgumentException(
                    "the system record " + systemRecord.name() + " in the cluster metadata is corrupt", e);
        }
        throw new IllegalArgumentException(
                "the system record " + systemRecord.name() + " in the cluster metadata is empty");
    }

    /** Returns the decoded record, or empty if it is missing or in a format that this version cannot read. */
    public static <T> Optional<T> readIfPossible(Optional<SystemRecord> stored, Class<T> type) {
        try {
            return stored.map(systemRecord -> read(systemRecord, type));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }
}
