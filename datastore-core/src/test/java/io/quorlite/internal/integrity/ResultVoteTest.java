package io.quorlite.internal.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.integrity.ResultVote.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultVoteTest {
    private static final long OWN = 5;
    private static final long LEADERS = 7;

    private static Verdict of(int voters, Long... told) {
        return ResultVote.of(OWN, LEADERS, List.of(told), voters);
    }

    @Test
    void majorityOfVotersDecides() {
        assertThat(of(3, OWN, LEADERS)).isEqualTo(Verdict.OPEN);
        assertThat(of(3, OWN, LEADERS, LEADERS)).isEqualTo(Verdict.LEADERS);
        assertThat(of(3, OWN, LEADERS, OWN)).isEqualTo(Verdict.OWN);
        assertThat(of(5, OWN, LEADERS, LEADERS, OWN)).isEqualTo(Verdict.OPEN);
        assertThat(of(3, LEADERS, LEADERS)).as("of a member without a vote").isEqualTo(Verdict.LEADERS);
    }

    @Test
    void leadersResultsWinWithoutMajority() {
        assertThat(of(2, OWN, LEADERS)).isEqualTo(Verdict.LEADERS);
        assertThat(of(3, OWN, LEADERS, 9L)).isEqualTo(Verdict.LEADERS);
        assertThat(ResultVote.of(0, LEADERS, List.of(0L, 0L, LEADERS), 3)).isEqualTo(Verdict.LEADERS);
    }

    @Test
    void leaderIsOutvotedOnlyByMajorityWithEqualResults() {
        assertThat(ResultVote.isOutvoted(LEADERS, List.of(OWN, LEADERS, OWN), 3))
                .isTrue();
        assertThat(ResultVote.isOutvoted(LEADERS, List.of(OWN, LEADERS, 9L), 3)).isFalse();
        assertThat(ResultVote.isOutvoted(LEADERS, List.of(0L, 0L, LEADERS), 3)).isFalse();
        assertThat(ResultVote.isOutvoted(LEADERS, List.of(LEADERS, LEADERS), 3)).isFalse();
    }
}
