package io.quorlite.agent.observe.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.server.internal.grpc.AuditLog;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Configures logging to standard error in code, because parsing an XML configuration adds 100 ms to each start. A node
 * uses its configured log level; levels below INFO include SOFAJRaft's logs. CLI commands print their own output and so
 * log only errors, unless {@code NODE_AGENT_LOG_LEVEL} sets another level.
 */
public final class AgentLogging extends ContextAwareBase implements Configurator {
    /**
     * The JDK logger on which gRPC prints a stack trace for each stream that a client abandons with unread messages. It
     * is held in a field because the JDK discards unreferenced loggers along with their levels.
     */
    private static final java.util.logging.Logger GRPC_HANDLER_LOGGER =
            java.util.logging.Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

    static final String OUTPUT = "stderr";

    private static final class Output extends ConsoleAppender<ILoggingEvent> {
        private volatile @Nullable RotatingLog file;

        @Override
        protected void writeOut(ILoggingEvent event) throws IOException {
            streamWriteLock.lock();
            try {
                super.writeOut(event);
                RotatingLog written = file;
                if (written != null) {
                    written.rotateIfFull();
                }
            } finally {
                streamWriteLock.unlock();
            }
        }
    }

    /** A layout that delegates to the currently selected format, text or JSON. */
    private static final class SwitchableLayout extends LayoutBase<ILoggingEvent> {
        private final TextLogLayout text = new TextLogLayout();
        private final JsonLogLayout json = new JsonLogLayout();
        private volatile boolean structured;

        @Override
        public void start() {
            text.start();
            json.start();
            super.start();
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            return structured ? json.doLayout(event) : text.doLayout(event);
        }
    }

    private static final SwitchableLayout LAYOUT = new SwitchableLayout();

    /** Returns whether the log format is JSON, one object per line. */
    public static boolean isStructured() {
        return LAYOUT.structured;
    }

    /** Logs the error with which the node exits or fails to start. */
    public static void logFatal(AgentException error, Throwable failure) {
        LoggerFactory.getLogger(AgentLogging.class)
                .atError()
                .setCause(failure instanceof AgentException ? null : failure)
                .addKeyValue("code", error.code())
                .addKeyValue(JsonLogLayout.EXIT_CODE, error.kind().number())
                .log(error.text().toString());
    }

    /**
     * Sets the node name and cluster ID that subsequent JSON log lines include.
     *
     * @param cluster the cluster ID, or empty if it is not known yet
     */
    public static void setOrigin(String node, String cluster) {
        LAYOUT.json.origin(node, cluster);
    }

    /**
     * Selects the configured log format.
     *
     * @throws io.quorlite.node.internal.support.error.AgentException if the configured format is invalid
     */
    public static void setFormat(Configuration configuration) {
        LAYOUT.structured = configuration.isLogStructured();
    }

    /**
     * Enables size-based rotation of {@code log} if this process's standard error is appended to that file, as it is
     * for a background node.
     */
    public static void enableRotation(Path log) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context
                && context.getLogger("ROOT").getAppender(OUTPUT) instanceof QueuedAppender queued
                && queued.target() instanceof Output output) {
            output.file = RotatingLog.ofStandardError(log).orElse(null);
        }
    }

    /** Returns whether this process's standard error is appended to {@code log}. */
    public static boolean writesTo(Path log) {
        return RotatingLog.ofStandardError(log).isPresent();
    }

    /** Moves all further writing of the log to the {@link LogQueue}. Call it before a node starts. */
    public static void startQueueing() {
        QueuedAppender.startQueueing();
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        LAYOUT.setContext(context);
        LAYOUT.start();
        Output appender = new Output();
        appender.setContext(context);
        appender.setName(OUTPUT);
        appender.setTarget("System.err");
        appender.setEncoder(encoder(context));
        appender.start();
        context.getLogger("ROOT").addAppender(new QueuedAppender(appender));
        Loggers.providerQueues();
        setLevel(context, Level.toLevel(System.getenv("NODE_AGENT_LOG_LEVEL"), Level.ERROR));
        GRPC_HANDLER_LOGGER.setLevel(java.util.logging.Level.SEVERE);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /**
     * Applies the configured log level.
     *
     * @throws io.quorlite.node.internal.support.error.AgentException if the configured level is invalid
     */
    public static void setLevel(Configuration configuration) {
        Level level = Level.toLevel(configuration.logLevel());
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            setLevel(context, level);
            context.getLogger(AuditLog.LOGGER).setLevel(Level.INFO); // a lower log level must not hide changes
        }
    }

    static LayoutWrappingEncoder<ILoggingEvent> encoder(LoggerContext context) {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(LAYOUT);
        encoder.start();
        return encoder;
    }

    private static void setLevel(LoggerContext context, Level level) {
        context.getLogger("ROOT").setLevel(level);
        // SOFAJRaft logs an error for every RPC to an unreachable member. Quorlite's own log reports the outage once.
        context.getLogger("io.quorlite.sofajraft").setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.OFF : level);
        context.getLogger("io.grpc").setLevel(level.equals(Level.INFO) ? Level.WARN : level);
        // The S3 client logs request headers and lines of the credentials file. Its failures are reported by Quorlite.
        context.getLogger("software.amazon").setLevel(Level.OFF);
        context.getLogger("org.apache.hc").setLevel(Level.OFF);
    }
}
