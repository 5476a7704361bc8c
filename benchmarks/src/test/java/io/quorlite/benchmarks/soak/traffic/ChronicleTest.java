package io.quorlite.benchmarks.soak.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the watch checker with correct and faulty event sequences. */
class ChronicleTest {
    private static final ByteString VALUE = ByteString.copyFromUtf8("value");

    private final Alarm alarm = new Alarm();
    private final List<Change> heard = new ArrayList<>();
    private final Chronicle chronicle = new Chronicle(alarm, 10, heard::add);
    private final Chronicle.Reader all = chronicle.reader("all", "");
    private final Chronicle.Reader others = chronicle.reader("others", "");
    private final Chronicle.Reader pods = chronicle.reader("pods", "/pods/");

    private static Change put(long revision, String key) {
        return Change.acknowledged(revision, key, VALUE);
    }

    @Test
    void acceptsConsistentWatches() {
        chronicle.acknowledged(11, "/pods/a", VALUE);
        all.told(List.of(put(11, "/pods/a"), put(12, "/leases/x")));
        pods.told(List.of(put(11, "/pods/a")));
        pods.told(List.of(put(13, "/pods/b"))); // ahead of the other watches
        others.told(List.of(put(11, "/pods/a")));
        others.told(List.of(put(12, "/leases/x"), put(13, "/pods/b")));
        all.told(List.of(put(13, "/pods/b")));
        chronicle.acknowledged(13, "/pods/b", VALUE); // acknowledged after its event was reported

        assertThat(alarm.wrong()).isNull();
        assertThat(heard).hasSize(3);
        assertThat(chronicle.toldByAll()).isEqualTo(13);
        assertThat(chronicle.behind(13)).isEmpty();
    }

    @Test
    void detectsRevisionGap() {
        all.told(List.of(put(11, "/pods/a")));
        all.told(List.of(put(13, "/pods/c")));

        assertThat(alarm.wrong()).isEqualTo("after revision 11 watches tell of a write of /pods/c in revision 13");
    }

    @Test
    void detectsEventMissingFromOneWatch() {
        all.told(List.of(put(11, "/pods/a"), put(12, "/pods/b")));
        pods.told(List.of(put(12, "/pods/b")));

        assertThat(alarm.wrong()).isEqualTo("pods does not tell of a write of /pods/a in revision 11 where it belongs");
    }

    @Test
    void detectsEventSkippedByProgressNotification() {
        all.told(List.of(put(11, "/pods/a")));
        pods.progress(11);

        assertThat(alarm.wrong()).startsWith("pods does not tell of a write of /pods/a");
    }

    @Test
    void detectsDuplicateEvent() {
        all.told(List.of(put(11, "/pods/a")));
        all.told(List.of(put(11, "/pods/a")));

        assertThat(alarm.wrong()).isEqualTo("all repeats a write of /pods/a in revision 11");
    }

    @Test
    void detectsWatchesThatDisagree() {
        all.told(List.of(put(11, "/pods/a")));
        others.told(List.of(Change.acknowledged(11, "/pods/a", ByteString.copyFromUtf8("another"))));

        assertThat(alarm.wrong()).startsWith("others does not tell of a write of /pods/a in revision 11");
    }

    @Test
    void detectsAcknowledgedWriteMissingFromWatches() {
        chronicle.acknowledged(11, "/pods/a", VALUE);
        all.told(List.of(put(11, "/pods/b")));

        assertThat(alarm.wrong())
                .isEqualTo("a write of /pods/a in revision 11 was acknowledged, and watches tell of a write of /pods/b"
                        + " in revision 11");
    }
}
