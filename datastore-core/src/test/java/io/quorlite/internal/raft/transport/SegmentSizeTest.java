package io.quorlite.internal.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SegmentSizeTest {
    private final SegmentSize segments = new SegmentSize(true);

    @Test
    void keepsSmallSegmentsThatHelpAtOnce() {
        segments.hung();

        assertThat(segments.accepts(TimeUnit.MILLISECONDS.toNanos(50))).isTrue();
        assertThat(segments.isSmall()).isTrue();
    }

    @Test
    void returnsToFullSegmentsAfterAPauseOfThePeer() {
        segments.hung();

        assertThat(segments.accepts(TimeUnit.SECONDS.toNanos(5))).isFalse();
        assertThat(segments.isSmall()).isFalse();
        assertThat(segments.accepts(TimeUnit.SECONDS.toNanos(5))).isTrue();
    }

    @Test
    void returnsToFullSegmentsIfSmallOnesHangToo() {
        segments.hung();
        segments.hung();

        assertThat(segments.isSmall()).isFalse();
    }

    @Test
    void neverUsesSmallSegmentsOnLoopback() {
        segments.hung();
        segments.dialing(InetAddress.getLoopbackAddress());

        assertThat(segments.isSmall()).isFalse();
    }
}
