package io.quorlite.node.internal.observe.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.observe.activity.Event.Kind;
import io.quorlite.server.internal.metrics.CallCounts;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ActivityLogTest {
    @TempDir
    Path folder;

    @Test
    void returnsEntriesAfterStepAndLimitsRetainedEntries() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
                ActivityLog log =
                        new ActivityLog("n1", "/data", store, new CallCounts(), ActivityLog.Certificates.NONE)) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            assertThat(log.since(0).events())
                    .as("before the first step is over")
                    .isEmpty();
            log.step();
            store.put(Op.Put.of(Bytes.utf8("a"), Bytes.utf8("b"))).join();
            log.step();
            Activity first = log.since(0);

            assertThat(first.events()).extracting(Event::text).containsExactly("n1 started");
            assertThat(first.samples())
                    .singleElement()
                    .satisfies(sample -> assertThat(sample.writes()).isPositive());
            assertThat(log.since(first.step()).samples()).isEmpty();

            for (int i = 0; i < ActivityLog.SAMPLES_MAX + 10; i++) {
                log.record(Kind.BACKUP, "backup " + i);
                log.step();
            }
            Activity all = log.since(0);
            assertThat(all.samples()).hasSize(ActivityLog.SAMPLES_MAX);
            assertThat(all.events()).hasSize(ActivityLog.EVENTS_MAX);
            assertThat(log.since(all.step() - 1).samples())
                    .singleElement()
                    .satisfies(sample -> assertThat(sample.writes()).isZero());
        }
    }
}
