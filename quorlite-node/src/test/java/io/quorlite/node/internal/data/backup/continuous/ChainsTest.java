package io.quorlite.node.internal.data.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.data.backup.continuous.Chains.Span;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChainsTest {
    private static ChainLink base(long index) {
        return new ChainLink(0, index, 1_000 * index, index);
    }

    private static ChainLink segment(long first, long last) {
        return new ChainLink(first, last, 1_000 * last, last);
    }

    @Test
    void namesRoundTripAndForeignNamesAreIgnored() {
        ChainLink segment = new ChainLink(12, 345, 1_799_159_460_123L, 77);
        assertThat(segment.name()).isEqualTo("segments/000000000000000012-000000000000000345-20270105T143100.123Z-r77");
        assertThat(ChainLink.parse(segment.name())).isEqualTo(segment);
        assertThat(ChainLink.parse(base(9).name())).isEqualTo(base(9));
        assertThat(ChainLink.parse(segment.name() + ".part")).isNull();
        assertThat(ChainLink.parse(segment.name().replace("0105T", "1305T"))).isNull();
    }

    @Test
    void followsOverlappingSegmentsUpToFirstGap() {
        Chains chains = new Chains(List.of(
                segment(5, 12), segment(13, 15), segment(13, 20), segment(16, 18), segment(16, 25), segment(27, 30)));
        assertThat(chains.segmentsAfter(10)).containsExactly(segment(5, 12), segment(13, 20), segment(16, 25));
        assertThat(chains.without(List.of(segment(13, 20))).segmentsAfter(12))
                .containsExactly(segment(13, 15), segment(16, 25));
        assertThat(chains.segmentsAfter(3)).isEmpty();
    }

    @Test
    void gapEndsSpanUntilNextBaseBackup() {
        Chains chains = new Chains(List.of(base(10), segment(11, 20), base(15), segment(31, 40), base(35), base(50)));
        assertThat(chains.spans())
                .containsExactly(
                        new Span(base(10), segment(11, 20)),
                        new Span(base(35), segment(31, 40)),
                        new Span(base(50), base(50)));
    }
}
