package io.quorlite.internal.kv.write;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorlite.datastore.HistoryRetention;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.support.LogQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AutoCompactionTest {
    private final List<Long> compactions = new ArrayList<>();
    private long revision;
    private long compacted = -1;
    private boolean leading;
    private final AutoCompaction compaction = new AutoCompaction(
            () -> new StorePosition(revision, compacted, 0, 0, 0, 0),
            () -> leading,
            to -> {
                compactions.add(to);
                return CompletableFuture.completedFuture(to);
            },
            () -> TimeUnit.SECONDS.toNanos(revision));

    /** Writes one revision each second. */
    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            revision++;
            compaction.tick();
        }
    }

    @Test
    void aNewLeaderKnowsTheAgesFromItsTimeAsAFollower() {
        compaction.retention(HistoryRetention.of(Duration.ofSeconds(10)));
        run(30);
        leading = true;
        run(1);

        assertThat(compactions).containsExactly(21L);
    }

    @Test
    void doesNotRepeatAClientsCompaction() {
        leading = true;
        compacted = 19;
        compaction.retention(HistoryRetention.of(Duration.ofSeconds(10)));
        run(30);

        assertThat(compactions).containsExactly(20L);
    }

    @Test
    void warnsOnceADayInsteadOfCompactingByDefault() {
        var logger = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(AutoCompaction.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        LogQueue.flush();
        logger.addAppender(logged);
        logger.setLevel(ch.qos.logback.classic.Level.WARN);
        leading = true;
        run(80_000);
        LogQueue.flush();
        logger.detachAppender(logged);
        logger.setLevel(null);

        assertThat(compactions).isEmpty();
        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(text -> text.contains("historyRetention"))
                .hasSize(1);
    }
}
