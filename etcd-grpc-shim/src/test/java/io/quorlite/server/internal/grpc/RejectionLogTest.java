package io.quorlite.server.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RejectionLogTest {
    @Test
    void logsTheFirstRejectionsOfEachPeriodAndCountsTheRest() {
        Logger logger = (Logger) LoggerFactory.getLogger(RejectionLogTest.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        AtomicLong nanos = new AtomicLong();
        RejectionLog log = new RejectionLog(logger, 2, Duration.ofNanos(100), nanos::get);

        for (int request = 1; request <= 5; request++) {
            log.log("request {}", request);
        }
        nanos.set(99);
        log.log("request {}", 6);
        nanos.set(100);
        log.log("request {}", 7);

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("request 1", "request 2", "request 7");
        assertThat(log.takeSuppressed()).isEqualTo(4);
        assertThat(log.takeSuppressed()).isZero();
    }
}
