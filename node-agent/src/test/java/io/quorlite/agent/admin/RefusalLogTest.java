package io.quorlite.agent.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RefusalLogTest {
    private final List<String> lines = new ArrayList<>();
    private final RefusalLog log = new RefusalLog(lines::add);

    @Test
    void logsFirstRejectionsPerMinuteAndCountsTheRest() {
        for (int i = 0; i < 200; i++) {
            log.refused("GET /v1/members", "192.0.2.1", "no certificate was shown");
        }
        assertThat(lines)
                .hasSize(RefusalLog.LINES_A_MINUTE)
                .containsOnly("GET /v1/members from 192.0.2.1 refused: no certificate was shown");

        log.minuteIsOver();
        assertThat(lines).last().asString().startsWith("190 more requests were refused");

        log.refused("POST /v1/stop", "192.0.2.1", "no certificate was shown");
        assertThat(lines).last().asString().startsWith("POST /v1/stop");

        log.minuteIsOver();
        assertThat(lines).as("nothing more was refused").last().asString().startsWith("POST /v1/stop");
    }

    @Test
    void truncatesLongRequests() {
        log.refused("GET /" + "x".repeat(4_000), "192.0.2.1", "no certificate was shown");

        assertThat(lines.get(0)).hasSizeLessThan(200).startsWith("GET /xxx").endsWith("no certificate was shown");
    }
}
