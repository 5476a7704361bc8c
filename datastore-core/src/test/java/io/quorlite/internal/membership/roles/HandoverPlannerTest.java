package io.quorlite.internal.membership.roles;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** In every case, member 1 is the stalled leader. */
class HandoverPlannerTest {
    private static final List<Long> THREE = List.of(1L, 2L, 3L);
    private static final List<Long> FIVE = List.of(1L, 2L, 3L, 4L, 5L);

    private static OptionalLong successor(List<List<Long>> configurations, Report... reports) {
        return HandoverPlanner.successor(configurations, List.of(reports));
    }

    @Test
    void choosesMostUpToDatePromptVoter() {
        assertThat(successor(
                        List.of(FIVE),
                        new Report(2, true, 7),
                        new Report(3, true, 8),
                        new Report(4, false, 9),
                        new Report(5, true, 7)))
                .hasValue(3);
    }

    @Test
    void keepsLeadershipWithoutPromptQuorum() {
        assertThat(successor(List.of(THREE), new Report(2, true, 7), new Report(3, false, 7)))
                .isEmpty();
        assertThat(successor(List.of(List.of(1L, 2L)), new Report(2, true, 7))).isEmpty();
        assertThat(successor(List.of(List.of(1L)))).isEmpty();
    }

    @Test
    void jointConfigurationNeedsBothQuorumsAndAVoterOfBoth() {
        List<List<Long>> joint = List.of(List.of(1L, 2L, 3L, 4L), THREE);

        assertThat(successor(joint, new Report(2, true, 7), new Report(3, true, 7)))
                .isEmpty();
        assertThat(successor(joint, new Report(2, true, 7), new Report(3, true, 7), new Report(4, true, 8)))
                .hasValue(2);
    }
}
