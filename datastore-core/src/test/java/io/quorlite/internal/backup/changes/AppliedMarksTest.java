package io.quorlite.internal.backup.changes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppliedMarksTest {
    private final AppliedMarks marks = new AppliedMarks(mark(10, 500));

    private static AppliedMark mark(long index, long millis) {
        return new AppliedMark(index, 1, index, 0, millis, millis, 0);
    }

    @Test
    void entryAppliedUpToWholeSecondNeverGetsLaterTime() {
        marks.add(mark(11, 950));
        marks.add(mark(12, 1_000));
        marks.add(mark(13, 1_001));
        assertThat(marks.covering(3).millis()).isEqualTo(500);
        assertThat(marks.covering(11).millis()).isEqualTo(1_000);
        assertThat(marks.covering(13).millis()).isEqualTo(1_001);
    }

    @Test
    void thinningNeverGivesEntryAnEarlierTime() {
        long last = 10 + 5L * AppliedMarks.MARKS_MAX;
        for (long index = 11; index <= last; index++) {
            marks.add(mark(index, 1_000 * index));
        }
        for (long index = 11; index <= last; index++) {
            assertThat(marks.covering(index).millis()).isGreaterThanOrEqualTo(1_000 * index);
        }
        assertThat(marks.covering(11).earliestMillis())
                .as("the start of a widened range")
                .isLessThanOrEqualTo(11_000);
        assertThat(marks.covering(11).index()).as("a mark that was dropped").isGreaterThan(11);
        assertThat(marks.covering(last - 1).index()).isEqualTo(last - 1);
    }

    @Test
    void keepsNewestMarkAfterEverythingIsConsumed() {
        marks.add(mark(20, 2_000));
        marks.forgetUpTo(Long.MAX_VALUE);
        assertThat(marks.covering(1)).isEqualTo(mark(20, 2_000));
    }
}
