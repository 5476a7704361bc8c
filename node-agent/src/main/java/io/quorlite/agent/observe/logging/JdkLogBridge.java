package io.quorlite.agent.observe.logging;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** A bridge that forwards {@code java.util.logging} records from libraries to SLF4J. */
public final class JdkLogBridge extends Handler {
    private static final SimpleFormatter FORMATTER = new SimpleFormatter();

    private JdkLogBridge() {}

    /** Installs the bridge in place of the JDK's default handler, which writes to standard error. */
    public static void install() {
        Logger root = Logger.getLogger("");
        for (Handler handler : root.getHandlers()) {
            root.removeHandler(handler);
        }
        root.addHandler(new JdkLogBridge());
    }

    @Override
    public void publish(LogRecord logRecord) {
        org.slf4j.Logger log =
                LoggerFactory.getLogger(logRecord.getLoggerName() == null ? "jdk" : logRecord.getLoggerName());
        int level = logRecord.getLevel().intValue();
        LoggingEventBuilder line = level >= Level.SEVERE.intValue()
                ? log.atError()
                : level >= Level.WARNING.intValue()
                        ? log.atWarn()
                        : level >= Level.INFO.intValue() ? log.atInfo() : log.atDebug();
        line.setCause(logRecord.getThrown()).log(FORMATTER.formatMessage(logRecord));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
