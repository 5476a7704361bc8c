package io.quorlite.server.internal.grpc;

import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.quorlite.internal.support.Loggers;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code java.util.logging} filter that replaces gRPC's stack traces for clients' HTTP/2 protocol errors with one
 * line in the regular log. Other records pass unchanged. Thread-safe.
 */
final class GrpcLog implements Filter {
    private static final String PACKAGE = "io.grpc.netty.shaded.io.grpc.netty.";

    /**
     * Strong references to the gRPC loggers that have this filter. The JDK discards unreferenced loggers together with
     * their filters.
     */
    private static final List<Logger> LOGGERS = Stream.of("NettyServerHandler", "NettyServerTransport.connections")
            .map(name -> Logger.getLogger(PACKAGE + name))
            .toList();

    private static final RejectionLog LOG = new RejectionLog(Loggers.getLogger(GrpcLog.class));

    private final @Nullable Filter delegate;

    private GrpcLog(@Nullable Filter delegate) {
        this.delegate = delegate;
    }

    /** Installs this log filter on gRPC's Netty server loggers. Idempotent. */
    static synchronized void install() {
        for (Logger logger : LOGGERS) {
            if (!(logger.getFilter() instanceof GrpcLog)) {
                logger.setFilter(new GrpcLog(logger.getFilter()));
            }
        }
    }

    @Override
    public boolean isLoggable(LogRecord logRecord) {
        if (logRecord.getThrown() instanceof Http2Exception protocolError) {
            LOG.log(
                    "closed a client's connection or stream after an HTTP/2 protocol error: {}",
                    protocolError.getMessage());
            return false;
        }
        return delegate == null || delegate.isLoggable(logRecord);
    }
}
