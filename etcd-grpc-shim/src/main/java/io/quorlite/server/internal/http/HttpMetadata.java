package io.quorlite.server.internal.http;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Converts HTTP request headers to gRPC metadata as grpc-gateway does, and also passes on {@code traceparent}. */
final class HttpMetadata {
    private static final String PREFIX = "grpc-metadata-";
    private static final String TIMEOUT = "Grpc-Timeout";

    private HttpMetadata() {}

    static Metadata of(HttpHeaders headers) {
        Metadata metadata = new Metadata();
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (name.equals("authorization") || name.equals("traceparent")) {
                put(metadata, name, header.getValue());
            } else if (name.length() > PREFIX.length() && name.startsWith(PREFIX)) {
                put(metadata, name.substring(PREFIX.length()), header.getValue());
            }
        }
        return metadata;
    }

    static void put(Metadata metadata, String name, String value) {
        try {
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                metadata.put(
                        Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER),
                        Base64.getDecoder().decode(value));
            } else {
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
            }
        } catch (IllegalArgumentException none) {
            return; // skip the invalid header: a gRPC client could not send it either
        }
    }

    /** Returns the {@code Grpc-Timeout} header in nanoseconds, or null if it is missing or malformed. */
    static @Nullable Long timeoutNanos(HttpHeaders headers) {
        String text = headers.get(TIMEOUT);
        if (text == null || !text.matches("\\d{1,8}[HMSmun]")) {
            return null;
        }
        long number = Long.parseLong(text.substring(0, text.length() - 1));
        return switch (text.charAt(text.length() - 1)) {
            case 'H' -> TimeUnit.HOURS.toNanos(number);
            case 'M' -> TimeUnit.MINUTES.toNanos(number);
            case 'S' -> TimeUnit.SECONDS.toNanos(number);
            case 'm' -> TimeUnit.MILLISECONDS.toNanos(number);
            case 'u' -> TimeUnit.MICROSECONDS.toNanos(number);
            default -> number;
        };
    }
}
