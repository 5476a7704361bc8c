package io.quorlite.agent.observe.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

/** Tests that the JSON log preserves messages exactly, including untrusted text. */
final class JsonLogLayoutTest {
    private static final String STRANGE =
            "GET /\u001b[2J\r\n{\"level\":\"INFO\"}\u202e \ud83d\ude00 \ud800 \"\\ übrig\t";

    private final JsonLogLayout layout = new JsonLogLayout();

    private String logged(String message, @Nullable Throwable failure, KeyValuePair... facts) {
        return logged(message, new Object[0], failure, facts);
    }

    private String logged(String message, Object[] arguments, @Nullable Throwable failure, KeyValuePair... facts) {
        LoggerContext context = new LoggerContext();
        layout.setContext(context);
        layout.start();
        LoggingEvent event =
                new LoggingEvent("", context.getLogger("io.quorlite.Some"), Level.WARN, message, failure, arguments);
        event.setKeyValuePairs(List.of(facts));
        return layout.doLayout(event);
    }

    private static JsonObject read(String line) {
        assertThat(line).endsWith("}\n").containsOnlyOnce("\n");
        return JsonParser.parseString(line).getAsJsonObject();
    }

    @Test
    void lineContainsOriginMessageAndKeyValuePairs() {
        layout.origin("n1", "c1f2");

        JsonObject line = read(logged(
                "n2 leads",
                null,
                new KeyValuePair("leader", "n2"),
                new KeyValuePair("term", 7L),
                new KeyValuePair("votes", true)));

        assertThat(line.remove("ts")).isEqualTo(line.get("time"));
        assertThat(line.remove("msg")).isEqualTo(line.get("message"));
        assertThat(line.remove("time").getAsString()).matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z");
        assertThat(line)
                .hasToString(
                        "{\"level\":\"WARN\",\"logger\":\"io.quorlite.Some\",\"message\":\"n2 leads\",\"node\":\"n1\",\"cluster\":\"c1f2\","
                                + "\"leader\":\"n2\",\"term\":7,\"votes\":true}");
    }

    @Test
    void namedPlaceholderBecomesField() {
        JsonObject line = read(logged("{} became leader term={} by={}", new Object[] {"a={}", 7L, "level={}"}, null));

        assertThat(line.get("message").getAsString()).isEqualTo("a={} became leader term=7 by=level={}");
        assertThat(line.get("term").getAsLong()).isEqualTo(7);
        assertThat(line.get("by").getAsString()).isEqualTo("level={}");
        assertThat(line.keySet()).containsExactly("time", "level", "logger", "message", "term", "by", "ts", "msg");
    }

    @Test
    void escapesControlCharactersLosslessly() {
        String line = logged(STRANGE, null, new KeyValuePair("member", STRANGE), new KeyValuePair("level", "none"));

        assertThat(line).doesNotContain("\u001b", "\r", "\u202e");
        assertThat(read(line).get("message").getAsString()).isEqualTo(STRANGE);
        assertThat(read(line).get("member").getAsString()).isEqualTo(STRANGE);
        assertThat(read(line).get("level").getAsString()).isEqualTo("WARN");
    }

    @Test
    void includesStackTraceOfException() {
        JsonObject line = read(logged("failed", new IllegalStateException("outer", new IOException("inner"))));

        assertThat(line.get("stack").getAsString().lines()).first().isEqualTo("java.io.IOException: inner");
    }

    @Test
    void convertsJsonLineToReadableText() {
        assertThat(JsonLogLayout.text(logged("all is well", null))).endsWith("Z WARN all is well");
        assertThat(JsonLogLayout.text(
                        logged("The port is used.\nTake another.", null, new KeyValuePair("exitCode", 1))))
                .isEqualTo("The port is used.\nTake another.");
        assertThat(JsonLogLayout.text(logged(STRANGE, null)))
                .as("as text for a person has it")
                .contains("GET /\\u001b[2J\\u000d\\u000a{")
                .doesNotContain("\u001b", "\n", "\u202e");
        assertThat(JsonLogLayout.text("{\"time\":\"20")).isEqualTo("{\"time\":\"20");
        assertThat(JsonLogLayout.text("# A fatal error")).isEqualTo("# A fatal error");
    }
}
