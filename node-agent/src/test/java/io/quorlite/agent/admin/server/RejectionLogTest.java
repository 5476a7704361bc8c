package io.quorlite.agent.admin.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RejectionLogTest {
    private final List<String> lines = new ArrayList<>();
    private final AdminRejectionLog log = new AdminRejectionLog(lines::add);

    @Test
    void logsFirstRejectionsPerMinuteAndCountsTheRest() {
        for (int i = 0; i < 200; i++) {
            log.rejected("GET /v1/members", "192.0.2.1", "no certificate was shown");
        }
        assertThat(lines)
                .hasSize(AdminRejectionLog.LINES_PER_MINUTE)
                .containsOnly("admin request GET /v1/members from 192.0.2.1 rejected: no certificate was shown");

        log.endMinute();
        assertThat(lines).last().asString().startsWith("190 more admin requests were rejected");

        log.rejected("POST /v1/stop", "192.0.2.1", "no certificate was shown");
        assertThat(lines).last().asString().startsWith("admin request POST /v1/stop");

        log.endMinute();
        assertThat(lines).as("nothing more was refused").last().asString().startsWith("admin request POST /v1/stop");
    }

    @Test
    void truncatesLongRequests() {
        log.rejected("GET /" + "x".repeat(4_000), "192.0.2.1", "no certificate was shown");

        assertThat(lines.get(0))
                .hasSizeLessThan(200)
                .startsWith("admin request GET /xxx")
                .endsWith("no certificate was shown");
    }
}
