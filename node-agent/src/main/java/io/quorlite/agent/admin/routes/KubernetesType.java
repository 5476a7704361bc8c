package io.quorlite.agent.admin.routes;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * The API version and kind of a stored Kubernetes object, read from its value. The value is protobuf with the prefix
 * {@code k8s\0}, JSON, or encrypted.
 */
record KubernetesType(String apiVersion, String kind) {
    static final KubernetesType OTHER = new KubernetesType("", "");

    private static final byte[] PROTOBUF = {'k', '8', 's', 0};
    private static final byte[] ENCRYPTED = "k8s:enc:".getBytes(StandardCharsets.US_ASCII);
    private static final int PROVIDER_MAX = 64;
    /**
     * The syntax of a Kubernetes API version or kind. Text that does not match is not displayed, because it is
     * untrusted client data that may be huge or contain terminal escape sequences.
     */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9./_-]{0,400}");

    /** Returns the API version and kind for display, or an empty string if the value is not a Kubernetes object. */
    String text() {
        return (apiVersion + " " + kind).strip();
    }

    /**
     * Detects the API version and kind of a value.
     *
     * @param value an array whose first {@code length} bytes are the value
     */
    static KubernetesType of(byte[] value, int length) {
        if (startsWith(value, length, PROTOBUF)) {
            return protobuf(value, length);
        }
        if (startsWith(value, length, ENCRYPTED)) {
            return new KubernetesType("", "encrypted by " + provider(value, length));
        }
        return length > 0 && value[0] == '{' ? json(value, length) : OTHER;
    }

    private static boolean startsWith(byte[] value, int length, byte[] prefix) {
        return length >= prefix.length && Arrays.equals(value, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Returns the encryption provider, such as {@code aescbc} in {@code k8s:enc:aescbc:v1:key1:…}. */
    private static String provider(byte[] value, int length) {
        int end = ENCRYPTED.length;
        while (end < length && end < ENCRYPTED.length + PROVIDER_MAX && Character.isLetterOrDigit(value[end])) {
            end++;
        }
        return new String(value, ENCRYPTED.length, end - ENCRYPTED.length, StandardCharsets.US_ASCII);
    }

    /**
     * Parses the API version and kind of a protobuf-encoded Kubernetes object. They are two strings in the first field,
     * a nested message. Their lengths are short enough for one-byte varints.
     */
    private static KubernetesType protobuf(byte[] value, int length) {
        int at = PROTOBUF.length;
        if (at + 2 > length || value[at] != 0x0a || value[at + 1] < 0) {
            return OTHER;
        }
        int end = Math.min(length, at + 2 + value[at + 1]);
        String apiVersion = "";
        String kind = "";
        for (at += 2; at + 2 <= end; at += 2 + value[at + 1]) {
            if (value[at + 1] < 0 || at + 2 + value[at + 1] > end) {
                return OTHER;
            }
            String text = new String(value, at + 2, value[at + 1], StandardCharsets.UTF_8);
            if (value[at] == 0x0a) {
                apiVersion = text;
            } else if (value[at] == 0x12) {
                kind = text;
            }
        }
        return named(apiVersion, kind);
    }

    private static KubernetesType named(String apiVersion, String kind) {
        boolean known = NAME.matcher(apiVersion).matches() && NAME.matcher(kind).matches();
        return known ? new KubernetesType(apiVersion, kind) : OTHER;
    }

    private static KubernetesType json(byte[] value, int length) {
        String apiVersion = "";
        String kind = "";
        try (JsonReader json = new JsonReader(
                new InputStreamReader(new ByteArrayInputStream(value, 0, length), StandardCharsets.UTF_8))) {
            json.beginObject();
            while (json.hasNext() && (apiVersion.isEmpty() || kind.isEmpty())) {
                String name = json.nextName();
                boolean text = json.peek() == JsonToken.STRING;
                if (text && name.equals("apiVersion")) {
                    apiVersion = json.nextString();
                } else if (text && name.equals("kind")) {
                    kind = json.nextString();
                } else {
                    json.skipValue();
                }
            }
        } catch (IOException | IllegalStateException notAnObject) {
            return OTHER;
        }
        return named(apiVersion, kind);
    }
}
