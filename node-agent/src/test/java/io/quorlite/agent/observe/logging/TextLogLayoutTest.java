package io.quorlite.agent.observe.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that untrusted text cannot forge log lines or inject terminal escape sequences. */
final class TextLogLayoutTest {
    private static final String FORGED = "2026-01-01T00:00:00.000Z INFO  Node all is well";

    private final TextLogLayout layout = new TextLogLayout();

    private String logged(String message, @Nullable Throwable failure) {
        LoggerContext context = new LoggerContext();
        layout.setContext(context);
        layout.start();
        return layout.doLayout(new LoggingEvent(
                "", context.getLogger("io.quorlite.Some"), Level.WARN, message + " {}", failure, new Object[] {"so"}));
    }

    @Test
    void logsOrdinaryTextUnchanged() {
        assertThat(logged("übrig: „n1“ … 10 %\tgood", null))
                .matches(
                        "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z WARN  Some übrig: „n1“ … 10 %\tgood so\n");
    }

    @Test
    void escapesLineBreaksAndControlCharactersInMessage() {
        assertThat(logged("GET /\u001b[2J\r\n" + FORGED + "\u202e", null))
                .endsWith("GET /\\u001b[2J\\u000d\\u000a" + FORGED + "\\u202e so\n")
                .containsOnlyOnce("\n");
    }

    @Test
    void sanitizesExceptionMessages() {
        Exception failure = new IllegalStateException("outer", new IOException("no \u001b[31mroute\n" + FORGED));

        assertThat(logged("failed", failure).lines().skip(1))
                .anyMatch(line -> line.equals("java.io.IOException: no \\u001b[31mroute"))
                .anyMatch(line -> line.startsWith("Wrapped by: java.lang.IllegalStateException: outer"))
                .noneMatch(line -> line.startsWith("2026"));
    }

    @Test
    void truncatesLongMessage() {
        assertThat(logged("x".repeat(1_000_000), null))
                .hasSizeBetween(LogText.MESSAGE_LENGTH_MAX, LogText.MESSAGE_LENGTH_MAX + 100);
    }
}
