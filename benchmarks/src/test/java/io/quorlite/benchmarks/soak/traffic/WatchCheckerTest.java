package io.quorlite.benchmarks.soak.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the watch checker with correct and faulty event sequences. */
class WatchCheckerTest {
    private static final ByteString VALUE = ByteString.copyFromUtf8("value");

    private final AbortSignal alarm = new AbortSignal();
    private final List<WatchedChange> heard = new ArrayList<>();
    private final WatchChecker chronicle = new WatchChecker(alarm, 10, heard::add);
    private final WatchChecker.Reader all = chronicle.reader("all", "");
    private final WatchChecker.Reader others = chronicle.reader("others", "");
    private final WatchChecker.Reader pods = chronicle.reader("pods", "/pods/");

    private static WatchedChange put(long revision, String key) {
        return WatchedChange.acknowledged(revision, key, VALUE);
    }

    @Test
    void acceptsConsistentWatches() {
        chronicle.acknowledged(11, "/pods/a", VALUE);
        all.onEvents(List.of(put(11, "/pods/a"), put(12, "/leases/x")));
        pods.onEvents(List.of(put(11, "/pods/a")));
        pods.onEvents(List.of(put(13, "/pods/b"))); // ahead of the other watches
        others.onEvents(List.of(put(11, "/pods/a")));
        others.onEvents(List.of(put(12, "/leases/x"), put(13, "/pods/b")));
        all.onEvents(List.of(put(13, "/pods/b")));
        chronicle.acknowledged(13, "/pods/b", VALUE); // acknowledged after its event was reported

        assertThat(alarm.failure()).isNull();
        assertThat(heard).hasSize(3);
        assertThat(chronicle.reportedByAll()).isEqualTo(13);
        assertThat(chronicle.laggingWatch(13)).isEmpty();
    }

    @Test
    void detectsRevisionGap() {
        all.onEvents(List.of(put(11, "/pods/a")));
        all.onEvents(List.of(put(13, "/pods/c")));

        assertThat(alarm.failure())
                .isEqualTo("gap after revision 11: the watches next reported a write of /pods/c in revision 13");
    }

    @Test
    void detectsEventMissingFromOneWatch() {
        all.onEvents(List.of(put(11, "/pods/a"), put(12, "/pods/b")));
        pods.onEvents(List.of(put(12, "/pods/b")));

        assertThat(alarm.failure()).isEqualTo("pods missed or misreported a write of /pods/a in revision 11");
    }

    @Test
    void detectsEventSkippedByProgressNotification() {
        all.onEvents(List.of(put(11, "/pods/a")));
        pods.progress(11);

        assertThat(alarm.failure()).startsWith("pods missed or misreported a write of /pods/a");
    }

    @Test
    void detectsDuplicateEvent() {
        all.onEvents(List.of(put(11, "/pods/a")));
        all.onEvents(List.of(put(11, "/pods/a")));

        assertThat(alarm.failure())
                .isEqualTo("all reported a duplicate or out-of-order event: a write of /pods/a in revision 11");
    }

    @Test
    void detectsWatchesThatDisagree() {
        all.onEvents(List.of(put(11, "/pods/a")));
        others.onEvents(List.of(WatchedChange.acknowledged(11, "/pods/a", ByteString.copyFromUtf8("another"))));

        assertThat(alarm.failure()).startsWith("others missed or misreported a write of /pods/a in revision 11");
    }

    @Test
    void detectsAcknowledgedWriteMissingFromWatches() {
        chronicle.acknowledged(11, "/pods/a", VALUE);
        all.onEvents(List.of(put(11, "/pods/b")));

        assertThat(alarm.failure())
                .isEqualTo(
                        "a write of /pods/a in revision 11 was acknowledged, but the watches reported a write of /pods/b"
                                + " in revision 11");
    }
}
