package io.quorlite.agent.observe.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorlite.internal.support.LogQueue;
import io.quorlite.server.internal.grpc.AuditLog;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AuditLogTest {
    @Test
    void limitsOnlyDenialsAndKeepsUsersTextInOneField() {
        Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
        ListAppender<ILoggingEvent> written = new ListAppender<>();
        written.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(written);
        try {
            AuditLog audit = new AuditLog();
            for (int i = 0; i < 500; i++) {
                audit.denied("app", "10.0.0.7", "read", "");
            }
            AuditLog.write("root", "10.0.0.7", "add", "zoë outcome=ok\n", "FAILED");
            LogQueue.flush();
        } finally {
            logger.detachAppender(written);
            logger.setLevel(null);
        }

        assertThat(written.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSizeBetween(61, 121)
                .contains("caller=root address=10.0.0.7 action=add object=zoë%20outcome%3Dok%0A outcome=FAILED");
    }
}
