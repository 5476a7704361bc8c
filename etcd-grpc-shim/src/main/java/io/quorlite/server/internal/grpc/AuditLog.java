package io.quorlite.server.internal.grpc;

import io.quorlite.internal.support.Loggers;
import io.quorlite.server.internal.flow.ClientName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import org.slf4j.Logger;

/**
 * Writes one line for each administrative change, each copy of the data, and denied requests, under a logger of its
 * own. Callers pass no secrets. Thread-safe; no method blocks.
 */
public final class AuditLog {
    public static final String LOGGER = "io.quorlite.audit";
    public static final String OK = "ok";

    private static final int DENIALS_PER_MINUTE = 60;
    private static final int VALUE_CHARS_MAX = 1_000;
    private static final String LINE = "caller={} address={} action={} object={} outcome={}";
    private static final Logger log = Loggers.getLogger(LOGGER);

    private final RejectionLog denials =
            new RejectionLog(log, DENIALS_PER_MINUTE, Duration.ofMinutes(1), System::nanoTime);

    /** Logs an action that no client has requested. */
    public static void ofNode(String action, String object) {
        write("(node)", "", action, object, OK);
    }

    /** @param outcome {@link #OK}, or the code of an error */
    public static void write(String caller, String address, String action, String object, String outcome) {
        log.info(LINE, word(caller), word(address), word(action), word(object), word(outcome));
    }

    /** Logs a denied request, within this object's rate limit, with the number of denials omitted before it. */
    public void denied(String caller, String address, String action, String object) {
        if (denials.admit()) {
            log.info(
                    LINE + " omitted={}",
                    word(caller),
                    word(address),
                    word(action),
                    word(object),
                    "denied",
                    denials.takeSuppressed());
        }
    }

    public void denied(ClientName client, String action, String object) {
        denied(client.userText(), client.addressText(), action, object);
    }

    /** Percent-encodes spaces, equals signs and control characters, so that a user's text cannot forge a field. */
    private static String word(String text) {
        StringBuilder word = new StringBuilder();
        text.codePoints().limit(VALUE_CHARS_MAX).forEach(c -> {
            if (c == '%' || c == '=' || Character.isSpaceChar(c) || Character.isISOControl(c)) {
                word.append(HexFormat.of()
                        .withPrefix("%")
                        .withUpperCase()
                        .formatHex(Character.toString(c).getBytes(StandardCharsets.UTF_8)));
            } else {
                word.appendCodePoint(c);
            }
        });
        return word.isEmpty() ? "-" : word.toString();
    }
}
