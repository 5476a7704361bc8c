package io.quorlite.server.internal.hrana;

import io.quorlite.server.internal.hrana.StreamState.Kind;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The opaque string that a Hrana client sends with its next request to continue its stream (SQL session). It is not
 * signed: a forged baton gives a client only a new stream with settings that the client could choose itself. Nodes of
 * different releases exchange batons through clients, so the format must stay compatible.
 *
 * @param stream the random id of the stream, which stays the same on other nodes
 * @param sequence the number of earlier batons of the stream; distinguishes a stale baton from a newer one that another
 *     node issued
 * @param nonce a random string, so that two nodes never issue the same baton
 */
record Baton(String stream, long sequence, String nonce, StreamState state) {
    private static final Pattern TEXT =
            Pattern.compile("([\\w-]{16})\\.(\\d{1,18})\\.([\\w-]{16})\\.([ptx])([01d])([01])");

    /** Parses a baton. Returns null if the string is malformed. */
    static @Nullable Baton parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        Kind kind = switch (parts.group(4)) {
            case "p" -> Kind.PORTABLE;
            case "t" -> Kind.TRANSACTION;
            default -> Kind.PINNED;
        };
        Boolean foreignKeys = parts.group(5).equals("d") ? null : parts.group(5).equals("1");
        return new Baton(
                parts.group(1),
                Long.parseLong(parts.group(2)),
                parts.group(3),
                new StreamState(kind, foreignKeys, parts.group(6).equals("1")));
    }

    String text() {
        String kind = switch (state.kind()) {
            case PORTABLE -> "p";
            case TRANSACTION -> "t";
            case PINNED -> "x";
        };
        Boolean foreignKeys = state.foreignKeys();
        return stream + "." + sequence + "." + nonce + "." + kind
                + (foreignKeys == null ? "d" : foreignKeys ? "1" : "0") + (state.queryOnly() ? "1" : "0");
    }
}
