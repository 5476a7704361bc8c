package io.quorlite.agent.observe.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Sends the log to the destinations in etcd's {@code --log-outputs}, instead of only to standard error. */
public final class LogOutputs {
    /** The most rotated files that Logback keeps. */
    private static final int FILES_MAX = 20;

    /** The destinations that mean standard error. Under systemd, standard error goes to the journal. */
    private static final Set<String> STANDARD_ERROR = Set.of("default", "stderr", "systemd/journal");

    private LogOutputs() {}

    /**
     * The rotation of log files.
     *
     * @param files the number of rotated files to keep, or 0 for the maximum of 20
     */
    public record Rotation(long bytesMax, int files, boolean compressed) {}

    /**
     * Replaces the log's destinations.
     *
     * @param rotation null to let files grow
     * @throws AgentException if a file cannot be opened
     */
    public static void set(List<String> outputs, @Nullable Rotation rotation) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return;
        }
        Logger root = context.getLogger("ROOT");
        for (String output : outputs) {
            if (STANDARD_ERROR.contains(output)) {
                continue;
            }
            OutputStreamAppender<ILoggingEvent> appender =
                    output.equals("stdout") ? new ConsoleAppender<>() : file(context, output, rotation);
            appender.setContext(context);
            appender.setEncoder(AgentLogging.encoder(context));
            appender.start();
            if (!appender.isStarted()) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "cannot open the log file " + output + "; check its directory and permissions");
            }
            root.addAppender(new QueuedAppender(appender));
        }
        if (!outputs.isEmpty() && outputs.stream().noneMatch(STANDARD_ERROR::contains)) {
            root.detachAppender(AgentLogging.OUTPUT);
        }
    }

    private static FileAppender<ILoggingEvent> file(LoggerContext context, String path, @Nullable Rotation rotation) {
        FileAppender<ILoggingEvent> appender = rotation == null ? new FileAppender<>() : new RollingFileAppender<>();
        appender.setName(path);
        appender.setFile(path);
        if (rotation != null && appender instanceof RollingFileAppender<ILoggingEvent> rolling) {
            FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
            window.setContext(context);
            window.setParent(rolling);
            window.setFileNamePattern(path + (rotation.compressed() ? ".%i.gz" : ".%i"));
            window.setMaxIndex(rotation.files() <= 0 ? FILES_MAX : Math.min(rotation.files(), FILES_MAX));
            window.start();
            SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
            trigger.setContext(context);
            trigger.setMaxFileSize(new FileSize(rotation.bytesMax()));
            trigger.start();
            rolling.setRollingPolicy(window);
            rolling.setTriggeringPolicy(trigger);
        }
        return appender;
    }
}
