package io.quorlite.node.internal.support.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.LongSerializationPolicy;
import com.google.gson.stream.JsonReader;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The JSON encoding for the admin API and for the output of CLI commands. 64-bit integers are encoded as strings, and
 * null fields are omitted.
 */
public final class Json {
    private static final Gson GSON = new GsonBuilder()
            .disableHtmlEscaping()
            .setLongSerializationPolicy(LongSerializationPolicy.STRING)
            .registerTypeAdapterFactory(InliningAdapter.FACTORY)
            .create();

    private Json() {}

    public static String write(Object value) {
        return GSON.toJson(value);
    }

    public static JsonElement tree(Object value) {
        return GSON.toJsonTree(value);
    }

    /**
     * Parses JSON.
     *
     * @throws AgentException if {@code text} is not valid JSON for {@code type}
     */
    public static <T> T read(String text, Class<T> type) {
        return parsed(() -> GSON.fromJson(text, type));
    }

    /** Parses the reader's next value. Fails as {@link #read(String, Class)} does. */
    public static <T> T read(JsonReader reader, Class<T> type) {
        return parsed(() -> GSON.<T>fromJson(reader, type));
    }

    private static <T> T parsed(Supplier<@Nullable T> parser) {
        try {
            T value = parser.get();
            if (value == null) {
                throw malformed("the body is empty or null");
            }
            return value;
        } catch (JsonParseException | NumberFormatException e) {
            throw malformed(String.valueOf(e.getMessage()));
        }
    }

    private static AgentException malformed(String problem) {
        return new AgentException(ErrorKind.USAGE, "MALFORMED", "invalid or unexpected JSON: " + problem, "");
    }
}
