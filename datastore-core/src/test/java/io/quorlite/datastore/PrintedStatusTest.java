package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.replication.ReplicationStatus.Role;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the {@code toString} of status objects is readable. */
class PrintedStatusTest {
    @Test
    void statusPrintsAsOneLineSummary() {
        ReplicationStatus leader = new ReplicationStatus(0xa1, Role.LEADER, 2, 0xa1, 6, 7);
        ReplicationStatus follower = new ReplicationStatus(0xb2, Role.FOLLOWER, 2, 0xa1, 6, 6);
        ReplicationStatus alone = new ReplicationStatus(0xb2, Role.CANDIDATE, 3, 0, 6, 6);

        assertThat(new DatastoreStatus(0xc3, leader, 6, 5, -1, 8192, 4096, List.of()))
                .hasToString(
                        "cluster 00000000000000c3: member 00000000000000a1 is LEADER in term 2, "
                                + "committed 6 of 7 entries, applied 6; revision 5; database 8192 bytes, 4096 in use; no alarms");
        assertThat(new DatastoreStatus(0xc3, follower, 6, 5, 3, 8192, 4096, List.of("NOSPACE")).toString())
                .contains("is FOLLOWER of 00000000000000a1 in", "compacted up to 3", "alarms [NOSPACE]");
        assertThat(alone.toString()).contains("is CANDIDATE without a leader in");
        assertThat(new MemberProgress(0xb2, 6, Long.MAX_VALUE, true))
                .hasToString("member 00000000000000b2: match index 6, no response in this term, receiving a snapshot");
    }

    @Test
    void leaseStatusPrintsRemainingTtl() {
        assertThat(new LeaseStatus(7, 60, 42, List.of(Bytes.utf8("workers/one"))))
                .hasToString("lease 7: 42 of 60 s left, keys [workers/one]");
        assertThat(new LeaseStatus(7, 0, -1, List.of())).hasToString("lease 7 does not exist");
    }

    @Test
    void watchMessagePrintsBoundedExcerptOfEvents() {
        KeyValue kv = new KeyValue(Bytes.utf8("greeting"), Bytes.utf8("hello"), 3, 3, 1, 0);
        WatchEvent event = new WatchEvent(new KeyEvent(kv, 0, null));

        assertThat(new WatchMessage.Events(0, 3, false, List.of(event)))
                .hasToString("Events[watchId=0, revision=3, events=[put " + kv + "]]");
        assertThat(new WatchMessage.Events(0, 3, false, Collections.nCopies(1_000_000, event)).toString())
                .hasSizeLessThan(5_000);
    }
}
