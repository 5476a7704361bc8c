package io.quorlite.agent.observe.logging;

import ch.qos.logback.classic.pattern.RootCauseFirstThrowableProxyConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The human-readable log layout: one line per event, followed by the stack trace if there is one. */
final class TextLogLayout extends LayoutBase<ILoggingEvent> {
    static final String FRAMES_MAX = "12";
    static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    /** Matches line breaks in a stack trace that come from an exception's message and not from its frames. */
    private static final Pattern STRAY_LINE = Pattern.compile("\n(?!\t|Wrapped by: |$)");

    private final ThrowableProxyConverter stack = new RootCauseFirstThrowableProxyConverter();

    @Override
    public void start() {
        stack.setOptionList(List.of(FRAMES_MAX));
        stack.start();
        super.start();
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        String logger = event.getLoggerName();
        String message = String.valueOf(event.getFormattedMessage());
        String line = TIME.format(event.getInstant())
                + String.format(" %-5s ", event.getLevel())
                + logger.substring(logger.lastIndexOf('.') + 1) + " "
                + LogText.printable(LogText.shortened(message, LogText.MESSAGE_LENGTH_MAX), "\t") + "\n";
        if (event.getThrowableProxy() == null) {
            return line;
        }
        String frames = STRAY_LINE.matcher(stack.convert(event)).replaceAll("\n\t");
        return line
                + LogText.printable(LogText.shortened(frames, LogText.STACK_LENGTH_MAX), "\t\n")
                        .stripTrailing()
                + "\n";
    }
}
