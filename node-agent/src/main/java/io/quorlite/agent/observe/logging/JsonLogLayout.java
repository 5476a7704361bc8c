package io.quorlite.agent.observe.logging;

import ch.qos.logback.classic.pattern.RootCauseFirstThrowableProxyConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.event.KeyValuePair;

/** The JSON log layout: one object per line, with the event's named values as fields. */
public final class JsonLogLayout extends LayoutBase<ILoggingEvent> {
    private static final String BEGIN = "{\"time\":";
    /**
     * The name of the JSON field with the exit code. Only the node's final log entry, which gives the reason for
     * exiting, has this field.
     */
    static final String EXIT_CODE = "exitCode";

    /** Matches a placeholder in a log message, with its optional {@code name=} prefix. */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?:(\\w+)=)?\\{\\}");

    private final ThrowableProxyConverter stack = new RootCauseFirstThrowableProxyConverter();
    /** The node name and cluster ID, which every line includes. */
    private volatile Map<String, String> origin = Map.of();

    @Override
    public void start() {
        stack.setOptionList(List.of(TextLogLayout.FRAMES_MAX));
        stack.start();
        super.start();
    }

    void origin(String node, String cluster) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("node", node);
        if (!cluster.isEmpty()) {
            fields.put("cluster", cluster);
        }
        origin = fields;
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("level", event.getLevel().toString());
        fields.put("logger", event.getLoggerName());
        String message = LogText.shortened(String.valueOf(event.getFormattedMessage()), LogText.MESSAGE_LENGTH_MAX);
        fields.put("message", message);
        fields.putAll(origin);
        addNamedArguments(event, fields);
        if (event.getKeyValuePairs() != null) {
            for (KeyValuePair fact : event.getKeyValuePairs()) {
                fields.putIfAbsent(fact.key, fact.value == null ? "" : fact.value);
            }
        }
        if (event.getThrowableProxy() != null) {
            fields.put("stack", LogText.shortened(stack.convert(event), LogText.STACK_LENGTH_MAX));
        }
        String time = TextLogLayout.TIME.format(event.getInstant());
        // log pipelines for etcd expect these two names
        fields.put("ts", time);
        fields.put("msg", message);
        StringBuilder object = new StringBuilder(BEGIN).append(LogText.quoted(time));
        fields.forEach((name, value) ->
                object.append(',').append(LogText.quoted(name)).append(':').append(value(value)));
        return object.append("}\n").toString();
    }

    /** Adds a field for each named placeholder in the message, such as {@code term={}}. */
    private static void addNamedArguments(ILoggingEvent event, Map<String, Object> fields) {
        Object[] arguments = event.getArgumentArray();
        if (arguments == null || event.getMessage() == null) {
            return;
        }
        Matcher placeholder = PLACEHOLDER.matcher(event.getMessage());
        for (int i = 0; i < arguments.length && placeholder.find(); i++) {
            if (placeholder.group(1) != null && arguments[i] != null) {
                fields.putIfAbsent(placeholder.group(1), arguments[i]);
            }
        }
    }

    private static String value(Object value) {
        boolean isPlain = value instanceof Boolean || value instanceof Integer || value instanceof Long;
        return isPlain
                ? value.toString()
                : LogText.quoted(LogText.shortened(value.toString(), LogText.MESSAGE_LENGTH_MAX));
    }

    /** Converts a JSON log line to readable text. Returns any other line unchanged. */
    public static String text(String line) {
        if (!line.startsWith(BEGIN)) {
            return line;
        }
        try {
            JsonObject object = JsonParser.parseString(line).getAsJsonObject();
            boolean last = object.has(EXIT_CODE);
            String message = LogText.printable(object.get("message").getAsString(), last ? "\t\n" : "\t");
            return last
                    ? message
                    : object.get("time").getAsString() + " "
                            + object.get("level").getAsString() + " " + message;
        } catch (JsonParseException | IllegalStateException | NullPointerException e) {
            return line; // for example a line that was truncated when the process was killed
        }
    }
}
