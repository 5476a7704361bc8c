package io.quorlite.node.internal.cluster.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class ScaleDownTest {
    private static final long GRACE = ScaleDown.GRACE.toNanos();
    private static final Set<Long> SURPLUS = Set.of(4L, 5L);

    private final ScaleDown scaleDown = new ScaleDown();

    @Test
    void removesOnlySurplusMembersThatStayUnreachable() {
        assertThat(scaleDown.due(5, Set.of(), id -> true, 0)).isEmpty();
        assertThat(scaleDown.due(3, SURPLUS, id -> true, 0)).isEmpty();
        assertThat(scaleDown.due(3, SURPLUS, id -> id == 4, 1)).isEmpty();

        assertThat(scaleDown.due(3, SURPLUS, id -> true, GRACE)).containsExactly(4L);
        assertThat(scaleDown.due(3, SURPLUS, id -> true, 2 * GRACE)).containsExactly(4L, 5L);
    }

    @Test
    void waitsMinutesForAMemberThatMayBelongToANewerNumber() {
        assertThat(scaleDown.due(3, Set.of(), id -> true, 0)).isEmpty();
        assertThat(scaleDown.due(3, SURPLUS, id -> true, 0)).isEmpty();

        assertThat(scaleDown.due(3, SURPLUS, id -> true, 10 * GRACE)).isEmpty();
        assertThat(scaleDown.due(3, SURPLUS, id -> true, ScaleDown.GRACE_OF_NEWER.toNanos()))
                .containsExactly(4L, 5L);
    }

    @Test
    void distrustsTheNumberThatItReadsAtStartup() {
        assertThat(scaleDown.due(3, SURPLUS, id -> true, 0)).isEmpty();
        assertThat(scaleDown.due(3, SURPLUS, id -> true, 10 * GRACE)).isEmpty();
        assertThat(scaleDown.due(3, SURPLUS, id -> true, ScaleDown.GRACE_OF_NEWER.toNanos()))
                .containsExactly(4L, 5L);
    }
}
