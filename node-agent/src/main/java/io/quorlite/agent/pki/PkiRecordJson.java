package io.quorlite.agent.pki;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.nio.charset.StandardCharsets;

/**
 * Encodes and decodes the JSON system records (replicated cluster metadata) for certificates and joins. Unknown fields
 * are ignored; missing fields become null, 0 or false. Thread-safe.
 */
public final class PkiRecordJson {
    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    private PkiRecordJson() {}

    public static Bytes write(Object value) {
        return Bytes.utf8(GSON.toJson(value));
    }

    /**
     * Decodes a record that {@link #write} encoded.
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
            throw new IllegalArgumentException("the system record " + systemRecord.name() + " is corrupt", e);
        }
        throw new IllegalArgumentException("the system record " + systemRecord.name() + " is empty");
    }
}
